//! Tests for node placement, message routing and label placement.

use std::collections::BTreeSet;

use protocol::rules::Preset;
use protocol::trace::{TraceEvent, TraceKind};

use super::*;
use crate::explain::summary::summarize;
use crate::layout::fence::fence_post;
use crate::layout::marks;
use crate::layout::{labels, measure, motion};
use crate::playback::summary::Summary;
use crate::playback::{Playback, State};
use crate::test_logs::{
    TestLab, acquire, add, all_lessons, claim, lesson, node, paused_holder, scripted_lessons,
    transfer, write,
};

fn crowd() -> TestLab {
    let mut lab = TestLab::new(Preset::Repaired);
    for (n, client) in ["worker-1", "worker-2", "C", "D"].into_iter().enumerate() {
        let lease = if n % 2 == 0 { "lease/orders" } else { "lease/stock" };
        lab.call(client, lease, acquire(client, 5000));
    }
    lab.call("worker-1", "resource/ledger", claim(1));
    lab.call("worker-1", "resource/archive", claim(1));
    lab.call("worker-1", "resource/ledger", write("balance", 1, 1));
    lab
}

fn seven_clients() -> TestLab {
    let mut lab = TestLab::new(Preset::Repaired);
    for client in ["A", "B", "C", "D", "E", "F", "G"] {
        lab.call(client, "lease/orders", acquire(client, 5000));
    }
    lab.call("A", "resource/ledger", claim(1));
    lab
}

fn shards() -> TestLab {
    let mut lab = TestLab::new(Preset::Published);
    for client in ["A", "B", "C"] {
        lab.call(client, "shard/7", add("stock", 1));
    }
    lab
}

/// Logs that cover each kind of diagram layout.
fn logs(guard: &str) -> Vec<Playback> {
    let labs = [paused_holder(guard), crowd(), seven_clients(), shards(), transfer()];
    let to_playback =
        |lab: &TestLab| Playback::from_events(Preset::Repaired, lab.world.log().to_vec());
    labs.iter()
        .map(to_playback)
        .chain([lesson("redlock", "jump"), lesson("partition", "adds")])
        .collect()
}

#[test]
fn nodes_stay_in_bounds_and_do_not_overlap() {
    for log in logs("strict") {
        let typical = [(728.0, 500.0), (390.0, 480.0), (1100.0, 700.0), (560.0, 380.0)];
        let short = [(456.0, 300.0), (520.0, 290.0), (660.0, 240.0)];
        for (width, height) in typical.into_iter().chain(short) {
            for cursor in 0..=log.len() {
                let snapshot = log.snapshot_at(cursor);
                let layout = layout(&snapshot, width, height);
                assert!(layout.height * layout.zoom <= height + 0.1, "{width} {height}");
                assert!(layout.width * layout.zoom <= width + 0.1, "{width} {height}");
                for (index, placed) in layout.nodes.iter().enumerate() {
                    let frame = placed.frame;
                    assert!(
                        frame.left() >= 0.0 && frame.right() <= layout.width,
                        "{placed:?} {width}"
                    );
                    assert!(
                        frame.top() >= 0.0 && frame.bottom() <= layout.height,
                        "{placed:?} {width}"
                    );
                    for other in &layout.nodes[index + 1..] {
                        assert!(!frame.overlaps(&other.frame), "{placed:?} {other:?} {width}");
                    }
                }
            }
        }
    }
}

/// The diagram at rest after a step.
struct AtRest {
    snapshot: Snapshot,
    summary: Option<Summary>,
}

/// Calls `check` with the name and the steps of each scenario of each lesson.
fn for_each_scenario(mut check: impl FnMut(&str, &[AtRest])) {
    for lesson in scripted_lessons() {
        let mut scenarios: Vec<Vec<AtRest>> = Vec::new();
        for (step, scope) in lesson.steps.iter().zip(lesson.scopes()) {
            let mut snapshot = lesson.log.snapshot_at(lesson.log.pause_position(scope.events.end));
            lesson.log.stage(&mut snapshot, Some(&step.step), &lesson.steps);
            let summary = summarize(&lesson.log, &scope);
            let snapshot =
                summary.as_ref().map_or(snapshot.clone(), |summary| summary.apply_to(&snapshot));
            match scenarios.last_mut().filter(|_| !step.starts_scenario) {
                Some(scenario) => scenario.push(AtRest { snapshot, summary }),
                None => scenarios.push(vec![AtRest { snapshot, summary }]),
            }
        }
        scenarios.iter().for_each(|steps| check(&lesson.name, steps));
    }
}

