//! The stage: everything has its place, and no two things the same.

use protocol::rules::Preset;
use protocol::trace::{TraceEvent, TraceKind};

use super::*;
use crate::layout::fence::fence_post;
use crate::layout::{labels, motion};
use crate::playback::{Playback, State};
use crate::test_logs::{
    Rehearsal, acquire, add, all_lessons, claim, lesson, node, paused_holder, transfer, write,
};

fn crowd() -> Rehearsal {
    let mut lab = Rehearsal::new(Preset::Repaired);
    for (n, client) in ["worker-1", "worker-2", "C", "D"].into_iter().enumerate() {
        let lease = if n % 2 == 0 { "lease/orders" } else { "lease/stock" };
        lab.ask(client, lease, acquire(client, 5000));
    }
    lab.ask("worker-1", "resource/ledger", claim(1));
    lab.ask("worker-1", "resource/archive", claim(1));
    lab.ask("worker-1", "resource/ledger", write("balance", 1, 1));
    lab
}

fn seven_clients() -> Rehearsal {
    let mut lab = Rehearsal::new(Preset::Repaired);
    for client in ["A", "B", "C", "D", "E", "F", "G"] {
        lab.ask(client, "lease/orders", acquire(client, 5000));
    }
    lab.ask("A", "resource/ledger", claim(1));
    lab
}

fn shards() -> Rehearsal {
    let mut lab = Rehearsal::new(Preset::Published);
    for client in ["A", "B", "C"] {
        lab.ask(client, "shard/7", add("stock", 1));
    }
    lab
}

/// Every way in which the stage can be set.
fn logs(guard: &str) -> Vec<Playback> {
    let labs = [paused_holder(guard), crowd(), seven_clients(), shards(), transfer()];
    let of = |lab: &Rehearsal| Playback::of(Preset::Repaired, lab.world.log().to_vec());
    labs.iter().map(of).chain([lesson("redlock", "jump"), lesson("partition", "adds")]).collect()
}

#[test]
fn nothing_overlaps_and_nothing_sticks_out() {
    for log in logs("strict") {
        let desks = [(728.0, 500.0), (390.0, 480.0), (1100.0, 700.0), (560.0, 380.0)];
        let low = [(456.0, 300.0), (520.0, 290.0), (660.0, 240.0)];
        for (width, height) in desks.into_iter().chain(low) {
            for cursor in 0..=log.len() {
                let snapshot = log.snapshot_at(cursor);
                let layout = layout(&snapshot, width, height);
                assert!(layout.height * layout.zoom <= height + 0.1, "{width} {height}");
                assert!(layout.width * layout.zoom <= width + 0.1, "{width} {height}");
                for (nth, one) in layout.nodes.iter().enumerate() {
                    let frame = one.frame;
                    assert!(
                        frame.left() >= 0.0 && frame.right() <= layout.width,
                        "{one:?} {width}"
                    );
                    assert!(
                        frame.top() >= 0.0 && frame.bottom() <= layout.height,
                        "{one:?} {width}"
                    );
                    for other in &layout.nodes[nth + 1..] {
                        assert!(!frame.overlaps(&other.frame), "{one:?} {other:?} {width}");
                    }
                }
            }
        }
    }
}

#[test]
fn words_of_messages_cover_no_node_and_no_other_words() {
    for log in logs("claimed") {
        for (width, height) in [(728.0, 500.0), (390.0, 560.0)] {
            for cursor in 0..=log.len() {
                let snapshot = log.snapshot_at(cursor);
                let layout = layout(&snapshot, width, height);
                let drawn = motion::messages(&snapshot, &layout);
                let placed: Vec<_> =
                    labels::place(&drawn, &layout, &[]).into_iter().flatten().collect();
                for (nth, one) in placed.iter().enumerate() {
                    assert!(
                        layout.nodes.iter().all(|node| !node.frame.overlaps(&one.frame)),
                        "{one:?}"
                    );
                    assert!(
                        placed[nth + 1..].iter().all(|other| !other.frame.overlaps(&one.frame))
                    );
                }
            }
        }
    }
}

