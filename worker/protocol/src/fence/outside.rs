//! Fencing an external store: a SQL table or a bucket of files.
//!
//! While the Durable Object awaits the store, other requests can interleave, so the store itself
//! must do the comparison. A table evaluates the statement's WHERE clause. A bucket compares only
//! content hashes, so it cannot detect content that changed and changed back (the ABA problem).
//!
//! Invariant: the external store is the source of truth. The Durable Object's record holds only the
//! last values it observed, for the event log.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::{
    Events, FULL, FenceReply, FencedResource, FirstWrite, Mark, Read, RememberedWrite, Stored,
    Write, fingerprint, token,
};
use crate::hash::content_hash;
use crate::ids::{FencingToken, Label};
use crate::sorted::SortedMap;
use crate::trace::{Code, TraceKind, decided};

#[cfg(test)]
mod tests;

/// Where a resource keeps its values.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Store {
    /// In the Durable Object's own storage.
    #[default]
    Own,
    /// In an external SQL table.
    Table,
    /// In an external bucket, with one file per key.
    Bucket,
}

impl Store {
    /// The name used as a rule value.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// Creates the table, in SQL that both SQLite and PostgreSQL accept.
pub const CREATE: &str = "CREATE TABLE IF NOT EXISTS ledger (owner TEXT, key TEXT, value BIGINT, \
     token BIGINT, version BIGINT, PRIMARY KEY (owner, key))";
/// Reads a row.
pub const SELECT: &str = "SELECT value, token, version FROM ledger WHERE owner = $1 AND key = $2";
/// Deletes the rows of one Durable Object.
pub const DELETE: &str = "DELETE FROM ledger WHERE owner = $1";

const STORE: &str = "INSERT INTO ledger (owner, key, value, token, version) \
     VALUES ($1, $2, $3, $4, 1) ON CONFLICT (owner, key) DO UPDATE \
     SET value = excluded.value, token = excluded.token, version = ledger.version + 1";
const NOT_OLDER: &str = "ledger.token <= excluded.token";
const NOT_CHANGED: &str = "ledger.version = $5";

/// Builds the upsert. A fence or a version check makes it a conditional write, which returns no row
/// if the condition fails.
pub fn store_sql(has_fence: bool, has_version: bool) -> String {
    let conditions = match (has_fence, has_version) {
        (false, false) => String::new(),
        (true, false) => format!(" WHERE {NOT_OLDER}"),
        (false, true) => format!(" WHERE {NOT_CHANGED}"),
        (true, true) => format!(" WHERE {NOT_OLDER} AND {NOT_CHANGED}"),
    };
    format!("{STORE}{conditions} RETURNING value, token, version")
}

/// A request to an external store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Statement {
    /// The target store.
    pub store: Store,
    /// The operation.
    pub operation: StoreOperation,
    /// Whether to fence: a table compares tokens, and a bucket includes the token in the content.
    pub has_fence: bool,
    /// Whether this retries a write whose outcome is unknown.
    pub is_retry: bool,
}

/// An operation on an external store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum StoreOperation {
    /// Reads a value.
    Read(Read),
    /// Writes a value. With `if_version`, the write is a compare-and-swap.
    Write(Write),
}

/// The error for a retried write whose original outcome can no longer be determined.
const OUTCOME_UNKNOWN: &str =
    "The outcome of the first attempt is unknown, and the store rejected the retry.";

/// The placeholder row for a key that was never written.
pub const NOTHING: Stored = Stored { value: 0, token: 0, version: 0 };

/// A response from an external store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum StoreResponse {
    /// The row that was written or read; `None` if the key was never written.
    Row(Option<Stored>),
    /// The write's condition failed. Contains the current row.
    Refused(Stored),
    /// The request failed. Contains the cause and the next step.
    Failed(String),
}

/// Formats a file's content: the value, plus the token if fencing is on.
pub fn content(value: i64, token: u64, has_fence: bool) -> String {
    if has_fence { format!("{value} token {token}") } else { value.to_string() }
}

