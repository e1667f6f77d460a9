//! Finds a run to show for a model whose rules hold: the run that broke its previous version.
//!
//! The code has changed since, so a run is remembered by its [`Cue`]s, which name requests instead of
//! counting them. This only illustrates a verdict, and never decides one.

use serde::{Deserialize, Serialize};

use super::coverage::Coverage;
use super::fair_run::{self, Ending};
use super::system::{Reductions, State, System};
use super::{Move, Progress, Status, TURNS_MAX, setup, story};
use crate::Script;

/// A part of a failing run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cue {
    /// A client takes steps without a fault.
    Turn {
        /// Its position among the clients.
        client: u8,
        /// How many steps it took.
        n_steps: usize,
        /// The object and the name of the call that it stopped at, unless it had no request left.
        until: Option<(String, String)>,
    },
    /// This many milliseconds pass.
    Time(u64),
    /// Anything else.
    Other(Move),
}

/// The cues of a run that `system` can play.
pub(super) fn cues(system: &mut System<'_>, moves: &[Move]) -> Result<Vec<Cue>, String> {
    let (mut state, mut cues) = (system.first, Vec::new());
    for next in moves {
        let Some(step) = system.apply(&state, *next)? else { break };
        let cue = match *next {
            Move::Run(client, None) => {
                let is_own =
                    |it: &mut Cue| matches!(it, Cue::Turn { client: own, .. } if *own == client);
                let n_before = match cues.pop_if(is_own) {
                    Some(Cue::Turn { n_steps, .. }) => n_steps,
                    _ => 0,
                };
                let until = next_call(system, &step.state, client)?;
                Cue::Turn { client, n_steps: n_before + 1, until }
            }
            Move::Wait | Move::ExpireKey | Move::Delay(_) => {
                Cue::Time(step.state.now_ms - state.now_ms)
            }
            other => Cue::Other(other),
        };
        cues.push(cue);
        state = step.state;
    }
    Ok(cues)
}

fn next_call(
    system: &mut System<'_>,
    state: &State,
    client: u8,
) -> Result<Option<(String, String)>, String> {
    let request = system.next_request(state, client.into())?;
    let (interpreter, job) = system.job(state, client.into());
    Ok(request.zip(interpreter.place(job)).map(|(request, place)| {
        let object = &system.objects.nodes[system.objects.request(request).0];
        (object.name().to_owned(), place.call.to_owned())
    }))
}

impl Progress {
    /// Gives a search that has found no failure a run that ends well, if there is one. That run follows
    /// `cues` as far as it can.
    pub fn with_survivor(self, script: &Script, variant: &str, cues: &[Cue]) -> Self {
        let is_due = matches!(self.status, Status::Holds | Status::Inconclusive);
        let mut runs = [cues, &[]].into_iter().filter(|_| is_due);
        match runs.find_map(|cues| survivor(script, variant, cues).ok()?) {
            Some((steps, cues)) => Self { steps, cues, ..self },
            None => self,
        }
    }
}

/// The run's steps, and `cues` if it has had each of their faults.
fn survivor(
    script: &Script,
    variant: &str,
    cues: &[Cue],
) -> Result<Option<(String, Vec<Cue>)>, String> {
    let mut system = setup::system(script, variant, Reductions::NONE)?;
    let idle_exits = fair_run::survey(&mut system)?.idle_exits;
    let (state, (moves, coverage, has_broken_rule)) = (system.first, Default::default());
    let mut run = Run { system, state, moves, coverage, has_broken_rule };
    let mut has_all_faults = true;
    for cue in cues {
        has_all_faults &= run.follow(cue)?;
    }
    let Run { mut system, state, mut moves, mut coverage, has_broken_rule } = run;
    let rest = fair_run::finish(&mut system, &mut coverage, &idle_exits, state, TURNS_MAX)?;
    if has_broken_rule || rest.ending != Ending::Done {
        return Ok(None);
    }
    moves.extend(rest.moves);
    let repeated = if has_all_faults { cues.to_vec() } else { Vec::new() };
    Ok(Some((story::steps(&mut system, &moves)?, repeated)))
}

struct Run<'a> {
    system: System<'a>,
    state: State,
    moves: Vec<Move>,
    coverage: Coverage,
    has_broken_rule: bool,
}

impl Run<'_> {
    /// Returns false if the cue is a fault that can't happen here.
    fn follow(&mut self, cue: &Cue) -> Result<bool, String> {
        match *cue {
            Cue::Turn { client, .. } if usize::from(client) >= self.system.n_clients() => Ok(false),
            Cue::Turn { client, n_steps, ref until } => {
                for _ in 0..self.length_of_turn(client, n_steps, until.as_ref())? {
                    self.play(Move::Run(client, None))?;
                }
                Ok(true)
            }
            Cue::Time(ms) => {
                let position = self.system.skips_ms.len().try_into().unwrap_or(u8::MAX);
                self.system.skips_ms.push(ms);
                Ok(self.play(Move::Skip(position))? || self.play(Move::Wait)?)
            }
            Cue::Other(next) => {
                let (free, faults) =
                    (self.system.moves(&self.state, None), self.system.faults(&self.state)?);
                let has_played =
                    (free.contains(&next) || faults.contains(&next)) && self.play(next)?;
                Ok(has_played || !next.is_fault())
            }
        }
    }

    /// The steps after which the client stands at the call `until`, or else at another call to that object.
    /// Among several such places, it takes the nearest to `n_steps`.
    fn length_of_turn(
        &mut self,
        client: u8,
        n_steps: usize,
        until: Option<&(String, String)>,
    ) -> Result<usize, String> {
        let (mut state, mut calls) = (self.state, Vec::new());
        while calls.len() < TURNS_MAX {
            calls.push(next_call(&mut self.system, &state, client)?);
            let Some(step) = self.system.apply(&state, Move::Run(client, None))? else { break };
            state = step.state;
            if step.retrying.is_some() {
                calls.push(None);
                break;
            }
        }
        let distance = |length: &usize| {
            let call = calls[*length].as_ref();
            (call != until, call.map(|it| &it.0) != until.map(|it| &it.0), length.abs_diff(n_steps))
        };
        // Before its first step, a client has nothing that a pause or a crash could cost it.
        Ok((1..calls.len()).min_by_key(distance).unwrap_or(0))
    }

    fn play(&mut self, next: Move) -> Result<bool, String> {
        let Some(step) = self.system.apply(&self.state, next)? else { return Ok(false) };
        self.state = step.state;
        self.moves.push(next);
        self.has_broken_rule |= self.coverage.judge(&self.system, &self.state, false)?.is_some();
        Ok(true)
    }
}
