//! Playback pacing: advances the cursor one event at a time, slowly enough to follow.
//!
//! Playback speeds up when there is a backlog. With reduced motion, the cursor stops only at
//! decisive events.
//!
//! Invariant: at most one timer is running, and it only advances the cursor.

use frontend_core::playback::Playback;
use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use super::{CursorTarget, LabView};
use crate::browser::screen::prefers_reduced_motion;

/// Playback speeds up when the backlog exceeds this many events.
const BACKLOG_THRESHOLD: usize = 14;
/// The maximum lookahead when counting the backlog.
const BACKLOG_MAX: usize = 200;

impl LabView {
    /// Plays to the latest event and follows new ones.
    pub(crate) fn follow(self) {
        self.cursor_target.set(CursorTarget::Newest);
        self.play();
    }

    /// Shows the first `n` events immediately.
    pub(crate) fn jump(self, n: usize) {
        self.jump_and_pause(n, n);
    }

    /// Shows the new events immediately, as far as a skip of held time, and plays from there.
    pub(crate) fn jump_to_next_skip(self) {
        let cursor = self.cursor.get_untracked();
        let skip = self.playback.with_untracked(|log| {
            (cursor.saturating_sub(1)..log.len()).find(|index| log.skipped_ms(*index).is_some())
        });
        match skip {
            Some(index) if index < cursor => {}
            Some(index) => {
                self.stop_timer();
                self.cursor.set(index + 1);
                self.play();
            }
            None => self.jump(usize::MAX),
        }
    }

    /// Jumps to the decisive event of the step that ends at `n`.
    pub(crate) fn jump_to_end(self, n: usize) {
        self.jump_and_pause(
            n,
            self.playback.with_untracked(|log| log.pause_position(n.min(log.len()))),
        );
    }

    fn jump_and_pause(self, n: usize, pause_position: usize) {
        let n_events = self.playback.with_untracked(Playback::len);
        self.stop_timer();
        self.cursor.set(pause_position.min(n_events));
        self.cursor_target.set(if n >= n_events {
            CursorTarget::Newest
        } else {
            CursorTarget::Until(n)
        });
    }

    /// Stops at the current end of the log, even if more events arrive.
    pub(crate) fn stop_following(self) {
        let n_events = self.playback.with_untracked(Playback::len);
        self.cursor_target.set(CursorTarget::Until(n_events));
    }

    /// Plays until `n` events are shown.
    pub(crate) fn play_to(self, n: usize) {
        let n_events = self.playback.with_untracked(Playback::len);
        self.cursor_target.set(if n >= n_events {
            CursorTarget::Newest
        } else {
            CursorTarget::Until(n)
        });
        if self.cursor.get_untracked() > n {
            self.cursor.set(n);
        }
        self.play();
    }

    /// Whether the cursor has yet to reach its target.
    pub(crate) fn is_playing(self) -> bool {
        self.cursor.get() < self.goal()
    }

    /// Jumps to the cursor's target.
    pub(crate) fn skip(self) {
        self.stop_timer();
        self.cursor.set(self.goal_untracked());
        self.notify_arrival();
    }

    /// Moves from the decisive event past the trailing events that only report it.
    pub(crate) fn leave_pause_position(self) {
        let cursor = self.cursor.get_untracked();
        let n_events = self.playback.with_untracked(Playback::len);
        let end = match self.cursor_target.get_untracked() {
            CursorTarget::Newest => n_events,
            CursorTarget::Until(n) => n.min(n_events),
        };
        if cursor == self.goal_untracked() && cursor < end {
            self.cursor.set(end);
        }
    }

    /// Starts the timer, unless it is running or the cursor is at its target.
    pub(super) fn play(self) {
        if self.engine.try_with_value(|engine| engine.timer.is_some()).unwrap_or(true) {
            return;
        }
        let (cursor, goal) = (self.cursor.get_untracked(), self.goal_untracked());
        if cursor >= goal {
            self.notify_arrival();
            return;
        }
        let pause_ms = match cursor {
            0 => 0.0,
            _ if self.is_skipped(cursor) => 0.0,
            _ => self.dwell_ms(cursor, goal),
        };
        let timer = Timeout::new(pause_ms as u32, move || {
            let taken = self.engine.try_update_value(|engine| engine.timer = None);
            if taken.is_none() {
                return;
            }
            let goal = self.goal_untracked();
            let mut next = self.cursor.get_untracked() + 1;
            // Skip events with no display time in the same tick.
            while next < goal && self.is_skipped(next) {
                next += 1;
            }
            self.cursor.set(next.min(goal.max(self.cursor.get_untracked())));
            self.play();
        });
        self.engine.update_value(|engine| engine.timer = Some(timer));
    }

    fn notify_arrival(self) {
        let callback = self.engine.try_with_value(|engine| {
            engine.arrivals.notify_waiters();
            engine.on_arrival.clone()
        });
        if let Some(callback) = callback.flatten() {
            callback();
        }
    }

    fn stop_timer(self) {
        self.engine.update_value(|engine| engine.timer = None);
    }

    fn goal(self) -> usize {
        let target = self.cursor_target.get();
        self.playback.with(|log| match target {
            CursorTarget::Newest => log.pause_position(log.len()),
            CursorTarget::Until(n) => log.pause_position(n.min(log.len())),
        })
    }

    fn goal_untracked(self) -> usize {
        untrack(|| self.goal())
    }

    /// Whether to skip the event before `cursor`. Reduced motion skips all but decisive events.
    fn is_skipped(self, cursor: usize) -> bool {
        self.playback.with_untracked(|log| {
            let index = cursor - 1;
            log.display_ms(index) == 0 || (prefers_reduced_motion() && !log.is_decisive(index))
        })
    }

    /// How long to show the event before `cursor`. A larger backlog shortens the time.
    fn dwell_ms(self, cursor: usize, goal: usize) -> f64 {
        let pace = self.pace.get_untracked();
        self.playback.with_untracked(|log| {
            if let Some(drain_ms) = log.drain_ms(cursor - 1) {
                return drain_ms as f64;
            }
            let display_ms = log.display_ms(cursor - 1) as f64 * pace;
            if log.is_decisive(cursor - 1) {
                return display_ms;
            }
            let waiting = (cursor..goal).take(BACKLOG_MAX);
            let n_waiting = waiting.filter(|index| log.display_ms(*index) > 0).count();
            let speedup = (n_waiting as f64 / BACKLOG_THRESHOLD as f64).max(1.0);
            display_ms / speedup
        })
    }
}
