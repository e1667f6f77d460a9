//! The shard coordinator: a single writer addressed by name, with no leader election.
//!
//! Source: Leader paper §4 and §6A, with bugs and fixes A1 to A7 in `lessons/cases.toml`.
//!
//! Invariant (all rules on): sequence numbers map one-to-one to operations, operations take effect
//! in sequence, and two shard maps are never served at once.
//!
//! Some cases have no rule of their own. A missing row (A1) cannot occur, because the record has a
//! default. [`crate::ids::Name`] enforces canonical names (A5). A superseded instance cannot
//! complete an external side effect (A7), because these shards have none; [`crate::host`] records
//! each incarnation in the event log.

use crate::fence::KEYS_MAX;
use crate::idempotency::{Fingerprints, IDS_MAX, ResultArchive};
use crate::ids::{Count, Label, ObjectKind, Value};
use crate::loss;
use crate::machine::{Effect, Effects, Machine};
use crate::rules::switches;
use crate::sorted::SortedMap;
use crate::trace::{Code, DecidedBy, TraceKind, Verb, decided};

mod record;
mod request;
#[cfg(test)]
mod tests;
mod work;

pub use record::{Logged, ShardRecord};
pub use request::{Apply, MovedOperation, Op, Open, Seal, ShardInput, ShardReply};
pub use work::{JOBS_MAX, Work};

/// How many recent operations the record holds.
pub const LOG_MAX: usize = 64;

/// The maximum number of clients whose sequence numbers are tracked.
pub const CLIENTS_MAX: usize = 64;

switches! {
    /// The shard's safety rules.
    ShardRules {
        /// The sequence number, log entry and state are stored atomically. Off: the operation is
        /// applied after other I/O, so it can be reordered or lost (A2, A3).
        atomic_apply: false,
        /// A retry with the same `op_id` gets the original result and is not applied again (A4).
        remember_op_ids: false,
        /// Each request carries the epoch of the caller's shard map, and is rejected if that
        /// differs from the shard's epoch (A6).
        check_map_epoch: false,
        /// A client's operations that carry `seq` are applied in sequence, without gaps. Off: the
        /// last to arrive wins, regardless of the order in which they were sent.
        check_sequence: false,
        /// After storage loss, the shard serves no keys until it is reopened. Off: it serves every
        /// key starting from 0, including keys that have moved to another shard.
        notice_lost_storage: false,
    }
}

/// The shard's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ShardCoordinator {
    record: ShardRecord,
    rules: ShardRules,
    op_ids: ResultArchive<Logged>,
    jobs: work::Jobs,
}

/// The current step's events, each with the rule and source line that caused it.
type Events = Vec<(TraceKind, Option<DecidedBy>)>;

impl Machine for ShardCoordinator {
    type Record = ShardRecord;
    type Rules = ShardRules;
    type Memory = ();
    type Input = ShardInput;
    type Reply = ShardReply;

    const KIND: ObjectKind = ObjectKind::Shard;
    const HAS_ALARM: bool = false;

    fn restore(record: Option<ShardRecord>, rules: ShardRules) -> Self {
        let (op_ids, jobs) = (ResultArchive::default(), work::Jobs::default());
        Self { record: record.unwrap_or_default(), rules, op_ids, jobs }
    }

    fn after_loss(rules: ShardRules, n_losses: u64) -> ShardRecord {
        if !rules.notice_lost_storage {
            return ShardRecord::default();
        }
        let number = loss::first_number(n_losses);
        ShardRecord { number, sealed: true, lost: n_losses, ..ShardRecord::default() }
    }

    fn record(&self) -> &ShardRecord {
        &self.record
    }

    fn rules(&self) -> ShardRules {
        self.rules
    }

    fn set_rules(&mut self, rules: ShardRules) {
        self.rules = rules;
    }

    fn archive_key(&self, input: &ShardInput) -> Option<String> {
        let (ShardInput::Apply(Apply { op_id: Some(op_id), .. })
        | ShardInput::Work(Work { op_id: Some(op_id), .. })) = input
        else {
            return None;
        };
        self.op_ids.missing(&self.record.log, op_id.to_string(), LOG_MAX)
    }

    fn load_archived(&mut self, entry: &str) {
        self.op_ids.load_archived(entry);
    }

    fn fingerprints(&self) -> Option<&Fingerprints> {
        Some(&self.op_ids.fingerprints)
    }

    fn restore_fingerprints(&mut self, fingerprints: Fingerprints) {
        self.op_ids.fingerprints = fingerprints;
    }