/// Parses a file's content into a row.
pub fn parse_row(content: &str, version: u64) -> Option<Stored> {
    let (value, token) = content.split_once(" token ").unwrap_or((content, "0"));
    Some(Stored { value: value.parse().ok()?, token: token.parse().ok()?, version })
}

impl FencedResource {
    /// Builds the request to the external store. Sequence numbers and claims apply only to the
    /// Durable Object's own storage, so they are not checked there.
    pub(super) fn statement(&self, operation: StoreOperation) -> Statement {
        let has_fence = match self.rules.store {
            Store::Table => self.rules.guard != super::Guard::None,
            Store::Own | Store::Bucket => self.rules.token_in_file,
        };
        Statement { store: self.rules.store, operation, has_fence, is_retry: false }
    }

    /// Prepares a write to the external store, unless the response can be determined locally.
    pub(super) fn write_external(
        &mut self,
        mut write: Write,
        store_request: &mut Option<Statement>,
        events: &mut Events,
    ) -> Option<FenceReply> {
        if let Some(reply) = self.deduplicate(&write, events) {
            return Some(reply);
        }
        if self.exceeds_key_limit(&write.key) {
            return Some(FULL);
        }
        if write.operation.is_some() {
            self.restore_first_attempt(&mut write);
        }
        let fingerprint = fingerprint::of(&write);
        write.if_version = write.if_version.filter(|_| self.rules.check_version);
        // A key that was never written cannot match a nonzero version.
        let key_exists = self.record.values.contains_key(write.key.as_str());
        if !key_exists && write.if_version.is_some_and(|version| version.get() > 0) {
            let statement = self.statement(StoreOperation::Write(write));
            return Some(self.handle_store_response(
                statement,
                StoreResponse::Refused(NOTHING),
                events,
            ));
        }
        let is_retry = self.record_attempt(&mut write, fingerprint);
        *store_request =
            Some(Statement { is_retry, ..self.statement(StoreOperation::Write(write)) });
        None
    }

    /// If the first attempt's outcome is unknown, makes `write` repeat its value and condition. A
    /// recomputed value may already include that attempt, and would apply the operation twice.
    fn restore_first_attempt(&self, write: &mut Write) {
        let Some(first) = self.find_write(write) else { return };
        let fingerprint = self.write_ids.fingerprint(first.write_id.as_str());
        write.value = first.value.try_into().expect("only valid values are ever stored");
        write.if_version = fingerprint.and_then(fingerprint::if_version);
    }

    /// Records the write ID before calling the store, whose response may be lost (FC-32). Returns
    /// true for a retry, which is made conditional so that it cannot overwrite a later write.
    fn record_attempt(&mut self, write: &mut Write, fingerprint: String) -> bool {
        let write_id = write.write_id.clone().filter(|_| self.rules.remember_write_ids);
        let Some(write_id) = write_id else { return false };
        if let Some(original) = self.write_ids.find(&self.record.writes, write_id.as_str()) {
            let overwrites = original.overwrites.and_then(|version| version.try_into().ok());
            write.if_version = write.if_version.or(overwrites);
            return true;
        }
        let overwrites =
            self.record.values.get(write.key.as_str()).map_or(0, |stored| stored.version);
        self.write_ids.fingerprints.insert(write_id.to_string(), fingerprint);
        self.remember(write_id, write, 0, Some(overwrites));
        false
    }

    /// Records the result under the write ID, or frees the ID if the store rejected the write.
    fn record_result(&mut self, write: &Write, stored: Option<Stored>) {
        let write_id = write.write_id.as_ref().filter(|_| self.rules.remember_write_ids);
        let Some(write_id) = write_id else { return };
        self.record
            .writes
            .retain(|entry| entry.overwrites.is_none() || entry.write_id != *write_id);
        if let Some(row) = stored {
            if write.operation.is_some() {
                // A concurrent attempt that the store rejected may have removed the fingerprint.
                let fingerprint = fingerprint::of(write);
                self.write_ids.fingerprints.insert(write_id.to_string(), fingerprint);
            }
            self.remember(write_id.clone(), write, row.version, None);
        } else if self.find_write(write).is_none() {
            self.write_ids.fingerprints.remove(write_id.as_str());
        }
    }

