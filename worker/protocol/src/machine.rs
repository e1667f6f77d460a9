//! The interface that every state machine implements: restore, step and next deadline.
//!
//! - `step` is total and deterministic: the same record, rules, time and input produce the same
//!   effects. Rejections are responses, not errors, because lessons display them.
//! - Effects are ordered: state is persisted before any output that reveals it.
//! - Only the record and its fingerprints survive a crash. Idle eviction must not look like a
//!   crash, so in-flight state is saved as [`Machine::Memory`].
//! - `next_deadline` is the earliest time at which a tick could change anything. The *shell* (the
//!   Worker or the simulator) owns the alarm. Early and duplicate ticks are harmless.

#[cfg(test)]
pub(crate) mod scripted;

use core::fmt::Debug;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::fence::outside::{Statement, StoreResponse};
pub use crate::idempotency::{Fingerprints, IDS_MAX};
use crate::ids::{NodeId, ObjectKind};
use crate::rules::Rules;
pub use crate::table::{Cell, ColumnType, Rows, TableSchema, Tabled};
use crate::trace::{DecidedBy, TraceKind};
use crate::transaction::message::Message;

/// A side effect that a state machine asks its shell to perform.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect<Record, Reply, Input> {
    /// Persist this record before performing any later effect.
    Persist(Record),
    /// Respond to the request that caused this step.
    Reply(Reply),
    /// Log an event, with the rule and source line that caused it.
    Log(TraceKind, Option<DecidedBy>),
    /// Feed this input back after awaiting I/O, within the same request. Other inputs can
    /// interleave, and a crash loses it. Used only with an external store or with an `atomic_…`
    /// rule off.
    Defer(Input),
    /// Like `Defer`, with a delay in ms. If the step also responds, the caller does not wait.
    DeferFor(u64, Input),
    /// Send a message to another Durable Object. Any response arrives as another input.
    Send {
        /// The recipient.
        to: NodeId,
        /// The payload.
        message: Message,
    },
    /// Archive an entry that was evicted from the record, in the same write as the record.
    Archive {
        /// The lookup key.
        key: String,
        /// The serialized entry.
        entry: String,
    },
    /// Discard held and delayed messages, because their transaction is being forgotten.
    Withdraw,
    /// Keep the caller waiting under this key until an `Answer`. A crash drops waiting callers.
    Await(u64),
    /// Respond to every caller waiting under this key.
    Answer(u64, Reply),
}

/// The effects of one step.
pub type Effects<M> =
    Vec<Effect<<M as Machine>::Record, <M as Machine>::Reply, <M as Machine>::Input>>;

/// A deterministic state machine that implements one protocol role.
pub trait Machine: Sized {
    /// The durable state, which survives a crash.
    type Record: Clone + Debug + Eq + Default + Tabled;
    /// The configurable safety rules.
    type Rules: Rules;
    /// In-flight state that survives idle eviction but not a crash; `()` if there is none.
    type Memory: Default + PartialEq + Serialize + DeserializeOwned;
    /// The requests, messages and ticks that the state machine handles.
    type Input: Clone + Debug + Eq;
    /// The responses that it returns to clients.
    type Reply: Clone + Debug + Eq;

    /// The kind of Durable Object that runs this state machine.
    const KIND: ObjectKind;

    /// Whether deadlines set an alarm, which users can also fire. If not, only held time runs them.
    const HAS_ALARM: bool;

    /// Restores the state machine on startup. `record` is `None` if nothing was ever stored.
    fn restore(record: Option<Self::Record>, rules: Self::Rules) -> Self;

    /// The record to start from after storage loss number `n_losses`. A state machine that detects
    /// loss adds a marker to distinguish it from a first start.
    fn after_loss(_rules: Self::Rules, _n_losses: u64) -> Self::Record {
        Self::Record::default()
    }

    /// Shifts stored deadlines after a clock adjustment of `by_ms`, preserving the time remaining.
    /// Returns whether the record changed.
    fn follow_clock(&mut self, _by_ms: i64) -> bool {
        false
    }

    /// The record as it would be persisted now.
    fn record(&self) -> &Self::Record;

    /// A copy of the in-flight state that eviction would lose.
    fn memory(&self) -> Self::Memory {
        Self::Memory::default()
    }

    /// Restores the in-flight state after eviction.
    fn restore_memory(&mut self, _memory: Self::Memory) {}

    /// The active rules.
    fn rules(&self) -> Self::Rules;

    /// Replaces the rules without changing the record.
    fn set_rules(&mut self, rules: Self::Rules);

    /// Handles one input. `now_ms` is the object's own clock, which may jump.
    fn step(&mut self, now_ms: u64, input: Self::Input, effects: &mut Effects<Self>);

    /// The archive key that this input may need. The shell looks it up and passes the entry to
    /// [`Machine::load_archived`] before the step.
    fn archive_key(&self, _input: &Self::Input) -> Option<String> {
        None
    }

    /// Loads an archived entry for the next input.
    fn load_archived(&mut self, _entry: &str) {}

    /// The fingerprints of recent requests. The shell persists them atomically with the record.
    fn fingerprints(&self) -> Option<&Fingerprints> {
        None
    }

    /// Restores the fingerprints that were persisted with the record.
    fn restore_fingerprints(&mut self, _fingerprints: Fingerprints) {}

    /// Whether a retry completed this deferred input's work while it waited. If so, the shell
    /// passes the input back without querying the external store.
    fn is_superseded(&self, _input: &Self::Input) -> bool {
        false
    }

    /// The statement to run on an external store before this deferred input is handled, if any.
    fn store_query(_input: &Self::Input) -> Option<&Statement> {
        None
    }

    /// Attaches the external store's response to the input.
    fn with_store_response(input: Self::Input, _response: StoreResponse) -> Self::Input {
        input
    }

    /// The input for a scheduled alarm.
    fn tick() -> Self::Input;

    /// The input with which it starts after a crash, if its record has anything that must not outlive one.
    fn restarted() -> Option<Self::Input> {
        None
    }

    /// The input for a manually fired alarm, which may be early.
    fn forced_tick() -> Self::Input {
        Self::tick()
    }

    /// When a tick could change something, by the object's own clock.
    fn next_deadline(&self) -> Option<u64>;

    /// Whether the state machine has finished and will never need another alarm.
    fn is_over(&self) -> bool {
        false
    }

    /// Converts an incoming message to an input; `None` to ignore it.
    fn received(_from: &NodeId, _message: Message) -> Option<Self::Input> {
        None
    }

    /// Converts a delivery failure to an input; `None` to ignore it. `why` is `down`, `unreachable`
    /// or `crashed`.
    fn undelivered(_to: &NodeId, _message: &Message, _why: &str) -> Option<Self::Input> {
        None
    }

    /// Whether the deadline is a timeout for messages. Such a timeout is paused during manual
    /// delivery.
    fn waits_for_messages(&self) -> bool {
        false
    }

    /// The input that signals a return to automatic delivery.
    fn delivery_resumed() -> Option<Self::Input> {
        None
    }

    /// The response for a caller that timed out; `None` if callers never wait.
    fn timeout_reply(&self, _now_ms: u64) -> Option<Self::Reply> {
        None
    }
}