/// How much `48-projector.css` enlarges the diagram.
const PROJECTOR_SCALE: f64 = 18.0 / 14.0;

/// An area on a projector and its minimum font size of 18 px, both before the enlargement.
const fn projected(width: f64, height: f64) -> (f64, f64, f64) {
    (width / PROJECTOR_SCALE, height / PROJECTOR_SCALE, 18.0 / PROJECTOR_SCALE)
}

/// The least space that the diagram gets on a desktop, on a phone, and on a projector with and
/// without a vote, with the minimum font size there.
const SCREENS: [(f64, f64, f64); 4] =
    [(952.0, 420.0, 13.0), (390.0, 410.0, 11.0), projected(825.0, 549.0), projected(1280.0, 533.0)];

#[test]
fn text_is_legible_in_every_step_of_every_lesson() {
    let mut small = Vec::new();
    for_each_scenario(|name, steps| {
        for (width, height, minimum) in SCREENS {
            let sizes =
                steps.iter().map(|step| layout(&step.snapshot, width, height).zoom * measure::TEXT);
            let size = sizes.fold(f64::MAX, f64::min);
            if size < minimum {
                small.push(format!("{name}: {size:.1} px at {width}x{height}"));
            }
        }
    });
    assert!(small.is_empty(), "{small:#?}");
}

#[test]
fn no_node_moves_between_the_steps_of_a_scenario() {
    for_each_scenario(|name, steps| {
        for (width, height, _) in SCREENS {
            let last = layout(&steps.last().expect("a step").snapshot, width, height);
            for placed in steps.iter().flat_map(|step| layout(&step.snapshot, width, height).nodes)
            {
                let middle = last.frame(&placed.node).map(|frame| frame.middle);
                assert_eq!(middle, Some(placed.frame.middle), "{name}: {}", placed.node);
            }
        }
    });
}

#[test]
fn a_phone_keeps_its_layout_at_any_height() {
    let log = lesson("a-transfer-under-a-lease", "bare");
    for height in [200.0, 360.0, 700.0] {
        assert!(layout(&log.snapshot_at(log.len()), 390.0, height).is_narrow);
    }
}

#[test]
fn a_step_fades_the_nodes_that_it_does_not_involve() {
    let log = lesson("the-paused-holder", "unguarded");
    let mut snapshot = log.snapshot_at(log.len());
    log.stage(&mut snapshot, Some("wakes"), &[]);
    assert_eq!(snapshot.focused_nodes(), [node("client/A"), node("resource/ledger")]);
}

/// A held message's label is its button, and a cause's label has its number.
#[test]
fn held_messages_and_causes_have_labels_that_cover_nothing() {
    let mut flaws = Vec::new();
    for_each_scenario(|name, steps| {
        for (AtRest { snapshot, summary }, (width, height, _)) in
            steps.iter().flat_map(|step| SCREENS.map(|screen| (step, screen)))
        {
            let Some(summary) = summary else { continue };
            let layout = layout(snapshot, width, height);
            let placed = marks::place(summary, snapshot, &layout, &[]);
            let mut flaw = |text: String| {
                flaws.push(format!("{name} at {}, {width} px: {text}", snapshot.cursor))
            };
            if placed.iter().filter(|(path, _)| path.is_cause).count() != summary.causes().count() {
                flaw("a cause is not drawn".to_owned());
            }
            let numbers: BTreeSet<_> = placed.iter().filter_map(|(path, _)| path.number).collect();
            if numbers.len() == 1 || numbers.last().is_some_and(|last| *last != numbers.len()) {
                flaw(format!("the numbers are {numbers:?}"));
            }
            for (index, (path, label)) in placed.iter().enumerate() {
                let Some(label) = label else {
                    // More than two held messages can crowd each other out. The tray lists them all.
                    if placed.iter().filter(|(path, _)| path.is_held).count() <= 2 {
                        flaw(format!("{} has no label", path.text));
                    }
                    continue;
                };
                let others =
                    placed[..index].iter().filter_map(|(_, other)| Some(other.as_ref()?.frame));
                if others
                    .chain(layout.nodes.iter().map(|node| node.frame))
                    .any(|other| other.overlaps(&label.frame))
                {
                    flaw(format!("{} covers a node or a label", path.text));
                }
            }
        }
    });
    assert!(flaws.is_empty(), "{flaws:#?}");
}

