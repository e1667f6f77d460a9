//! Tries a script's jobs in every order, with faults, until one of its rules breaks.
//!
//! ```
//! use script::search::{Search, Status};
//!
//! let script = script::parse(
//!     r#"import { clients, provider, rule } from "fencepost";
//!        const stripe = provider();
//!        async function bill() { await stripe.charge(49); }
//!        clients({ A: bill, B: bill });
//!        rule("Once", () => stripe.charges <= 1);"#,
//! )?;
//! let progress = Search::new(&script, "")?.advance(usize::MAX)?;
//! assert_eq!((progress.status, progress.n_faults), (Status::Broken, 0));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! It runs the same interpreter, clients and simulated objects as the [runner](crate::runner). Each
//! state of a client or an object is stored once, with the transitions that were tried on it, so a
//! state of the whole system is only a few numbers. States that differ only in the names of clients or of
//! IDs are stored as one.
//!
//! The search finishes all runs without a fault, then all runs with one, and so on, each breadth first.
//! A failing run therefore has the fewest faults. A client that keeps starting over can make the states
//! endless, so a run that reaches the bound on attempts goes on in one order only, without faults. Unless
//! it fails in that part, a failing run also has the fewest moves.
//!
//! Invariant: it says that the rules hold only after it has visited every state within its bounds,
//! brought every run to an end, and tested every rule.

mod canonical;
mod clients;
mod connections;
mod coverage;
mod fair_run;
mod moves;
mod names;
mod network;
mod objects;
mod progress;
mod replay;
mod setup;
mod size;
mod story;
mod survivor;
mod system;
#[cfg(test)]
mod tests;
mod time;

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use crate::Script;
pub use crate::job::Mishap;
use coverage::Coverage;
use fair_run::{Ending, FairRun, IdleExits, Survey};
pub use moves::Move;
use names::{IDENTITY, Permutation};
use objects::id;
pub use progress::{Caveat, Progress, Request, Status};
use replay::Replay;
pub use size::{BYTES_MAX, Growth};
pub use survivor::Cue;
use system::{Reductions, State, System};

/// The most faults in one run, unless the caller sets another limit.
pub const FAULTS_MAX: u8 = 3;
/// The most clients that can have a job.
pub const CLIENTS_MAX: usize = 3;
/// The most objects in a model.
pub const OBJECTS_MAX: usize = 6;
/// The attempts of one client that are tried in every order, besides the iterations of a job's loop.
pub const ATTEMPTS_MAX: u8 = 5;
/// The most turns that a client gets to finish a run that has reached the bound on attempts.
pub const TURNS_MAX: usize = 200;
/// Once the rules can no longer hold, a fair run only looks for a broken one, and so ends sooner.
const TURNS_AFTER_TROUBLE: usize = 8;
/// Once a fair run has failed, the search visits this many more states with as many faults, in case a
/// shorter run breaks a rule.
const STATES_AFTER_FAILURE: usize = 5_000;

/// How a state was first reached.
#[derive(Clone, Copy, Default)]
struct Origin {
    parent: u32,
    last: Option<Move>,
    /// How the clients have changed places after that move.
    order: Permutation,
    n_moves: u16,
    n_faults: u8,
    /// How often each client has started over, and then how often any has for a loop.
    n_retries: [u8; CLIENTS_MAX + 1],
    /// The iterations of loops within each client's attempt, as far as they are free.
    n_loops: [u8; CLIENTS_MAX],
    has_fair_run: bool,
}

impl Origin {
    fn permuted(self, order: Permutation) -> Self {
        let mut after = Self { order, ..self };
        for (old, new) in order.into_iter().map(usize::from).enumerate() {
            (after.n_retries[new], after.n_loops[new]) = (self.n_retries[old], self.n_loops[old]);
        }
        after
    }
}

/// A bad ending of the fair run from a stored state.
#[derive(Clone, Copy)]
struct Trouble {
    ending: Ending,
    state: usize,
    /// How many states the search had then.
    n_states: usize,
}

