//! The two-phase commit demo on the home page, which loads on demand.

mod run;

use leptos::prelude::*;

use super::steps::{Position, RESTART_BUTTON, keep_focus, step_buttons};
use crate::browser::scroll;
use crate::client::lab_view::Mode;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::badge::Badge;
use crate::components::diagram::Diagram;
use crate::components::notice::Notices;
use crate::components::transcript::LiveSentence;
use run::TransferRun;

const STEPS: [(&str, &str); 3] = [
    ("Crash the coordinator", "just after both accounts have voted"),
    ("Try to spend $80", "Alice wants to buy Bob's bike"),
    ("Restart the coordinator", "it reads its decision from storage"),
];

/// The demo's diagram and controls.
#[component]
pub(super) fn TransferDemo() -> impl IntoView {
    let run = TransferRun::new();
    let lab_view = run.lab_view;
    let snapshot = Memo::new(move |_| {
        let log = lab_view.playback.read();
        let mut snapshot = log.snapshot_at(lab_view.cursor.get());
        let step = log.steps()[..log.step_position(snapshot.cursor)].last();
        log.stage(&mut snapshot, step.map(|span| span.id.as_str()), &[]);
        snapshot
    });
    let buttons = step_buttons(STEPS, move || run.position.get(), move |index| run.run_step(index));
    view! {
        <div class="opening">
            <div class="opening-controls">{buttons}</div>
            <div class="opening-figure" data-testid="opening-stage">
                <Diagram playback=lab_view.playback snapshot clock=diagram_clock(lab_view, snapshot, false.into()) />
                <Badge lab_view />
                <Verdict run />
            </div>
            <Notices lab_view=lab_view on_retry=move |()| run.restart() />
            <LiveSentence playback=lab_view.playback cursor=lab_view.cursor />
        </div>
    }
}

/// Narrates the current step, then shows the ending and a restart button.
#[component]
fn Verdict(run: TransferRun) -> impl IntoView {
    let has_ended = move || matches!(run.position.get(), Position::Ended(_));
    // On a phone the narration is below the diagram, so scroll to each result.
    let node = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        let has_result = matches!(run.position.get(), Position::Ready(1..) | Position::Ended(_));
        if let (true, Some(verdict)) = (has_result, node.get()) {
            scroll::reveal_bottom(verdict.into());
        }
        if has_ended() {
            keep_focus(RESTART_BUTTON);
        }
    });
    let narration = move || {
        let has_lab = matches!(run.lab_view.mode.get(), Mode::Live(_) | Mode::Simulated);
        narrate(run.position.get(), has_lab)
    };
    let actions = move || {
        view! {
            <button id=RESTART_BUTTON class="button" type="button" on:click=move |_| run.restart()>
                "Run again"
            </button>
            <a class="button primary" href="/lessons/two-accounts-one-decision">"Learn two-phase commit"</a>
        }
    };
    view! {
        <div class="verdict" data-testid="verdict" node_ref=node data-kind=move || narration().0>
            <p>
                <b>{move || narration().1}</b>
                " "
                {move || narration().2}
            </p>
            {move || has_ended().then(actions)}
        </div>
    }
}

/// The verdict's color, bold opening and text.
fn narrate(position: Position, has_lab: bool) -> (&'static str, &'static str, &'static str) {
    let plain = |text| ("plain", "", text);
    match position {
        Position::Ready(0) => plain(
            "The transfer has begun. Two-phase commit must change both balances or neither. Press \
             the first button to start a live run.",
        ),
        Position::Running(0) if !has_lab => plain("Setting up your Durable Objects…"),
        Position::Running(0) => plain("The coordinator asks both accounts to prepare and vote."),
        Position::Ready(1) => (
            "amber",
            "$30 is in doubt.",
            "Both accounts voted yes, then the coordinator crashed. They don't know its decision, \
             and may not decide alone.",
        ),
        Position::Running(1) => plain("A second coordinator tries to move $80 for the bike."),
        Position::Ready(_) => (
            "amber",
            "Alice can't spend her own money.",
            "She has $100, but $30 stays reserved while she is in doubt, so the $80 transfer \
             aborted.",
        ),
        Position::Running(_) => plain("The coordinator restarts and resends its decision."),
        Position::Ended(n_finished) if n_finished == STEPS.len() => (
            "green",
            "Resolved: Alice has $70 and Bob has $130.",
            "The coordinator had stored COMMIT before it crashed. No money was lost, but both \
             accounts had to wait: two-phase commit blocks.",
        ),
        Position::Ended(_) => {
            ("amber", "This step did not finish.", "Run the demo again in a new lab.")
        }
    }
}
