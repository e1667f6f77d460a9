//! `/room/{code}/lead`: the presenter's remote. It shows what the projector must not.

mod clock;
mod stop;
mod what_if;

use leptos::prelude::*;
use protocol::room::{ClientMessage, Press, SoloAttendee, name_of};

use super::answer_key::answer_key;
use super::closed::{message, unless_closed};
use super::course::with_course;
use super::credentials::{reload_on_forget, reload_on_presenter_link, tab_key};
use super::dialogs::Dialogs;
use super::lobby::plan_choice;
use super::plan_editor::Editor;
use super::presenter_notes::presenter_notes;
use super::results;
use super::schedule::stop_list;
use crate::browser::scroll;
use crate::browser::tab_title::set_title;
use crate::components::polling_notice::PollingNotice;
use crate::components::toolbar::Toolbar;
use crate::room::advance::Advance;
use crate::room::connection::RoomConnection;
use crate::room::forecast::Forecast;
use crate::room::menu::RoomMenu;
use crate::room::notices::RoomNotices;
use crate::room::storage::{self, Identity};
use crate::room::volunteers::Volunteers;
use crate::room::vote::{tip, turnout, vote_again};
use stop::CurrentStop;

/// The ID of the element with the presenter's notes and the answers' reasons.
const DISCUSSION: &str = "discussion";

#[component]
pub(crate) fn RemotePage(code: String) -> impl IntoView {
    set_title("Presenter remote");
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
    let stop = CurrentStop::new(connection);
    let clients =
        Memo::new(move |_| stop.script.get().map(|script| script.cast.clients).unwrap_or_default());
    let question = Memo::new(move |_| stop.question());
    let pending_vote =
        Memo::new(move |_| Some(question.get().filter(|_| !stop.shows_verdict())?.correct));
    let is_discussing = move || pending_vote.read().is_some() && !connection.is_voting_open();
    let forecast = clock::forecast(connection, stop);
    let what_if = Memo::new(move |_| connection.presentation.get().projection.what_if);
    let is_what_if = Memo::new(move |_| what_if.read().is_some());
    let screen = Memo::new(move |_| {
        let attempt = connection.presentation.read().projection.attempt.clone();
        let place = (connection.workshop.read().visit, stop.position.get(), attempt);
        (is_discussing() && !is_what_if.get(), place, what_if.get().map(|it| it.is_running))
    });
    // Each screen starts at its text, and moves on to the notes and the answers when voting closes.
    Effect::new(move |_| match screen.get() {
        (true, ..) => scroll::page_to(DISCUSSION),
        (false, ..) => window().scroll_to_with_x_and_y(0.0, 0.0),
    });
    let fenced = move || {
        let n = connection.state.with(|state| state.as_ref().map_or(0, |state| state.n_fenced));
        (n > 0).then(|| format!(" · messages ignored from stale connections: {n}"))
    };
    let presenter = move || Some(format!("Presenter: {} · ", name_of(connection.presenter()?)));
    let can_ask =
        move || stop.position.read().is_some() && !is_what_if.get() && !is_unreachable(connection);
    let totals = Signal::derive(move || connection.poll()?.split);
    let controls = move || match is_what_if.get() {
        true => what_if::return_button(connection),
        false => {
            let status = move || pending_vote.get().map(|it| vote_status(connection, it, forecast));
            view! { {status} {buttons(connection)} }.into_any()
        }
    };
    view! {
        <Toolbar><RoomMenu connection /></Toolbar>
        <main id="main" class="lead-page" tabindex="-1">
            <div class="lead-clock">
                {clock::finish_time(connection, forecast)}
                <Show when=can_ask>{what_if::open_button(connection)}</Show>
                {clock::skip_button(connection, forecast)}
            </div>
            <h1 class="serif">{move || stop.title()}</h1>
            <Show when=move || is_what_if.get()>
                {what_if::panel(connection, Signal::derive(move || what_if.get().unwrap_or_default()))}
            </Show>
            <div hidden=is_what_if>
                <h2 class="sr-only">"Script"</h2>
                <div class="lead-script" data-testid="script">{move || stop.text()}</div>
                <div id=DISCUSSION>
                    {presenter_notes(connection, false)}
                    <div data-testid="remote-question">{move || question.get().map(|it| answer_key(it, totals))}</div>
                </div>
            </div>
            <Show when=move || connection.workshop.read().has_ended>{results::summary(connection)}</Show>
            <Show when=move || connection.workshop.with(|now| now.stop.is_none() && !now.has_ended)>
                {with_course(move |course| plan_choice(Editor::new(connection, course)))}
            </Show>
            <Volunteers connection clients />
            {move || solo_attendees(connection, stop)}
            {stop_list(connection)}
            <p class="soft">{presenter} {move || connection.head_count()} {fenced}</p>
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

fn is_unreachable(connection: RoomConnection) -> bool {
    !connection.is_connected() || connection.is_presenter_away()
}

/// Back and Next, as the presenter's page describes them.
fn buttons(connection: RoomConnection) -> AnyView {
    let press = move |press| move |_| connection.send(&ClientMessage::Press(press));
    let is_unreachable = move || is_unreachable(connection);
    let cannot_advance =
        move || is_unreachable() || Advance::without_script(connection) == Advance::Nothing;
    let cue = Memo::new(move |_| connection.presentation.read().projection.cue.clone());
    let reopens = move || cue.get().is_some_and(|cue| cue.back_reopens);
    view! {
        <p class="lead-cue" data-testid="cue">
            {move || Some(cue.get().filter(|_| !cannot_advance())?.effect)}
            {move || (reopens() && !is_unreachable()).then_some(" Back reopens voting.")}
        </p>
        <button class="button" type="button" disabled=is_unreachable on:click=press(Press::Back)>"Back"</button>
        <button class="button primary" type="button" disabled=cannot_advance on:click=press(Press::Next)>
            {move || cue.get().map_or("Next".to_owned(), |cue| cue.label)}
        </button>
    }
    .into_any()
}

fn solo_attendees(connection: RoomConnection, stop: CurrentStop) -> Option<AnyView> {
    let state = connection.state.get().filter(|state| !state.apart.is_empty())?;
    let rows = state.apart.iter().map(|SoloAttendee { seat, place, for_ms }| {
        let step = match state.shown.as_ref().is_some_and(|shown| shown.lesson == place.lesson) {
            true => {
                stop.step(place.step as usize).map_or("between steps".to_owned(), |it| it.title)
            }
            false => "another stop".to_owned(),
        };
        view! { <li><b>{name_of(*seat)}</b> {format!(" · {step} · {} min", for_ms / 60_000)}</li> }
    });
    let list = view! {
        <h2 class="eyebrow room-heading">"Attendees in their own labs, and time on the current step"</h2>
        <ul data-testid="apart">{rows.collect_view()}</ul>
    };
    Some(list.into_any())
}