    fn tick() -> ShardInput {
        ShardInput::Tick
    }

    fn step(&mut self, now_ms: u64, input: ShardInput, effects: &mut Effects<Self>) {
        let before = self.record.clone();
        let mut events = Events::new();
        let mut deferred = None;
        let mut wakeup = None;
        let reply = match input {
            ShardInput::Apply(apply) => self.apply(apply, &mut deferred, &mut events),
            ShardInput::StoreOperation { number, apply } => {
                Some(self.store(number, apply, &mut events))
            }
            ShardInput::Seal(seal) => Some(self.seal(seal, &mut events)),
            ShardInput::Open(open) => Some(self.open(open, &mut events)),
            ShardInput::Work(work) => {
                Some(self.enqueue_job(now_ms, work, &mut wakeup, &mut events))
            }
            ShardInput::GoOn(job) => {
                wakeup = self.advance_job(now_ms, job, &mut events);
                None
            }
            ShardInput::Tick => None,
        };
        if self.record != before {
            effects.push(Effect::Persist(self.record.clone()));
        }
        let evicted = self.op_ids.take_evicted().into_iter();
        effects.extend(evicted.map(|(key, entry)| Effect::Archive { key, entry }));
        effects.extend(reply.map(Effect::Reply));
        effects.extend(events.into_iter().map(|(kind, decided_by)| Effect::Log(kind, decided_by)));
        effects.extend(deferred.map(Effect::Defer));
        effects.extend(wakeup.map(|(ms, job)| Effect::DeferFor(ms, ShardInput::GoOn(job))));
    }

    fn next_deadline(&self) -> Option<u64> {
        None
    }
}

impl ShardCoordinator {
    fn apply(
        &mut self,
        apply: Apply,
        deferred: &mut Option<ShardInput>,
        events: &mut Events,
    ) -> Option<ShardReply> {
        // Deduplicate before checking the map. A client that missed the response must still get it
        // after the keys have moved, or it would apply the operation again on the new shard.
        let (op_id, summary) = (apply.op_id.as_ref(), apply.op.summary());
        if let Some(reply) = self.deduplicate(op_id, &summary, &fingerprint(&apply), events) {
            return Some(reply);
        }
        if let Some(reply) = self.check_map(&apply, events) {
            return Some(reply);
        }
        if let Some(reply) = self.check_sequence(&apply, events) {
            return Some(reply);
        }
        if let Err(reply) = self.evaluate(&apply.op) {
            return Some(reply);
        }
        self.advance_sequence(&apply);
        self.record.number += 1;
        let number = self.record.number;
        if self.rules.atomic_apply {
            return Some(self.store(number, apply, events));
        }
        // The paper stores the sequence number, then applies the operation after an await. Another
        // request or a crash can come in between (A2, A3).
        events.push((TraceKind::OperationNumbered { number, summary }, decided!("atomic_apply")));
        *deferred = Some(ShardInput::StoreOperation { number, apply });
        None
    }

    /// Rejects an operation if the shard is sealed or the caller has a different shard map.
    fn check_map(&self, apply: &Apply, events: &mut Events) -> Option<ShardReply> {
        let presented_epoch = apply.map_epoch.map_or(0, Count::get);
        let current_epoch = self.record.map_epoch;
        let rejection =
            |outcome| TraceKind::OperationRefused { outcome, presented_epoch, current_epoch };
        if let Some(reply) = self.check_storage_loss(Verb::Apply, events) {
            return Some(reply);
        }
        if self.record.sealed {
            events.push((rejection(Code::Sealed), decided!("sealed")));
            return Some(self.sealed_reply());
        }
        if self.rules.check_map_epoch && presented_epoch != current_epoch {
            events.push((rejection(Code::WrongEpoch), decided!("check_map_epoch")));
            return Some(ShardReply::WrongEpoch { current: current_epoch });
        }
        None
    }

    /// After storage loss, rejects requests until the shard is reopened with a shard map.
    fn check_storage_loss(&self, operation: Verb, events: &mut Events) -> Option<ShardReply> {
        let n_losses = self.record.lost;
        (n_losses > 0).then(|| {
            let kind = TraceKind::LossNoticed { n_losses, operation, lease: None };
            events.push((kind, decided!("notice_lost_storage")));
            ShardReply::StorageLost { n_losses }
        })
    }

    fn sealed_reply(&self) -> ShardReply {
        ShardReply::Sealed {
            map_epoch: self.record.map_epoch,
            seq: self.record.number,
            state: SortedMap::new(),
            sequences: SortedMap::new(),
            operations: SortedMap::new(),
        }
    }

