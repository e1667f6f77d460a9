//! Draws each batch of work as a bar on a time axis: first its wait, then a cell for each operation.

use super::Drawing;
use crate::diagram::layout::measure;
use crate::diagram::layout::shape::{Group, Rect};
use crate::diagram::map::Tally;
use crate::diagram::queue::{Batch, latest_round};
use crate::playback::{Playback, Snapshot, Tone};
use crate::wording::span;

/// Rounds that are no longer than this have the same scale, so that the learner can compare them.
const AXIS_MIN_MS: u64 = 3_200;

struct Axis {
    left: f64,
    width: f64,
    length_ms: u64,
    em: f64,
}

pub(super) fn draw(log: &Playback, snapshot: &Snapshot, area: Rect, em: f64) -> Drawing {
    let (batches, names) = (latest_round(log, snapshot), &snapshot.emphasis.names);
    let shards: Vec<_> = batches.chunk_by(|a, b| a.shard == b.shard).collect();
    let length_ms = batches.iter().map(|batch| batch.end_ms).fold(AXIS_MIN_MS, u64::max);
    let axis = Axis { left: area.left + 7.4 * em, width: area.width - 10.6 * em, length_ms, em };
    let gaps = shards.len() as f64 * 0.5 * em;
    let pitch = ((area.height - 2.0 * em - gaps) / batches.len().max(1) as f64).min(3.0 * em);
    let mut top = area.center().1 - (batches.len() as f64 * pitch + gaps + 2.0 * em) / 2.0;
    let mut drawing = Drawing { tally: tally(&batches, shards.len()), ..Drawing::default() };
    for own in shards {
        let (title, frame) =
            (names.title(&own[0].shard), Rect { top, height: own.len() as f64 * pitch, ..area });
        let mut group = Group::new("region", Tone::Plain);
        group.path("box", frame.path(0.6 * em));
        group.text(
            "value",
            (area.left + 3.0 * em, frame.center().1 + 0.35 * em),
            em,
            title.clone(),
        );
        drawing.groups.push(group);
        for batch in own {
            let (row, client) = ((top + 0.14 * pitch, 0.72 * pitch), batch.client.name());
            drawing.groups.push(axis.wait(batch.start_ms, row));
            drawing.groups.push(axis.work(batch, row).of(names.badge(client)));
            let end = if batch.is_done {
                format!("done at {}", span(batch.end_ms))
            } else {
                "not done".to_owned()
            };
            drawing
                .sentences
                .push(format!("{title}, {client}: waited {}, {end}", span(batch.start_ms)));
            top += pitch;
        }
        top += 0.5 * em;
    }
    drawing.groups.push(axis.ticks(top));
    drawing
}

fn tally(batches: &[Batch], n_shards: usize) -> Tally {
    let Some(end_ms) = batches.iter().map(|batch| batch.end_ms).max() else {
        return Tally::new(Tone::Plain, "No work yet", "Each request will appear as a bar");
    };
    let n_done = batches.iter().filter(|batch| batch.is_done).count();
    if n_done < batches.len() {
        return Tally::new(Tone::Plain, format!("{n_done} of {} done", batches.len()), "");
    }
    let n_operations: i64 = batches.iter().map(|batch| batch.n_operations).sum();
    let rate = n_operations as f64 * 1_000.0 / end_ms.max(1) as f64;
    let cost = if n_shards == 1 {
        String::new()
    } else {
        format!(", but a total now takes {n_shards} reads")
    };
    let detail = format!("{rate:.0} operations per second{cost}");
    Tally::new(Tone::Plain, format!("Done in {}", span(end_ms)), detail)
}

impl Axis {
    fn x(&self, ms: u64) -> f64 {
        self.left + self.width * ms as f64 / self.length_ms as f64
    }

    fn wait(&self, waited_ms: u64, (top, height): (f64, f64)) -> Group {
        let bar = Rect { left: self.left, top, width: self.x(waited_ms) - self.left - 2.0, height };
        let mut group = Group::new("wait", Tone::Warning);
        if bar.width > 0.0 {
            group.path("span dashed", bar.path(4.0));
        }
        let labels = [format!("waits {}", span(waited_ms)), "waits".to_owned()];
        if let Some(text) = labels.into_iter().find(|it| measure::sans(it, self.em) < bar.width) {
            group.text("label", (bar.center().0, bar.center().1 + 0.35 * self.em), self.em, text);
        }
        group
    }

    fn work(&self, batch: &Batch, (top, height): (f64, f64)) -> Group {
        let (start, end, em) = (self.x(batch.start_ms), self.x(batch.end_ms), self.em);
        let width = (end - start) / batch.n_operations.max(1) as f64;
        let cell = |index| {
            let left = start + index as f64 * width;
            Rect { left, top, width: (width - 2.0).max(1.0), height }.path(2.0)
        };
        let baseline = top + height / 2.0 + 0.35 * em;
        let mut group = Group::new("batch", Tone::Held);
        group.text("value", (self.left - 0.8 * em, baseline), em, batch.client.name().to_owned());
        let cells = (0..batch.n_operations).map(cell).collect();
        group.path(if batch.is_done { "member" } else { "span" }, cells);
        if batch.is_done {
            group.text("label", (end + 1.6 * em, baseline), em, span(batch.end_ms));
        }
        group
    }

    fn ticks(&self, y: f64) -> Group {
        let mut group = Group::new("axis", Tone::Earlier);
        group.path("line", format!("M{:.1} {y:.1}h{:.1}", self.left, self.width));
        let n_seconds = self.length_ms / 1_000;
        for second in (0..=n_seconds).step_by(n_seconds.div_ceil(5) as usize) {
            let x = self.x(second * 1_000);
            group.path("line", format!("M{x:.1} {y:.1}v4"));
            group.text("label", (x, y + 1.4 * self.em), self.em, format!("{second} s"));
        }
        group
    }
}
