//! A session as a pure state machine: no clock, signals, storage or network.
//!
//! An input first changes the learner's [`Record`] ([`navigation`]). The machine then compares the
//! log on screen with that record, and starts the one job that brings it closer ([`lab`]). Recovery
//! needs no path of its own: a failure discards the lab, and the same comparison replaces it.
//!
//! Invariants:
//! - No failure changes the record's position or answers.
//! - A live lab is created only after the user acts, and at most twice for one action.
//! - No scripted step runs in a lab that an experiment has changed.

mod lab;
mod messages;
mod navigation;
mod play;
mod press;
mod questions;
#[cfg(test)]
pub mod tests;

use std::collections::{BTreeMap, VecDeque};

use crate::engine::recovery::{Failure, Recovery};
pub use messages::{Action, Effect, Input, Intent, Load, Move, Problem};
use play::Play;
pub use press::Press;

use super::plan::Plan;
use super::record::{Position, Record};

/// Who the session runs for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Follows a script, and can leave it for experiments.
    Learner,
    /// Like a learner, but always has a lab, because attendees watch its log.
    Presenter,
    /// Shows the presenter's log, and runs nothing.
    Attendee,
    /// Works in the sandbox, where actions extend the script.
    Author,
}

/// Where steps and actions run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Runtime {
    /// On Durable Objects, or in the simulator if no lab can be created.
    Live,
    Simulator,
}

/// The job in progress. There is at most one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Phase {
    Idle,
    /// Getting a log to replace the one on screen.
    Loading(Load),
    /// Running this step.
    Stepping(usize),
    /// Making a move toward the open goal.
    Moving,
    /// Running the first queued action.
    Acting,
    /// Nothing runs until the user chooses how to continue.
    Halted(Halt),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The lab failed, for this reason.
    Unavailable(String),
    /// A command of the script failed.
    Error(Problem),
}

/// Where the log on screen comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Source {
    /// The screen is empty, or shows a lab that is still being built.
    Nothing,
    /// A lab that this page no longer runs.
    Recording,
    /// A simulated lab that is only looked at.
    Preview,
    /// A lab that runs steps and actions. It has an ID unless it is simulated.
    Lab(Option<String>),
}

/// What the user is waiting for. Each includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Demand {
    Nothing,
    /// A log, even if no step has run.
    Log,
    Lab,
    /// The latest step that the user reached, running before their eyes.
    Step,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Autoplay {
    Off,
    /// Waiting for the open step to finish playing.
    Playing,
    /// Waiting for [`Input::Tick`].
    Reading,
}

/// What the log on screen contains.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LogState {
    /// The number of steps that have started.
    pub n_run: usize,
    /// Whether an experiment follows them.
    pub is_off_script: bool,
    /// The step in which the run first differed from the script.
    pub diverged_at: Option<usize>,
}

/// Where playback is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CursorState {
    /// At the end of the open step.
    AtRest,
    /// Stopped before the end of the open step.
    Stopped,
    /// Playing events that the learner should see.
    Playing,
    /// Playing minor events after the step, such as alarms and late replies.
    Trailing,
}

impl CursorState {
    fn is_moving(self) -> bool {
        matches!(self, Self::Playing | Self::Trailing)
    }
}

#[derive(Clone, Debug)]
pub struct Machine {
    pub role: Role,
    pub runtime: Runtime,
    pub plan: Plan,
    pub record: Record,
    pub phase: Phase,
    /// The record that Start over replaced.
    pub previous: Option<Record>,
    source: Source,
    demand: Demand,
    /// The actions that have not finished, oldest first.
    actions: VecDeque<Action>,
    /// The logs that [`Effect::Stash`] has kept, by variant.
    stash: BTreeMap<String, LogState>,
    recovery: Recovery,
    autoplay: Autoplay,
    /// Whether the open question has been scrolled into view, so that Next submits the answer.
    is_question_shown: bool,
    /// Whether the open question is being asked again. Its old answer stands until there is a new one.
    is_asked_again: bool,
    /// The wrong repairs that the user has tried for the open question, until they choose one that works.
    pub failed_repairs: Vec<usize>,
    /// The wrong repair whose run is on screen.
    pub shown_repair: Option<usize>,
    play: Play,
}

/// One transition: the screen as the effects so far will leave it, and those effects.
struct Turn {
    log: LogState,
    cursor: CursorState,
    effects: Vec<Effect>,
}

impl Machine {
    pub fn new(role: Role, plan: Plan) -> Self {
        Self {
            role,
            runtime: Runtime::Live,
            record: Record::after(plan.script.default_variant(), 0),
            plan,
            phase: Phase::Idle,
            previous: None,
            source: Source::Nothing,
            demand: Demand::Nothing,
            actions: VecDeque::new(),
            stash: BTreeMap::new(),
            recovery: Recovery::default(),
            autoplay: Autoplay::Off,
            is_question_shown: false,
            is_asked_again: false,
            failed_repairs: Vec::new(),
            shown_repair: None,
            play: Play::default(),
        }
    }

    /// Applies an input, and returns the effects to perform in order.
    pub fn handle(&mut self, input: Input, log: LogState, cursor: CursorState) -> Vec<Effect> {
        let mut turn = Turn { log, cursor, effects: Vec::new() };
        if self.role == Role::Attendee {
            self.follow(input, &mut turn);
            return turn.effects;
        }
        // A record that has just been read needs no saving, and two tabs would echo it forever.
        let is_adopting = matches!(input, Input::RecordChanged(_));
        let may_be_at_rest = matches!(input, Input::Arrived | Input::Finished { .. });
        let before = self.record.clone();
        self.apply(input, &mut turn);
        self.start_next_job(&mut turn);
        if may_be_at_rest {
            self.start_reading(&mut turn);
        }
        if self.record != before && !is_adopting {
            turn.effects.insert(0, Effect::Save);
        }
        turn.effects
    }

