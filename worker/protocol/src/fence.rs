//! The fenced resource: the only place where a stale holder can be stopped.
//!
//! Source: Leader paper §5 and §6C, with bugs and fixes C1 to C8 in `lessons/cases.toml`.
//!
//! Invariant (all rules on): once a grant has claimed the resource, operations under older grants
//! are rejected. The high-water mark and the value are stored atomically.
//!
//! The resource cannot verify that a token was ever granted, so a caller can forge a higher one
//! (C7). Signed grants would prevent that, but forgery is outside the lab's fault model. The
//! types in [`crate::ids`] always reject tokens that are not safe integers. Two authorities
//! cannot share a fence (C6), because a fence is scoped to a lease name and a lab has one
//! authority per name.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use crate::idempotency::{Fingerprints, IDS_MAX, ResultArchive};
use crate::ids::{FencingToken, Label, Name, ObjectKind};
use crate::loss;
use crate::machine::{Effect, Effects, Machine};
use crate::trace::{Code, DecidedBy, TraceKind, Verb, decided};
use outside::{Statement, StoreOperation, StoreResponse};

mod fingerprint;
mod operation;
pub mod outside;
mod record;
mod request;
mod row;
mod rules;
#[cfg(test)]
mod tests;

pub use operation::WriteOperation;
pub use outside::Store;
pub use record::{FenceRecord, Mark, RememberedWrite, Stored};
pub use request::{Claim, FenceInput, FenceReply, FirstWrite, Read, Write};
pub use row::{
    COLUMNS_MAX, Change, Column, Columns, Filter, Modify, RowStatement, Select, TEXT_BYTES_MAX,
    row_text,
};

/// The maximum number of keys per resource. Writes to further keys are rejected.
pub const KEYS_MAX: usize = 64;
/// The maximum number of fences per resource. A claim or write that needs another is rejected.
pub const SCOPES_MAX: usize = 64;
/// How many recent idempotency keys the record holds.
pub const WRITES_MAX: usize = 64;

/// How the resource checks a fencing token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Guard {
    /// No check: every token is accepted.
    None,
    /// The token must be at least the high-water mark (>=).
    AtLeast,
    /// The token must be above the high-water mark (>), as in the paper.
    Strict,
    /// The token must equal the one that last claimed the resource.
    Claimed,
}

impl Guard {
    /// The name used as a rule value.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The fenced resource's safety rules. A switch missing from stored data defaults to off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FenceRules {
    /// The token check. With `claimed`, a holder claims before its first read or write (C1).
    pub guard: Guard,
    /// One fence per lease. Off: one per key, although the lease covers several keys (C5).
    #[serde(default)]
    pub fence_per_lease: bool,
    /// The high-water mark and the value are stored atomically. Off: the value is stored after
    /// other I/O, so a stale value can land after a newer token has raised the mark (C4).
    #[serde(default)]
    pub atomic_write: bool,
    /// A retry with the same `write_id` gets the original result and is not applied again (C2).
    #[serde(default)]
    pub remember_write_ids: bool,
    /// A grant's writes that carry `seq` are applied in sequence, without gaps (C3).
    #[serde(default)]
    pub check_sequence: bool,
    /// A read with a token below the high-water mark is rejected (C8). A read with a higher token
    /// acts as a claim, so a stale holder cannot change what was read. With `strict`, reads do not
    /// claim, because the reader's own write would then be rejected.
    #[serde(default)]
    pub fence_reads: bool,
    /// A write with `if_version` is rejected if the key has changed (compare-and-swap). A fresh
    /// token does not prove that the value was computed from fresh data.
    #[serde(default)]
    pub check_version: bool,
    /// Where values are stored. A `table` checks the token in the SQL statement. A `bucket`
    /// compares only file contents and needs no claim.
    #[serde(default)]
    pub store: Store,
    /// Each file in a bucket includes the token, so a new holder never repeats old content (ABA).
    #[serde(default)]
    pub token_in_file: bool,
    /// After storage loss, only a holder that has since acquired the lease can claim, and versions
    /// are never reused. Off: the resource looks unused and accepts stale tokens. Requires the
    /// `claimed` guard.
    #[serde(default)]
    pub notice_lost_storage: bool,
}

/// The fenced resource's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FencedResource {
    record: FenceRecord,
    rules: FenceRules,
    write_ids: ResultArchive<RememberedWrite>,
}

