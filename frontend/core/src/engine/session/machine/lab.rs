//! Brings the log on screen up to the record, one job at a time.

use super::{
    Autoplay, CursorState, Demand, Effect, Failure, Halt, Load, LogState, Machine, Move, Phase,
    Problem, Role, Runtime, Source, Turn,
};

impl Machine {
    /// Runs after every input.
    pub(super) fn start_next_job(&mut self, turn: &mut Turn) {
        // A lab does not wait for the simulator to download.
        if self.demand >= Demand::Lab && matches!(self.phase, Phase::Loading(Load::Preview { .. }))
        {
            self.leave_lab(turn);
        }
        if self.phase != Phase::Idle {
            return;
        }
        let n_reached = self.n_reached(turn.log);
        if turn.log.is_off_script && (turn.log.n_run < n_reached || self.has_queued_move()) {
            self.discard_lab(turn);
        }
        if self.source == Source::Nothing {
            self.show_stashed(turn);
        }
        let needs_lab = self.demand >= Demand::Lab
            || self.has_queued_move()
            || self.actions.iter().any(|action| action.needs_lab);
        let is_behind = turn.log.n_run < n_reached;
        let is_enough = match self.source {
            Source::Lab(_) => needs_lab || !is_behind,
            _ if needs_lab || is_behind => false,
            Source::Preview => true,
            Source::Recording => self.actions.is_empty(),
            // Most introductions need no log, so they do not download the simulator.
            Source::Nothing => {
                (self.role, self.runtime, self.demand)
                    == (Role::Learner, Runtime::Live, Demand::Nothing)
                    && !self.plan.has_initial_state(self.variant())
            }
        };
        if !is_enough {
            return self.load(self.next_load(needs_lab), turn);
        }
        if is_behind {
            let step = turn.log.n_run + 1;
            if self.step() >= step {
                turn.effects.push(Effect::Cursor(Move::Follow));
            }
            return self.start(Phase::Stepping(step), Effect::RunStep, turn);
        }
        self.demand = Demand::Nothing;
        if let Some(action) = self.actions.front() {
            turn.effects.push(Effect::Cursor(Move::Follow));
            self.start(Phase::Acting, Effect::RunAction(action.id), turn);
        } else if let Some(effect) = self.next_move() {
            turn.effects.push(Effect::Cursor(Move::Follow));
            self.start(Phase::Moving, effect, turn);
        }
    }

    pub(super) fn next_load(&self, needs_lab: bool) -> Load {
        let n_reached = self.record.run().n_reached;
        if !needs_lab && self.runtime == Runtime::Live {
            return Load::Preview { n_steps: n_reached };
        }
        match self.resumable_lab() {
            Some(lab) => Load::Connect(lab),
            None => Load::Build {
                n_steps: n_reached.saturating_sub(usize::from(self.demand == Demand::Step)),
                // The simulator finishes at once, so there is nothing to watch. Attendees can watch
                // only the lab that is on the presenter's screen.
                is_hidden: (self.source != Source::Nothing || self.runtime == Runtime::Simulator)
                    && self.role != Role::Presenter,
            },
        }
    }

    pub(super) fn resumable_lab(&self) -> Option<String> {
        self.record
            .run()
            .lab
            .clone()
            .filter(|_| self.runtime == Runtime::Live && !self.is_mid_goal())
    }

    pub(super) fn load(&mut self, load: Load, turn: &mut Turn) {
        match load {
            Load::Build { is_hidden: false, .. } => self.clear(turn),
            _ => self.leave_lab(turn),
        }
        self.phase = Phase::Loading(load.clone());
        turn.effects.push(Effect::Load(load));
    }

    fn start(&mut self, phase: Phase, effect: Effect, turn: &mut Turn) {
        self.set_lab(None);
        self.phase = phase;
        turn.effects.push(effect);
    }

    fn set_lab(&mut self, lab: Option<String>) {
        if self.record.run().lab != lab {
            self.record.run_mut().lab = lab;
        }
    }

    pub(super) fn finish(
        &mut self,
        lab: Option<String>,
        problem: Option<Problem>,
        turn: &mut Turn,
    ) {
        let problem = problem.or_else(|| self.missing_step(turn.log));
        match std::mem::replace(&mut self.phase, Phase::Idle) {
            Phase::Loading(load) => {
                self.finish_load(&load, lab, turn);
                turn.cursor = CursorState::AtRest;
                turn.effects.push(Effect::Cursor(Move::JumpToStepEnd));
                if turn.log.is_off_script && self.step() >= turn.log.n_run {
                    turn.effects.extend([Move::Follow, Move::Skip].map(Effect::Cursor));
                }
            }
            Phase::Acting => drop(self.actions.pop_front()),
            Phase::Stepping(_) | Phase::Moving => {}
            phase @ (Phase::Idle | Phase::Halted(_)) => return self.phase = phase,
        }
        if let Source::Lab(lab) = &self.source
            && !self.is_mid_goal()
        {
            self.set_lab(lab.clone());
        }
        match problem {
            Some(problem) => self.stop_at(problem, turn),
            None if turn.log.diverged_at.is_some() => self.autoplay = Autoplay::Off,
            None => {}
        }
    }

