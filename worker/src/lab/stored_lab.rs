//! A lab's persistent state: its metadata, its objects and its log.
//!
//! Invariant: an append writes one row to `batches`. That row also holds the usage counters and the
//! highest `local_seq` of each node in the batch (`tops`). The `nodes` table is a periodic
//! checkpoint, so a cold start does not read the whole log.

use std::collections::{BTreeMap, BTreeSet};

use protocol::rules::Preset;
use protocol::trace::DeliveryMode;
use serde::{Deserialize, Serialize};
use worker::State;

use crate::lab::guest_allowance::Reservation;
use crate::lab::hourly_count::HourlyCount;
use crate::lab::log::{Log, Sequenced, object_node, paginate};
use crate::problem::Problem;
use crate::storage::migrate;
use crate::storage::sql::{AlarmUpdate, Writes, has_table, integer, select};
use crate::storage::usage::{Audience, Usage};

/// Runs as one `exec`, for which the runtime counts only the last statement's rows.
const CREATE: &str = "\
     CREATE TABLE IF NOT EXISTS lab (id INTEGER PRIMARY KEY, about TEXT NOT NULL) STRICT; \
     CREATE TABLE IF NOT EXISTS objects (node TEXT PRIMARY KEY) STRICT, WITHOUT ROWID; \
     CREATE TABLE IF NOT EXISTS nodes (node TEXT PRIMARY KEY, local_seq INTEGER NOT NULL) \
     STRICT, WITHOUT ROWID; \
     CREATE TABLE IF NOT EXISTS batches (first_seq INTEGER PRIMARY KEY, last_seq INTEGER NOT NULL, \
     at_ms INTEGER NOT NULL, requests INTEGER NOT NULL, rows_written INTEGER NOT NULL, \
     awake_ms INTEGER NOT NULL DEFAULT 0, tops TEXT NOT NULL, events TEXT NOT NULL, \
     hour_end_ms INTEGER NOT NULL DEFAULT 0, hour_requests INTEGER NOT NULL DEFAULT 0) STRICT";
const SELECT_METADATA: &str = "SELECT about FROM lab";
const PUT_METADATA: &str = "INSERT INTO lab (id, about) VALUES (0, ?) \
     ON CONFLICT (id) DO UPDATE SET about = excluded.about";
const SELECT_OBJECTS: &str = "SELECT node FROM objects";
const PUT_OBJECT: &str = "INSERT INTO objects (node) VALUES (?) ON CONFLICT (node) DO NOTHING";
const DELETE_OBJECT: &str = "DELETE FROM objects WHERE node = ?";
const SELECT_NODES: &str = "SELECT node, local_seq FROM nodes";
const PUT_NODE: &str = "INSERT INTO nodes (node, local_seq) VALUES (?, ?) \
     ON CONFLICT (node) DO UPDATE SET local_seq = excluded.local_seq";
const SELECT_LAST: &str = "SELECT last_seq, at_ms, requests, rows_written, awake_ms, hour_end_ms, \
     hour_requests FROM batches ORDER BY first_seq DESC LIMIT 1";
const SELECT_TOPS: &str = "SELECT tops FROM batches WHERE first_seq > CAST(? AS INTEGER) \
     ORDER BY first_seq";
const PUT_BATCH: &str = "INSERT INTO batches (first_seq, last_seq, at_ms, requests, rows_written, \
     awake_ms, tops, events, hour_end_ms, hour_requests) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
/// Selects the batch that contains a given event, and the batches after it.
const SELECT_BATCHES: &str = "SELECT first_seq, last_seq, events FROM batches WHERE first_seq >= \
     COALESCE((SELECT MAX(first_seq) FROM batches WHERE first_seq <= CAST(?1 AS INTEGER)), 0) \
     AND last_seq >= CAST(?1 AS INTEGER) ORDER BY first_seq LIMIT 64";

/// The key prefix that distinguishes notes from nodes in `nodes` and `tops`.
const NOTE_PREFIX: &str = "remark/";

/// The checkpoint interval. It is long because a row read costs a fiftieth of a row write.
const CHECKPOINT_BATCHES: usize = 512;

/// The current version of the lab's stored data. Raise it when you add a column or a field.
pub(super) const SCHEMA: u64 = 4;

