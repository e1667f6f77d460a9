//! Presents a counterexample as a result card, and as a lesson that replays on Durable Objects.

use leptos::prelude::*;
use lessons::catalog::Entry;
use lessons::html::escape_attribute;
use lessons::lesson::{Lesson, StepProse};
use model_checker::ModelChoice;
use model_checker::report::Counterexample;
use protocol::ids::ObjectKind;
use wasm_bindgen_futures::spawn_local;

use super::fields::rule_name;
use super::{Search, drawing, lease_form, url};
use crate::browser::history::go_to;
use crate::chunks::lazy_view;
use crate::components::icon::Icon;
use crate::sharing::link;

/// Shows the schedule, with buttons that replay it or the reason why it cannot be replayed.
pub(super) fn card(search: Search, counterexample: Counterexample) -> AnyView {
    let invariant = search.invariant.get_untracked();
    let cause = cause(&untrack(|| search.plan()), counterexample.relevant_rules.as_deref());
    let diagram = counterexample.replay.as_ref().map(|replay| {
        let script = replay.script.clone();
        lazy_view!(simulator, |script: String| drawing::diagram(&script))
    });
    let n_steps = counterexample.steps.len();
    let violated = format!("{}. ", title(&counterexample));
    let shortest =
        if invariant.is_some() { "violates this invariant" } else { "violates any invariant" };
    let actions = match (&counterexample.replay, &counterexample.no_replay_reason) {
        (Some(replay), _) => {
            let (text, title) = (replay.script.clone(), title(&counterexample));
            let open_in_sandbox = move |_| {
                let Ok(mut script) = script::parse(&text) else { return };
                script.title.clone_from(&title);
                spawn_local(async move {
                    // Include every step, up to the violation.
                    let n_steps = script.steps.len();
                    if let Some(fragment) = link::fragment(&script.to_string(), "", n_steps).await {
                        go_to(&format!("/lab#{}", fragment.text));
                    }
                });
            };
            view! {
                <button
                    class="button"
                    type="button"
                    data-testid="replay"
                    on:click=move |_| search.open_replay()
                >
                    "Replay on Durable Objects"
                    <Icon name="next" />
                </button>
                <button class="button" type="button" data-testid="to-workbench" on:click=open_in_sandbox>
                    "Open in the sandbox"
                </button>
            }
            .into_any()
        }
        (None, reason) => {
            let reason = reason.clone().unwrap_or_default();
            view! { <p class="soft">{reason}</p> }.into_any()
        }
    };
    let descriptions =
        counterexample.descriptions.into_iter().map(|text| view! { <p>{text}</p> }).collect_view();
    let steps =
        counterexample.steps.into_iter().map(|step| view! { <li>{step}</li> }).collect_view();
    view! {
        <p class="eyebrow">"Simulated in your browser"</p>
        <h2 class="serif">{format!("Counterexample in {n_steps} steps")}</h2>
        <div class="break-harm">{descriptions}</div>
        <p data-testid="cause">{cause}</p>
        {diagram}
        <div class="actions">{actions}</div>
        <h3 class="eyebrow">"The schedule"</h3>
        <ol class="break-steps" data-testid="schedule">{steps}</ol>
        <p class="soft small">{violated} "No shorter schedule " {shortest} "."</p>
    }
    .into_any()
}

fn title(counterexample: &Counterexample) -> String {
    format!("Violated: {}", counterexample.violated.join(", "))
}

/// Explains which disabled rules matter.
fn cause(plan: &ModelChoice, relevant_rules: Option<&[String]>) -> String {
    let Some(rules) = relevant_rules else { return String::new() };
    if rules.is_empty() {
        return "No disabled rule is to blame: these steps cause the violation with every rule enabled.".to_owned();
    }
    let owner_of = |rule: &str| match plan {
        ModelChoice::Transfer(_) => ObjectKind::Transaction,
        ModelChoice::Lease(_) => lease_form::owner_of(rule),
        ModelChoice::Nonblocking(_) => ObjectKind::Acceptor,
    };
    let setting = |rule: &String| match rule.as_str() {
        "guard" => "the resource accepts unclaimed tokens".to_owned(),
        _ => format!("“{}” is off", rule_name(owner_of(rule), rule)),
    };
    let settings = rules.iter().map(setting).collect::<Vec<_>>().join(" and ");
    format!("Cause: {settings}. No other rule would stop this schedule.")
}

/// Builds the lesson that replays the counterexample. The HTML needs no escaping, because the model
/// checker generates all of its text and none is user input.
pub(super) fn lesson(
    plan: &ModelChoice,
    invariant: Option<&str>,
    counterexample: &Counterexample,
) -> Option<Lesson> {
    let replay = counterexample.replay.as_ref()?;
    let replay_note = match plan {
        ModelChoice::Transfer(_) | ModelChoice::Nonblocking(_) => {
            "Messages are held and alarms are suspended, so nothing happens between steps"
        }
        ModelChoice::Lease(_) => {
            "Each request is sent at the step where it arrives, with the fencing token that its \
             client had when it created the request. Clocks are held, and advance only in a step that says so"
        }
    };
    let rules = cause(plan, counterexample.relevant_rules.as_deref());
    let url = escape_attribute(&url(plan, invariant));
    let descriptions = counterexample.descriptions.join(" ");
    let n_steps = replay.steps.len();
    let steps = replay.steps.iter().enumerate().map(|(nth, step)| StepProse {
        id: step.id.clone(),
        title: step.title.clone(),
        html: if nth + 1 == n_steps {
            format!(
                "<p>{}</p><p><b>This step causes the violation.</b> {descriptions}</p>",
                step.description
            )
        } else {
            format!("<p>{}</p>", step.description)
        },
        variant_html: Vec::new(),
        predictions: Vec::new(),
    });
    Some(Lesson {
        entry: Entry {
            number: 0,
            slug: String::new(),
            title: title(counterexample),
            summary: String::new(),
            minutes: 2,
            in_an_hour: false,
        },
        intro_html: format!(
            "<p>The model checker found a counterexample. {descriptions}</p><p>{rules}</p><p>Each \
             step runs on real Durable Objects. {replay_note}.</p>"
        ),
        steps: steps.collect(),
        debrief_html: format!(
            "<p>{descriptions}</p><p>No shorter schedule within the bounds causes this violation. <a \
             href=\"{url}\">Search again</a> with \
             different rules or bounds to look for another counterexample.</p>"
        ),
        script: replay.script.clone(),
        ..Lesson::default()
    })
}
