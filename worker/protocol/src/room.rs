//! A workshop room, in which attendees follow a presenter through a lesson.
//!
//! Each update is a complete, numbered snapshot, so joining late or reconnecting needs no history.
//! The presenter (`driver` on the wire) controls the lesson. An attendee with the room's key is a
//! host (`leads`), and can manage the room without presenting.
//!
//! Invariants: poll results stay hidden until the poll closes. Each connection has a fencing token,
//! so a stale connection cannot affect an attendee who has reconnected.
//!
//! The room knows nothing about lesson content. The presenter's page describes each question.

mod machine;
mod message;
mod nickname;
mod peer_instruction;
mod refusal;
mod state;
#[cfg(test)]
mod tests;

pub use machine::{Concerns, Room, RoomRecord};
pub use message::{Press, Said, Seated, Sit, Told};
pub use nickname::name_of;
pub use peer_instruction::{Advice, advice};
pub use refusal::Refusal;
pub use state::{Apart, OwnPlace, Poll, Question, RoomState, Shown};

/// The maximum number of attendees, which equals the number of distinct nicknames.
pub const SEATS_MAX: usize = 1_024;

/// An attendee's ID, starting at 1.
pub type Seat = u32;
