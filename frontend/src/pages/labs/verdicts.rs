//! The results of a client's run: a trial verdict, or a summary and a list of mistakes.

use frontend_core::playback::Playback;
use frontend_core::wording::count;
use leptos::prelude::*;
use protocol::mistake::{Mistake, Mistakes, Tally};
use protocol::trace::{Marker, TraceEvent};
use protocol::trial::{self, Fact, Outcome, Verdict};

use crate::client::lab_view::LabView;
use crate::components::inline_code::with_code;

/// The capacity of a lab's event log.
const EVENTS_MAX: usize = 20_000;
/// The most mistakes to list, newest first.
const MISTAKES_SHOWN: usize = 50;

/// The Results tab.
#[component]
pub(super) fn Results(
    lab_view: LabView,
    mistakes: RwSignal<Mistakes>,
    /// Whether this is a recording or a read-only view, so the client is not the user's own.
    is_read_only: bool,
    /// A recording's title. If not empty, it replaces the summary.
    #[prop(optional)]
    title: String,
) -> impl IntoView {
    let is_empty =
        Memo::new(move |_| lab_view.playback.with(|log| log.relevant_invariants().is_empty()));
    let has_title = !title.is_empty();
    let headline = Memo::new(move |_| match has_title {
        true => title.clone(),
        false => mistakes.with(|mistakes| headline(mistakes.tally())),
    });
    let has_violation =
        Memo::new(move |_| lab_view.playback.with(|log| !log.violations().is_empty()));
    let verdict = Memo::new(move |_| lab_view.playback.with(trial_verdict));
    let list = move || {
        let found = mistakes.with(|mistakes| mistakes.found().to_vec());
        let n_more = found.len().saturating_sub(MISTAKES_SHOWN);
        let rows = found
            .into_iter()
            .rev()
            .take(MISTAKES_SHOWN)
            .map(|mistake| mistake_row(lab_view, mistake));
        view! {
            <ol class="verdicts">{rows.collect_view()}</ol>
            {(n_more > 0).then(|| view! { <p class="soft">"Earlier mistakes not shown: " {n_more} "."</p> })}
        }
    };
    view! {
        {move || {
            let n_left = EVENTS_MAX.saturating_sub(lab_view.playback.with(Playback::len));
            (!is_read_only && n_left < EVENTS_MAX / 5).then(|| view! {
                <p role="status">
                    <b>"The event log is nearly full."</b> " After " {n_left}
                    " more events, this lab will reject requests. Continue in a " <a href="/labs">"new lab"</a> "."
                </p>
            })
        }}
        <Show
            when=move || !is_empty.get()
            fallback=move || {
                view! {
                    <h1 class="serif">"No requests yet"</h1>
                    {(!is_read_only).then(|| view! {
                        <p>
                            "Run the first command in the " <b>"Quickstart"</b>
                            " tab, or start your client. Results appear here immediately."
                        </p>
                    })}
                }
            }
        >
            {move || verdict.get().map(|verdict| verdict_view(lab_view, verdict))}
            <h1 class="serif" data-testid="tally" hidden=move || verdict.read().is_some()>{headline}</h1>
            <Show
                when=move || {
                    verdict.read().is_some() || mistakes.with(|mistakes| !mistakes.found().is_empty())
                }
                fallback=move || {
                    if has_violation.get() {
                        view! {
                            <p>"An invariant was violated. Open the list below the diagram to jump \
                             to the event."</p>
                        }
                        .into_any()
                    } else if is_read_only {
                        view! { <p>"No mistakes found in this client's requests."</p> }.into_any()
                    } else {
                        view! {
                            <p>
                                "No mistakes found in your client's requests. A run without \
                                 faults proves little, so try " <b>"Inject faults"</b>
                                " next. To inject them automatically, see "
                                <a href="/trial">"Test your lock client"</a> "."
                            </p>
                        }
                        .into_any()
                    }
                }
            >
                {move || verdict.read().is_none().then(list)}
            </Show>
        </Show>
    }
}

/// The verdict of a trial, if one ran in this lab and has finished.
fn trial_verdict(log: &Playback) -> Option<Verdict> {
    let is_trial_event =
        |event: &TraceEvent| matches!(event.kind.marker(), Some(Marker::Program { .. }));
    let events = || (0..log.len()).filter_map(|index| log.event(index));
    if !events().any(is_trial_event) {
        return None;
    }
    trial::judge(&events().cloned().collect::<Vec<_>>())
}

fn verdict_view(lab_view: LabView, verdict: Verdict) -> AnyView {
    let Verdict { outcome, sentence, proof, advice } = verdict;
    let heading = match outcome {
        Outcome::Held => "Passed",
        Outcome::Broke => "Failed",
        Outcome::ProvedNothing => "Inconclusive",
    };
    let facts = proof.into_iter().map(|Fact { seq, sentence }| fact_row(lab_view, seq, &sentence));
    view! {
        <h1 class="serif" data-testid="verdict">{heading}</h1>
        <p>{with_code(&sentence)}</p>
        <ol class="verdicts">{facts.collect_view()}</ol>
        {(!advice.is_empty()).then(|| view! { <p>{with_code(&advice)}</p> })}
    }
    .into_any()
}

/// Summarizes a run, such as `68 rounds started, 3 written twice, 1 rejected`.
fn headline(tally: Tally) -> String {
    let Tally { n_rounds, n_transfers, n_doubled, n_refused } = tally;
    let transfers = count(n_transfers as usize, "transfer");
    // A round counts from its claim, so it may never have finished.
    let rounds = format!("{} started", count(n_rounds as usize, "round"));
    let work = match (n_rounds, n_transfers) {
        (_, 0) => rounds,
        (0, _) => transfers,
        _ => format!("{rounds}, {transfers}"),
    };
    let more = [(n_doubled, "written twice"), (n_refused, "rejected")];
    let more = more.into_iter().filter(|(n, _)| *n > 0).map(|(n, label)| format!(", {n} {label}"));
    format!("{work}{}", more.collect::<String>())
}

fn mistake_row(lab_view: LabView, mistake: Mistake) -> AnyView {
    fact_row(lab_view, mistake.seq, &mistake.sentence)
}

/// A list item that describes an event and jumps to it when clicked.
fn fact_row(lab_view: LabView, seq: u64, sentence: &str) -> AnyView {
    let show = move |_| {
        let index = lab_view.playback.with_untracked(|log: &Playback| log.index_of_seq(seq));
        if let Some(index) = index {
            lab_view.jump(index + 1);
        }
    };
    view! {
        <li>
            <button type="button" on:click=show>
                <span class="mono">"event " {seq}</span>
                <span>{with_code(sentence)}</span>
            </button>
        </li>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headline_omits_zero_counts() {
        let tally = |n_rounds, n_doubled, n_refused| {
            headline(Tally { n_rounds, n_doubled, n_refused, n_transfers: 0 })
        };
        assert_eq!(tally(68, 3, 1), "68 rounds started, 3 written twice, 1 rejected");
        assert_eq!(tally(1, 0, 0), "1 round started");
        assert_eq!(headline(Tally { n_transfers: 12, ..Tally::default() }), "12 transfers");
    }
}
