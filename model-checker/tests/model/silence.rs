//! Three-phase commit and Paxos Commit, every schedule explored.
//!
//! Two accounts have said yes, and their coordinator is gone or late.
//!
//! | | what the others need | without it |
//! |---|---|---|
//! | three-phase commit | every message arrives before an alarm rings | one commits what another aborts |
//! | Paxos Commit | two of three acceptors | it waits, and nothing breaks |
//! | its `keep_promise` | | a late vote undoes what a later ballot has decided |

use std::collections::BTreeSet;

use crate::checker::{explore, shortest, show};
use search::Claim;
use search::nonblocking::{Protocol, Silence, Times};

/// Nothing that is too late, and both may go on alone.
fn three_phase(times: Times) -> Silence {
    let times = Times { alone: 2, ..times };
    Silence {
        protocol: Protocol::ThreePhase,
        keep_promise: true,
        notice_lost_storage: true,
        is_timely: true,
        times,
    }
}

/// Any message may be late, and one of the two may go on alone.
fn paxos() -> Silence {
    let times = Times { alone: 1, ..Times::default() };
    Silence {
        protocol: Protocol::Paxos,
        keep_promise: true,
        notice_lost_storage: true,
        is_timely: false,
        times,
    }
}

/// Everything found over all states.
fn verdict(plan: Silence) -> (Vec<Claim>, BTreeSet<Claim>, usize) {
    let (found, n_states) = explore(plan);
    show(&format!("{n_states} states"));
    let (broken, shown): (BTreeSet<_>, _) = found.into_iter().partition(|claim| claim.is_always());
    (broken.into_iter().collect(), shown, n_states)
}

#[test]
fn three_phase_commit_ends_without_its_coordinator() {
    let plan = three_phase(Times { crashes: 1, account_crashes: 1, ..Times::default() });
    let possible = BTreeSet::from([Claim::Commits, Claim::Aborts, Claim::InDoubt]);
    assert_eq!(verdict(plan), (vec![], possible, 12_864));
}

#[test]
fn one_lost_message_splits_three_phase_commit() {
    let plan = three_phase(Times { crashes: 1, losses: 1, ..Times::default() });
    let schedule = shortest(plan, Claim::MoneyConserved).expect("it is broken");
    assert_eq!(
        schedule,
        &[
            "a client starts the transfer",
            "delivered: PREPARE -$10 from t to alice",
            "delivered: PREPARE +$10 from t to bob",
            "delivered: YES from alice to t",
            "delivered: YES from bob to t",
            "delivered: PRECOMMIT from t to alice",
            "the coordinator crashes",
            "alice's alarm fires",
            "delivered: STATE? from alice to bob",
            "delivered: STATE prepared from bob to alice",
            "alice's alarm fires",
            "bob's alarm fires",
            "lost: STATE? from bob to alice",
            "bob's alarm fires",
        ]
    );
}

#[test]
fn one_late_message_splits_three_phase_commit() {
    let plan = Silence { is_timely: false, ..three_phase(Times::default()) };
    let schedule = shortest(plan, Claim::MoneyConserved).expect("it is broken");
    assert_eq!(
        schedule,
        &[
            "a client starts the transfer",
            "delivered: PREPARE -$10 from t to alice",
            "delivered: PREPARE +$10 from t to bob",
            "delivered: YES from alice to t",
            "delivered: YES from bob to t",
            "delivered: PRECOMMIT from t to alice",
            "alice's alarm fires",
            "alice's alarm fires",
            "bob's alarm fires",
            "bob's alarm fires",
        ]
    );
}

#[test]
fn paxos_commit_holds_however_late_a_message_is() {
    // Who goes on alone and aborts leaves the other in doubt, until its own alarm rings.
    assert_eq!(verdict(paxos()), (vec![], BTreeSet::from([Claim::Commits]), 300_630));
}

/// One of three may lose its disk, as one may be gone.
#[test]
fn an_acceptor_without_its_disk_breaks_nothing() {
    let times = Times { alone: 1, disks: 1, ..Times::default() };
    let (broken, ..) = verdict(Silence { times, is_timely: true, ..paxos() });
    assert_eq!(broken, []);
}

#[test]
fn an_account_without_its_disk_splits_nothing() {
    let plan = three_phase(Times { crashes: 1, disks: 1, ..Times::default() });
    let (broken, ..) = verdict(plan);
    assert_eq!(broken, []);
}

#[test]
fn an_acceptor_that_forgets_its_promise_splits_paxos_commit() {
    let schedule = shortest(Silence { keep_promise: false, ..paxos() }, Claim::Agreement);
    assert_eq!(
        schedule.expect("it is broken"),
        &[
            "a client starts the transfer",
            "delivered: PREPARE -$10 from t to alice",
            "delivered: PREPARE +$10 from t to bob",
            "delivered: ACCEPT alice yes from alice to north",
            "delivered: ACCEPT alice yes from alice to south",
            "delivered: ACCEPT bob yes from bob to north",
            "alice's alarm fires",
            "alice's alarm fires",
            "delivered: BALLOT 18 from alice to south",
            "delivered: BALLOT 18 from alice to west",
            "delivered: ACCEPT alice yes, bob no · ballot 18 from alice to north",
            "delivered: ACCEPT alice yes, bob no · ballot 18 from alice to south",
            "delivered: ACCEPT bob yes from bob to south",
        ]
    );
}
