//! An object's in-memory state, and its persistence in one SQLite row.
//!
//! Invariant: `tables`, `alarm` and `host_written` mirror the last write. A turn therefore writes
//! one row, or none if nothing changed. The write is synchronous, so the runtime commits the turn
//! atomically. If it fails, the caller aborts the object, so no response reveals state that was not
//! persisted.

use protocol::api::{Table, Tables};
use protocol::host::{Host, HostRecord, Turn};
use protocol::ids::NodeId;
use protocol::machine::{Machine, Tabled};
use protocol::object::ObjectType;
use protocol::rules::Rules;
use protocol::trace::{CrashPoint, DeltaEncoder, TraceEvent};
use serde::Deserialize;
use worker::{SqlStorageValue, State};

use crate::object::unsent_events::UnsentEvents;
use crate::problem::Problem;
use crate::rpc::lab::Registration;
use crate::rpc::report::{LabStatus, ObjectReport, RawEvent};
use crate::runtime::clock::now_ms;
use crate::storage::sql::{AlarmUpdate, Writes, has_table, integer, select};
use crate::storage::usage::{Usage, is_report_due};
use crate::storage::{migrate, record_json};

const CREATE_HOST: &str = "CREATE TABLE IF NOT EXISTS host (id INTEGER PRIMARY KEY, \
     lab TEXT NOT NULL, node TEXT NOT NULL, record TEXT NOT NULL, schema INTEGER, events TEXT, \
     tables TEXT, host TEXT, fingerprints TEXT, lab_status TEXT, held_at_ms INTEGER) STRICT";
const INSERT_HOST: &str = "INSERT INTO host (id, record, events, tables, host, fingerprints, \
    held_at_ms, lab, node, schema) VALUES (0, '', ?, ?, ?, ?, ?, ?, ?, ?)";
const UPDATE_HOST: &str = "UPDATE host SET record = '', events = ?, tables = ?, host = ?, \
    fingerprints = ?, held_at_ms = ? WHERE id = 0";
const PUT_LAB_STATUS: &str = "UPDATE host SET lab_status = ?";
/// Selects `*` because older schemas lack some of the columns.
const SELECT_HOST: &str = "SELECT * FROM host";
const TOUCH: &str = "SELECT id FROM host";

/// Holds the outcomes of idempotency keys that were evicted from the record. Created on demand.
const KNOWN_IDS: &str = "known_ids";
const CREATE_KNOWN_IDS: &str = "CREATE TABLE IF NOT EXISTS known_ids \
     (key TEXT PRIMARY KEY, entry TEXT NOT NULL) STRICT, WITHOUT ROWID";
const PUT_KNOWN_ID: &str = "INSERT INTO known_ids (key, entry) VALUES (?, ?) \
     ON CONFLICT (key) DO UPDATE SET entry = excluded.entry";
const SELECT_KNOWN_ID: &str = "SELECT entry FROM known_ids WHERE key = ?";
const DROP_KNOWN_IDS: &str = "DROP TABLE IF EXISTS known_ids";

/// A row of the `host` table.
#[derive(Deserialize)]
struct HostRow {
    lab: String,
    node: NodeId,
    /// The host's record before schema 5. Empty since then.
    record: String,
    #[serde(default)]
    schema: Option<u64>,
    /// Events that the lab has not acknowledged.
    #[serde(default)]
    events: Option<String>,
    /// The state machine's record.
    #[serde(default)]
    tables: Option<String>,
    /// The host's record.
    #[serde(default)]
    host: Option<String>,
    /// See [`Machine::fingerprints`].
    #[serde(default)]
    fingerprints: Option<String>,
    /// The acknowledgment that last changed the lab's limits.
    #[serde(default)]
    lab_status: Option<String>,
    /// See [`Host::held_at_ms`].
    #[serde(default)]
    held_at_ms: Option<u64>,
}

/// An upper bound on the number of events that exist only in memory.
const BUFFERED_EVENTS_MAX: u64 = 1_000;

/// An alarm that is this far overdue is treated as lost. The runtime drops an alarm after several
/// consecutive failures.
const ALARM_LOST_MS: u64 = 5_000;

/// The latest valid alarm time, in Unix milliseconds.
const ALARM_MAX_MS: u64 = 8_640_000_000_000_000;

