//! What a step's diagram emphasizes: its nodes, labels and caption.

use protocol::control::HeldClocks;
use protocol::ids::NodeId;
use protocol::trace::{CrashPoint, TraceEvent, TraceKind, Verb};
use serde::{Deserialize, Serialize};

use crate::lesson::{Notes, Picture, PullRequest};

/// The nodes that a step involves when it runs as scripted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepFocus {
    /// The variant's ID.
    pub variant: String,
    /// The step's ID.
    pub step: String,
    /// The clients and objects, in order of appearance.
    pub nodes: Vec<NodeId>,
    /// Each object and its label, for damage that the step leaves and no invariant detects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub damage: Vec<(NodeId, String)>,
    /// An object and its label, for work that the step leaves unfinished without harm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending: Option<(NodeId, String)>,
    /// The step's outcome, with names in backticks. It is shown only if a run matches the script.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caption: Option<String>,
    /// The outcome in a few words, for an audience. It too is shown only if a run matches the script.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    /// The only node whose view the diagram shows while the step's question is open, and the caption.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen_by: Option<(NodeId, String)>,
    /// Whether the diagram still shows only that node's view once the step has run.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub keeps_view: bool,
    /// Whether the script holds messages only to fix their order, so that none is drawn as delayed.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_paced: bool,
    /// The author's wording for rows whose point is not in the log.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub row_labels: Vec<RowLabel>,
    /// Whether the diagram drops the objects and the damage of the earlier steps.
    #[serde(default)]
    pub starts_scenario: bool,
    /// Whether the step is a code review, which has nothing to draw until it is answered.
    #[serde(default)]
    pub is_review: bool,
    /// A code review's pull request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pull_request: Option<PullRequest>,
    /// Whether the step ends by waiting, so that what timers cause is part of it.
    #[serde(default)]
    pub waits: bool,
    /// The step's [`count_commands`]. A run with more has had manual commands.
    #[serde(default)]
    pub n_commands: usize,
    /// Whether the diagram leaves out coordinator epochs, because the lesson does not teach them.
    #[serde(default)]
    pub hides_epochs: bool,
    /// Whether the diagram leaves out fencing tokens, because the learner has yet to choose them.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub hides_tokens: bool,
    /// Whether the diagram leaves out clocks and durations, because the learner sets the pace. It has
    /// no effect on held time.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub hides_timers: bool,
    /// Whether the clients and the lock service show their time of day. It needs held time.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub shows_clocks: bool,
    /// Whether a map draws a frame only once something in it has crashed.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub hides_frames: bool,
    /// What the step shows instead of the diagram.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replacement: Option<Replacement>,
    /// Whether the objects play other systems, such as PostgreSQL.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub has_stand_ins: bool,
    /// Whether the diagram doesn't call a participant stuck, because the next question asks that.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub hides_verdict: bool,
    /// Whether a fault acts only on objects, because the front end cannot run the clients' code.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub has_scripted_clients: bool,
    /// What the presenter of a short version says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<Notes>,
    /// What the step shows in front of its sequence diagram.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<Picture>,
    /// The label of the button that runs the step, such as `Pause A`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub action: Option<String>,
    /// The IDs of the listings beside the diagram.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub listings: Vec<String>,
    /// What objects are in the lesson's story, in mid-sentence form, such as `the email service`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<(NodeId, String)>,
}

/// What can take the diagram's place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Replacement {
    /// The step's text and code.
    Slide,
    /// Two runs that look the same to a participant.
    TwoRuns,
    /// A run with a slider for its pause, while a learner chooses a repair.
    PauseSlider,
    /// Every variant's map, with nodes for the learner to crash.
    CrashMaps,
    /// The maps of [`Lesson::designs`](crate::lesson::Lesson::designs).
    Designs,
}

