//! Replays three-phase commit and Paxos Commit schedules in the simulator.

use super::playing::{assert_script_passes, run_script};
use super::schedules::{random_walk, search};
use crate::draw::Rng;
use model_checker::Property as _;
use model_checker::nonblocking::schedule::replay;
use model_checker::nonblocking::{NonblockingBounds, NonblockingModel, Protocol};

const DEFAULT_BOUNDS: NonblockingBounds = NonblockingBounds {
    crashes: 1,
    alarms: 0,
    timeouts: 2,
    account_crashes: 0,
    losses: 0,
    storage_losses: 0,
};

pub fn repaired_model(protocol: Protocol) -> NonblockingModel {
    NonblockingModel {
        protocol,
        keep_promise: true,
        notice_lost_storage: true,
        is_timely: true,
        bounds: DEFAULT_BOUNDS,
    }
}

/// Finds a counterexample, checks which invariants it violates, and replays it.
#[track_caller]
fn assert_replayable_violation(model: NonblockingModel, expected: &str) {
    let (violated, schedule) = search(model).0.expect("a counterexample");
    let labels: Vec<_> = violated.iter().map(|property| property.label()).collect();
    assert_eq!(labels.join(", "), expected);
    let script = replay(&model, &violated, &schedule).expect("the schedule is replayable").script;
    assert_script_passes(&script);
}

#[test]
fn counterexamples_replay_in_the_simulator() {
    let three_phase = repaired_model(Protocol::ThreePhase);
    assert_replayable_violation(
        NonblockingModel { is_timely: false, ..three_phase },
        "agreement, money conserved",
    );
    let bounds = NonblockingBounds { losses: 1, ..DEFAULT_BOUNDS };
    assert_replayable_violation(
        NonblockingModel { bounds, ..three_phase },
        "agreement, money conserved",
    );
    let bounds = NonblockingBounds { crashes: 0, timeouts: 1, ..DEFAULT_BOUNDS };
    let paxos = NonblockingModel {
        keep_promise: false,
        is_timely: false,
        bounds,
        ..repaired_model(Protocol::Paxos)
    };
    assert_replayable_violation(paxos, "agreement");
    let bounds = NonblockingBounds { storage_losses: 1, ..bounds };
    let forgetful =
        NonblockingModel { keep_promise: true, notice_lost_storage: false, bounds, ..paxos };
    assert_replayable_violation(forgetful, "agreement");
}

/// Replays random schedules. Each object must end in the state that the model predicts.
#[test]
fn random_schedules_replay_in_the_simulator() {
    let mut problems = Vec::new();
    for seed in 0..400 {
        let mut rng = Rng::new(seed);
        let protocol = if rng.chance(50) { Protocol::Paxos } else { Protocol::ThreePhase };
        let bounds = NonblockingBounds {
            crashes: 2,
            alarms: 2,
            timeouts: 2,
            account_crashes: 2,
            losses: 2,
            storage_losses: 2,
        };
        let keep_promise = !rng.chance(30);
        let (notice_lost_storage, is_timely) = (!rng.chance(30), rng.chance(30));
        let model =
            NonblockingModel { protocol, keep_promise, notice_lost_storage, is_timely, bounds };
        let replayed = replay(&model, &[], &random_walk(&model, 30, &mut rng))
            .expect("the schedule is replayable");
        if let Err(problem) = run_script(&replayed.script) {
            problems.push(format!("seed {seed}: {problem}\n{}", replayed.script));
        }
    }
    let n_problems = problems.len();
    assert!(problems.is_empty(), "{n_problems} of 400:\n{}", problems[0]);
}
