//! `/room/talk/script`: a plan's script, to read and print.
//!
//! The URL's fragment has the plan, so the page needs neither a room nor its key. `#minutes=60` names
//! a built-in plan, and `#plan=JSON` has any other.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::plan::PresenterGuide;
use room::plan::{Content, Plan, Stop};
use script::Script;
use web_sys::UrlSearchParams;

use super::answer_key::answer_key;
use super::course::{Course, with_course};
use super::key_diagram::key_diagram;
use super::presenter_notes::notes_of;
use super::schedule::summary;
use super::screens::{self, Screen, opening_script};
use super::{TALK, challenge, closing, what_ifs};
use crate::browser::history;
use crate::browser::tab_title::set_title;
use crate::chunks::lazy_view;
use crate::loading::start_loading;
use crate::room::material::Material;
use crate::room::question::Question;
use crate::room::widgets::{button, plain_text, prose};

const NO_DEVICES: &str = "no-devices";
const DAMAGED: &str =
    "This link has no plan, or was cut short. Open the script from your plan again.";

/// The URL of a built-in plan's script.
pub(super) fn built_in_url(minutes: u32) -> String {
    format!("/room/{TALK}/script#minutes={minutes}")
}

pub(super) fn url(plan: &Plan, has_devices: bool) -> String {
    let json = js_sys::encode_uri_component(&serde_json::to_string(plan).unwrap_or_default());
    let flag = if has_devices { String::new() } else { format!("{NO_DEVICES}&") };
    format!("/room/{TALK}/script#{flag}plan={json}")
}

/// The plan in the URL, and whether its audience has devices.
fn linked_plan(course: Course) -> Result<(Plan, bool), String> {
    let hash = history::fragment();
    let fields =
        UrlSearchParams::new_with_str(hash.trim_start_matches('#')).map_err(|_| DAMAGED)?;
    if let Some(minutes) = fields.get("minutes").and_then(|minutes| minutes.parse().ok()) {
        let plan = course.built_in(minutes);
        let plan = plan.ok_or_else(|| format!("No built-in plan takes {minutes} minutes."))?;
        return Ok((course.expand(&plan), plan.is_timed_for_devices()));
    }
    let plan: Plan =
        protocol::json::from_str(&fields.get("plan").ok_or(DAMAGED)?).map_err(|_| DAMAGED)?;
    plan.validate()?;
    Ok((plan, !fields.has(NO_DEVICES)))
}

pub(crate) fn script_page() -> AnyView {
    set_title("Script");
    let listener =
        window_event_listener(leptos::ev::hashchange, |_| _ = window().location().reload());
    on_cleanup(move || listener.remove());
    let content = with_course(|course| match linked_plan(course) {
        Ok((plan, has_devices)) => with_material(plan, has_devices, course),
        Err(problem) => failure(problem),
    });
    view! { <main id="main" class="reading talk-script" tabindex="-1">{content}</main> }.into_any()
}

fn failure(problem: String) -> AnyView {
    view! {
        <h1 class="serif">"The script did not load"</h1>
        <p role="alert">{problem}</p>
        <p><a href="/room">"Back to the Workshop page"</a></p>
    }
    .into_any()
}

fn with_material(plan: Plan, has_devices: bool, course: Course) -> AnyView {
    let stops = plan.stops.clone();
    let material = start_loading(async move { Material::for_stops(&stops).await });
    (move || match material.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading the script…"</p> }.into_any(),
        Some(Err(error)) => failure(error.to_string()),
        Some(Ok(material)) => {
            let guide = &course.guide.read_value();
            untrack(|| Writer { material: &material, guide, has_devices }.plan(&plan))
        }
    })
    .into_any()
}

struct Writer<'a> {
    material: &'a Material,
    guide: &'a PresenterGuide,
    has_devices: bool,
}

