//! The replay of a counterexample shows its violation: the event log's checkers report the same
//! invariant as the model.

use std::assert_matches;
use std::collections::{HashSet, VecDeque};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use model_checker::lease::model::{LeaseBounds, LeaseModel, Workload};
use model_checker::lease::property::LeaseProperty;
use model_checker::model::properties_in;
use model_checker::nonblocking::{NonblockingBounds, NonblockingModel, Protocol};
use model_checker::replay::Unplayable;
use model_checker::report::{Replayable, Report, advance, explorer};
use model_checker::{ExtraRequest, Model, Property as _, TransferBounds, TransferModel};
use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules};
use protocol::transaction::TwoPhaseRules;

use super::playing::run_script;
use super::schedules::random_walk;
use super::transfer::two_accounts;
use super::{lease, nonblocking};
use crate::draw::Rng;

/// Enough for the longest of the shortest counterexamples, except in Paxos Commit.
const STATES_PER_MODEL: usize = 60_000;

fn violated_in<M: Model>(state: &M::State) -> Vec<M::Property> {
    properties_in(M::property_bits(state)).filter(|it: &M::Property| it.is_always()).collect()
}

/// The shortest counterexample to each invariant, in the order in which a search finds them.
fn counterexamples<M: Model<Action: Clone>>(model: &M) -> Vec<(M::Property, Vec<M::Action>)> {
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    let mut seen = HashSet::new();
    let mut queue = VecDeque::from([(model.start(), None)]);
    // Each action taken, with the position of the one before it.
    let mut steps: Vec<(Option<usize>, M::Action)> = Vec::new();
    let mut found: Vec<(M::Property, Vec<M::Action>)> = Vec::new();
    while let Some((state, last)) = queue.pop_front().filter(|_| seen.len() < STATES_PER_MODEL) {
        for action in model.actions(&state) {
            let next = model.next(&state, &action);
            let Some(next) = next.filter(|next| seen.insert(hasher.hash_one(next))) else {
                continue;
            };
            let own = Some(steps.len());
            steps.push((last, action));
            for property in violated_in::<M>(&next) {
                if found.iter().all(|(other, _)| *other != property) {
                    let path: Vec<_> = std::iter::successors(own, |at| steps[*at].0).collect();
                    found.push((
                        property,
                        path.iter().rev().map(|at| steps[*at].1.clone()).collect(),
                    ));
                }
            }
            queue.push_back((next, own));
        }
    }
    found
}

/// Replays a violation. Returns `false` if no script can express its schedule.
fn check<M: Replayable>(
    model: &M,
    property: M::Property,
    schedule: &[M::Action],
    problems: &mut Vec<String>,
) -> bool {
    let script = match model.replay(&[property], schedule) {
        Ok(replay) => replay.script,
        Err(Unplayable::BetweenTwoWrites) => return false,
        Err(reason) => panic!("{reason}"),
    };
    let result = match property.invariant() {
        Some(invariant) => {
            assert!(script.ends_with(&format!("expect broken {}\n", invariant.keyword())));
            run_script(&script)
        }
        None => Err("no checker reads it from the log".to_owned()),
    };
    problems.extend(result.err().map(|error| format!("{}: {error}\n{script}", property.label())));
    true
}

#[track_caller]
fn assert_none(mut problems: Vec<String>) {
    problems.sort_by_key(String::len);
    let summaries: Vec<_> = problems.iter().filter_map(|it| it.lines().next()).collect();
    assert!(problems.is_empty(), "{}\n\n{}", summaries.join("\n"), problems[0]);
}

/// Replays every model's counterexamples, of which the first must be replayable. Returns the names
/// of the models that have none.
fn check_all<M: Replayable<Action: Clone>>(
    models: impl IntoIterator<Item = (&'static str, M)>,
) -> Vec<&'static str> {
    let (mut problems, mut safe) = (Vec::new(), Vec::new());
    for (name, model) in models {
        let found = counterexamples(&model);
        safe.extend(found.is_empty().then_some(name));
        for (nth, (property, schedule)) in found.into_iter().enumerate() {
            let is_replayed = check(&model, property, &schedule, &mut problems);
            assert!(is_replayed || nth > 0, "{name}: {}", property.label());
        }
    }
    assert_none(problems);
    safe
}

