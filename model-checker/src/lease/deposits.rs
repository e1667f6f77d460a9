//! Gives a replay's writes their values in dollars.
//!
//! The model needs to know only which write a key holds, and stores no amounts. In a replay, each
//! key is a balance, and each write adds a deposit to the balance that its client read.

use std::collections::BTreeMap;

use super::client::{Message, Request};
use super::system::{Action, LeaseState};

pub(super) const OPENING_BALANCE: i64 = 100;
/// Each client's deposit. The amounts differ, so that a balance shows whose deposit it lacks.
const DEPOSITS: [i64; 2] = [10, 20];

/// The name of the model's key `index` in a replay.
pub(super) fn key(index: u8) -> &'static str {
    if index == 0 { "balance" } else { "savings_balance" }
}

/// The balances of a schedule so far.
pub(super) struct Deposits {
    /// The keys that each client writes.
    keys: [&'static [u8]; 2],
    balances: [i64; 2],
    /// The balance that each client has read, by client and round.
    reads: BTreeMap<(u8, u8), i64>,
    /// The key that the latest action wrote.
    written: Option<u8>,
}

impl Deposits {
    pub(super) fn new(keys: [&'static [u8]; 2]) -> Self {
        Self { keys, balances: [OPENING_BALANCE; 2], reads: BTreeMap::new(), written: None }
    }

    /// The balance that write `n` of `message` stores. A client reads only its first key, so it
    /// sets the second to a fixed amount.
    pub(super) fn value(&self, message: &Message, n: u8) -> i64 {
        let read = self.reads.get(&(message.client, message.round)).filter(|_| n == 0);
        read.unwrap_or(&OPENING_BALANCE) + DEPOSITS[usize::from(message.client)]
    }

    /// The key and the balance that the latest action stored, if it applied a write.
    pub(super) fn latest_write(&self) -> Option<(&'static str, i64)> {
        self.written.map(|index| (key(index), self.balances[usize::from(index)]))
    }

    /// Follows `action`, which leads from `before` to `after`.
    pub(super) fn observe(&mut self, action: &Action, before: &LeaseState, after: &LeaseState) {
        self.written = None;
        let message = match action {
            Action::Deliver { message, .. } | Action::Complete { message, .. } => message,
            Action::LoseResource => return self.balances = [0; 2],
            _ => return,
        };
        let client = usize::from(message.client);
        let has_read = |state: &LeaseState| state.clients[client].version_read.is_some();
        match message.ask {
            Request::Read { .. } if has_read(after) && !has_read(before) => {
                let balance = self.balances[usize::from(self.keys[client][0])];
                self.reads.insert((message.client, message.round), balance);
            }
            Request::Write { n, .. } if after.fence.values != before.fence.values => {
                let index = self.keys[client][usize::from(n)];
                self.balances[usize::from(index)] = self.value(message, n);
                self.written = Some(index);
            }
            _ => {}
        }
    }
}
