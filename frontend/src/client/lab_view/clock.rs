//! The animation clock for the diagram's countdowns.
//!
//! It shows the lab's current time when the cursor is at the latest event, and the current event's
//! timestamp during playback. After playback it catches up smoothly. With reduced motion, it ticks
//! instead of animating. A held clock moves only while the cursor is on a skip.
//!
//! Invariant: animation frames are requested only while the diagram depends on the time.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use frontend_core::playback::{Client, Snapshot};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::prelude::Closure;

use super::LabView;
use crate::browser::clock::uptime_ms;
use crate::browser::screen::prefers_reduced_motion;

/// The fraction of the lag recovered per frame.
const CATCH_UP: f64 = 0.06;
const FRAME_MS: f64 = 16.0;
const LAG_MAX_MS: f64 = 30_000.0;
/// With more time left than this, a lease's ring does not visibly move between frames.
const RING_MOVES_MS: f64 = 90_000.0;
/// The redraw interval with reduced motion.
const TICK_MS: u32 = 500;
/// A pause is counted in tenths of a second.
const PAUSE_TICK_MS: u32 = 100;

/// The time that a diagram shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Time {
    /// The Unix time.
    pub(crate) now_ms: u64,
    pub(crate) is_running: bool,
    /// The held time that a skip has reached. Any time outside the skip stands for its nearer end.
    pub(crate) skipped_to_ms: u64,
}

impl Time {
    pub(crate) fn still(now_ms: u64) -> Self {
        Self { now_ms, is_running: false, skipped_to_ms: 0 }
    }
}

/// The diagram's clock. While `is_frozen`, it stays at the snapshot's time.
pub(crate) fn diagram_clock(
    lab_view: LabView,
    snapshot: Memo<Snapshot>,
    is_frozen: Signal<bool>,
) -> Signal<Time> {
    let shown = RwSignal::new(Time::still(0));
    let frame = Rc::new(Frame::default());
    let holder = StoredValue::new_local(Rc::clone(&frame));
    // The cursor of the latest tick, and when it was first shown.
    let arrival = Cell::new((0, 0.0));
    let tick = move || {
        let snapshot = snapshot.try_get_untracked()?;
        if arrival.get().0 != snapshot.cursor {
            arrival.set((snapshot.cursor, uptime_ms()));
        }
        if let Some(skip_ms) = &snapshot.skip_ms {
            let drain_ms = lab_view.playback.try_read_untracked()?.drain_ms(snapshot.cursor - 1)?;
            let share = match prefers_reduced_motion() {
                true => 1.0,
                false => (uptime_ms() - arrival.get().1) / drain_ms as f64,
            };
            let skipped_to_ms =
                skip_ms.start + (share * (skip_ms.end - skip_ms.start) as f64) as u64;
            if share < 1.0 {
                shown.try_set(Time { skipped_to_ms, ..Time::still(snapshot.at_ms) });
                return Some(Redraw::NextFrame);
            }
        }
        // A lock on real time keeps counting down after another one's skip.
        let skipped_to_ms = snapshot.skip_ms.as_ref().map_or(0, |skip_ms| skip_ms.end);
        let show = |now_ms: f64| {
            shown.try_set(Time { now_ms: now_ms as u64, is_running: true, skipped_to_ms })
        };
        let at_ms = snapshot.at_ms as f64;
        // A recording has no live clock.
        let is_now = lab_view.driver().is_some()
            && !untrack(|| is_frozen.get() || lab_view.is_replay() || lab_view.is_playing());
        if !is_now {
            shown.try_set(Time { skipped_to_ms, ..Time::still(snapshot.at_ms) });
            return Some(Redraw::Never);
        }
        let real_ms = lab_view.now_ms() as f64;
        let last_ms = (shown.try_get_untracked()?.now_ms as f64).max(at_ms);
        if prefers_reduced_motion() {
            let next_ms = real_ms.max(last_ms);
            show(next_ms);
            return Some(match next_redraw(&snapshot, next_ms) {
                Redraw::NextFrame | Redraw::AfterMs(..TICK_MS) => Redraw::AfterMs(TICK_MS),
                later => later,
            });
        }
        let lag_ms = real_ms - last_ms;
        // Jump instead of animating if the lag is very large, or if no ring would show the motion.
        let gained_ms = lag_ms.clamp(0.0, FRAME_MS) + (lag_ms - FRAME_MS).max(0.0) * CATCH_UP;
        let is_smooth =
            lag_ms <= LAG_MAX_MS && next_redraw(&snapshot, last_ms) == Redraw::NextFrame;
        let next_ms = if is_smooth { last_ms + gained_ms } else { real_ms.max(last_ms) };
        show(next_ms);
        Some(next_redraw(&snapshot, next_ms))
    };
    *frame.tick.borrow_mut() = Some(Box::new(tick));
    Effect::new(move |_| {
        snapshot.track();
        is_frozen.track();
        lab_view.cursor.track();
        lab_view.cursor_target.track();
        lab_view.playback.track();
        holder.with_value(Frame::schedule);
    });
    on_cleanup(move || {
        holder.try_with_value(|frame| frame.end());
    });
    shown.into()
}

