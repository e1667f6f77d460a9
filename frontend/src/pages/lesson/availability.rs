//! Measures how often a transfer fails to commit. Each up/down combination of the two participants
//! and the coordinator runs once on Durable Objects, and is weighted by its probability.
//!
//! Invariant: each outcome is read from the event log.

use frontend_core::playback::Playback;
use leptos::prelude::*;
use protocol::trace::{Code, TraceKind};
use script::{Script, Step};

use crate::components::measured_run::{MeasuredRun, by_step};

/// The slider's step and maximum, in tenths of a percent.
const STEP_PERMILLE: u32 = 5;
const MAX_PERMILLE: u32 = 300;

/// One up/down combination of the three nodes.
#[derive(Clone, Debug, PartialEq)]
struct Case {
    /// Names the nodes that are down.
    label: String,
    /// How many nodes are down.
    n_down: i32,
    /// Whether the transfer committed. `None` until the case has run.
    is_committed: Option<bool>,
}

/// A start button, a table that fills in as cases finish, and the total failure probability.
#[component]
pub(in crate::pages::lesson) fn AvailabilityExperiment(
    /// A script with one step per case.
    script: Script,
) -> impl IntoView {
    let run = MeasuredRun::new(script);
    let cases = run.measure(cases);
    let permille = RwSignal::new(10_u32);
    let p = move || f64::from(permille.get()) / 1_000.0;
    let on_input = move |event| {
        let text = event_target_value(&event);
        permille.set(text.parse().unwrap_or(10));
    };
    let rows = move || {
        let p = p();
        let row = |case: Case| {
            let outcome = match case.is_committed {
                None => "…",
                Some(true) => "committed",
                Some(false) => "not committed",
            };
            let kind = case.is_committed.map(|committed| if committed { "green" } else { "red" });
            view! {
                <tr>
                    <th scope="row">{case.label.clone()}</th>
                    <td data-kind=kind>{outcome}</td>
                    <td class="mono">{percent(probability(&case, p))}</td>
                </tr>
            }
        };
        cases.get().into_iter().map(row).collect_view()
    };
    let total = move || {
        let cases = cases.get();
        if cases.iter().any(|case| case.is_committed.is_none()) {
            return view! { <p class="soft">"Running…"</p> }.into_any();
        }
        let p = p();
        let failure_rate = failure_probability(&cases, p);
        view! {
            <p>
                "In total, " <b class="mono">{percent(failure_rate)}</b> " of transfers fail to commit. Counting only the two participants, the paper's formula gives " <b class="mono">{percent(1.0 - (1.0 - p).powi(2))}</b>
                ". Counting the coordinator as a third node, it gives "
                <b class="mono">{percent(1.0 - (1.0 - p).powi(3))}</b> "."
            </p>
        }
        .into_any()
    };
    view! {
        <section class="card share" aria-label="How often a transfer fails to commit" data-testid="share">
            <h2>"How often does a transfer fail to commit?"</h2>
            <Show
                when=move || run.has_started.get()
                fallback=move || view! {
                    <p>
                        "The two participants and their coordinator can each be up or down, \
                         which makes eight cases. Each case runs once, on its own Durable \
                         Objects."
                    </p>
                    <button class="button" type="button" on:click=move |_| run.start()>"Run the eight cases"</button>
                }
            >
                <label>
                    "Each node is down "
                    <b class="mono">{move || percent(p())}</b>
                    " of the time"
                    <input
                        type="range"
                        min=STEP_PERMILLE
                        max=MAX_PERMILLE
                        step=STEP_PERMILLE
                        prop:value=move || permille.get()
                        on:input=on_input
                    />
                </label>
                <table>
                    <thead>
                        <tr><th>"Down"</th><th>"Outcome"</th><th>"Probability"</th></tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
                <div aria-live="polite">{total}</div>
            </Show>
        </section>
    }
}

/// Reads each case's result so far from the log.
fn cases(steps: &[Step], log: &Playback) -> Vec<Case> {
    let mut cases: Vec<Case> = steps
        .iter()
        .map(|step| Case { label: step.title.clone(), n_down: 0, is_committed: None })
        .collect();
    for (index, event) in by_step(steps, log) {
        let Some(case) = cases.get_mut(index) else { continue };
        match &event.kind {
            TraceKind::Crashed { .. } => case.n_down += 1,
            TraceKind::ReplyReceived { outcome, .. } => {
                case.is_committed = Some(outcome == Code::Committed);
            }
            TraceKind::ReplyFailed { .. } => case.is_committed = Some(false),
            _ => {}
        }
    }
    cases
}

/// The probability of this case, if each node is independently down with probability `p`.
fn probability(case: &Case, p: f64) -> f64 {
    p.powi(case.n_down) * (1.0 - p).powi(3 - case.n_down)
}

fn failure_probability(cases: &[Case], p: f64) -> f64 {
    let failed = cases.iter().filter(|case| case.is_committed == Some(false));
    failed.map(|case| probability(case, p)).sum()
}

fn percent(fraction: f64) -> String {
    format!("{:.2}%", fraction * 100.0)
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::play;
    use script::parse;

    use super::*;

    #[test]
    fn failure_probability_matches_the_three_node_formula() {
        let text = include_str!("../../../../lessons/course/blast-radius/measure.txt");
        let script = parse(text).expect("a script");
        let cases = cases(&script.steps, &play(script.clone(), ""));
        let all: f64 = cases.iter().map(|case| probability(case, 0.1)).sum();
        assert!((all - 1.0).abs() < 1e-9, "{cases:?}");
        assert!(
            (failure_probability(&cases, 0.1) - (1.0 - 0.9_f64.powi(3))).abs() < 1e-9,
            "{cases:?}"
        );
    }
}