/// Each switch, with the repaired rules that lack it.
fn without_each<R: Rules>() -> impl Iterator<Item = (&'static str, R)> {
    R::repaired().entries().into_iter().filter_map(|(rule, _)| {
        let mut rules = R::repaired();
        rules.set(rule, &RuleValue::Switch(false)).ok().map(|()| (rule, rules))
    })
}

fn exercising(rule: &'static str, mut model: LeaseModel) -> (&'static str, LeaseModel) {
    model.exercise(rule);
    (rule, model)
}

#[test]
fn each_lease_rule_replays_its_violations() {
    let base = lease::repaired_model(Workload::Write);
    let models = without_each().map(|(rule, lease)| exercising(rule, LeaseModel { lease, ..base }));
    assert_eq!(check_all(models), [""; 0]);
}

#[test]
fn each_resource_rule_replays_its_violations() {
    let base = lease::repaired_model(Workload::Write);
    let models = without_each().map(|(rule, fence)| exercising(rule, LeaseModel { fence, ..base }));
    let guards = [Guard::None, Guard::Strict].map(|guard| {
        let fence = FenceRules { guard, ..base.fence };
        (guard.as_str(), LeaseModel { fence, claims: false, ..base })
    });
    let (lease, fence) = (LeaseRules::published(), FenceRules::published());
    let paper = ("paper", LeaseModel { lease, fence, claims: false, ..base });
    // The model has no bucket.
    assert_eq!(check_all(models.chain(guards).chain([paper])), ["token_in_file"]);
}

#[test]
fn each_2pc_rule_replays_its_violations() {
    let models = without_each().map(|(rule, rules)| {
        let mut model = two_accounts(rules);
        model.exercise(rule);
        // These need no fault but the one that they add, and the others hide it from a short search.
        if ["reserve_holds", "notice_lost_log"].contains(&rule) {
            let bounds =
                TransferBounds { runs: 1, crashes: 0, alarms: 0, failures: 0, ..model.bounds };
            model.bounds = bounds;
        }
        (rule, model)
    });
    let paper = ("paper", two_accounts(TwoPhaseRules::published()));
    let mut safe = check_all(models.chain([paper]));
    safe.sort_unstable();
    let expected = [
        "ask_coordinator",
        "atomic_phase_and_alarm",
        "fence_leases",
        "notice_lost_storage",
        "raise_fence",
        "reject_duplicate_legs",
        "typed_acks",
    ];
    assert_eq!(safe, expected);
}

/// Paxos Commit without `notice_lost_storage` needs a longer search, which `nonblocking.rs` has.
#[test]
fn each_nonblocking_rule_replays_its_violations() {
    let three_phase = nonblocking::repaired_model(Protocol::ThreePhase);
    let bounds = NonblockingBounds { crashes: 0, timeouts: 1, ..three_phase.bounds };
    let paxos =
        NonblockingModel { protocol: Protocol::Paxos, is_timely: false, bounds, ..three_phase };
    let forgetful = |model: NonblockingModel| NonblockingModel {
        notice_lost_storage: false,
        bounds: NonblockingBounds { storage_losses: 1, ..model.bounds },
        ..model
    };
    let models = [
        ("3PC with late messages", NonblockingModel { is_timely: false, ..three_phase }),
        ("3PC without notice_lost_storage", forgetful(three_phase)),
        ("keep_promise", NonblockingModel { keep_promise: false, ..paxos }),
    ];
    assert_eq!(check_all(models), [""; 0]);
}