/// The current step's events, each with the rule and source line that caused it.
type Events = Vec<(TraceKind, Option<DecidedBy>)>;

const FULL: FenceReply = FenceReply::Full { keys_max: KEYS_MAX as u64 };

impl Machine for FencedResource {
    type Record = FenceRecord;
    type Rules = FenceRules;
    type Memory = ();
    type Input = FenceInput;
    type Reply = FenceReply;

    const KIND: ObjectKind = ObjectKind::Resource;
    const HAS_ALARM: bool = false;

    fn restore(record: Option<FenceRecord>, rules: FenceRules) -> Self {
        Self { record: record.unwrap_or_default(), rules, write_ids: ResultArchive::default() }
    }

    fn after_loss(rules: FenceRules, n_losses: u64) -> FenceRecord {
        let n_losses = if rules.notice_lost_storage { n_losses } else { 0 };
        FenceRecord { n_losses, ..FenceRecord::default() }
    }

    fn record(&self) -> &FenceRecord {
        &self.record
    }

    fn rules(&self) -> FenceRules {
        self.rules
    }

    fn set_rules(&mut self, rules: FenceRules) {
        self.rules = rules;
    }

    fn archive_key(&self, input: &FenceInput) -> Option<String> {
        let FenceInput::Write(Write { write_id: Some(write_id), .. }) = input else { return None };
        // A write that an external store rejects frees its slot, so the archive may have entries
        // even if the record is not full.
        self.write_ids.missing(&self.record.writes, write_id.to_string(), 0)
    }

    fn load_archived(&mut self, entry: &str) {
        self.write_ids.load_archived(entry);
    }

    fn fingerprints(&self) -> Option<&Fingerprints> {
        Some(&self.write_ids.fingerprints)
    }

    fn restore_fingerprints(&mut self, fingerprints: Fingerprints) {
        self.write_ids.fingerprints = fingerprints;
    }

    fn tick() -> FenceInput {
        FenceInput::Tick
    }

    fn step(&mut self, _now_ms: u64, input: FenceInput, effects: &mut Effects<Self>) {
        let before = self.record.clone();
        let mut events = Events::new();
        let mut deferred = None;
        let mut store_request = None;
        let reply = match input {
            FenceInput::Read(read) if self.rules.store != Store::Own => {
                store_request = Some(self.statement(StoreOperation::Read(read)));
                None
            }
            FenceInput::Write(write) if self.rules.store != Store::Own => {
                self.write_external(write, &mut store_request, &mut events)
            }
            FenceInput::External(statement, response) => {
                // The shell queries the store first, unless the input is superseded.
                let response = response
                    .unwrap_or_else(|| StoreResponse::Failed("store not queried".to_owned()));
                Some(self.handle_store_response(statement, response, &mut events))
            }
            FenceInput::Claim(claim) => Some(self.claim(claim, &mut events)),
            FenceInput::Write(write) => self.write(write, &mut deferred, &mut events),
            // Another new key may have been stored since this one was admitted.
            FenceInput::StorePayload(write) if self.exceeds_key_limit(&write.key) => Some(FULL),
            FenceInput::StorePayload(write) => Some(self.store(write, &mut events)),
            FenceInput::Read(read) => Some(self.read(read, &mut events)),
            FenceInput::Select(select) => Some(self.select(select, &mut events)),
            FenceInput::Modify(modify) => Some(self.modify(modify, &mut events)),
            FenceInput::Tick => None,
        };
        if self.record != before {
            effects.push(Effect::Persist(self.record.clone()));
        }
        let evicted = self.write_ids.take_evicted().into_iter();
        effects.extend(evicted.map(|(key, entry)| Effect::Archive { key, entry }));
        effects.extend(reply.map(Effect::Reply));
        effects.extend(events.into_iter().map(|(kind, decided_by)| Effect::Log(kind, decided_by)));
        let store_request = store_request.map(|statement| FenceInput::External(statement, None));
        let deferred = deferred.map(FenceInput::StorePayload).or(store_request);
        effects.extend(deferred.map(Effect::Defer));
    }

    fn next_deadline(&self) -> Option<u64> {
        None
    }

    fn is_superseded(&self, input: &FenceInput) -> bool {
        Self::store_query(input).is_some_and(|statement| self.completed(statement).is_some())
    }

    fn store_query(input: &FenceInput) -> Option<&Statement> {
        match input {
            FenceInput::External(statement, None) => Some(statement),
            _ => None,
        }
    }

