//! What a lesson's diagram emphasizes: a few invariants, and each step's nodes, arrows and caption.
//!
//! A [`Focus`] is published in the `focus` field of `/lessons/SLUG.json`.

use protocol::ids::NodeId;
use protocol::trace::{CrashPoint, TraceEvent, TraceKind};
use serde::{Deserialize, Serialize};

/// The most invariants that the diagram shows while they hold.
pub const INVARIANTS_MAX: usize = 3;

/// The emphasis of one lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Focus {
    /// The keywords of the invariants that the lesson is about. If empty, the front end chooses.
    pub invariants: Vec<String>,
    /// The steps of every variant, in order.
    pub steps: Vec<StepFocus>,
    /// Whether the diagram shows the inside of one Durable Object instead of the whole lab.
    pub shows_anatomy: bool,
}

/// The nodes that a step involves when it runs as scripted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StepFocus {
    /// The variant's ID.
    pub variant: String,
    /// The step's ID.
    pub step: String,
    /// The clients and objects, in order of appearance.
    pub nodes: Vec<NodeId>,
    /// An object and its label, for damage that the step leaves and no invariant detects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub damage: Option<(NodeId, String)>,
    /// The step's outcome, with names in backticks. It is shown only if a run matches the script.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caption: Option<String>,
    /// The arrows to draw, as patterns for [`selects`]. If empty, the front end chooses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub arrows: Vec<String>,
    /// Whether the diagram drops the objects and the damage of the earlier steps.
    #[serde(default)]
    pub starts_scenario: bool,
    /// Whether the step ends by waiting, so that what timers cause is part of it.
    #[serde(default)]
    pub waits: bool,
    /// The step's [`count_commands`]. A run with more has had manual commands.
    #[serde(default)]
    pub n_commands: usize,
}

impl StepFocus {
    /// Splits the complete log of a variant at its step markers.
    pub fn from_log(variant: &str, log: &[TraceEvent]) -> Vec<Self> {
        let chunks = log.chunk_by(|_, next| next.kind.step().is_none());
        let steps = chunks.filter_map(|events| {
            let mut step = Self {
                variant: variant.to_owned(),
                step: events[0].kind.step()?.to_owned(),
                nodes: Vec::new(),
                damage: None,
                caption: None,
                arrows: Vec::new(),
                starts_scenario: false,
                waits: false,
                n_commands: count_commands(events.iter()),
            };
            events.iter().for_each(|event| add_involved(&mut step.nodes, event));
            Some(step)
        });
        steps.collect()
    }
}

/// Whether `pattern`, which is `SENDER OPERATION` or `SENDER OPERATION RECIPIENT`, selects a message.
pub fn selects(pattern: &str, from: &str, operation: &str, to: &str) -> bool {
    pattern.split(' ').eq([from, operation]) || pattern.split(' ').eq([from, operation, to])
}

/// Whether an event is one that a script's command, or a learner's, causes directly.
pub fn is_command(event: &TraceEvent) -> bool {
    matches!(
        event.kind,
        TraceKind::RequestSent { .. }
            | TraceKind::ClientPaused
            | TraceKind::ClientResumed { .. }
            | TraceKind::ClockSet { .. }
            | TraceKind::FaultsSet { .. }
            | TraceKind::CrashArmed { .. }
            | TraceKind::Crashed { at: CrashPoint::Now, .. }
            | TraceKind::Restarted { .. }
            | TraceKind::RulesChanged { .. }
            | TraceKind::AlarmFired { forced: true }
            | TraceKind::MessageReleased { .. }
            | TraceKind::MessageDropped { .. }
            | TraceKind::MessageDuplicated { .. }
    )
}

/// Whether only the passing of time caused an event.
pub fn is_timer(event: &TraceEvent) -> bool {
    matches!(event.kind, TraceKind::AlarmFired { forced: false } | TraceKind::LeaseExpired { .. })
}

/// Counts the commands whose number does not depend on timing. That leaves out an elector's polling,
/// and a restart by an alarm.
pub fn count_commands<'a>(events: impl Iterator<Item = &'a TraceEvent>) -> usize {
    let (mut n_commands, mut has_restarted) = (0, false);
    for event in events {
        let is_poll =
            matches!(&event.kind, TraceKind::RequestSent { operation, .. } if operation == "get");
        n_commands += usize::from(is_command(event) && !is_poll);
        n_commands -= usize::from(has_restarted && is_timer(event));
        has_restarted = matches!(event.kind, TraceKind::Restarted { .. });
    }
    n_commands
}

/// Adds the nodes that `event` involves to `nodes`, without duplicates. Configuring an object does
/// not involve it.
pub fn add_involved(nodes: &mut Vec<NodeId>, event: &TraceEvent) {
    let recipient = match &event.kind {
        TraceKind::RulesChanged { .. }
        | TraceKind::DeliverySet { .. }
        | TraceKind::AlarmSuppressed
        | TraceKind::AlarmResumed => return,
        TraceKind::RequestSent { to, .. } | TraceKind::MessageSent { to, .. } => Some(to),
        _ => None,
    };
    for node in [Some(&event.node), recipient].into_iter().flatten() {
        if *node != NodeId::Lab && !nodes.contains(node) {
            nodes.push(node.clone());
        }
    }
}
