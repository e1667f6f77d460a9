//! The room's implementation of [`LessonHooks`].

use leptos::prelude::*;
use room::ClientMessage;

use super::advance::Advance;
use super::attendee_bar::AttendeeBar;
use super::context::{InRoom, LessonHooks};
use super::menu::{RoomMenu, next_stop, replay_bar};
use super::notices::{RoomNotices, missing_diagram};
use super::paging::PageNumber;
use super::vote::lesson_vote;

pub(crate) static LESSON_HOOKS: LessonHooks = LessonHooks {
    begin: InRoom::begin,
    intercept_next: InRoom::intercept_next,
    intercept_back: InRoom::intercept_back,
    ask_label: |room| Advance::at_vote(room.connection).unwrap_or(Advance::Reveal).label(),
    open_lesson: |room, slug| room.connection.open_lesson(slug),
    menu: |room| {
        let page_number = use_context().map(PageNumber::view);
        view! { {page_number} <RoomMenu connection=room.connection /> }.into_any()
    },
    notices: |room| view! { <RoomNotices connection=room.connection /> }.into_any(),
    missing_diagram,
    attendee_bar: |room, session| view! { <AttendeeBar room session /> }.into_any(),
    act: |room, command| room.connection.send(&ClientMessage::RunCommand(command)),
    vote: lesson_vote,
    next_stop,
    replay_bar,
};