    fn with_store_response(input: FenceInput, response: StoreResponse) -> FenceInput {
        match input {
            FenceInput::External(statement, None) => {
                FenceInput::External(statement, Some(response))
            }
            other => other,
        }
    }
}

impl FencedResource {
    /// The name of the fence that guards this key: one per lease, or one per key (C5).
    fn scope(&self, lease: &Name, key: &Label) -> String {
        if self.rules.fence_per_lease { format!("lease/{lease}") } else { format!("key/{key}") }
    }

    fn exceeds_key_limit(&self, key: &Label) -> bool {
        let is_new = !self.record.values.contains_key(key.as_str());
        is_new && self.record.values.len() >= KEYS_MAX
    }

    fn exceeds_scope_limit(&self, scope: &str) -> bool {
        !self.record.marks.contains_key(scope) && self.record.marks.len() >= SCOPES_MAX
    }

    fn mark(&self, scope: &str) -> Mark {
        self.record.marks.get(scope).cloned().unwrap_or_default()
    }

    /// Raises the lease's high-water mark before the holder reads or writes, so that an in-flight
    /// write from an older grant is rejected (C1). A claim is scoped to the lease, so it has no
    /// effect on per-key fences.
    fn claim(&mut self, claim: Claim, events: &mut Events) -> FenceReply {
        let scope = format!("lease/{}", claim.lease);
        if self.exceeds_scope_limit(&scope) {
            return FULL;
        }
        if let Some(reply) = self.check_storage_loss(&scope, Verb::Claim, &claim, events) {
            return reply;
        }
        let mark = self.mark(&scope);
        let lease = Label::from(&claim.lease);
        if claim.token.get() < mark.high_water_mark {
            let high_water_mark = token(mark.high_water_mark);
            let presented = claim.token;
            let kind = TraceKind::ClaimRefused { lease, presented, high_water_mark };
            events.push((kind, decided!("guard")));
            return FenceReply::Fenced { presented, high_water_mark };
        }
        self.record_claim(scope, claim.token);
        let (token, is_unknown) = (claim.token, false);
        events.push((TraceKind::Claimed { lease, token, is_unknown }, decided!("guard")));
        FenceReply::Claimed { token: claim.token }
    }

    /// After storage loss, the high-water mark is unknown. Rejects requests until a holder claims
    /// with a grant acquired after the loss, whose token is higher than all earlier ones.
    fn check_storage_loss(
        &self,
        scope: &str,
        operation: Verb,
        claim: &Claim,
        events: &mut Events,
    ) -> Option<FenceReply> {
        let n_losses = self.record.n_losses;
        let acknowledges_loss = claim.after_loss.is_some_and(|count| count.get() == n_losses);
        let is_known = n_losses == 0 || acknowledges_loss || self.record.marks.contains_key(scope);
        if is_known || self.rules.guard != Guard::Claimed || !self.rules.fence_per_lease {
            return None;
        }
        let lease = Some(Label::from(&claim.lease));
        let kind = TraceKind::LossNoticed { n_losses, operation, lease };
        events.push((kind, decided!("notice_lost_storage")));
        Some(FenceReply::StorageLost { n_losses })
    }

    /// The key's version. An unwritten key has version 0, or a higher base after storage loss.
    fn version(&self, key: &Label) -> u64 {
        let stored = self.record.values.get(key.as_str());
        stored.map_or(loss::first_number(self.record.n_losses), |stored| stored.version)
    }

    /// Records a claim, which fences off all older grants.
    fn record_claim(&mut self, scope: String, token: FencingToken) {
        let mut mark = self.mark(&scope);
        if token.get() > mark.high_water_mark {
            mark.next_seq = 1;
        }
        mark.claimed = token.get();
        mark.high_water_mark = token.get();
        self.record.marks.insert(scope, mark);
    }

