//! Two-phase commit, every schedule explored.
//!
//! Callers that come twice, calls that fail before or after they took effect, messages that
//! overtake, are lost or repeated, an alarm that rings when it likes, crashes of the
//! coordinator. With everything on nothing breaks; with one rule off:
//!
//! | off | broken | in words |
//! |---|---|---|
//! | `write_once_decision` | agreement, validity, stability, the same is told, money conserved | K1 to K3: whoever comes later decides anew |
//! | `alarm_records_abort_first` | the same | K4: the alarm aborts and leaves the decision open |
//! | `alarm_with_preparing` | nobody is stuck | K6: a crash before the decision, and nobody goes on |
//! | `abort_tombstone` | nothing held after the end | N7: the prepare comes after the abort |
//! | `typed_acks` | nothing | participants obey here; a person does not (P3) |
//! | `raise_fence` | nothing | a decision that is written once needs no fence (K15) |
//! | `atomic_phase_and_alarm` | nothing | the alarm was set with PREPARING |
//! | `notice_lost_log` | agreement, … | E4: an empty log passes for one in which nothing was ever run |
//!
//! Four rules carry safety and three are belts, as the review's own model says (§1.7). The
//! remaining four are about money, legs and asking, of which one transaction with honest
//! callers shows nothing: `replay/transfer.rs` breaks three of them with what else can be asked,
//! and `two_phase.rs` of the machines has a schedule for each.

use std::collections::BTreeSet;

use crate::checker::{explore, shortest, show};
use protocol::rules::{RuleValue, Rules};
use protocol::transaction::TwoPhaseRules;
use search::{Also, Bounds, Claim, Transfer};

/// Two callers, one crash, one alarm, one failed call, as in the review's model.
fn repaired(n_accounts: u8) -> Transfer {
    let bounds = Bounds { runs: 2, crashes: 1, rings: 1, failures: 1, ..Bounds::default() };
    Transfer {
        rules: TwoPhaseRules::repaired(),
        n_accounts,
        says_no: false,
        also: Also::Nothing,
        bounds,
    }
}

/// One caller and no failed call, to make room for other faults.
fn one_run(n_accounts: u8) -> Transfer {
    bounded(repaired(n_accounts), |bounds| Bounds { runs: 1, failures: 0, ..bounds })
}

/// For what breaks without any failed call: those only make more states of it.
fn unfailing(plan: Transfer) -> Transfer {
    bounded(plan, |bounds| Bounds { failures: 0, ..bounds })
}

fn bounded(plan: Transfer, change: impl Fn(Bounds) -> Bounds) -> Transfer {
    Transfer { bounds: change(plan.bounds), ..plan }
}

fn without(rule: &str, plan: Transfer) -> Transfer {
    let mut plan = plan;
    plan.rules.set(rule, &RuleValue::Switch(false)).expect("a rule of two-phase commit");
    plan
}

fn check_clean(plan: Transfer, impossible: &[Claim], n_states: usize) {
    let (found, n_explored) = explore(plan);
    show(&format!("clean: {n_explored} states"));
    let is_possible = |one: &Claim| !one.is_always() && !impossible.contains(one);
    let possible: BTreeSet<_> = Claim::ALL.into_iter().filter(is_possible).collect();
    assert_eq!(found, possible, "nothing may break, and all this must be possible");
    assert_eq!(n_explored, n_states, "the number of states");
}

fn check_broken(plan: Transfer, broken: &[Claim], n_states: usize) {
    let (found, n_explored) = explore(plan);
    show(&format!("broken: {n_explored} states"));
    let all: Vec<_> = found.into_iter().filter(|claim| claim.is_always()).collect();
    assert_eq!(all, broken, "what is broken");
    assert_eq!(n_explored, n_states, "the number of states");
}

fn check_schedule(plan: Transfer, claim: Claim, schedule: &str) {
    let trace = shortest(plan, claim).expect("it is broken");
    let trace = trace.join("\n");
    show(&format!("{}:\n{trace}", claim.words()));
    let expected: Vec<_> = schedule.trim().lines().map(str::trim).collect();
    assert_eq!(trace, expected.join("\n"), "the shortest schedule");
}

#[test]
fn everything_on() {
    check_clean(repaired(2), &[], 298_310);
}

#[test]
fn everything_on_and_one_says_no() {
    let plan = Transfer { says_no: true, ..repaired(2) };
    check_clean(plan, &[Claim::Commits], 224_147);
}

#[test]
fn everything_on_with_loss_and_duplicates() {
    let plan = bounded(one_run(2), |bounds| Bounds { losses: 1, duplicates: 1, ..bounds });
    check_clean(plan, &[Claim::TwoTold], 49_485);
}

#[test]
fn everything_on_with_inquiries() {
    let plan = bounded(one_run(2), |bounds| Bounds { inquiries: 1, failures: 1, ..bounds });
    check_clean(plan, &[Claim::TwoTold], 105_451);
}