/// The cached value of the runtime's alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Alarm {
    /// Not read (see [`StoredObject::cache_alarm`]) or set since the object started.
    Unknown,
    /// The alarm's time, or `None` if there is no alarm.
    Set(Option<u64>),
}

/// The state of an object that exists.
pub(super) struct StoredObject<M: Machine> {
    pub(super) lab: String,
    pub(super) host: Host<M>,
    pub(super) unsent: UnsentEvents,
    /// Usage since the last report.
    pub(super) used: Usage,
    /// The requests that this instance has reported.
    n_reported: u64,
    /// A client has used the object since the last report.
    pub(super) is_in_use: bool,
    /// When the lab last acknowledged a report.
    pub(super) last_ack_ms: u64,
    /// When client activity was last reported.
    pub(super) activity_reported_ms: u64,
    /// How often the lab has woken the object.
    pub(super) n_wakes: u64,
    /// The lab's last acknowledgment.
    pub(super) lab_status: LabStatus,
    /// When to retry a failed report.
    pub(super) retry_at_ms: Option<u64>,
    /// The number of consecutive failed reports.
    pub(super) n_failures: u32,
    /// The state machine's record as JSON, as of the last turn staged for writing.
    tables: String,
    /// The fingerprints that belong to `tables`, as JSON.
    fingerprints: Option<String>,
    has_new_tables: bool,
    /// The host's record as stored, apart from its counters.
    host_written: HostRecord<M::Rules>,
    /// The held time as stored.
    held_written_ms: Option<u64>,
    alarm: Alarm,
    /// Nothing is stored yet, so the first write must create the table.
    is_new: bool,
    /// Some turns exist only in memory. See [`StoredObject::buffer_turn`].
    has_buffered_turns: bool,
    buffered_events: Vec<TraceEvent>,
    /// Encodes records in events as deltas. It starts empty after a restart, because earlier events
    /// may have been lost.
    deltas: DeltaEncoder,
    /// `unsent` holds events of this object that are not persisted yet.
    has_new_events: bool,
    /// Whether the `known_ids` table exists. `None` until first checked.
    has_known: Option<bool>,
    /// Consecutive alarms that changed nothing although a deadline was overdue.
    n_idle_alarms: u32,
}

impl<M: ObjectType> StoredObject<M> {
    /// Loads the object from storage. Returns `None` if it does not exist.
    pub(super) fn restore(state: &State) -> Result<Option<Self>, Problem> {
        if !has_table(state, "host")? {
            return Ok(None);
        }
        let hosts: Vec<HostRow> = select(state, SELECT_HOST, Vec::new())?;
        let Some(HostRow {
            lab,
            node,
            record,
            schema,
            events,
            tables,
            host,
            fingerprints,
            lab_status,
            held_at_ms,
        }) = hosts.into_iter().next()
        else {
            return Ok(None);
        };
        migrate::reject_newer(schema.unwrap_or(1), migrate::SCHEMA)?;
        if schema != Some(migrate::SCHEMA) {
            migrate::migrate_object(state)?;
        }
        let mut record: HostRecord<M::Rules> = serde_json::from_str(&host.unwrap_or(record))?;
        let unsent = if record.tracing {
            UnsentEvents::restore(state, events.as_deref())?
        } else {
            UnsentEvents::default()
        };
        // Buffered events may have reached the lab without being persisted. Skip their numbers.
        record.local_seq += BUFFERED_EVENTS_MAX;
        if let Some((lamport, local_seq)) = unsent.last_clock(&node.to_string())? {
            record.lamport = record.lamport.max(lamport);
            record.local_seq = record.local_seq.max(local_seq);
        }
        let rows = record_json::restore(state, M::Record::SCHEMA, tables.as_deref())?;
        let host = Host::restore(node, record, M::Record::from_rows(&rows))
            .with_held_time(held_at_ms)
            .with_fingerprints(serde_json::from_str(fingerprints.as_deref().unwrap_or("{}"))?);
        let tables = record_json::write(M::Record::SCHEMA, &rows);
        let lab_status = serde_json::from_str(lab_status.as_deref().unwrap_or("{}"))?;
        Ok(Some(Self { lab_status, fingerprints, ..Self::new(lab, host, unsent, tables) }))
    }

