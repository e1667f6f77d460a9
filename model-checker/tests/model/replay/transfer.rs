//! Replays two-phase commit schedules in the simulator.

use super::playing::{assert_script_passes, run_script};
use super::schedules::{random_walk, search};
use crate::draw::Rng;
use model_checker::{Action, ExtraRequest, TransferBounds, TransferModel, TransferProperty};
use model_checker::{replay::Unplayable, transfer::schedule::replay};
use protocol::rules::{RuleValue, Rules};
use protocol::transaction::TwoPhaseRules;

/// The UI's default bounds.
const DEFAULT_BOUNDS: TransferBounds = TransferBounds {
    runs: 2,
    crashes: 1,
    alarms: 1,
    failures: 1,
    losses: 0,
    duplicates: 0,
    inquiries: 0,
    storage_losses: 0,
};

fn without(rule: &str) -> TwoPhaseRules {
    let mut rules = TwoPhaseRules::repaired();
    rules.set(rule, &RuleValue::Switch(false)).unwrap();
    rules
}

pub fn two_accounts(rules: TwoPhaseRules) -> TransferModel {
    TransferModel {
        rules,
        n_accounts: 2,
        votes_no: false,
        extra_request: ExtraRequest::Nothing,
        bounds: DEFAULT_BOUNDS,
    }
}

/// Finds a counterexample, checks its violations, length and state count, and replays it.
#[track_caller]
fn assert_replayable_violation(
    model: TransferModel,
    expected: &[TransferProperty],
    n_steps: usize,
    n_states: usize,
) {
    let (found, n_seen) = search(model);
    let (violated, schedule) = found.expect("a counterexample");
    let script = replay(&model, &violated, &schedule).expect("the schedule is replayable").script;
    assert_eq!((&violated[..], schedule.len(), n_seen), (expected, n_steps, n_states), "{script}");
    assert_script_passes(&script);
}

#[test]
fn step_titles_name_both_decisions_of_a_reversal() {
    let model = two_accounts(without("write_once_decision"));
    let (violated, schedule) = search(model).0.expect("a counterexample");
    let steps = replay(&model, &violated, &schedule).expect("the schedule is replayable").steps;
    let decisions: Vec<_> =
        steps.iter().filter_map(|step| step.title.split(". The coordinator ").nth(1)).collect();
    assert_eq!(decisions, ["decides ABORT", "changes ABORT to COMMIT"]);
}

#[test]
fn disabling_each_required_rule_yields_a_replayable_counterexample() {
    use TransferProperty::{Agreement, NoOrphanedReservation, Stability, Termination};
    assert_replayable_violation(
        two_accounts(without("write_once_decision")),
        &[Stability],
        6,
        1_903,
    );
    assert_replayable_violation(
        two_accounts(without("alarm_with_preparing")),
        &[Termination],
        5,
        119,
    );
    assert_replayable_violation(
        two_accounts(without("alarm_records_abort_first")),
        &[Agreement],
        7,
        2_276,
    );
    assert_replayable_violation(
        two_accounts(without("abort_tombstone")),
        &[NoOrphanedReservation],
        7,
        6_178,
    );
    assert_replayable_violation(two_accounts(TwoPhaseRules::published()), &[Termination], 5, 281);
    let bounds =
        TransferBounds { runs: 1, storage_losses: 1, inquiries: 1, ..TransferBounds::default() };
    let lost = TransferModel { bounds, ..two_accounts(without("notice_lost_log")) };
    assert_replayable_violation(lost, &[Agreement], 9, 353);
}

