//! Brings a run to its end: the clients take turns, and nothing else fails.
//!
//! A run also ends once every remaining client only polls, as the [runner](crate::runner) defines
//! that. Such a client is idle if it would poll in the same way before any work or after all of it.
//! Otherwise it waits for something that only an unfinished attempt leaves behind, such as a flag that
//! a crashed client has set, and it is stuck.

use function::{Process, Span};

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

/// For each client, the exits that it takes when it has nothing to do. `None` allows any.
pub(super) struct IdleExits(Option<Vec<(usize, Span)>>);

/// What a run without faults shows about the jobs.
pub(super) struct Survey {
    pub(super) idle_exits: IdleExits,
    /// How often the jobs have started over after doing some work.
    pub(super) n_iterations: u32,
    /// The most iterations of loops within one attempt.
    pub(super) loops_max: u32,
}

pub(super) struct FairRun {
    pub(super) ending: Ending,
    pub(super) moves: Vec<Move>,
}

/// What a fair run knows about one client's attempts.
#[derive(Clone, Default)]
struct Attempt {
    /// The statement by which this attempt or iteration has been given up.
    exit: Option<Span>,
    /// Whether this attempt has seen values that have changed since.
    is_disturbed: bool,
    has_failed: bool,
    has_changed_value: bool,
    /// The states in which it has begun an iteration of a loop, since any value last changed.
    iterations: Vec<Process>,
    n_loops: u32,
    /// The exit of the last attempt or iteration, if the next would be the same poll.
    polls_at: Option<Span>,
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
    /// The attempts that have changed a value, and then started over on purpose.
    n_iterations: u32,
    loops_max: u32,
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

/// Runs the jobs once without faults.
pub(super) fn survey(system: &mut System<'_>) -> Result<Survey, String> {
    let (first, mut coverage) = (system.first, Coverage::default());
    let mut turns = Turns::new(system, &mut coverage, first);
    let ending = turns.run(&IdleExits(None), TURNS_MAX)?;
    let (last, counts) = (turns.state, (turns.n_iterations, turns.loops_max));
    let (mut exits, restarted) = (Vec::new(), State { clients: first.clients, ..last });
    for client in 0..system.n_clients() {
        for state in [first, restarted] {
            // No real run need get to `restarted`, so a line that can't run there is no error.
            exits.extend(
                poll_exit(system, state, client).unwrap_or_default().map(|it| (client, it)),
            );
        }
    }
    let (n_iterations, loops_max) =
        if matches!(ending, Ending::Endless(_)) { (0, 0) } else { counts };
    Ok(Survey { idle_exits: IdleExits(Some(exits)), n_iterations, loops_max })
}

/// The exit, if any, by which the client starts over or repeats an iteration when it runs alone.
fn poll_exit(
    system: &mut System<'_>,
    mut state: State,
    client: usize,
) -> Result<Option<Span>, String> {
    let (mut exit, mut iterations) = (None, Vec::new());
    while iterations.len() < TURNS_MAX {
        let step = match system.run(&state, client, None)? {
            None if !system.has_ended(&state, client) => system.apply(&state, Move::Wait)?,
            step => step,
        };
        let Some(step) = step else { return Ok(None) };
        (state, exit) = (step.state, exit.or(step.line.and_then(|line| line.exit)));
        if step.retrying.is_some() {
            return Ok(exit);
        }
        if let Some(repeated) = step.line.and_then(|line| line.repeated) {
            let process = system.job(&state, client).1.process().cloned();
            if iterations.contains(&process) {
                return Ok(exit.or(Some(repeated)));
            }
            iterations.push(process);
            exit = None;
        }
    }
    Ok(None)
}

impl<'s, 'a> Turns<'s, 'a> {
    fn new(system: &'s mut System<'a>, coverage: &'s mut Coverage, state: State) -> Self {
        let attempts = std::array::from_fn(|client| Attempt {
            is_disturbed: client < system.n_clients() && system.is_working(&state, client),
            ..Attempt::default()
        });
        let (moves, has_progress, n_iterations, loops_max, n_shown) = Default::default();
        Self {
            system,
            coverage,
            state,
            moves,
            attempts,
            has_progress,
            n_iterations,
            loops_max,
            n_shown,
        }
    }