    /// Records the lab's acknowledgment. A limit is persisted, so that eviction does not lift it.
    pub(super) fn set_lab_status(
        &mut self,
        state: &State,
        status: LabStatus,
    ) -> Result<(), Problem> {
        let before = core::mem::replace(&mut self.lab_status, status);
        if (before.is_full, before.busy_until_ms) == (status.is_full, status.busy_until_ms)
            || self.is_new
        {
            return Ok(());
        }
        let mut writes = Writes::default();
        writes.add(PUT_LAB_STATUS, vec![serde_json::to_string(&status)?.into()]);
        self.commit(state, writes, AlarmUpdate::Keep)
    }

    /// Fails if the lab's log is full or the lab is rate limited.
    pub(super) fn check_lab_limits(&self) -> Result<(), Problem> {
        if self.lab_status.is_full { Err(Problem::log_full()) } else { self.check_rate_limit() }
    }

    pub(super) fn check_rate_limit(&self) -> Result<(), Problem> {
        match self.lab_status.busy_until_ms.filter(|until_ms| now_ms() < *until_ms) {
            Some(until_ms) => Err(Problem::RateLimited { until_ms }),
            None => Ok(()),
        }
    }

    /// The prefix that identifies this object's data in D1 and R2.
    pub(super) fn owner(&self) -> String {
        format!("{}/{}", self.lab, self.host.node())
    }

    /// Creates a registered object in memory. Its first turn persists it.
    pub(super) fn create(lab: &str, node: &NodeId, registration: &Registration) -> Self {
        let mut record = HostRecord::new(M::Rules::of(registration.preset), registration.tracing);
        record.delivery = registration.delivery;
        let host = Host::restore(node.clone(), record, None);
        let mut stored =
            Self::new(lab.to_owned(), host, UnsentEvents::default(), record_json::write(&[], &[]));
        stored.is_new = true;
        stored
    }

    fn new(lab: String, host: Host<M>, unsent: UnsentEvents, tables: String) -> Self {
        Self {
            lab,
            host_written: host.record().clone(),
            held_written_ms: host.held_at_ms(),
            host,
            unsent,
            used: Usage::default(),
            n_reported: 0,
            is_in_use: false,
            last_ack_ms: 0,
            activity_reported_ms: 0,
            n_wakes: 0,
            lab_status: LabStatus::default(),
            retry_at_ms: None,
            n_failures: 0,
            tables,
            fingerprints: None,
            has_new_tables: false,
            alarm: Alarm::Unknown,
            is_new: false,
            has_buffered_turns: false,
            buffered_events: Vec::new(),
            deltas: DeltaEncoder::default(),
            has_new_events: false,
            has_known: None,
            n_idle_alarms: 0,
        }
    }

    /// Persists a turn, and returns the ordinal of the last event batch. The client's
    /// `sender_events` go before the object's, to keep the log in causal order.
    ///
    /// For a turn that crashes before persisting, this writes the crash but not the record.
    /// [`StoredObject::write_uncommitted`] then issues the write that gets lost.
    pub(super) fn write(
        &mut self,
        state: &State,
        turn: &Turn<M>,
        sender_events: &[TraceEvent],
    ) -> Result<u64, Problem> {
        self.write_turn(state, turn, sender_events, 0)
    }

    fn write_turn(
        &mut self,
        state: &State,
        turn: &Turn<M>,
        sender_events: &[TraceEvent],
        alarm_not_before_ms: u64,
    ) -> Result<u64, Problem> {
        let is_lost = turn.crash == Some(CrashPoint::BeforePersist);
        let mut writes = Writes::default();
        self.add_events(sender_events, &turn.events)?;
        if !is_lost {
            self.stage_record(turn.record.as_ref());
        }
        if turn.host_changed || self.is_new || self.has_new_events || self.has_new_tables {
            self.stage_row(&mut writes)?;
        }
        if !is_lost {
            self.stage_known_ids(turn, &mut writes);
        }
        // The lost step must not move the alarm either.
        let alarm = if is_lost { AlarmUpdate::Keep } else { self.next_alarm(alarm_not_before_ms) };
        self.commit(state, writes, alarm)?;
        Ok(self.unsent.last_ordinal())
    }

