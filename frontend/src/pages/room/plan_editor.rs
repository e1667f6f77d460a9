//! Edits the room's plan. Each change is validated, then saved in a [`PlanDocument`].

use frontend_core::documents::{Document, DocumentId, Edit, Kind};
use frontend_core::plan_file;
use frontend_core::stops;
use frontend_core::wording::count;
use leptos::prelude::*;
use room::plan::{Choices, Content, Plan, Stop};
use wasm_bindgen_futures::spawn_local;

use super::course::Course;
use super::plan_document::{self, PlanDocument};
use super::schedule::{contents, summary};
use super::stop_draft::{self, StopDraft};
use super::stop_form::{Planning, StopForm};
use super::{DEMO, TALK};
use crate::browser::documents::{change_library, library};
use crate::browser::files;
use crate::browser::focus::{focus, is_lost, when_painted};
use crate::browser::scroll::after_paint;
use crate::components::document_list::DocumentList;
use crate::components::file_button::file_button;
use crate::room::widgets::{alert, button};
use crate::sharing::file;

/// The length of the built-in plan that a new presenter should start with.
const RECOMMENDED_MINUTES: u32 = 60;

/// The stop in the form.
#[derive(Clone)]
struct Form {
    initial: Stop,
    /// Its index in the plan, unless it is new.
    index: Option<usize>,
    /// The draft to continue, if the presenter has chosen one.
    draft: Option<DocumentId>,
}

#[derive(Clone, Copy)]
pub(super) struct Editor {
    pub(super) kept: PlanDocument,
    course: Course,
    form: RwSignal<Option<Form>>,
}

impl Editor {
    pub(super) fn new(course: Course) -> Self {
        Self { kept: expect_context(), course, form: RwSignal::new(None) }
    }

    fn replace(self, new: &Plan) {
        self.kept.change(&|plan| plan.clone_from(new));
    }

    fn open_form(self, initial: Stop, index: Option<usize>) {
        self.form.set(Some(Form { initial, index, draft: None }));
    }

    fn close_form(self) {
        self.form.set(None);
        self.kept.problem.set(None);
        when_painted(|| focus("add-stop"));
    }

    fn load(self, chosen: web_sys::File) {
        spawn_local(async move {
            let text = read_file(&chosen).await;
            if self.form.is_disposed() {
                return;
            }
            let course = self.course.entries.get_value();
            let estimate = |stop: &Stop| self.planning().estimated_minutes(stop);
            match text.and_then(|text| plan_file::read(&text, &course, estimate)) {
                Ok(plan) => self.replace(&plan),
                Err(problem) => {
                    let name = chosen.name();
                    self.kept.problem.set(Some(format!(
                        "Could not load {name}. {problem} Your plan is unchanged."
                    )));
                }
            }
        });
    }

    fn planning(self) -> Planning {
        Planning { course: self.course, has_devices: self.kept.connection.has_devices }
    }

    fn download(self) {
        let plan = self.kept.plan.get_untracked();
        let name = file::slugify(&format!("plan {}", plan.title));
        file::save(&format!("{name}.txt"), "text/plain", plan_file::write(&plan).as_bytes());
    }
}

async fn read_file(file: &web_sys::File) -> Result<String, String> {
    plan_file::check_size(file.size())?;
    files::text(file).await
}

pub(super) fn plan_editor(editor: Editor) -> AnyView {
    // An imported plan can have a model.
    spawn_local(crate::compiler::load());
    let body = move || {
        let form = editor.form.get();
        untrack(|| form.map_or_else(|| overview(editor), |form| stop_form(editor, form)))
    };
    view! { {alert(editor.kept.problem)} {editor.kept.alert()} {body} }.into_any()
}

fn stop_form(editor: Editor, Form { initial, index, draft }: Form) -> AnyView {
    let draft = StopDraft::open(initial.clone(), draft);
    let on_submit = Callback::new(move |stop: Stop| {
        // The form may have changed what the stop shows, so the plan numbers it again.
        let stop = Stop { occurrence: None, ..stop };
        let is_initial =
            |other: &Stop| Stop { occurrence: initial.occurrence, ..other.clone() } == initial;
        let is_accepted = editor.kept.change(&|plan| {
            // Another device may have moved or removed the stop since the form opened.
            let same = (0..plan.stops.len()).filter(|other| is_initial(&plan.stops[*other]));
            match index.and_then(|index| same.min_by_key(|other| other.abs_diff(index))) {
                Some(index) => plan.stops[index].clone_from(&stop),
                None => plan.stops.push(stop.clone()),
            }
        });
        if is_accepted {
            if editor.kept.document.is_saved.get_untracked() {
                draft.finish()
            } else {
                draft.discard()
            }
            editor.close_form();
        }
    });
    let on_cancel = Callback::new(move |()| {
        draft.discard();
        editor.close_form();
    });
    view! { <StopForm draft planning=editor.planning() submit_label="Save stop" on_submit on_cancel /> }.into_any()
}

