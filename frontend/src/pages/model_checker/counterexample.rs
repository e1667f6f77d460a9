//! What the search found: in words, and as a lesson that real objects run.

use leptos::prelude::*;
use lessons::catalogue::{Entry, Part};
use lessons::lesson::{Lesson, StepProse};
use lessons::script;
use search::Plan;
use search::report::Found;
use wasm_bindgen_futures::spawn_local;

use super::{Search, url};
use crate::browser::history::go_to;
use crate::components::icon::Icon;
use crate::components::inline_code::with_code;
use crate::sharing::link;

/// The schedule, and the way to the objects.
pub(super) fn card(search: Search, found: Found, relevant_rules: Option<&[String]>) -> AnyView {
    let sought = search.promise.get_untracked();
    let cause = cause(relevant_rules, |rule| format!("`{rule}`"));
    let n_steps = found.steps.len();
    let broken = format!("{}. ", title(&found));
    let shortest =
        if sought.is_some() { "violates this invariant" } else { "violates any invariant" };
    let way = match (&found.replay, &found.why_not) {
        (Some(replay), _) => {
            let (text, title) = (replay.script.clone(), title(&found));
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
                    on:click=move |_| search.open_replay()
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
        <p data-testid="cause">{with_code(&cause)}</p>
        <ol class="break-steps" data-testid="schedule">{steps}</ol>
        {way}
    }
    .into_any()
}

fn title(found: &Found) -> String {
    format!("Violated: {}", found.claims.join(", "))
}

/// Explains which disabled rules matter. `code` marks up a rule's name.
fn cause(relevant_rules: Option<&[String]>, code: fn(&str) -> String) -> String {
    let Some(rules) = relevant_rules else { return String::new() };
    if rules.is_empty() {
        return "No disabled rule is to blame: these steps cause the violation with every rule enabled.".to_owned();
    }
    let setting = |rule: &String| match rule.as_str() {
        "guard" => format!("{} accepts unclaimed tokens", code(rule)),
        _ => format!("{} is disabled", code(rule)),
    };
    let settings = rules.iter().map(setting).collect::<Vec<_>>().join(" and ");
    format!(
        "Cause: {settings}. These steps violate the invariant even with every other rule enabled."
    )
}

/// The schedule as the page of a lesson shows it. Its texts are the search's own, with
/// nothing in them that a visitor wrote.
pub(super) fn lesson(
    plan: &Plan,
    sought: Option<&str>,
    found: &Found,
    relevant_rules: Option<&[String]>,
) -> Option<Lesson> {
    let replay = found.replay.as_ref()?;
    let (part, how) = match plan {
        Plan::Transfer(_) | Plan::Silence(_) => (
            Part::TwoPhaseCommit,
            "Messages are held and alarms are suspended, so nothing happens between steps",
        ),
        Plan::Lease(_) => (
            Part::LeasesAndFences,
            "Each request is sent at the step where it arrives, with the fencing token that its \
             client had when it created the request. Time advances only on the lease authority's clock",
        ),
    };
    let rules = cause(relevant_rules, |rule| format!("<code>{rule}</code>"));
    let url = url(plan, sought).replace('&', "&amp;");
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
    Some(Lesson {
        then: None,
        measure: None,
        entry: Entry {
            number: 0,
            slug: String::new(),
            title: title(found),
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
            "<p>The model checker found a counterexample. {meanings}</p><p>{rules}</p><p>Each \
             step runs on real Durable Objects. {how}.</p>"
        ),
        variants: Vec::new(),
        steps: steps.collect(),
        debrief_html: format!(
            "<p>{meanings}</p><p>No shorter schedule within the bounds causes this violation. <a \
             href=\"{url}\">Search again</a> with \
             different rules or bounds to look for another counterexample.</p>"
        ),
        sources: Vec::new(),
        script: replay.script.clone(),
    })
}