/// A lab's metadata, stored as JSON in the `about` column. Field names must not change.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Metadata {
    pub(super) lab: String,
    #[serde(default)]
    pub(super) audience: Audience,
    pub(super) created_at_ms: u64,
    pub(super) tracing: bool,
    pub(super) preset: Preset,
    /// A tombstone: the lab is deleted, but some of its objects may remain.
    pub(super) forgotten: bool,
    /// The last activity as of this write. A later batch row may have a newer value.
    pub(super) active_at_ms: u64,
    #[serde(flatten)]
    pub(super) used: Usage,
    /// The part of `used` that has been added to the deployment's daily total.
    #[serde(default)]
    pub(super) counted: Usage,
    /// The rate limit's count as of this write. A later batch row may have a newer value.
    #[serde(default)]
    pub(super) hour: HourlyCount,
    /// The same count for requests with the read-only ID. Batch rows do not hold it.
    #[serde(default)]
    pub(super) viewer_hour: HourlyCount,
    /// When the alarm will add `used` to the daily total. In the past if that is not scheduled.
    #[serde(default)]
    pub(super) flush_at_ms: u64,
    /// The sequence number of the last checkpoint.
    pub(super) nodes_seq: u64,
    /// Whether messages between objects are delivered automatically or manually.
    #[serde(default)]
    pub(super) delivery: DeliveryMode,
    /// Finished objects, which do not count toward the active object limit.
    #[serde(default)]
    #[serde(rename = "over")]
    pub(super) finished: BTreeSet<String>,
    /// The number of deletion attempts, for backoff.
    #[serde(default)]
    pub(super) n_deletions_failed: u32,
    /// The schema version at the last load. It is 0 for labs from the first release.
    #[serde(default)]
    pub(super) schema: u64,
}

impl Metadata {
    /// Returns the usage since the last call.
    pub(super) fn take_uncounted(&mut self) -> Usage {
        self.used.since(core::mem::replace(&mut self.counted, self.used))
    }
}

#[derive(Deserialize)]
struct MetadataRow {
    about: String,
}

#[derive(Deserialize)]
struct ObjectRow {
    node: String,
}

#[derive(Deserialize)]
struct NodeRow {
    node: String,
    local_seq: u64,
}

#[derive(Deserialize)]
struct TopsRow {
    tops: String,
}

#[derive(Deserialize)]
struct LastRow {
    last_seq: u64,
    at_ms: u64,
    hour_end_ms: u64,
    hour_requests: u64,
    #[serde(flatten)]
    used: Usage,
}

#[derive(Deserialize)]
struct BatchRow {
    first_seq: u64,
    last_seq: u64,
    events: String,
}

impl BatchRow {
    fn as_tuple(&self) -> (u64, u64, &str) {
        (self.first_seq, self.last_seq, &self.events)
    }
}

/// The in-memory state of a lab that exists.
pub(super) struct StoredLab {
    pub(super) metadata: Metadata,
    pub(super) objects: BTreeSet<String>,
    /// Objects that have registered but not yet reported.
    unconfirmed: BTreeSet<String>,
    pub(super) log: Log,
    /// The last activity time that was persisted.
    active_written_ms: u64,
    /// The last request count that was persisted.
    requests_written: u64,
    /// Viewers' requests since the metadata was persisted.
    pub(super) unsaved_viewer_requests: u64,
    /// An hourly limit was exceeded since the metadata was persisted.
    pub(super) has_unsaved_limit: bool,
    pub(super) reservation: Reservation,
    /// Changes since the last checkpoint.
    since_checkpoint: BTreeMap<String, u64>,
    batches_since_checkpoint: usize,
}

impl StoredLab {
    /// Loads the lab from storage. Returns `None` if it does not exist.
    pub(super) fn restore(state: &State) -> Result<Option<Self>, Problem> {
        if !has_table(state, "lab")? {
            return Ok(None);
        }
        let rows: Vec<MetadataRow> = select(state, SELECT_METADATA, Vec::new())?;
        let Some(row) = rows.first() else { return Ok(None) };
        let mut metadata: Metadata = migrate::parse_metadata(&row.about, SCHEMA)?;
        if metadata.schema != SCHEMA {
            migrate::migrate_lab(state)?;
            metadata.schema = SCHEMA;
        }
        let objects: Vec<ObjectRow> = select(state, SELECT_OBJECTS, Vec::new())?;
        let mut log = Log::default();
        for NodeRow { node, local_seq } in select(state, SELECT_NODES, Vec::new())? {
            restore_entry(&mut log, node, local_seq);
        }
        let batches: Vec<TopsRow> = select(state, SELECT_TOPS, vec![integer(metadata.nodes_seq)])?;
        let batches_since_checkpoint = batches.len();
        let mut since_checkpoint = BTreeMap::new();
        for TopsRow { tops } in batches {
            since_checkpoint.extend(serde_json::from_str::<BTreeMap<String, u64>>(&tops)?);
        }
        for (node, local_seq) in &since_checkpoint {
            restore_entry(&mut log, node.clone(), *local_seq);
        }
        let last: Vec<LastRow> = select(state, SELECT_LAST, Vec::new())?;
        if let Some(LastRow { last_seq, at_ms, hour_end_ms, hour_requests, used }) =
            last.into_iter().next()
        {
            log.last_seq = last_seq;
            metadata.active_at_ms = metadata.active_at_ms.max(at_ms);
            metadata.hour =
                metadata.hour.max(HourlyCount { end_ms: hour_end_ms, requests: hour_requests });
            // The counters only grow, so keep the larger of each.
            metadata.used += used.since(metadata.used);
        }
        let logged = log.tops.keys().filter(|node| object_node(node).is_some()).cloned();
        let objects = objects.into_iter().map(|ObjectRow { node }| node).chain(logged).collect();
        Ok(Some(Self {
            active_written_ms: metadata.active_at_ms,
            requests_written: metadata.used.requests,
            unsaved_viewer_requests: 0,
            has_unsaved_limit: false,
            reservation: Reservation::None,
            metadata,
            objects,
            unconfirmed: BTreeSet::new(),
            log,
            since_checkpoint,
            batches_since_checkpoint,
        }))
    }