    /// Queues events for the lab: buffered events first, then the sender's, then the turn's.
    fn add_events(&mut self, senders: &[TraceEvent], own: &[TraceEvent]) -> Result<(), Problem> {
        if !self.host.record().tracing {
            return Ok(());
        }
        let buffered = core::mem::take(&mut self.buffered_events);
        for (events, is_own) in [(buffered.as_slice(), true), (senders, false), (own, true)] {
            if events.is_empty() {
                continue;
            }
            if is_own {
                let encoded: Vec<_> = events.iter().map(|event| self.deltas.write(event)).collect();
                self.unsent.write(&encoded)?;
                self.has_new_events = true;
            } else {
                self.unsent.write(events)?;
            }
        }
        Ok(())
    }

    /// All events that the lab has not acknowledged, including buffered ones.
    pub(super) fn unreported_events(&mut self) -> Result<Vec<RawEvent>, Problem> {
        self.add_events(&[], &[])?;
        Ok(self.unsent.all())
    }

    /// Builds a report for the caller to forward to the lab. It omits the batch `received_batch`,
    /// which the caller sent. It is empty if the object must report directly.
    pub(super) fn piggyback_report(&mut self, received_batch: Option<u64>) -> ObjectReport {
        let events = self.unsent.to_piggyback(received_batch);
        if events.is_none() {
            return ObjectReport::default();
        }
        let (usage, is_in_use) = self.take_usage();
        ObjectReport { events, usage, is_in_use, ..ObjectReport::default() }
    }

    /// Whether the request count needs a report, even without events.
    pub(super) fn is_usage_due(&self) -> bool {
        is_report_due(self.used.requests, self.n_reported)
    }

    /// Takes the unreported usage and activity flag, and resets both.
    pub(super) fn take_usage(&mut self) -> (Usage, bool) {
        self.n_reported += self.used.requests;
        (core::mem::take(&mut self.used), core::mem::take(&mut self.is_in_use))
    }

    /// Merges another object's piggybacked report into this object's next report.
    pub(super) fn merge_report(&mut self, report: ObjectReport) -> Result<(), Problem> {
        self.used += report.usage;
        self.is_in_use |= report.is_in_use;
        self.queue_foreign_events(report.events).map(drop)
    }

    /// Issues the writes of a step that a crash will lose. The caller must abort the object in the
    /// same event loop turn, before they become durable.
    pub(super) fn write_uncommitted(
        &mut self,
        state: &State,
        turn: &Turn<M>,
    ) -> Result<(), Problem> {
        let mut writes = Writes::default();
        self.stage_record(turn.record.as_ref());
        self.stage_row(&mut writes)?;
        self.stage_known_ids(turn, &mut writes);
        let alarm = self.next_alarm(0);
        self.commit(state, writes, alarm)
    }

    /// Queues other objects' events, and returns their batch ordinal if any were new.
    pub(super) fn queue_foreign_events(
        &mut self,
        events: Option<Vec<RawEvent>>,
    ) -> Result<Option<u64>, Problem> {
        match events {
            Some(events) if self.host.record().tracing => self.unsent.add(events),
            _ => Ok(None),
        }
    }

    fn stage_known_ids(&mut self, turn: &Turn<M>, writes: &mut Writes) {
        if turn.loses_storage {
            writes.add(DROP_KNOWN_IDS, Vec::new());
            self.has_known = Some(false);
        }
        if !turn.archived.is_empty() {
            writes.add(CREATE_KNOWN_IDS, Vec::new());
            self.has_known = Some(true);
        }
        for (key, entry) in &turn.archived {
            writes.add(PUT_KNOWN_ID, vec![key.as_str().into(), entry.as_str().into()]);
        }
    }

    /// Loads an evicted idempotency key's outcome into the state machine, ahead of the input that
    /// needs it.
    pub(super) fn load_known_id(
        &mut self,
        state: &State,
        key: Option<String>,
    ) -> Result<(), Problem> {
        if let Some(entry) = self.read_known_id(state, key)? {
            self.host.load_archived(&entry);
        }
        Ok(())
    }

    /// Reads an evicted idempotency key's outcome.
    pub(super) fn read_known_id(
        &mut self,
        state: &State,
        key: Option<String>,
    ) -> Result<Option<String>, Problem> {
        #[derive(Deserialize)]
        struct Known {
            entry: String,
        }
        let Some(key) = key else { return Ok(None) };
        let has_known = match self.has_known {
            Some(has_known) => has_known,
            None => *self.has_known.insert(has_table(state, KNOWN_IDS)?),
        };
        if !has_known {
            return Ok(None);
        }
        let mut found: Vec<Known> = select(state, SELECT_KNOWN_ID, vec![key.into()])?;
        Ok(found.pop().map(|known| known.entry))
    }

