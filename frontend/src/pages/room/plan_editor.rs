//! Edits the room's plan. Each change is validated, then saved in the room, and can be undone.

use js_sys::Uint8Array;
use leptos::prelude::*;
use lessons::catalogue::Entry;
use protocol::room::Request;
use protocol::room::plan::{Choices, Content, Plan, Stop};
use wasm_bindgen_futures::{JsFuture, spawn_local};

use super::course::Course;
use super::schedule::{contents, summary};
use super::stop_form::{Planning, StopForm, discard_draft};
use crate::browser::focus::{focus, is_lost, when_painted};
use crate::browser::scroll::after_paint;
use crate::components::file_button::file_button;
use crate::room::connection::RoomConnection;
use crate::room::widgets::{alert, button};
use crate::room::{catalog, plan_file};
use crate::sharing::file;

/// The length of the built-in plan that a new presenter should start with.
const RECOMMENDED_MINUTES: u32 = 60;

#[derive(Clone, Copy)]
pub(super) struct Editor {
    pub(super) connection: RoomConnection,
    course: Course,
    problem: RwSignal<Option<String>>,
    /// Earlier versions, oldest first.
    undo: RwSignal<Vec<Plan>>,
    /// The stop in the form, and its index unless it is new.
    form: RwSignal<Option<(Option<usize>, Stop)>>,
    /// The change that the room has not confirmed. The form stays open until it has.
    unconfirmed: RwSignal<Option<Plan>>,
}

impl Editor {
    pub(super) fn new(connection: RoomConnection, course: Course) -> Self {
        let (problem, undo, form, unconfirmed) = Default::default();
        let editor = Self { connection, course, problem, undo, form, unconfirmed };
        Effect::new(move |_| {
            if editor.unconfirmed.get() == Some(connection.plan.get()) {
                editor.close_form();
            }
        });
        editor
    }

    fn change(self, edit: &dyn Fn(&mut Plan)) -> Plan {
        let before = self.connection.plan.get_untracked();
        let mut plan = before.clone();
        edit(&mut plan);
        self.problem.set(plan.validate().err());
        if self.problem.read_untracked().is_none() && plan != before {
            self.undo.update(|undo| undo.push(before));
            self.save(plan.clone());
        }
        plan
    }

    fn replace(self, new: &Plan) {
        self.change(&|plan| plan.clone_from(new));
    }

    fn save(self, plan: Plan) {
        self.connection
            .send(&Request::SetPlan { version: self.connection.plan_version.get_value(), plan });
    }

    fn undo(self) {
        self.problem.set(None);
        let plan = self.undo.write().pop();
        plan.into_iter().for_each(|plan| self.save(plan));
    }

    fn close_form(self) {
        discard_draft();
        self.form.set(None);
        self.unconfirmed.set(None);
        self.problem.set(None);
        when_painted(|| focus("add-stop"));
    }

    fn load(self, chosen: web_sys::File) {
        let course = self.course.entries.get_value();
        spawn_local(async move {
            match read_file(&chosen, &course).await {
                _ if self.problem.is_disposed() => {}
                Ok(plan) => self.replace(&plan),
                Err(problem) => {
                    let name = chosen.name();
                    self.problem.set(Some(format!(
                        "Could not load {name}. {problem} Your plan is unchanged."
                    )));
                }
            }
        });
    }

    fn planning(self) -> Planning {
        Planning { course: self.course, has_devices: self.connection.has_devices }
    }

    fn download(self) {
        let plan = self.connection.plan.get_untracked();
        let name = file::slugify(&format!("plan {}", plan.title));
        file::save(&format!("{name}.txt"), "text/plain", plan_file::write(&plan).as_bytes());
    }
}

async fn read_file(file: &web_sys::File, course: &[Entry]) -> Result<Plan, String> {
    plan_file::check_size(file.size())?;
    let buffer = JsFuture::from(file.array_buffer()).await;
    let buffer = buffer.map_err(|_| "The browser could not read it. Choose it again.")?;
    plan_file::read(&Uint8Array::new(&buffer).to_vec(), course)
}

pub(super) fn plan_editor(editor: Editor) -> AnyView {
    let body = move || {
        let Some((index, initial)) = editor.form.get() else { return overview(editor) };
        let on_submit = Callback::new(move |stop: Stop| {
            let plan =
                editor.change(&|plan| match index.and_then(|index| plan.stops.get_mut(index)) {
                    Some(edited) => edited.clone_from(&stop),
                    None => plan.stops.push(stop.clone()),
                });
            editor.unconfirmed.set(Some(plan));
        });
        let on_cancel = Callback::new(move |()| editor.close_form());
        view! { <StopForm initial planning=editor.planning() submit_label="Save stop" on_submit on_cancel /> }.into_any()
    };
    view! { {alert(editor.problem)} {body} }.into_any()
}

