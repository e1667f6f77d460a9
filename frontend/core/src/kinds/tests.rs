//! What the page shows for rows and for drafts that are processing.

use super::card::Moment;
use crate::analysis::explain::{rejection, why};
use crate::analysis::narration::sentence;
use crate::diagram::layout::grid::tests::{all_rows, check};
use crate::testing::test_logs::play;
use crate::wording::plain;

/// The diagram, the objects' sentences and cards, and the answer to "Why?" at the end of a script.
fn screen(script: &str) -> String {
    let log = play(script::parse(script).unwrap_or_else(|error| panic!("{error}")), "");
    (0..=log.len()).for_each(|cursor| check(&log, &log.snapshot_at(cursor), script));
    let snapshot = &log.snapshot_at(log.len());
    let rows = all_rows(&log, snapshot).into_iter();
    let mut lines = Vec::from_iter(rows.map(|row| format!("diagram: {}", row.text)));
    for (index, event) in log.events().enumerate() {
        let text = sentence(event, log.names());
        if event.node.object_kind().is_some() && index >= log.steps()[0].start {
            lines.push(format!("transcript: {text}"));
        }
        if event.kind.rejection().is_some() {
            assert!(rejection(&log, log.names(), index).is_some(), "{text}");
        }
    }
    for object in snapshot.objects.iter() {
        let moment = Moment { snapshot, now_ms: snapshot.at_ms, is_running: false };
        let card = super::card(&object.node, moment, &[]);
        let details = Vec::from_iter(card.details.into_iter().map(|it| it.text));
        lines.push(format!("card: {} {details:?}", card.value));
    }
    lines.push(format!("why: {}", plain(&why::answer(&log, snapshot).text())));
    lines.iter().map(|line| format!("#> {line}\n")).collect()
}

/// Each script in the file is followed by its screen. `UPDATE_GOLDEN=1` rewrites those.
#[test]
fn rows_and_settlements_are_drawn_and_explained() {
    let cases = include_str!("tests/screens.txt").split("---\n").map(|case| {
        let script = case.split("#> ").next().unwrap();
        format!("{script}{}", screen(script))
    });
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/kinds/tests/screens.txt");
    test_support::assert_current(path, &Vec::from_iter(cases).join("---\n"));
}
