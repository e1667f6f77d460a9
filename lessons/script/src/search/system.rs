//! The states of a script's clients and objects together, and the moves between them.
//!
//! Time passes only while no client is about to send a request in the middle of its job. Such a client
//! has to pause first, which is a fault.

use protocol::ids::ObjectKind;
use protocol::invariant::{Field, StatedRule};
use protocol::trace::JobState;

use super::clients::{Clients, Input};
use super::objects::{Id, Objects};
use super::{ATTEMPTS_MAX, CLIENTS_MAX, OBJECTS_MAX};
use crate::job::Interpreter;
use crate::runner::watchdog::RENEWALS_MAX;
use crate::{ClientCommand, JobFault, Script};

/// The Unix time at which every run begins.
pub(super) const START_MS: u64 = 1_000_000;

/// One thing that happens. A client's number is its position among those that have a job, and an
/// object's among those declared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    /// The client resumes if it is paused, and runs a line.
    Run(u8, Option<Loss>),
    /// Every client in the middle of its job pauses.
    Pause,
    /// Time passes until the next lock expires, or the next sleep ends.
    Wait,
    /// Time passes until a provider forgets a key.
    ExpireKey,
    /// Time passes, for just longer than one of the durations in the jobs' conditions.
    Delay(u8),
    /// The client crashes.
    Crash(u8),
    /// The lock service loses its storage.
    LoseLock(u8),
}

/// What the network loses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// The request never arrives.
    Request,
    /// The request takes effect, but its response never arrives.
    Response,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct State {
    pub(super) clients: [Id; CLIENTS_MAX],
    pub(super) objects: [Id; OBJECTS_MAX],
    /// The held time since the run began.
    pub(super) now_ms: u64,
    pub(super) is_paused: [bool; CLIENTS_MAX],
    /// Whether a pause has just begun. One in which no time passes is only another order of lines.
    pub(super) must_wait: bool,
}

pub(super) struct System<'a> {
    script: &'a Script,
    clients: Clients<'a>,
    pub(super) objects: Objects<'a>,
    pub(super) first: State,
    /// The durations in the jobs' conditions, shortest first.
    timeouts_ms: Vec<u64>,
}

/// The moves that `make` builds from each number below `n`.
fn each(n: usize, make: impl Fn(u8) -> Move) -> impl Iterator<Item = Move> {
    (0..u8::try_from(n).unwrap_or(u8::MAX)).map(make)
}

impl<'a> System<'a> {
    pub(super) fn new(
        script: &'a Script,
        variant: &str,
        clients: Clients<'a>,
        objects: Objects<'a>,
        first: State,
    ) -> Self {
        Self { script, clients, objects, first, timeouts_ms: script.timeouts_ms(variant) }
    }

    /// The states of clients and of objects that are stored.
    pub(super) fn n_parts(&self) -> usize {
        self.clients.len() + self.objects.len()
    }

    pub(super) fn n_clients(&self) -> usize {
        self.clients.interpreters.len()
    }