/// These rules make no difference to a single transfer, so each case adds an extra request.
#[test]
fn disabling_leg_and_balance_rules_yields_replayable_counterexamples() {
    let with_extra = |extra_request, rules| TransferModel { extra_request, ..two_accounts(rules) };
    let bounds = TransferBounds { runs: 1, ..TransferBounds::default() };
    let without_faults = |model: TransferModel| TransferModel { bounds, ..model };
    assert_replayable_violation(
        without_faults(with_extra(ExtraRequest::SecondTransfer, without("reserve_holds"))),
        &[TransferProperty::NoOverdraft],
        12,
        288,
    );
    assert_replayable_violation(
        without_faults(with_extra(ExtraRequest::OtherLegs, without("compare_legs"))),
        &[TransferProperty::ResultMatchesRequest],
        6,
        36,
    );
    let mut rules = without("reject_duplicate_legs");
    rules.set("compare_legs", &RuleValue::Switch(false)).unwrap();
    assert_replayable_violation(
        without_faults(with_extra(ExtraRequest::TwiceNamed, rules)),
        &[TransferProperty::MoneyConserved],
        10,
        55,
    );
    for extra in [ExtraRequest::SecondTransfer, ExtraRequest::OtherLegs, ExtraRequest::TwiceNamed] {
        assert_eq!(
            search(without_faults(with_extra(extra, TwoPhaseRules::repaired()))).0,
            None,
            "{extra:?}"
        );
    }
    // With `compare_legs` on, the participant rejects the second leg, so money is conserved.
    let one_rule_off =
        without_faults(with_extra(ExtraRequest::TwiceNamed, without("reject_duplicate_legs")));
    assert_eq!(search(one_rule_off).0, None);
}

#[test]
fn repaired_rules_have_no_counterexample() {
    assert_eq!(search(two_accounts(TwoPhaseRules::repaired())), (None, 298_310));
}

/// Replays random schedules that cover every kind of action, whether or not they violate an
/// invariant. Each object must end in the state that the model predicts.
#[test]
fn random_schedules_replay_in_the_simulator() {
    let (mut n_played, mut n_unplayable, mut problems) = (0, 0, Vec::new());
    let mut kinds = [0; 12];
    for seed in 0..400 {
        let mut rng = Rng::new(seed);
        let mut rules = TwoPhaseRules::repaired();
        for (rule, _) in TwoPhaseRules::repaired().entries() {
            if rng.chance(20) {
                rules.set(rule, &RuleValue::Switch(false)).unwrap();
            }
        }
        let bounds = TransferBounds {
            runs: 2,
            crashes: 2,
            alarms: 2,
            failures: 2,
            losses: 1,
            duplicates: 2,
            inquiries: 1,
            storage_losses: 1,
        };
        let n_accounts = 2 + rng.below(2) as u8;
        let extra_request = [
            ExtraRequest::Nothing,
            ExtraRequest::OtherLegs,
            ExtraRequest::SecondTransfer,
            ExtraRequest::TwiceNamed,
        ];
        let extra_request = extra_request[rng.below(4) as usize];
        let model =
            TransferModel { rules, n_accounts, votes_no: rng.chance(20), extra_request, bounds };
        let schedule = random_walk(&model, 16, &mut rng);
        schedule.iter().for_each(|action| kinds[kind_index(action)] += 1);
        match replay(&model, &[], &schedule) {
            Ok(replayed) => {
                n_played += 1;
                if let Err(problem) = run_script(&replayed.script) {
                    problems.push(format!("seed {seed}: {problem}\n{}", replayed.script));
                }
            }
            Err(Unplayable::BetweenTwoWrites) => n_unplayable += 1,
            Err(reason) => panic!("seed {seed}: {reason}"),
        }
    }
    let n_problems = problems.len();
    assert!(problems.is_empty(), "{n_problems} of {n_played}:\n{}", problems[0]);
    assert!(n_played > 300, "{n_played} played, {n_unplayable} not");
    assert!(kinds.iter().all(|n| *n > 0), "every kind of step: {kinds:?}");
}

fn kind_index(action: &Action) -> usize {
    match action {
        Action::Run(_) => 0,
        Action::Deliver(_) => 1,
        Action::Fail(_, false) => 2,
        Action::Fail(_, true) => 3,
        Action::Lose(_) => 4,
        Action::Duplicate(_) => 5,
        Action::FireAlarm(_) => 6,
        Action::Inquire(_) => 7,
        Action::Complete(_) => 8,
        Action::Crash(_) => 9,
        Action::LoseLog(_) => 10,
        Action::LoseAccount(_) => 11,
    }
}
