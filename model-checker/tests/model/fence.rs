//! Model checks the rules of a fenced resource that is used with a lease authority.
//!
//! The first table varies the guard, with all other rules on. A client that sends a claim does so
//! before it reads.
//!
//! | Guard | Client | Violated invariants |
//! |---|---|---|
//! | `none` | does not claim | no lost update, no older effect, no older read |
//! | `none` | claims | no older effect, because writes are not compared with the claim |
//! | `at_least` | does not claim, and reads are not fenced | no lost update, no older effect, no older read (C1) |
//! | `at_least`, `claimed` | claims, or reads are fenced | none |
//! | `strict` | does not claim | as for `at_least`, with the same counterexample (C1, C9) |
//! | `strict` | claims | none, but no write succeeds, because the claim uses up the token |
//!
//! The claim, not the comparison operator, closes the gap before the new holder's first write. With
//! `fence_reads`, a read with a new token acts as a claim, unless the guard is `strict`.
//!
//! The second table turns off one other rule at a time.
//!
//! | Rule off | Violated invariants | Cause |
//! |---|---|---|
//! | `fence_per_lease` | no older effect, no older read, no lost update | C5: a claim covers the lease, but does not raise the high-water marks of other keys |
//! | `atomic_write` | no older effect, each key in token order, all or nothing, … | C4: the value is stored after a newer claim, or never |
//! | `remember_write_ids` | the outcome is learned; with unnumbered writes, also one effect per write | C2: the retry of an applied write is rejected as a sequence gap, or applied again |
//! | `check_sequence` | writes in sequence | C3: the second write overtakes the first |
//! | `fence_reads` | no older read | C8: a stale holder's read succeeds |
//! | `check_version` | no lost update | E1: a client reads before acquiring the lease and writes under it |

use crate::verdicts::{
    assert_counterexample, assert_safe, assert_violations, published, repaired, repaired_without,
    verdict,
};
use model_checker::lease::client::Plan;
use model_checker::lease::property::LeaseProperty;
use model_checker::lease::system::LeaseStateSpace;
use protocol::fence::Guard;

/// Each client pipelines writes to both keys under one grant. The resource may crash.
fn two_keys() -> Plan {
    Plan { keys: [&[0, 1], &[0, 1]], n_resends: 0, n_crashes: 1, ..Plan::simple() }
}

/// A writes one key and B the other, under the same lease.
fn one_key_each() -> Plan {
    Plan { keys: [&[1], &[0]], n_crashes: 1, ..Plan::simple() }
}

/// Each client pipelines two writes to the same key.
fn pipelined() -> Plan {
    Plan { keys: [&[0, 0], &[0, 0]], ..Plan::simple() }
}

/// Each client reads, acquires the lease, and then writes a value based on that read.
fn reads_first() -> Plan {
    Plan { reads_first: true, ..Plan::simple() }
}

fn with_guard(guard: Guard, claims: bool) -> LeaseStateSpace {
    let mut model = repaired(Plan { claims, ..Plan::simple() });
    model.fence.guard = guard;
    model
}