    /// Builds the event for a write that the store applied. Attempts at the same key whose outcome
    /// is unknown note its version, so that their retries do not log this row again.
    fn applied_event(&mut self, write: Write, row: Stored) -> TraceKind {
        self.record_result(&write, Some(row));
        for entry in &mut self.record.writes {
            if entry.overwrites.is_some() && entry.key == write.key {
                entry.first.version = row.version;
            }
        }
        TraceKind::WriteApplied {
            lease: Label::from(&write.lease),
            token: write.token,
            key: write.key,
            value: write.value.get(),
            version: row.version,
            write_id: write.write_id,
        }
    }

    /// Whether the write that stored `row` is already in the log, as far as the entry of `write`
    /// shows: either a retry has found it, or another write stored it.
    fn is_logged(&self, write: &Write, row: Stored) -> bool {
        self.find_write(write).is_some_and(|entry| entry.first.version == row.version)
    }

    fn find_write(&self, write: &Write) -> Option<&RememberedWrite> {
        let write_id = write.write_id.as_ref().filter(|_| self.rules.remember_write_ids)?;
        self.write_ids.find(&self.record.writes, write_id.as_str())
    }

    /// The entry of this statement's write, if another attempt has completed it.
    pub(super) fn completed(&self, statement: &Statement) -> Option<&RememberedWrite> {
        let StoreOperation::Write(write) = &statement.operation else { return None };
        self.find_write(write).filter(|original| {
            let is_same = match write.operation {
                Some(_) => self.is_retry(original, write),
                None => original.key == write.key && original.value == write.value.get(),
            };
            original.overwrites.is_none() && is_same
        })
    }

    /// If an earlier attempt at `write` stored `row`, returns that attempt's fencing token. The
    /// attempt may have run under an earlier grant.
    fn earlier_attempt_token(&self, write: &Write, row: Stored) -> Option<FencingToken> {
        let first = self.find_write(write).map_or(write.token, |original| original.first.token);
        // A file without a token does not identify its writer, so a matching value is enough.
        let writer =
            [first, write.token].into_iter().find(|token| [0, token.get()].contains(&row.token));
        writer.filter(|_| row.value == write.value.get())
    }

