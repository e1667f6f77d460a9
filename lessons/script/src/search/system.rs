//! The states of a script's clients, objects and network together, and what each move does to them.

use protocol::cache::CacheKey;
use protocol::database::DatabaseReply;
use protocol::fence::Column;
use protocol::ids::ObjectKind;
use protocol::invariant::{Field, StatedRule};
use protocol::object::{Reply, Request};
use protocol::provider::Settlement;
use protocol::trace::Storage;

use super::canonical::Renamer;
use super::clients::{Clients, Input, LineRun, Transition};
use super::network::Network;
use super::objects::{Id, Objects};
use super::time::KnownDeadlines;
use super::{CLIENTS_MAX, Mishap, Move, OBJECTS_MAX};
use crate::job::{Code, Interpreter, JobRun};
use crate::{JobFault, Script};

/// The Unix time at which every run begins.
pub(super) const START_MS: u64 = 1_000_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct State {
    pub(super) clients: [Id; CLIENTS_MAX],
    pub(super) objects: [Id; OBJECTS_MAX],
    /// The set of requests that the network holds.
    pub(super) held: Id,
    /// The held time since the run began.
    pub(super) now_ms: u64,
    pub(super) is_paused: [bool; CLIENTS_MAX],
    /// Whether a pause has just begun. One in which no time passes is only another order of lines.
    pub(super) must_wait: bool,
    /// A bit for each object that is down.
    pub(super) down: u8,
}

impl State {
    pub(super) fn is_down(&self, node: usize) -> bool {
        self.down & 1 << node != 0
    }
}

/// The result of a move.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub(super) state: State,
    /// The line that a client has run, and its request.
    pub(super) line: Option<LineRun>,
    pub(super) request: Option<Id>,
    /// The client that has started over.
    pub(super) retrying: Option<usize>,
}

impl From<State> for Step {
    fn from(state: State) -> Self {
        Self { state, line: None, request: None, retrying: None }
    }
}

/// The ways in which a search may have fewer states. Each has a test that turns it off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Reductions {
    /// The network forgets a request that can no longer have an effect.
    pub(super) drops_spent_requests: bool,
    /// Clients that run the same function are interchangeable.
    pub(super) has_symmetry: bool,
    /// Drafts and random IDs are renamed.
    pub(super) renames_ids: bool,
}

impl Reductions {
    pub(super) const ALL: Self =
        Self { drops_spent_requests: true, has_symmetry: true, renames_ids: true };
    pub(super) const NONE: Self =
        Self { drops_spent_requests: false, has_symmetry: false, renames_ids: false };
}

pub(super) struct System<'a> {
    pub(super) script: &'a Script,
    pub(super) code: &'a Code,
    pub(super) rules: Vec<&'a StatedRule>,
    pub(super) fault_kinds: &'a [JobFault],
    pub(super) clients: Clients<'a>,
    pub(super) objects: Objects<'a>,
    /// The position of the model's database among the objects.
    pub(super) database_node: Option<usize>,
    pub(super) network: Network,
    pub(super) first: State,
    /// `None` if no function and no statement reads the clock.
    pub(super) deadlines: Option<KnownDeadlines>,
    /// The length of each [`Move::Skip`].
    pub(super) skips_ms: Vec<u64>,
    pub(super) reductions: Reductions,
    pub(super) renamer: Renamer,
    /// Whether any ID is [opaque](function::opaque).
    pub(super) hides_ids: bool,
    pub(super) makes_random_ids: bool,
}

impl<'a> System<'a> {
    pub(super) fn n_clients(&self) -> usize {
        self.clients.interpreters.len()
    }

