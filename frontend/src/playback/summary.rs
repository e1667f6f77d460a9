//! What a diagram at rest shows in place of the latest event. [`crate::explain::summary`] derives it.

use std::ops::Range;
use std::sync::Arc;

use protocol::ids::NodeId;
use protocol::trace::{MessageId, RequestParams, TraceEvent};

use super::{Activity, Phase, Snapshot, Tone};

/// The part of a log to summarize.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// The indexes of the events. A cause can reach further back.
    pub events: Range<usize>,
    /// The index of the first event that a cause can reach.
    pub scenario_start: usize,
    /// An object with damage that no invariant detects.
    pub damaged: Option<NodeId>,
    /// An author's choice of arrows, as in [`lessons::focus::StepFocus::arrows`].
    pub arrows: Vec<String>,
    /// Whether labels leave out coordinator epochs.
    pub hides_epochs: bool,
}

impl From<Range<usize>> for Scope {
    fn from(events: Range<usize>) -> Self {
        Self { events, ..Self::default() }
    }
}

/// The main actions in a [`Scope`], or the cause of its damage, rejection or in-doubt state.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    /// The marks in log order.
    pub marks: Vec<Mark>,
    /// The outcome in one or two sentences, with names in backticks.
    pub caption: String,
    /// The rejection that the scope ends in, whose verdict stays on its object.
    pub rejection: Option<Arc<TraceEvent>>,
    /// The cursor at the end of the scope.
    pub end: usize,
}

impl Summary {
    /// The numbered marks.
    pub fn causes(&self) -> impl Iterator<Item = &Mark> {
        self.marks.iter().filter(|mark| mark.number.is_some())
    }

    /// `snapshot` without what the marks replace.
    pub fn apply_to(&self, snapshot: &Snapshot) -> Snapshot {
        let mut snapshot = snapshot.clone();
        snapshot.spotlight.clone_from(&self.rejection);
        snapshot.violations.clear();
        snapshot.messages.retain(|message| {
            matches!(message.phase, Phase::Requesting | Phase::Delayed(_) | Phase::Held)
        });
        // Playback pauses before the last response arrives.
        for client in snapshot.clients.iter_mut().filter(|_| snapshot.cursor < self.end) {
            if matches!(client.activity, Activity::Waiting { .. }) {
                client.activity = Activity::Idle;
            }
        }
        let emphasis = &mut snapshot.emphasis;
        // A safeguard that worked must not seem to deny the damage beside it.
        if emphasis.has_harm() {
            emphasis.consequences.retain(|shown| shown.tone != Tone::Protection);
        }
        emphasis.involved.extend(self.marks.iter().flat_map(Mark::nodes).cloned());
        snapshot
    }
}

/// One event, drawn as an arrow or as a note beside a node.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// The event's index in the log.
    pub index: usize,
    /// Where the arrow starts, or the node that the note is about.
    pub node: NodeId,
    pub arrow: Option<Arrow>,
    /// The labels, longest first.
    pub labels: Vec<String>,
    /// What happened, with names in backticks.
    pub sentence: String,
    pub style: Style,
    /// How much the event says about its step. The heaviest marks get their labels first.
    pub weight: u8,
    /// The position in a cause, from 1.
    pub number: Option<usize>,
    /// The request or message that the event belongs to.
    pub request: Option<MessageId>,
}

impl Mark {
    /// The one or two nodes that the mark touches.
    pub fn nodes(&self) -> impl Iterator<Item = &NodeId> {
        [&self.node].into_iter().chain(self.arrow.as_ref().map(|arrow| &arrow.to))
    }
}

/// How much an event says about its step.
pub mod weight {
    /// A rejection or a violation.
    pub const DECISIVE: u8 = 9;
    pub const FAULT: u8 = 8;
    /// A change to the data.
    pub const EFFECT: u8 = 7;
    pub const REQUEST: u8 = 6;
    pub const VOTE: u8 = 5;
    pub const DETAIL: u8 = 4;
    pub const MINOR: u8 = 3;
    /// Shown only if the step has nothing else.
    pub const TRAILING: u8 = 1;
    /// Shown only as a cause, because the node's card already says it.
    pub const ON_CARD: u8 = 0;
}

/// A message, and how it ended.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    pub to: NodeId,
    /// `write`, `prepare`, …
    pub operation: String,
    /// Selects the fence that rejected the request.
    pub params: RequestParams,
    pub ending: Ending,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    Delivered,
    Rejected,
    Lost,
}

/// How a mark is colored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    Plain,
    Fault,
    /// The event that did the damage.
    Harm,
}
