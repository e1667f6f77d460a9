//! Model checks the rules of a lease authority that is used with a fenced resource.
//!
//! The model has two clients, one lease and one resource. Requests may be delayed, lost, duplicated
//! or reordered, and responses may be lost. Clients may pause at any point, and the alarm may fire
//! late or never. All invariants hold with every rule on. With one rule off:
//!
//! | Rule off | Violated invariants | Cause |
//! |---|---|---|
//! | `renew_proves_grant` | no lost update | B1: an expired holder renews, gets a fresh token and writes a stale value |
//! | `holder_has_nonce` | one holder | B2: a second process with the same name also gets the lease |
//! | `remember_requests` | one grant per request | B4: a duplicate request creates a grant that no client is waiting for |
//! | `check_not_after` | no late grant | FC-04: a request is granted after its deadline |
//! | `fifo_queue` | first come, first served | B10: a request that arrives just as the lease is released skips the queue |
//! | `check_waiter_deadline` | no grant to a departed waiter | The queue grants the lease to a client that has timed out |
//! | `keep_lock_delay` | the lock delay is kept | E5: the next holder starts while the previous holder's writes are in flight |
//! | `monotonic_clock` | one holder, only by the authority's clock | B7: an expired grant appears valid again (a redundant safeguard; see its test) |
//! | `keep_token` | tokens rise, no older effect | B3, B8: a stale write carries the same token as the newer grant |
//! | `notice_lost_storage` | tokens rise, no older effect | FC-27: an authority that lost its storage restarts its token counter |
//!
//! Write safety depends on `renew_proves_grant`, `keep_token`, `notice_lost_storage` and the
//! resource's guard. The other rules decide who gets the lease and when, which fencing does not
//! depend on.

use crate::checker::print_on_failure;
use crate::verdicts::{
    assert_counterexample, assert_safe, assert_violations, published, repaired, repaired_without,
    verdict,
};
use model_checker::lease::client::Plan;
use model_checker::lease::property::LeaseProperty;
use model_checker::lease::system::LeaseStateSpace;

/// Each client renews once between reading and writing.
fn renewing() -> Plan {
    Plan { n_renewals: 1, ..Plan::simple() }
}

/// Two processes use the same holder name.
fn shared_name() -> Plan {
    Plan { names: ["A", "A"], ..Plan::simple() }
}

/// Clients queue for up to one TTL, and their requests carry a deadline.
fn queueing() -> Plan {
    Plan { wait_ticks: Some(1), not_after_ticks: Some(1), ..Plan::simple() }
}

/// Clients queue, and each acquires the lease twice.
fn two_rounds() -> Plan {
    Plan { wait_ticks: Some(1), n_rounds: 2, n_resends: 0, ..Plan::simple() }
}

/// Each client requests a lock delay, which applies if its grant expires.
fn with_lock_delay() -> Plan {
    Plan { lock_delay_ticks: Some(1), ..Plan::simple() }
}

/// The authority's clock steps back once.
fn clock_steps_back() -> Plan {
    Plan { n_steps_back: 1, ..Plan::simple() }
}

/// Asserts the violations and the shortest counterexample with one lease rule off.
fn assert_counterexample_without(
    rule: &str,
    plan: Plan,
    violated: &[LeaseProperty],
    schedule: &str,
) {
    let model = LeaseStateSpace { lease: repaired_without(rule), ..repaired(plan) };
    assert_counterexample(model, violated, schedule);
}

/// The reachability properties that `Plan::simple` witnesses.
const REACHABLE: [LeaseProperty; 5] = [
    LeaseProperty::BothWrite,
    LeaseProperty::Fenced,
    LeaseProperty::ReadFenced,
    LeaseProperty::Duplicate,
    LeaseProperty::Repeated,
];

#[test]
fn repaired_rules_are_safe_with_renewals() {
    let reachable =
        [&REACHABLE[..], &[LeaseProperty::Renewed, LeaseProperty::RenewalLost]].concat();
    assert_safe(repaired(renewing()), &reachable, 52_184);
}

