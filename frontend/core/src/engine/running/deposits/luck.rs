//! Notices what could have done damage in a run, and didn't.

use protocol::trace::TraceKind;

use super::Deposits;
use crate::engine::job::Operation;
use crate::engine::running::{Actor, Guard};

/// What kept a run from damage that its design allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::engine::running) enum Luck {
    /// The lock service granted this fencing token for the second time.
    ReusedToken(u64),
    /// It also took this client's release for a duplicate of one with the same token.
    MistakenRelease(Actor),
    /// The client wrote without the lock, but nothing had changed since its read.
    UnlockedWrite(Actor),
    /// The client's write would have erased `n_missed` updates, but the ledger was down.
    Outage { client: Actor, read: i64, n_missed: usize },
}

impl Luck {
    /// How close the run came to damage.
    fn closeness(self) -> u8 {
        match self {
            Self::ReusedToken(_) => 0,
            Self::MistakenRelease(_) => 1,
            Self::UnlockedWrite(_) => 2,
            Self::Outage { .. } => 3,
        }
    }
}

/// The balance that a client has read.
#[derive(Clone, Copy, Debug)]
pub(super) struct Read {
    pub balance: i64,
    /// How many of the other client's updates had landed.
    pub n_others: usize,
}

impl Deposits {
    /// What the client has read in this call, if the other client has changed the balance since.
    pub(in crate::engine::running) fn outdated_read(&self, client: Actor) -> Option<i64> {
        (self.n_missed(client) > 0).then_some(self.client(client).read?.balance)
    }

    /// How many of the other client's updates have landed since the client's read.
    pub(in crate::engine::running) fn n_missed(&self, client: Actor) -> usize {
        let n_others = self.n_landed[client.peer().index()];
        self.client(client).read.map_or(0, |read| n_others - read.n_others)
    }

    /// Takes one event of a client's line, before the rest of the state does.
    pub(super) fn watch_event(&mut self, client: Actor, event: &TraceKind) {
        let has_tokens = self.guard == Guard::Fencing;
        let luck = match event {
            TraceKind::ValueRead { .. } => {
                let n_others = self.n_landed[client.peer().index()];
                self.clients[client.index()].read = Some(Read { balance: self.balance, n_others });
                None
            }
            TraceKind::LeaseGranted { token, .. } if has_tokens => {
                let is_reused = token.get() <= self.highest_token;
                self.highest_token = self.highest_token.max(token.get());
                self.clients[client.index()].has_reused_token = is_reused;
                is_reused.then_some(Luck::ReusedToken(token.get()))
            }
            TraceKind::ReleaseRepeated { .. } if has_tokens => Some(Luck::MistakenRelease(client)),
            TraceKind::WriteApplied { .. } => {
                // A token or a version has just shown that this write is safe.
                let is_checked = has_tokens || self.guard == Guard::CompareAndSwap;
                let is_unlocked = self.lock.holder != Some(client);
                self.story.has_passed_fence_unlocked[client.index()] = is_unlocked && has_tokens;
                (is_unlocked && !is_checked).then_some(Luck::UnlockedWrite(client))
            }
            _ => None,
        };
        self.remember_luck(luck);
    }

    /// Takes a line whose request did not reach its object.
    pub(super) fn watch_failure(&mut self, client: Actor, line: Operation) {
        // A client that resends its write has only put it off.
        let is_dropped = line == Operation::Write && !self.has_keys;
        let is_checked = matches!(self.guard, Guard::Fencing | Guard::CompareAndSwap);
        let read = self.outdated_read(client).filter(|_| is_dropped && !is_checked);
        let n_missed = self.n_missed(client);
        self.remember_luck(read.map(|read| Luck::Outage { client, read, n_missed }));
    }

    fn remember_luck(&mut self, luck: Option<Luck>) {
        self.story.luck = luck.into_iter().chain(self.story.luck).max_by_key(|it| it.closeness());
    }
}
