//! What the search found: in words, and as a lesson that real objects run.

use leptos::prelude::*;
use lessons::catalogue::{Entry, Part};
use lessons::lesson::{Lesson, StepProse};
use lessons::script;
use protocol::rules::{RuleValue, Rules as _};
use search::Plan;
use search::replay::Replay;
use search::report::Found;
use wasm_bindgen_futures::spawn_local;

use super::contest;
use crate::components::icon::Icon;
use crate::pages::go_to;
use crate::sharing::link;

/// The schedule, and the way to the objects.
pub(super) fn card(
    plan: Plan,
    found: Found,
    sought: Option<&'static str>,
    replayed: RwSignal<Option<Lesson>>,
) -> AnyView {
    let n_steps = found.steps.len();
    let broken = format!("Violated: {}. ", found.claims.join(", "));
    let shortest =
        if sought.is_some() { "violates this invariant" } else { "violates any invariant" };
    let way = match (&found.replay, &found.why_not) {
        (Some(replay), _) => {
            let lesson = lesson(&plan, &found, replay);
            let (text, title) = (replay.script.clone(), lesson.entry.title.clone());
            let on_workbench = move |_| {
                let Ok(mut script) = script::parse(&text) else { return };
                script.title.clone_from(&title);
                spawn_local(async move {
                    // All of it, up to what is broken.
                    let n_steps = script.steps.len();
                    if let Some(fragment) = link::fragment(&script, "", n_steps).await {
                        go_to(&format!("/lab#{fragment}"));
                    }
                });
            };
            view! {
                <button
                    class="button primary large"
                    type="button"
                    data-testid="replay"
                    on:click=move |_| replayed.set(Some(lesson.clone()))
                >
                    "Replay on Durable Objects"
                    <Icon name="next" />
                </button>
                " "
                <button class="button large" type="button" data-testid="to-workbench" on:click=on_workbench>
                    "Open in the sandbox"
                </button>
            }
            .into_any()
        }
        (None, why) => {
            let why = why.clone().unwrap_or_default();
            view! { <p class="soft">{why}</p> }.into_any()
        }
    };
    let meanings = found.meanings.into_iter().map(|text| view! { <p>{text}</p> }).collect_view();
    let steps = found.steps.into_iter().map(|step| view! { <li>{step}</li> }).collect_view();
    view! {
        <h2 class="serif">{format!("Counterexample in {n_steps} steps")}</h2>
        <div class="break-harm">{meanings}</div>
        <p class="soft small">{broken} "No shorter schedule " {shortest} "."</p>
        <ol class="break-steps" data-testid="schedule">{steps}</ol>
        {way}
    }
    .into_any()
}

/// The schedule as the page of a lesson shows it. Its texts are the search's own, with
/// nothing in them that a visitor wrote.
fn lesson(plan: &Plan, found: &Found, replay: &Replay) -> Lesson {
    let (entries, part, how) = match plan {
        Plan::Transfer(transfer) => (
            transfer.rules.entries(),
            Part::TwoPhaseCommit,
            "Messages are held and alarms are suspended, so nothing happens between steps",
        ),
        Plan::Lease(contest) => {
            let resource = contest::RESOURCE_RULES;
            let of_resource = contest.fence.entries().into_iter();
            let of_resource = of_resource.filter(|(rule, _)| resource.contains(rule));
            let all = contest.lease.entries().into_iter().chain(of_resource);
            (
                all.collect(),
                Part::LeasesAndFences,
                "Each request is sent at the step where it arrives, with the fencing token that \
                 its client had when it created the request. Time advances only on the lease \
                 authority's clock",
            )
        }
        Plan::Silence(silence) => (
            vec![("keep_promise", RuleValue::Switch(silence.keep_promise))],
            Part::TwoPhaseCommit,
            "Messages are held and alarms are suspended, so nothing happens between steps",
        ),
    };
    let off = entries.into_iter().filter(|(_, value)| *value == RuleValue::Switch(false));
    let off: Vec<_> = off.map(|(rule, _)| format!("<code>{rule}</code>")).collect();
    let rules = if off.is_empty() {
        "every rule on".to_owned()
    } else {
        format!("these rules off: {}", off.join(", "))
    };
    let meanings = found.meanings.join(" ");
    // The log has no check for everything that the search looks at.
    let n_steps = replay.steps.len();
    let steps = replay.steps.iter().enumerate().map(|(nth, step)| StepProse {
        id: step.id.clone(),
        title: step.title.clone(),
        html: if nth + 1 == n_steps {
            format!(
                "<p>{}</p><p><b>This step causes the violation.</b> {meanings}</p>",
                step.meaning
            )
        } else {
            format!("<p>{}</p>", step.meaning)
        },
        variant_html: Vec::new(),
        predictions: Vec::new(),
    });
    let again = if off.len() > 1 {
        "with one of the rules enabled to see whether that rule is enough."
    } else {
        "with other rules disabled to look for a shorter counterexample."
    };
    Lesson {
        then: None,
        measure: None,
        entry: Entry {
            number: 0,
            slug: String::new(),
            title: format!("Violated: {}", found.claims.join(", ")),
            part,
            summary: String::new(),
            minutes: 2,
            available: true,
            in_an_hour: false,
        },
        paper: Vec::new(),
        cases: Vec::new(),
        claims: Vec::new(),
        intro_html: format!(
            "<p>The model checker found a counterexample. {meanings}</p><p>{rules}</p><p>Select \
             Next to run each step on real Durable Objects. {how}.</p>"
        ),
        variants: Vec::new(),
        steps: steps.collect(),
        debrief_html: format!(
            "<p>{meanings}</p><p>No shorter schedule within the bounds causes this violation. <a \
             href=\"/break\">Search again</a> {again}</p>"
        ),
        sources: Vec::new(),
        script: replay.script.clone(),
    }
}
