//! Tests playback and snapshots against logs from the simulator.

use std::assert_matches;

use protocol::fence::Guard;
use protocol::rules::Preset;
use protocol::trace::ObjectRecord;

use super::intervals::IntervalKind;
use super::*;
use crate::testing::test_logs::{TestLab, acquire, node, paused_holder, transfers, write};

fn playback(lab: &TestLab) -> Playback {
    Playback::from_events(Preset::Repaired, lab.world.log().to_vec())
}

#[test]
fn seeking_matches_a_replay_from_the_start() {
    let mut lab = TestLab::new(Preset::Repaired);
    for n in 0..60 {
        let client = if n % 2 == 0 { "A" } else { "B" };
        lab.call(client, "lease/orders", acquire(client, 300));
        lab.world.advance(400);
    }
    let log = playback(&lab);
    assert!(log.len() > 4 * CHECKPOINT_EVERY);
    let mut snapshot = Snapshot::new(Preset::Repaired);
    for cursor in 0..=log.len() {
        assert_eq!(log.snapshot_at(cursor), snapshot, "at {cursor}");
        if let Some(entry) = log.entries.get(cursor) {
            snapshot.apply(entry);
        }
    }
}

#[test]
fn snapshots_share_unchanged_objects_and_event_records() {
    let (log, first) = (transfers(10), node("transaction/t0"));
    let (early, late) = (log.snapshot_at(2 * CHECKPOINT_EVERY), log.snapshot_at(log.len()));
    let object = late.object(&first).unwrap();
    assert!(std::ptr::eq(early.object(&first).unwrap(), object));
    let logged = log.event(object.host.record_at).unwrap().record.as_ref();
    assert!(std::ptr::eq(object.record().unwrap(), logged.unwrap()));
}

/// The lesson says that the ledger is unguarded, so the first diagram must not show a fence.
#[test]
fn initial_snapshot_has_the_scripts_guard() {
    let mut lessons = crate::testing::test_logs::COURSE.lessons.iter();
    let lesson = lessons.find(|it| it.entry.slug == "the-paused-holder").expect("a lesson");
    let script = lesson.parse_script().expect("a script");
    for (variant, expected) in [("unguarded", Guard::None), ("strict", Guard::AtLeast)] {
        let snapshot = Playback::for_script(&script, variant).snapshot_at(0);
        let ledger = snapshot.object(&node("resource/ledger")).expect("a ledger");
        let State::Resource(ledger) = &ledger.state else { panic!("a resource") };
        assert_eq!(ledger.guard, expected, "{variant}");
    }
}

#[test]
fn paused_holder_keeps_a_stale_belief() {
    let lab = paused_holder("strict");
    let log = playback(&lab);
    let snapshot = log.snapshot_at(log.len());
    let client = snapshot.client(&node("client/A")).expect("A is there");
    let belief = client.beliefs.first().expect("A believes");
    assert_eq!(belief.token.get(), 1);
    assert!(!snapshot.is_belief_true(&client.node, belief, snapshot.at_ms));
    let other = snapshot.client(&node("client/B")).expect("B is there");
    assert!(snapshot.is_belief_true(&other.node, &other.beliefs[0], snapshot.at_ms));
    let ledger = snapshot.object(&node("resource/ledger")).expect("a resource");
    let State::Resource(resource) = &ledger.state else { panic!("a resource") };
    assert_eq!(
        (resource.values["balance"].value, resource.marks["lease/orders"].high_water_mark),
        (120, 2)
    );
}

#[test]
fn playback_pauses_on_the_decisive_event() {
    let mut lab = paused_holder("strict");
    lab.call("A", "resource/ledger", write("balance", 95, 1));
    let log = playback(&lab);
    let rejected = (0..log.len()).rev().find(|index| log.is_decisive(*index)).expect("a rejection");
    let TraceKind::WriteRefused { .. } = &log.event(rejected).expect("an event").kind else {
        panic!("the last rejection should be the write")
    };
    assert!(rejected + 1 < log.len(), "its reply came after it");
    assert_eq!(log.pause_position(log.len()), rejected + 1);
    assert_eq!(log.pause_position(rejected + 1), rejected + 1);
    assert_eq!(log.pause_position(rejected), rejected, "before the rejection");
    // An unrelated later event moves the pause position to the end.
    lab.world.advance(3_600_000);
    let log = playback(&lab);
    assert_matches!(log.event(log.len() - 1).expect("one").kind, TraceKind::LeaseExpired { .. });
    assert_eq!(log.pause_position(log.len()), log.len());
}

#[test]
fn lease_expires_before_the_expiry_is_logged() {
    let mut lab = TestLab::new(Preset::Repaired);
    lab.call("A", "lease/orders", acquire("A", 2000));
    let log = playback(&lab);
    let snapshot = log.snapshot_at(log.len());
    let lease = snapshot.objects.iter().find_map(|it| snapshot.lease(&it.node)).expect("a lease");
    assert!(lease.holder_at(lease.expires_at_ms - 1).is_some());
    assert!(lease.holder_at(lease.expires_at_ms).is_none());
    assert_eq!(snapshot.next_expiry_ms(snapshot.at_ms), Some(lease.expires_at_ms));
}

#[test]
fn rejected_message_keeps_its_token_and_outcome() {
    let mut lab = paused_holder("strict");
    let sent = lab.send("A", "resource/ledger", write("balance", 96, 1));
    lab.deliver(&sent);
    let log = playback(&lab);
    let rejection = (0..log.len()).rfind(|index| log.is_decisive(*index)).expect("a rejection");
    let trip = log.trip(rejection).expect("a trip");
    assert_eq!((trip.fate, trip.result), (Fate::Arrived(rejection), Some(rejection)));
    assert_eq!(Code::of(&log.at(rejection).kind), Code::Fenced);
    assert_eq!(log.trip(trip.message.sent).expect("a trip").fate, Fate::InTransit);
    let params = log.at(trip.message.sent).kind.request_params().expect("parameters");
    assert_eq!(params.token.map(|token| token.get()), Some(1));
}

/// At every cursor, the diagram's open in-doubt bars match the participants' durable records.
#[test]
fn in_doubt_bars_match_participant_records() {
    for (name, log) in crate::testing::test_logs::all_lessons() {
        for cursor in 1..=log.len() {
            let snapshot = log.snapshot_at(cursor);
            let mut stored = Vec::new();
            for object in &snapshot.objects {
                if let Some(ObjectRecord::Account(record)) = object.record() {
                    stored.extend(record.in_doubt().map(|(name, _)| (&object.node, name)));
                }
            }
            let open = log.intervals().before(cursor).iter().filter(|it| it.is_open_at(cursor));
            let mut drawn: Vec<_> = open
                .filter_map(|interval| match &interval.kind {
                    IntervalKind::Doubt(name) => Some((&interval.node, name)),
                    _ => None,
                })
                .collect();
            drawn.sort();
            stored.sort();
            assert_eq!(drawn, stored, "{name} at {cursor}");
        }
    }
}

#[test]
fn a_leaders_term_counts_as_an_expiry() {
    let script = script::parse("clients A\napiserver jobs\nA elect jobs ttl=2s");
    let log = crate::testing::test_logs::play(script.unwrap(), "");
    let snapshot = log.snapshot_at(log.len());
    assert!(snapshot.next_expiry_ms(snapshot.at_ms).is_some_and(|at| at <= snapshot.at_ms + 2_000));
}