fn overview(editor: Editor) -> AnyView {
    let (kept, plan) = (editor.kept, editor.kept.plan);
    let title = Memo::new(move |_| plan.read().title.clone());
    let stops = Memo::new(move |_| plan.read().stops.clone());
    let rename =
        move |event: web_sys::Event| kept.input(&|plan| plan.title = event_target_value(&event));
    let blank = |content| Some(Stop::new("", content));
    let templates = [
        editor.course.entries.with_value(|course| stops::lesson(course, &course.first()?.slug)),
        editor
            .course
            .entries
            .with_value(|course| stops::lesson(course, model_checker::challenge::SLUGS[0])),
        blank(Content::Question(Choices::default())),
        blank(Content::Scenario(String::new())),
        stops::article(stops::ARTICLES[0].0),
        blank(Content::Slide(String::new())),
    ];
    let add = templates.into_iter().flatten().map(|stop| {
        let label = format!("Add {}", stops::kind(&stop.content));
        let stop = Stop { minutes: editor.planning().estimated_minutes(&stop).max(3), ..stop };
        button(&label, move || editor.open_form(stop.clone(), None))
    });
    let rows = move || {
        stops
            .get()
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
    let has_stops = move || !plan.read().stops.is_empty();
    view! {
        <label class="room-field">
            "Workshop title"
            <input prop:value=title on:input=rename />
        </label>
        <p class="soft" role="status">{total} " " {move || kept.status()}</p>
        <ol class="room-list" data-testid="stops">{rows}</ol>
        <div class="room-actions" id="add-stop" tabindex="-1">{add.collect_view()}</div>
        <div class="room-actions">
            {file_button("Load a file", None, move |file| editor.load(file))}
            <Show when=has_stops>
                {button("Save as a file", move || editor.download())}
                {button("Clear plan", move || editor.replace(&Plan::default()))}
            </Show>
            <Show when=move || kept.can_undo()>{button("Undo", move || kept.undo())}</Show>
        </div>
        {unfinished_stops(editor)}
        {saved_plans(editor)}
        <Show when=move || !has_stops()>
            <h3 class="eyebrow room-heading">"Or start from a built-in plan"</h3>
            <BuiltInPlans editor />
        </Show>
    }
    .into_any()
}

fn unfinished_stops(editor: Editor) -> AnyView {
    let on_open = move |(id, text): (DocumentId, String)| {
        let Some((initial, _)) = stop_draft::from_text(&text) else { return };
        let mut document = Document::with_id(&library(), id.clone(), String::new());
        _ = change_library(|library| document.write(library, text, Edit::Whole));
        let index =
            editor.kept.plan.read_untracked().stops.iter().position(|stop| *stop == initial);
        editor.form.set(Some(Form { initial, index, draft: Some(id) }));
    };
    let list = DocumentList {
        kind: Kind::Stop,
        id: "unfinished-stops",
        open: Signal::stored(None),
        describe: stop_draft::describe,
        on_open: Callback::new(on_open),
    };
    list.disclosure("Unfinished stops")
}

fn saved_plans(editor: Editor) -> AnyView {
    let describe = |id: &DocumentId, text: &str| {
        let plan = plan_document::from_text(text);
        let place = match id.name.as_str() {
            TALK => "your talk".to_owned(),
            DEMO => "the demo".to_owned(),
            code => format!("room {}", code.to_uppercase()),
        };
        let details = format!("{} in {place}", count(plan.stops.len(), "stop"));
        (if plan.title.is_empty() { "Untitled plan".to_owned() } else { plan.title }, details)
    };
    let list = DocumentList {
        kind: Kind::Plan,
        id: "saved-plans",
        open: Signal::stored(editor.kept.document.state.read_untracked().id().cloned()),
        describe,
        on_open: Callback::new(move |(_, text): (_, String)| {
            editor.replace(&plan_document::from_text(&text))
        }),
    };
    list.disclosure("Saved plans and earlier versions")
}

fn row(editor: Editor, index: usize, stop: Stop) -> AnyView {
    let (number, title) = (index + 1, stop.title.clone());
    let optional = if stop.is_optional { ", optional" } else { "" };
    let details = format!("{}, {} min{optional}", stops::kind(&stop.content), stop.minutes);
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
    let n_stops = editor.kept.plan.read_untracked().stops.len();
    let mover = |direction: &'static str, arrow: &'static str, to: Option<usize>| {
        let swap = move |_| {
            let Some(to) = to else { return };
            editor.kept.change(&|plan| plan.stops.swap(index, to));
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
            {button("Edit", move || editor.open_form(stop.clone(), Some(index)))}
            {button("Remove", move || _ = editor.kept.change(&|plan| _ = plan.stops.remove(index)))}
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
    plans.retain(|plan| plan.is_timed_for_devices() || !editor.kept.connection.has_devices);
    plans.sort_by_key(|plan| plan.minutes);
    view! { <ul class="plan-cards">{plans.into_iter().map(offer).collect_view()}</ul> }
}
