//! Checks that every picture is legible, at every event of its step.

use super::*;
use crate::diagram::layout::measure;
use crate::diagram::layout::shape::Shape;
use crate::testing::test_logs::scripted_lessons;

/// A laptop with and without code, half of that, a projector, and two phones with a goal's buttons.
const FRAMES: [(f64, f64); 6] = [
    (878.0, 480.0),
    (593.0, 470.0),
    (430.0, 400.0),
    (1200.0, 800.0),
    (390.0, 248.0),
    (320.0, 200.0),
];

/// Fails if a text or a box leaves the frame, or overlaps another.
pub(crate) fn check_picture(log: &Playback, snapshot: &Snapshot, place: &str) {
    let Some(picture) = &snapshot.emphasis.picture else { return };
    for (width, height) in FRAMES {
        let drawing = Drawing::new(picture, log, snapshot, (width, height));
        assert!(!drawing.tally.headline.is_empty(), "{place}: the picture is empty");
        let texts = drawing.groups.iter().flat_map(|group| &group.shapes).filter_map(|shape| {
            let Shape::Text { x, y, size, text, .. } = shape else { return None };
            Some((
                text.as_str(),
                Rect::centered(*x, y - 0.8 * size, measure::sans(text, *size), *size),
            ))
        });
        let boxes = drawing.boxes.iter().map(|it| (it.node.name(), it.area));
        let frame = Rect { width, height, ..Rect::default() };
        for all in [texts.collect::<Vec<_>>(), boxes.collect()] {
            for (index, (name, area)) in all.iter().enumerate() {
                assert_eq!(frame.union(*area), frame, "{place}: “{name}” leaves the frame");
                for (other_name, other) in &all[..index] {
                    let both = area.union(*other);
                    let is_apart = both.width >= area.width + other.width
                        || both.height >= area.height + other.height;
                    assert!(is_apart, "{place} at {width}: “{name}” overlaps “{other_name}”");
                }
            }
        }
    }
}

#[test]
fn every_picture_fits_at_every_event() {
    let mut n_steps = 0;
    for lesson in scripted_lessons() {
        let steps = lesson.steps.iter().zip(lesson.log.steps()).zip(lesson.snapshots());
        for ((step, span), at_rest) in steps.filter(|((step, _), _)| step.picture.is_some()) {
            n_steps += 1;
            for cursor in span.start..=at_rest.cursor {
                let mut snapshot = lesson.log.snapshot_at(cursor);
                lesson.log.stage(&mut snapshot, Some(&step.step), &lesson.steps);
                check_picture(&lesson.log, &snapshot, &format!("{} {}", lesson.name, step.step));
            }
        }
    }
    assert!(n_steps > 20, "{n_steps}");
}
