use protocol::ids::{NodeId, ObjectKind};
use script::job::Response::{self, Accepted, Missing, Rejected};

use super::Line::{Add, Claim, Read, Release, Renew, Write};
use super::*;

fn object(kind: ObjectKind, name: &str) -> NodeId {
    NodeId::Object(kind, name.to_owned().try_into().unwrap())
}

fn ledger() -> Target {
    Target::new(object(ObjectKind::Resource, "ledger"), "balance")
}

fn locking(write: &str) -> Program {
    Program::new(&[ACQUIRE, READ, write, RELEASE])
}

fn guarded() -> Program {
    Program::new(&[ACQUIRE, CLAIM, READ, RENEW, FENCED_WRITE, RELEASE])
}

/// A deposit under a lease, after these responses.
fn after(program: &Program, responses: &[Response]) -> Call {
    let target = ledger().with_lock(object(ObjectKind::Lease, "lock"), 2_000);
    let mut call = Call::new(program.clone(), target, "A", 20, "a1");
    responses.iter().for_each(|response| call.receive(*response));
    call
}

/// The requests that are left, if each succeeds.
fn requests(mut call: Call) -> Vec<String> {
    std::iter::from_fn(|| call.request().inspect(|_| call.receive(Accepted))).take(20).collect()
}

#[test]
fn a_call_sends_each_line_once_and_returns() {
    assert_eq!(
        requests(after(&guarded(), &[])),
        [
            "A acquire lock ttl=2s",
            "A claim ledger",
            "A read ledger balance token=none",
            "A renew lock ttl=2s",
            "A write ledger balance=A.balance+20",
            "A release lock",
        ]
    );
}

#[test]
fn a_lock_server_is_locked_and_unlocked() {
    let target = ledger().with_lock(object(ObjectKind::Server, "redis"), 2_000);
    assert_eq!(
        requests(Call::new(locking(WRITE), target, "B", -5, "b1")),
        [
            "B lock redis ttl=2s",
            "B read ledger balance token=none",
            "B write ledger balance=B.balance-5 token=none",
            "B unlock redis",
        ]
    );
}

#[test]
fn a_write_carries_only_what_its_program_sends() {
    let write = "A write ledger balance=A.balance+20 token=none";
    for (program, expected) in [
        (locking(WRITE), write.to_owned()),
        (locking(&format!("{WRITE} if=read")), format!("{write} if=read")),
        (locking(&format!("{WRITE} id=me or resend")), format!("{write} id=a1")),
        (locking(KEYED_WRITE), "A apply ledger balance+=20 id=a1".to_owned()),
    ] {
        assert_eq!(after(&program, &[Accepted; 2]).request(), Some(expected));
    }
}

#[test]
fn acquire_repeats_until_the_lock_is_granted() {
    let program = locking(WRITE);
    assert_eq!(after(&program, &[Rejected, Missing]), after(&program, &[]));
}

#[test]
fn a_failure_releases_and_starts_over_whatever_the_release_returns() {
    let program = guarded();
    for line in [Claim, Read, Renew, Write] {
        for (failure, release) in [(Rejected, Rejected), (Missing, Accepted), (Rejected, Missing)] {
            let mut call = after(&program, &vec![Accepted; program.position(line).unwrap()]);
            call.receive(failure);
            assert_eq!(call.line(), Some(Release), "{line:?}");
            call.receive(release);
            assert_eq!(requests(call), requests(after(&program, &[])), "{line:?}");
        }
    }
}

#[test]
fn a_failed_release_does_not_repeat_the_update() {
    for failure in [Rejected, Missing] {
        let mut call = after(&locking(WRITE), &[Accepted, Accepted, Accepted, failure]);
        assert_eq!(call.request(), None);
        call.receive(failure);
        assert_eq!(call.request(), None);
    }
}

#[test]
fn only_an_update_without_a_response_is_resent() {
    let program = locking(&format!("{WRITE} or resend"));
    assert_eq!(after(&program, &[Accepted, Accepted, Missing]), after(&program, &[Accepted; 2]));
    assert_eq!(after(&program, &[Accepted, Accepted, Missing, Rejected]).line(), Some(Release));
    assert_eq!(after(&program, &[Accepted, Missing]).line(), Some(Release));
}

#[test]
fn a_program_without_a_lock_starts_over_at_once() {
    assert_eq!(after(&Program::new(&[ADD]), &[Missing, Rejected]).line(), Some(Add));
    assert_eq!(after(&Program::new(&[ADD]), &[Missing, Accepted]).line(), None);
}

#[test]
fn a_watchdog_renews_from_the_grant_to_the_release() {
    let program = Program::new(&["acquire lock ttl=30s watchdog", READ, WRITE, RELEASE]);
    for n_lines in 0..=4 {
        let expected = (1..4).contains(&n_lines).then_some("A renew lock ttl=2s");
        assert_eq!(after(&program, &vec![Accepted; n_lines]).renewal().as_deref(), expected);
    }
    assert_eq!(after(&locking(WRITE), &[Accepted]).renewal(), None);
}

#[test]
fn a_second_read_starts_over_if_the_value_has_changed() {
    let check = "latest = read ledger balance\nretry if latest != balance";
    for (latest, next) in [(100, Write), (120, Release)] {
        let mut call = after(&Program::new(&[ACQUIRE, READ, check, WRITE, RELEASE]), &[Accepted]);
        call.receive_value(Accepted, 100);
        assert!(call.is_rereading());
        call.receive_value(Accepted, latest);
        assert_eq!((call.line(), call.has_failed()), (Some(next), next == Release));
    }
}

#[test]
fn a_call_that_starts_past_its_acquire_releases_the_targets_lease() {
    let options = Options { names_lease: true, read_value: Some(7), map_epoch: None };
    let target = Target::new(object(ObjectKind::Resource, "stock"), "red-apples")
        .with_lock(object(ObjectKind::Lease, "orders"), 2_000)
        .with_options(options);
    assert_eq!(
        requests(Call::new(guarded(), target, "B", -2, "b1").starting_at(Write)),
        ["B write stock red-apples=5 lease=orders", "B release orders"]
    );
}
