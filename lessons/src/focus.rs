//! What a lesson's diagram emphasizes: a few invariants, and each step's nodes, labels and caption.
//!
//! A [`Focus`] is published in the `focus` field of `/lessons/SLUG.json`.

use protocol::control::HeldClocks;
use protocol::ids::NodeId;
use protocol::trace::{CrashPoint, TraceEvent, TraceKind};
use serde::{Deserialize, Serialize};

use crate::goal::{Goal, Skipped};
use crate::lesson::SecondHalf;
use crate::listing::{Listing, PullRequest};
use crate::picture::{Designs, Picture};
use crate::talk::{Notes, Takeaway, WhatIf};
use script::Script;

/// The most invariants that the diagram shows while they hold.
pub const INVARIANTS_MAX: usize = 3;

/// The emphasis of one lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Focus {
    /// The keywords of the invariants that the lesson is about. If empty, the front end chooses.
    pub invariants: Vec<String>,
    /// The steps of every variant, in order.
    pub steps: Vec<StepFocus>,
    /// Whether the diagram shows the inside of one Durable Object instead of the whole lab.
    pub shows_anatomy: bool,
    /// What Part 2 has changed, if the two diagrams of Compare do not show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comparison: Option<String>,
    /// The code that the steps show.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub listings: Vec<Listing>,
    /// Where the optional ending starts, which the takeaways offer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ending: Option<SecondHalf>,
    /// The other optional endings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub more_endings: Vec<SecondHalf>,
    /// The steps that a learner plays instead of watching.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goals: Vec<Goal>,
    /// The steps that only a room watches.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub skipped: Vec<Skipped>,
    /// The runs of the repairs that the learner can choose.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempts: Option<Attempts>,
    /// What a step with [`StepFocus::shows_designs`] compares.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub designs: Option<Designs>,
    /// The questions that a presenter can answer with one of the attempts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub what_ifs: Vec<WhatIf>,
    /// What a short version projects in place of its takeaways' text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub takeaway: Option<Takeaway>,
}

/// A script with one step, and a variant for each repair or what-if that can be watched.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempts {
    /// The script.
    pub script: String,
    /// Each variant's step.
    pub steps: Vec<StepFocus>,
    /// The repairs that the learner attacks. Each has the ID of its variant, and of a step without
    /// commands, in which the front end's game makes the moves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attacks: Vec<Goal>,
}

impl Attempts {
    /// The variant for a question's option: `gap-1` for the first.
    pub fn variant(question: &str, option: usize) -> String {
        format!("{question}-{}", option + 1)
    }
}

impl Focus {
    /// Every optional ending.
    pub fn endings(&self) -> impl Iterator<Item = &SecondHalf> {
        self.ending.iter().chain(&self.more_endings)
    }

    /// The steps of one variant, in order.
    pub fn steps_of(&self, variant: &str) -> Vec<StepFocus> {
        self.steps.iter().filter(|step| step.variant == variant).cloned().collect()
    }

    /// A variant's step, counting from 1.
    pub fn step(&self, variant: &str, step: usize) -> Option<&StepFocus> {
        self.steps.iter().filter(|step| step.variant == variant).nth(step.checked_sub(1)?)
    }

    /// The attack on the repair with this variant of the attempts.
    pub fn attack(&self, variant: &str) -> Option<&Goal> {
        self.attempts.as_ref()?.attacks.iter().find(|attack| attack.id == variant)
    }

    /// The what-if that has this ID, or had it when a room stored it.
    pub fn what_if(&self, id: &str) -> Option<&WhatIf> {
        let id = crate::former_names::current_what_if(id);
        self.what_ifs.iter().find(|what_if| what_if.id == id)
    }

    /// Whether a variant has the step with this ID.
    pub fn has_step(&self, variant: &str, step: &str) -> bool {
        self.steps.iter().any(|it| it.variant == variant && it.step == step)
    }

    /// The action of a step that runs as soon as it opens, because it has no question.
    pub fn immediate_action(&self, script: &Script, variant: &str, step: usize) -> Option<&str> {
        let asks =
            script.steps_of(variant).nth(step.checked_sub(1)?)?.prediction(variant).is_some();
        self.step(variant, step)?.action.as_deref().filter(|_| !asks)
    }

    /// The code that a step shows, counting from 1. The introduction, 0, shows the first step's.
    pub fn listings_at(&self, variant: &str, step: usize) -> Vec<&Listing> {
        self.step(variant, step.max(1)).map(|step| self.listings_of(step)).unwrap_or_default()
    }

    /// The code that a step of the lesson, or of its attempts, shows.
    pub fn listings_of(&self, step: &StepFocus) -> Vec<&Listing> {
        step.listings
            .iter()
            .filter_map(|id| self.listings.iter().find(|listing| listing.id == *id))
            .collect()
    }
}

/// The nodes that a step involves when it runs as scripted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The other objects that the same damage affects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub more_damage: Vec<(NodeId, String)>,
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
    /// Whether two runs that look the same to a participant replace the diagram.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub shows_two_runs: bool,
    /// Whether a run with a slider for its pause replaces the diagram, while a learner chooses a repair.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub shows_pause_slider: bool,
    /// Whether every variant's map replaces the diagram, with nodes for the learner to crash.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub shows_crash_maps: bool,
    /// Whether the maps of [`Focus::designs`] replace the diagram.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub shows_designs: bool,
    /// Whether the objects play other systems, such as PostgreSQL.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub has_stand_ins: bool,
    /// Whether the step's text and code replace the diagram.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_slide: bool,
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

    /// Every damaged object, with its label.
    pub fn damage_labels(&self) -> impl Iterator<Item = &(NodeId, String)> {
        self.damage.iter().chain(&self.more_damage)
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
                nodes: Vec::new(),
                damage: None,
                more_damage: Vec::new(),
                pending: None,
                caption: None,
                result: None,
                seen_by: None,
                keeps_view: false,
                is_paced: false,
                row_labels: Vec::new(),
                starts_scenario: false,
                is_review: false,
                pull_request: None,
                waits: false,
                hides_epochs: false,
                hides_tokens: false,
                hides_timers: false,
                shows_clocks: false,
                hides_frames: false,
                shows_two_runs: false,
                shows_pause_slider: false,
                shows_crash_maps: false,
                shows_designs: false,
                has_stand_ins: false,
                is_slide: false,
                hides_verdict: false,
                has_scripted_clients: false,
                notes: None,
                picture: None,
                action: None,
                listings: Vec::new(),
                names: Vec::new(),
                n_commands: count_commands(log[..end].iter(), start),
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
            TraceKind::RequestSent { operation, .. } => operation == "get",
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