    /// Creates the lab's tables and sets its expiry alarm.
    pub(super) fn create(
        state: &State,
        metadata: Metadata,
        alarm_at_ms: u64,
    ) -> Result<Self, Problem> {
        let mut writes = Writes::default();
        writes.add(CREATE, Vec::new());
        let mut stored = Self {
            active_written_ms: metadata.active_at_ms,
            requests_written: metadata.used.requests,
            unsaved_viewer_requests: 0,
            has_unsaved_limit: false,
            reservation: Reservation::None,
            metadata,
            objects: BTreeSet::new(),
            unconfirmed: BTreeSet::new(),
            log: Log::default(),
            since_checkpoint: BTreeMap::new(),
            batches_since_checkpoint: 0,
        };
        stored.stage_metadata(&mut writes)?;
        stored.commit(state, writes, Some(alarm_at_ms))?;
        Ok(stored)
    }

    /// Records activity, and persists it at most once per `write_every_ms`.
    pub(super) fn touch(
        &mut self,
        state: &State,
        now_ms: u64,
        write_every_ms: u64,
    ) -> Result<(), Problem> {
        self.metadata.active_at_ms = now_ms;
        if now_ms < self.active_written_ms + write_every_ms {
            return Ok(());
        }
        self.write_metadata(state, None)
    }

    /// Persists the metadata, and sets the alarm if a time is given.
    pub(super) fn write_metadata(
        &mut self,
        state: &State,
        alarm_at_ms: Option<u64>,
    ) -> Result<(), Problem> {
        let mut writes = Writes::default();
        self.stage_metadata(&mut writes)?;
        self.commit(state, writes, alarm_at_ms)
    }

    /// The number of requests that an eviction would lose from any counter.
    pub(super) fn unsaved_requests(&self) -> u64 {
        (self.metadata.used.requests - self.requests_written).max(self.unsaved_viewer_requests)
    }

    /// Sets only the alarm.
    pub(super) fn write_alarm(&mut self, state: &State, alarm_at_ms: u64) -> Result<(), Problem> {
        self.commit(state, Writes::default(), Some(alarm_at_ms))
    }

    /// Adds a registered object. It stays in memory until its first report.
    pub(super) fn add_object(&mut self, node: &str) {
        self.objects.insert(node.to_owned());
        self.unconfirmed.insert(node.to_owned());
    }

    /// Persists the membership of an object that has reported. It needs its own row only if the log
    /// has no event from it.
    pub(super) fn confirm_object(&mut self, state: &State, node: &str) -> Result<(), Problem> {
        let is_new = self.objects.insert(node.to_owned()) || self.unconfirmed.remove(node);
        if !is_new || self.log.tops.contains_key(node) {
            return Ok(());
        }
        let mut writes = Writes::default();
        writes.add(PUT_OBJECT, vec![node.into()]);
        self.commit(state, writes, None)
    }

    /// Removes an object that has deleted its data.
    pub(super) fn remove_object(&mut self, state: &State, node: &str) -> Result<(), Problem> {
        self.objects.remove(node);
        let mut writes = Writes::default();
        writes.add(DELETE_OBJECT, vec![node.into()]);
        self.commit(state, writes, None)
    }