impl Writer<'_> {
    fn plan(&self, plan: &Plan) -> AnyView {
        let title = if plan.title.is_empty() { "Your workshop" } else { &plan.title };
        set_title(&format!("Script: {title}"));
        let mut minute = 0;
        let stops = plan.stops.iter().zip(1..).map(|(stop, number)| {
            minute += stop.minutes;
            self.stop(stop, number, minute, &plan.stops[number..])
        });
        let stops: Vec<_> = stops.collect();
        let voting = match self.has_devices {
            true => "At a question, one press closes voting, and the next shows the answer.",
            false => "At a question, ask for a show of hands. The next press shows the answer.",
        };
        view! {
            <p class="eyebrow">"Script · " {summary(plan)}</p>
            <h1 class="serif">{title.to_owned()}</h1>
            <div class="room-actions">{button("Print", || _ = window().print())}</div>
            <p class="text">
                "In a lesson, each small heading is one screen. Press Next to open it, and talk while \
                 it plays. A press during an animation only skips to its end. " {voting}
            </p>
            <h2 class="serif">"Before you start"</h2>
            {plain_text(opening_script(self.has_devices))}
            {self.guide.slides.get(&plan.title).map(|text| view! { <h2 class="serif">"Title slide"</h2> {plain_text(text)} })}
            {stops}
            <h2 class="serif">"Closing slide"</h2>
            {closing::in_print(plan, self.guide, self.has_devices)}
        }
        .into_any()
    }

    fn stop(&self, stop: &Stop, number: usize, until_minute: u32, later: &[Stop]) -> AnyView {
        let optional = if stop.is_optional { " · skip it if you are late" } else { "" };
        let time =
            format!("Stop {number} · minute {} to {until_minute}", until_minute - stop.minutes);
        let notes = notes_of(&stop.notes, &stop.content, Some(self.guide));
        let notes = (!notes.is_empty()).then(|| {
            let notes = notes.iter().map(|note| plain_text(note)).collect_view();
            view! { <div class="schedule"><p><b>"Presenter notes"</b></p>{notes}</div> }
        });
        view! {
            <section>
                <header><p class="eyebrow">{time} {optional}</p><h2 class="serif">{stop.title.clone()}</h2></header>
                {notes}
                {self.content(stop, later)}
            </section>
        }
        .into_any()
    }

    fn content(&self, stop: &Stop, later: &[Stop]) -> AnyView {
        match &stop.content {
            Content::Slide(text) => plain_text(text),
            Content::Question(choices) => {
                answer_key(Question::custom(&stop.title, choices), Signal::default())
            }
            Content::Article(slug) => {
                view! { <p class="text">"Page through " <a href=format!("/{slug}")>"the article"</a> "."</p> }
                    .into_any()
            }
            Content::Scenario(text) => match script::parse(text) {
                Ok(script) => all(&screens::of_scenario(&script), &script, &Lesson::default(), later),
                Err(error) => plain_text(&format!("The scenario's script is invalid: {error}.")),
            },
            Content::Lesson(slug) => self.lesson(slug.as_str(), later),
        }
    }

    fn lesson(&self, slug: &str, later: &[Stop]) -> AnyView {
        if let Some(text) = self.material.challenge(slug).cloned() {
            let has_devices = self.has_devices;
            return lazy_view!(
                challenge,
                |text: lessons::challenge::Challenge, has_devices: bool| {
                    challenge::script::in_print(&text, has_devices)
                }
            );
        }
        match self.material.lesson(slug) {
            Some(lesson) => all(
                &screens::of_lesson(lesson, None),
                &lesson.parse_script().unwrap_or_default(),
                lesson,
                later,
            ),
            None => plain_text("The course no longer has this lesson."),
        }
    }
}

fn all(screens: &[Screen], script: &Script, lesson: &Lesson, later: &[Stop]) -> AnyView {
    let one = |(index, screen): (usize, &Screen)| {
        let question = screen.question.clone().map(|it| answer_key(it, Signal::default()));
        view! {
            <p class="eyebrow screen-number">{screens::number(index, screens)}</p>
            {screen.script()}
            {question}
            {key_diagram(script, lesson, screen)}
            {screen.revealed_html().map(prose)}
            {what_ifs::in_print(&what_ifs::unspoiling(screen, later))}
        }
    };
    screens.iter().enumerate().map(one).collect_view().into_any()
}
