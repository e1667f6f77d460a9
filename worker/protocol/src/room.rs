//! A room: people who take a lesson together. What each of them may say, and what all are told.
//!
//! One seat drives, and everybody sees its lesson, its step, and where its picture is heading. What
//! all are told is the whole of it, numbered, so that whoever comes late or comes back needs
//! nothing else.
//!
//! Invariants: nobody is told how votes are split before they are closed. Each connection of a seat
//! has a higher number than the one before, and what comes over an older one is not heard: a phone
//! that slept throws nobody out when its old connection closes at last.
//!
//! It knows no lesson. The driver's page says how many answers a question has.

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

/// How many seats a room may have: a lecture hall, and as many as there are names.
pub const SEATS_MAX: usize = 1_024;

/// A seat, counted from 1.
pub type Seat = u32;
