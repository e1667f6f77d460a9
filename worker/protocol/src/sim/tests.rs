use serde::de::DeserializeSeed as _;

use super::*;
use crate::control::{Clock, ControlKind, Crash};
use crate::ids::TtlMs;
use crate::lease::{Acquire, LeaseReply};
use crate::trace::CrashPoint;

fn lease() -> NodeId {
    NodeId::try_from("lease/orders".to_owned()).expect("a valid node")
}

fn acquire(world: &mut World, holder: &str, ttl_ms: u64) -> Answer {
    let request = Request::Acquire(Acquire {
        holder: holder.try_into().expect("a valid holder"),
        nonce: None,
        ttl_ms: TtlMs::try_from(ttl_ms).expect("a valid ttl"),
        request_id: None,
        wait_ms: None,
        not_after_ms: None,
        lock_delay_ms: None,
    });
    let ticket = world.submit(&lease(), &Envelope::default(), request);
    world.answer(ticket).expect("a lease authority responds immediately")
}

fn token(answer: Answer) -> Option<u64> {
    match answer {
        Answer::Reply { reply: Reply::Lease(LeaseReply::Granted { token, .. }), .. } => {
            Some(token.get())
        }
        _ => None,
    }
}

#[test]
fn the_alarm_expires_the_lease_on_time() {
    let mut world = World::new(1_000, Preset::Published);
    assert_eq!(token(acquire(&mut world, "A", 500)), Some(1));
    assert_eq!(token(acquire(&mut world, "B", 500)), None);
    world.advance(500);
    let expired = world.log().iter().find(|e| matches!(e.kind, TraceKind::LeaseExpired { .. }));
    assert_eq!(expired.map(|event| event.at_ms), Some(1_500));
    assert_eq!(token(acquire(&mut world, "B", 500)), Some(2));
}

#[test]
fn a_crash_before_persist_loses_the_step_and_keeps_the_crash() {
    for (at, survives) in [
        (CrashPoint::BeforePersist, false),
        (CrashPoint::AfterPersist, true),
        (CrashPoint::AfterSend, true),
    ] {
        let mut world = World::new(1_000, Preset::Repaired);
        assert_eq!(token(acquire(&mut world, "A", 500)), Some(1));
        world.advance(500);
        world.control(&lease(), Control::Crash(Crash::new(at, false))).expect("armed");
        acquire(&mut world, "B", 500);
        world.advance(500);
        let next = token(acquire(&mut world, "C", 500));
        assert_eq!(next, Some(if survives { 3 } else { 2 }), "{at:?}");
        let seqs: Vec<_> = world.log().iter().map(|event| event.seq).collect();
        assert_eq!(seqs, (1..=seqs.len() as u64).collect::<Vec<_>>());
    }
}

#[test]
fn a_forward_clock_jump_expires_the_lease_early() {
    let mut world = World::new(10_000_000, Preset::Repaired);
    acquire(&mut world, "A", 60_000);
    let offset_ms = 3_600_000.try_into().expect("an hour");
    world.control(&lease(), Control::Clock(Clock { offset_ms })).expect("moved");
    assert_eq!(token(acquire(&mut world, "B", 1_000)), Some(2));
    world.advance(1_000);
    assert_eq!(token(acquire(&mut world, "A", 1_000)), Some(3));
}

/// The Worker validates a control with `Control::problem` before it creates the object.
#[test]
fn an_invalid_fault_gets_the_same_error_as_from_the_worker() {
    let nonsense = r#"message` is "nonsense": use `claim`, `write`, `read`, `select`, `modify` or `*` for all"#;
    let cases = [
        ("resource/ledger", r#"{"message":"nonsense","action":"unreachable"}"#, nonsense),
        (
            "resource/ledger",
            r#"{"message":"nonsense","action":"slow_store","delay_ms":1}"#,
            nonsense,
        ),
        ("resource/ledger", r#"{"message":"write","action":"unreachable"}"#, ""),
        ("resource/ledger", r#"{"message":"write","action":"drop","reply":true}"#, ""),
        ("shard/7", r#"{"message":"prepare","action":"unreachable"}"#, "use `apply`"),
        ("transaction/t", r#"{"message":"prepare","action":"unreachable"}"#, "use `run`"),
        ("account/a", r#"{"message":"prepare","action":"unreachable"}"#, ""),
        ("account/a", r#"{"message":"commit","action":"hold"}"#, "which a transaction sends"),
        ("lease/orders", r#"{"message":"*","action":"unreachable","times":0}"#, "at least 1"),
    ];
    for (node, json, expected) in cases {
        let node = NodeId::try_from(node.to_owned()).expect("a valid node");
        let kind = node.object_kind().expect("an object");
        for (control_kind, body) in
            [(ControlKind::Fault, json), (ControlKind::Faults, &format!("[{json}]"))]
        {
            let control = control_kind.deserialize(&mut serde_json::Deserializer::from_str(body));
            let control = control.unwrap_or_else(|error| panic!("{body}: {error}"));
            let worker_error = control.problem(kind);
            assert_eq!(worker_error.is_some(), !expected.is_empty(), "{body}: {worker_error:?}");
            assert!(
                worker_error.as_deref().unwrap_or("").contains(expected),
                "{body}: {worker_error:?}"
            );
            let mut world = World::new(1_000, Preset::Repaired);
            let rejection = world.control(&node, control).err().map(|rejection| rejection.0);
            assert_eq!(rejection, worker_error, "{body}");
            assert_eq!(world.record(&node).is_none(), rejection.is_some(), "{body}");
        }
    }
}
