//! Brings a run to its end: the clients take turns, and nothing else fails.
//!
//! A run also ends once every remaining client only polls, as the [runner](crate::runner) defines
//! that. Such a client is idle if it would poll in the same way before any work or after all of it.
//! Otherwise it waits for something that only an unfinished attempt leaves behind, such as a flag that
//! a crashed client has set, and it is stuck.

use super::clients::{LineResult, LineRun};
use super::coverage::Coverage;
use super::moves::each;
use super::system::{State, Step, System};
use super::{CLIENTS_MAX, Move, TURNS_MAX};

/// A client is stuck after this many failed attempts, if no client has completed one meanwhile.
const FAILURES_MAX: u32 = 40;
/// The failing run of such a client shows this many of them.
const FAILURES_SHOWN: u32 = 2;

/// How a run ends. Each variant has the position of its client, or of its rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    /// Every client has ended its job, or is idle.
    Done,
    /// The client is still at work after its last turn.
    Endless(usize),
    Stuck(usize),
    Broken(usize),
}

impl Ending {
    pub(super) fn severity(self) -> u8 {
        match self {
            Self::Done => 0,
            Self::Endless(_) => 1,
            Self::Stuck(_) => 2,
            Self::Broken(_) => 3,
        }
    }
}

/// For each client, a bit for each `retry` line that it takes when it has nothing to do.
#[derive(Default)]
pub(super) struct IdleExits([u32; CLIENTS_MAX]);

pub(super) struct FairRun {
    pub(super) ending: Ending,
    pub(super) moves: Vec<Move>,
}

/// What a fair run knows about one client's attempts.
#[derive(Clone, Copy, Default)]
struct Attempt {
    /// The `stop` or `retry` line that this attempt has taken.
    exit: Option<usize>,
    /// Whether this attempt has had a failure, or has seen values that have changed since.
    is_disturbed: bool,
    has_changed_value: bool,
    /// The `retry` line of the last attempt, if the next would be the same poll.
    polls_at: Option<usize>,
    n_failures: u32,
}

struct Turns<'s, 'a> {
    system: &'s mut System<'a>,
    coverage: &'s mut Coverage,
    state: State,
    moves: Vec<Move>,
    attempts: [Attempt; CLIENTS_MAX],
    /// Whether this round has done something that the next one could build on.
    has_progress: bool,
    /// The attempts that have changed a value, and then taken a `retry` line.
    n_iterations: u32,
    /// How many of the moves a stuck run shows, unless it shows all.
    n_shown: Option<usize>,
}

pub(super) fn finish(
    system: &mut System<'_>,
    coverage: &mut Coverage,
    idle_exits: &IdleExits,
    state: State,
    turns_max: usize,
) -> Result<FairRun, String> {
    let mut turns = Turns::new(system, coverage, state);
    let ending = turns.run(idle_exits, turns_max)?;
    if let (Ending::Stuck(_), Some(n_shown)) = (ending, turns.n_shown) {
        turns.moves.truncate(n_shown);
    }
    Ok(FairRun { ending, moves: turns.moves })
}

/// Runs the jobs once without faults. Returns the idle exits, and how often the jobs have looped.
pub(super) fn survey(system: &mut System<'_>) -> Result<(IdleExits, u32), String> {
    let (first, mut coverage) = (system.first, Coverage::default());
    let mut turns = Turns::new(system, &mut coverage, first);
    let ending = turns.run(&IdleExits([u32::MAX; CLIENTS_MAX]), TURNS_MAX)?;
    let (last, n_iterations) = (turns.state, turns.n_iterations);
    let mut idle_exits = IdleExits::default();
    let restarted = State { clients: first.clients, ..last };
    for (client, exits) in idle_exits.0.iter_mut().enumerate().take(system.n_clients()) {
        for state in [first, restarted] {
            // No real run need get to `restarted`, so a line that can't run there is no error.
            let exit = poll_exit(system, state, client).unwrap_or_default();
            *exits |= exit.map_or(0, |line| 1 << line);
        }
    }
    let is_endless = matches!(ending, Ending::Endless(_));
    Ok((idle_exits, if is_endless { 0 } else { n_iterations }))
}

/// The `retry` line, if any, that ends the client's next attempt when it runs alone.
fn poll_exit(
    system: &mut System<'_>,
    mut state: State,
    client: usize,
) -> Result<Option<usize>, String> {
    let mut exit = None;
    loop {
        let step = match system.run(&state, client, None)? {
            None if !system.has_ended(&state, client) => system.apply(&state, Move::Wait)?,
            step => step,
        };
        let Some(step) = step else { return Ok(None) };
        (state, exit) = (step.state, exit.or(step.line.and_then(|line| line.exit)));
        if step.retrying.is_some() {
            return Ok(exit);
        }
    }
}

impl<'s, 'a> Turns<'s, 'a> {
    fn new(system: &'s mut System<'a>, coverage: &'s mut Coverage, state: State) -> Self {
        let attempts = std::array::from_fn(|client| Attempt {
            is_disturbed: client < system.n_clients() && system.is_working(&state, client),
            ..Attempt::default()
        });
        let (moves, has_progress, n_iterations, n_shown) = Default::default();
        Self { system, coverage, state, moves, attempts, has_progress, n_iterations, n_shown }
    }

