//! Writes a sentence for each event, and a line for each row that no event describes.

use protocol::trace::TraceKind;

use crate::analysis::narration;
use crate::diagram::sequence::{self, labels};
use crate::playback::{Names, Playback};

/// How many events get their rows at once. The cost of the rows grows faster than their number.
const BATCH: usize = 256;

pub fn text(title: &str, log: &Playback) -> String {
    let (mut text, mut has_started) = (format!("{title}\n\n"), false);
    for start in (0..log.len()).step_by(BATCH) {
        let snapshot = log.snapshot_at(log.len().min(start + BATCH));
        let has_rows = sequence::has_inferred_row(log, &snapshot, start);
        let rows = if has_rows { sequence::rows(log, &snapshot, start) } else { Vec::new() };
        for index in start..snapshot.cursor {
            let event = log.at(index);
            has_started |= event.node.is_client();
            // Omit the initial rule changes, which the script already lists.
            let is_setup = !has_started && matches!(event.kind, TraceKind::RulesChanged { .. });
            let mut lines =
                Vec::from_iter((!is_setup).then(|| narration::sentence(event, log.names())));
            for (position, row) in rows.iter().enumerate().filter(|(_, row)| row.index == index) {
                if row.is_inferred() {
                    let label = labels::label(&rows, position, &snapshot);
                    let line = labels::with_names(row, &label, &Names::default()) + ".";
                    lines.insert(if row.precedes_its_event(log) { 0 } else { lines.len() }, line);
                }
            }
            let elapsed_s = log.elapsed_ms(index) as f64 / 1_000.0;
            text.extend(lines.iter().map(|line| format!("{elapsed_s:>9.3} s  {line}\n")));
        }
    }
    text
}