#[test]
fn message_labels_overlap_no_node_or_other_label() {
    for log in logs("claimed") {
        for (width, height) in [(728.0, 500.0), (390.0, 560.0)] {
            for cursor in 0..=log.len() {
                let snapshot = log.snapshot_at(cursor);
                let layout = layout(&snapshot, width, height);
                let paths = motion::messages(&snapshot, &layout);
                let placed: Vec<_> =
                    labels::place(&paths, &layout, &[]).into_iter().flatten().collect();
                for (index, label) in placed.iter().enumerate() {
                    assert!(
                        layout.nodes.iter().all(|node| !node.frame.overlaps(&label.frame)),
                        "{label:?}"
                    );
                    assert!(
                        placed[index + 1..].iter().all(|other| !other.frame.overlaps(&label.frame))
                    );
                }
            }
        }
    }
}

/// Checks only a wide screen. On a phone, cards span the diagram, so crossings can be unavoidable.
#[test]
fn message_paths_avoid_unrelated_cards() {
    let is_in = |frame: &Frame, middle| frame.overlaps(&Frame { middle, width: 0.0, height: 0.0 });
    let mut crossings = Vec::new();
    for (name, log) in all_lessons() {
        for cursor in 0..=log.len() {
            let snapshot = log.snapshot_at(cursor);
            let layout = layout(&snapshot, 866.0, 480.0);
            for path in motion::messages(&snapshot, &layout) {
                let ends = [0.0, 1.0].map(|end| path.curve.at(end));
                let others = layout.nodes.iter().filter(|placed| {
                    !ends.iter().any(|end| is_in(&placed.frame.grown(12.0), *end))
                });
                for placed in others {
                    let mut points = (1..40).map(|index| path.curve.at(f64::from(index) / 40.0));
                    let is_over = points.any(|at| is_in(&placed.frame, at));
                    if is_over {
                        crossings
                            .push(format!("{name}, {cursor}: {} over {}", path.text, placed.node));
                    }
                }
            }
        }
    }
    assert!(crossings.is_empty(), "{crossings:#?}");
}

#[test]
fn rejected_write_stops_at_the_fence_and_accepted_write_passes_over() {
    let lab = paused_holder("strict");
    let log = Playback::from_events(Preset::Repaired, lab.world.log().to_vec());
    let snapshot = log.snapshot_at(log.len());
    let layout = layout(&snapshot, 728.0, 500.0);
    let ledger = snapshot.object(&node("resource/ledger")).expect("a resource");
    let State::Resource(resource) = &ledger.state else { panic!("a resource") };
    let frame = layout.frame(&ledger.node).expect("the resource is in the layout");
    let post = fence_post(resource, frame, false);
    assert_eq!(post.plates[0].text, "> 2");
    let from = Point::new(100.0, 100.0);
    assert!(post.end_point(from, true, 0, false).x < post.line());
    assert!(post.end_point(from, true, 0, false).y > post.plates[0].middle.y);
    let over = post.end_point(from, false, 0, false);
    assert!(over.x > post.line() && over.y < post.tip());
}

#[test]
fn a_note_on_an_arrow_names_its_node() {
    let mut n_checked = 0;
    for_each_scenario(|name, steps| {
        for AtRest { snapshot, summary } in steps {
            let Some(summary) = summary else { continue };
            let placed = marks::place(summary, snapshot, &layout(snapshot, 952.0, 520.0), &[]);
            for (path, label) in &placed {
                let (Some(node), Some(label)) = (&path.note_on, label) else { continue };
                let arrows = placed.iter().filter(|(path, _)| path.note_on.is_none());
                let mut points = arrows.flat_map(|(arrow, _)| {
                    (0..=24).map(|index| arrow.curve.at(arrow.to_t * f64::from(index) / 24.0))
                });
                if points.any(|at| label.frame.contains(at)) {
                    assert!(label.text.starts_with(node.name()), "{name}: {}", label.text);
                    n_checked += 1;
                }
            }
        }
    });
    assert!(n_checked > 0);
}