    /// Persists a batch, with a checkpoint if one is due.
    pub(super) fn write_events(
        &mut self,
        state: &State,
        sequenced: &Sequenced,
    ) -> Result<(), Problem> {
        let mut writes = Writes::default();
        if !sequenced.is_empty() {
            let tops = self.tops_of(sequenced);
            let json = serde_json::to_string(&tops)?;
            self.since_checkpoint.extend(tops);
            self.batches_since_checkpoint += 1;
            let batch = vec![
                integer(sequenced.first_seq),
                integer(sequenced.last_seq),
                integer(self.metadata.active_at_ms),
                integer(self.metadata.used.requests),
                integer(self.metadata.used.rows_written),
                integer(self.metadata.used.awake_ms),
                json.into(),
                sequenced.events.as_str().into(),
                integer(self.metadata.hour.end_ms),
                integer(self.metadata.hour.requests),
            ];
            writes.add(PUT_BATCH, batch);
            self.requests_written = self.metadata.used.requests;
            self.active_written_ms = self.metadata.active_at_ms;
        }
        if self.batches_since_checkpoint >= CHECKPOINT_BATCHES {
            self.checkpoint(sequenced.last_seq, &mut writes)?;
        }
        if writes.is_empty() { Ok(()) } else { self.commit(state, writes, None) }
    }

    /// The highest `local_seq` of each node in a batch, and the batch's notes.
    fn tops_of(&self, sequenced: &Sequenced) -> BTreeMap<String, u64> {
        let tops = sequenced.nodes.iter().filter_map(|node| {
            let top = self.log.tops.get(node).copied()?;
            Some((node.clone(), top))
        });
        let notes = sequenced.notes.iter().map(|note| (format!("{NOTE_PREFIX}{note}"), *note));
        tops.chain(notes).collect()
    }

    /// Brings the `nodes` table up to date.
    fn checkpoint(&mut self, last_seq: u64, writes: &mut Writes) -> Result<(), Problem> {
        for (node, local_seq) in core::mem::take(&mut self.since_checkpoint) {
            writes.add(PUT_NODE, vec![node.into(), integer(local_seq)]);
        }
        self.batches_since_checkpoint = 0;
        self.metadata.nodes_seq = last_seq;
        self.stage_metadata(writes)
    }

    /// A hint for a client whose cursor is past the end of the log.
    pub(super) fn past_end_hint(&self, after: u64) -> Option<String> {
        let last_seq = self.log.last_seq;
        (after > last_seq).then(|| {
            format!(
                "This lab's log ends at {last_seq}, so there are no events after {after} yet. If \
                 that cursor came from another lab, start with after=0."
            )
        })
    }

    /// The objects that are not known to be finished.
    pub(super) fn active_objects(&self) -> BTreeSet<String> {
        self.objects.difference(&self.metadata.finished).cloned().collect()
    }

    /// Reads a page of at most 64 batches. Returns a JSON array and its last sequence number.
    pub(super) fn events(
        &self,
        state: &State,
        after: u64,
        limit: u64,
        bytes: usize,
    ) -> Result<(String, u64), Problem> {
        let first_wanted = integer(after.saturating_add(1));
        let batches: Vec<BatchRow> = select(state, SELECT_BATCHES, vec![first_wanted])?;
        paginate(batches.iter().map(BatchRow::as_tuple), after, limit, bytes)
    }

    /// Like [`Self::events`], but reads as many batches as it takes to fill the page. A batch often
    /// holds a single event.
    pub(super) fn full_page(
        &self,
        state: &State,
        after: u64,
        limit: u64,
        bytes: usize,
    ) -> Result<(String, u64), Problem> {
        let mut batches: Vec<BatchRow> = Vec::new();
        let (mut read_seq, mut n_bytes) = (after, 0);
        while read_seq - after < limit && n_bytes < bytes {
            let next: Vec<BatchRow> = select(state, SELECT_BATCHES, vec![integer(read_seq + 1)])?;
            let Some(last) = next.last() else { break };
            read_seq = last.last_seq;
            n_bytes += next.iter().map(|row| row.events.len()).sum::<usize>();
            batches.extend(next);
        }
        paginate(batches.iter().map(BatchRow::as_tuple), after, limit, bytes)
    }

    fn stage_metadata(&mut self, writes: &mut Writes) -> Result<(), Problem> {
        writes.add(PUT_METADATA, vec![serde_json::to_string(&self.metadata)?.into()]);
        self.requests_written = self.metadata.used.requests;
        (self.unsaved_viewer_requests, self.has_unsaved_limit) = (0, false);
        self.active_written_ms = self.metadata.active_at_ms;
        Ok(())
    }

    fn commit(
        &mut self,
        state: &State,
        writes: Writes,
        alarm_at_ms: Option<u64>,
    ) -> Result<(), Problem> {
        let alarm = alarm_at_ms.map_or(AlarmUpdate::Keep, AlarmUpdate::At);
        self.metadata.used.rows_written += writes.commit(state, alarm)?;
        Ok(())
    }
}

/// Restores one entry of `nodes` or `tops` into the sequencer.
fn restore_entry(log: &mut Log, node: String, local_seq: u64) {
    if node.starts_with(NOTE_PREFIX) {
        log.notes.insert(local_seq);
    } else {
        log.tops.insert(node, local_seq);
    }
}
