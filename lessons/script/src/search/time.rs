//! Lets time pass, with the watchdogs' renewals on the way.
//!
//! Time jumps only to a moment at which something changes: an expiry, the end of a sleep or a
//! deadline. It passes only while no client is about to send a request in the middle of its job. Such
//! a client has to pause first, which is a fault.

use std::cell::RefCell;

use protocol::ids::{Name, NodeId};
use rustc_hash::FxHashMap;

use super::clients::Input;
use super::moves::each;
use super::objects::Id;
use super::system::{START_MS, State, System};
use super::{CLIENTS_MAX, Move, OBJECTS_MAX};
use crate::ClientCommand;
use crate::client::renewal_period_ms;
use crate::job::deadlines_ms;
use crate::runner::watchdog::RENEWALS_MAX;

/// The deadlines ahead of each combination of clients, stores and time that has been looked at.
pub(super) type KnownDeadlines =
    RefCell<FxHashMap<([Id; CLIENTS_MAX], [Id; OBJECTS_MAX], u64), Vec<u64>>>;

/// A running client's timer for one lease. Times are in ms of held time since the run began.
#[derive(Clone, Copy)]
pub(super) struct Watchdog<'a> {
    pub(super) client: usize,
    pub(super) node: usize,
    pub(super) lease: &'a Name,
    pub(super) ttl_ms: u64,
    pub(super) due_ms: u64,
}

