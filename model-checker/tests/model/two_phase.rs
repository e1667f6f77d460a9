//! Model checks two-phase commit.
//!
//! Clients may retry, and calls may fail before or after they take effect. Messages may be
//! reordered, lost or duplicated. The alarm may fire at any time, and the coordinator may crash.
//! All invariants hold with every rule on. With one rule off:
//!
//! | Rule off | Violated invariants | Cause |
//! |---|---|---|
//! | `write_once_decision` | agreement, stability, consistent responses, money conserved | K1 to K3: a later request decides again |
//! | `alarm_records_abort_first` | as for `write_once_decision` | K4: the alarm sends ABORT without logging the decision |
//! | `alarm_with_preparing` | termination | K6: after a crash before the decision, nothing triggers recovery |
//! | `abort_tombstone` | no hold is left at the end | N7: PREPARE arrives after ABORT |
//! | `typed_acks` | none | Participants follow the decision in this model, but an operator may not (P3) |
//! | `raise_fence` | none | A write-once decision needs no fencing (K15) |
//! | `atomic_phase_and_alarm` | none | The alarm is already set with PREPARING |
//! | `notice_lost_log` | agreement, … | E4: a lost log looks like a transaction that never ran |
//!
//! The first four rules are required for correctness, and the next three are redundant safeguards.
//! The four rules that are not listed concern balances, legs and inquiries, and make no difference
//! to a single transaction with well-behaved clients. `replay/transfer.rs` finds violations for
//! three of them by adding extra requests, and the protocol crate's `simulation` test has a
//! schedule for each.
//!
//! K1, N7 and the other case numbers are defined in `lessons/cases.toml`. The released variants of
//! [`TransferProperty`] map to the table as follows: `NobodyStuck` is termination, `SameTold` is
//! consistent responses, and `NothingLeft` means that no hold is left. In [`TransferBounds`], `runs` counts
//! client requests, `rings` alarms, `failures` failed calls and `disks` storage losses.

use std::collections::BTreeSet;

use crate::checker::{explore, explore_with_stateright, print_on_failure, shortest_counterexample};
use model_checker::Property as _;
use model_checker::{Explorer, ExtraRequest, TransferBounds, TransferModel, TransferProperty};
use protocol::rules::{RuleValue, Rules};
use protocol::transaction::TwoPhaseRules;

/// The repaired rules with two client requests, one crash, one alarm and one failed call.
fn repaired(n_accounts: u8) -> TransferModel {
    TransferModel { n_accounts, ..TransferModel::default() }
}

/// Allows one request and no failed calls, which keeps the state space small with other faults.
fn one_run(n_accounts: u8) -> TransferModel {
    bounded(repaired(n_accounts), |bounds| TransferBounds { runs: 1, failures: 0, ..bounds })
}

/// Disables failed calls, which only add states when a violation does not need them.
fn without_failed_calls(model: TransferModel) -> TransferModel {
    bounded(model, |bounds| TransferBounds { failures: 0, ..bounds })
}

fn bounded(
    model: TransferModel,
    change: impl Fn(TransferBounds) -> TransferBounds,
) -> TransferModel {
    TransferModel { bounds: change(model.bounds), ..model }
}

fn without(rule: &str, model: TransferModel) -> TransferModel {
    let mut model = model;
    model.rules.set(rule, &RuleValue::Switch(false)).expect("a rule of two-phase commit");
    model
}

/// Asserts that all invariants hold, and that every reachability property except `unreachable` is
/// witnessed. Also checks the state count.
fn assert_safe(model: TransferModel, unreachable: &[TransferProperty], n_states: usize) {
    let (found, n_explored) = explore(model);
    print_on_failure(&format!("clean: {n_explored} states"));
    let is_reachable =
        |property: &TransferProperty| !property.is_always() && !unreachable.contains(property);
    let reachable: BTreeSet<_> =
        TransferProperty::ALL.iter().copied().filter(is_reachable).collect();
    assert_eq!(found, reachable, "only the reachability properties are found");
    assert_eq!(n_explored, n_states, "the number of states");
}

/// Asserts that exactly these invariants are violated, and checks the state count.
fn assert_violations(model: TransferModel, violated: &[TransferProperty], n_states: usize) {
    let (found, n_explored) = explore(model);
    print_on_failure(&format!("broken: {n_explored} states"));
    let actual: Vec<_> = found.into_iter().filter(|property| property.is_always()).collect();
    assert_eq!(actual, violated, "violated invariants");
    assert_eq!(n_explored, n_states, "the number of states");
}

/// Asserts that `schedule` is the shortest counterexample to `property`.
fn assert_counterexample(model: TransferModel, property: TransferProperty, schedule: &str) {
    let trace = shortest_counterexample(model, property).expect("a counterexample");
    let trace = trace.join("\n");
    print_on_failure(&format!("{}:\n{trace}", property.label()));
    let expected: Vec<_> = schedule.trim().lines().map(str::trim).collect();
    assert_eq!(trace, expected.join("\n"), "the shortest schedule");
}

