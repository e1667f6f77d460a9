//! A sandbox scenario in a room. The presenter steps through it and can inject faults.

use frontend_core::session::machine::Press;
use leptos::prelude::*;
use room::Target;

use super::frame::unavailable;
use crate::browser::screen::narrow_screen;
use crate::browser::tab_title::set_title;
use crate::components::badge::Badge;
use crate::components::keys::{self, KeyAction};
use crate::components::notice::session_notices;
use crate::components::off_script_notice::off_script_notice;
use crate::components::playback_bar::{PlaybackBar, handle_playback_key};
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::components::ttl_notice::TtlNotice;
use crate::figure::{Details, Figure, SessionStage, initial_pane};
use crate::pages::lesson::code::Code;
use crate::repair::live::{self, Source};
use crate::room::attendee_bar::AttendeeBar;
use crate::room::context::{InRoom, Role};
use crate::room::menu::RoomMenu;
use crate::room::notices::{RoomNotices, attendee_lab_notice};
use crate::room::present_mode::{PresentButton, present_mode};
use crate::session::Session;

pub(super) fn screen(room: InRoom, title: String, text: &str) -> AnyView {
    if !script::needs_compiler(text) {
        return parsed(room, title, text);
    }
    let text = text.to_owned();
    crate::compiler::before_text(&text.clone(), move || parsed(room, title.clone(), &text))
}

fn parsed(room: InRoom, title: String, text: &str) -> AnyView {
    match script::parse(text) {
        Ok(mut script) => {
            // A script copied from a lesson refers to questions in that lesson's prose.
            script.steps.iter_mut().for_each(|step| step.predicts.clear());
            let is_written = script.code("").is_some_and(|code| !code.is_converted());
            let model = is_written.then(|| Source::Scenario(text.to_owned()));
            page(room, title, Session::new(room.role.into(), script), model)
        }
        Err(error) => unavailable(room, format!("The script is invalid: {error}."), ().into_any()),
    }
}

/// After the last step, the presenter goes to the next stop, and an attendee returns to the room.
fn next(room: InRoom, session: Session) {
    room.announce_skip(session);
    let is_over = match session.next_press() {
        Press::Show(step) | Press::Restore(step) => step > session.n_steps(),
        Press::Continue | Press::Stop => true,
        _ => false,
    };
    match (is_over, room.role) {
        (false, _) => session.next(),
        (true, Role::Presenter) => room.connection.go(Target::Next),
        (true, _) => room.solo.set(None),
    }
}

fn page(room: InRoom, title: String, session: Session, model: Option<Source>) -> AnyView {
    set_title(&title);
    let (connection, is_attendee) = (room.connection, room.role == Role::Attendee);
    let on_next = Callback::new(move |()| untrack(|| next(room, session)));
    room.begin_script(session, Vec::new(), on_next);
    let (presents, tray, pane) = (present_mode(), RwSignal::new(false), initial_pane());
    keys::listen(move |action| match action {
        KeyAction::Present => presents.update(|is_on| *is_on = !*is_on),
        KeyAction::Close if tray.get_untracked() => tray.set(false),
        KeyAction::Close => presents.set(false),
        _ if is_attendee => {}
        KeyAction::Next => on_next.run(()),
        KeyAction::Back if room.role == Role::Presenter && room.intercept_back(session) => {}
        KeyAction::InjectFaults => tray.update(|is_open| *is_open = !*is_open),
        action => handle_playback_key(session, action),
    });
    let snapshot = session.snapshot();
    let newest = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(log.len())));
    let chapters = Memo::new(move |_| {
        let (script, variant) = (session.script(), session.variant.get());
        let steps = script.steps_of(&variant).map(|step| step.title.clone());
        steps.chain(["End".to_owned()]).collect::<Vec<_>>()
    });
    let step_title = move || chapters.read().get(session.step.get().checked_sub(1)?).cloned();
    let crumb = view! { <p class="crumb"><b dir="auto">{title.clone()}</b></p> }.into_any();
    // A scenario without steps is there to be explored.
    let task = match room.role {
        Role::Solo => "Select a client to send its requests. Can you violate an invariant?",
        _ if !connection.has_devices => "Which fault would violate an invariant?",
        _ => "Your turn: select Try it yourself on your device, and try to violate an invariant.",
    };
    let instructions =
        (untrack(|| session.n_steps()) == 0).then(|| view! { <p class="room-task">{task}</p> });
    let stage = SessionStage::new(session, newest, tray.into(), false.into());
    let narrow = narrow_screen();
    let is_projected = Memo::new(move |_| presents.get() && !narrow.get());
    let code = Code::new(stage.stage, false.into(), is_projected);
    let live_fix = (room.role == Role::Presenter).then(|| live::button(Signal::stored(model)));
    let end_label = if room.role == Role::Solo { "Finish" } else { "Next stop" };
    view! {
        <div class="lesson-page room-scenario" data-presents=move || presents.get().then_some("") data-role=room.layout().as_str()>
            <Toolbar crumb>
                {live_fix}
                <RoomMenu connection />
                {(room.role == Role::Solo).then(|| view! {
                    <button class="button small room-button" type="button" on:click=move |_| room.solo.set(None)>"Back to the room"</button>
                })}
                <Badge lab_view=session />
                <PresentButton is_on=presents />
            </Toolbar>
            <main id="main" class="lesson" data-pane=move || pane.get() tabindex="-1">
                <section class="prose" aria-label="Scenario">
                    <div>
                        <p class="eyebrow">"Scenario"</p>
                        <h1 class="serif">{title}</h1>
                        <p class="text">{step_title}</p>
                        <TtlNotice session step=session.step />
                        {code.in_text()}
                    </div>
                </section>
                <Figure session stage pane />
                {code.beside_diagram()}
                <Details session snapshot newest pane tray />
            </main>
            <div class="lesson-notices">
                {instructions}
                <RoomNotices connection />
                {off_script_notice(session, is_attendee)}
                {match is_attendee {
                    true => attendee_lab_notice(session.connection),
                    false => session_notices(session),
                }}
            </div>
            {match is_attendee {
                true => view! { <AttendeeBar room session /> }.into_any(),
                false => view! { <PlaybackBar session chapters tray on_next ask_label=Signal::stored("Next") end_label=Signal::stored(end_label) /> }.into_any(),
            }}
            <LiveSentence playback=session.playback cursor=session.cursor />
        </div>
    }
    .into_any()
}