#[test]
fn a_held_message_from_a_crashed_sender_says_that_it_is_undelivered() {
    let mut labels = Vec::new();
    for_each_scenario(|name, steps| {
        if name != "blast-radius shared" {
            return;
        }
        let AtRest { snapshot, summary } = &steps[0];
        let layout = layout(snapshot, 952.0, 520.0);
        let placed = marks::place(summary.as_ref().unwrap(), snapshot, &layout, &[]);
        let held = placed.into_iter().filter(|(path, _)| path.is_held);
        labels.extend(held.map(|(_, label)| label.expect("a label").text));
    });
    assert_eq!(labels.len(), 6);
    assert!(labels.iter().all(|label| label.ends_with("undelivered")), "{labels:?}");
}

#[test]
fn an_accepted_write_points_at_the_fence_of_its_own_key() {
    let mut n_checked = 0;
    for_each_scenario(|name, steps| {
        if name != "the-fence per-key" {
            return;
        }
        let AtRest { snapshot, summary } = steps.last().unwrap();
        let layout = layout(snapshot, 952.0, 420.0);
        let ledger = snapshot.object(&node("resource/ledger")).unwrap();
        let State::Resource(resource) = &ledger.state else { panic!("a resource") };
        let post = fence_post(resource, layout.frame(&ledger.node).unwrap(), false);
        let placed = marks::place(summary.as_ref().unwrap(), snapshot, &layout, &[]);
        for (text, key) in [("write $120", "balance"), ("write shipped", "shipped")] {
            let (path, _) = placed.iter().find(|(path, _)| path.text.starts_with(text)).unwrap();
            let plate = post.plates.iter().find(|plate| plate.scope.as_deref() == Some(key));
            assert!((path.curve.at(1.0).y - plate.unwrap().middle.y).abs() < 1.0, "{text}");
            n_checked += 1;
        }
    });
    assert_eq!(n_checked, 2);
}

#[test]
fn message_runs_from_coordinator_to_account_and_is_hidden_while_unsent() {
    let log = Playback::from_events(Preset::Repaired, transfer().world.log().to_vec());
    let layout_at = |cursor: usize| {
        let snapshot = log.snapshot_at(cursor);
        let layout = layout(&snapshot, 728.0, 400.0);
        let frame = |name: &str| layout.frame(&node(name));
        (motion::messages(&snapshot, &layout), frame("transaction/rent"), frame("account/alice"))
    };
    let cursor_of = |predicate: fn(&TraceKind) -> bool| {
        let at_alice = |event: &TraceEvent| event.node == node("account/alice");
        let found = log.events().position(|event| at_alice(event) && predicate(&event.kind));
        found.expect("alice logs the event") + 1
    };
    let arrives = cursor_of(|kind| matches!(kind, TraceKind::MessageDelivered { .. }));
    let (paths, coordinator, account) = layout_at(arrives);
    let prepare = paths.last().expect("the arriving message is drawn");
    assert_eq!((prepare.text.as_str(), prepare.is_spotlit), ("PREPARE -$30", true));
    assert!(prepare.curve.at(0.0).x > coordinator.expect("the coordinator's frame").right());
    assert!(prepare.curve.at(1.0).x < account.expect("the account's frame").left());

    // The coordinator crashed after logging its decision, before sending it to either account.
    let inquires = cursor_of(|kind| matches!(kind, TraceKind::DecisionInquired { .. }));
    assert!(layout_at(inquires).0.iter().all(|path| path.text != "commit"));
    let unsent = |cursor: usize| {
        let snapshot = log.snapshot_at(cursor);
        snapshot.object(&node("transaction/rent")).expect("the coordinator").unsent.clone()
    };
    assert_eq!(unsent(inquires), [node("account/alice"), node("account/bob")]);
    assert_eq!(unsent(log.len()), []);
}