/// An author's wording for rows of the diagram. It is used only if a run matches the script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowLabel {
    /// The name of the node that sends the message, or that the note is about.
    pub sender: String,
    /// The message's operation, such as `write`, or the `kind` of the note's event.
    pub operation: String,
    /// A label for each such row of the step, in order. An empty label keeps the derived one.
    pub labels: Vec<String>,
}

impl StepFocus {
    /// The index of the first step in the scenario that contains `steps[index]`.
    pub fn scenario_start(steps: &[Self], index: usize) -> usize {
        steps.iter().take(index + 1).rposition(|step| step.starts_scenario).unwrap_or(0)
    }

    /// Whether the step's text and code replace the diagram.
    pub fn is_slide(&self) -> bool {
        self.replacement == Some(Replacement::Slide)
    }

    /// Rewords the first row of one sender's operation, or of one node's event.
    pub fn label_row(&mut self, sender: &str, operation: &str, label: &str) {
        let (sender, operation) = (sender.to_owned(), operation.to_owned());
        self.row_labels.push(RowLabel { sender, operation, labels: vec![label.to_owned()] });
    }

    /// Splits the complete log of a variant at its step markers.
    pub fn from_log(variant: &str, log: &[TraceEvent]) -> Vec<Self> {
        let chunks = log.chunk_by(|_, next| next.kind.step().is_none());
        let mut end = 0;
        let steps = chunks.filter_map(|events| {
            let start = end;
            end += events.len();
            let mut step = Self {
                variant: variant.to_owned(),
                step: events[0].kind.step()?.to_owned(),
                n_commands: count_commands(log[..end].iter(), start),
                ..Self::default()
            };
            events.iter().for_each(|event| add_involved(&mut step.nodes, event));
            Some(step)
        });
        steps.collect()
    }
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
    matches!(
        event.kind,
        TraceKind::AlarmFired { forced: false }
            | TraceKind::LeaseExpired { .. }
            | TraceKind::WorkDone { .. }
    )
}

/// Counts the commands in `log` from the index `start`, without those whose number depends on timing:
/// an elector's polling, a Redlock attempt that was too slow and is retried, and the restart of an
/// object that any call or alarm would wake.
pub fn count_commands<'a>(log: impl Iterator<Item = &'a TraceEvent>, start: usize) -> usize {
    let (mut n_commands, mut n_retried, mut down) = (0_usize, 0, Vec::new());
    let mut clocks = HeldClocks::default();
    for (index, event) in log.enumerate() {
        let is_skip = clocks.observe(event).is_some();
        let is_incidental = match &event.kind {
            TraceKind::RequestSent { operation, .. } => operation == Verb::Get,
            TraceKind::MajorityMissed { n_locked, n_servers, .. }
                if index >= start && 2 * n_locked > *n_servers =>
            {
                // Each server got a lock and an unlock request.
                n_retried += 2 * *n_servers as usize;
                false
            }
            TraceKind::Crashed { stays_down: true, .. } => {
                down.push(&event.node);
                false
            }
            TraceKind::Restarted { .. } => {
                let was_down = down.contains(&&event.node);
                down.retain(|node| **node != event.node);
                !was_down
            }
            _ => false,
        };
        n_commands +=
            usize::from(index >= start && (is_skip || is_command(event) && !is_incidental));
    }
    n_commands.saturating_sub(n_retried)
}

/// Adds the nodes that `event` involves to `nodes`, without duplicates. Configuring an object does
/// not involve it.
pub fn add_involved(nodes: &mut Vec<NodeId>, event: &TraceEvent) {
    let recipient = match &event.kind {
        TraceKind::RulesChanged { .. }
        | TraceKind::DeliverySet { .. }
        | TraceKind::AlarmSuppressed
        | TraceKind::AlarmResumed => return,
        kind if kind.is_time_marker() => return,
        TraceKind::RequestSent { to, .. } | TraceKind::MessageSent { to, .. } => Some(to),
        _ => None,
    };
    for node in [Some(&event.node), recipient].into_iter().flatten() {
        if *node != NodeId::Lab && !nodes.contains(node) {
            nodes.push(node.clone());
        }
    }
}
