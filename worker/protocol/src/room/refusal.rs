//! The errors that a room returns to an attendee.

use core::fmt;

use super::{ATTENDEES_MAX, AttendeeId, name_of};

/// Why an attendee's message was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The sender is not the presenter. Contains the presenter's ID.
    NotDriving(Option<AttendeeId>),
    /// The sender is neither the presenter nor a host.
    NotLeading,
    /// There is no poll on this question.
    NotAsked,
    /// The poll is closed.
    Closed,
    /// The answer is out of range. Contains the number of answers.
    NoSuchAnswer(u8),
    /// The presenter cannot vote, because everyone can see their screen.
    DriverVotes,
    /// The sender has no client role.
    NoPart,
    /// No attendee has this ID.
    NoSuchSeat(AttendeeId),
    /// The room is full.
    Full,
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotDriving(None) => f.write_str("Wait for the presenter to join."),
            Self::NotDriving(Some(presenter)) => {
                write!(f, "The presenter is {}. Ask for the presenter role.", name_of(*presenter))
            }
            Self::NotLeading => f.write_str("Only the presenter can do that."),
            Self::NotAsked => {
                f.write_str("That question is not open. Vote on the current question.")
            }
            Self::Closed => f.write_str("Voting is closed. Only earlier votes count."),
            Self::NoSuchAnswer(n) => write!(f, "The question has {n} answers. Choose one of them."),
            Self::DriverVotes => f.write_str("You can't vote while you are presenting."),
            Self::NoPart => {
                f.write_str("You have no role in this lesson. Raise your hand to ask for one.")
            }
            Self::NoSuchSeat(attendee) => {
                write!(f, "There is no attendee {attendee}. Choose one from the list.")
            }
            Self::Full => write!(f, "The room is full: the limit is {ATTENDEES_MAX} attendees."),
        }
    }
}
