//! Signals that track the diagram's size and the progress of its animation.

use std::cell::RefCell;
use std::rc::Rc;

use leptos::html::Figure;
use leptos::prelude::*;

use crate::browser::screen::{prefers_reduced_motion, watch_size};
use crate::layout::motion;
use crate::layout::placement::Layout;
use crate::playback::Snapshot;

/// Context that sets a diagram's width and height, in pixels, until it has been measured.
#[derive(Clone, Copy)]
pub(crate) struct InitialSize(pub(crate) f64, pub(crate) f64);

/// Tracks the size of the figure's drawing area, in pixels.
pub(crate) fn size_of(figure: NodeRef<Figure>) -> RwSignal<(f64, f64)> {
    let InitialSize(width, height) = use_context().unwrap_or(InitialSize(728.0, 480.0));
    let size = RwSignal::new((width, height));
    Effect::new(move |_| {
        let Some(figure) = figure.get() else { return };
        let Ok(Some(area)) = figure.query_selector(".stage-room") else { return };
        watch_size(&area, move |width, height| {
            if width > 0.0
                && size.try_get_untracked().is_some_and(|current| current != (width, height))
            {
                size.set((width, height));
            }
        });
    });
    size
}

/// The longest forward jump that is animated. One step may skip a few insignificant events.
const STEP_MAX: usize = 6;

/// Runs `progress` from 0 to 1 whenever the cursor steps to an event that moves a message.
pub(super) fn animate(progress: RwSignal<f64>, snapshot: Signal<Snapshot>, layout: Memo<Layout>) {
    let generation = Rc::new(RefCell::new(0_u32));
    Effect::new(move |previous: Option<usize>| {
        let cursor = snapshot.with(|snapshot| snapshot.cursor);
        // Staging can change a snapshot in the middle of its animation.
        if previous == Some(cursor) {
            return cursor;
        }
        let is_step =
            previous.is_some_and(|previous| (previous + 1..=previous + STEP_MAX).contains(&cursor));
        *generation.borrow_mut() += 1;
        if !is_step || prefers_reduced_motion() {
            progress.set(1.0);
            return cursor;
        }
        let paths = snapshot.with_untracked(|snapshot| {
            layout.with_untracked(|layout| motion::messages(snapshot, layout))
        });
        let duration_ms = paths
            .iter()
            .filter(|path| path.is_spotlit)
            .map(motion::MessagePath::duration_ms)
            .fold(0.0, f64::max);
        if duration_ms == 0.0 {
            progress.set(1.0);
            return cursor;
        }
        progress.set(0.0);
        play(progress, duration_ms, generation.clone());
        cursor
    });
}

/// Follows `snapshot`, but stays at the previous value until the animated message has arrived.
pub(super) fn snapshot_after_arrival(
    snapshot: Signal<Snapshot>,
    has_arrived: Memo<bool>,
) -> Memo<Snapshot> {
    let last_two = Memo::new(move |previous: Option<&(Snapshot, Snapshot)>| {
        let current = snapshot.get();
        let previous = previous.map_or_else(|| current.clone(), |(latest, _)| latest.clone());
        (current, previous)
    });
    Memo::new(move |_| {
        let has_arrived = has_arrived.get();
        last_two.with(
            |(current, previous)| if has_arrived { current.clone() } else { previous.clone() },
        )
    })
}

/// Animates `progress` from 0 to 1. Stops early if `generation` changes or the signal is disposed.
fn play(progress: RwSignal<f64>, duration_ms: f64, generation: Rc<RefCell<u32>>) {
    let own_generation = *generation.borrow();
    let started_ms = now_ms();
    next_frame(move || {
        animate_frame(progress, duration_ms, generation, own_generation, started_ms)
    });
}

fn animate_frame(
    progress: RwSignal<f64>,
    duration_ms: f64,
    generation: Rc<RefCell<u32>>,
    own_generation: u32,
    started_ms: f64,
) {
    if *generation.borrow() != own_generation || progress.try_get_untracked().is_none() {
        return;
    }
    let fraction = ((now_ms() - started_ms) / duration_ms).clamp(0.0, 1.0);
    progress.try_set(fraction);
    if fraction < 1.0 {
        next_frame(move || {
            animate_frame(progress, duration_ms, generation, own_generation, started_ms)
        });
    }
}

fn next_frame(callback: impl FnOnce() + 'static) {
    request_animation_frame(callback);
}

fn now_ms() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}