/// Asserts the violations and the shortest counterexample with one resource rule off.
fn assert_counterexample_without(
    rule: &str,
    plan: Plan,
    violated: &[LeaseProperty],
    schedule: &str,
) {
    let model = LeaseStateSpace { fence: repaired_without(rule), ..repaired(plan) };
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
fn repaired_rules_are_safe_with_one_key() {
    assert_safe(repaired(Plan::simple()), &REACHABLE, 22_936);
}

#[test]
fn repaired_rules_are_safe_with_one_key_per_client() {
    assert_safe(repaired(one_key_each()), &REACHABLE, 22_936);
}

#[test]
fn repaired_rules_are_safe_with_pipelining() {
    assert_safe(repaired(pipelined()), &[&REACHABLE[..], &[LeaseProperty::Gap]].concat(), 83_578);
}

#[test]
fn repaired_rules_are_safe_with_two_keys() {
    let reachable = [
        LeaseProperty::BothWrite,
        LeaseProperty::Fenced,
        LeaseProperty::ReadFenced,
        LeaseProperty::Gap,
    ];
    assert_safe(repaired(two_keys()), &reachable, 3_514);
}

#[test]
fn guard_none_loses_updates() {
    let violated =
        [LeaseProperty::NoLostUpdate, LeaseProperty::NoOlderEffect, LeaseProperty::NoOlderRead];
    assert_counterexample(
        with_guard(Guard::None, false),
        &violated,
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B reads with token 2
        B sends its next request
        delivered: A writes with token 1 (write 1)
        delivered: B writes with token 2 (write 1)
    ",
    );
}

#[test]
fn guard_none_accepts_stale_writes_despite_claims() {
    assert_counterexample(
        with_guard(Guard::None, true),
        &[LeaseProperty::NoOlderEffect],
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
        delivered: B claims with token 2
        delivered: A writes with token 1 (write 1)
    ",
    );
}

#[test]
fn guard_at_least_loses_updates_without_claims() {
    let violated =
        [LeaseProperty::NoLostUpdate, LeaseProperty::NoOlderEffect, LeaseProperty::NoOlderRead];
    let mut model = with_guard(Guard::AtLeast, false);
    model.fence.fence_reads = false;
    assert_counterexample(
        model,
        &violated,
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B reads with token 2
        B sends its next request
        delivered: A writes with token 1 (write 1)
        delivered: B writes with token 2 (write 1)
    ",
    );
}

#[test]
fn fenced_read_acts_as_a_claim() {
    assert_safe(with_guard(Guard::AtLeast, false), &REACHABLE, 14_304);
    assert_safe(with_guard(Guard::Claimed, false), &REACHABLE, 14_304);
}

#[test]
fn guard_at_least_is_safe_with_claims() {
    assert_safe(with_guard(Guard::AtLeast, true), &REACHABLE, 22_936);
}

#[test]
fn guard_strict_loses_updates_without_claims() {
    let violated =
        [LeaseProperty::NoLostUpdate, LeaseProperty::NoOlderEffect, LeaseProperty::NoOlderRead];
    assert_counterexample(
        with_guard(Guard::Strict, false),
        &violated,
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B reads with token 2
        B sends its next request
        delivered: A writes with token 1 (write 1)
        delivered: B writes with token 2 (write 1)
    ",
    );
}

/// A claim raises the high-water mark to the holder's token, which a strict guard then rejects.
#[test]
fn guard_strict_rejects_every_write_after_a_claim() {
    let (violated, witnessed, _) = verdict(with_guard(Guard::Strict, true));
    assert_eq!(violated, []);
    assert_eq!(
        witnessed,
        [LeaseProperty::Fenced, LeaseProperty::Repeated, LeaseProperty::ReadFenced],
        "nothing is written"
    );
}

#[test]
fn fence_per_lease_off_accepts_a_stale_write_to_another_key() {
    let violated = [LeaseProperty::NoOlderEffect, LeaseProperty::NoOlderRead];
    assert_counterexample_without(
        "fence_per_lease",
        one_key_each(),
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
        delivered: B claims with token 2
        delivered: A writes with token 1 (write 1)
    ",
    );
}

#[test]
fn atomic_write_off_stores_values_late_or_never() {
    let violated = [
        LeaseProperty::NoOlderEffect,
        LeaseProperty::EffectsInTokenOrder,
        LeaseProperty::NoLostUpdate,
        LeaseProperty::AllOrNothing,
        LeaseProperty::WritesInSequence,
    ];
    assert_counterexample_without(
        "atomic_write",
        two_keys(),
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
        delivered: A writes with token 1 (write 1)
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B claims with token 2
        persisted: A writes with token 1 (write 1)
    ",
    );
}

#[test]
fn remember_write_ids_off_hides_the_outcome() {
    assert_counterexample_without(
        "remember_write_ids",
        Plan::simple(),
        &[LeaseProperty::OutcomeLearnt],
        "
        A sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        delivered: A writes with token 1 (write 1) (response not received)
        retry sent: A writes with token 1 (write 1)
        delivered: A writes with token 1 (write 1)
    ",
    );
}

#[test]
fn remember_write_ids_off_applies_unnumbered_writes_twice() {
    let plan = Plan { numbers_writes: false, ..Plan::simple() };
    assert_counterexample_without(
        "remember_write_ids",
        plan,
        &[LeaseProperty::OneEffectPerWriteId, LeaseProperty::OutcomeLearnt],
        "
        A sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        retry sent: A writes with token 1 (write 1)
        delivered: A writes with token 1 (write 1)
        delivered: A writes with token 1 (write 1) (response not received)
    ",
    );
}

#[test]
fn check_sequence_off_reorders_writes() {
    assert_counterexample_without(
        "check_sequence",
        two_keys(),
        &[LeaseProperty::WritesInSequence],
        "
        A sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        delivered: A reads with token 1
        A sends its next request
        delivered: A writes with token 1 (write 2)
    ",
    );
}

#[test]
fn fence_reads_off_serves_a_stale_holder() {
    assert_counterexample_without(
        "fence_reads",
        Plan::simple(),
        &[LeaseProperty::NoOlderRead],
        "
        A sends a request
        B sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B claims with token 2
        delivered: A reads with token 1
    ",
    );
}

#[test]
fn published_rules_violate_invariants_in_every_workload() {
    use LeaseProperty::*;
    let common = [NoOlderEffect, NoOlderRead];
    let same_key = [&common[..], &[EffectsInTokenOrder, NoLostUpdate]].concat();
    let with_retries = [OneGrantPerRequest, OutcomeLearnt];
    let with_crashes = [AllOrNothing];
    assert_violations(published(Plan::simple()), &[&same_key[..], &with_retries].concat());
    assert_violations(
        published(one_key_each()),
        &[&common[..], &with_retries, &with_crashes].concat(),
    );
    let with_pipelining = [&same_key[..], &with_retries, &[WritesInSequence]].concat();
    assert_violations(published(pipelined()), &with_pipelining);
    let with_two_keys = [&same_key[..], &with_crashes, &[WritesInSequence]].concat();
    assert_violations(published(two_keys()), &with_two_keys);
}

#[test]
fn repaired_rules_are_safe_when_clients_read_before_acquiring() {
    let reachable = [
        LeaseProperty::BothWrite,
        LeaseProperty::Fenced,
        LeaseProperty::Duplicate,
        LeaseProperty::Repeated,
    ];
    assert_safe(repaired(reads_first()), &reachable, 25_330);
}

/// Fencing tokens cannot detect this lost update, because each client holds the lease as it writes.
#[test]
fn check_version_off_loses_an_update_made_after_the_read() {
    assert_counterexample_without(
        "check_version",
        reads_first(),
        &[LeaseProperty::NoLostUpdate],
        "
        A sends a request
        B sends a request
        delivered: A reads without a token
        A sends a request
        delivered: A requests the lease
        A sends its next request
        delivered: A claims with token 1
        A sends its next request
        delivered: B reads without a token
        B sends a request
        delivered: A writes with token 1 (write 1)
        one TTL elapses
        delivered: B requests the lease
        B sends its next request
        delivered: B claims with token 2
        B sends its next request
        delivered: B writes with token 2 (write 1)
    ",
    );
}
