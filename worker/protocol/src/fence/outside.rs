//! A store that is not the object's own: an SQL table, or a bucket of files.
//!
//! The object asks, and waits; meanwhile others get in. So the store itself has to compare. A
//! table does what the statement says. A bucket compares contents and nothing else, by a hash of
//! them: an old content that has come back is the old one to it.
//!
//! Invariant: what is in the store is decided there. The object's record of it is what it has
//! seen last, for the log.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::{
    FULL, FenceReply, FencedResource, FirstWrite, Happened, Mark, Read, Stored, Write, token,
};
use crate::event::{TraceKind, decided};
use crate::ids::Label;

/// Where a resource keeps its values.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Store {
    /// In the object's own storage.
    #[default]
    Own,
    /// In an SQL table of somebody else's.
    Table,
    /// In somebody else's bucket, a file for each key.
    Bucket,
}

impl Store {
    /// The word used in rules.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The table, in the words that SQLite and PostgreSQL share.
pub const CREATE: &str = "CREATE TABLE IF NOT EXISTS ledger (owner TEXT, key TEXT, value BIGINT, \
     token BIGINT, version BIGINT, PRIMARY KEY (owner, key))";
/// Reads a row.
pub const SELECT: &str = "SELECT value, token, version FROM ledger WHERE owner = $1 AND key = $2";
/// Removes what belonged to one object.
pub const DELETE: &str = "DELETE FROM ledger WHERE owner = $1";

const STORE: &str = "INSERT INTO ledger (owner, key, value, token, version) \
     VALUES ($1, $2, $3, $4, 1) ON CONFLICT (owner, key) DO UPDATE \
     SET value = excluded.value, token = excluded.token, version = ledger.version + 1";
const NOT_OLDER: &str = "ledger.token <= excluded.token";
const NOT_CHANGED: &str = "ledger.version = $5";

/// Stores a value. With a fence, or a version that was read, only if the row allows it: no row
/// comes back when it does not.
pub fn store_sql(has_fence: bool, has_version: bool) -> String {
    let conditions = match (has_fence, has_version) {
        (false, false) => String::new(),
        (true, false) => format!(" WHERE {NOT_OLDER}"),
        (false, true) => format!(" WHERE {NOT_CHANGED}"),
        (true, true) => format!(" WHERE {NOT_OLDER} AND {NOT_CHANGED}"),
    };
    format!("{STORE}{conditions} RETURNING value, token, version")
}

/// What is asked of a store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Statement {
    /// Of which.
    pub store: Store,
    /// What.
    pub asked: Asked,
    /// A table compares tokens; in a bucket the token is part of the content.
    pub has_fence: bool,
    /// It was asked for this write before, and what it said then is not known.
    pub is_repeated: bool,
}

/// What a caller wants of a store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Asked {
    /// A value.
    Read(Read),
    /// To store one; with `if_version` only if that version is there.
    Write(Write),
}

/// A value in a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Row {
    /// The value.
    pub value: i64,
    /// The token of the last write; 0 where a file does not tell.
    pub token: u64,
    /// How often it was written; of a file the hash of its content, as a number.
    pub version: u64,
}

/// Why nobody can say what became of a write.
const HAS_GONE_ON: &str = "The store's response to the first attempt was lost, and the key has \
     been written since.";

/// Whether this is what the write leaves behind.
fn is_result_of(write: &Write, row: Row) -> bool {
    // A file without a token does not tell whose it is: it is as it was to be.
    row.value == write.value.get() && [0, write.token.get()].contains(&row.token)
}

/// What stands for a key that nobody has written.
pub const NOTHING: Row = Row { value: 0, token: 0, version: 0 };

/// What a store says.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Said {
    /// This is stored now, or was read; nothing for a key that nobody has written.
    Row(Option<Row>),
    /// It was not stored: this is there.
    Refused(Row),
    /// It could not be asked: why, and what to do.
    Failed(String),
}

/// What a file says: the value, and the token if it is to be part of it.
pub fn content(value: i64, token: u64, has_fence: bool) -> String {
    if has_fence { format!("{value} token {token}") } else { value.to_string() }
}

