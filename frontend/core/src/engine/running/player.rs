//! Turns the learner's presses into moves, and decides when a run stops.
//!
//! Invariant: faults and steps happen in the order of their presses, before any other move.

use std::collections::VecDeque;

use script::sim_driver::SimDriver;

use super::model::Repeat;
use super::moves::Cue;
use super::plan::Plan;
use super::system::State;
use super::{Actor, Gap, Move, Record, Run, Settings, System};

/// How many whole rounds a run continues after the last press.
const UNATTENDED_ROUNDS: usize = 2;

/// What a control does.
#[derive(Clone, Debug, PartialEq)]
pub enum Press {
    Run,
    Stop,
    /// Runs an actor's next line.
    Step(Actor),
    Make(Move),
    /// Selects or deselects a gap.
    Toggle(Gap),
    Replay(Plan),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Motion {
    /// The run has not begun, or has stopped at a verdict. Any press lets it go on.
    #[default]
    Waiting,
    /// Like `Waiting`, because the learner has left the run alone.
    Unattended,
    Running,
    Stepping,
    /// The learner has stopped the run, and a fault does not start it.
    Stopped,
}

/// What the learner has asked for, and the run has yet to do.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Player {
    motion: Motion,
    has_begun: bool,
    /// Whether the latest press was a fault that replaced the run on screen.
    has_started_over: bool,
    /// A move or a step stays here until it is done, so that its button can acknowledge the press.
    pressed: VecDeque<Press>,
    gaps: Vec<Gap>,
    cues: VecDeque<Cue>,
    /// The move that repeats the first cue. The cue stays until it is done, in case the lab fails.
    repeating: Option<Move>,
    /// The plan that this run has followed so far.
    replay: Option<Plan>,
    n_rounds_left: usize,
    /// The plan behind the simulated run that a slider has put on screen.
    preview: Option<Plan>,
}

impl Player {
    /// Whether nothing has been pressed since the run was opened.
    pub fn is_untouched(&self) -> bool {
        !self.has_begun && !self.is_previewing()
    }

    pub fn is_running(&self) -> bool {
        self.motion == Motion::Running
    }

    /// Whether only Run or Step starts the run again.
    pub(super) fn is_stopped(&self) -> bool {
        self.motion == Motion::Stopped
    }

    /// A copy that runs on from the position on screen, without the faults that are still to come.
    pub(super) fn started(&self) -> Self {
        Self { motion: Motion::Running, preview: None, gaps: Vec::new(), ..self.clone() }
    }

    pub(super) fn has_started_over(&self) -> bool {
        self.has_started_over
    }

    pub fn is_unattended(&self) -> bool {
        self.motion == Motion::Unattended
    }

    /// Whether the system makes another move by itself.
    pub fn is_moving(&self) -> bool {
        matches!(self.motion, Motion::Running | Motion::Stepping)
    }

    /// Whether the next move should not wait for the run's pace.
    pub fn is_urgent(&self) -> bool {
        !self.pressed.is_empty() || self.motion == Motion::Stepping
    }

    pub fn is_replaying(&self) -> bool {
        !self.cues.is_empty()
    }

    /// Whether Run would repeat the simulated run on screen.
    pub fn is_previewing(&self) -> bool {
        self.preview.is_some()
    }

    /// Whether a press has yet to take effect.
    pub fn is_pending(&self, press: &Press) -> bool {
        match press {
            Press::Make(_) | Press::Step(_) => self.pressed.contains(press),
            Press::Toggle(gap) => self.gaps.contains(gap),
            Press::Replay(plan) => self.is_replaying() && self.replay.as_ref() == Some(plan),
            Press::Run | Press::Stop => false,
        }
    }

    /// The damage that this run's design is meant to fix.
    pub fn before(&self) -> Option<&str> {
        self.replay.as_ref()?.before.as_deref()
    }

    /// Returns the start of a new run, if the press needs one.
    pub fn press(&mut self, press: Press, system: &System) -> Option<Record> {
        if let (Some(plan), Press::Run) = (self.preview.take(), &press) {
            return self.press(Press::Replay(plan), system);
        }
        let start = self.new_run(&press, system);
        if start.is_some() {
            *self = Self::default();
        }
        self.has_begun = true;
        self.has_started_over = start.is_some() && matches!(press, Press::Toggle(_));
        self.n_rounds_left =
            UNATTENDED_ROUNDS + usize::from(start.is_none() && system.is_mid_round());
        let is_pending = self.is_pending(&press);
        match press {
            Press::Run => self.motion = Motion::Running,
            Press::Stop => self.stop(),
            Press::Step(_) => {
                self.pressed.push_back(press);
                self.motion = Motion::Stepping;
                if self.is_replaying() {
                    self.leave_replay();
                }
            }
            Press::Make(_) if is_pending => {}
            Press::Make(pressed) => {
                self.pressed.push_back(press);
                self.leave_replay();
                // A fault that is only armed leaves the learner time to end one that is in effect.
                let is_armed = matches!(pressed, Move::LoseResponse(_))
                    && start.is_none()
                    && system.model().conditions().repairs().next().is_some();
                if matches!(self.motion, Motion::Waiting | Motion::Unattended) && !is_armed {
                    self.motion = Motion::Running;
                }
            }
            Press::Toggle(gap) if is_pending => self.gaps.retain(|other| *other != gap),
            Press::Toggle(gap) => {
                self.gaps.retain(|other| other.actor != gap.actor);
                self.gaps.push(gap);
                self.leave_replay();
                self.motion = Motion::Running;
            }
            Press::Replay(plan) => {
                self.cues = plan.cues.iter().copied().collect();
                (self.replay, self.motion) = (Some(plan), Motion::Running);
            }
        }
        start
    }

