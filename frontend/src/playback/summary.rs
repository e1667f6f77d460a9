//! What a diagram at rest shows in place of the latest event. [`crate::explain::summary`] derives it.

use std::ops::Range;
use std::sync::Arc;

use lessons::focus::Relabel;
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::trace::{MessageId, RequestParams, TraceEvent};
use protocol::transaction::account::Account;

use super::{Activity, Phase, Snapshot, Tone};

/// The part of a log to summarize.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// The indexes of the events. A cause can reach further back.
    pub events: Range<usize>,
    /// The events that timers caused while the reader was at the previous step.
    pub idle: Range<usize>,
    /// The index of the first event that a cause can reach.
    pub scenario_start: usize,
    /// An object with damage that no invariant detects.
    pub damaged: Option<NodeId>,
    /// An author's choice of arrows, as in [`lessons::focus::StepFocus::arrows`].
    pub arrows: Vec<String>,
    /// An author's wording.
    pub labels: Vec<Relabel>,
    /// Whether labels leave out coordinator epochs.
    pub hides_epochs: bool,
    /// Whether to leave out clock jumps, by which a challenge skips to a lease's expiry.
    pub hides_clocks: bool,
}

impl From<Range<usize>> for Scope {
    fn from(events: Range<usize>) -> Self {
        Self { events, ..Self::default() }
    }
}

/// Removes the coordinator's epoch from a label: `ABORT · epoch 2` becomes `ABORT`.
pub fn without_epoch(label: &str) -> String {
    match label.split_once(" · epoch ") {
        Some((start, rest)) => start.to_owned() + rest.trim_start_matches(char::is_numeric),
        None => label.to_owned(),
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
    /// See [`super::emphasis::Emphasis::mark_history`].
    pub mark_history: Option<(NodeId, String)>,
    /// The cursor at the start of the scope. A cause before it belongs to an earlier step.
    pub start: usize,
    /// The cursor at the end of the scope.
    pub end: usize,
}

impl Summary {
    /// The numbered marks.
    pub fn causes(&self) -> impl Iterator<Item = &Mark> {
        self.marks.iter().filter(|mark| mark.number.is_some())
    }

    /// The word that introduces `cause`, if the causes reach back before the scope and it is the
    /// first on its side of that boundary.
    pub fn time_word(&self, cause: &Mark) -> Option<&'static str> {
        let first = self.causes().next().filter(|first| first.index < self.start)?;
        let first_new = self.causes().find(|mark| mark.index >= self.start);
        match cause.index {
            index if index == first.index => Some("Earlier"),
            index => first_new.filter(|new| new.index == index).map(|_| "Now"),
        }
    }

    /// `snapshot` without what the marks replace.
    pub fn apply_to(&self, snapshot: &Snapshot) -> Snapshot {
        let mut snapshot = snapshot.clone();
        snapshot.spotlight.clone_from(&self.rejection);
        snapshot.violations.clear();
        snapshot.messages.retain(|message| {
            matches!(message.phase, Phase::Requesting | Phase::Delayed(_) | Phase::Held)
        });
        // Playback pauses before the last response arrives, a lost one never does, and a script may
        // collect a transfer's outcome only in a later step.
        let is_early = snapshot.cursor < self.end;
        for client in &mut snapshot.clients {
            let Activity::Waiting { on } = &client.activity else { continue };
            let is_lost = |mark: &Mark| {
                mark.arrow
                    .as_ref()
                    .is_some_and(|arrow| arrow.to == client.node && arrow.ending == Ending::Lost)
            };
            let is_over =
                snapshot.objects.iter().any(|object| object.node == *on && object.is_finished());
            if is_early || is_over || self.marks.iter().any(is_lost) {
                client.activity = Activity::Idle;
            }
        }
        // Beside a cause, a held ACK is only in the way. The tray still lists it.
        if self.causes().next().is_some() {
            snapshot.messages.retain(|message| message.operation != "ack");
        }
        let emphasis = &mut snapshot.emphasis;
        // A safeguard that worked must not seem to deny the damage beside it.
        if emphasis.has_harm() {
            emphasis.consequences.retain(|shown| shown.tone != Tone::Protection);
        }
        emphasis.mark_history.clone_from(&self.mark_history);
        emphasis.involved.extend(self.marks.iter().flat_map(Mark::nodes).cloned());
        // A participant in doubt belongs to the picture of its coordinator.
        let is_drawn = |transaction: &Name| {
            let mut nodes = self.marks.iter().flat_map(Mark::nodes);
            nodes.any(|node| matches!(node, NodeId::Object(ObjectKind::Transaction, name) if name == transaction))
        };
        for object in &snapshot.objects {
            let account = object.record_of::<Account>();
            if account.is_some_and(|account| account.in_doubt().any(|(name, _)| is_drawn(name))) {
                emphasis.involved.push(object.node.clone());
            }
        }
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
        [&self.node].into_iter().chain(self.recipient())
    }

    /// Where the arrow ends. `None` for a note.
    pub fn recipient(&self) -> Option<&NodeId> {
        self.arrow.as_ref().map(|arrow| &arrow.to)
    }

    /// The arrow's operation. Empty for a note.
    pub fn operation(&self) -> &str {
        self.arrow.as_ref().map_or("", |arrow| &arrow.operation)
    }

    /// Whether the mark is a message that its recipient rejected.
    pub fn is_rejected(&self) -> bool {
        let ending = self.arrow.as_ref().map(|arrow| arrow.ending);
        matches!(ending, Some(Ending::Fenced | Ending::Rejected))
    }

    /// Whether both marks are one phase of a protocol: a broadcast, the votes on it, or one note on
    /// several nodes.
    pub fn is_same_phase(&self, other: &Self) -> bool {
        let (Some(own), Some(theirs)) = (&self.arrow, &other.arrow) else {
            return self.labels == other.labels && self.node != other.node;
        };
        own.operation == theirs.operation
            && match own.to.object_kind() {
                Some(ObjectKind::Account | ObjectKind::Acceptor | ObjectKind::Server) => {
                    self.node == other.node && own.to != theirs.to
                }
                _ => own.operation == "vote" && own.to == theirs.to && self.node != other.node,
            }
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
    /// Stopped by a resource's token check.
    Fenced,
    /// Rejected for any other reason.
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
