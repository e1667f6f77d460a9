//! Tries a script's jobs in every order, with faults, until one of its rules breaks.
//!
//! ```
//! use script::search::{Search, Status};
//!
//! let script = script::parse(
//!     "clients A B\nprovider stripe\nrule Once stripe.charges <= 1\njob bill\ncharge stripe amount=49",
//! )?;
//! let progress = Search::new(&script, "")?.advance(usize::MAX)?;
//! assert_eq!((progress.status, progress.n_faults), (Status::Broken, 0));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! It runs the same interpreter, clients and simulated objects as the [runner](crate::runner). Each
//! state of a client or an object is stored once, with the transitions that were tried on it, so a
//! state of the whole system is only a few numbers.
//!
//! The search finishes all runs without a fault, then all runs with one, and so on, each breadth first.
//! A failing run therefore has the fewest faults, and among those the fewest moves.
//!
//! Invariant: it says that the rules hold only after it has visited every state within its bounds.

mod clients;
mod fair_run;
mod objects;
mod setup;
mod story;
mod system;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashSet};
use serde::{Deserialize, Serialize};

use crate::{ClientCommand, JobFault, Script, Term};
pub use system::{Loss, Move};
use system::{State, System};

/// The most faults in one run, unless the caller sets another limit.
pub const FAULTS_MAX: u8 = 3;
/// The most clients that can have a job.
pub const CLIENTS_MAX: usize = 3;
/// The most objects in the script.
pub const OBJECTS_MAX: usize = 6;
/// The most attempts of one client.
pub const ATTEMPTS_MAX: u32 = 5;
/// The search stops at this many states, which take about 200 MB.
pub const STATES_MAX: usize = 2_000_000;
/// A state of one client or one object takes as much memory as this many states of the system.
const PART_WEIGHT: usize = 30;

/// What a search has found so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// It has more states to visit.
    Searching,
    /// A run breaks a rule.
    Broken,
    /// No run breaks a rule, but after one of them a client never finishes.
    Stuck,
    /// No run within the bounds breaks a rule.
    Holds,
    /// It has reached [`STATES_MAX`]. It has visited all runs with fewer faults than it reports.
    Incomplete,
}

/// A search's status, with its evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// What the search has found.
    pub status: Status,
    /// How many states it has visited.
    pub n_states: usize,
    /// The faults in the failing run, or else in the runs that it has got to.
    pub n_faults: u8,
    /// The broken rule's title, or the stuck client's name.
    pub subject: String,
    /// The failing run, as a script's steps.
    pub steps: String,
}

/// What a page asks its Web Worker to search.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The script's text.
    pub script: String,
    /// The variant whose setup runs.
    pub variant: String,
}

/// How a state was first reached.
#[derive(Clone, Copy)]
struct Origin {
    parent: u32,
    last: Option<Move>,
    n_moves: u16,
}

/// A search in progress.
pub struct Search<'a> {
    system: System<'a>,
    faults_max: u8,
    states_max: usize,
    /// In the order of their faults, and then of their moves.
    states: IndexSet<State, FxBuildHasher>,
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
    /// States from which every client is known to finish.
    finishing: FxHashSet<State>,
    /// The first run after which a client never finishes, with its faults and that client.
    stuck: Option<(Vec<Move>, u8, usize)>,
    failure: Vec<Move>,
    result: Option<Progress>,
}

impl<'a> Search<'a> {
    /// Runs a variant's setup.
    ///
    /// # Errors
    /// Fails if the script has no job or no rule, is too large, or has a fault in its setup.
    pub fn new(script: &'a Script, variant: &str) -> Result<Self, String> {
        Self::after(script, variant, &[])
    }

