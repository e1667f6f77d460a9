//! A short script in a text: one button runs it, and what the lab's own table says at each step
//! stands beside what PostgreSQL said.
//!
//! Invariant: what the table said is read from the lab's log. Before it has said anything there is
//! nothing to read.

use leptos::html::Div;
use leptos::mount::mount_to;
use leptos::prelude::*;
use lessons::experiment::{ATTRIBUTE, Experiment as Given, LAB, POSTGRES, READY};
use lessons::script::{Step, parse};
use protocol::trace::TraceKind;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

use super::inline_code::with_code;
use super::measured_run::{Counted, by_step};
use crate::chunks::lazy_view;
use crate::playback::Playback;
use crate::session::{LabError, Mode, Session};

/// Belongs on an element with a text: puts the experiments of the text into their places.
pub(crate) fn places() -> NodeRef<Div> {
    let text = NodeRef::<Div>::new();
    text.on_load(|text| mount_in(&text));
    text
}

/// Mounts every experiment inside `text`.
pub(crate) fn mount_in(text: &Element) {
    let Ok(found) = text.query_selector_all(&format!("[{ATTRIBUTE}]")) else { return };
    for index in 0..found.length() {
        let place = found.get(index).and_then(|node| node.dyn_into::<HtmlElement>().ok());
        place.into_iter().for_each(begin_in);
    }
}

/// In place of the table that the text came with.
fn begin_in(place: HtmlElement) {
    let json = Element::get_attribute(&place, ATTRIBUTE).unwrap_or_default();
    let Ok(given) = protocol::json::from_str::<Given>(&json) else { return };
    place.set_inner_html("");
    // It goes when the text does.
    let mounted = mount_to(place, move || {
        lazy_view!(simulator, |given: Given| view! { <Experiment given /> })
    });
    StoredValue::new_local(mounted);
}

#[component]
fn Experiment(given: Given) -> impl IntoView {
    let Ok(script) = parse(&given.script) else { return ().into_any() };
    let titles: Vec<String> = script.steps.iter().map(|step| step.title.clone()).collect();
    let begin = script.variants.first().map_or("Run", |variant| variant.title.as_str());
    let begin = begin.to_owned();
    let counted = Counted::new(script);
    let session = counted.session;
    let answers = counted.count(answers);
    let rows = titles.into_iter().zip(given.postgres).enumerate().map(|(index, (title, said))| {
        let answer = move || answers.read().get(index).copied().flatten();
        view! {
            <tr>
                <th scope="row">{title}</th>
                <td data-said=move || answer().is_some().then_some("")>
                    {move || answer().unwrap_or("…")}
                </td>
                <td><code>{said}</code></td>
            </tr>
        }
    });
    let rows = rows.collect_view();
    let is_running = move || counted.has_begun.get() && is_running(session);
    let label = move || match counted.has_begun.get() {
        false => begin.clone(),
        true if is_running() => "Running…".to_owned(),
        true => "Run again".to_owned(),
    };
    let state = move || if counted.has_begun.get() { state(session) } else { READY.to_owned() };
    view! {
        <table>
            <thead>
                <tr>
                    <td></td>
                    <th scope="col">{LAB}</th>
                    <th scope="col">{POSTGRES}</th>
                </tr>
            </thead>
            <tbody>{rows}</tbody>
        </table>
        <div class="experiment-run">
            // A button that is switched off would lose the focus.
            <button
                class="button primary"
                type="button"
                aria-disabled=move || is_running().to_string()
                on:click=move |_| {
                    if !untrack(is_running) {
                        counted.begin();
                    }
                }
            >
                {label}
            </button>
            <p role="status">{move || with_code(&state())}</p>
        </div>
    }
    .into_any()
}

fn is_running(session: Session) -> bool {
    let is_over =
        session.lab_error.with(|lab_error| matches!(lab_error, Some(LabError::Failed(_))));
    !is_over && (session.stepping.get() || session.mode.get() == Mode::Starting)
}

/// What there is to say about the run.
fn state(session: Session) -> String {
    let is_running = is_running(session);
    match (session.lab_error.get(), session.mode.get()) {
        (Some(LabError::Failed(problem) | LabError::QuotaExceeded(problem)), _) => problem,
        (Some(LabError::NoStore), _) => "The database did not respond. Try again.".to_owned(),
        (Some(LabError::Unexpected(check)), _) => {
            format!("This run diverged from the script. {check}")
        }
        (_, Mode::Starting) => "Setting up a lab…".to_owned(),
        _ if is_running => "Waiting for the lease to expire…".to_owned(),
        (_, Mode::Simulated) => {
            "Live labs are unavailable, so this run was simulated in your browser.".to_owned()
        }
        _ => "These results came from the lab's table just now.".to_owned(),
    }
}

/// What the table said last in each step.
fn answers(steps: &[Step], log: &Playback) -> Vec<Option<&'static str>> {
    let mut answers = vec![None; steps.len()];
    for (index, event) in by_step(steps, log) {
        let said = match &event.kind {
            TraceKind::WriteApplied { .. } => "1 row changed",
            TraceKind::WriteRefused { .. } => "0 rows changed",
            TraceKind::StoreFailed { .. } => "no response",
            _ => continue,
        };
        answers[index] = Some(said);
    }
    answers
}

#[cfg(test)]
mod tests {
    use crate::test_logs::play;

    use super::*;

    #[test]
    fn the_late_payment_changes_no_row() {
        let text = include_str!("../../../lessons/experiments/late-payday.txt");
        let script = parse(text).expect("a script");
        let log = play(script.clone(), "paused");
        let said = answers(&script.steps, &log);
        assert_eq!(said, [Some("1 row changed"), Some("1 row changed"), Some("0 rows changed")]);
        assert_eq!(answers(&script.steps, &Playback::new(log.preset())), [None; 3]);
    }
}
