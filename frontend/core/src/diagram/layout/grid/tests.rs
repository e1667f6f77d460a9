//! Checks the diagram of every lesson step and every shortest win. The tests of the fault list run the
//! same checks on each chain of faults.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use test_support::sweep;

use super::*;
use crate::diagram::layout::measure;
use crate::diagram::layout::picture::Drawing;
use crate::diagram::layout::shape::Shape;
use crate::diagram::sequence::{End, Leg};
use crate::kinds::{self, card::Moment};
use crate::playback::Tone;
use crate::playback::intervals::IntervalKind;
use crate::testing::test_logs::{
    all_lessons, lesson, node, scripted_lessons, shortest_wins, transfers,
};

mod counterexamples;
mod phone;
mod printed;
mod stories;

/// The rows in a 1366×680 window, beside code on a 1280×720 projector, and on a 390×664 phone.
const FRAMES: [(f64, f64); 3] = [(864.0, 407.0), (602.0, 316.0), (390.0, 212.0)];

/// The events that change an object's state, and the faults. Every rejection must be drawn too.
const DRAWN: &str = "lease_granted lease_renewed lease_expired lease_released waiter_queued \
    waiter_timed_out waiter_left lock_delay_begun claimed write_admitted write_applied \
    operation_numbered operation_applied work_begun work_done shard_sealed shard_opened \
    account_opened prepared precommitted hold_committed hold_aborted hold_resolved tombstone_left \
    decided_alone outcome_learned mixed_found preparing_recorded precommit_recorded \
    decision_recorded transaction_done transaction_forgotten written_off ballot_promised \
    votes_accepted locked unlocked election_stored election_deleted \
    client_paused client_resumed crashed restarted clock_set request_dropped request_delayed \
    request_duplicated reply_dropped reply_failed message_held message_delayed message_dropped \
    message_duplicated message_failed call_disturbed store_failed";

fn view((width, height): (f64, f64)) -> View {
    let hosting = Some(Hosting { is_simulated: false, has_own_clients: true });
    let can_grow = (width, height) == FRAMES[2];
    View { width, height, can_grow, hosting, has_controls: true, ..View::default() }
}

/// Every row of the run.
pub(crate) fn all_rows(log: &Playback, snapshot: &Snapshot) -> Vec<Entry> {
    Grid::whole(log, snapshot, FRAMES[0].0).entries
}

/// The labels that a laptop shows.
pub(crate) fn visible_rows(log: &Playback, snapshot: &Snapshot) -> Vec<String> {
    texts(Grid::new(log, snapshot, view(FRAMES[0])).visible())
}

fn texts(entries: &[Entry]) -> Vec<String> {
    entries.iter().map(|entry| entry.text.clone()).collect()
}

/// Checks that some rows start with `expected`, in this order.
#[track_caller]
pub(crate) fn assert_in_order(rows: &[String], expected: &[&str]) {
    let mut rest = rows.iter();
    for start in expected {
        assert!(rest.any(|row| row.starts_with(start)), "no “{start}” in {rows:#?}");
    }
}

/// Fails if the diagram at `snapshot` leaves something out, or draws it in the wrong place.
#[track_caller]
pub(crate) fn check(log: &Playback, snapshot: &Snapshot, place: &str) {
    let start = sequence::window_start(log, snapshot, 1);
    let mut rows = sequence::rows(log, snapshot, start);
    assert!(rows.is_sorted_by_key(|row| row.index), "{place}: the rows are out of order");
    let drawn: BTreeSet<_> = rows.iter().flat_map(|row| &row.events).collect();
    for index in start..snapshot.cursor {
        let kind = &log.at(index).kind;
        let is_hidden = snapshot.emphasis.hides_timers && kind.tag() == "clock_set";
        let matters = DRAWN.split(' ').any(|tag| tag == kind.tag()) || kind.rejection().is_some();
        assert!(!matters || is_hidden || drawn.contains(&index), "{place}: no row has {kind:?}");
    }
    check_senders(log, &rows, place);
    let story = slots::story_start(log, snapshot);
    // The timers of a lesson's earlier scenario keep running, but are no part of this story.
    rows.retain(|row| {
        let is_timer = row.is_inquiry() || row.arrow().is_none();
        let is_elsewhere = row.nodes().into_iter().any(|node| !snapshot.shows(node));
        let is_setup = row.index < story;
        !(is_elsewhere && (is_timer || is_setup))
    });
    for frame in FRAMES {
        let (grid, place) =
            (Grid::new(log, snapshot, view(frame)), format!("{place} at {frame:?}"));
        check_consecutive(&grid, &rows, &place);
        check_text(&grid, &place);
        check_buttons(&grid, &place);
        check_crosses(&grid, &place);
    }
}

