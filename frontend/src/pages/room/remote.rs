//! `/room/{code}/lead`: the presenter's remote, on a phone or in a speaker window. It shows what the
//! audience must not see.

mod clock;
mod controls;
mod faults;

use leptos::prelude::*;
use protocol::ids::Label;
use room::{SoloAttendee, name_of};

use super::answer_key::{answer_key, correct_answer};
use super::closed::{message, unless_closed};
use super::course::with_course;
use super::credentials::{reload_on_forget, reload_on_presenter_link, tab_key};
use super::current_stop::CurrentStop;
use super::dialogs::Dialogs;
use super::lobby::plan_choice;
use super::plan_editor::Editor;
use super::presenter_notes::presenter_notes;
use super::schedule::stop_list;
use super::stop_text::stop_text;
use super::what_if_list::{WHAT_IFS_ID, what_if_list};
use super::{DEMO, TALK, results, speaker_window, talk};
use crate::browser::screen::{Viewer, set_viewer};
use crate::browser::scroll;
use crate::browser::tab_title::set_title;
use crate::components::polling_notice::PollingNotice;
use crate::components::toolbar::Toolbar;
use crate::room::connection::RoomConnection;
use crate::room::forecast::Forecast;
use crate::room::menu::RoomMenu;
use crate::room::notices::RoomNotices;
use crate::room::storage::{self, Identity};
use crate::room::talk::speaker;
use crate::room::volunteers::Volunteers;
use crate::room::vote::{tip, turnout, vote_again};

#[component]
pub(crate) fn RemotePage(code: String) -> impl IntoView {
    set_title("Speaker notes (don't share)");
    if [DEMO, TALK].contains(&code.as_str()) {
        return match speaker::connect(&code) {
            Some(connection) => {
Effect::new(move |_| talk::preload(&connection.plan.read()));
unless_closed(connection, move || remote(connection))
}
            None => message(
                "This window has no talk",
                view! { <p>"Open " <a href=format!("/room/{code}")>"the talk"</a> ", and press S there."</p> }.into_any(),
            ),
        };
    }
    reload_on_presenter_link();
    let key = tab_key(&code).or_else(|| storage::saved_key(&code));
    if key.is_some() {
        reload_on_forget(code.clone());
    }
    let connection = RoomConnection::join(&code, Identity::Remote, key);
    unless_closed(connection, move || {
        match connection.is_host() {
        true => remote(connection),
        false => message(
            "The remote needs the room's key",
            view! { <p>"In the presenter's Room menu, select Show private QR code and scan it."</p> }.into_any(),
        ),
    }
    })
}