#[test]
fn repaired_rules_are_safe() {
    assert_safe(repaired(2), &[], 298_310);
}

#[test]
fn repaired_rules_are_safe_with_a_no_vote() {
    let model = TransferModel { votes_no: true, ..repaired(2) };
    assert_safe(model, &[TransferProperty::Commits], 224_147);
}

#[test]
fn repaired_rules_are_safe_with_lost_and_duplicate_messages() {
    let model = bounded(one_run(2), |bounds| TransferBounds { losses: 1, duplicates: 1, ..bounds });
    assert_safe(model, &[TransferProperty::TwoResponses], 49_485);
}

#[test]
fn repaired_rules_are_safe_with_inquiries() {
    let model =
        bounded(one_run(2), |bounds| TransferBounds { inquiries: 1, failures: 1, ..bounds });
    assert_safe(model, &[TransferProperty::TwoResponses], 105_451);
}

/// The lost data is not recovered, but no other node reaches a different outcome.
#[test]
fn repaired_rules_are_safe_with_storage_loss() {
    let model =
        bounded(one_run(2), |bounds| TransferBounds { storage_losses: 1, inquiries: 1, ..bounds });
    let (found, n_states) = explore(model);
    print_on_failure(&format!("clean: {n_states} states"));
    assert!(found.iter().all(|property| !property.is_always()), "{found:?}");
}

#[test]
fn notice_lost_log_off_aborts_a_committed_transaction() {
    let bounds =
        TransferBounds { runs: 1, storage_losses: 1, inquiries: 1, ..TransferBounds::default() };
    let model = without("notice_lost_log", TransferModel { bounds, ..repaired(2) });
    assert_counterexample(
        model,
        TransferProperty::Agreement,
        "
        a client starts the transfer
        delivered: PREPARE +$10 to alice in epoch 1
        delivered: PREPARE -$10 to bob in epoch 1
        delivered: YES from alice
        delivered: YES from bob
        alice asks for the outcome
        the coordinator loses its log
        delivered: INQUIRE from alice
        delivered: STATUS abort to alice in epoch 1
    ",
    );
}

#[test]
fn repaired_rules_are_safe_with_three_participants() {
    assert_safe(one_run(3), &[TransferProperty::TwoResponses], 21_905);
}

#[test]
fn repaired_rules_are_safe_with_three_participants_and_message_loss() {
    let model = bounded(one_run(3), |bounds| TransferBounds { losses: 1, ..bounds });
    assert_safe(model, &[TransferProperty::TwoResponses], 75_081);
}

#[test]
fn repaired_rules_are_safe_with_three_participants_and_failed_calls() {
    let model = bounded(one_run(3), |bounds| TransferBounds { failures: 1, crashes: 0, ..bounds });
    assert_safe(model, &[TransferProperty::TwoResponses, TransferProperty::InDoubt], 53_167);
}

#[test]
fn repaired_rules_are_safe_with_three_participants_and_two_requests() {
    let model =
        bounded(one_run(3), |bounds| TransferBounds { runs: 2, crashes: 0, alarms: 0, ..bounds });
    assert_safe(
        model,
        &[TransferProperty::Aborts, TransferProperty::LateVote, TransferProperty::InDoubt],
        4_222,
    );
}

/// The invariants that a second decision violates.
const DECIDED_TWICE: [TransferProperty; 4] = [
    TransferProperty::Agreement,
    TransferProperty::Stability,
    TransferProperty::ConsistentResponses,
    TransferProperty::MoneyConserved,
];

#[test]
fn write_once_decision_off_decides_twice() {
    let model = bounded(repaired(2), |bounds| TransferBounds { crashes: 0, alarms: 0, ..bounds });
    let model = without("write_once_decision", model);
    assert_violations(model, &DECIDED_TWICE, 14_771);
    assert_counterexample(
        model,
        TransferProperty::ConsistentResponses,
        "
        a client starts the transfer
        a client starts the transfer
        delivered: PREPARE +$10 to alice in epoch 1
        delivered: PREPARE +$10 to alice in epoch 2
        delivered: PREPARE -$10 to bob in epoch 1
        call fails: PREPARE -$10 to bob in epoch 2
        delivered: YES from alice
        delivered: YES from alice
        delivered: YES from bob
    ",
    );
}

#[test]
fn alarm_records_abort_first_off_violates_agreement() {
    let model = without("alarm_records_abort_first", without_failed_calls(repaired(2)));
    assert_violations(model, &DECIDED_TWICE, 112_550);
    assert_counterexample(
        model,
        TransferProperty::Agreement,
        "
        a client starts the transfer
        delivered: PREPARE +$10 to alice in epoch 1
        delivered: PREPARE -$10 to bob in epoch 1
        delivered: YES from alice
        the alarm fires
        delivered: ABORT to alice in epoch 2
        delivered: YES from bob
    ",
    );
}

