//! Why a participant in doubt must wait: two simulated runs that Alice cannot tell apart, and what
//! her guess does to each.

use std::slice;

use lessons::lesson::StepFocus;
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::Decision;
use script::{Script, parse};

use crate::engine::simulation::{START_MS, Simulation};
use crate::playback::{Money, Playback, Snapshot, Tone};
use crate::wording::dollars;

const SCRIPT: &str = include_str!("two_runs.txt");
/// The participant who guesses.
pub const GUESSER: &str = "alice";

pub struct Run {
    pub title: String,
    pub log: Playback,
    pub snapshot: Snapshot,
    /// What has become of the money.
    pub result: (Tone, String),
}

/// Both runs. If Alice makes a guess, the coordinator then restarts and tells Bob its decision.
pub fn runs(guess: Option<Decision>) -> Vec<Run> {
    // Our accounts never decide alone, so a client sends the guess as a heuristic decision.
    let line = guess.map(|it| {
        format!(
            "App resolve {GUESSER} tx-1={} reason=guess\nrestart tx-1\ndeliver tx-1 * to=bob",
            it.as_str()
        )
    });
    let script = parse(&format!("{SCRIPT}{}", line.unwrap_or_default())).expect("a valid script");
    let run = |variant: &str, title: &str| {
        let events = events_of_objects(&script, variant);
        let mut log = Playback::for_script(&script, variant);
        events.iter().for_each(|event| log.push(event.clone()));
        let snapshot = stage(&log, StepFocus::from_log(variant, &events).remove(0));
        let money = snapshot.money().expect("two accounts");
        let total = dollars(money.total());
        let result = match damage(&money) {
            _ if guess.is_none() => (Tone::Warning, "Alice is in doubt".to_owned()),
            None => (Tone::Protection, format!("Total {total}: a lucky guess")),
            Some(damage) => (Tone::Harm, format!("Total {total}: {damage}")),
        };
        Run { title: title.to_owned(), log, snapshot, result }
    };
    script.variants.iter().map(|variant| run(&variant.id, &variant.title)).collect()
}

/// Both runs before any guess, each with the guess that would break it.
pub fn dilemma() -> Vec<Run> {
    let mut both = runs(None);
    for guess in [Decision::Abort, Decision::Commit] {
        for (run, guessed) in both.iter_mut().zip(runs(Some(guess))) {
            if let Some(damage) = guessed.snapshot.money().as_ref().and_then(damage) {
                run.result = (Tone::Harm, format!("If she {guess}s: {damage}"));
            }
        }
    }
    both
}

fn damage(money: &Money) -> Option<String> {
    let gap = dollars(money.surplus().abs());
    match money.surplus() {
        0 => None,
        1.. => Some(format!("{gap} from nowhere")),
        _ => Some(format!("{gap} vanishes")),
    }
}

/// The run without its client, whose requests then appear as each object's own acts.
fn events_of_objects(script: &Script, variant: &str) -> Vec<TraceEvent> {
    let mut simulation = Simulation::of_variant(script.clone(), variant.to_owned(), START_MS);
    simulation.run_to_end().expect("the script runs");
    let (sent, mut events): (Vec<_>, Vec<_>) =
        simulation.events().into_iter().partition(|event| event.node.is_client());
    let is_request = |it: &&TraceEvent| matches!(it.kind, TraceKind::RequestSent { .. });
    for event in &mut events {
        if sent.iter().filter(is_request).any(|request| request.request == event.request) {
            event.request = None;
        }
    }
    // The timeout's own row would move the rest of Alice's column in one of the runs.
    events
        .retain(|it| it.node.name() == GUESSER || !matches!(it.kind, TraceKind::AlarmFired { .. }));
    events
}

fn stage(log: &Playback, mut step: StepFocus) -> Snapshot {
    (step.starts_scenario, step.hides_epochs, step.hides_timers) = (true, true, true);
    step.label_row("tx-1", "preparing_recorded", "begins");
    // The derived label would reach into Alice's column on a phone.
    step.label_row("tx-1", "commit", "COMMIT");
    step.label_row(GUESSER, "hold_aborted", "guesses ABORT");
    step.label_row(GUESSER, "hold_committed", "guesses COMMIT");
    let mut snapshot = log.snapshot_at(log.len());
    log.stage(&mut snapshot, Some(&step.step), slice::from_ref(&step));
    log.reword(&mut snapshot, slice::from_ref(&step));
    snapshot.emphasis.is_paced = true;
    snapshot
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagram::layout::grid::tests::all_rows;

    #[test]
    fn alice_sees_and_stores_the_same_in_both_runs() {
        let seen = |run: &Run| {
            let own = run.log.events().filter(|event| event.node.name() == GUESSER);
            own.map(|event| event.kind.clone()).collect::<Vec<_>>()
        };
        let runs = runs(None);
        assert!(seen(&runs[0]).iter().any(|event| event.tag() == "message_failed"));
        assert_eq!(seen(&runs[0]), seen(&runs[1]));
    }

    #[test]
    fn both_runs_have_the_same_number_of_rows_so_that_hers_line_up() {
        let n_rows = |run: &Run| all_rows(&run.log, &run.snapshot).len();
        let runs = runs(None);
        assert_eq!(n_rows(&runs[0]), n_rows(&runs[1]));
    }

    #[test]
    fn each_guess_breaks_one_run() {
        let results =
            |guess| runs(Some(guess)).into_iter().map(|it| it.result.1).collect::<Vec<_>>();
        let lucky = "Total $200: a lucky guess";
        assert_eq!(results(Decision::Abort), ["Total $230: $30 from nowhere", lucky]);
        assert_eq!(results(Decision::Commit), [lucky, "Total $170: $30 vanishes"]);
        let stated: Vec<_> = dilemma().into_iter().map(|it| it.result.1).collect();
        assert_eq!(stated, ["If she aborts: $30 from nowhere", "If she commits: $30 vanishes"]);
    }
}