    /// Handles the external store's response.
    pub(super) fn handle_store_response(
        &mut self,
        statement: Statement,
        response: StoreResponse,
        events: &mut Events,
    ) -> FenceReply {
        if let Some(original) =
            self.completed(&statement).filter(|_| !matches!(response, StoreResponse::Row(_)))
        {
            let RememberedWrite { write_id, key, first, .. } = original.clone();
            let kind = TraceKind::WriteRepeated { write_id, key };
            events.push((kind, decided!("remember_write_ids")));
            return FenceReply::Duplicate { first };
        }
        let is_completed = self.completed(&statement).is_some();
        let Statement { store, operation, has_fence, is_retry } = statement;
        let key = match &operation {
            StoreOperation::Read(read) => read.key.clone(),
            StoreOperation::Write(write) => write.key.clone(),
        };
        let (row, is_rejected) = match response {
            StoreResponse::Failed(reason) => {
                events.push((TraceKind::StoreFailed { reason: reason.clone() }, None));
                return FenceReply::NoStore { reason };
            }
            StoreResponse::Row(row) => (row, false),
            StoreResponse::Refused(row) => (Some(row), true),
        };
        match row {
            Some(stored) if stored.version > 0 => {
                self.record.values.insert(key.as_str().to_owned(), stored);
            }
            _ => drop(self.record.values.remove(key.as_str())),
        }
        let row = row.unwrap_or(NOTHING);
        if let (Store::Table, true, StoreOperation::Write(write)) = (store, has_fence, &operation) {
            let scope = self.scope(&write.lease, &key);
            if !self.exceeds_scope_limit(&scope) {
                let mark = Mark { high_water_mark: row.token, ..self.mark(&scope) };
                self.record.marks.insert(scope, mark);
            }
        }
        match operation {
            StoreOperation::Read(read) => {
                let value = self.record.values.get(key.as_str()).map(|stored| stored.value);
                let kind = TraceKind::ValueRead {
                    lease: read.lease.as_ref().map(Label::from),
                    token: read.token,
                    key,
                    value,
                    version: row.version,
                };
                events.push((kind, None));
                FenceReply::Value { value, version: row.version, token: token(row.token) }
            }
            StoreOperation::Write(write) if is_rejected && is_retry => {
                let Some(token) = self.earlier_attempt_token(&write, row) else {
                    let reason = OUTCOME_UNKNOWN.to_owned();
                    let kind = TraceKind::StoreFailed { reason: reason.clone() };
                    events.push((kind, decided!("store")));
                    return FenceReply::NoStore { reason };
                };
                // The first attempt succeeded, but its response was lost.
                let write = Write { token, ..write };
                if self.is_logged(&write, row) {
                    self.record_result(&write, Some(row));
                } else {
                    // `TraceEvent::is_recovered_write` recognizes the event by this rule.
                    let kind = self.applied_event(write.clone(), row);
                    events.push((kind, decided!("remember_write_ids")));
                }
                if let Some(write_id) = write.write_id {
                    let kind = TraceKind::WriteRepeated { write_id, key };
                    events.push((kind, decided!("remember_write_ids")));
                }
                FenceReply::Duplicate {
                    first: FirstWrite { version: row.version, token: write.token },
                }
            }
            StoreOperation::Write(write) if is_rejected => {
                self.record_result(&write, None);
                let is_fenced = store == Store::Table && has_fence && row.token > write.token.get();
                let outcome = if is_fenced { Code::Fenced } else { Code::Changed };
                let kind = TraceKind::WriteRefused {
                    lease: Label::from(&write.lease),
                    key,
                    value: write.value.get(),
                    presented: write.token,
                    high_water_mark: token(row.token),
                    outcome,
                    kept: (row != NOTHING).then_some(row.value),
                    compared: None,
                };
                events.push((kind, decided!("store")));
                if is_fenced {
                    let high_water_mark = token(row.token);
                    return FenceReply::Fenced { presented: write.token, high_water_mark };
                }
                FenceReply::Changed { version: row.version }
            }
            StoreOperation::Write(write) => {
                // A concurrent retry may have found this attempt's row, and logged it.
                if !(is_completed && self.is_logged(&write, row)) {
                    let kind = self.applied_event(write, row);
                    events.push((kind, decided!("store")));
                }
                FenceReply::Applied { version: row.version }
            }
        }
    }
}

/// An in-memory simulation of the external table and bucket.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    rows: SortedMap<(Store, String, String), Stored>,
}

impl Memory {
    /// Executes the statement for the Durable Object named `owner`.
    pub fn perform(&mut self, owner: &str, statement: &Statement) -> StoreResponse {
        let Statement { store, operation, has_fence, .. } = statement;
        let key = match operation {
            StoreOperation::Read(read) => &read.key,
            StoreOperation::Write(write) => &write.key,
        };
        let row_key = (*store, owner.to_owned(), key.to_string());
        let current = self.rows.get(&row_key).copied();
        let StoreOperation::Write(write) = operation else { return StoreResponse::Row(current) };
        let (value, token) = (write.value.get(), write.token.get());
        let row = if *store == Store::Table {
            let is_allowed = |row: &Stored| {
                let version_matches = write.if_version.is_none_or(|read| read.get() == row.version);
                version_matches && !(*has_fence && row.token > token)
            };
            if let Some(row) = current.filter(|row| !is_allowed(row)) {
                return StoreResponse::Refused(row);
            }
            Stored { value, token, version: current.map_or(0, |row| row.version) + 1 }
        } else {
            let version = current.map_or(0, |row| row.version);
            if let (Some(expected), Some(row)) = (write.if_version, current)
                && expected.get() != version
            {
                return StoreResponse::Refused(row);
            }
            let content = content(value, token, *has_fence);
            let Some(row) = parse_row(&content, content_hash(&content)) else {
                return StoreResponse::Row(current);
            };
            row
        };
        self.rows.insert(row_key, row);
        StoreResponse::Row(Some(row))
    }
}
