//! What the stage learns from the world outside: its size, and the passing of a moment.

use std::cell::RefCell;
use std::rc::Rc;

use leptos::html::Figure;
use leptos::prelude::*;

use crate::browser::screen::{prefers_reduced_motion, watch_size};
use crate::layout::motion;
use crate::layout::placement::Layout;
use crate::playback::Snapshot;

/// The size that a figure has before it has been measured, in pixels.
#[derive(Clone, Copy)]
pub(crate) struct FirstSize(pub(crate) f64, pub(crate) f64);

/// The size of the room inside the figure, in pixels.
pub(super) fn size_of(figure: NodeRef<Figure>) -> RwSignal<(f64, f64)> {
    let FirstSize(width, height) = use_context().unwrap_or(FirstSize(728.0, 480.0));
    let size = RwSignal::new((width, height));
    Effect::new(move |_| {
        let Some(figure) = figure.get() else { return };
        let Ok(Some(room)) = figure.query_selector(".stage-room") else { return };
        watch_size(&room, move |width, height| {
            if width > 0.0 && size.try_get_untracked().is_some_and(|now| now != (width, height)) {
                size.set((width, height));
            }
        });
    });
    size
}

/// One step of the cursor may pass over a few events that nobody looks at.
const STEP_MAX: usize = 6;

/// How far the motion of the spotlit event has come, 0 to 1.
pub(super) fn progress(snapshot: Signal<Snapshot>, layout: Memo<Layout>) -> RwSignal<f64> {
    let progress = RwSignal::new(1.0);
    let running = Rc::new(RefCell::new(0_u32));
    Effect::new(move |before: Option<usize>| {
        let cursor = snapshot.with(|snapshot| snapshot.cursor);
        let is_step =
            before.is_some_and(|before| (before + 1..=before + STEP_MAX).contains(&cursor));
        *running.borrow_mut() += 1;
        if !is_step || prefers_reduced_motion() {
            progress.set(1.0);
            return cursor;
        }
        let drawn = snapshot.with_untracked(|snapshot| {
            layout.with_untracked(|layout| motion::messages(snapshot, layout))
        });
        let duration_ms = drawn
            .iter()
            .filter(|one| one.is_spotlit)
            .map(motion::Drawn::duration_ms)
            .fold(0.0, f64::max);
        if duration_ms == 0.0 {
            progress.set(1.0);
            return cursor;
        }
        progress.set(0.0);
        play(progress, duration_ms, running.clone());
        cursor
    });
    progress
}

/// The scene as it is for who waits for the message in motion: until that has arrived, the one
/// before.
pub(super) fn arrived(snapshot: Signal<Snapshot>, has_arrived: Memo<bool>) -> Memo<Snapshot> {
    let last_two = Memo::new(move |before: Option<&(Snapshot, Snapshot)>| {
        let now = snapshot.get();
        let before = before.map_or_else(|| now.clone(), |(latest, _)| latest.clone());
        (now, before)
    });
    Memo::new(move |_| {
        let has_arrived = has_arrived.get();
        last_two.with(|(now, before)| if has_arrived { now.clone() } else { before.clone() })
    })
}

/// Runs `progress` from 0 to 1, unless another run begins or the page goes away.
fn play(progress: RwSignal<f64>, duration_ms: f64, running: Rc<RefCell<u32>>) {
    let run = *running.borrow();
    let started_ms = now_ms();
    next_frame(move || frame(progress, duration_ms, running, run, started_ms));
}

fn frame(
    progress: RwSignal<f64>,
    duration_ms: f64,
    running: Rc<RefCell<u32>>,
    run: u32,
    started_ms: f64,
) {
    if *running.borrow() != run || progress.try_get_untracked().is_none() {
        return;
    }
    let share = ((now_ms() - started_ms) / duration_ms).clamp(0.0, 1.0);
    progress.try_set(share);
    if share < 1.0 {
        next_frame(move || frame(progress, duration_ms, running, run, started_ms));
    }
}

fn next_frame(act: impl FnOnce() + 'static) {
    request_animation_frame(act);
}

fn now_ms() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}