    fn write(
        &mut self,
        write: Write,
        deferred: &mut Option<Write>,
        events: &mut Events,
    ) -> Option<FenceReply> {
        if let Some(reply) = self.deduplicate(&write, events) {
            return Some(reply);
        }
        let scope = self.scope(&write.lease, &write.key);
        if self.exceeds_key_limit(&write.key) || self.exceeds_scope_limit(&scope) {
            return Some(FULL);
        }
        let claim = Claim { lease: write.lease.clone(), token: write.token, after_loss: None };
        if let Some(reply) = self.check_storage_loss(&scope, Verb::Write, &claim, events) {
            return Some(reply);
        }
        let mut mark = self.mark(&scope);
        if write.token.get() > mark.high_water_mark {
            // Sequence numbers restart at 1 for each new grant, whether or not it has claimed.
            mark.next_seq = 1;
        }
        if let Err((reply, decided_by)) = self.admit(&write, &mark) {
            events.push((self.rejection_event(&write, &mark, &reply), decided_by));
            return Some(reply);
        }
        mark.high_water_mark = mark.high_water_mark.max(write.token.get());
        if write.seq.is_some() {
            mark.next_seq = mark.next_seq.max(1) + 1;
        }
        self.record.marks.insert(scope, mark);
        if self.rules.atomic_write {
            return Some(self.store(write, events));
        }
        // The paper raises the high-water mark, then stores the value after an await (C4).
        let kind = TraceKind::WriteAdmitted {
            lease: Label::from(&write.lease),
            token: write.token,
            key: write.key.clone(),
            value: write.value.get(),
        };
        events.push((kind, decided!("atomic_write")));
        *deferred = Some(write);
        None
    }

    /// Deduplicates by `write_id`. Returns the response, or `None` if the write should go ahead.
    fn deduplicate(&self, write: &Write, events: &mut Events) -> Option<FenceReply> {
        if !self.rules.remember_write_ids {
            return None;
        }
        let write_id = write.write_id.clone()?;
        let Some(original) = self.write_ids.find(&self.record.writes, write_id.as_str()) else {
            let n_ids = self.record.writes.last().map_or(0, |last| last.ordinal);
            return (n_ids >= IDS_MAX).then_some(FenceReply::TooManyIds { ids_max: IDS_MAX });
        };
        let key = write.key.clone();
        if !self.is_retry(original, write) {
            let kind = TraceKind::WriteConflicted { write_id: write_id.clone(), key };
            events.push((kind, decided!("remember_write_ids")));
            return Some(FenceReply::Conflict { write_id });
        }
        if original.overwrites.is_some() {
            // The first attempt's outcome is unknown, so query the external store.
            return None;
        }
        let kind = TraceKind::WriteRepeated { write_id, key };
        events.push((kind, decided!("remember_write_ids")));
        Some(FenceReply::Duplicate { first: original.first.clone() })
    }

    /// Whether `write` retries `original`, rather than reusing its `write_id`. A job that runs
    /// again computes another value, so an operation is compared instead of the value.
    fn is_retry(&self, original: &RememberedWrite, write: &Write) -> bool {
        let fingerprint_matches = match self.write_ids.fingerprint(original.write_id.as_str()) {
            Some(original) => fingerprint::matches(original, write),
            None => write.operation.is_none(),
        };
        let value_matches = write.operation.is_some() || original.value == write.value.get();
        original.key == write.key && value_matches && fingerprint_matches
    }

    /// The fencing check: compares the write's token (`presented`) with the highest token accepted
    /// so far (`mark`). No clock is involved.
    fn admit(&self, write: &Write, mark: &Mark) -> Result<(), (FenceReply, Option<DecidedBy>)> {
        let presented = write.token.get();
        let fenced = FenceReply::Fenced {
            presented: write.token,
            high_water_mark: token(mark.high_water_mark),
        };
        // Claims are scoped to the lease, so per-key fences check only the high-water mark. Token 0
        // means "unclaimed" and is never granted.
        let is_unclaimed = presented != mark.claimed || presented == 0;
        match self.rules.guard {
            Guard::None => {}
            Guard::AtLeast if presented < mark.high_water_mark => {
                return Err((fenced, decided!("guard")));
            }
            Guard::AtLeast => {}
            Guard::Strict if presented <= mark.high_water_mark => {
                return Err((fenced, decided!("guard")));
            }
            Guard::Strict => {}
            Guard::Claimed if presented < mark.high_water_mark => {
                return Err((fenced, decided!("guard")));
            }
            Guard::Claimed if self.rules.fence_per_lease && is_unclaimed => {
                let claimed = token(mark.claimed);
                let reply = FenceReply::NotClaimed { presented: write.token, claimed };
                return Err((reply, decided!("guard")));
            }
            Guard::Claimed => {}
        }
        let expected = mark.next_seq.max(1);
        if self.rules.check_sequence && write.seq.is_some_and(|seq| seq.get() != expected) {
            return Err((FenceReply::Gap { expected }, decided!("check_sequence")));
        }
        let version = self.version(&write.key);
        if self.rules.check_version && write.if_version.is_some_and(|read| read.get() != version) {
            return Err((FenceReply::Changed { version }, decided!("check_version")));
        }
        Ok(())
    }

