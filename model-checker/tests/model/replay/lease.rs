//! Replays lease schedules in the simulator.

use super::playing::{assert_script_passes, run_script};
use super::schedules::{random_walk, search};
use crate::draw::Rng;
use model_checker::Property as _;
use model_checker::lease::model::{LeaseBounds, LeaseModel, Workload};
use model_checker::lease::schedule::replay;
use model_checker::replay::Unplayable;
use model_checker::report::{Counterexample, Report, advance, explorer};
use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules};

pub const WORKLOADS: [Workload; 9] = [
    Workload::Twins,
    Workload::Write,
    Workload::Renew,
    Workload::Queue,
    Workload::Return,
    Workload::LockDelay,
    Workload::TwoKeys,
    Workload::OwnKeys,
    Workload::ReadFirst,
];

pub fn repaired_model(workload: Workload) -> LeaseModel {
    LeaseModel {
        lease: LeaseRules::repaired(),
        fence: FenceRules::repaired(),
        workload,
        claims: true,
        bounds: LeaseBounds { ticks: 2, clock_jumps: 0, retries: 1, crashes: 0, losses: 0 },
    }
}

fn without<R: Rules>(rule: &str) -> R {
    let mut rules = R::repaired();
    rules.set(rule, &RuleValue::Switch(false)).unwrap();
    rules
}

/// Finds a counterexample, checks which invariants it violates, and replays it.
#[track_caller]
fn assert_replayable_violation(model: LeaseModel, expected: &str) {
    let (violated, schedule) = search(model).0.expect("a counterexample");
    let labels: Vec<_> = violated.iter().map(|property| property.label()).collect();
    assert_eq!(labels.join(", "), expected);
    let script = replay(&model, &violated, &schedule).expect("the schedule is replayable").script;
    assert_script_passes(&script);
}

#[test]
fn disabling_each_rule_yields_a_replayable_counterexample() {
    let lease = |rule, workload| LeaseModel { lease: without(rule), ..repaired_model(workload) };
    let fence = |rule, workload| LeaseModel { fence: without(rule), ..repaired_model(workload) };
    assert_replayable_violation(lease("renew_proves_grant", Workload::Renew), "no lost updates");
    assert_replayable_violation(
        lease("remember_requests", Workload::Write),
        "one grant per request",
    );
    assert_replayable_violation(lease("check_not_after", Workload::Queue), "no late grant");
    assert_replayable_violation(lease("fifo_queue", Workload::Return), "first come, first served");
    assert_replayable_violation(
        lease("keep_lock_delay", Workload::LockDelay),
        "lock delay respected",
    );
    assert_replayable_violation(lease("keep_token", Workload::Renew), "monotonic tokens");
    assert_replayable_violation(fence("fence_per_lease", Workload::OwnKeys), "no stale reads");
    assert_replayable_violation(fence("check_sequence", Workload::TwoKeys), "writes in sequence");
    assert_replayable_violation(fence("fence_reads", Workload::Write), "no stale reads");
    assert_replayable_violation(fence("check_version", Workload::ReadFirst), "no lost updates");
    let bounds = LeaseBounds { losses: 1, ..repaired_model(Workload::Write).bounds };
    assert_replayable_violation(
        LeaseModel { bounds, ..lease("notice_lost_storage", Workload::Write) },
        "monotonic tokens",
    );
    assert_replayable_violation(
        LeaseModel { bounds, ..fence("notice_lost_storage", Workload::Write) },
        "no stale reads",
    );
    let mut unguarded = repaired_model(Workload::Write);
    unguarded.fence.guard = Guard::None;
    assert_replayable_violation(unguarded, "no stale writes");
}

/// Returns the counterexample as the UI receives it, with labels and replay steps.
fn find_counterexample(model: LeaseModel, invariant: Option<&str>) -> Counterexample {
    let mut explorer = explorer(model, invariant);
    loop {
        match advance(&mut explorer, &model, 10_000) {
            Report::Searching(_) => {}
            Report::Broken(counterexample) => return counterexample,
            report => panic!("{report:?}"),
        }
    }
}

#[test]
fn search_can_target_one_invariant() {
    let published = LeaseModel {
        lease: LeaseRules::published(),
        fence: FenceRules { atomic_write: true, ..FenceRules::published() },
        claims: false,
        ..repaired_model(Workload::Write)
    };
    let first = find_counterexample(published, None);
    assert_eq!(first.violated, ["one grant per request"]);
    assert_eq!(first.steps, ["A requests the lease", "Retry: A requests the lease"]);
    let lost = find_counterexample(published, Some("no lost updates"));
    assert_eq!(lost.violated, ["no lost updates"]);
    assert_eq!(
        find_counterexample(published, Some("no lost update")),
        lost,
        "the stable name also works"
    );
    for counterexample in [first, lost] {
        let replay = counterexample.replay.expect("the schedule is replayable");
        let titles: Vec<_> = replay.steps.into_iter().map(|step| step.title).collect();
        assert_eq!(titles, counterexample.steps);
        assert_script_passes(&replay.script);
    }
}

/// A replay turns the fence off to store its opening balance.
#[test]
fn setup_can_return_to_the_preset() {
    assert_script_passes(
        "clients A\nresource ledger\nrules ledger repaired guard=none\nrules ledger repaired\n\
         step one \"A writes\"\nA write ledger balance=1 token=none\n-> not_claimed",
    );
}

/// Replays random schedules. Each object must end in the state that the model predicts.
#[test]
fn random_schedules_replay_in_the_simulator() {
    let (mut n_played, mut problems) = (0, Vec::new());
    for seed in 0..400 {
        let mut rng = Rng::new(seed);
        let mut model = repaired_model(WORKLOADS[rng.below(9) as usize]);
        for (rule, value) in model.lease.entries() {
            if value == RuleValue::Switch(true) && rng.chance(15) {
                model.lease.set(rule, &RuleValue::Switch(false)).unwrap();
            }
        }
        for (rule, value) in model.fence.entries() {
            if value == RuleValue::Switch(true) && rule != "token_in_file" && rng.chance(15) {
                model.fence.set(rule, &RuleValue::Switch(false)).unwrap();
            }
        }
        model.bounds = LeaseBounds { ticks: 3, clock_jumps: 1, retries: 2, crashes: 1, losses: 1 };
        let schedule = random_walk(&model, 24, &mut rng);
        match replay(&model, &[], &schedule) {
            Ok(replayed) => {
                n_played += 1;
                if let Err(problem) = run_script(&replayed.script) {
                    problems.push(format!("seed {seed}: {problem}\n{}", replayed.script));
                }
            }
            Err(Unplayable::BetweenTwoWrites) => {}
            Err(reason) => panic!("seed {seed}: {reason}"),
        }
    }
    let n_problems = problems.len();
    assert!(problems.is_empty(), "{n_problems} of {n_played}:\n{}", problems[0]);
    assert!(n_played > 250, "{n_played} played");
}
