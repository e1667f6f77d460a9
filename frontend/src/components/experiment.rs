//! An experiment embedded in prose. A button runs a short script, and each step's result from the
//! lab's table appears beside the recorded result from PostgreSQL.
//!
//! Invariant: the lab's results come only from its event log, so a cell has no result until its
//! step has run.

use frontend_core::playback::Playback;
use leptos::html::Div;
use leptos::mount::mount_to;
use leptos::prelude::*;
use lessons::article::experiment::{ATTRIBUTE, Experiment as ExperimentSpec, LAB, POSTGRES, READY};
use protocol::trace::TraceKind;
use script::{Step, parse};
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

use super::inline_code::with_code;
use super::measured_run::{MeasuredRun, by_step};
use crate::chunks::lazy_view;
use crate::session::{LabError, Mode, Session};

/// Returns a `NodeRef` that mounts the experiments inside its element once the element loads.
pub(crate) fn container_ref() -> NodeRef<Div> {
    let container = NodeRef::<Div>::new();
    container.on_load(|container| mount_in(&container));
    container
}

/// Mounts every experiment inside `container`.
pub(crate) fn mount_in(container: &Element) {
    let Ok(found) = container.query_selector_all(&format!("[{ATTRIBUTE}]")) else { return };
    for index in 0..found.length() {
        let placeholder = found.get(index).and_then(|node| node.dyn_into::<HtmlElement>().ok());
        placeholder.into_iter().for_each(mount_experiment);
    }
}

/// Replaces a prerendered table with the interactive experiment.
fn mount_experiment(placeholder: HtmlElement) {
    let json = Element::get_attribute(&placeholder, ATTRIBUTE).unwrap_or_default();
    let Ok(spec) = protocol::json::from_str::<ExperimentSpec>(&json) else { return };
    placeholder.set_inner_html("");
    // Store the handle in the current reactive owner, which unmounts the experiment on cleanup.
    let mounted = mount_to(placeholder, move || {
        lazy_view!(simulator, |spec: ExperimentSpec| view! { <Experiment spec /> })
    });
    StoredValue::new_local(mounted);
}

#[component]
fn Experiment(spec: ExperimentSpec) -> impl IntoView {
    let Ok(script) = parse(&spec.script) else { return ().into_any() };
    let titles: Vec<String> = script.steps.iter().map(|step| step.title.clone()).collect();
    let run_label = script.variants.first().map_or("Run", |variant| variant.title.as_str());
    let run_label = run_label.to_owned();
    let run = MeasuredRun::new(script);
    let session = run.session;
    let results = run.measure(results);
    let rows =
        titles.into_iter().zip(spec.postgres).enumerate().map(|(index, (title, expected))| {
            let result = move || results.read().get(index).copied().flatten();
            view! {
                <tr>
                    <th scope="row">{title}</th>
                    <td data-said=move || result().is_some().then_some("")>
                        {move || result().unwrap_or("…")}
                    </td>
                    <td><code>{expected}</code></td>
                </tr>
            }
        });
    let rows = rows.collect_view();
    let is_running = move || run.has_started.get() && session.is_busy();
    let label = move || match run.has_started.get() {
        false => run_label.clone(),
        true if is_running() => "Running…".to_owned(),
        true => "Run again".to_owned(),
    };
    let status_text =
        move || if run.has_started.get() { status_text(session) } else { READY.to_owned() };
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
            // Use `aria-disabled`, because a disabled button would lose focus.
            <button
                class="button primary"
                type="button"
                aria-disabled=move || is_running().to_string()
                on:click=move |_| {
                    if !untrack(is_running) {
                        run.start();
                    }
                }
            >
                {label}
            </button>
            <p role="status">{move || with_code(&status_text())}</p>
        </div>
    }
    .into_any()
}

/// The status text beside the button.
fn status_text(session: Session) -> String {
    match (session.lab_error.get(), session.mode.get()) {
        (Some(LabError::Failed(message) | LabError::Unavailable(message)), _) => message,
        (Some(LabError::Simulated(error)), _) => error.to_string(),
        (Some(LabError::NoStore), _) => "The database did not respond. Try again.".to_owned(),
        (Some(LabError::Unexpected(check)), _) => {
            format!("This run diverged from the script. {check}")
        }
        (_, Mode::Starting) => "Setting up a lab…".to_owned(),
        _ if session.is_busy() => "Waiting for the lease to expire…".to_owned(),
        (_, Mode::Simulated) => {
            "Live labs are unavailable, so this run was simulated in your browser.".to_owned()
        }
        _ => "These results came from the lab's table just now.".to_owned(),
    }
}

/// The result of each step's last write, or `None` if the step has not written yet.
fn results(steps: &[Step], log: &Playback) -> Vec<Option<&'static str>> {
    let mut results = vec![None; steps.len()];
    for (index, event) in by_step(steps, log) {
        let result = match &event.kind {
            TraceKind::WriteApplied { .. } => "1 row changed",
            TraceKind::WriteRefused { .. } => "0 rows changed",
            TraceKind::StoreFailed { .. } => "no response",
            _ => continue,
        };
        results[index] = Some(result);
    }
    results
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::play;

    use super::*;

    #[test]
    fn the_late_payment_changes_no_row() {
        let text = include_str!("../../../lessons/experiments/late-payday.txt");
        let script = parse(text).expect("a script");
        let log = play(script.clone(), "paused");
        let actual = results(&script.steps, &log);
        assert_eq!(actual, [Some("1 row changed"), Some("1 row changed"), Some("0 rows changed")]);
        assert_eq!(results(&script.steps, &Playback::new(log.preset())), [None; 3]);
    }
}