/// A search in progress.
pub struct Search<'a> {
    system: System<'a>,
    variant: String,
    /// Why the search has started over with real IDs, if it has.
    revealed: Option<String>,
    faults_max: u8,
    /// The retries that a run without faults needs for its loops. They come before any others.
    n_iterations: u8,
    /// The iterations within one attempt of such a run. Each further one counts as a retry.
    loops_max: u8,
    bytes_max: usize,
    /// In the order of their faults, and then of their moves. A state is stored again, with the next
    /// number, only if a run reaches it with more attempts left for some client.
    states: IndexSet<(State, u32), FxBuildHasher>,
    origins: Vec<Origin>,
    /// The moves before the first state.
    opening: Vec<Move>,
    /// The faults in the states from `layer_start` on.
    n_faults: u8,
    layer_start: usize,
    /// The next state to continue without a fault.
    next: usize,
    /// The next state of the previous layer to continue with a fault.
    next_faulty: usize,
    coverage: Coverage,
    idle_exits: IdleExits,
    /// The first of the worst kind so far.
    trouble: Option<Trouble>,
    failure: Vec<Move>,
    result: Option<Progress>,
}

impl<'a> Search<'a> {
    /// Runs a variant's setup.
    ///
    /// # Errors
    /// Fails if the script has no model or no rule, is too large, or has a fault in its setup.
    pub fn new(script: &'a Script, variant: &str) -> Result<Self, String> {
        Self::after(script, variant, &[])
    }

    /// Like [`Self::new`], but every run starts with these moves, which count as no fault.
    pub fn after(script: &'a Script, variant: &str, opening: &[Move]) -> Result<Self, String> {
        Self::start(script, variant, opening, Reductions::ALL).or_else(|problem| {
            let reductions = Reductions { renames_ids: false, ..Reductions::ALL };
            Ok(Self {
                revealed: Some(problem),
                ..Self::start(script, variant, opening, reductions)?
            })
        })
    }

    fn start(
        script: &'a Script,
        variant: &str,
        opening: &[Move],
        reductions: Reductions,
    ) -> Result<Self, String> {
        let mut system = setup::system(script, variant, reductions)?;
        let Survey { idle_exits, n_iterations, loops_max } = fair_run::survey(&mut system)?;
        let mut state = system.first;
        for next in opening {
            state = system.apply(&state, *next)?.ok_or("an opening move is not possible")?.state;
        }
        let mut search = Self {
            system,
            variant: variant.to_owned(),
            revealed: None,
            faults_max: FAULTS_MAX,
            n_iterations: n_iterations.try_into().unwrap_or(u8::MAX),
            loops_max: loops_max.try_into().unwrap_or(u8::MAX),
            bytes_max: BYTES_MAX,
            states: IndexSet::default(),
            origins: Vec::new(),
            opening: opening.to_vec(),
            n_faults: 0,
            layer_start: 0,
            next: 0,
            next_faulty: 0,
            coverage: Coverage::default(),
            idle_exits,
            trouble: None,
            failure: Vec::new(),
            result: None,
        };
        search.visit(state, Origin::default(), true)?;
        // A function that can never finish has too many states to find that out at the bound.
        if search.result.is_none() && !state.must_wait {
            search.finish(0)?;
        }
        Ok(search)
    }

    /// Allows at most this many faults in a run.
    pub fn with_faults_max(self, faults_max: u8) -> Self {
        Self { faults_max, ..self }
    }

    /// The moves of the failing run, once the search has ended with one.
    pub fn failure(&self) -> &[Move] {
        &self.failure
    }

    /// Continues from up to `n_states` states.
    ///
    /// # Errors
    /// Fails if a function or a rule can't go on, as when it reads a field of `null`.
    pub fn advance(&mut self, n_states: usize) -> Result<Progress, String> {
        for _ in 0..n_states {
            if self.result.is_some() {
                break;
            }
            match self.step() {
                Err(problem) if self.system.hides_ids => self.reveal_ids(problem)?,
                result => result?,
            }
        }
        Ok(self.result.clone().unwrap_or_else(|| self.progress(Status::Searching)))
    }

    /// Starts over with real IDs. If the `problem` has another cause, the search will meet it again.
    fn reveal_ids(&mut self, problem: String) -> Result<(), String> {
        let reductions = Reductions { renames_ids: false, ..self.system.reductions };
        let search = Self::start(self.system.script, &self.variant, &self.opening, reductions)?;
        *self = Self {
            revealed: Some(problem),
            faults_max: self.faults_max,
            bytes_max: self.bytes_max,
            ..search
        };
        Ok(())
    }