fn overview(editor: Editor) -> AnyView {
    let plan = editor.connection.plan;
    let rename = move |event: web_sys::Event| {
        editor.change(&|plan| plan.title = event_target_value(&event).trim().to_owned());
    };
    let blank = |content| Some(Stop::new("", content));
    let templates = [
        editor.course.entries.with_value(|course| catalog::lesson(course, &course.first()?.slug)),
        editor
            .course
            .entries
            .with_value(|course| catalog::lesson(course, search::challenge::SLUGS[0])),
        blank(Content::Question(Choices::default())),
        blank(Content::Scenario(String::new())),
        catalog::article(catalog::ARTICLES[0].0),
        blank(Content::Slide(String::new())),
    ];
    let add = templates.into_iter().flatten().map(|stop| {
        let label = format!("Add {}", catalog::kind(&stop.content));
        let stop = Stop { minutes: editor.planning().estimated_minutes(&stop).max(3), ..stop };
        button(&label, move || editor.form.set(Some((None, stop.clone()))))
    });
    let rows = move || {
        plan.get()
            .stops
            .into_iter()
            .enumerate()
            .map(|(index, stop)| row(editor, index, stop))
            .collect_view()
    };
    // Remove, Clear plan and Undo can remove the button that has the focus.
    let keep_focus = || {
        if is_lost() {
            focus("add-stop");
        }
    };
    Effect::watch(move || plan.track(), move |(), _, _| after_paint(keep_focus), false);
    let total = move || {
        let estimate: u32 =
            plan.read().stops.iter().map(|stop| editor.planning().estimated_minutes(stop)).sum();
        format!("{} (estimate: {estimate}).", summary(&plan.read()))
    };
    let place = if editor.connection.has_devices { "room" } else { "browser" };
    let has_stops = move || !plan.read().stops.is_empty();
    view! {
        <label class="room-field">
            "Workshop title"
            <input prop:value=move || plan.read().title.clone() on:change=rename />
        </label>
        <p class="soft" role="status">{total} " Changes are saved in this " {place} "."</p>
        <ol class="room-list" data-testid="stops">{rows}</ol>
        <div class="room-actions" id="add-stop" tabindex="-1">{add.collect_view()}</div>
        <div class="room-actions">
            {file_button("Load a file", None, move |file| editor.load(file))}
            <Show when=has_stops>
                {button("Save as a file", move || editor.download())}
                {button("Clear plan", move || editor.replace(&Plan::default()))}
            </Show>
            <Show when=move || !editor.undo.read().is_empty()>{button("Undo", move || editor.undo())}</Show>
        </div>
        <Show when=move || !has_stops()>
            <h3 class="eyebrow room-heading">"Or start from a built-in plan"</h3>
            <BuiltInPlans editor />
        </Show>
    }
    .into_any()
}

fn row(editor: Editor, index: usize, stop: Stop) -> AnyView {
    let (number, title) = (index + 1, stop.title.clone());
    let optional = if stop.is_optional { ", optional" } else { "" };
    let details = format!("{}, {} min{optional}", catalog::kind(&stop.content), stop.minutes);
    let estimate = match editor.planning().estimated_minutes(&stop) {
        minutes if minutes > stop.minutes => {
            view! { <mark>"needs about " {minutes} " min"</mark> }.into_any()
        }
        minutes => format!("estimate: {minutes} min").into_any(),
    };
    let answers = match &stop.content {
        Content::Question(choices) => Some(answer_list(choices)),
        _ => None,
    };
    let n_stops = editor.connection.plan.read_untracked().stops.len();
    let mover = |direction: &'static str, arrow: &'static str, to: Option<usize>| {
        let swap = move |_| {
            let Some(to) = to else { return };
            editor.change(&|plan| plan.stops.swap(index, to));
            focus(&format!("move-{direction}-{to}"));
        };
        view! {
            <button
                class="button"
                type="button"
                id=format!("move-{direction}-{index}")
                aria-label=format!("Move stop {number} {direction}")
                aria-disabled=to.is_none().to_string()
                on:click=swap
            >
                {arrow}
            </button>
        }
    };
    view! {
        <li>
            <span>{number} ". " <bdi>{title}</bdi> <small class="soft">{details} " · " {estimate}</small> {answers}</span>
            {mover("up", "↑", index.checked_sub(1))}
            {mover("down", "↓", (number < n_stops).then_some(number))}
            {button("Edit", move || editor.form.set(Some((Some(index), stop.clone()))))}
            {button("Remove", move || _ = editor.change(&|plan| _ = plan.stops.remove(index)))}
        </li>
    }
    .into_any()
}

fn answer_list(Choices { answers, correct }: &Choices) -> AnyView {
    let answer = |(index, text): (u8, &String)| {
        let mark = (*correct == Some(index)).then(|| view! { <mark>"Correct:"</mark> " " });
        view! { <small class="listed-answer">{mark} <bdi>{text.clone()}</bdi></small> }
    };
    let no_answer =
        correct.is_none().then(|| view! { <small class="soft">"No correct answer"</small> });
    view! { {(0..).zip(answers).map(answer).collect_view()} {no_answer} }.into_any()
}

#[component]
pub(super) fn BuiltInPlans(editor: Editor) -> impl IntoView {
    let offer = move |plan: lessons::plan::Plan| {
        let converted = editor.course.expand(&plan);
        let label = format!("{} minutes: {}", plan.minutes, plan.title);
        let (name, contents) = (format!("{label}. Use plan"), contents(&converted));
        let is_recommended = plan.minutes == RECOMMENDED_MINUTES;
        view! {
            <li>
                <p><b>{label}</b> <small class="soft">{is_recommended.then_some("Recommended · ")} {contents}</small></p>
                <button class="button" class:primary=is_recommended type="button" aria-label=name on:click=move |_| editor.replace(&converted)>
                    "Use plan"
                </button>
            </li>
        }
    };
    let mut plans = editor.course.plans.get_value();
    plans.retain(|plan| plan.is_timed_for_devices() || !editor.connection.has_devices);
    plans.sort_by_key(|plan| plan.minutes);
    view! { <ul class="plan-cards">{plans.into_iter().map(offer).collect_view()}</ul> }
}