/// When the diagram next needs a redraw.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Redraw {
    NextFrame,
    AfterMs(u32),
    Never,
}

fn next_redraw(snapshot: &Snapshot, now_ms: f64) -> Redraw {
    match snapshot.next_expiry_ms(now_ms as u64) {
        Some(expiry_ms) if expiry_ms as f64 - now_ms < RING_MOVES_MS => Redraw::NextFrame,
        _ if !snapshot.holds_time() && snapshot.clients.iter().any(Client::is_paused) => {
            Redraw::AfterMs(PAUSE_TICK_MS)
        }
        Some(_) => Redraw::AfterMs(1_000),
        None => Redraw::Never,
    }
}

type Tick = Box<dyn Fn() -> Option<Redraw>>;

/// Keeps at most one animation frame pending.
#[derive(Default)]
struct Frame {
    tick: RefCell<Option<Tick>>,
    callback: RefCell<Option<Closure<dyn FnMut()>>>,
    handle: Cell<Option<i32>>,
    later: RefCell<Option<Timeout>>,
}

impl Frame {
    fn schedule(self: &Rc<Self>) {
        if self.handle.get().is_some() || self.tick.borrow().is_none() {
            return;
        }
        let Some(window) = web_sys::window() else { return };
        if self.callback.borrow().is_none() {
            let weak = Rc::downgrade(self);
            let run = Closure::<dyn FnMut()>::new(move || {
                let Some(this) = weak.upgrade() else { return };
                this.handle.set(None);
                let next = this.tick.borrow().as_ref().and_then(|tick| tick());
                match next {
                    Some(Redraw::NextFrame) => this.schedule(),
                    Some(Redraw::AfterMs(delay_ms)) => this.schedule_later(delay_ms),
                    _ => {}
                }
            });
            *self.callback.borrow_mut() = Some(run);
        }
        let callback = self.callback.borrow();
        let Some(callback) = callback.as_ref() else { return };
        self.handle.set(window.request_animation_frame(callback.as_ref().unchecked_ref()).ok());
    }

    fn schedule_later(self: &Rc<Self>, delay_ms: u32) {
        let weak = Rc::downgrade(self);
        let schedule = move || {
            if let Some(this) = weak.upgrade() {
                this.schedule();
            }
        };
        *self.later.borrow_mut() = Some(Timeout::new(delay_ms, schedule));
    }

    fn end(&self) {
        self.later.borrow_mut().take();
        if let (Some(handle), Some(window)) = (self.handle.take(), web_sys::window()) {
            let _ = window.cancel_animation_frame(handle);
        }
        self.tick.borrow_mut().take();
    }
}
