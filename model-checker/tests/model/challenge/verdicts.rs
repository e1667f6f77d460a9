//! The model checker's results for each challenge and each fix.

use model_checker::challenge::{Attempt, FixVerdict, SLUGS, fixes, verdict};
use protocol::trace::TraceKind;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};
use std::rc::Rc;

use super::support::{attempt, shortest_win, simulate};

/// Each challenge's fewest moves, and the only fix that holds.
pub const EXPECTED: [(&str, usize, &str); 10] = [
    ("lose-an-update", 6, "fence"),
    ("get-past-the-fence", 7, "claim"),
    ("renew-your-way-in", 9, "prove-grant"),
    ("reuse-a-token", 10, "keep-counter"),
    ("charge-twice", 12, "same-key"),
    ("freeze-the-money", 5, "wait"),
    ("overdraw-alice", 6, "reserve"),
    ("strand-a-reservation", 5, "tombstone"),
    ("decide-twice", 7, "write-once"),
    ("print-money", 7, "epochs"),
];

/// Keeps a search far below a second in the browser.
const STATES_MAX: usize = 5_000;

#[test]
fn each_shortest_win_has_the_expected_length_and_runs_in_the_simulator() {
    assert_eq!(EXPECTED.map(|(slug, ..)| slug), SLUGS);
    for (slug, fewest_moves, _) in EXPECTED {
        assert_eq!(attempt(slug, None, &[]).advice().fewest_moves, Some(fewest_moves), "{slug}");
        let view = attempt(slug, None, &shortest_win(slug)).view();
        assert!(view.is_won && view.choices.is_empty(), "{slug}");
        assert_eq!(view.replay.steps.last().unwrap().id, "damage", "{slug}");
        simulate(&view);
    }
}

#[test]
fn one_fix_holds_and_the_others_have_counterexamples_that_run() {
    for (slug, _, right_fix) in EXPECTED {
        assert!(fixes(slug).unwrap().contains(&right_fix), "{slug}");
        for fix in fixes(slug).unwrap() {
            match verdict(slug, fix).unwrap() {
                FixVerdict::Holds { n_states, .. } if fix == right_fix => {
                    assert!((20..STATES_MAX).contains(&n_states), "{slug}: {n_states} states");
                }
                FixVerdict::Broken { moves, violation } if fix != right_fix => {
                    let view = attempt(slug, Some(fix), &moves).view();
                    assert!(view.is_won, "{slug} {fix}");
                    assert_eq!(view.replay.steps.last().unwrap().description, violation);
                    simulate(&view);
                }
                unexpected => panic!("{slug} {fix}: {unexpected:?}"),
            }
        }
    }
}

#[test]
fn the_shortest_attack_fails_on_the_right_fix() {
    for (slug, _, right_fix) in EXPECTED {
        let adapted = Attempt::adapted(slug, right_fix, &shortest_win(slug)).unwrap();
        let (view, advice) = (adapted.view(), adapted.advice());
        assert!(!view.is_won && view.moves.len() > 3, "{slug}: {:?}", view.moves);
        assert_eq!((advice.fewest_moves, advice.win, advice.last_winnable), (None, None, None));
        simulate(&view);
    }
}

/// A fix that rejected every request would also hold.
#[test]
fn the_right_fix_completes_its_work_without_faults() {
    for (slug, _, right_fix) in EXPECTED {
        let mut view = attempt(slug, Some(right_fix), &[]).view();
        let is_fault = |id: &str| id == "retry" || id.starts_with("timeout");
        while let Some(next) = (view.choices.iter())
            .find(|choice| choice.is_enabled && choice.actor.is_some() && !is_fault(&choice.id))
        {
            let moves = [view.moves.clone(), vec![next.id.clone()]].concat();
            view = attempt(slug, Some(right_fix), &moves).view();
        }
        let script = script::parse(&view.replay.script).unwrap();
        let driver = Rc::new(SimDriver::new(0, script.preset("")));
        block_on(Runner::new(script, "", Rc::clone(&driver)).run_to_end()).unwrap();
        let is_work = |kind: &TraceKind| {
            matches!(kind, TraceKind::WriteApplied { token, .. } if token.get() > 0)
                || matches!(kind, TraceKind::HoldCommitted { .. })
        };
        let n_done = driver.world().log().iter().filter(|event| is_work(&event.kind)).count();
        let code = view.actors.iter().flat_map(|actor| &actor.code);
        let n_writes = code.filter(|line| line.text.contains("ledger.write")).count();
        let n_expected = match slug {
            // Alice receives $80 and pays $60, which leaves too little for the last transfer.
            "overdraw-alice" => 4,
            _ if n_writes > 0 => n_writes,
            _ => 2,
        };
        assert_eq!(n_done, n_expected, "{slug}");
    }
}

#[test]
fn every_update_lands_once_the_clients_of_a_stopped_attack_have_finished() {
    for ((slug, _, right_fix), balance) in EXPECTED.into_iter().zip([115, 115, 115, 115, 90]) {
        let adapted = Attempt::adapted(slug, right_fix, &shortest_win(slug)).unwrap();
        let stopped = &adapted.view().moves[..=adapted.stopped_at().unwrap()];
        let view = attempt(slug, Some(right_fix), stopped).completed_view();
        let caption = &view.replay.steps.last().unwrap().description;
        assert!(caption.ends_with(&format!("balance is ${balance}.")), "{slug}: {caption}");
        simulate(&view);
    }
}

#[test]
fn only_the_fixed_participant_asks_its_crashed_coordinator() {
    let (slug, win) = ("freeze-the-money", shortest_win("freeze-the-money"));
    let asks = |view| simulate(&view).iter().any(|event| event.kind.tag() == "message_failed");
    assert!(!asks(attempt(slug, None, &win).view()));
    assert!(asks(attempt(slug, Some("wait"), &win).completed_view()));
}