    /// Simulates the faults of `system` with other durations. `None` if it has no durations.
    pub fn preview(&mut self, settings: Settings, system: &System) -> Option<Run<SimDriver>> {
        let State::Deposits(deposits) = &system.state else { return None };
        // Every position of a slider repeats the same run, so dragging back restores its result.
        let plan =
            Plan { settings, ..self.preview.take().unwrap_or_else(|| deposits.timed_story()) };
        let start = self.press(Press::Replay(plan.clone()), system)?;
        let mut run = Run::simulate(&start).expect("a record without moves");
        run.play(self);
        *self = Self { preview: Some(plan), ..Self::default() };
        Some(run)
    }

    pub fn stop(&mut self) {
        self.pressed.retain(|press| !matches!(press, Press::Step(_)));
        self.motion = Motion::Stopped;
    }

    /// Stops a run that the learner is not watching.
    pub fn leave(&mut self) {
        if self.is_moving() {
            self.motion = Motion::Unattended;
        }
    }

    /// The move to make now. Call [`Self::finish`] once it is done. A vote timeout takes time, and
    /// is returned again until it has happened.
    pub fn next(&mut self, system: &System) -> Option<Move> {
        let step = loop {
            match self.pressed.front() {
                Some(&Press::Make(pressed)) if system.allows(pressed) => return Some(pressed),
                Some(&Press::Step(actor))
                    if self.is_moving()
                        && let Some(step) = system.step_of(actor) =>
                {
                    // A timeout counts down first, and a move pressed meanwhile must not wait for it.
                    if step != Move::TimeOut || self.pressed.len() == 1 {
                        break Some(step);
                    }
                    self.pressed.pop_front()
                }
                Some(_) => self.pressed.pop_front(),
                None => break None,
            };
        };
        if self.motion == Motion::Stepping && step.is_none() {
            self.stop();
        }
        if !self.is_moving() {
            return None;
        }
        let model = system.model();
        let halts = self.gaps.iter().filter_map(|gap| model.halt_at(*gap));
        // A new run begins with the client that is to pause, which keeps its story short.
        let first = self.gaps.first().filter(|_| system.record.is_empty() && !self.is_replaying());
        let mut for_gaps = halts.chain(first.map(|gap| Move::Run(gap.actor)));
        let next = for_gaps
            .find(|next| system.allows(*next))
            .or(step)
            .or_else(|| self.next_cue(system))
            .or_else(|| model.next());
        let next = next.filter(|_| !system.is_over());
        if next.is_none() {
            self.motion = Motion::Waiting;
        }
        next
    }

    /// Takes the state after the move `done`.
    pub fn finish(&mut self, done: Move, system: &System) {
        let model = system.model();
        self.pressed.pop_front_if(|press| match *press {
            Press::Step(actor) => done == Move::Run(actor) || !actor.is_client(),
            _ => *press == Press::Make(done),
        });
        self.gaps.retain(|gap| !model.conditions().is_halted(gap.actor));
        if self.repeating.take() == Some(done) {
            self.cues.pop_front();
        }
        if self.has_made_its_point(system)
            || self.cues.iter().all(|cue| matches!(model.repeat(*cue), Repeat::Skip))
        {
            self.cues.clear();
        }
        let is_last = !self.is_replaying() && self.pressed.is_empty();
        if is_last && model.has_ended_round() {
            self.n_rounds_left = self.n_rounds_left.saturating_sub(1);
        }
        // A harmless end is no reason to stop short of a fault that the learner has asked for.
        let awaits_gap = !self.gaps.is_empty() && model.balance_at_rest().is_some();
        if system.is_over() {
            *self = Self { has_begun: true, replay: self.replay.take(), ..Self::default() };
        } else if self.motion == Motion::Stepping {
            if self.pressed.is_empty() {
                self.stop();
            }
        } else if self.is_running() && is_last && model.has_verdict() && !awaits_gap {
            self.motion = Motion::Waiting;
        } else if self.n_rounds_left == 0 && !system.is_mid_round() {
            self.leave();
        }
    }

    /// Whether a replay has injected all of its faults, and its fix has just taken effect.
    fn has_made_its_point(&self, system: &System) -> bool {
        let fix = self.replay.as_ref().and_then(|plan| plan.fix);
        let is_fault =
            |cue: &Cue| matches!(cue, Cue::Move(it) if it.is_fault() || *it == Move::LoseStorage);
        fix.is_some() && fix == system.model().acting_fix() && !self.cues.iter().any(is_fault)
    }

    fn new_run(&self, press: &Press, system: &System) -> Option<Record> {
        let (model, start) = (system.model(), system.record.restarted());
        match press {
            Press::Replay(plan) => Some(plan.start()),
            Press::Stop => None,
            _ if system.is_over() => Some(start),
            // Another gap is another try, unless it adds to a fault that is in effect.
            Press::Toggle(gap) if !self.is_pending(press) => {
                let conditions = model.conditions();
                let has_ended = model.has_verdict() && conditions.is_clear();
                (has_ended || conditions.is_halted(gap.actor)).then_some(start)
            }
            _ => None,
        }
    }

    /// With a fault of its own, the run can no longer be compared with the earlier one.
    fn leave_replay(&mut self) {
        self.cues.clear();
        self.replay = None;
    }

    fn next_cue(&mut self, system: &System) -> Option<Move> {
        while let Some(&cue) = self.cues.front() {
            match system.model().repeat(cue) {
                Repeat::After(first) if system.allows(first) => return Some(first),
                Repeat::With(next) if system.allows(next) => {
                    self.repeating = Some(next);
                    return Some(next);
                }
                _ => self.cues.pop_front(),
            };
        }
        None
    }
}