/// A message that arrives must not be drawn as leaving a node that is down.
fn check_senders(log: &Playback, rows: &[Row<'_>], place: &str) {
    for row in rows {
        let Some(arrow) = row.arrow().filter(|arrow| arrow.departure.is_none()) else { continue };
        let Leg { from, end, .. } = &arrow.legs[0];
        let mut intervals = log.intervals().before(row.index).iter();
        let is_down = intervals.any(|it| {
            (&it.node, &it.kind) == (from, &IntervalKind::Down) && it.is_open_at(row.index)
        });
        assert!(
            !is_down || *end != End::Arrived,
            "{place}: {from} is down, but sends {:?}",
            arrow.call
        );
    }
}

/// The visible slots must have every row from their first to the latest.
fn check_consecutive(grid: &Grid, rows: &[Row<'_>], place: &str) {
    let keys: BTreeSet<_> = grid.entries.iter().map(|entry| entry.key).collect();
    assert_eq!(keys.len(), grid.entries.len(), "{place}: two rows have one key");
    let drawn = || grid.entries.iter().filter(|entry| entry.group.is_some());
    let shown: Vec<_> = drawn().flat_map(|entry| &entry.events).collect();
    let all: Vec<_> = rows.iter().flat_map(|row| &row.events).collect();
    assert!(all.ends_with(&shown), "{place}: a gap in {:#?}", texts(grid.visible()));
    // A request shares an event with the row of its response, so find each entry's rows by position.
    let mut owners = rows
        .iter()
        .flat_map(|row| row.events.iter().map(move |_| row))
        .skip(all.len() - shown.len());
    for entry in drawn() {
        assert!(grid.y_of(entry.end_slot) <= grid.floor, "{place}: a card covers a row");
        let own: Vec<_> = owners.by_ref().take(entry.events.len()).collect();
        let is_trouble =
            |row: &Row<'_>| matches!(row.tone, Tone::Fault | Tone::Harm | Tone::Earlier);
        assert!(
            !entry.is_summary || !own.into_iter().any(is_trouble),
            "{place}: “{}” hides trouble",
            entry.text
        );
    }
    let n_held = grid.entries.iter().filter(|entry| entry.held.is_some()).count();
    assert_eq!(n_held, rows.iter().filter_map(Row::held).count(), "{place}: held messages");
}

fn check_text(grid: &Grid, place: &str) {
    let check = |group: &Group, area: Rect| {
        for shape in &group.shapes {
            let Shape::Text { x, y, size, text, class } = shape else { continue };
            let half = measure::sans(text, *size) / 2.0;
            let is_inside = area.left <= x - half + 0.01
                && x + half <= area.left + area.width + 0.01
                && area.top <= y - size * 0.8
                && y + size * 0.2 <= area.top + area.height;
            assert!(is_inside, "{place}: “{text}” is outside {area:?}");
            let size_min = if group.class == "detail" { 12.0 } else { grid.metrics.text };
            assert!(*size >= size_min, "{place}: “{text}” has shrunk");
            let is_cut_number =
                text.strip_suffix('…').is_some_and(|it| it.ends_with(char::is_numeric));
            assert!(*class != "value" || !is_cut_number, "{place}: the value “{text}”");
            let is_row = area.height == grid.metrics.pitch;
            assert!(
                !is_row || !text.is_empty() && !text.ends_with('…'),
                "{place}: {class} “{text}”"
            );
        }
    };
    let (width, height) = (grid.view.width, grid.view.height);
    grid.ground.iter().for_each(|group| check(group, Rect { left: 0.0, top: 0.0, width, height }));
    let titles: BTreeSet<_> = grid.columns.iter().map(|column| &column.title).collect();
    assert_eq!(titles.len(), grid.columns.len(), "{place}: two columns look alike");
    for group in grid.entries.iter().filter_map(|entry| entry.group.as_ref()) {
        check(group, Rect { left: 0.0, top: 0.0, width, height: grid.metrics.pitch });
        let mut others = group.clone();
        while let Some(shape) = others.shapes.pop() {
            let Shape::Text { x, size, text, .. } = shape else { continue };
            let half = measure::sans(&text, size) / 2.0;
            assert!(!others.has_text_in(x - half..x + half), "{place}: “{text}” is covered");
        }
    }
    let cards = Rect { left: 0.0, top: grid.floor, width, height: height - grid.floor };
    grid.printed_cards.iter().for_each(|group| check(group, cards));
}

/// A lost message's cross must not touch its label.
fn check_crosses(grid: &Grid, place: &str) {
    for entry in grid.visible() {
        let (Some(group), Some((_, tip))) = (&entry.group, entry.travel) else { continue };
        let is_lost =
            group.shapes.iter().any(|it| matches!(it, Shape::Path { class: "tip cross", .. }));
        let is_low =
            |it: &Shape| matches!(it, Shape::Text { y, .. } if *y > arrows::line_y(grid) - 8.0);
        let mut low = group.clone();
        low.shapes.retain(is_low);
        assert!(!is_lost || !low.has_text_in(tip - 5.0..tip + 5.0), "{place}: {}", entry.text);
    }
}

/// Deliver must be a 44 px target at the tip of its arrow, and the other buttons must fit beside it.
fn check_buttons(grid: &Grid, place: &str) {
    for entry in grid.visible() {
        let Some(Held { deliver, others, .. }) = &entry.held else { continue };
        let (place, (_, tip)) = (format!("{place}: {}", entry.text), entry.travel.unwrap());
        assert!([deliver.start, deliver.end].contains(&tip), "{place}");
        assert!(grid.y_of(entry.end_slot) - grid.y_of(entry.slot) >= 44.0, "{place}");
        assert!(others.end <= deliver.start || deliver.end <= others.start, "{place}");
        for (room, width) in [(deliver, 44.0), (others, 90.0)] {
            let is_inside = 0.0 <= room.start && room.end <= grid.view.width;
            assert!(is_inside && room.end - room.start >= width, "{place}: {room:?}");
        }
    }
}

#[test]
fn every_step_and_every_win_is_complete_and_fits() {
    for lesson in scripted_lessons() {
        for (step, snapshot) in lesson.steps.iter().zip(lesson.snapshots()) {
            check(&lesson.log, &snapshot, &format!("{} {}", lesson.name, step.step));
            for frame in FRAMES {
                for Column { title, .. } in Grid::new(&lesson.log, &snapshot, view(frame)).columns {
                    assert!(
                        !title.contains(['…', '(', '#']),
                        "{} {}: {title}",
                        lesson.name,
                        step.step
                    );
                }
            }
        }
    }
    for (name, log, snapshot) in shortest_wins() {
        check(&log, &snapshot, &name);
    }
}

#[test]
fn sweep_every_golden_log_is_complete_and_fits_at_any_event() {
    for (name, log) in sweep::cases(all_lessons()) {
        for cursor in (0..=log.len()).rev().step_by(3) {
            check(&log, &log.snapshot_at(cursor), &format!("{name} at {cursor}"));
        }
    }
}

#[test]
fn a_row_keeps_its_key_while_the_log_grows() {
    for (name, log) in all_lessons() {
        let notes = |cursor| {
            let rows = all_rows(&log, &log.snapshot_at(cursor)).into_iter();
            rows.filter(|entry| entry.text.contains(": pauses"))
                .map(|entry| (entry.key, entry.text))
                .collect::<Vec<_>>()
        };
        let (half, all) = (notes(log.len() / 2), notes(log.len()));
        assert_eq!(half, all[..half.len()], "{name}");
    }
}

#[test]
fn a_long_log_has_rows_and_columns_only_for_its_end() {
    let log = transfers(200);
    let snapshot = log.snapshot_at(log.len());
    let grid = Grid::new(&log, &snapshot, view(FRAMES[0]));
    assert!(grid.is_cut);
    assert!(grid.columns.iter().map(|column| column.nodes.len()).sum::<usize>() < 12);

    let reading = Reading { n_extensions: 1, ..Reading::default() };
    let extended = Grid::new(&log, &snapshot, View { reading, ..view(FRAMES[0]) });
    assert!(extended.entries.len() > grid.entries.len());
    assert_eq!(texts(extended.visible()).last(), texts(grid.visible()).last());

    let whole = Grid::whole(&log, &snapshot, FRAMES[0].0);
    assert_eq!(whole.entries[0].text, "Only the last 200 rows are shown");
    assert_eq!(whole.visible().len(), WHOLE_ROWS_MAX + 1);
}

/// The diagram at the end of a lesson's step.
fn grid_of(lesson: &str, step: &str, frame: (f64, f64)) -> Grid {
    let (log, snapshot) = end_of(lesson, step);
    Grid::new(&log, &snapshot, view(frame))
}

pub(crate) fn end_of(lesson: &str, step: &str) -> (Playback, Snapshot) {
    let lesson = scripted_lessons().into_iter().find(|it| it.name == lesson).unwrap();
    let position = lesson.steps.iter().position(|it| it.step == step).unwrap();
    let snapshot = lesson.snapshots().remove(position);
    (lesson.log, snapshot)
}

fn column_names(grid: &Grid) -> String {
    let name =
        |column: &Column| column.nodes.iter().map(NodeId::name).collect::<Vec<_>>().join("+");
    grid.columns.iter().map(name).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_coordinator_stands_between_its_participants() {
    let blocked = |frame| column_names(&grid_of("the-coordinator-dies decided", "second", frame));
    assert_eq!(blocked(FRAMES[0]), "App alice tx-1 bob tx-2 carol");
    assert_eq!(blocked(FRAMES[2]), "App alice tx-1 bob tx-2 carol");
    let three = grid_of("blast-radius own", "decided", FRAMES[0]);
    assert_eq!(column_names(&three), "App alice tx-1 bob carol tx-2 dave erin tx-3 frank");
}

#[test]
fn held_messages_keep_their_height() {
    let steps = ["first", "second"];
    let [few, more] =
        steps.map(|it| grid_of("overdraft-by-two-honest-votes repaired", it, FRAMES[0]));
    assert!(few.entries.len() < more.entries.len());
    assert_eq!(few.metrics.pitch, more.metrics.pitch);
}

#[test]
fn batches_on_two_shards_overlap_as_bars() {
    let grid = grid_of("one-hot-key own", "both", FRAMES[0]);
    assert_eq!(grid.bars.len(), 3);
}

#[test]
fn a_rejected_client_is_not_shown_as_waiting() {
    let log = lesson("the-coordinator-dies", "lost-log");
    let index = log.events().position(|event| event.kind.tag() == "run_refused").unwrap();
    let snapshot = log.snapshot_at(index + 1);
    let moment = Moment { snapshot: &snapshot, now_ms: snapshot.at_ms, is_running: false };
    assert_eq!(
        kinds::card(&node("client/App"), moment, &[node("transaction/tx-3")]).value,
        "retry rejected"
    );
}

/// Lets a reviewer read what every step adds to its diagram.
#[test]
fn diagrams_match_the_golden_file() {
    let mut text = String::new();
    for lesson in scripted_lessons() {
        for (step, snapshot) in lesson.steps.iter().zip(lesson.snapshots()) {
            let caption =
                step.caption.as_ref().unwrap_or_else(|| panic!("{step:?} has no caption"));
            writeln!(text, "{} {}: {caption}", lesson.name, step.step).unwrap();
            let mut rows = all_rows(&lesson.log, &snapshot);
            rows.retain(|row| row.is_in_step);
            rows.iter().for_each(|row| writeln!(text, "  {}", row.text).unwrap());
            let picture = step.picture.as_ref();
            if let Some(drawing) =
                picture.map(|it| Drawing::new(it, &lesson.log, &snapshot, FRAMES[0]))
            {
                writeln!(text, "  = {} {}.", drawing.tally, drawing.sentences.join(". ")).unwrap();
            }
            for (frame, name) in FRAMES.into_iter().zip(["laptop", "projector", "phone"]) {
                let grid = Grid::new(&lesson.log, &snapshot, view(frame));
                let n = grid.above().iter().filter(|it| it.is_in_step).count();
                let place = format!("{} {}", lesson.name, step.step);
                assert!(n == 0 || picture.is_some(), "{place} is too long for a {name} by {n}");
            }
            for label in step.row_labels.iter().flat_map(|own| &own.labels) {
                let is_used = rows.iter().any(|row| row.text.contains(label));
                assert!(is_used, "{} {}: “{label}” matches no row", lesson.name, step.step);
            }
        }
    }
    for (name, log, snapshot) in shortest_wins() {
        writeln!(text, "{name}").unwrap();
        all_rows(&log, &snapshot).iter().for_each(|row| writeln!(text, "  {}", row.text).unwrap());
    }
    crate::testing::golden::assert_current("diagrams.txt", &text);
}
