//! The errors that a room returns to an attendee.

use core::fmt;

use super::{ATTENDEES_MAX, AttendeeId};

/// Why an attendee's message was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// The sender is neither the presenter nor a host.
    NotModerator,
    /// The sender does not have the room's key.
    NotHost,
    /// The plan has a newer version.
    PlanChanged,
    /// A plan, stop or payload is invalid. Contains the explanation.
    Invalid(String),
    /// The answer is out of range. Contains the number of answers.
    NoSuchAnswer(u8),
    /// The sender has no client role.
    NoRole,
    /// No attendee has this ID.
    NoSuchAttendee(AttendeeId),
    /// The room is full.
    Full,
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotModerator => f.write_str("Only the presenter can do that."),
            Self::NotHost => f.write_str("That needs the room's key. Open the presenter link."),
            Self::PlanChanged => {
                f.write_str("The plan changed before your edit arrived. Check it and try again.")
            }
            Self::Invalid(problem) => f.write_str(problem),
            Self::NoSuchAnswer(n) => write!(f, "The question has {n} answers. Choose one of them."),
            Self::NoRole => {
                f.write_str("You have no role in this lesson. Raise your hand to ask for one.")
            }
            Self::NoSuchAttendee(attendee) => {
                write!(f, "There is no attendee {attendee}. Choose one from the list.")
            }
            Self::Full => write!(f, "The room is full: the limit is {ATTENDEES_MAX} attendees."),
        }
    }
}
