//! The cursor's pace: one event at a time, slowly enough to be seen.
//!
//! A real lab does five things in ten milliseconds. They are shown one after the other,
//! each for as long as it takes to look at; when many wait, faster. With reduced motion
//! the cursor jumps to what decides, and from there to the end.
//!
//! Invariant: one timer at most is running, and all it does is move the cursor on.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use protocol::trace::{Remark, TraceKind};

use super::{Heading, Watch};
use crate::browser::screen::prefers_reduced_motion;
use crate::playback::Playback;

/// How long an event is looked at when nothing hurries, in ms.
const MESSAGE_MS: f64 = 620.0;
const DECISION_MS: f64 = 520.0;
const OTHER_MS: f64 = 380.0;
/// A refusal, or what breaks an invariant: the message's way to it, and time to read.
const DECISIVE_MS: f64 = 2_600.0;
/// From this many waiting events on, each is looked at for a shorter time.
const UNHURRIED: usize = 14;
/// So many are counted at most.
const WAITING_COUNTED: usize = 200;

impl Watch {
    /// Heads for the newest event.
    pub(crate) fn follow(self) {
        self.heading.set(Heading::Newest);
        self.walk();
    }

    /// Shows this many events, at once.
    pub(crate) fn jump(self, n: usize) {
        self.jump_and_rest(n, n);
    }

    /// Shows everything up to the end of a step, at once, and rests on what decided it.
    pub(crate) fn jump_to_end(self, n: usize) {
        self.jump_and_rest(n, self.playback.with_untracked(|log| log.rest(n.min(log.len()))));
    }

    fn jump_and_rest(self, n: usize, rest: usize) {
        let n_events = self.playback.with_untracked(Playback::len);
        self.stop_walking();
        self.cursor.set(rest.min(n_events));
        self.heading.set(if n >= n_events { Heading::Newest } else { Heading::Until(n) });
    }

    /// Stays at what is shown, whatever comes after it.
    pub(crate) fn stay(self) {
        let n_events = self.playback.with_untracked(Playback::len);
        self.heading.set(Heading::Until(n_events));
    }

    /// Walks on to this many events, and stays there.
    pub(crate) fn walk_to(self, n: usize) {
        let n_events = self.playback.with_untracked(Playback::len);
        self.heading.set(if n >= n_events { Heading::Newest } else { Heading::Until(n) });
        if self.cursor.get_untracked() > n {
            self.cursor.set(n);
        }
        self.walk();
    }

    /// Whether the cursor is on its way.
    pub(crate) fn is_walking(self) -> bool {
        self.cursor.get() < self.goal()
    }

    /// Goes where the cursor is heading, at once.
    pub(crate) fn skip(self) {
        self.stop_walking();
        self.cursor.set(self.goal_untracked());
        self.arrived();
    }

    /// What the cursor rests on has been seen: on to the end of what only told of it.
    pub(crate) fn leave_rest(self) {
        let cursor = self.cursor.get_untracked();
        let n_events = self.playback.with_untracked(Playback::len);
        let end = match self.heading.get_untracked() {
            Heading::Newest => n_events,
            Heading::Until(n) => n.min(n_events),
        };
        if cursor == self.goal_untracked() && cursor < end {
            self.cursor.set(end);
        }
    }

    /// Starts the timer, unless it runs or there is nowhere to go.
    pub(super) fn walk(self) {
        if self.engine.try_with_value(|engine| engine.walk.is_some()).unwrap_or(true) {
            return;
        }
        let (cursor, goal) = (self.cursor.get_untracked(), self.goal_untracked());
        if cursor >= goal {
            self.arrived();
            return;
        }
        let pause_ms = match cursor {
            0 => 0.0,
            _ if self.is_passed_over(cursor) => 0.0,
            _ => self.dwell_ms(cursor, goal),
        };
        let timer = Timeout::new(pause_ms as u32, move || {
            let taken = self.engine.try_update_value(|engine| engine.walk = None);
            if taken.is_none() {
                return;
            }
            let goal = self.goal_untracked();
            let mut next = self.cursor.get_untracked() + 1;
            // What nobody looks at is passed over in the same moment.
            while next < goal && self.is_passed_over(next) {
                next += 1;
            }
            self.cursor.set(next.min(goal.max(self.cursor.get_untracked())));
            self.walk();
        });
        self.engine.update_value(|engine| engine.walk = Some(timer));
    }

    fn arrived(self) {
        let act = self.engine.try_with_value(|engine| {
            engine.arrivals.notify_waiters();
            engine.on_arrival.clone()
        });
        if let Some(act) = act.flatten() {
            act();
        }
    }

    fn stop_walking(self) {
        self.engine.update_value(|engine| engine.walk = None);
    }

    fn goal(self) -> usize {
        let heading = self.heading.get();
        self.playback.with(|log| match heading {
            Heading::Newest => log.rest(log.len()),
            Heading::Until(n) => log.rest(n.min(log.len())),
        })
    }

    fn goal_untracked(self) -> usize {
        untrack(|| self.goal())
    }

    /// With reduced motion only what decides is stopped at.
    fn is_passed_over(self, cursor: usize) -> bool {
        self.playback.with_untracked(|log| {
            let index = cursor - 1;
            look_ms(log, index) == 0.0 || (prefers_reduced_motion() && !log.is_decisive(index))
        })
    }

    /// How long the event before the cursor is looked at on the way to this goal: the more is
    /// still to be seen, the shorter.
    fn dwell_ms(self, cursor: usize, goal: usize) -> f64 {
        let pace = self.pace.get_untracked();
        self.playback.with_untracked(|log| {
            if log.is_decisive(cursor - 1) {
                return DECISIVE_MS * pace;
            }
            let waiting = (cursor..goal).take(WAITING_COUNTED);
            let n_waiting = waiting.filter(|index| look_ms(log, *index) > 0.0).count();
            let hurry = (n_waiting as f64 / UNHURRIED as f64).max(1.0);
            look_ms(log, cursor - 1) * pace / hurry
        })
    }
}

/// How long the event at this position is worth looking at; 0 for what only prepares another.
fn look_ms(log: &Playback, index: usize) -> f64 {
    let Some(event) = log.event(index) else { return 0.0 };
    if log.is_decisive(index) {
        return DECISIVE_MS;
    }
    match &event.kind {
        TraceKind::LabCreated | TraceKind::ObjectAdded { .. } | TraceKind::RulesChanged { .. } => {
            0.0
        }
        TraceKind::Noted { .. } if !is_text(&event.kind) => 0.0,
        // Its way is shown when it arrives, or waits.
        TraceKind::MessageSent { .. } | TraceKind::MessageReleased { .. } => 0.0,
        TraceKind::RequestSent { .. }
        | TraceKind::ReplyReceived { .. }
        | TraceKind::MessageDelivered { .. } => MESSAGE_MS,
        TraceKind::AlarmFired { .. } | TraceKind::BeliefGained { .. } => OTHER_MS / 2.0,
        _ if event.decided_by.is_some() => DECISION_MS,
        _ => OTHER_MS,
    }
}

/// Whether a remark is there to be read, and does not only mark where a step begins.
fn is_text(remark: &TraceKind) -> bool {
    matches!(remark.remark(), Some(Remark::Text(_)))
}
