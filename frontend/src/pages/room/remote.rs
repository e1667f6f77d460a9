//! `/room/{code}/lead`: the presenter's remote. It shows what the projector must not.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::script::{self, Script};
use protocol::room::plan::{Content, Stop};
use protocol::room::{ClientMessage, Press, SoloAttendee, name_of};

use super::closed::{message, unless_closed};
use super::course::with_course;
use super::credentials::{reload_on_forget, reload_on_presenter_link, tab_key};
use super::dialogs::Dialogs;
use super::frame::Advance;
use super::lobby::plan_choice;
use super::plan_editor::Editor;
use super::presenter_notes::presenter_notes;
use super::results::export_button;
use super::schedule::{Schedule, stop_list};
use crate::browser::tab_title::set_title;
use crate::client::lesson;
use crate::components::polling_notice::PollingNotice;
use crate::components::toolbar::Toolbar;
use crate::loading::load_into;
use crate::room::catalog::is_challenge;
use crate::room::connection::RoomConnection;
use crate::room::menu::RoomMenu;
use crate::room::notices::RoomNotices;
use crate::room::position::variant_id;
use crate::room::question::{Answer, Question};
use crate::room::storage::{self, Identity};
use crate::room::volunteers::Volunteers;
use crate::room::vote::{can_revote, tip, turnout, vote_again};
use crate::session::outline::{Outline, Page};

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
        true => Remote::new(connection).view(),
        false => message(
            "The remote needs the room's key",
            view! { <p>"In the presenter's Room menu, select Show private QR code and scan it."</p> }.into_any(),
        ),
    }
    })
}

/// The room's current stop, with its lesson and script if it has them.
#[derive(Clone, Copy)]
struct Remote {
    connection: RoomConnection,
    stop: Memo<Option<Stop>>,
    lesson: Memo<Option<Lesson>>,
    script: Memo<Option<Script>>,
}

impl Remote {
    fn new(connection: RoomConnection) -> Self {
        let stop = Memo::new(move |_| connection.workshop.get().stop);
        let slug = Memo::new(move |_| match stop.get()?.content {
            Content::Lesson(slug) if !is_challenge(slug.as_str()) => Some(slug.to_string()),
            _ => None,
        });
        let loaded = RwSignal::new(None::<Result<Lesson, String>>);
        Effect::new(move |_| {
            // Retry after every reconnect.
            connection.session.track();
            if let Some(slug) = slug.get() {
                load_into(loaded, lesson::load(slug));
            }
        });
        let lesson = Memo::new(move |_| {
            loaded.get()?.ok().filter(|lesson| slug.get().as_ref() == Some(&lesson.entry.slug))
        });
        let script = Memo::new(move |_| match stop.get()?.content {
            Content::Scenario(text) => script::parse(&text).ok(),
            _ => script::parse(&lesson.get()?.script).ok(),
        });
        Self { connection, stop, lesson, script }
    }

    fn step_title(self, number: u32) -> Option<String> {
        let script = self.script.get()?;
        let variant = variant_id(&script, &self.connection.presenter_position()?.variant);
        let step = script.steps_of(&variant).nth(number.checked_sub(1)? as usize)?;
        let suffix = if step.prediction(&variant).is_some() { " (question)" } else { "" };
        Some(format!("{}{suffix}", step.title))
    }

    /// The kind of page at a step of the presenter's variant.
    fn page(self, step: u32) -> Option<Page> {
        let script = self.script.get()?;
        let variant = variant_id(&script, &self.connection.presenter_position()?.variant);
        let part_two = self.lesson.with(|lesson| lesson.as_ref()?.then.clone());
        let outline = part_two.map(|part_two| Outline::new(&script, &part_two));
        let n_steps = script.steps_of(&variant).count();
        Some(Page::at(outline.as_ref(), &variant, step as usize, n_steps))
    }

    fn page_title(self, step: u32) -> Option<String> {
        let title = match self.page(step)? {
            Page::Introduction => "Introduction",
            Page::Step => return self.step_title(step),
            // A scenario ends with its last step.
            _ if self.lesson.read().is_none() => return None,
            Page::PartTwo => "Introduction to Part 2",
            Page::Compare => "Compare",
            Page::Takeaways => "Key takeaways",
        };
        Some(title.to_owned())
    }

