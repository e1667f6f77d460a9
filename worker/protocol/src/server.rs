//! A lock server: one of the independent nodes in a Redlock quorum.
//!
//! Source: Leader paper §3. The server grants its lock to the first client that asks. The lock has
//! a client-generated value and a TTL measured on the server's clock.
//!
//! Invariant (all rules on): before it expires, a lock can be released only with its value. The
//! client counts the quorum; the servers do not coordinate. They issue no fencing tokens, so a
//! resource has nothing to compare.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::ids::{Label, ObjectKind, TtlMs};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::machine::{Effect, Effects, Machine};
use crate::rules::switches;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled,
};
use crate::trace::{TraceKind, decided};

#[cfg(test)]
mod tests;

switches! {
    /// The lock server's safety rules.
    ServerRules {
        /// Unlocking requires the lock's value. Off: a client whose lock has expired can release
        /// another client's lock.
        unlock_proves_value: true,
    }
}

/// Acquires the lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Lock {
    /// A unique value that the client generates for this lock and keeps private.
    pub value: Label,
    /// The lock's TTL, in ms.
    pub ttl_ms: TtlMs,
}

/// Releases the lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Unlock {
    /// The value used to acquire the lock.
    pub value: Label,
}

/// An input to the server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ServerInput {
    /// Acquires the lock.
    Lock(Lock),
    /// Releases the lock.
    Unlock(Unlock),
    /// The alarm fired. A no-op, because expiry is checked on each request.
    Tick,
}

/// A response from the server.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ServerReply {
    /// The lock was acquired.
    Locked {
        /// The lock's TTL, in ms.
        ttl_ms: u64,
    },
    /// The lock is already held.
    Taken {
        /// The remaining TTL, in ms.
        remaining_ms: u64,
    },
    /// The lock was released.
    Unlocked,
    /// The caller does not hold the lock, or no longer does.
    NotYours,
}

/// A granted lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Held {
    /// The value used to acquire the lock.
    pub value: Label,
    /// When the lock expires, by the server's clock.
    pub expires_at_ms: u64,
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ServerRecord {
    /// The latest unreleased lock, which may have expired.
    pub held: Option<Held>,
}

impl ServerRecord {
    /// The lock, unless it has expired by `now_ms` on the server's clock.
    pub fn held_at(&self, now_ms: u64) -> Option<&Held> {
        self.held.as_ref().filter(|held| held.expires_at_ms > now_ms)
    }
}

impl Tabled for ServerRecord {
    const SCHEMA: &'static [TableSchema] = &[TableSchema {
        name: "server",
        columns: &[("id", Integer), ("value", Text), ("expires_at_ms", Integer)],
    }];

    fn to_rows(&self) -> Vec<Rows> {
        let held = self.held.as_ref();
        vec![vec![vec![
            0_u64.into(),
            Cell::from(held.map(|held| held.value.as_str())),
            Cell::from(held.map(|held| held.expires_at_ms)),
        ]]]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let row = tables.first()?.first()?;
        let value = row[1].as_text().and_then(|text| Label::try_from(text).ok());
        let held = value.map(|value| Held { value, expires_at_ms: row[2].as_u64() });
        Some(Self { held })
    }
}

/// The lock server's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockServer {
    record: ServerRecord,
    rules: ServerRules,
}

impl Machine for LockServer {
    type Record = ServerRecord;
    type Rules = ServerRules;
    type Memory = ();
    type Input = ServerInput;
    type Reply = ServerReply;

    const KIND: ObjectKind = ObjectKind::Server;
    const HAS_ALARM: bool = false;

    fn restore(record: Option<ServerRecord>, rules: ServerRules) -> Self {
        Self { record: record.unwrap_or_default(), rules }
    }

    fn record(&self) -> &ServerRecord {
        &self.record
    }

    fn rules(&self) -> ServerRules {
        self.rules
    }

    fn set_rules(&mut self, rules: ServerRules) {
        self.rules = rules;
    }

    fn tick() -> ServerInput {
        ServerInput::Tick
    }

    fn step(&mut self, now_ms: u64, input: ServerInput, effects: &mut Effects<Self>) {
        match input {
            ServerInput::Lock(lock) => self.lock(now_ms, lock, effects),
            ServerInput::Unlock(unlock) => self.unlock(now_ms, unlock, effects),
            ServerInput::Tick => {}
        }
    }

    fn next_deadline(&self) -> Option<u64> {
        None
    }
}

impl LockServer {
    fn lock(&mut self, now_ms: u64, lock: Lock, effects: &mut Effects<Self>) {
        let Lock { value, ttl_ms } = lock;
        if let Some(held) = self.record.held_at(now_ms) {
            let remaining_ms = held.expires_at_ms - now_ms;
            let rejected = TraceKind::LockRefused { value, remaining_ms };
            effects.push(Effect::Reply(ServerReply::Taken { remaining_ms }));
            effects.push(Effect::Log(rejected, decided!("first_come")));
            return;
        }
        let (ttl_ms, expires_at_ms) = (ttl_ms.get(), now_ms + ttl_ms.get());
        self.record.held = Some(Held { value: value.clone(), expires_at_ms });
        let locked = TraceKind::Locked { value, ttl_ms, expires_at_ms };
        effects.push(Effect::Persist(self.record.clone()));
        effects.push(Effect::Reply(ServerReply::Locked { ttl_ms }));
        effects.push(Effect::Log(locked, decided!("first_come")));
    }

    fn unlock(&mut self, now_ms: u64, unlock: Unlock, effects: &mut Effects<Self>) {
        let presented = unlock.value;
        let held = self.record.held_at(now_ms).cloned();
        let is_owner = held.as_ref().is_some_and(|held| held.value == presented);
        let Some(held) = held.filter(|_| is_owner || !self.rules.unlock_proves_value) else {
            let rejected = TraceKind::UnlockRefused { presented };
            effects.push(Effect::Reply(ServerReply::NotYours));
            effects.push(Effect::Log(rejected, decided!("unlock_proves_value")));
            return;
        };
        self.record.held = None;
        let unlocked = TraceKind::Unlocked { value: held.value, presented };
        effects.push(Effect::Persist(self.record.clone()));
        effects.push(Effect::Reply(ServerReply::Unlocked));
        effects.push(Effect::Log(unlocked, decided!("unlock_proves_value")));
    }
}