#[test]
fn alarm_with_preparing_off_violates_termination() {
    let model = without("alarm_with_preparing", repaired(2));
    assert_violations(model, &[TransferProperty::Termination], 165_043);
    assert_counterexample(
        model,
        TransferProperty::Termination,
        "
        a client starts the transfer
        delivered: PREPARE +$10 to alice in epoch 1
        call fails: PREPARE -$10 to bob in epoch 1
        the coordinator crashes
        delivered: YES from alice
    ",
    );
}

#[test]
fn abort_tombstone_off_leaves_a_hold() {
    let model = without("abort_tombstone", repaired(2));
    assert_violations(model, &[TransferProperty::NoOrphanedReservation], 272_101);
    assert_counterexample(
        model,
        TransferProperty::NoOrphanedReservation,
        "
        a client starts the transfer
        the alarm fires
        delivered: ABORT to alice in epoch 2
        delivered: PREPARE +$10 to alice in epoch 1
        delivered: ABORT to bob in epoch 2
        delivered: ACK abort · unknown from alice
        delivered: ACK abort · unknown from bob
    ",
    );
}

#[test]
fn typed_acks_off_is_safe_without_heuristic_decisions() {
    assert_violations(without("typed_acks", repaired(2)), &[], 221_818);
}

#[test]
fn raise_fence_off_is_safe() {
    assert_violations(without("raise_fence", repaired(2)), &[], 207_554);
}

#[test]
fn atomic_phase_and_alarm_off_is_safe() {
    assert_violations(without("atomic_phase_and_alarm", repaired(2)), &[], 908_905);
}

/// K7: without `alarm_with_preparing`, termination depends on `atomic_phase_and_alarm`.
#[test]
fn both_alarm_rules_off_violates_termination() {
    let model = without("atomic_phase_and_alarm", one_run(2));
    let model = bounded(without("alarm_with_preparing", model), |bounds| TransferBounds {
        crashes: 1,
        alarms: 0,
        ..bounds
    });
    assert_violations(model, &[TransferProperty::Termination], 45);
}

/// N12: with one request and no crash, the paper's code is safe no matter which calls fail.
#[test]
fn published_rules_are_safe_with_one_request_and_no_crash() {
    let rules = TwoPhaseRules::published();
    let model = TransferModel {
        rules,
        ..bounded(one_run(2), |bounds| TransferBounds {
            crashes: 0,
            alarms: 0,
            failures: 2,
            ..bounds
        })
    };
    assert_violations(model, &[], 180);
}

#[test]
fn published_rules_violate_most_invariants() {
    let rules = TwoPhaseRules::published();
    let model = bounded(without_failed_calls(repaired(2)), |bounds| TransferBounds {
        crashes: 0,
        ..bounds
    });
    let model = TransferModel { rules, ..model };
    let violated = [
        TransferProperty::Agreement,
        TransferProperty::Stability,
        TransferProperty::NoOrphanedReservation,
        TransferProperty::ConsistentResponses,
        TransferProperty::ResponseMatchesDecision,
        TransferProperty::MoneyConserved,
    ];
    assert_violations(model, &violated, 99_549);
    let model = TransferModel { rules, ..one_run(2) };
    assert_counterexample(
        model,
        TransferProperty::Termination,
        "
        a client starts the transfer
        delivered: PREPARE +$10 to alice in epoch 1
        delivered: PREPARE -$10 to bob in epoch 1
        delivered: YES from alice
        delivered: YES from bob
        the coordinator crashes
    ",
    );
}

#[test]
fn reusing_the_results_of_steps_changes_no_state() {
    let faults = TransferBounds { runs: 1, alarms: 1, ..TransferBounds::default() };
    for (rules, extra_request, bounds) in [
        (
            TwoPhaseRules::repaired(),
            ExtraRequest::OtherLegs,
            TransferBounds { crashes: 1, ..faults },
        ),
        (
            TwoPhaseRules::published(),
            ExtraRequest::Nothing,
            TransferBounds { failures: 1, ..faults },
        ),
        (
            TwoPhaseRules::repaired(),
            ExtraRequest::Nothing,
            TransferBounds { storage_losses: 1, inquiries: 1, ..faults },
        ),
        (
            TwoPhaseRules::repaired(),
            ExtraRequest::SecondTransfer,
            TransferBounds { alarms: 0, ..faults },
        ),
    ] {
        let model = TransferModel { rules, extra_request, bounds, ..TransferModel::default() };
        let (found, n_states) = Explorer::new(model).exhaust();
        let plain = explore_with_stateright(model, None);
        assert_eq!((found.into_iter().collect(), n_states), plain, "{model:?}");
    }
}
