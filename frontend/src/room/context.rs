//! The context through which a lesson page learns its room and its role.

use leptos::prelude::*;
use protocol::ids::Label;
use protocol::room::Shown;

use super::seat::RoomSeat;

/// What a page is in its room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// All others see what happens here.
    Drives,
    /// It shows what the driver does.
    Follows,
    /// It has stepped out, into a lab of its own.
    IsApart,
}

impl Role {
    /// As the styles know it.
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Drives => "drives",
            Self::Follows => "follows",
            Self::IsApart => "apart",
        }
    }
}

/// A lesson's page that is in a room.
#[derive(Clone, Copy)]
pub(crate) struct InRoom {
    pub(crate) seat: RoomSeat,
    pub(crate) role: Role,
    /// Where it has stepped out.
    pub(crate) apart: RwSignal<Option<Shown>>,
    /// The lesson that it drives through; nothing while one is chosen.
    pub(crate) driven: RwSignal<Option<String>>,
    /// The clients of that lesson, as which others can act.
    pub(crate) clients: RwSignal<Vec<Label>>,
}