    /// Rejects an operation that arrives out of sequence for its client.
    fn check_sequence(&self, apply: &Apply, events: &mut Events) -> Option<ShardReply> {
        let (true, Some(client), Some(seq)) = (self.rules.check_sequence, &apply.client, apply.seq)
        else {
            return None;
        };
        let next_seq = self.record.sequences.get(client.as_str()).copied();
        if next_seq.is_none() && self.record.sequences.len() >= CLIENTS_MAX {
            return Some(ShardReply::Full { keys_max: CLIENTS_MAX as u64 });
        }
        let expected = next_seq.unwrap_or(1);
        if seq.get() == expected {
            return None;
        }
        let kind = TraceKind::OperationMisplaced {
            client: client.clone(),
            summary: apply.op.summary(),
            position: seq.get(),
            expected,
        };
        events.push((kind, decided!("check_sequence")));
        Some(ShardReply::Gap { expected })
    }

    /// Tracks `seq` even with the rule off, so that it can be turned on while clients are active.
    fn advance_sequence(&mut self, apply: &Apply) {
        let (Some(client), Some(seq)) = (&apply.client, apply.seq) else { return };
        let is_known = self.record.sequences.contains_key(client.as_str());
        if is_known || self.record.sequences.len() < CLIENTS_MAX {
            self.record.sequences.insert(client.to_string(), seq.get() + 1);
        }
    }

    /// Deduplicates by `op_id`. Returns the response, or `None` if the operation should go ahead.
    fn deduplicate(
        &self,
        op_id: Option<&Label>,
        summary: &str,
        fingerprint: &str,
        events: &mut Events,
    ) -> Option<ShardReply> {
        if !self.rules.remember_op_ids {
            return None;
        }
        let op_id = op_id?.clone();
        if let Some((original, status)) = self.jobs.status(&op_id) {
            return Some(if original == summary { status } else { conflict(op_id, events) });
        }
        let logged = self.op_ids.find(&self.record.log, op_id.as_str());
        let logged = logged.map(|logged| (logged.number, logged.summary.as_str(), logged.value));
        // Also check operations migrated from the key's previous shard.
        let moved = self.record.moved.get(op_id.as_str());
        let moved = moved.map(|moved| (moved.seq, moved.summary.as_str(), moved.value));
        let Some((number, original, value)) = logged.or(moved) else {
            let n_operations = self.record.log.last().map_or(0, |last| last.ordinal);
            let is_full = n_operations >= IDS_MAX;
            return is_full.then_some(ShardReply::TooManyIds { ids_max: IDS_MAX });
        };
        let stored = self.op_ids.fingerprint(op_id.as_str());
        if original != summary || stored.is_some_and(|stored| stored != fingerprint) {
            return Some(conflict(op_id, events));
        }
        events.push((TraceKind::OperationRepeated { op_id, number }, decided!("remember_op_ids")));
        Some(ShardReply::Duplicate { seq: number, value })
    }

    /// Computes the key's new value, or a rejection if a limit would be exceeded.
    fn evaluate(&self, op: &Op) -> Result<i64, ShardReply> {
        let current = self.record.state.get(op.key().as_str()).copied();
        if current.is_none() && self.record.state.len() >= KEYS_MAX {
            return Err(ShardReply::Full { keys_max: KEYS_MAX as u64 });
        }
        let value = current.unwrap_or(0);
        let result = match op {
            Op::Put { value, .. } => Some(value.get()),
            Op::Add { amount, .. } => value.checked_add(amount.get()),
        };
        let safe = result.and_then(|result| Value::try_from(result).ok());
        let out_of_range = ShardReply::OutOfRange { value, min: Value::MIN, max: Value::MAX };
        safe.map(Value::get).ok_or(out_of_range)
    }

    fn store(&mut self, number: u64, apply: Apply, events: &mut Events) -> ShardReply {
        let value = match self.evaluate(&apply.op) {
            Ok(value) => value,
            Err(reply) => return reply,
        };
        if let Some(op_id) = &apply.op_id {
            self.op_ids.fingerprints.insert(op_id.to_string(), fingerprint(&apply));
        }
        let key = apply.op.key().clone();
        self.record.state.insert(key.to_string(), value);
        self.log(number, key, apply.op.summary(), apply.op_id, events);
        ShardReply::Applied { seq: number, value }
    }