/// What stood on a lost disk is lost, and nobody else ends it otherwise.
#[test]
fn everything_on_with_a_lost_disk() {
    let plan = bounded(one_run(2), |bounds| Bounds { disks: 1, inquiries: 1, ..bounds });
    let (found, n_states) = explore(plan);
    show(&format!("clean: {n_states} states"));
    assert!(found.iter().all(|claim| !claim.is_always()), "{found:?}");
}

#[test]
fn notice_lost_log_off_aborts_what_was_committed() {
    let bounds = Bounds { runs: 1, disks: 1, inquiries: 1, ..Bounds::default() };
    let plan = without("notice_lost_log", Transfer { bounds, ..repaired(2) });
    check_schedule(
        plan,
        Claim::Agreement,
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
fn everything_on_three_accounts() {
    check_clean(one_run(3), &[Claim::TwoTold], 21_905);
}

#[test]
fn everything_on_three_accounts_with_loss() {
    let plan = bounded(one_run(3), |bounds| Bounds { losses: 1, ..bounds });
    check_clean(plan, &[Claim::TwoTold], 75_081);
}

#[test]
fn everything_on_three_accounts_with_failures() {
    let plan = bounded(one_run(3), |bounds| Bounds { failures: 1, crashes: 0, ..bounds });
    check_clean(plan, &[Claim::TwoTold, Claim::InDoubt], 53_167);
}

#[test]
fn everything_on_three_accounts_two_runs() {
    let plan = bounded(one_run(3), |bounds| Bounds { runs: 2, crashes: 0, rings: 0, ..bounds });
    check_clean(plan, &[Claim::Aborts, Claim::LateVote, Claim::InDoubt], 4_222);
}

/// Agreement, validity, stability, one answer, money: what deciding twice costs.
const DECIDED_TWICE: [Claim; 5] =
    [Claim::Agreement, Claim::Validity, Claim::Stability, Claim::SameTold, Claim::MoneyConserved];

#[test]
fn write_once_decision_off_decides_twice() {
    let plan = bounded(repaired(2), |bounds| Bounds { crashes: 0, rings: 0, ..bounds });
    let plan = without("write_once_decision", plan);
    check_broken(plan, &DECIDED_TWICE, 14_793);
    check_schedule(
        plan,
        Claim::SameTold,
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
fn alarm_records_abort_first_off_splits() {
    let plan = without("alarm_records_abort_first", unfailing(repaired(2)));
    check_broken(plan, &DECIDED_TWICE, 113_485);
    check_schedule(
        plan,
        Claim::Agreement,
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
fn alarm_with_preparing_off_is_stuck() {
    let plan = without("alarm_with_preparing", repaired(2));
    check_broken(plan, &[Claim::NobodyStuck], 165_043);
    check_schedule(
        plan,
        Claim::NobodyStuck,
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
    let plan = without("abort_tombstone", repaired(2));
    check_broken(plan, &[Claim::NothingLeft], 272_101);
    check_schedule(
        plan,
        Claim::NothingLeft,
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
fn typed_acks_off_breaks_nothing_here() {
    check_broken(without("typed_acks", repaired(2)), &[], 221_818);
}

#[test]
fn raise_fence_off_breaks_nothing() {
    check_broken(without("raise_fence", repaired(2)), &[], 207_554);
}

#[test]
fn atomic_phase_and_alarm_off_breaks_nothing_more() {
    check_broken(without("atomic_phase_and_alarm", repaired(2)), &[], 908_905);
}

/// K7: without the other alarm it is this rule that keeps everybody from being stuck.
#[test]
fn neither_alarm_nor_atomic_is_stuck_after_the_decision() {
    let plan = without("atomic_phase_and_alarm", one_run(2));
    let plan = bounded(without("alarm_with_preparing", plan), |bounds| Bounds {
        crashes: 1,
        rings: 0,
        ..bounds
    });
    check_broken(plan, &[Claim::NobodyStuck], 45);
}

/// N12: with one caller and no crash the paper's code is safe under failed calls.
#[test]
fn published_is_safe_with_one_run_and_no_crash() {
    let rules = TwoPhaseRules::published();
    let plan = Transfer {
        rules,
        ..bounded(one_run(2), |bounds| Bounds { crashes: 0, rings: 0, failures: 2, ..bounds })
    };
    check_broken(plan, &[], 180);
}

#[test]
fn published_breaks_nearly_everything() {
    let rules = TwoPhaseRules::published();
    let plan = bounded(unfailing(repaired(2)), |bounds| Bounds { crashes: 0, ..bounds });
    let plan = Transfer { rules, ..plan };
    let broken = [
        Claim::Agreement,
        Claim::Validity,
        Claim::Stability,
        Claim::NothingLeft,
        Claim::SameTold,
        Claim::ToldWhatIsDecided,
        Claim::MoneyConserved,
    ];
    check_broken(plan, &broken, 101_485);
    let plan = Transfer { rules, ..one_run(2) };
    check_schedule(
        plan,
        Claim::NobodyStuck,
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