    /// Reports a step that the job ran but the log lacks. It would otherwise be run forever.
    fn missing_step(&self, log: LogState) -> Option<Problem> {
        let (Phase::Stepping(n_steps)
        | Phase::Loading(Load::Preview { n_steps } | Load::Build { n_steps, .. })) = self.phase
        else {
            return None;
        };
        let message = "A step ran, but the lab's log does not show it.".to_owned();
        (log.n_run < n_steps).then_some(Problem { step: log.n_run + 1, message })
    }

    fn finish_load(&mut self, load: &Load, lab: Option<String>, turn: &Turn) {
        if matches!(load, Load::Preview { .. }) {
            return self.source = Source::Preview;
        }
        // No lab could be created. The sandbox then offers the simulator's own controls.
        if lab.is_none() && self.role == Role::Author {
            self.runtime = Runtime::Simulator;
        }
        // A room's bookmark does not say how far its lab has run.
        if matches!(load, Load::Connect(_)) && turn.log.n_run > self.record.run().n_reached {
            self.record.run_mut().n_reached = turn.log.n_run;
        }
        self.source = Source::Lab(lab);
    }

    fn stop_at(&mut self, problem: Problem, turn: &mut Turn) {
        self.cancel_requests(turn);
        if self.plan.lesson.is_none() {
            // A scenario may be wrong, and then its later steps cannot be reached.
            self.record.position.step = self.step().min(turn.log.n_run);
            self.record.run_mut().n_reached = turn.log.n_run;
        }
        self.halt(Halt::Error(problem));
    }

    pub(super) fn fail(&mut self, failure: Failure, turn: &mut Turn) {
        let phase = self.phase.clone();
        self.discard_lab(turn);
        if self.role == Role::Presenter {
            self.demand = self.demand.max(Demand::Lab);
        }
        match phase {
            Phase::Halted(_) => self.phase = phase,
            // A saved lab was only a shortcut.
            Phase::Loading(Load::Connect(_)) => {}
            // The user is waiting for nothing, and their next action gets a new lab.
            Phase::Idle if self.role != Role::Presenter => {}
            _ => {
                if let Err(cause) = self.recovery.try_new_lab(failure) {
                    self.halt(Halt::Unavailable(cause));
                }
            }
        }
    }

    /// A queued action is kept for Retry.
    fn halt(&mut self, halt: Halt) {
        self.phase = Phase::Halted(halt);
        self.demand = Demand::Nothing;
        self.autoplay = Autoplay::Off;
    }

    /// Forgets the step, the moves and the actions that the user is waiting for.
    pub(super) fn cancel_requests(&mut self, turn: &mut Turn) {
        self.end_play(turn);
        self.demand = Demand::Nothing;
        self.actions.clear();
    }

    /// Empties the screen.
    pub(super) fn clear(&mut self, turn: &mut Turn) {
        (self.phase, self.source, turn.log) = (Phase::Idle, Source::Nothing, LogState::default());
        turn.effects.push(Effect::Clear);
    }

    /// Stops using the lab on screen. Its finished steps and moves stay there as a recording.
    pub(super) fn leave_lab(&mut self, turn: &mut Turn) {
        let n_steps = match (&self.phase, self.moves()) {
            (Phase::Stepping(step), _) => step - 1,
            (Phase::Moving, ([], [_, ..])) => self.step() - 1,
            _ => turn.log.n_run,
        };
        self.freeze(n_steps, turn);
    }

    /// Stops using the lab on screen, and keeps only its first `n_steps` there.
    pub(super) fn freeze(&mut self, n_steps: usize, turn: &mut Turn) {
        if self.source == Source::Nothing {
            return self.clear(turn);
        }
        let diverged_at = turn.log.diverged_at.filter(|step| *step <= n_steps);
        turn.log = LogState { n_run: n_steps, is_off_script: false, diverged_at };
        (self.phase, self.source) = (Phase::Idle, Source::Recording);
        turn.effects.push(Effect::Freeze { variant: self.variant().to_owned(), n_steps });
    }

    /// Like [`Self::leave_lab`], and no page continues in that lab. A Durable Object cannot be
    /// rolled back, so this is also how experiments are undone.
    pub(super) fn discard_lab(&mut self, turn: &mut Turn) {
        self.set_lab(None);
        self.leave_lab(turn);
    }

    pub(super) fn leave_variant(&mut self, turn: &mut Turn) {
        if turn.log.is_off_script {
            self.set_lab(None);
        }
        self.cancel_requests(turn);
        self.leave_lab(turn);
        if self.source == Source::Recording {
            self.stash.insert(self.variant().to_owned(), turn.log);
            turn.effects.push(Effect::Stash(self.variant().to_owned()));
            self.clear(turn);
        }
    }

    /// Shows the open variant's kept log, if it lacks at most the step that is about to run.
    fn show_stashed(&mut self, turn: &mut Turn) {
        let n_reached = self.record.run().n_reached;
        let n_needed = n_reached.saturating_sub(usize::from(self.demand == Demand::Step));
        let Some(log) = self.stash.get(self.variant()) else { return };
        if (n_needed..=n_reached).contains(&log.n_run) {
            (self.source, turn.log) = (Source::Recording, *log);
            turn.effects.extend([Effect::ShowStashed, Effect::Cursor(Move::JumpToStepEnd)]);
        }
    }
}