    fn step(&mut self) -> Result<(), String> {
        let failure =
            self.trouble.filter(|it| matches!(it.ending, Ending::Broken(_) | Ending::Stuck(_)));
        if self.system.bytes(self.states.len()) >= self.bytes_max
            || failure.is_some_and(|it| self.states.len() >= it.n_states + STATES_AFTER_FAILURE)
        {
            return self.conclude(false);
        }
        let depth = |index: usize| self.origins[index].n_moves;
        let free = (self.next < self.states.len()).then(|| depth(self.next));
        let faulty = (self.next_faulty < self.layer_start).then(|| depth(self.next_faulty));
        // Of two runs that are equally long, the one whose fault strikes later is the plainer story.
        if faulty.is_some() && (free.is_none() || faulty <= free) {
            self.next_faulty += 1;
            self.expand(self.next_faulty - 1, true)
        } else if free.is_some() {
            self.next += 1;
            self.expand(self.next - 1, false)
        } else if self.n_faults < self.faults_max && failure.is_none() {
            (self.n_faults, self.layer_start) = (self.n_faults + 1, self.states.len());
            Ok(())
        } else {
            self.conclude(true)
        }
    }

    fn expand(&mut self, index: usize, is_faulty: bool) -> Result<(), String> {
        let (state, origin) = (self.states[index].0, self.origins[index]);
        let is_at_bound = origin.n_retries[..CLIENTS_MAX].contains(&ATTEMPTS_MAX);
        let moves = match is_faulty {
            _ if is_at_bound => Vec::new(),
            true => self.system.faults(&state)?,
            false => self.system.moves(&state, origin.last.map(|it| it.permuted(origin.order))),
        };
        let mut can_go_on = is_faulty || state.must_wait || self.system.is_over(&state);
        for last in moves {
            let Some(step) = self.system.apply(&state, last)? else { continue };
            // A held request may never arrive.
            can_go_on |= !matches!(last, Move::Deliver(_));
            self.coverage.searched.extend(step.line);
            let mut next = Origin {
                parent: id(index),
                last: Some(last),
                order: IDENTITY,
                n_moves: origin.n_moves + 1,
                n_faults: self.n_faults,
                n_retries: origin.n_retries,
                n_loops: origin.n_loops,
                has_fair_run: false,
            };
            let is_looping = origin.n_retries[CLIENTS_MAX] < self.n_iterations;
            let repeating = step.line.filter(|it| it.repeated.is_some()).map(|it| it.client);
            match (step.retrying, repeating) {
                (Some(client), _) => {
                    next.n_retries[if is_looping { CLIENTS_MAX } else { client }] += 1;
                    next.n_loops[client] = 0;
                }
                (_, Some(client)) if origin.n_loops[client] < self.loops_max => {
                    next.n_loops[client] += 1
                }
                (_, Some(client)) => next.n_retries[client] += 1,
                _ => {}
            }
            let n_states = self.states.len();
            let may_break = step.state.objects != state.objects
                || step.line.is_some_and(|it| self.system.has_ended(&step.state, it.client));
            let reached = self.visit(step.state, next, may_break)?;
            if self.result.is_some() {
                return Ok(());
            }
            // A run that retries into a known state may do so forever, and never reach the bound. A
            // poll is finished at once, or else its story would have every poll up to the bound.
            let is_poll = !is_looping && step.line.is_some_and(|it| it.exit.is_some());
            if !is_faulty
                && (step.retrying.or(repeating).is_some() && reached < n_states || is_poll)
            {
                self.finish(reached)?;
            }
        }
        if can_go_on { Ok(()) } else { self.finish(index) }
    }

    /// Stores a state unless it is known, and ends the search if it breaks a rule. Returns its index.
    fn visit(&mut self, state: State, origin: Origin, may_break: bool) -> Result<usize, String> {
        let order = self.system.order_clients(&state, &origin.n_retries)?;
        let (state, origin) = match self.system.rename(&state, order)? {
            Some((renamed, _)) => (renamed, origin.permuted(order)),
            None => (state, Origin { order: IDENTITY, ..origin }),
        };
        let mut number = 0;
        while let (index, false) = self.states.insert_full((state, number)) {
            let used = |it: Origin| it.n_retries.into_iter().chain(it.n_loops);
            if used(self.origins[index]).zip(used(origin)).all(|(known, new)| known <= new) {
                return Ok(index);
            }
            number += 1;
        }
        let (index, is_over) = (self.origins.len(), self.system.is_over(&state));
        self.origins.push(origin);
        if (may_break || is_over)
            && let Some(rule) = self.coverage.judge(&self.system, &state, is_over)?
        {
            self.fail(Ending::Broken(rule), (index, &[]), self.n_faults)?;
        }
        Ok(index)
    }

