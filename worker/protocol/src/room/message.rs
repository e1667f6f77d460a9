//! The WebSocket messages between an attendee and a room.

use serde::{Deserialize, Serialize};

use super::{OwnPlace, RoomState, Seat, Shown};
use crate::ids::{Label, Name};

/// The wish of somebody who leads from another page than the one that drives.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Press {
    /// As the button "Next".
    Next,
    /// As the button "Back".
    Back,
}

/// How one sits down; the first thing that is said over a connection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sit {
    /// The secret of a seat that this browser had.
    #[serde(default)]
    pub secret: Option<String>,
    /// It is this very page that had it: an older connection to it is dead, and makes way. Else a
    /// seat on which somebody sits is left to them.
    #[serde(default)]
    pub is_mine: bool,
    /// The leader's key.
    #[serde(default)]
    pub key: Option<String>,
}

/// What a seat says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Said {
    /// The driver is here now.
    Show(Shown),
    /// A vote; a later one replaces it.
    Vote {
        /// On which question.
        question: Name,
        /// Which answer, from 0 in the order of the lesson's file.
        answer: u8,
    },
    /// No more votes.
    Close,
    /// The same question once more.
    VoteAgain,
    /// This seat would like to drive, or not any more.
    RaiseHand(bool),
    /// This seat has stepped out, and is there now; or is back.
    StepOut(Option<OwnPlace>),
    /// This seat drives from now on.
    Drive(Seat),
    /// This seat acts as a client of the lesson from now on; nobody does without a seat.
    GivePart {
        /// Which client.
        client: Label,
        /// Who.
        #[serde(default)]
        seat: Option<Seat>,
    },
    /// A line of the script language, by whoever has a part. The page that drives does it, so that
    /// nobody else knows the name of the lab.
    Act(String),
    /// Everybody comes to where the driver is.
    CallAll,
    /// Goes on to the page that drives.
    Press(Press),
}

/// What a seat is told.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Told {
    /// Which one it is.
    Seated(Seated),
    /// How the room is.
    Room(Box<RoomState>),
    /// Somebody leads from another page.
    Press(Press),
    /// Somebody acts as a client; only the driver is told.
    Act {
        /// Which client.
        client: Label,
        /// What it does, as a line of the script language.
        line: String,
    },
    /// What it said had no effect; why, and what to do.
    Refused(String),
}

/// What only the seat itself is told.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seated {
    /// Its number.
    pub seat: Seat,
    /// What to come back with.
    pub secret: String,
    /// What it is called.
    pub name: String,
    /// It has the leader's key.
    pub leads: bool,
    /// How it has voted on the question that is being asked.
    pub answer: Option<u8>,
}