    fn apply(&mut self, input: Input, turn: &mut Turn) {
        match input {
            Input::Open { plan, runtime, record, intent } => {
                (self.plan, self.runtime) = (plan, runtime);
                self.open(record, intent, turn);
            }
            Input::Next => self.next(turn),
            Input::Back => self.back(turn),
            Input::Show(target) => self.show(target, turn),
            Input::Jump(target) => self.look_at(target, turn),
            Input::ShowLatest => self.show_latest(turn),
            Input::PrepareFault => self.prepare_fault(turn),
            Input::StartPartTwo => self.start_part_two(turn),
            Input::RunStep(step) => self.run_step(step, turn),
            Input::ShowQuestion => self.is_question_shown = true,
            Input::AskAgain => self.ask_again(turn),
            Input::Answer(option) => self.answer(option, turn),
            Input::ShowRepair(option) => self.show_repair(option),
            Input::Play(choice) => self.queue_move(choice, turn),
            Input::Played(standing) => self.judge_play(standing),
            Input::UndoMove => self.undo_move(turn),
            Input::RestoreMoves(moves) => self.restore_moves(moves, turn),
            Input::PlayAgain => self.play_again(turn),
            Input::Act(action) => self.act(action, turn),
            Input::Return => self.return_to_script(turn),
            Input::Rewind(step) => self.rewind(step, turn),
            Input::Retry => self.retry(turn),
            Input::SetRuntime(runtime) => self.set_runtime(runtime, turn),
            Input::StartOver => self.start_over(turn),
            Input::UndoStartOver => {
                if let Some(record) = self.previous.take() {
                    self.open(record, Intent::Look, turn);
                }
            }
            Input::ToggleAutoplay => self.toggle_autoplay(turn),
            Input::Arrived => {}
            Input::Tick => self.tick(turn),
            Input::RecordChanged(record) => self.adopt(record, turn),
            Input::Recorded(script) => self.adopt_script(script),
            Input::Finished { lab, problem } => self.finish(lab, problem, turn),
            Input::Failed(failure) => self.fail(failure, turn),
        }
    }

    /// An attendee opens the presenter's pages, and can look around within the presenter's variant.
    fn follow(&mut self, input: Input, turn: &mut Turn) {
        match input {
            Input::Open { record, .. } => self.record = record,
            Input::Show(target) if target.variant == self.variant() => {
                self.record.position = target;
                turn.effects.push(Effect::Cursor(Move::JumpToStepEnd));
            }
            _ => {}
        }
    }

    pub fn variant(&self) -> &str {
        &self.record.position.variant
    }

    pub fn step(&self) -> usize {
        self.record.position.step
    }

    /// A step of the open variant.
    fn at(&self, step: usize) -> Position {
        Position::new(self.variant(), step)
    }

    pub fn n_steps(&self) -> usize {
        self.plan.n_steps(self.variant())
    }

    /// The number of the open variant's steps that the user has started.
    pub fn n_reached(&self, log: LogState) -> usize {
        if self.role == Role::Attendee { log.n_run } else { self.record.run().n_reached }
    }

    /// Whether a step has yet to run and starts with a held message that the learner can deliver in
    /// the diagram. Pressing Next also delivers it.
    pub fn awaits_manual_delivery(&self, step: usize, log: LogState) -> bool {
        step > self.n_reached(log) && self.plan.initial_delivery(self.variant(), step).is_some()
    }

    /// Whether an experiment has changed the lab, or is about to. An author has no script to leave.
    pub fn is_off_script(&self, log: LogState) -> bool {
        self.role != Role::Author && (self.is_acting() || log.is_off_script)
    }

    /// Whether a manual action is queued or running.
    pub fn is_acting(&self) -> bool {
        !self.actions.is_empty() && self.is_busy()
    }

    /// Whether the action with this ID waits for another job to finish.
    pub fn is_queued(&self, id: usize) -> bool {
        let n_running = usize::from(self.phase == Phase::Acting);
        self.is_busy() && self.actions.iter().skip(n_running).any(|action| action.id == id)
    }

    pub fn is_busy(&self) -> bool {
        !matches!(self.phase, Phase::Idle | Phase::Halted(_))
    }

    /// Whether the log on screen ends in the middle of a step, or may do so.
    pub fn is_stepping(&self) -> bool {
        match self.phase {
            Phase::Stepping(_) => true,
            Phase::Loading(_) => self.source == Source::Nothing,
            _ => false,
        }
    }

    /// Whether the user's step or action is waiting for a lab that is being built out of sight.
    pub fn awaits_lab(&self) -> bool {
        matches!(self.phase, Phase::Loading(Load::Build { is_hidden: true, .. }))
            && (self.demand == Demand::Step || self.is_acting() || self.has_queued_move())
    }

    pub fn is_autoplaying(&self) -> bool {
        self.autoplay != Autoplay::Off
    }

    /// Whether the stash has the whole log of a variant.
    pub fn has_stashed_all_of(&self, variant: &str) -> bool {
        self.stash.get(variant).is_some_and(|log| log.n_run == self.plan.n_steps(variant))
    }
}