    pub(super) fn name(&self, client: usize) -> &'a str {
        self.clients.interpreters[client].client.as_str()
    }

    pub(super) fn job(&self, state: &State, client: usize) -> (Interpreter<'a>, &JobState) {
        (self.clients.interpreters[client], self.clients.job(state.clients[client]))
    }

    pub(super) fn has_ended(&self, state: &State, client: usize) -> bool {
        let (interpreter, job) = self.job(state, client);
        interpreter.line(job).is_none()
    }

    fn is_working(&self, state: &State, client: usize) -> bool {
        let (interpreter, job) = self.job(state, client);
        interpreter.is_working(job)
    }

    pub(super) fn exceeds_attempts(&self, state: &State) -> bool {
        (0..self.n_clients()).any(|client| self.job(state, client).1.n_retries >= ATTEMPTS_MAX)
    }

    /// A rule for the end counts once every job has ended.
    pub(super) fn broken_rule(&self, state: &State) -> Option<&'a StatedRule> {
        let is_over = (0..self.n_clients()).all(|client| self.has_ended(state, client));
        let value = |(object, key): &Field| {
            let node = self.objects.nodes.iter().position(|node| node == object);
            node.map_or(0, |node| self.objects.get(state.objects[node]).value(key.as_str()))
        };
        self.script.rules.iter().find(|rule| (is_over || !rule.is_at_end) && !rule.holds(value))
    }

    /// The moves that are no faults. The plainest story comes first: the client that ran `last` goes
    /// on, and a paused one waits for the others.
    pub(super) fn moves(&self, state: &State, last: Option<Move>) -> Vec<Move> {
        let mut moves = Vec::from_iter(each(self.n_clients(), |client| Move::Run(client, None)));
        moves.sort_by_key(|next| match (*next, last) {
            (Move::Run(own, _), Some(Move::Run(other, _))) if own == other => 0,
            (Move::Run(own, _), _) if !state.is_paused[usize::from(own)] => 1,
            _ => 2,
        });
        moves.push(Move::Wait);
        if state.must_wait {
            moves.extend(self.delays(state));
        }
        moves
    }

    pub(super) fn faults(&self, state: &State) -> Vec<Move> {
        let mut moves = Vec::new();
        let (n_clients, n_objects) = (self.n_clients(), self.objects.nodes.len());
        for fault in self.script.searched_faults() {
            match fault {
                JobFault::Pause => moves.push(Move::Pause),
                JobFault::LostMessage => {
                    for loss in [Loss::Response, Loss::Request] {
                        moves.extend(each(n_clients, |client| Move::Run(client, Some(loss))));
                    }
                }
                JobFault::Crash => moves.extend(each(n_clients, Move::Crash)),
                JobFault::KeyExpiry => moves.push(Move::ExpireKey),
                JobFault::LostLock => moves.extend(each(n_objects, Move::LoseLock)),
            }
        }
        // Within a pause, a delay is only that pause's length.
        if !state.must_wait {
            moves.extend(self.delays(state));
        }
        moves
    }

    /// A delay that outlasts a key is that other fault.
    fn delays(&self, state: &State) -> impl Iterator<Item = Move> {
        let key_ms = self.key_expiry_ms(state).unwrap_or(u64::MAX);
        let is_short =
            move |next: &Move| self.end_of_wait(state, *next).is_some_and(|it| it < key_ms);
        each(self.timeouts_ms.len(), Move::Delay).filter(is_short)
    }

    /// The wait that a run without faults needs, once no client can get any further.
    pub(super) fn idle_wait(&self, state: &State) -> Option<Move> {
        let longest = each(self.timeouts_ms.len(), Move::Delay).last();
        self.end_of_wait(state, Move::Wait).map(|_| Move::Wait).or(longest)
    }

    /// The state after a move, or `None` if the move is not possible.
    pub(super) fn apply(&mut self, state: &State, next: Move) -> Result<Option<State>, String> {
        let mut after = State { must_wait: false, ..*state };
        match next {
            Move::Wait | Move::ExpireKey | Move::Delay(_) => return self.wait(state, next),
            _ if state.must_wait => return Ok(None),
            Move::Run(client, loss) => return self.run(state, client.into(), loss),
            Move::Pause => {
                for (client, paused) in after.is_paused[..self.n_clients()].iter_mut().enumerate() {
                    *paused |= self.is_working(state, client);
                }
                after.must_wait = after != *state;
            }
            Move::Crash(client) => {
                let client = usize::from(client);
                if self.is_working(state, client) && !state.is_paused[client] {
                    let own = state.clients[client];
                    after.clients[client] = self.clients.take(own, Input::Crash, 0, &self.objects);
                }
            }
            Move::LoseLock(node) => {
                let node = usize::from(node);
                let kind = self.objects.nodes[node].object_kind();
                if matches!(kind, Some(ObjectKind::Lease | ObjectKind::Server)) {
                    after.objects[node] = self.objects.lose_storage(state.objects[node])?;
                }
            }
        }
        Ok((after != *state).then_some(after))
    }

    /// `None` if the client has ended, is asleep, or waits for a lock.
    fn run(
        &mut self,
        state: &State,
        client: usize,
        loss: Option<Loss>,
    ) -> Result<Option<State>, String> {
        let (own, mut after) = (state.clients[client], *state);
        if self.has_ended(state, client) || self.clients.job(own).wakes_at_ms > Some(state.now_ms) {
            return Ok(None);
        }
        let input = match self.clients.request(own, state.now_ms, &mut self.objects)? {
            None if loss.is_some() => return Ok(None),
            None => Input::Waking,
            Some(request) if loss == Some(Loss::Request) => Input::Exchange(request, None),
            Some(request) => {
                let object = &mut after.objects[self.objects.request(request).0];
                let reply;
                (*object, reply) = self.objects.handle(*object, request)?;
                Input::Exchange(request, reply.filter(|_| loss.is_none()))
            }
        };
        after.clients[client] = self.clients.take(own, input, state.now_ms, &self.objects);
        if after == *state {
            return Ok(None);
        }
        after.is_paused[client] = false;
        Ok(Some(after))
    }

    fn wait(&mut self, state: &State, wait: Move) -> Result<Option<State>, String> {
        let Some(until_ms) = self.end_of_wait(state, wait) else { return Ok(None) };
        for client in (0..self.n_clients()).filter(|client| !state.is_paused[*client]) {
            if self.is_working(state, client) {
                let can_run = self.run(state, client, None)?.is_some();
                // Only the shortest wait can't outlast a sleep, or the wait for a lock.
                if can_run || wait != Move::Wait {
                    return Ok(None);
                }
            }
        }
        let mut after = State { now_ms: until_ms, must_wait: false, ..*state };
        for (node, object) in after.objects.iter_mut().enumerate().take(self.objects.nodes.len()) {
            *object = self.renewed(state, node, START_MS + until_ms)?;
            *object = self.objects.advance(*object, START_MS + until_ms)?;
        }
        Ok(Some(after))
    }

    fn end_of_wait(&self, state: &State, wait: Move) -> Option<u64> {
        match wait {
            Move::ExpireKey => self.key_expiry_ms(state),
            Move::Delay(nth) => Some(state.now_ms + self.timeouts_ms[usize::from(nth)] + 1_000),
            _ => {
                let unwatched =
                    (0..self.objects.nodes.len()).filter(|it| self.watchdog(state, *it).is_none());
                let locks =
                    unwatched.filter_map(|it| self.objects.get(state.objects[it]).lock_expiry_ms());
                let sleeps =
                    (0..self.n_clients()).filter_map(|it| self.job(state, it).1.wakes_at_ms);
                let all = locks.map(|at_ms| at_ms.saturating_sub(START_MS)).chain(sleeps);
                all.filter(|at_ms| *at_ms > state.now_ms).min()
            }
        }
    }

    fn key_expiry_ms(&self, state: &State) -> Option<u64> {
        let objects = state.objects[..self.objects.nodes.len()].iter();
        let all = objects.filter_map(|object| self.objects.get(*object).key_expiry_ms());
        all.map(|at_ms| at_ms.saturating_sub(START_MS)).filter(|at_ms| *at_ms > state.now_ms).min()
    }

    /// The running client whose watchdog renews this object's lease, and its renewal.
    fn watchdog(&self, state: &State, node: usize) -> Option<(usize, ClientCommand)> {
        (0..self.n_clients()).filter(|client| !state.is_paused[*client]).find_map(|client| {
            let (interpreter, job) = self.job(state, client);
            let mut leases = interpreter.job.watched_leases();
            let (lease, ttl_ms) =
                leases.find(|(it, _)| it.as_str() == self.objects.nodes[node].name())?;
            let is_holder = self.objects.get(state.objects[node]).is_held_by(self.name(client));
            let (lease, ttl_ms) = (lease.clone(), ttl_ms.try_into().ok()?);
            (is_holder && job.locks.contains(&lease))
                .then_some((client, ClientCommand::Renew { lease, ttl_ms, token: None }))
        })
    }

    /// The object's state after the renewals that are due by the Unix time `until_ms`.
    fn renewed(&mut self, state: &State, node: usize, until_ms: u64) -> Result<Id, String> {
        let mut object = state.objects[node];
        let Some((client, renewal @ ClientCommand::Renew { ttl_ms, .. })) =
            self.watchdog(state, node)
        else {
            return Ok(object);
        };
        let request = self.clients.build(state.clients[client], &renewal, &mut self.objects)?;
        for _ in 0..RENEWALS_MAX {
            let expiry_ms = self.objects.get(object).lock_expiry_ms().unwrap_or(u64::MAX);
            let due_ms = expiry_ms.saturating_sub(2 * ttl_ms.get() / 3);
            if due_ms > until_ms {
                return Ok(object);
            }
            object = self.objects.advance(object, due_ms.max(START_MS + state.now_ms))?;
            object = self.objects.handle(object, request)?.0;
        }
        let name = self.name(client);
        Err(format!(
            "{name}'s watchdog would renew more than {RENEWALS_MAX} times: use a shorter sleep or a \
             longer TTL"
        ))
    }
}