/// On a phone it may have to: cards there are as wide as the picture.
#[test]
fn no_message_leads_over_somebody_elses_card() {
    let is_in = |frame: &Frame, middle| frame.overlaps(&Frame { middle, width: 0.0, height: 0.0 });
    for (name, log) in all_lessons() {
        for cursor in 0..=log.len() {
            let snapshot = log.snapshot_at(cursor);
            let layout = layout(&snapshot, 866.0, 480.0);
            for one in motion::messages(&snapshot, &layout) {
                let ends = [0.0, 1.0].map(|end| one.curve.at(end));
                let others = layout.nodes.iter().filter(|placed| {
                    !ends.iter().any(|end| is_in(&placed.frame.grown(12.0), *end))
                });
                for placed in others {
                    let mut way = (1..40).map(|nth| one.curve.at(f64::from(nth) / 40.0));
                    let is_over = way.any(|at| is_in(&placed.frame, at));
                    assert!(!is_over, "{name}, {cursor}: {} over {}", one.text, placed.node);
                }
            }
        }
    }
}

#[test]
fn a_stale_write_is_stopped_at_the_fence_and_a_fresh_one_goes_over() {
    let lab = paused_holder("strict");
    let log = Playback::of(Preset::Repaired, lab.world.log().to_vec());
    let snapshot = log.snapshot_at(log.len());
    let layout = layout(&snapshot, 728.0, 500.0);
    let ledger = snapshot.object(&node("resource/ledger")).expect("a resource");
    let State::Resource(resource) = &ledger.state else { panic!("a resource") };
    let frame = layout.frame(&ledger.node).expect("a place");
    let post = fence_post(resource, frame, false);
    assert_eq!(post.plates[0].text, "> 2");
    let from = Point::new(100.0, 100.0);
    assert!(post.gate(from, true, 0, false).x < post.line());
    assert!(post.gate(from, true, 0, false).y > post.plates[0].middle.y);
    let over = post.gate(from, false, 0, false);
    assert!(over.x > post.line() && over.y < post.tip());
}

#[test]
fn a_letter_goes_from_its_coordinator_to_its_account_and_is_inside_a_sender_that_is_down() {
    let log = Playback::of(Preset::Repaired, transfer().world.log().to_vec());
    let letters = |cursor: usize| {
        let snapshot = log.snapshot_at(cursor);
        let layout = layout(&snapshot, 728.0, 400.0);
        let frame = |name: &str| layout.frame(&node(name));
        (motion::messages(&snapshot, &layout), frame("transaction/rent"), frame("account/alice"))
    };
    let cursor_of = |is_it: fn(&TraceKind) -> bool| {
        let at_alice = |event: &TraceEvent| event.node == node("account/alice");
        let found = log.events().position(|event| at_alice(event) && is_it(&event.kind));
        found.expect("it happens at alice") + 1
    };
    let arrives = cursor_of(|kind| matches!(kind, TraceKind::MessageDelivered { .. }));
    let (drawn, coordinator, account) = letters(arrives);
    let prepare = drawn.last().expect("the letter that arrives is in the spotlight");
    assert_eq!((prepare.text.as_str(), prepare.is_spotlit), ("PREPARE -$30", true));
    assert!(prepare.curve.at(0.0).x > coordinator.expect("asked").right());
    assert!(prepare.curve.at(1.0).x < account.expect("opened").left());

    // It has decided and died: the decision waits on its disk, for both.
    let asks = cursor_of(|kind| matches!(kind, TraceKind::DecisionInquired { .. }));
    assert!(letters(asks).0.iter().all(|one| one.text != "commit"));
    let unsent = |cursor: usize| {
        let snapshot = log.snapshot_at(cursor);
        snapshot.object(&node("transaction/rent")).expect("asked").unsent.clone()
    };
    assert_eq!(unsent(asks), [node("account/alice"), node("account/bob")]);
    assert_eq!(unsent(log.len()), []);
}