    /// Logs an operation that has just written `key`.
    fn log(
        &mut self,
        number: u64,
        key: Label,
        summary: String,
        op_id: Option<Label>,
        events: &mut Events,
    ) {
        let ordinal = self.record.log.last().map_or(0, |last| last.ordinal) + 1;
        let value = self.record.state.get(key.as_str()).copied();
        let logged =
            Logged { ordinal, number, op_id: op_id.clone(), summary: summary.clone(), value };
        self.op_ids.add(&mut self.record.log, logged, LOG_MAX);
        let kind = TraceKind::OperationApplied { number, key, summary, op_id };
        events.push((kind, decided!("one_writer")));
    }

    fn seal(&mut self, seal: Seal, events: &mut Events) -> ShardReply {
        let map_epoch = seal.map_epoch.get();
        if let Some(reply) = self.check_storage_loss(Verb::Seal, events) {
            return reply;
        }
        if let Some(reply) = self.check_epoch_order(map_epoch, events) {
            return reply;
        }
        self.jobs.cancel(self.record.map_epoch, map_epoch);
        self.record.sealed = true;
        self.record.map_epoch = map_epoch;
        let number = self.record.number;
        events.push((TraceKind::ShardSealed { map_epoch, number }, decided!("sealed")));
        let operations = self.record.operations();
        let ShardRecord { state, sequences, .. } = self.record.clone();
        ShardReply::Sealed { map_epoch, seq: number, state, sequences, operations }
    }

    fn open(&mut self, open: Open, events: &mut Events) -> ShardReply {
        let map_epoch = open.map_epoch.get();
        if open.after_loss.is_none_or(|count| count.get() != self.record.lost)
            && let Some(reply) = self.check_storage_loss(Verb::Open, events)
        {
            return reply;
        }
        if let Some(reply) = self.check_epoch_order(map_epoch, events) {
            return reply;
        }
        if map_epoch == self.record.map_epoch && !self.record.sealed {
            // Already open (every shard starts open at epoch 0). A delayed duplicate of this
            // request must not overwrite later writes.
            return ShardReply::Opened { map_epoch };
        }
        let new_keys =
            open.state.keys().filter(|key| !self.record.state.contains_key(key.as_str()));
        if self.record.state.len() + new_keys.count() > KEYS_MAX {
            return ShardReply::Full { keys_max: KEYS_MAX as u64 };
        }
        let new_clients = open
            .sequences
            .keys()
            .filter(|client| !self.record.sequences.contains_key(client.as_str()));
        if self.record.sequences.len() + new_clients.count() > CLIENTS_MAX {
            return ShardReply::Full { keys_max: CLIENTS_MAX as u64 };
        }
        self.record.sealed = false;
        self.record.lost = 0;
        self.record.map_epoch = map_epoch;
        let copied = open.state.into_iter().map(|(key, value)| (String::from(key), value.get()));
        self.record.state.extend(copied);
        // Copy the sequence numbers too, or the shard would expect active clients to restart at 1.
        let copied = open.sequences.into_iter().map(|(client, seq)| (client.into(), seq.get()));
        self.record.sequences.extend(copied);
        self.record
            .moved
            .extend(open.operations.into_iter().map(|(id, operation)| (id.into(), operation)));
        events.push((TraceKind::ShardOpened { map_epoch }, decided!("check_map_epoch")));
        ShardReply::Opened { map_epoch }
    }

    /// Rejects a `seal` or `open` whose map epoch is lower than the shard's.
    fn check_epoch_order(&self, presented_epoch: u64, events: &mut Events) -> Option<ShardReply> {
        let current_epoch = self.record.map_epoch;
        if presented_epoch >= current_epoch {
            return None;
        }
        let outcome = Code::WrongEpoch;
        let kind = TraceKind::OperationRefused { outcome, presented_epoch, current_epoch };
        events.push((kind, decided!("check_map_epoch")));
        Some(ShardReply::WrongEpoch { current: current_epoch })
    }
}

/// The operation's client and `seq`. The map epoch is omitted, because a retry may use a newer map.
fn fingerprint(apply: &Apply) -> String {
    let position = apply.client.as_ref().zip(apply.seq);
    position.map(|(client, seq)| format!("{client} {seq}")).unwrap_or_default()
}

/// Rejects an `op_id` that was already used for a different operation.
fn conflict(op_id: Label, events: &mut Events) -> ShardReply {
    let kind = TraceKind::OperationConflicted { op_id: op_id.clone() };
    events.push((kind, decided!("remember_op_ids")));
    ShardReply::Conflict { op_id }
}