#[test]
fn search_without_reject_duplicate_legs_finishes() {
    let rules = TwoPhaseRules { reject_duplicate_legs: false, ..TwoPhaseRules::repaired() };
    let mut model = two_accounts(rules);
    model.exercise("reject_duplicate_legs");
    let report = advance(&mut explorer(model, None), &model, 1_000_000);
    assert_matches!(report, Report::Clean(_));
}

fn random_rules<R: Rules>(rng: &mut Rng) -> R {
    let mut rules = R::repaired();
    for (rule, _) in without_each::<R>() {
        rules.set(rule, &RuleValue::Switch(!rng.chance(35))).unwrap();
    }
    rules
}

/// Replays random schedules up to the first violation of each invariant, to cover combinations of rules and faults.
fn check_random<M: Replayable>(n_steps: usize, model: impl Fn(&mut Rng) -> M) {
    let (mut problems, mut n_replayed) = (Vec::new(), 0);
    for seed in 0..600 {
        let mut rng = Rng::new(seed);
        let model = model(&mut rng);
        let schedule = random_walk(&model, n_steps, &mut rng);
        let (mut state, mut known) = (model.start(), Vec::new());
        for (nth, action) in schedule.iter().enumerate() {
            state = model.next(&state, action).unwrap();
            for property in violated_in::<M>(&state) {
                if !known.contains(&property) {
                    known.push(property);
                    n_replayed +=
                        usize::from(check(&model, property, &schedule[..=nth], &mut problems));
                }
            }
        }
    }
    assert_none(problems);
    assert!(n_replayed >= 20, "{n_replayed} replayed");
}

#[test]
fn random_lease_violations_replay() {
    check_random(50, |rng| LeaseModel {
        lease: random_rules(rng),
        fence: random_rules(rng),
        workload: lease::WORKLOADS[rng.below(9) as usize],
        claims: rng.chance(70),
        bounds: LeaseBounds {
            ticks: 3,
            clock_jumps: rng.below(2) as u8,
            retries: rng.below(3) as u8,
            crashes: 1,
            losses: u8::from(rng.chance(25)),
        },
    });
}

#[test]
fn random_2pc_violations_replay() {
    use ExtraRequest::{Nothing, OtherLegs, SecondTransfer, TwiceNamed};
    check_random(30, |rng| TransferModel {
        extra_request: [Nothing, OtherLegs, SecondTransfer, TwiceNamed][rng.below(4) as usize],
        bounds: TransferBounds {
            runs: 2,
            crashes: rng.below(2) as u8,
            alarms: 1,
            failures: rng.below(2) as u8,
            losses: rng.below(2) as u8,
            duplicates: rng.below(2) as u8,
            inquiries: 1,
            storage_losses: u8::from(rng.chance(25)),
        },
        ..two_accounts(random_rules(rng))
    });
}

/// The converse: the checkers report nothing on a schedule that the model finds safe.
#[test]
fn safe_lease_schedules_violate_nothing_in_the_log() {
    let invariants = LeaseProperty::ALL.iter().filter_map(|property| property.invariant());
    let assertions: String =
        invariants.map(|it| format!("expect holds {}\n", it.keyword())).collect();
    let (mut problems, mut n_replayed) = (Vec::new(), 0);
    for seed in 0..300 {
        let mut rng = Rng::new(seed);
        let mut model = lease::repaired_model(lease::WORKLOADS[rng.below(9) as usize]);
        model.bounds = LeaseBounds { ticks: 3, clock_jumps: 1, retries: 2, ..model.bounds };
        let script = model.replay(&[], &random_walk(&model, 50, &mut rng)).unwrap().script;
        // Without an applied write, some invariants are not checked.
        if script.contains("expect ledger.") {
            n_replayed += 1;
            let result = run_script(&(script.clone() + &assertions));
            problems.extend(result.err().map(|error| format!("{error}\n{script}")));
        }
    }
    assert_none(problems);
    assert!(n_replayed >= 50, "{n_replayed} replayed");
}