    /// Continues from a state in a fair run, and notes any bad ending.
    fn finish(&mut self, index: usize) -> Result<(), String> {
        if !std::mem::replace(&mut self.origins[index].has_fair_run, true) {
            let turns_max = if self.trouble.is_some() { TURNS_AFTER_TROUBLE } else { TURNS_MAX };
            let ending = self.fair_run(index, turns_max)?.ending;
            if ending.severity() > self.trouble.map_or(0, |worst| worst.ending.severity()) {
                self.trouble = Some(Trouble { ending, state: index, n_states: self.states.len() });
            }
        }
        Ok(())
    }

    fn fair_run(&mut self, index: usize, turns_max: usize) -> Result<FairRun, String> {
        let state = self.states[index].0;
        fair_run::finish(&mut self.system, &mut self.coverage, &self.idle_exits, state, turns_max)
    }

    /// Ends the search, which `is_complete` if no state is left.
    fn conclude(&mut self, is_complete: bool) -> Result<(), String> {
        let mut caveats = self.coverage.caveats(&self.system);
        match self.trouble {
            Some(Trouble { ending: Ending::Endless(client), .. }) => {
                caveats.insert(0, Caveat::NeverEnds(self.system.name(client).to_owned()));
            }
            Some(trouble) => {
                let (index, rest) = self.shortest_run(trouble)?;
                return self.fail(
                    trouble.ending,
                    (index, &rest),
                    self.origins[trouble.state].n_faults,
                );
            }
            None => {}
        }
        self.result = Some(match caveats.iter().any(Caveat::is_inconclusive) {
            _ if !is_complete => Progress {
                growth: Some(self.system.growth(self.revealed.as_deref())),
                ..self.progress(Status::Incomplete)
            },
            true => Progress { caveats, ..self.progress(Status::Inconclusive) },
            false => Progress { caveats, ..self.progress(Status::Holds) },
        });
        Ok(())
    }

    /// The run to a trouble's state has attempts that only reach the bound. This leaves it at the
    /// first state after its last fault from which the fair run ends in the same way. Returns that state,
    /// and the fair run's moves.
    fn shortest_run(&mut self, trouble: Trouble) -> Result<(usize, Vec<Move>), String> {
        let origins = self.ancestors(trouble.state);
        let is_fault = |index: &usize| self.origins[*index].last.is_none_or(Move::is_fault);
        let first = origins.iter().rposition(is_fault).unwrap_or(0);
        for &index in &origins[first..] {
            let run = self.fair_run(index, TURNS_MAX)?;
            if run.ending == trouble.ending {
                return Ok((index, run.moves));
            }
        }
        Err("the failing run can't be repeated".to_owned())
    }

    /// The states on the way to a state, from the first state to itself.
    fn ancestors(&self, index: usize) -> Vec<usize> {
        let parent = |it: &usize| self.origins[*it].last.map(|_| self.origins[*it].parent as usize);
        let mut all = Vec::from_iter(std::iter::successors(Some(index), parent));
        all.reverse();
        all
    }

    /// The failing run leads to the stored state at `index`, and goes on with the `rest`.
    fn fail(
        &mut self,
        ending: Ending,
        (index, rest): (usize, &[Move]),
        n_faults: u8,
    ) -> Result<(), String> {
        let origins = Vec::from_iter(self.ancestors(index).into_iter().map(|it| self.origins[it]));
        let mut real = setup::system(self.system.script, &self.variant, Reductions::NONE)?;
        let mut replay = Replay::new(&mut self.system, &mut real);
        self.opening.iter().try_for_each(|next| replay.play(*next))?;
        for Origin { last, order, .. } in origins {
            last.into_iter().try_for_each(|next| replay.play(next))?;
            replay.rename(order)?;
        }
        rest.iter().try_for_each(|next| replay.play(*next))?;
        let Replay { clients, moves, .. } = replay;
        let (status, subject) = match ending {
            Ending::Broken(rule) => (Status::Broken, real.rules[rule].title.clone()),
            Ending::Stuck(client) => (Status::Stuck, real.name(clients[client].into()).to_owned()),
            Ending::Done | Ending::Endless(_) => return Ok(()),
        };
        let steps = story::steps(&mut real, &moves)?;
        let cues = survivor::cues(&mut real, &moves)?;
        self.failure = moves;
        self.result = Some(Progress { subject, steps, cues, n_faults, ..self.progress(status) });
        Ok(())
    }

    fn progress(&self, status: Status) -> Progress {
        let (subject, steps, cues, caveats, growth) = Default::default();
        let (n_states, n_faults, n_iterations) =
            (self.states.len(), self.n_faults, self.n_iterations);
        Progress { status, n_states, n_faults, n_iterations, subject, steps, cues, caveats, growth }
    }
}