    /// Persists an alarm's turn and sets the next alarm. Backs off if the alarm had no effect,
    /// because a deadline that can never be met would otherwise fire in a tight loop.
    pub(super) fn write_alarm_turn(
        &mut self,
        state: &State,
        turn: &mut Turn<M>,
        now_ms: u64,
    ) -> Result<u64, Problem> {
        self.alarm = Alarm::Set(None);
        self.retry_at_ms = self.retry_at_ms.filter(|at_ms| *at_ms > now_ms);
        let is_overdue = self.host.alarm_at_ms().is_some_and(|at_ms| at_ms <= now_ms);
        if !is_overdue || turn.record.is_some() {
            self.n_idle_alarms = 0;
            if self.host.only_inquires(now_ms, turn) {
                // Save a write by persisting the inquiry together with its result.
                self.buffer_turn(core::mem::take(&mut turn.events));
                self.write_alarm(state)?;
                return Ok(self.unsent.last_ordinal());
            }
            return self.write_turn(state, turn, &[], 0);
        }
        let backoff_ms = (5 << (2 * self.n_idle_alarms).min(14)).min(60_000);
        self.n_idle_alarms += 1;
        self.write_turn(state, turn, &[], now_ms + backoff_ms)
    }

    /// Postpones a turn's write until the next one. This is safe because the turn's trigger, an
    /// outbox message or an alarm, is still persisted and repeats after a crash.
    pub(super) fn buffer_turn(&mut self, events: Vec<TraceEvent>) {
        self.has_buffered_turns = true;
        self.buffered_events.extend(events);
    }

    /// Persists buffered turns and removals from the outbox.
    pub(super) fn flush(&mut self, state: &State) -> Result<(), Problem> {
        let mut writes = Writes::default();
        self.add_events(&[], &[])?;
        self.stage_record(None);
        self.stage_row(&mut writes)?;
        if writes.is_empty() { Ok(()) } else { self.commit(state, writes, AlarmUpdate::Keep) }
    }

    /// Caches the alarm time read at startup. Setting the same time again would cost a row write.
    pub(super) fn cache_alarm(&mut self, at_ms: Option<u64>) {
        if self.alarm == Alarm::Unknown {
            self.alarm = Alarm::Set(at_ms);
        }
    }

    /// Updates only the alarm, if it needs to change.
    pub(super) fn write_alarm(&mut self, state: &State) -> Result<(), Problem> {
        let alarm = self.next_alarm(0);
        if alarm == AlarmUpdate::Keep {
            return Ok(());
        }
        self.commit(state, Writes::default(), alarm)
    }

    /// Cancels the alarm of a dormant lab's object. The next turn or wake call sets it again.
    pub(super) fn cancel_alarm(&mut self, state: &State) -> Result<(), Problem> {
        if self.alarm == Alarm::Set(None) {
            return Ok(());
        }
        self.alarm = Alarm::Set(None);
        self.commit(state, Writes::default(), AlarmUpdate::Delete)
    }

    /// The state machine's tables, read back from storage.
    pub(super) fn read_tables(&self, state: &State) -> Result<Tables, Problem> {
        let stored: Vec<HostRow> = select(state, SELECT_HOST, Vec::new())?;
        let schema = M::Record::SCHEMA;
        let tables = stored.first().and_then(|row| row.tables.as_deref());
        let rows = record_json::restore(state, schema, tables)?;
        let tables = schema.iter().zip(rows).map(|(table, rows)| {
            let columns = table.columns.iter().map(|(name, _)| (*name).to_owned()).collect();
            let rows = rows.iter().map(|row| row.iter().map(record_json::value).collect());
            Table { name: table.name.to_owned(), columns, rows: rows.collect() }
        });
        Ok(Tables { tables: tables.collect() })
    }

    /// Reads one row, so that the runtime detects a stale instance even if it writes nothing.
    pub(super) fn touch(&self, state: &State) -> Result<(), Problem> {
        // An unread cursor would make `DROP TABLE` fail until it is garbage collected.
        state.storage().sql().exec(TOUCH, None)?.raw().for_each(drop);
        Ok(())
    }