#[test]
fn repaired_rules_are_safe_with_a_shared_holder_name() {
    assert_safe(repaired(shared_name()), &REACHABLE, 22_936);
}

#[test]
fn repaired_rules_are_safe_with_queueing() {
    let queue = [LeaseProperty::QueueGrants, LeaseProperty::WaiterTimesOut, LeaseProperty::Late];
    assert_safe(repaired(queueing()), &[&REACHABLE[..], &queue].concat(), 60_545);
}

#[test]
fn repaired_rules_are_safe_with_two_rounds() {
    let reachable = [
        LeaseProperty::BothWrite,
        LeaseProperty::Fenced,
        LeaseProperty::ReadFenced,
        LeaseProperty::QueueGrants,
        LeaseProperty::WaiterTimesOut,
        LeaseProperty::Repeated,
    ];
    assert_safe(repaired(two_rounds()), &reachable, 217_574);
}

#[test]
fn repaired_rules_are_safe_when_the_clock_steps_back() {
    assert_safe(repaired(clock_steps_back()), &REACHABLE, 87_948);
}

#[test]
fn renew_proves_grant_off_lets_an_expired_holder_renew() {
    assert_counterexample_without(
        "renew_proves_grant",
        renewing(),
        &[LeaseProperty::NoLostUpdate],
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        delivered: A reads with token 1
        A sends a renewal
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B claims with token 2
        B sends its next request
        delivered: B reads with token 2
        B sends its next request
        delivered: B writes with token 2 (write 1)
        one TTL elapses
        delivered: A renews with token 1
        A sends its next request
        delivered: A claims with token 3
        A sends its next request
        delivered: A writes with token 3 (write 1)
    ",
    );
}

#[test]
fn holder_has_nonce_off_grants_to_two_processes_with_one_name() {
    assert_counterexample_without(
        "holder_has_nonce",
        shared_name(),
        &[LeaseProperty::OneHolder],
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        delivered: B requests the lease
    ",
    );
}

#[test]
fn remember_requests_off_grants_a_duplicate_request() {
    assert_counterexample_without(
        "remember_requests",
        Plan::simple(),
        &[LeaseProperty::OneGrantPerRequest],
        "
        A sends a request
        retry sent: A requests the lease
        delivered: A requests the lease
        one TTL elapses
        delivered: A requests the lease (response not received)
    ",
    );
}

#[test]
fn check_not_after_off_grants_after_the_deadline() {
    assert_counterexample_without(
        "check_not_after",
        queueing(),
        &[LeaseProperty::NoLateGrant],
        "
        A sends a request
        one TTL elapses
        one TTL elapses
        delivered: A requests the lease
    ",
    );
}

#[test]
fn fifo_queue_off_lets_a_new_request_skip_the_queue() {
    assert_counterexample_without(
        "fifo_queue",
        two_rounds(),
        &[LeaseProperty::FirstComeFirstServed],
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        delivered: A writes with token 1 (write 1)
        A sends a release
        A sends a request
        delivered: A requests the lease
        delivered: A releases with token 1 (response not received)
        delivered: B requests the lease
    ",
    );
}

#[test]
fn check_waiter_deadline_off_grants_to_a_timed_out_waiter() {
    let violated = [LeaseProperty::NoGrantToExpiredWaiter, LeaseProperty::NoLateGrant];
    assert_counterexample_without(
        "check_waiter_deadline",
        queueing(),
        &violated,
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        delivered: B requests the lease
        one TTL elapses
        one TTL elapses
        the alarm fires
    ",
    );
}

/// The lease authority or the resource loses its storage once. Clients can then acquire again.
fn with_storage_loss() -> Plan {
    Plan { n_losses: 1, n_rounds: 2, n_resends: 0, n_ticks: 1, ..Plan::simple() }
}

