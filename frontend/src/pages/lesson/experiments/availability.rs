//! How often a transfer is not committed: every way in which its accounts and its coordinator can
//! be down is run once on real objects, and weighted by how often they are.
//!
//! Invariant: what became of each run is read from its log.

use leptos::prelude::*;
use lessons::script::{Script, Step};
use protocol::trace::TraceKind;

use crate::components::measured_run::{Counted, by_step};
use crate::playback::Playback;

/// The slider's step and its end, in tenths of a per cent.
const STEP: u32 = 5;
const END: u32 = 300;

/// One way in which the three can be up or down.
#[derive(Clone, Debug, PartialEq)]
struct Case {
    /// Who is down.
    who: String,
    /// How many of the three.
    n_down: i32,
    /// Whether the transfer was committed; nothing before it was run.
    is_committed: Option<bool>,
}

/// The button, the cases as they come in, and what they add up to.
#[component]
pub(in crate::pages::lesson) fn Share(
    /// Its steps are the cases.
    script: Script,
) -> impl IntoView {
    let counted = Counted::new(script);
    let cases = counted.count(cases);
    let tenths = RwSignal::new(10_u32);
    let p = move || f64::from(tenths.get()) / 1_000.0;
    let on_input = move |event| {
        let text = event_target_value(&event);
        tenths.set(text.parse().unwrap_or(10));
    };
    let rows = move || {
        let p = p();
        let row = |case: Case| {
            let came = match case.is_committed {
                None => "…",
                Some(true) => "committed",
                Some(false) => "not committed",
            };
            let kind = case.is_committed.map(|is| if is { "green" } else { "red" });
            view! {
                <tr>
                    <th scope="row">{case.who.clone()}</th>
                    <td data-kind=kind>{came}</td>
                    <td class="mono">{percent(weight(&case, p))}</td>
                </tr>
            }
        };
        cases.get().into_iter().map(row).collect_view()
    };
    let sum = move || {
        let cases = cases.get();
        if cases.iter().any(|case| case.is_committed.is_none()) {
            return view! { <p class="soft">"Running…"</p> }.into_any();
        }
        let p = p();
        let blocked = not_committed(&cases, p);
        view! {
            <p>
                "In total, " <b class="mono">{percent(blocked)}</b> " of transfers fail to commit. With k = 2 participants, the paper's formula gives " <b class="mono">{percent(1.0 - (1.0 - p).powi(2))}</b>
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
                when=move || counted.has_begun.get()
                fallback=move || view! {
                    <p>
                        "The two participants and their coordinator can each be up or down, \
                         which makes eight cases. Each case runs once, on its own Durable \
                         Objects."
                    </p>
                    <button class="button" type="button" on:click=move |_| counted.begin()>"Run the eight cases"</button>
                }
            >
                <label>
                    "Each node is down "
                    <b class="mono">{move || percent(p())}</b>
                    " of the time"
                    <input
                        type="range"
                        min=STEP
                        max=END
                        step=STEP
                        prop:value=move || tenths.get()
                        on:input=on_input
                    />
                </label>
                <table>
                    <thead>
                        <tr><th>"Down"</th><th>"Outcome"</th><th>"Probability"</th></tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
                <div aria-live="polite">{sum}</div>
            </Show>
        </section>
    }
}

/// What the log says of each case so far.
fn cases(steps: &[Step], log: &Playback) -> Vec<Case> {
    let mut cases: Vec<Case> = steps
        .iter()
        .map(|step| Case { who: step.title.clone(), n_down: 0, is_committed: None })
        .collect();
    for (index, event) in by_step(steps, log) {
        let Some(case) = cases.get_mut(index) else { continue };
        match &event.kind {
            TraceKind::Crashed { .. } => case.n_down += 1,
            TraceKind::ReplyReceived { outcome, .. } => {
                case.is_committed = Some(outcome == "committed");
            }
            TraceKind::ReplyFailed { .. } => case.is_committed = Some(false),
            _ => {}
        }
    }
    cases
}

/// How often exactly these are down, when each of the three is for this share of the time.
fn weight(case: &Case, p: f64) -> f64 {
    p.powi(case.n_down) * (1.0 - p).powi(3 - case.n_down)
}

fn not_committed(cases: &[Case], p: f64) -> f64 {
    let lost = cases.iter().filter(|case| case.is_committed == Some(false));
    lost.map(|case| weight(case, p)).sum()
}

fn percent(share: f64) -> String {
    format!("{:.2}%", share * 100.0)
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use crate::test_logs::play;

    use super::*;

    #[test]
    fn the_eight_cases_add_up_to_the_estimate_with_the_coordinator() {
        let text = include_str!("../../../../../lessons/measures/blast-radius.txt");
        let script = parse(text).expect("a script");
        let cases = cases(&script.steps, &play(script.clone(), ""));
        let all: f64 = cases.iter().map(|case| weight(case, 0.1)).sum();
        assert!((all - 1.0).abs() < 1e-9, "{cases:?}");
        assert!((not_committed(&cases, 0.1) - (1.0 - 0.9_f64.powi(3))).abs() < 1e-9, "{cases:?}");
    }
}