/// What a file with this content has in it.
pub fn row_of(content: &str, version: u64) -> Option<Row> {
    let (value, token) = content.split_once(" token ").unwrap_or((content, "0"));
    Some(Row { value: value.parse().ok()?, token: token.parse().ok()?, version })
}

impl FencedResource {
    /// What the store is asked for this. Numbers of writes, and claims, are the object's own affair: a
    /// store of somebody else's knows none of them.
    pub(super) fn statement(&self, asked: Asked) -> Statement {
        let has_fence = match self.rules.store {
            Store::Table => self.rules.guard != super::Guard::None,
            Store::Own | Store::Bucket => self.rules.token_in_file,
        };
        Statement { store: self.rules.store, asked, has_fence, is_repeated: false }
    }

    /// Has the store asked, unless there is an answer already.
    pub(super) fn write_outside(
        &mut self,
        mut write: Write,
        asked: &mut Option<Statement>,
        happened: &mut Happened,
    ) -> Option<FenceReply> {
        if let Some(reply) = self.repeated(&write, happened) {
            return Some(reply);
        }
        if self.is_full_for(&write.key) {
            return Some(FULL);
        }
        write.if_version = write.if_version.filter(|_| self.rules.check_version);
        // Nobody can have read a version of a key that has none.
        let is_there = self.record.values.contains_key(write.key.as_str());
        if !is_there && write.if_version.is_some_and(|version| version.get() > 0) {
            let statement = self.statement(Asked::Write(write));
            return Some(self.hear(statement, Said::Refused(NOTHING), happened));
        }
        let is_repeated = self.note_asked(&mut write);
        *asked = Some(Statement { is_repeated, ..self.statement(Asked::Write(write)) });
        None
    }

    /// Remembers the id before the store is asked, since its answer can be lost (FC-32). Whether it was asked
    /// before: then the write must not lie over what has come since.
    fn note_asked(&mut self, write: &mut Write) -> bool {
        let write_id = write.write_id.clone().filter(|_| self.rules.remember_write_ids);
        let Some(write_id) = write_id else { return false };
        if let Some(known) = self.known.find(&self.record.writes, write_id.as_str()) {
            let over = known.over.and_then(|version| version.try_into().ok());
            write.if_version = write.if_version.or(over);
            return true;
        }
        let over = self.record.values.get(write.key.as_str()).map_or(0, |stored| stored.version);
        self.remember(write_id, write, 0, Some(over));
        false
    }

    /// The store has answered: the id stands for this version from now on, or for nothing.
    fn settle(&mut self, write: &Write, stored: Option<Row>) {
        let write_id = write.write_id.as_ref().filter(|_| self.rules.remember_write_ids);
        let Some(write_id) = write_id else { return };
        self.record.writes.retain(|one| one.over.is_none() || one.write_id != *write_id);
        if let Some(row) = stored {
            self.remember(write_id.clone(), write, row.version, None);
        }
    }

