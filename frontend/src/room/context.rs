//! The context through which a lesson page learns its room and its role.

use frontend_core::session::machine;
use leptos::prelude::*;
use lessons::lesson::{Lesson, Prediction};
use protocol::ids::{Label, Name};
use room::PresenterPosition;
use room::plan::Stop;
use room::presentation::Projection;

use super::connection::RoomConnection;
use crate::components::prediction::Grading;
use crate::session::Session;

/// A page's role in its room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Role {
    /// Runs the lesson for the room.
    Presenter,
    /// Mirrors the presenter's run.
    Attendee,
    /// An attendee who is running the lesson in their own lab.
    Solo,
}

impl Role {
    /// The value of the `data-role` attribute.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Presenter => "drives",
            Self::Attendee => "follows",
            Self::Solo => "apart",
        }
    }
}

impl From<Role> for machine::Role {
    fn from(role: Role) -> Self {
        match role {
            Role::Presenter => Self::Presenter,
            Role::Attendee => Self::Attendee,
            Role::Solo => Self::Learner,
        }
    }
}

/// Provided to lesson pages that are shown in a room.
#[derive(Clone, Copy)]
pub(crate) struct InRoom {
    pub(crate) connection: RoomConnection,
    pub(crate) role: Role,
    /// See [`RoomConnection::is_projector`]. After a handover, the projector mirrors the presenter as an
    /// attendee does.
    pub(crate) is_projector: bool,
    /// Whether the room has changed the screen of a page that does not present.
    pub(crate) is_new_screen: bool,
    pub(crate) hooks: &'static LessonHooks,
    /// Where the presenter was when this attendee went solo.
    pub(crate) solo: RwSignal<Option<(Stop, PresenterPosition)>>,
    /// The room's stop visit counter at mount time. The room ignores reports from earlier visits.
    pub(crate) visit: u32,
    /// The room's name for the lesson or scenario on this page.
    pub(crate) script_name: StoredValue<Option<Name>>,
    /// What the presenter's page tells the room about this screen.
    pub(crate) projection: RwSignal<Projection>,
    /// Whether the what-if that is shown is still playing.
    pub(crate) is_replaying: RwSignal<bool>,
    /// Why this attendee's page cannot show the presenter's diagram.
    pub(crate) missing_diagram: RwSignal<Option<&'static str>>,
    /// The script's clients, which attendees can be assigned to control.
    pub(crate) clients: RwSignal<Vec<Label>>,
}

impl InRoom {
    /// The role whose layout this page has.
    pub(crate) fn layout(self) -> Role {
        if self.is_projector { Role::Presenter } else { self.role }
    }
}

/// What a room adds to a lesson page. Calling through pointers keeps this code in the room's chunk.
pub(crate) struct LessonHooks {
    pub(crate) begin: fn(InRoom, Session, &Lesson, on_next: fn(Session)),
    pub(crate) intercept_next: fn(InRoom, Session) -> bool,
    pub(crate) intercept_back: fn(InRoom, Session) -> bool,
    /// The label of Next at a question.
    pub(crate) ask_label: fn(InRoom) -> &'static str,
    pub(crate) replay_bar: fn(InRoom) -> AnyView,
    pub(crate) open_lesson: fn(InRoom, slug: &str),
    pub(crate) menu: fn(InRoom) -> AnyView,
    pub(crate) notices: fn(InRoom) -> AnyView,
    pub(crate) missing_diagram: fn(InRoom) -> AnyView,
    pub(crate) attendee_bar: fn(InRoom, Session) -> AnyView,
    /// Asks the presenter's page to run a command for the client that this attendee controls.
    pub(crate) act: fn(InRoom, command: String),
    pub(crate) vote: VoteView,
    pub(crate) next_stop: fn(InRoom, id: &'static str) -> AnyView,
}

type VoteView = fn(InRoom, &Prediction, Memo<Option<Grading>>, narrow: RwSignal<bool>) -> AnyView;