    /// Like [`Self::new`], but every run starts with these moves, which count as no fault.
    pub fn after(script: &'a Script, variant: &str, opening: &[Move]) -> Result<Self, String> {
        let (mut system, mut state) = setup::system(script, variant)?;
        for next in opening {
            state = system.apply(&state, *next)?.ok_or("an opening move is not possible")?;
        }
        let mut search = Self {
            system,
            faults_max: FAULTS_MAX,
            states_max: STATES_MAX,
            states: IndexSet::default(),
            origins: Vec::new(),
            opening: opening.to_vec(),
            n_faults: 0,
            layer_start: 0,
            next: 0,
            next_faulty: 0,
            finishing: FxHashSet::default(),
            stuck: None,
            failure: Vec::new(),
            result: None,
        };
        search.visit(state, Origin { parent: 0, last: None, n_moves: 0 })?;
        search.check_progress(0)?;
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
    /// Fails if a line of a job can't be run, as when it uses a lease that it hasn't acquired.
    pub fn advance(&mut self, n_states: usize) -> Result<Progress, String> {
        for _ in 0..n_states {
            if self.result.is_some() {
                break;
            }
            self.step()?;
        }
        Ok(self.result.clone().unwrap_or_else(|| self.progress(Status::Searching)))
    }

    fn step(&mut self) -> Result<(), String> {
        if self.states.len() + PART_WEIGHT * self.system.n_parts() >= self.states_max {
            self.result = Some(self.progress(Status::Incomplete));
            return Ok(());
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
        } else if self.n_faults < self.faults_max {
            (self.n_faults, self.layer_start) = (self.n_faults + 1, self.states.len());
            Ok(())
        } else {
            self.result = Some(match self.stuck.take() {
                Some((moves, n_faults, client)) => {
                    let subject = self.system.name(client).to_owned();
                    Progress { n_faults, ..self.fail(Status::Stuck, subject, moves)? }
                }
                None => self.progress(Status::Holds),
            });
            Ok(())
        }
    }

    fn expand(&mut self, index: usize, is_faulty: bool) -> Result<(), String> {
        let (state, origin) = (self.states[index], self.origins[index]);
        let moves = match is_faulty {
            true => self.system.faults(&state),
            false => self.system.moves(&state, origin.last),
        };
        let mut can_move = is_faulty;
        for last in moves {
            let Some(next) = self.system.apply(&state, last)? else { continue };
            can_move = true;
            let parent = u32::try_from(index).map_err(|error| error.to_string())?;
            let is_new = !self.system.exceeds_attempts(&next)
                && self.visit(
                    next,
                    Origin { parent, last: Some(last), n_moves: origin.n_moves + 1 },
                )?;
            if self.result.is_some() {
                return Ok(());
            }
            if is_new && (is_faulty || state.must_wait) {
                self.check_progress(self.states.len() - 1)?;
            }
        }
        if can_move { Ok(()) } else { self.check_progress(index) }
    }

    /// Stores a state, and ends the search if it breaks a rule. Returns whether it is new.
    fn visit(&mut self, state: State, origin: Origin) -> Result<bool, String> {
        let (index, is_new) = self.states.insert_full(state);
        if is_new {
            self.origins.push(origin);
            if let Some(rule) = self.system.broken_rule(&state) {
                self.result =
                    Some(self.fail(Status::Broken, rule.title.clone(), self.path(index))?);
            }
        }
        Ok(is_new)
    }

    /// Notes the run to a state if a client never finishes after it.
    fn check_progress(&mut self, index: usize) -> Result<(), String> {
        if self.stuck.is_none()
            && !self.states[index].must_wait
            && let Some((client, rest)) =
                fair_run::stuck_client(&mut self.system, self.states[index], &mut self.finishing)?
        {
            self.stuck = Some(([self.path(index), rest].concat(), self.n_faults, client));
        }
        Ok(())
    }

    fn path(&self, index: usize) -> Vec<Move> {
        let parent = |it: &&Origin| it.last.map(|_| &self.origins[it.parent as usize]);
        let origins = std::iter::successors(Some(&self.origins[index]), parent);
        let mut moves = Vec::from_iter(origins.filter_map(|origin| origin.last));
        moves.extend(self.opening.iter().rev());
        moves.reverse();
        moves
    }

    fn fail(
        &mut self,
        status: Status,
        subject: String,
        moves: Vec<Move>,
    ) -> Result<Progress, String> {
        let steps = story::steps(&mut self.system, &moves)?;
        self.failure = moves;
        Ok(Progress { subject, steps, ..self.progress(status) })
    }

    fn progress(&self, status: Status) -> Progress {
        let (subject, steps) = Default::default();
        Progress { status, n_states: self.states.len(), n_faults: self.n_faults, subject, steps }
    }
}

impl Script {
    /// The kinds of fault that the search injects.
    pub fn searched_faults(&self) -> &[JobFault] {
        if self.faults.is_empty() { &JobFault::USUAL } else { &self.faults }
    }

    /// The durations in the jobs' values and conditions, shortest first. Unless a client is paused
    /// meanwhile, letting one pass counts as a fault of its own.
    pub fn timeouts_ms(&self, variant: &str) -> Vec<u64> {
        let mut timeouts_ms = BTreeSet::new();
        for line in self.jobs_of(variant).flat_map(|job| &job.lines) {
            let mut command = line.request().map(|request| request.command.clone());
            let sent = command.iter_mut().flat_map(ClientCommand::values_mut).map(|it| &*it);
            let compared = line.condition.iter().flat_map(|it| [&it.left, &it.right]);
            for (_, term) in sent.chain(compared).flat_map(|sum| &sum.terms) {
                if let Term::Seconds(seconds) = term {
                    timeouts_ms.insert(seconds.unsigned_abs() * 1_000);
                }
            }
        }
        Vec::from_iter(timeouts_ms)
    }

    /// Whether every step is one that the search has written.
    pub fn has_only_found_steps(&self) -> bool {
        self.steps.iter().all(|step| step.id.starts_with(story::STEP_PREFIX))
    }
}