    /// Stages the object's row, unless only the host's counters changed. A counter value that was
    /// never exposed can safely be reused.
    fn stage_row(&mut self, writes: &mut Writes) -> Result<(), Problem> {
        if !self.host_written.memory.is_null() {
            // A stored snapshot of volatile state must not become stale.
            self.host.save_memory();
        }
        let HostRecord { lamport, local_seq, .. } = self.host_written;
        let record = self.host.record();
        let n_messages =
            if record.tracing { record.n_messages } else { self.host_written.n_messages };
        let is_dirty =
            core::mem::take(&mut self.has_new_events) | core::mem::take(&mut self.has_new_tables);
        let is_written = !is_dirty
            && !self.is_new
            && self.host.held_at_ms() == self.held_written_ms
            && (HostRecord { lamport, local_seq, n_messages, ..record.clone() })
                == self.host_written;
        if is_written {
            return Ok(());
        }
        let events = record.tracing.then(|| self.unsent.to_text());
        let mut values = vec![
            events.map_or(SqlStorageValue::Null, SqlStorageValue::String),
            self.tables.as_str().into(),
            serde_json::to_string(record)?.into(),
            self.fingerprints.clone().map_or(SqlStorageValue::Null, SqlStorageValue::String),
            self.host.held_at_ms().map_or(SqlStorageValue::Null, integer),
        ];
        if core::mem::take(&mut self.is_new) {
            let node = self.host.node().to_string();
            values.extend([self.lab.as_str().into(), node.into(), integer(migrate::SCHEMA)]);
            writes.add(CREATE_HOST, Vec::new());
            writes.add(INSERT_HOST, values);
        } else {
            writes.add(UPDATE_HOST, values);
        }
        if core::mem::take(&mut self.unsent.has_trace_rows) {
            writes.add(migrate::DELETE_TRACE_ROWS, Vec::new());
        }
        self.host_written = record.clone();
        self.held_written_ms = self.host.held_at_ms();
        Ok(())
    }

    /// Serializes the record if this turn or a buffered one changed it.
    fn stage_record(&mut self, changed: Option<&M::Record>) {
        let buffered =
            core::mem::take(&mut self.has_buffered_turns).then(|| self.host.machine().record());
        let Some(record) = changed.or(buffered) else { return };
        let tables = record_json::write(M::Record::SCHEMA, &record.to_rows());
        if tables != self.tables {
            self.tables = tables;
            let fingerprints = self.host.machine().fingerprints();
            self.fingerprints =
                fingerprints.map(|all| serde_json::to_string(all).expect("a map of strings"));
            self.has_new_tables = true;
        }
    }

    /// Decides how to update the alarm. An early alarm is harmless and reschedules itself, so the
    /// alarm moves only if it would fire too late. Lease renewals therefore cost no alarm writes. A
    /// lost alarm is set again, and only a finished object deletes its alarm.
    fn next_alarm(&mut self, not_before_ms: u64) -> AlarmUpdate {
        let deadlines = [self.host.alarm_at_ms(), self.retry_at_ms];
        let Some(wanted_ms) = deadlines.into_iter().flatten().min() else {
            if self.alarm == Alarm::Set(None) || !self.host.machine().is_over() {
                return AlarmUpdate::Keep;
            }
            self.alarm = Alarm::Set(None);
            return AlarmUpdate::Delete;
        };
        let now_ms = now_ms();
        let wanted_ms = wanted_ms.max(not_before_ms).clamp(1, ALARM_MAX_MS);
        let wanted_ms = match self.alarm {
            Alarm::Set(Some(set_ms)) if set_ms + ALARM_LOST_MS < now_ms => wanted_ms.max(now_ms),
            Alarm::Set(Some(set_ms)) if set_ms <= wanted_ms => return AlarmUpdate::Keep,
            _ => wanted_ms,
        };
        self.alarm = Alarm::Set(Some(wanted_ms));
        AlarmUpdate::At(wanted_ms)
    }

    fn commit(&mut self, state: &State, writes: Writes, alarm: AlarmUpdate) -> Result<(), Problem> {
        if writes.is_empty() && alarm == AlarmUpdate::Keep {
            return self.touch(state);
        }
        self.used.rows_written += writes.commit(state, alarm)?;
        Ok(())
    }
}
