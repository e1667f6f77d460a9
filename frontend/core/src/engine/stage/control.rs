//! A button, and the thing that it is on.
//!
//! Invariant: an [`Act`] has one label everywhere, and is on the actor, the gap or the message that it
//! affects.

use protocol::control::OutboxAction;
use protocol::ids::NodeId;
use script::runner::delivery::HeldMessage;
use strum::Display;

use crate::playback::Names;

/// A variant's name is the text of its button.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display)]
pub enum Act {
    Step,
    Pause,
    Resume,
    Crash,
    Restart,
    /// Ends a wait for a vote or a decision.
    #[strum(to_string = "Time out")]
    TimeOut,
    Retry,
    /// Delays a request that is in progress.
    Stall,
    /// Removes a dependency.
    Cut,
    Deliver,
    Drop,
    Duplicate,
    /// Like `Drop`, but the sender gets an error.
    Fail,
}

impl Act {
    /// The act that halts a client or a Durable Object, or that ends its halt.
    pub fn toggling(is_client: bool, is_halted: bool) -> Self {
        match (is_client, is_halted) {
            (true, false) => Self::Pause,
            (true, true) => Self::Resume,
            (false, false) => Self::Crash,
            (false, true) => Self::Restart,
        }
    }
}

impl From<OutboxAction> for Act {
    fn from(action: OutboxAction) -> Self {
        match action {
            OutboxAction::Deliver => Self::Deliver,
            OutboxAction::Drop => Self::Drop,
            OutboxAction::Duplicate => Self::Duplicate,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// The card or the map's box of the node with this name.
    Card(String),
    /// That card's menu.
    Menu(String),
    /// The map's arrow from the node with this name.
    Dependency(String),
    /// The gap above a line of the first listing. `actor` is a phrase, such as `the coordinator`.
    Gap { actor: String, before: usize },
    /// The row of the message with this number in its sender's outbox.
    Message { from: NodeId, number: u64 },
    /// After the report's text.
    Text,
    /// Among the report's details.
    Details,
    /// After the report's prompt.
    Prompt,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Control<P = ()> {
    pub press: P,
    pub place: Place,
    /// Without an act, the button shows its whole label.
    pub act: Option<Act>,
    /// It makes sense out of context: `Pause A before it writes`.
    pub label: String,
    /// What the press does this time, such as a client's next line. May be empty.
    pub detail: String,
    /// A disabled control keeps its place and the focus.
    pub is_enabled: bool,
    /// Whether it has been pressed, and has yet to take effect.
    pub is_pending: bool,
    /// Whether it is what the user is expected to press next.
    pub is_primary: bool,
}

impl<P> Control<P> {
    /// A choice that follows the report's text.
    pub fn new(label: impl Into<String>, press: P) -> Self {
        Self {
            press,
            place: Place::Text,
            act: None,
            label: label.into(),
            detail: String::new(),
            is_enabled: true,
            is_pending: false,
            is_primary: false,
        }
    }

    pub(crate) fn acting(act: Act, place: Place, label: String, press: P) -> Self {
        Self { act: Some(act), place, ..Self::new(label, press) }
    }

    /// `actor` is what a sentence calls the `node`.
    pub fn on_card(act: Act, node: &str, actor: &str, press: P) -> Self {
        Self::acting(act, Place::Card(node.to_owned()), format!("{act} {actor}"), press)
    }

    /// A game's move that runs a client's next line, for which a paused client resumes.
    pub fn running_line(client: &str, is_paused: bool, press: P) -> Self {
        let act = if is_paused { Act::Resume } else { Act::Step };
        Self::on_card(act, client, client, press).primary_if(true)
    }

    /// `moment` names the gap, as in `before it writes`.
    pub fn in_gap(act: Act, actor: &str, before: usize, moment: &str, press: P) -> Self {
        let place = Place::Gap { actor: actor.to_owned(), before };
        Self::acting(act, place, format!("{act} {actor} {moment}"), press)
    }

    /// `held` is one of `all`. Copies of a message are numbered, so that no two labels are the same.
    pub fn on_message(
        act: Act,
        held: &HeldMessage,
        all: &[HeldMessage],
        names: &Names,
        press: P,
    ) -> Self {
        let place = Place::Message { from: held.from.clone(), number: held.number };
        let [from, to] = [&held.from, &held.to].map(|node| names.short(node));
        let mut label = format!("{act}: {} from {from} to {to}", held.summary);
        let is_earlier_copy = |it: &&HeldMessage| {
            (&it.from, &it.to, &it.summary) == (&held.from, &held.to, &held.summary)
                && it.number < held.number
        };
        if let n_earlier @ 1.. = all.iter().filter(is_earlier_copy).count() {
            label += &format!(", copy {}", n_earlier + 1);
        }
        Self::acting(act, place, label, press).primary_if(act == Act::Deliver)
    }

    pub fn placed(self, place: Place) -> Self {
        Self { place, ..self }
    }

    pub fn with_detail(self, detail: impl Into<String>) -> Self {
        Self { detail: detail.into(), ..self }
    }

    pub fn enabled_if(self, is_enabled: bool) -> Self {
        Self { is_enabled, ..self }
    }

    pub fn primary_if(self, is_primary: bool) -> Self {
        Self { is_primary, ..self }
    }

    pub fn map<Q>(self, convert: impl FnOnce(P) -> Q) -> Control<Q> {
        let Self { press, place, act, label, detail, is_enabled, is_pending, is_primary } = self;
        Control {
            press: convert(press),
            place,
            act,
            label,
            detail,
            is_enabled,
            is_pending,
            is_primary,
        }
    }

    /// The label and the detail, for a screen reader.
    pub fn name(&self) -> String {
        match self.detail.as_str() {
            "" => self.label.clone(),
            detail => format!("{}: {detail}", self.label),
        }
    }
}