    fn rejection_event(&self, write: &Write, mark: &Mark, reply: &FenceReply) -> TraceKind {
        let (outcome, compared) = match reply {
            FenceReply::NotClaimed { .. } => (Code::NotClaimed, None),
            FenceReply::Gap { expected } => {
                (Code::Gap, write.seq.map(|seq| (seq.get(), *expected)))
            }
            FenceReply::Changed { version } => {
                (Code::Changed, write.if_version.map(|read| (read.get(), *version)))
            }
            _ => (Code::Fenced, None),
        };
        TraceKind::WriteRefused {
            lease: Label::from(&write.lease),
            key: write.key.clone(),
            value: write.value.get(),
            presented: write.token,
            high_water_mark: token(mark.high_water_mark),
            outcome,
            kept: self.record.values.get(write.key.as_str()).map(|stored| stored.value),
            compared,
        }
    }

    fn store(&mut self, write: Write, events: &mut Events) -> FenceReply {
        let version = self.version(&write.key) + 1;
        let stored = Stored { value: write.value.get(), token: write.token.get(), version };
        self.record.values.insert(write.key.as_str().to_owned(), stored);
        if let (true, Some(write_id)) = (self.rules.remember_write_ids, write.write_id.clone()) {
            let fingerprint = fingerprint::of(&write);
            self.write_ids.fingerprints.insert(write_id.to_string(), fingerprint);
            self.remember(write_id, &write, version, None);
        }
        let kind = TraceKind::WriteApplied {
            lease: Label::from(&write.lease),
            token: write.token,
            key: write.key,
            value: write.value.get(),
            version,
            write_id: write.write_id,
        };
        events.push((kind, decided!("guard")));
        FenceReply::Applied { version }
    }

    /// Stores a write under its idempotency key. `overwrites` is the version being overwritten in an
    /// external store, while the outcome is unknown.
    fn remember(&mut self, write_id: Label, write: &Write, version: u64, overwrites: Option<u64>) {
        let ordinal = self.record.writes.last().map_or(0, |last| last.ordinal) + 1;
        let (key, value) = (write.key.clone(), write.value.get());
        let first = FirstWrite { version, token: write.token };
        let entry = RememberedWrite { ordinal, write_id, key, value, first, overwrites };
        self.write_ids.add(&mut self.record.writes, entry, WRITES_MAX);
    }

    fn read(&mut self, read: Read, events: &mut Events) -> FenceReply {
        if let (true, Some(read_lease), Some(presented)) =
            (self.rules.fence_reads, &read.lease, read.token)
        {
            let scope = self.scope(read_lease, &read.key);
            let high_water_mark = token(self.mark(&scope).high_water_mark);
            let lease = Label::from(read_lease);
            if presented < high_water_mark {
                let key = read.key;
                let kind = TraceKind::ReadRefused { lease, key, presented, high_water_mark };
                events.push((kind, decided!("fence_reads")));
                return FenceReply::Fenced { presented, high_water_mark };
            }
            let can_claim = matches!(self.rules.guard, Guard::AtLeast | Guard::Claimed);
            if can_claim && presented > high_water_mark {
                if self.exceeds_scope_limit(&scope) {
                    return FULL;
                }
                let claim = Claim { lease: read_lease.clone(), token: presented, after_loss: None };
                if let Some(reply) = self.check_storage_loss(&scope, Verb::Read, &claim, events) {
                    return reply;
                }
                self.record_claim(scope, presented);
                let (token, is_unknown) = (presented, false);
                let kind = TraceKind::Claimed { lease, token, is_unknown };
                events.push((kind, decided!("fence_reads")));
            }
        }
        let stored = self.record.values.get(read.key.as_str());
        let value = stored.map(|stored| stored.value);
        let version = self.version(&read.key);
        let last_token = token(stored.map_or(0, |stored| stored.token));
        let kind = TraceKind::ValueRead {
            lease: read.lease.as_ref().map(Label::from),
            token: read.token,
            key: read.key,
            value,
            version,
        };
        events.push((kind, None));
        FenceReply::Value { value, version, token: last_token }
    }
}

/// Converts a stored token, which was validated before it was written.
fn token(value: u64) -> FencingToken {
    FencingToken::try_from(value).expect("only valid tokens are ever stored")
}