fn remote(connection: RoomConnection) -> AnyView {
    set_viewer(Some(Viewer::Speaker));
    super::PlanDocument::provide(connection);
    controls::listen_to_clicker(connection);
    let stop = CurrentStop::new(connection);
    let clients = Memo::new(move |_| {
        stop.script.get().map(|script| script.declarations.clients).unwrap_or_default()
    });
    let question = Memo::new(move |_| stop.question().filter(|_| stop.what_if.read().is_none()));
    let pending_vote =
        Memo::new(move |_| Some(question.get().filter(|_| !stop.shows_verdict())?.correct));
    let forecast = clock::forecast(connection, stop);
    let faults = Memo::new(move |_| connection.presentation.get().projection.what_if);
    let shows_faults = Memo::new(move |_| faults.read().is_some());
    let screen = Memo::new(move |_| {
        let attempt = connection.presentation.read().projection.attempt.clone();
        let place =
            (connection.workshop.with(|now| (now.visit, now.is_revealed)), stop.position.get());
        (place, attempt, connection.replay(), faults.get().map(|it| it.is_running))
    });
    let [notes, side] = [NodeRef::<leptos::html::Div>::new(), NodeRef::new()];
    Effect::new(move |_| {
        stop.position.track();
        side.get().inspect(|side| side.set_scroll_top(0));
    });
    Effect::new(move |_| {
        screen.track();
        // In a speaker window, only the notes scroll.
        notes.get().inspect(|notes| notes.set_scroll_top(0));
        window().scroll_to_with_x_and_y(0.0, 0.0);
    });
    let has_what_ifs = Memo::new(move |_| stop.what_ifs().is_some());
    let can_inject = move || {
        stop.position.read().is_some()
            && !has_what_ifs.get()
            && !shows_faults.get()
            && !controls::is_unreachable(connection)
    };
    let totals =
        Signal::derive(move || connection.poll().filter(|_| connection.has_devices)?.split);
    let controls = move || match shows_faults.get() {
        true => faults::return_button(connection),
        false => {
            let status = move || {
                pending_vote
                    .get()
                    .filter(|_| connection.has_devices)
                    .map(|it| vote_status(connection, it, forecast))
            };
            view! { {status} {controls::buttons(connection)} }.into_any()
        }
    };
    view! {
        <Toolbar crumb=view! { <p class="crumb"><b>"Speaker notes"</b></p> }.into_any()><RoomMenu connection /></Toolbar>
        <main id="main" class="lead-page" tabindex="-1">
            <div class="lead-clock">
                {clock::elapsed(connection)}
                {clock::finish_time(connection, forecast)}
                <Show when=move || has_what_ifs.get()>
                    <button class="button lead-jump" type="button" on:click=|_| scroll::page_to(WHAT_IFS_ID)>"What if…"</button>
                </Show>
                <Show when=can_inject>{faults::open_button(connection)}</Show>
                {clock::skip_button(connection, forecast)}
            </div>
            <div class="lead-notes" role="region" aria-label="Notes" tabindex="0" node_ref=notes>
                <header><h1 class="serif">{move || stop.title()}</h1> <span class="soft">{move || stop.screen_number()}</span></header>
                <Show when=move || shows_faults.get()>
                    {faults::panel(connection, Signal::derive(move || faults.get().unwrap_or_default()))}
                </Show>
                <div hidden=shows_faults>
                    <h2 class="sr-only">"Script"</h2>
                    {move || correct_answer(question.get()?)}
                    {presenter_notes(connection, stop)}
                    <Show when=move || connection.has_devices && connection.workshop.read().has_ended>{results::summary(connection)}</Show>
                    <div class="lead-script" data-testid="script">{move || stop_text(stop)}</div>
                    <div data-testid="remote-question">{move || question.get().map(|it| answer_key(it, totals))}</div>
                </div>
                <Show when=move || connection.workshop.with(|now| now.stop.is_none() && !now.has_ended)>
                    {with_course(move |course| plan_choice(Editor::new(course)))}
                </Show>
            </div>
            {speaker_window::mirror(connection)}
            <div class="lead-side" node_ref=side>
                {what_if_list(connection, stop)}
                {connection.has_devices.then(|| attendees(connection, stop, clients))}
                <h2 class="eyebrow room-heading" hidden=move || connection.plan.read().stops.is_empty()>"Stops"</h2>
                {stop_list(connection)}
            </div>
            <div class="lead-buttons">
                <RoomNotices connection />
                <PollingNotice />
                {controls}
            </div>
        </main>
        <Dialogs connection clients />
    }
    .into_any()
}

fn attendees(connection: RoomConnection, stop: CurrentStop, clients: Memo<Vec<Label>>) -> AnyView {
    let fenced = move || {
        let n = connection.state.with(|state| state.as_ref().map_or(0, |state| state.n_fenced));
        (n > 0).then(|| format!(" · messages ignored from stale connections: {n}"))
    };
    let presenter = move || Some(format!("Presenter: {} · ", name_of(connection.presenter()?)));
    view! {
        <Volunteers connection clients />
        {move || solo_attendees(connection, stop)}
        <p class="soft">{presenter} {move || connection.head_count()} {fenced}</p>
    }
    .into_any()
}

/// The turnout while voting is open, and then what to do about the result.
fn vote_status(
    connection: RoomConnection,
    correct: Option<usize>,
    forecast: Memo<Option<Forecast>>,
) -> AnyView {
    let can_revote = Memo::new(move |_| connection.can_revote());
    let text = move || match connection.is_voting_open() {
        true => Some(turnout(connection)),
        false => {
            let is_late = forecast.get().is_some_and(Forecast::is_late);
            Some(tip(connection, correct.filter(|_| can_revote.get())?, is_late)?.to_owned())
        }
    };
    view! {
        <div class="lead-vote">
            <p role="status">{text}</p>
            {move || can_revote.get().then(|| vote_again(connection))}
        </div>
    }
    .into_any()
}

fn solo_attendees(connection: RoomConnection, stop: CurrentStop) -> Option<AnyView> {
    let state = connection.state.get().filter(|state| !state.solo_attendees.is_empty())?;
    let rows = state.solo_attendees.iter().map(|SoloAttendee { attendee, position: place, for_ms }| {
        let step = match state.position.as_ref().is_some_and(|shown| shown.lesson == place.lesson) {
            true => {
                stop.step(place.step as usize).map_or("between steps".to_owned(), |it| it.title)
            }
            false => "another stop".to_owned(),
        };
        view! { <li><b>{name_of(*attendee)}</b> {format!(" · {step} · {} min", for_ms / 60_000)}</li> }
    });
    let list = view! {
        <h2 class="eyebrow room-heading">"Attendees in their own labs, and time on the current step"</h2>
        <ul data-testid="apart">{rows.collect_view()}</ul>
    };
    Some(list.into_any())
}