    /// The projector's label for Next in a lesson or scenario, where it is not "Next".
    fn script_label(self) -> Option<&'static str> {
        let step = self.connection.presenter_position()?.step;
        match self.page(step)? {
            _ if self.lesson.read().is_none() && self.page(step + 1)? != Page::Step => {
                Some("Next stop")
            }
            Page::Introduction => Some("Start"),
            Page::PartTwo | Page::Takeaways => Some("Continue"),
            Page::Step | Page::Compare => None,
        }
    }

    fn place(self) -> AnyView {
        let title = match (self.lesson.read().as_ref(), self.stop.get()) {
            (Some(lesson), _) => lesson.entry.heading(),
            (_, Some(Stop { content: Content::Question(_), .. })) => "Question".to_owned(),
            (_, Some(Stop { title, content: Content::Lesson(slug), .. }))
                if is_challenge(slug.as_str()) =>
            {
                format!("Challenge: {title}")
            }
            (_, Some(stop)) => stop.title,
            _ if self.connection.workshop.read().has_ended => "The workshop has ended".to_owned(),
            _ => "Join screen".to_owned(),
        };
        let steps = self.connection.presenter_position().map(|shown| {
            let is_last = matches!(self.page(shown.step), Some(Page::PartTwo | Page::Takeaways));
            let next = self.page_title(shown.step + 1).filter(|_| !is_last);
            view! {
                <p><b>{self.page_title(shown.step)}</b></p>
                <p class="soft">{next.map(|next| format!("Next: {next}"))}</p>
            }
        });
        view! { <h1 class="serif">{title}</h1> {steps} }.into_any()
    }

    fn question(self) -> Option<AnyView> {
        let (connection, poll, stop) = (self.connection, self.connection.poll()?, self.stop.get()?);
        let Question { html, answers, correct } = match stop.content {
            Content::Question(mut choices) => {
                choices.correct = connection.backstage().correct;
                Question::custom(&stop.title, &choices)
            }
            _ => Question::in_lesson(self.lesson.read().as_ref()?, poll.question.id.as_str())?,
        };
        let answers = answers.into_iter().map(|Answer { index, html, .. }| view! {
            <li>
                <span>{(correct == Some(index)).then(|| view! { <mark>"Correct:"</mark> " " })} <span inner_html=html></span></span>
                <b>{poll.split.as_ref().and_then(|split| split.get(index).copied())}</b>
            </li>
        });
        let status = match poll.is_open {
            true => Some(turnout(connection)),
            false => correct
                .filter(|_| can_revote(connection))
                .and_then(|correct| tip(connection, correct))
                .map(str::to_owned),
        };
        let card = view! {
            <section class="schedule" aria-label="Question" data-testid="remote-question">
                <p class="question" inner_html=html></p>
                <p role="status">{status}</p>
                <ul class="room-list">{answers.collect_view()}</ul>
                {can_revote(connection).then(|| vote_again(connection))}
            </section>
        };
        Some(card.into_any())
    }

    fn solo_attendees(self) -> Option<AnyView> {
        let state = self.connection.state.get().filter(|state| !state.apart.is_empty())?;
        let rows = state.apart.iter().map(|SoloAttendee { seat, place, for_ms }| {
            let step = match state.shown.as_ref().is_some_and(|shown| shown.lesson == place.lesson) {
                true => self.step_title(place.step).unwrap_or_else(|| "between steps".to_owned()),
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

    fn view(self) -> AnyView {
        let connection = self.connection;
        let clients = Memo::new(move |_| {
            self.script.get().map(|script| script.cast.clients).unwrap_or_default()
        });
        let press = move |press| move |_| connection.send(&ClientMessage::Press(press));
        let is_unreachable = move || !connection.is_connected() || connection.is_presenter_away();
        // In a lesson, running the step reveals the answer.
        let runs_step = move || can_revote(connection) && self.script.read().is_some();
        let advance =
            Memo::new(
                move |_| if runs_step() { Advance::Reveal } else { Advance::from_room(connection) },
            );
        let cannot_advance = move || is_unreachable() || advance.get() == Advance::Nothing;
        let fenced = move || {
            let n = connection.state.with(|state| state.as_ref().map_or(0, |state| state.n_fenced));
            (n > 0).then(|| format!(" · messages ignored from stale connections: {n}"))
        };
        let presenter = move || Some(format!("Presenter: {} · ", name_of(connection.presenter()?)));
        view! {
            <Toolbar><RoomMenu connection /></Toolbar>
            <main id="main" class="lead-page" tabindex="-1">
                {move || self.place()}
                <p class="soft">{presenter} {move || connection.head_count()} {fenced}</p>
                {move || self.question()}
                {presenter_notes(connection, false)}
                <Schedule connection />
                {move || connection.workshop.read().has_ended.then(|| export_button(connection))}
                <Show when=move || connection.workshop.with(|now| now.stop.is_none() && !now.has_ended)>
                    {with_course(move |course| plan_choice(Editor::new(connection, course)))}
                </Show>
                <Volunteers connection clients />
                {move || self.solo_attendees()}
                {stop_list(connection)}
                <div class="lead-buttons">
                    <RoomNotices connection />
                    <PollingNotice />
                    <button class="button" type="button" disabled=is_unreachable on:click=press(Press::Back)>"Back"</button>
                    <button class="button primary" type="button" disabled=cannot_advance on:click=press(Press::Next)>
                        {move || self.script_label().unwrap_or(advance.get().label())}
                    </button>
                </div>
            </main>
            <Dialogs connection clients />
        }
        .into_any()
    }
}
