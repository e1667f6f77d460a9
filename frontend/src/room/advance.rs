//! What Next does at a vote, and on a screen that has no script.

use leptos::prelude::*;
use room::{ClientMessage, Target};

use super::connection::{RoomConnection, RoundChange};
use super::widgets::quoted;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Advance {
    Start,
    CloseVoting,
    /// Voting has just opened or closed, so this is the second half of a double press.
    Ignore {
        is_open: bool,
    },
    Reveal,
    NextStop,
    Nothing,
}

impl Advance {
    /// `None` unless the room is at a question whose answer is hidden.
    pub(crate) fn at_vote(connection: RoomConnection) -> Option<Self> {
        let is_open = connection.is_voting_open();
        match connection.round_change.get() {
            RoundChange::Opened if is_open => Some(Self::Ignore { is_open }),
            // A show of hands has no totals to show.
            _ if is_open && !connection.has_devices => Some(Self::Reveal),
            _ if is_open => Some(Self::CloseVoting),
            RoundChange::Closed => Some(Self::Ignore { is_open }),
            _ => connection.can_revote().then_some(Self::Reveal),
        }
    }

    pub(crate) fn without_script(connection: RoomConnection) -> Self {
        let workshop = connection.workshop.get();
        match (workshop.stop, Self::at_vote(connection)) {
            (_, Some(Self::Reveal)) if connection.backstage().correct.is_none() => Self::NextStop,
            (_, Some(advance)) => advance,
            (None, _) if workshop.has_ended || workshop.n_stops == 0 => Self::Nothing,
            (None, _) if workshop.position.is_none() => Self::Start,
            _ => Self::NextStop,
        }
    }

    pub(crate) fn run(self, connection: RoomConnection) {
        match self {
            Self::CloseVoting => connection.request_for_round(ClientMessage::CloseRound),
            Self::Reveal => connection.request_for_round(ClientMessage::Reveal),
            Self::Start | Self::NextStop => connection.go(Target::Next),
            Self::Ignore { .. } | Self::Nothing => {}
        }
    }

    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Start => "Start",
            Self::CloseVoting => "Close voting",
            Self::Ignore { is_open: true } => "Voting opened",
            Self::Ignore { is_open: false } => "Voting closed",
            Self::Reveal => "Show the answer",
            Self::NextStop | Self::Nothing => "Next",
        }
    }

    /// Completes the sentence "The next press …".
    pub(crate) fn effect(self, connection: RoomConnection) -> String {
        let effect = match self {
            Self::Start | Self::NextStop => return next_stop(connection),
            Self::CloseVoting => "closes voting and shows the totals",
            Self::Ignore { .. } => "is ignored for a second",
            Self::Reveal => "shows the answer",
            Self::Nothing => "does nothing",
        };
        effect.to_owned()
    }
}

fn next_stop(connection: RoomConnection) -> String {
    let workshop = connection.workshop.get();
    let from = workshop.position.map_or(0, |index| index + usize::from(workshop.stop.is_some()));
    let next = connection.presentation.read().first_kept(from..workshop.n_stops);
    let plan = connection.plan.read();
    match next.and_then(|index| plan.stops.get(index)) {
        _ if workshop.is_aside => "returns to where you were".to_owned(),
        Some(stop) => format!("opens {}", quoted(&stop.title)),
        // An attendee who presents does not have the plan.
        None if next.is_some() => "opens the next stop".to_owned(),
        None => "shows the closing slide".to_owned(),
    }
}
