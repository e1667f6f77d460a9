//! The toolbar, keys and bottom bar around every room screen that has no diagram.

use leptos::prelude::*;
use room::{Press, Target};

use crate::browser::tab_title::set_title;
use crate::components::keys::{self, KeyAction};
use crate::components::polling_notice::PollingNotice;
use crate::components::toolbar::Toolbar;
use crate::room::advance::Advance;
use crate::room::attendee_bar::RaiseHandButton;
use crate::room::connection::RoomConnection;
use crate::room::context::{InRoom, Role};
use crate::room::menu::RoomMenu;
use crate::room::notices::RoomNotices;
use crate::room::paging;
use crate::room::present_mode::{PresentButton, present_mode};
use crate::room::projection::cue;

fn press(connection: RoomConnection, press: Press) {
    untrack(|| match press {
        _ if paging::turn(press) => {}
        Press::Back if connection.can_reopen() => connection.reopen(),
        Press::Back => connection.go(Target::Back),
        Press::Next => Advance::without_script(connection).run(connection),
    });
}

/// Handles the keys of Present mode, and the presenter's Next and Back from a key or the remote.
pub(super) fn on_press(room: InRoom, presents: RwSignal<bool>, press: Callback<Press>) {
    let is_presenter = room.role == Role::Presenter;
    let listener = window_event_listener(leptos::ev::keydown, move |event| {
        match keys::action_for(&event) {
            Some(KeyAction::Next) if is_presenter => press.run(Press::Next),
            Some(KeyAction::Back) if is_presenter => press.run(Press::Back),
            Some(KeyAction::Present) => presents.update(|is_on| *is_on = !*is_on),
            Some(KeyAction::Close) => presents.set(false),
            _ => return,
        }
        event.prevent_default();
    });
    on_cleanup(move || listener.remove());
    room.connection.on_remote_press(move |pressed| press.run(pressed));
}

/// `kind` selects the screen's styles.
pub(super) fn frame(room: InRoom, kind: &'static str, content: AnyView) -> AnyView {
    let (connection, is_presenter) = (room.connection, room.role == Role::Presenter);
    match connection.has_devices {
        true => set_title(&format!("Room {}", connection.code.get_value().to_uppercase())),
        false => set_title("Talk"),
    }
    room.announce_screen();
    let presents = present_mode();
    let pages = is_presenter.then(|| paging::follow(room, || (), page_slot(connection)));
    let next = move || {
        let advance = Advance::without_script(connection);
        cue(advance.label(), &advance.effect(connection), connection.can_reopen())
    };
    match is_presenter {
        true => room.project(pages, Signal::derive(next)),
        false => paging::follow_presenter(connection),
    }
    paging::scroll_with_arrow_keys();
    on_press(
        room,
        presents,
        Callback::new(move |pressed| {
            if !room.press_in_replay(pressed) {
                press(connection, pressed);
            }
        }),
    );
    // People are still joining during an opening slide.
    let is_opening =
        connection.workshop.with_untracked(|now| now.position == Some(0) && !now.is_aside);
    let join_code = (kind == "slide" && is_opening && room.is_projector && connection.has_devices).then(|| {
        let path = format!("/room/{}", connection.code.get_value());
        view! { <aside class="join-code" aria-label="Join the room">{connection.addresses.qr(path)}</aside> }
    });
    view! {
        <div class="lesson-page" data-presents=move || presents.get().then_some("") data-role=room.layout().as_str()>
            <Toolbar>
                {pages.map(paging::PageNumber::view)}
                <RoomMenu connection />
                <PresentButton is_on=presents />
            </Toolbar>
            <main id="main" class="room-screen" data-kind=kind tabindex="0"><div>{content}</div>{join_code}</main>
            <div class="lesson-notices"><RoomNotices connection /><PollingNotice /></div>
            {is_presenter.then(|| bar(connection))}
            {(matches!(kind, "slide" | "closing") && !room.is_projector).then(|| view! {
                <footer class="transport room-bar" aria-label="Room"><RaiseHandButton connection /></footer>
            })}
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
    let advance = Memo::new(move |_| Advance::without_script(connection));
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