#[test]
fn repaired_rules_are_safe_with_storage_loss() {
    let (violated, witnessed, n_states) = verdict(repaired(with_storage_loss()));
    print_on_failure(&format!("clean: {n_states} states"));
    assert_eq!((violated, witnessed.contains(&LeaseProperty::BothWrite)), (vec![], true));
}

#[test]
fn notice_lost_storage_off_reissues_tokens() {
    let violated =
        [LeaseProperty::TokensRise, LeaseProperty::NoOlderEffect, LeaseProperty::NoOlderRead];
    assert_counterexample_without(
        "notice_lost_storage",
        with_storage_loss(),
        &violated,
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        the lock service loses its storage
        delivered: B requests the lease
    ",
    );
}

#[test]
fn repaired_rules_are_safe_with_a_lock_delay() {
    assert_safe(repaired(with_lock_delay()), &REACHABLE, 10_862);
}

#[test]
fn keep_lock_delay_off_grants_immediately_after_expiry() {
    assert_counterexample_without(
        "keep_lock_delay",
        with_lock_delay(),
        &[LeaseProperty::LockDelayKept],
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        one TTL elapses
        delivered: B requests the lease
    ",
    );
}

/// This rule is a redundant safeguard. The authority records each expiry, and a backward clock jump
/// does not undo that record. So two clients are never admitted together, and the resource stays
/// safe. The invariant fails only by the authority's new clock reading, at which the old grant
/// still has time left. With the rule on, the jump does not change a grant's remaining time.
#[test]
fn monotonic_clock_off_violates_only_the_one_holder_invariant() {
    assert_counterexample_without(
        "monotonic_clock",
        clock_steps_back(),
        &[LeaseProperty::OneHolder],
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        one TTL elapses
        the alarm fires
        the clock steps back
        delivered: B requests the lease
    ",
    );
}

#[test]
fn keep_token_off_reissues_tokens() {
    let violated =
        [LeaseProperty::NoOlderEffect, LeaseProperty::TokensRise, LeaseProperty::NoOlderRead];
    assert_counterexample_without(
        "keep_token",
        renewing(),
        &violated,
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B claims with token 1
        delivered: A writes with token 1 (write 1)
    ",
    );
}

/// The fence stops a stale holder no matter who else holds the lease. So the resource stays safe
/// without the rules that only decide who gets the lease and when.
#[test]
fn resource_is_safe_with_six_lease_rules_off() {
    for plan in [renewing(), shared_name(), queueing(), clock_steps_back()] {
        let mut model = repaired(plan);
        model.lease.holder_has_nonce = false;
        model.lease.remember_requests = false;
        model.lease.check_not_after = false;
        model.lease.fifo_queue = false;
        model.lease.check_waiter_deadline = false;
        model.lease.monotonic_clock = false;
        let (violated, ..) = verdict(model);
        let resource_violations =
            violated.into_iter().filter(|property| *property >= LeaseProperty::EffectsInTokenOrder);
        assert_eq!(resource_violations.collect::<Vec<_>>(), []);
    }
}

#[test]
fn published_rules_violate_invariants_in_every_workload() {
    use LeaseProperty::*;
    let common = [EffectsInTokenOrder, NoOlderEffect, NoOlderRead, NoLostUpdate];
    let with_retries = [&common[..], &[OneGrantPerRequest, OutcomeLearnt]].concat();
    let with_queue = [FirstComeFirstServed, NoLateGrant];
    assert_violations(published(renewing()), &with_retries);
    assert_violations(published(shared_name()), &[&with_retries[..], &[OneHolder]].concat());
    assert_violations(published(queueing()), &[&with_retries[..], &with_queue].concat());
    assert_violations(published(two_rounds()), &[&common[..], &[FirstComeFirstServed]].concat());
    assert_violations(published(clock_steps_back()), &[&with_retries[..], &[OneHolder]].concat());
}