    /// The store has said something.
    pub(super) fn hear(
        &mut self,
        statement: Statement,
        said: Said,
        happened: &mut Happened,
    ) -> FenceReply {
        let Statement { store, asked, has_fence, is_repeated } = statement;
        let key = match &asked {
            Asked::Read(read) => read.key.clone(),
            Asked::Write(write) => write.key.clone(),
        };
        let (row, is_refused) = match said {
            Said::Failed(reason) => {
                happened.push((TraceKind::StoreFailed { reason: reason.clone() }, None));
                return FenceReply::NoStore { reason };
            }
            Said::Row(row) => (row, false),
            Said::Refused(row) => (Some(row), true),
        };
        match row {
            Some(Row { value, token, version }) if version > 0 => {
                let stored = Stored { value, token, version };
                self.record.values.insert(key.as_str().to_owned(), stored);
            }
            _ => drop(self.record.values.remove(key.as_str())),
        }
        let row = row.unwrap_or(NOTHING);
        if let (Store::Table, true, Asked::Write(write)) = (store, has_fence, &asked) {
            let scope = self.scope(&write.lease, &key);
            if !self.has_no_room_for(&scope) {
                let mark = Mark { high_water_mark: row.token, ..self.mark(&scope) };
                self.record.marks.insert(scope, mark);
            }
        }
        match asked {
            Asked::Read(read) => {
                let value = self.record.values.get(key.as_str()).map(|stored| stored.value);
                let kind = TraceKind::ValueRead {
                    lease: read.lease.as_ref().map(Label::from),
                    token: read.token,
                    key,
                    value,
                    version: row.version,
                };
                happened.push((kind, None));
                FenceReply::Value { value, version: row.version, token: token(row.token) }
            }
            // It was stored when it came first, and the answer was lost.
            Asked::Write(write) if is_refused && is_repeated && is_result_of(&write, row) => {
                self.settle(&write, Some(row));
                if let Some(write_id) = write.write_id {
                    let kind = TraceKind::WriteRepeated { write_id, key };
                    happened.push((kind, decided!("remember_write_ids")));
                }
                FenceReply::Duplicate {
                    first: FirstWrite { version: row.version, token: write.token },
                }
            }
            Asked::Write(_) if is_refused && is_repeated => {
                let reason = HAS_GONE_ON.to_owned();
                happened
                    .push((TraceKind::StoreFailed { reason: reason.clone() }, decided!("store")));
                FenceReply::NoStore { reason }
            }
            Asked::Write(write) if is_refused => {
                self.settle(&write, None);
                let is_fenced = store == Store::Table && has_fence && row.token > write.token.get();
                let outcome = if is_fenced { "fenced" } else { "changed" };
                let kind = TraceKind::WriteRefused {
                    lease: Label::from(&write.lease),
                    key,
                    value: write.value.get(),
                    presented: write.token,
                    high_water_mark: token(row.token),
                    outcome: outcome.to_owned(),
                    kept: (row != NOTHING).then_some(row.value),
                };
                happened.push((kind, decided!("store")));
                if is_fenced {
                    let high_water_mark = token(row.token);
                    return FenceReply::Fenced { presented: write.token, high_water_mark };
                }
                FenceReply::Changed { version: row.version }
            }
            Asked::Write(write) => {
                self.settle(&write, Some(row));
                let kind = TraceKind::WriteApplied {
                    lease: Label::from(&write.lease),
                    token: write.token,
                    key,
                    value: write.value.get(),
                    version: row.version,
                    write_id: write.write_id,
                };
                happened.push((kind, decided!("store")));
                FenceReply::Applied { version: row.version }
            }
        }
    }
}

/// Stores in memory, which do what the real ones do.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    rows: BTreeMap<(Store, String, String), Row>,
}

impl Memory {
    /// Does what is asked; `owner` is the object that asks.
    pub fn perform(&mut self, owner: &str, statement: &Statement) -> Said {
        let Statement { store, asked, has_fence, .. } = statement;
        let key = match asked {
            Asked::Read(read) => &read.key,
            Asked::Write(write) => &write.key,
        };
        let place = (*store, owner.to_owned(), key.to_string());
        let there = self.rows.get(&place).copied();
        let Asked::Write(write) = asked else { return Said::Row(there) };
        let (value, token) = (write.value.get(), write.token.get());
        let row = if *store == Store::Table {
            let is_allowed = |row: &Row| {
                let is_read = write.if_version.is_none_or(|read| read.get() == row.version);
                is_read && !(*has_fence && row.token > token)
            };
            if let Some(row) = there.filter(|row| !is_allowed(row)) {
                return Said::Refused(row);
            }
            Row { value, token, version: there.map_or(0, |row| row.version) + 1 }
        } else {
            let version = there.map_or(0, |row| row.version);
            if let (Some(expected), Some(row)) = (write.if_version, there)
                && expected.get() != version
            {
                return Said::Refused(row);
            }
            let content = content(value, token, *has_fence);
            let Some(row) = row_of(&content, hash(&content)) else { return Said::Row(there) };
            row
        };
        self.rows.insert(place, row);
        Said::Row(Some(row))
    }
}

/// Any hash will do here; a bucket has one of its own.
fn hash(content: &str) -> u64 {
    let fnv =
        |sum: u64, byte: u8| (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3) & 0xffff_ffff;
    content.bytes().fold(0xcbf2_9ce4, fnv)
}
