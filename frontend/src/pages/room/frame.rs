//! The toolbar, keys and bottom bar around every room screen that has no diagram.

use leptos::prelude::*;
use protocol::room::{Press, Request, Target};

use crate::browser::tab_title::set_title;
use crate::components::keys::{self, KeyAction};
use crate::components::polling_notice::PollingNotice;
use crate::components::toolbar::Toolbar;
use crate::room::connection::RoomConnection;
use crate::room::context::{InRoom, Role};
use crate::room::menu::RoomMenu;
use crate::room::notices::RoomNotices;
use crate::room::paging;
use crate::room::present_mode::{PresentButton, present_mode};
use crate::room::vote::{can_revote, undo_close};

/// What Next does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Advance {
    Start,
    CloseVoting,
    Reveal,
    Continue,
    Nothing,
}

impl Advance {
    pub(super) fn from_room(connection: RoomConnection) -> Self {
        let workshop = connection.workshop.get();
        match workshop.stop {
            Some(_) if connection.is_voting_open() => Self::CloseVoting,
            Some(_) if can_revote(connection) && connection.backstage().correct.is_some() => {
                Self::Reveal
            }
            None if workshop.has_ended || workshop.n_stops == 0 => Self::Nothing,
            None if workshop.position.is_none() => Self::Start,
            _ => Self::Continue,
        }
    }

    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Start => "Start",
            Self::CloseVoting => "Close voting",
            Self::Reveal => "Show the answer",
            Self::Continue | Self::Nothing => "Next",
        }
    }
}

fn press(connection: RoomConnection, press: Press) {
    match (press, untrack(|| Advance::from_room(connection))) {
        _ if paging::turn(press) => {}
        (Press::Back, _) if undo_close(connection) => {}
        (Press::Back, _) => connection.go(Target::Back),
        (_, Advance::CloseVoting) => connection.request_for_round(Request::CloseRound),
        (_, Advance::Reveal) => connection.request_for_round(Request::Reveal),
        (_, Advance::Start | Advance::Continue) => connection.go(Target::Next),
        (_, Advance::Nothing) => {}
    }
}

/// `kind` selects the screen's styles.
pub(super) fn frame(room: InRoom, kind: &'static str, content: AnyView) -> AnyView {
    let (connection, is_presenter) = (room.connection, room.role == Role::Presenter);
    set_title(&format!("Room {}", connection.code.get_value().to_uppercase()));
    let presents = present_mode();
    let page_number = is_presenter.then(|| paging::follow(|| (), page_slot(connection)).view());
    paging::scroll_with_arrow_keys();
    let handle = window_event_listener(leptos::ev::keydown, move |event| {
        match keys::action_for(&event) {
            Some(KeyAction::Next) if is_presenter => press(connection, Press::Next),
            Some(KeyAction::Back) if is_presenter => press(connection, Press::Back),
            Some(KeyAction::Present) => presents.update(|is_on| *is_on = !*is_on),
            Some(KeyAction::Close) => presents.set(false),
            _ => return,
        }
        event.prevent_default();
    });
    on_cleanup(move || handle.remove());
    connection.on_remote_press(move |pressed| press(connection, pressed));
    view! {
        <div class="lesson-page" data-presents=move || presents.get().then_some("") data-role=room.role.as_str()>
            <Toolbar>
                {page_number}
                <RoomMenu connection />
                <PresentButton is_on=presents />
            </Toolbar>
            <main id="main" class="room-screen" data-kind=kind tabindex="0"><div>{content}</div></main>
            <div class="lesson-notices"><RoomNotices connection /><PollingNotice /></div>
            {is_presenter.then(|| bar(connection))}
        </div>
    }
    .into_any()
}

/// Where this tab stores the current stop's page. The start time tells a rehearsal from the talk.
fn page_slot(connection: RoomConnection) -> Option<String> {
    let workshop = connection.workshop.get_untracked();
    let (title, started_at_ms) = (workshop.stop?.title, workshop.backstage?.started_at_ms?);
    Some(format!("page.{started_at_ms}.{}.{title}", workshop.position?))
}

fn bar(connection: RoomConnection) -> impl IntoView {
    let advance = Memo::new(move |_| Advance::from_room(connection));
    let is_lobby = connection.workshop.with_untracked(|now| now.stop.is_none() && !now.has_ended);
    let progress = move || {
        let workshop = connection.workshop.get();
        let index = workshop.position.filter(|_| workshop.stop.is_some() && !workshop.is_aside)?;
        Some(format!("Stop {} of {}", index + 1, workshop.n_stops))
    };
    view! {
        <footer class="transport room-bar" aria-label="Presenter controls">
            <button class="button" type="button" data-testid="back" disabled=is_lobby on:click=move |_| press(connection, Press::Back)>
                "Back"
            </button>
            <button
                class="button primary"
                type="button"
                data-testid="next"
                disabled=move || advance.get() == Advance::Nothing
                on:click=move |_| press(connection, Press::Next)
            >
                {move || advance.get().label()}
            </button>
            <span class="soft">{progress}</span>
        </footer>
    }
}

/// Keeps Back and Next working, so that one broken stop can't end a workshop.
pub(super) fn unavailable(room: InRoom, problem: String, action: AnyView) -> AnyView {
    let body = view! { <h1 class="serif">"This stop did not load"</h1> <p role="alert">{problem}</p> {action} };
    frame(room, "slide", body.into_any())
}