    fn run(&mut self, idle_exits: &IdleExits, turns_max: usize) -> Result<Ending, String> {
        for restart in self.system.restarts(&self.state) {
            self.play(restart)?;
        }
        for _ in 0..turns_max {
            let n_moves = self.moves.len();
            self.has_progress = false;
            for (client, run) in each(self.system.n_clients(), |it| Move::Run(it, None)).enumerate()
            {
                if let Some(ending) = self.take_turn(client, run)? {
                    return Ok(ending);
                }
            }
            if self.open_clients().next().is_none()
                || !self.has_progress && !self.pass_time()? && self.moves.len() == n_moves
            {
                return Ok(self.end(idle_exits));
            }
        }
        let busy = self.open_clients().min_by_key(|it| self.attempts[*it].polls_at.is_some());
        Ok(Ending::Endless(busy.unwrap_or(0)))
    }

    fn open_clients(&self) -> impl Iterator<Item = usize> {
        (0..self.system.n_clients()).filter(|client| !self.system.has_ended(&self.state, *client))
    }

    /// A client that is waiting, failing or working, if there is one.
    fn busy_client(&self) -> Option<usize> {
        self.open_clients().find(|client| self.attempts[*client].polls_at.is_none())
    }

    fn play(&mut self, next: Move) -> Result<Option<Step>, String> {
        let step = self.system.apply(&self.state, next)?;
        if let Some(step) = step {
            self.state = step.state;
            self.moves.push(next);
        }
        Ok(step)
    }

    /// Runs a client until its attempt ends or it has to wait. Returns the run's ending, if that is it.
    fn take_turn(&mut self, client: usize, run: Move) -> Result<Option<Ending>, String> {
        while self.attempts[client].polls_at.is_none() {
            let before = self.state;
            let Some(Step { line: Some(line), retrying, .. }) = self.play(run)? else { break };
            self.note(line);
            if !self.system.objects.have_same_values(&before.objects, &self.state.objects) {
                self.disturb();
                (self.has_progress, self.attempts[client].has_changed_value) = (true, true);
                if let Some(rule) = self.coverage.judge(self.system, &self.state, false) {
                    return Ok(Some(Ending::Broken(rule)));
                }
            }
            if retrying.is_some() || self.system.has_ended(&self.state, client) {
                return Ok(self.end_attempt(client));
            }
        }
        Ok(None)
    }

    fn note(&mut self, line: LineRun) {
        self.coverage.finished.extend([line]);
        let attempt = &mut self.attempts[line.client];
        attempt.exit = attempt.exit.or(line.exit);
        attempt.is_disturbed |= line.result == LineResult::Failed;
    }

    /// Every client has to look again, because a value has changed or a deadline has passed.
    fn disturb(&mut self) {
        for client in 0..self.system.n_clients() {
            self.attempts[client].is_disturbed |= self.system.is_working(&self.state, client);
            self.attempts[client].polls_at = None;
        }
    }

    fn end_attempt(&mut self, client: usize) -> Option<Ending> {
        let Attempt { exit, is_disturbed, has_changed_value, n_failures, .. } =
            std::mem::take(&mut self.attempts[client]);
        let has_ended = self.system.has_ended(&self.state, client);
        if exit.is_none() && !has_ended {
            self.attempts[client].n_failures = n_failures + 1;
            if n_failures + 1 == FAILURES_SHOWN {
                self.n_shown = Some(self.moves.len());
            }
            return (n_failures + 1 == FAILURES_MAX).then_some(Ending::Stuck(client));
        }
        if is_disturbed || has_changed_value || has_ended {
            (self.has_progress, self.n_shown) = (true, None);
            self.n_iterations += u32::from(has_changed_value && !has_ended);
            self.attempts.iter_mut().for_each(|attempt| attempt.n_failures = 0);
        } else {
            self.attempts[client].polls_at = exit;
        }
        None
    }

    /// Waits for the next expiry that a busy client may need, or else for the next deadline.
    fn pass_time(&mut self) -> Result<bool, String> {
        let deadline_ms = self.system.deadlines_ms(&self.state).first().copied();
        let has_waited = self.busy_client().is_some() && self.play(Move::Wait)?.is_some()
            || self.play(Move::Delay(0))?.is_some();
        if deadline_ms.is_some_and(|at_ms| at_ms <= self.state.now_ms) {
            self.disturb();
        }
        Ok(has_waited)
    }

    /// The ending of a run in which nothing more can happen.
    fn end(&mut self, idle_exits: &IdleExits) -> Ending {
        if let Some(client) = self.busy_client() {
            return Ending::Stuck(client);
        }
        if let Some(rule) = self.coverage.judge(self.system, &self.state, true) {
            return Ending::Broken(rule);
        }
        for client in Vec::from_iter(self.open_clients()) {
            let exit = self.attempts[client].polls_at;
            if exit.is_none_or(|line| idle_exits.0[client] & 1 << line == 0) {
                return Ending::Stuck(client);
            }
            self.coverage.ends_idle[client] = true;
        }
        Ending::Done
    }
}
