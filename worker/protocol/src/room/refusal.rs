//! The errors that a room returns to an attendee.

use core::fmt;

use super::{SEATS_MAX, Seat, name_of};

/// Why what a seat said had no effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// Only the driver shows where the room is.
    NotDriving(Option<Seat>),
    /// Only who drives, or has the leader's key.
    NotLeading,
    /// Nothing is asked, or something else.
    NotAsked,
    /// The vote is over.
    Closed,
    /// The question has fewer answers.
    NoSuchAnswer(u8),
    /// What the driver chooses is on the wall.
    DriverVotes,
    /// Who acts needs a part.
    NoPart,
    /// Nobody has this seat.
    NoSuchSeat(Seat),
    /// All seats are taken.
    Full,
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotDriving(None) => f.write_str("Nobody drives yet: the leader begins."),
            Self::NotDriving(Some(driver)) => {
                write!(f, "{} drives. Whoever leads can hand over to you.", name_of(*driver))
            }
            Self::NotLeading => f.write_str("Only whoever leads the room can do that."),
            Self::NotAsked => {
                f.write_str("That question is not open here. Vote on the one that is shown.")
            }
            Self::Closed => f.write_str("The vote is closed. Your last vote before that counts."),
            Self::NoSuchAnswer(n) => write!(f, "The question has {n} answers: choose one of them."),
            Self::DriverVotes => f.write_str("Whoever drives does not vote: it is on the wall."),
            Self::NoPart => {
                f.write_str("You have no part in this lesson. Raise your hand for one.")
            }
            Self::NoSuchSeat(seat) => write!(f, "There is no seat {seat}. Choose one of the list."),
            Self::Full => write!(f, "The room is full: it has {SEATS_MAX} seats."),
        }
    }
}
