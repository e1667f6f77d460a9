//! Model checks three-phase commit and Paxos Commit.
//!
//! Two participants vote yes, and their coordinator crashes or is slow.
//!
//! | Protocol | Requirement | If it is not met |
//! |---|---|---|
//! | Three-phase commit | Every message arrives before an alarm fires | One participant commits and the other aborts |
//! | Paxos Commit | Two of three acceptors are available | The protocol blocks but stays safe |
//! | Paxos Commit | `keep_promise` is on | A late vote overturns the decision of a higher ballot |

use std::collections::BTreeSet;

use crate::checker::{explore, print_on_failure, shortest_counterexample};
use model_checker::Property as _;
use model_checker::TransferProperty;
use model_checker::nonblocking::{NonblockingBounds, NonblockingModel, Protocol};

/// No message is late, and both participants may run the termination protocol.
fn three_phase(bounds: NonblockingBounds) -> NonblockingModel {
    let bounds = NonblockingBounds { timeouts: 2, ..bounds };
    NonblockingModel {
        protocol: Protocol::ThreePhase,
        keep_promise: true,
        notice_lost_storage: true,
        is_timely: true,
        bounds,
    }
}

/// Any message may be late, and one participant may start its own ballot.
fn paxos() -> NonblockingModel {
    let bounds = NonblockingBounds { timeouts: 1, ..NonblockingBounds::default() };
    NonblockingModel {
        protocol: Protocol::Paxos,
        keep_promise: true,
        notice_lost_storage: true,
        is_timely: false,
        bounds,
    }
}

/// Explores every state. Returns the violated invariants, the witnessed reachability properties and
/// the number of states.
fn verdict(model: NonblockingModel) -> (Vec<TransferProperty>, BTreeSet<TransferProperty>, usize) {
    let (found, n_states) = explore(model);
    print_on_failure(&format!("{n_states} states"));
    let (violated, witnessed): (BTreeSet<_>, _) =
        found.into_iter().partition(|property| property.is_always());
    (violated.into_iter().collect(), witnessed, n_states)
}

#[test]
fn three_phase_commit_terminates_without_its_coordinator() {
    let model = three_phase(NonblockingBounds {
        crashes: 1,
        account_crashes: 1,
        ..NonblockingBounds::default()
    });
    let reachable = BTreeSet::from([
        TransferProperty::Commits,
        TransferProperty::Aborts,
        TransferProperty::InDoubt,
    ]);
    assert_eq!(verdict(model), (vec![], reachable, 12_864));
}

#[test]
fn three_phase_commit_is_unsafe_with_one_lost_message() {
    let model =
        three_phase(NonblockingBounds { crashes: 1, losses: 1, ..NonblockingBounds::default() });
    let schedule =
        shortest_counterexample(model, TransferProperty::MoneyConserved).expect("a counterexample");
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
fn three_phase_commit_is_unsafe_with_one_late_message() {
    let model = NonblockingModel { is_timely: false, ..three_phase(NonblockingBounds::default()) };
    let schedule =
        shortest_counterexample(model, TransferProperty::MoneyConserved).expect("a counterexample");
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
fn paxos_commit_is_safe_with_arbitrary_delays() {
    // A participant that aborts through its own ballot leaves the other in doubt until that one's
    // alarm fires.
    assert_eq!(verdict(paxos()), (vec![], BTreeSet::from([TransferProperty::Commits]), 300_630));
}

/// One of three acceptors may lose its storage, just as one may be down.
#[test]
fn paxos_commit_is_safe_when_an_acceptor_loses_its_storage() {
    let bounds =
        NonblockingBounds { timeouts: 1, storage_losses: 1, ..NonblockingBounds::default() };
    let (violated, ..) = verdict(NonblockingModel { bounds, is_timely: true, ..paxos() });
    assert_eq!(violated, []);
}

#[test]
fn three_phase_commit_is_safe_when_a_participant_loses_its_storage() {
    let model = three_phase(NonblockingBounds {
        crashes: 1,
        storage_losses: 1,
        ..NonblockingBounds::default()
    });
    let (violated, ..) = verdict(model);
    assert_eq!(violated, []);
}

#[test]
fn keep_promise_off_violates_agreement() {
    let schedule = shortest_counterexample(
        NonblockingModel { keep_promise: false, ..paxos() },
        TransferProperty::Agreement,
    );
    assert_eq!(
        schedule.expect("a counterexample"),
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

#[test]
fn the_form_offers_only_the_invariants_that_the_model_checks() {
    let model = NonblockingModel {
        protocol: Protocol::Paxos,
        keep_promise: true,
        notice_lost_storage: true,
        is_timely: false,
        bounds: NonblockingBounds::default(),
    };
    let offered = model_checker::report::ModelChoice::Nonblocking(model).invariants();
    assert_eq!(offered, ["agreement", "validity", "money conserved"]);
}