impl<'a> System<'a> {
    pub(super) fn watchdogs(&self, state: &State) -> Vec<Watchdog<'a>> {
        let mut all = Vec::new();
        for client in (0..self.n_clients()).filter(|client| !state.is_paused[*client]) {
            let own = self.clients.get(state.clients[client]);
            for (watched, _) in &own.job().watched {
                let mut nodes = self.objects.nodes.iter().enumerate();
                if let Some((node, NodeId::Object(_, lease))) =
                    nodes.find(|(_, node)| node.name() == watched.as_str())
                    && let Some((at_ms, ttl_ms)) = own.job_renewal(lease)
                {
                    let due_ms = state.now_ms.max(at_ms - START_MS);
                    all.push(Watchdog { client, node, lease, ttl_ms, due_ms });
                }
            }
        }
        all
    }

    /// The deadlines that are still ahead, in order.
    pub(super) fn deadlines_ms(&self, state: &State) -> Vec<u64> {
        let Some(known) = &self.deadlines else { return Vec::new() };
        let derive = || {
            let open = (0..self.n_clients()).filter(|client| !self.has_ended(state, *client));
            let clients = Vec::from_iter(open.map(|client| self.job(state, client)));
            let values = |field: &_| self.value(state, field);
            let mut all = deadlines_ms(&clients, &self.script.rules, &values, state.now_ms);
            if let Some(database) = self.database(state).filter(|_| !clients.is_empty()) {
                let own = self.code.sql_deadlines_ms(database, START_MS + state.now_ms);
                all.extend(own.into_iter().map(|at_ms| at_ms - START_MS));
                all.sort_unstable();
                all.dedup();
            }
            all
        };
        let key = (state.clients, state.objects, state.now_ms);
        known.borrow_mut().entry(key).or_insert_with(derive).clone()
    }

    /// When a stored value next changes by itself.
    pub(super) fn change_ms(&self, state: &State) -> Option<u64> {
        let objects = state.objects[..self.objects.nodes.len()].iter();
        let all = objects.filter_map(|object| self.objects.get(*object).change_ms());
        all.map(|at_ms| at_ms.saturating_sub(START_MS)).min()
    }

    /// A delay that outlasts a key is that other fault.
    pub(super) fn delays(&self, state: &State) -> impl Iterator<Item = Move> + use<> {
        let is_short = |at_ms: &u64| self.key_expiry_ms(state).is_none_or(|key_ms| *at_ms < key_ms);
        each(self.deadlines_ms(state).partition_point(is_short), Move::Delay)
    }

    pub(super) fn wait(&mut self, state: &State, wait: Move) -> Result<Option<State>, String> {
        let until_ms = match wait {
            Move::ExpireKey => self.key_expiry_ms(state),
            Move::Delay(position) => self.deadlines_ms(state).get(usize::from(position)).copied(),
            Move::Skip(position) => Some(state.now_ms + self.skips_ms[usize::from(position)]),
            _ => self.next_event_ms(state),
        };
        match until_ms {
            Some(until_ms) if self.can_wait(state, until_ms)? => {
                self.pass_time(state, until_ms).map(Some)
            }
            _ => Ok(None),
        }
    }

    pub(super) fn lose_renewal(
        &mut self,
        state: &State,
        position: usize,
        is_last: bool,
    ) -> Result<Option<State>, String> {
        let watchdog = self.watchdogs(state)[position];
        let period_ms = renewal_period_ms(watchdog.ttl_ms);
        let left_ms = self.next_event_ms(state).map_or(0, |it| it.saturating_sub(watchdog.due_ms));
        let later_ms = if is_last { left_ms - left_ms % period_ms } else { 0 };
        let at_ms = watchdog.due_ms + later_ms;
        if is_last && later_ms == 0
            || state.is_down(watchdog.node)
            || !self.can_wait(state, at_ms)?
        {
            return Ok(None);
        }
        let (after, is_lost) = self.renew_until(state, at_ms, Some(watchdog))?;
        Ok(is_lost.then_some(after))
    }

    /// Whether every running client in the middle of its job is asleep or blocked until `until_ms`.
    fn can_wait(&mut self, state: &State, until_ms: u64) -> Result<bool, String> {
        for client in (0..self.n_clients()).filter(|client| !state.is_paused[*client]) {
            if self.is_working(state, client)
                && (self.next_event_ms(state) < Some(until_ms)
                    || self.run(state, client, None)?.is_some())
            {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// When the next sleep ends, value changes, or lock expires that no watchdog renews in time.
    fn next_event_ms(&self, state: &State) -> Option<u64> {
        let watchdogs = self.watchdogs(state);
        let expiry_ms = |node: usize| {
            let lock = self.objects.get(state.objects[node]);
            let at_ms = lock.lock_expiry_ms()?.saturating_sub(START_MS);
            let renews = |it: &Watchdog<'_>| {
                let client = self.clients.get(state.clients[it.client]);
                it.node == node && it.due_ms < at_ms && lock.is_held_by(client, it.lease)
            };
            (state.is_down(node) || !watchdogs.iter().any(renews)).then_some(at_ms)
        };
        let locks = (0..self.objects.nodes.len()).filter_map(expiry_ms);
        let sleeps = (0..self.n_clients()).filter_map(|it| self.job(state, it).1.wakes_at_ms);
        locks.chain(sleeps).chain(self.change_ms(state)).filter(|at_ms| *at_ms > state.now_ms).min()
    }

    fn key_expiry_ms(&self, state: &State) -> Option<u64> {
        let objects = state.objects[..self.objects.nodes.len()].iter();
        let all = objects.filter_map(|object| self.objects.get(*object).key_expiry_ms());
        all.map(|at_ms| at_ms.saturating_sub(START_MS)).filter(|at_ms| *at_ms > state.now_ms).min()
    }

    pub(super) fn pass_time(&mut self, state: &State, until_ms: u64) -> Result<State, String> {
        Ok(self.renew_until(state, until_ms, None)?.0)
    }

    /// Sends each renewal at its time, except for one of `unlucky` at `until_ms`. Returns the state at
    /// `until_ms`, and whether there was such a renewal.
    fn renew_until(
        &mut self,
        state: &State,
        until_ms: u64,
        unlucky: Option<Watchdog<'_>>,
    ) -> Result<(State, bool), String> {
        let (mut state, mut has_lost) = (State { must_wait: false, ..*state }, false);
        while let Some(next) = (self.watchdogs(&state).into_iter())
            .filter(|it| it.due_ms <= until_ms)
            .min_by_key(|it| it.due_ms)
        {
            let Watchdog { client, node, lease, ttl_ms, due_ms } = next;
            if (until_ms - due_ms) / renewal_period_ms(ttl_ms) >= RENEWALS_MAX {
                return Err(format!(
                    "{}'s watchdog would renew more than {RENEWALS_MAX} times: use a shorter sleep or \
                     a longer TTL",
                    self.name(client)
                ));
            }
            self.set_clocks(&mut state, due_ms)?;
            let ttl_ms = ttl_ms.try_into().map_err(|error| format!("{error}"))?;
            let renewal = ClientCommand::Renew { lease: lease.clone(), ttl_ms, token: None };
            let own = state.clients[client];
            let request = self.clients.build(own, &renewal, &mut self.objects)?;
            let is_lost = due_ms == until_ms
                && unlucky.is_some_and(|it| (it.client, it.node) == (client, node));
            has_lost |= is_lost;
            let reply = if is_lost { None } else { self.send(&mut state, request, None)? };
            let input = Input::Renewal(request, reply);
            state.clients[client] = self.clients.take(own, input, due_ms, &self.objects)?.next;
        }
        self.set_clocks(&mut state, until_ms)?;
        Ok((state, has_lost))
    }

    fn set_clocks(&mut self, state: &mut State, now_ms: u64) -> Result<(), String> {
        state.now_ms = now_ms;
        for object in &mut state.objects[..self.objects.nodes.len()] {
            *object = self.objects.advance(*object, START_MS + now_ms)?;
        }
        Ok(())
    }
}