    fn run(&mut self, idle_exits: &IdleExits, turns_max: usize) -> Result<Ending, String> {
        for restart in self.system.restarts(&self.state) {
            self.play(restart)?;
        }
        while let Some(drop) = self.system.drops(&self.state).pop() {
            self.play(drop)?;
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
                return self.end(idle_exits);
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

    /// Runs a client until its attempt or iteration ends, or it has to wait. Returns the run's ending, if that is it.
    fn take_turn(&mut self, client: usize, run: Move) -> Result<Option<Ending>, String> {
        while self.attempts[client].polls_at.is_none() {
            let before = self.state;
            let Some(Step { line: Some(line), retrying, .. }) = self.play(run)? else { break };
            self.note(line);
            let has_ended = self.system.has_ended(&self.state, client);
            let has_changed =
                !self.system.objects.have_same_values(&before.objects, &self.state.objects);
            if has_changed {
                self.disturb();
                (self.has_progress, self.attempts[client].has_changed_value) = (true, true);
            }
            if (has_changed || has_ended)
                && let Some(rule) = self.coverage.judge(self.system, &self.state, false)?
            {
                return Ok(Some(Ending::Broken(rule)));
            }
            if retrying.is_some() || has_ended {
                return Ok(self.end_attempt(client));
            }
            if let Some(repeated) = line.repeated {
                return Ok(self.end_iteration(client, repeated));
            }
        }
        Ok(None)
    }

    fn note(&mut self, line: LineRun) {
        self.coverage.finished.extend([line]);
        let attempt = &mut self.attempts[line.client];
        attempt.exit = attempt.exit.or(line.exit);
        attempt.has_failed |= line.result == LineResult::Failed;
    }

    /// Every client has to look again, because a value has changed or a deadline has passed.
    fn disturb(&mut self) {
        for client in 0..self.system.n_clients() {
            self.attempts[client].is_disturbed |= self.system.is_working(&self.state, client);
            self.attempts[client].polls_at = None;
            self.attempts[client].iterations.clear();
        }
    }

    fn end_attempt(&mut self, client: usize) -> Option<Ending> {
        let Attempt { exit, is_disturbed, has_failed, has_changed_value, n_failures, .. } =
            std::mem::take(&mut self.attempts[client]);
        let has_ended = self.system.has_ended(&self.state, client);
        if !has_ended && (exit.is_none() || has_failed && !has_changed_value) {
            return self.fail(client, n_failures + 1);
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

    /// An iteration is a poll if it leaves the client as an earlier one did.
    fn end_iteration(&mut self, client: usize, repeated: Span) -> Option<Ending> {
        let process = self.system.job(&self.state, client).1.process()?;
        let attempt = &mut self.attempts[client];
        let exit = attempt.exit.take().unwrap_or(repeated);
        attempt.n_loops += 1;
        self.loops_max = self.loops_max.max(attempt.n_loops);
        if !attempt.iterations.contains(process) {
            attempt.iterations.push(process.clone());
            self.has_progress = true;
        } else if std::mem::take(&mut attempt.has_failed) {
            let n_failures = attempt.n_failures + 1;
            return self.fail(client, n_failures);
        } else {
            attempt.polls_at = Some(exit);
        }
        None
    }

    fn fail(&mut self, client: usize, n_failures: u32) -> Option<Ending> {
        self.attempts[client].n_failures = n_failures;
        if n_failures == FAILURES_SHOWN {
            self.n_shown = Some(self.moves.len());
        }
        (n_failures == FAILURES_MAX).then_some(Ending::Stuck(client))
    }

    /// Waits for the next expiry that a busy client may need or for a value to change, or else for the next
    /// deadline.
    fn pass_time(&mut self) -> Result<bool, String> {
        let change_ms = self.system.change_ms(&self.state);
        let deadline_ms = self.system.deadlines_ms(&self.state).first().copied();
        let has_waited = (self.busy_client().is_some() || change_ms.is_some())
            && self.wait(Move::Wait)?
            || self.wait(Move::Delay(0))?;
        if deadline_ms.into_iter().chain(change_ms).any(|at_ms| at_ms <= self.state.now_ms) {
            self.disturb();
        }
        Ok(has_waited)
    }

    /// Time can't pass while a client polls in the middle of its function. Pausing that client only
    /// leaves out its polls, unless it has a watchdog. Then it has to go on polling.
    fn wait(&mut self, wait: Move) -> Result<bool, String> {
        if self.play(wait)?.is_some() {
            return Ok(true);
        }
        let is_spared = |client: usize| self.attempts[client].polls_at.is_none();
        let spared = (0..self.system.n_clients()).filter(|it| is_spared(*it));
        let pause = Move::Pause(spared.fold(0, |bits, client| bits | 1 << client));
        let renews = self.system.watchdogs(&self.state).iter().any(|it| !is_spared(it.client));
        let Some(paused) = self.system.apply(&self.state, pause)? else { return Ok(false) };
        if self.system.apply(&paused.state, wait)?.is_none() {
            return Ok(false);
        }
        if renews {
            self.disturb();
        } else {
            self.play(pause)?;
            self.play(wait)?;
        }
        Ok(true)
    }

    /// The ending of a run in which nothing more can happen.
    fn end(&mut self, idle_exits: &IdleExits) -> Result<Ending, String> {
        if let Some(client) = self.busy_client() {
            return Ok(Ending::Stuck(client));
        }
        if let Some(rule) = self.coverage.judge(self.system, &self.state, true)? {
            return Ok(Ending::Broken(rule));
        }
        for client in Vec::from_iter(self.open_clients()) {
            let is_idle =
                |exit| idle_exits.0.as_ref().is_none_or(|all| all.contains(&(client, exit)));
            if !self.attempts[client].polls_at.is_some_and(is_idle) {
                return Ok(Ending::Stuck(client));
            }
            self.coverage.ends_idle[client] = true;
        }
        Ok(Ending::Done)
    }
}