    pub(super) fn name(&self, client: usize) -> &'a str {
        self.clients.interpreters[client].client.as_str()
    }

    pub(super) fn job(&self, state: &State, client: usize) -> (Interpreter<'a>, &JobRun) {
        (self.clients.interpreters[client], self.clients.get(state.clients[client]).job())
    }

    pub(super) fn has_ended(&self, state: &State, client: usize) -> bool {
        self.job(state, client).1.has_ended()
    }

    /// Whether every job has ended.
    pub(super) fn is_over(&self, state: &State) -> bool {
        (0..self.n_clients()).all(|client| self.has_ended(state, client))
    }

    pub(super) fn is_working(&self, state: &State, client: usize) -> bool {
        self.job(state, client).1.is_working()
    }

    pub(super) fn value(&self, state: &State, (object, key): &Field) -> Option<Column> {
        let node = self.objects.nodes.iter().position(|node| node == object)?;
        self.objects.get(state.objects[node]).value(key.as_str())
    }

    /// `None` if the move is not possible, or changes nothing.
    pub(super) fn apply(&mut self, state: &State, next: Move) -> Result<Option<Step>, String> {
        // A slow payment or a plan belongs to its request, so nothing comes between them.
        let sender = (0..self.n_clients()).find(|it| self.job(state, *it).1.is_about_to_send());
        let after = match next {
            Move::Run(client, mishap) if sender == Some(client.into()) => {
                return self.run(state, client.into(), mishap);
            }
            Move::Plan(client, change)
                if sender.is_none_or(|it| it == usize::from(client)) && !state.must_wait =>
            {
                Some(self.with_input(state, client.into(), Input::Plan(change))?)
            }
            Move::Plan(..) => None,
            _ if sender.is_some() => None,
            Move::Wait | Move::ExpireKey | Move::Delay(_) | Move::Skip(_) => {
                self.wait(state, next)?
            }
            Move::LoseRenewal { watchdog, is_last } => {
                self.lose_renewal(state, watchdog.into(), is_last)?
            }
            _ if state.must_wait => None,
            Move::Run(client, mishap) => return self.run(state, client.into(), mishap),
            Move::Crash(client) => return self.crash(state, client.into()),
            Move::CrashAtEnd(client) => return self.crash_at_end(state, client.into()),
            Move::SlowPayment(client, settlement) => {
                self.slow_payment(state, client.into(), settlement)?
            }
            Move::Deliver(position) => self.deliver(state, position.into())?,
            Move::Pause(spared) => Some(self.pause(state, spared)),
            Move::LoseLock(node) => Some(self.lose_lock(state, node.into())?),
            Move::Drop(position) => {
                let mut after = self.without_held(state, position.into()).0;
                self.close_connections(&mut after, None)?;
                Some(after)
            }
            Move::Down(node) => self.take_down(state, node.into())?,
            Move::Restart(node) => {
                let mut after = State { down: state.down & !(1 << node), ..*state };
                self.close_connections(&mut after, None)?;
                Some(after)
            }
            Move::Evict(node, key) => self.evict(state, node.into(), key.into())?,
        };
        Ok(after.filter(|after| after != state).map(Step::from))
    }

    /// `None` if the client has ended, is asleep, or waits for a lock or for an object that is down.
    pub(super) fn run(
        &mut self,
        state: &State,
        client: usize,
        mishap: Option<Mishap>,
    ) -> Result<Option<Step>, String> {
        let wakes_at_ms = self.job(state, client).1.wakes_at_ms;
        if self.has_ended(state, client) || wakes_at_ms > Some(state.now_ms) {
            return Ok(None);
        }
        let mut resumed = *state;
        resumed.is_paused[client] = false;
        let mut after = resumed;
        let request = self.next_request(state, client)?;
        let input = match request {
            None if mishap.is_some() => return Ok(None),
            // TCP delivers each statement of a connection once.
            Some(request)
                if mishap == Some(Mishap::Duplicate)
                    && self.database_node == Some(self.objects.request(request).0) =>
            {
                return Ok(None);
            }
            None if wakes_at_ms.is_none() => Input::Local,
            None => {
                // The end of a sleep is a wait, in which overdue watchdogs renew their leases.
                after = self.pass_time(&after, state.now_ms)?;
                Input::Local
            }
            Some(request) => Input::Exchange(request, self.send(&mut after, request, mishap)?),
        };
        let Transition { next, line, has_retried } =
            self.clients.take(after.clients[client], input, state.now_ms, &self.objects)?;
        after.clients[client] = next;
        // A failed assertion also ends a job in the middle of a transaction.
        if matches!(input, Input::Exchange(_, None)) || self.has_ended(&after, client) {
            self.close_connections(&mut after, Some(client))?;
        }
        let retrying = has_retried.then_some(client);
        let has_looped = line.is_some_and(|it| it.repeated.is_some());
        Ok((has_retried || has_looped || after != resumed).then_some(Step {
            state: after,
            line,
            request,
            retrying,
        }))
    }

    /// `None` unless the client's next step is a request.
    pub(super) fn next_request(
        &mut self,
        state: &State,
        client: usize,
    ) -> Result<Option<Id>, String> {
        self.clients.request(state.clients[client], state.now_ms, &mut self.objects)
    }

    /// Applies a request to `state`, and returns the response that its client gets, if any.
    pub(super) fn send(
        &mut self,
        state: &mut State,
        request: Id,
        mishap: Option<Mishap>,
    ) -> Result<Option<Id>, String> {
        let (node, mut reply) = (self.objects.request(request).0, None);
        if mishap != Some(Mishap::Timeout) && !state.is_down(node) {
            (state.objects[node], reply) = self.objects.handle(state.objects[node], request)?;
        }
        let stays = matches!(mishap, Some(Mishap::Timeout | Mishap::Duplicate)).then_some(request);
        let held = Vec::from_iter(self.network.held(state.held).iter().copied().chain(stays));
        if !held.is_empty() {
            state.held = self.hold(state, held)?;
        }
        Ok(reply.filter(|_| mishap != Some(Mishap::LostResponse)))
    }

    /// The set of those `requests` that can still have an effect.
    fn hold(&mut self, state: &State, requests: Vec<Id>) -> Result<Id, String> {
        let mut kept = Vec::with_capacity(requests.len());
        for request in requests {
            let object = state.objects[self.objects.request(request).0];
            let is_spent = self.is_void(state, request)
                || self.reductions.drops_spent_requests
                    && self.objects.is_spent(object, request)?;
            if !is_spent {
                kept.push(request);
            }
        }
        Ok(self.network.add(kept))
    }

    /// `None` unless the request changes its object, because it could as well have stayed in flight.
    fn deliver(&mut self, state: &State, position: usize) -> Result<Option<State>, String> {
        let (mut after, request) = self.without_held(state, position);
        let reply = self.send(&mut after, request, None)?.map(|it| self.objects.reply(it));
        // A statement that has to wait takes effect as if it arrived later.
        let waits = matches!(reply, Some(Reply::Database(DatabaseReply::Waiting { .. })));
        let has_effect = !waits && after.objects != state.objects;
        self.close_connections(&mut after, None)?;
        Ok(has_effect.then_some(after))
    }

    /// The state without the request at this position among those in flight, and that request.
    fn without_held(&mut self, state: &State, position: usize) -> (State, Id) {
        let mut held = self.network.held(state.held).to_vec();
        let request = held.remove(position);
        (State { held: self.network.add(held), ..*state }, request)
    }

    fn pause(&self, state: &State, spared: u8) -> State {
        let mut after = *state;
        for client in (0..self.n_clients()).filter(|client| spared & 1 << client == 0) {
            after.is_paused[client] |= self.is_working(state, client);
        }
        State { must_wait: after != *state, ..after }
    }

    /// A paused client could as well have crashed before its pause.
    fn crash(&mut self, state: &State, client: usize) -> Result<Option<Step>, String> {
        if self.has_ended(state, client) || state.is_paused[client] {
            return Ok(None);
        }
        let step = self.with_crash(Step::from(*state), state, client)?;
        // On its first line, a client has nothing to lose but its job or a random key.
        let matters = self.is_working(state, client)
            || step.state.objects != state.objects
            || self.next_request(state, client)? != self.next_request(&step.state, client)?;
        Ok(matters.then_some(step))
    }

    /// After any other line, or one without an effect, a crash between two lines does the same.
    fn crash_at_end(&mut self, state: &State, client: usize) -> Result<Option<Step>, String> {
        let last = (self.run(state, client, None)?)
            .filter(|it| self.has_ended(&it.state, client) && it.state.objects != state.objects);
        last.map(|step| self.with_crash(step, state, client)).transpose()
    }

    /// `step`, but with the client crashed at its place in `state`.
    fn with_crash(&mut self, mut step: Step, state: &State, client: usize) -> Result<Step, String> {
        let crashed =
            self.clients.take(state.clients[client], Input::Crash, state.now_ms, &self.objects)?;
        (step.state.clients[client], step.retrying) =
            (crashed.next, crashed.has_retried.then_some(client));
        self.close_connections(&mut step.state, Some(client))?;
        Ok(step)
    }

    /// `None` unless the client is about to confirm a draft.
    fn slow_payment(
        &mut self,
        state: &State,
        client: usize,
        settlement: Settlement,
    ) -> Result<Option<State>, String> {
        let request = self.next_request(state, client)?.map(|it| &self.objects.request(it).1);
        if !matches!(request, Some(Request::ConfirmDraft(_))) {
            return Ok(None);
        }
        self.with_input(state, client, Input::SlowPayment(settlement)).map(Some)
    }

    /// The state after an input that changes only its client.
    fn with_input(&mut self, state: &State, client: usize, input: Input) -> Result<State, String> {
        let mut after = *state;
        after.clients[client] =
            self.clients.take(state.clients[client], input, state.now_ms, &self.objects)?.next;
        Ok(after)
    }

    fn lose_lock(&mut self, state: &State, node: usize) -> Result<State, String> {
        let (kind, mut after) = (self.objects.nodes[node].object_kind(), *state);
        if matches!(kind, Some(ObjectKind::Lease | ObjectKind::Server)) && !state.is_down(node) {
            after.objects[node] = self.objects.crash(state.objects[node], Some(Storage::Lost))?;
        }
        Ok(after)
    }

    /// A database also loses its open transactions.
    fn take_down(&mut self, state: &State, node: usize) -> Result<Option<State>, String> {
        let is_database = self.database_node == Some(node);
        if state.is_down(node)
            || !(is_database && self.has_locks(state) || self.is_needed(state, node)?)
        {
            return Ok(None);
        }
        let mut after = State { down: state.down | 1 << node, ..*state };
        if is_database {
            after.objects[node] = self.objects.crash(state.objects[node], None)?;
            after.held = self.hold(&after, self.network.held(state.held).to_vec())?;
        }
        Ok(Some(after))
    }

    /// An eviction could as well wait until a client is about to call the cache, unless a rule reads that,
    /// or a request to it is in flight.
    fn evict(&mut self, state: &State, node: usize, key: usize) -> Result<Option<State>, String> {
        let to = &self.objects.nodes[node];
        let is_noticed = self.rules.iter().flat_map(|rule| rule.fields()).any(|it| it.0 == *to)
            || self.network.held(state.held).iter().any(|it| self.objects.request(*it).0 == node)
            || self.is_needed(state, node)?;
        let key = self.objects.get(state.objects[node]).cached_keys().nth(key).cloned();
        let Some(key) = key.filter(|_| is_noticed && !state.is_down(node)) else { return Ok(None) };
        let (mut after, request) = (*state, Request::EvictKey(CacheKey { key }));
        let request = self.objects.add_request(to, request)?;
        self.send(&mut after, request, None)?;
        Ok(Some(after))
    }

    /// Whether a client or a watchdog is about to call the object. An outage goes unnoticed until then.
    fn is_needed(&mut self, state: &State, node: usize) -> Result<bool, String> {
        for client in 0..self.n_clients() {
            let request = self.next_request(state, client)?;
            if request.is_some_and(|request| self.objects.request(request).0 == node) {
                return Ok(true);
            }
        }
        Ok(self.watchdogs(state).iter().any(|watchdog| watchdog.node == node))
    }
}
