//! An object in memory, beside what it has on disk.
//!
//! Invariant: `tables`, `alarm` and `host_written` are what was last written, so that a
//! turn writes one row, or none if it changed nothing, in one synchronous call: the runtime
//! commits all of a turn or nothing of it. When a write fails the object is ended, so
//! that nobody is ever told what the disk does not know.

use protocol::host::{Host, HostRecord, Turn};
use protocol::ids::NodeId;
use protocol::machine::Machine;
use protocol::object::Addressed;
use protocol::rules::Rules;
use protocol::table::Tabled;
use protocol::trace::{CrashPoint, Told, TraceEvent};
use serde::Deserialize;
use serde_json::{Value, json};
use worker::{SqlStorageValue, State};

use crate::clock::now_ms;
use crate::lab::terms::{LOG_FULL, Registration};
use crate::migrate;
use crate::object_report::{LabAnswer, ObjectReport, WrittenEvent};
use crate::problem::Problem;
use crate::shell::record_json;
use crate::shell::unsent_events::{DELETE_OLD, UnsentEvents};
use crate::store::{NewAlarm, Writes, has_table, integer, select};
use crate::usage::Used;

const CREATE_HOST: &str = "CREATE TABLE IF NOT EXISTS host (id INTEGER PRIMARY KEY, \
     lab TEXT NOT NULL, node TEXT NOT NULL, record TEXT NOT NULL, schema INTEGER, events TEXT, \
     tables TEXT, host TEXT) STRICT";
const PUT_HOST: &str = "INSERT INTO host (id, lab, node, record, schema, events, tables, host) \
     VALUES (0, ?, ?, '', ?, ?, ?, ?) ON CONFLICT (id) DO UPDATE SET record = excluded.record, \
     events = excluded.events, tables = excluded.tables, host = excluded.host";
/// The first release had no column `schema`.
const SELECT_HOST: &str = "SELECT * FROM host";
const TOUCH: &str = "SELECT id FROM host";

/// What came of ids that have left the record. Few objects ever have one.
const KNOWN_IDS: &str = "known_ids";
const CREATE_KNOWN_IDS: &str = "CREATE TABLE IF NOT EXISTS known_ids \
     (key TEXT PRIMARY KEY, entry TEXT NOT NULL) STRICT, WITHOUT ROWID";
const PUT_KNOWN_ID: &str = "INSERT INTO known_ids (key, entry) VALUES (?, ?) \
     ON CONFLICT (key) DO UPDATE SET entry = excluded.entry";
const SELECT_KNOWN_ID: &str = "SELECT entry FROM known_ids WHERE key = ?";
const DROP_KNOWN_IDS: &str = "DROP TABLE IF EXISTS known_ids";

/// A row of the table `host`.
#[derive(Deserialize)]
struct HostRow {
    lab: String,
    node: NodeId,
    /// The host's own, until the fifth schema.
    record: String,
    #[serde(default)]
    schema: Option<u64>,
    /// Those that the lab has not acknowledged.
    #[serde(default)]
    events: Option<String>,
    /// The machine's record.
    #[serde(default)]
    tables: Option<String>,
    /// The host's own record.
    #[serde(default)]
    host: Option<String>,
}

/// More events than an object ever has in memory only.
const PUT_OFF_MAX: u64 = 1_000;

/// An alarm that has not rung so long after its time, in ms, will not: the runtime gives it up after a
/// few failures in a row.
const ALARM_LOST_MS: u64 = 5_000;

/// The latest time that an alarm can be set to, in ms.
const ALARM_MAX_MS: u64 = 8_640_000_000_000_000;

/// What is known about the runtime's alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Alarm {
    /// Nothing, until it is looked up (see [`StoredObject::find_alarm`]) or set.
    Unknown,
    /// It was set to this, or to nothing.
    Set(Option<u64>),
}

/// The object.
pub(crate) struct StoredObject<M: Machine> {
    pub(crate) lab: String,
    pub(crate) host: Host<M>,
    pub(crate) unsent: UnsentEvents,
    /// What the lab has yet to be told of: what was used, and that somebody outside has asked the
    /// object for something.
    pub(crate) used: Used,
    pub(crate) is_in_use: bool,
    /// When the lab was last heard from.
    pub(crate) lab_heard_ms: u64,
    /// When it was last told that somebody uses the object.
    pub(crate) use_told_ms: u64,
    /// How often the lab has woken the object.
    pub(crate) n_wakes: u64,
    /// What it said then.
    pub(crate) lab_answer: LabAnswer,
    /// When to try the lab again, if it could not be reached.
    pub(crate) retry_at_ms: Option<u64>,
    /// How often it could not be reached in a row.
    pub(crate) n_failures: u32,
    /// The machine's record as JSON, up to the last turn that is to be written.
    tables: String,
    has_new_tables: bool,
    /// The host's record as it is on disk, except for its counts.
    host_written: HostRecord<M::Rules>,
    alarm: Alarm,
    /// Nothing of it is on disk yet: the first write creates its tables.
    is_new: bool,
    /// Some turns are in memory only (see [`StoredObject::put_off`]), and so are these events of theirs.
    is_behind: bool,
    put_off_events: Vec<TraceEvent>,
    /// What the log has been told of the record. Nothing after a start: what was told before it may
    /// have been lost.
    told: Told,
    /// The outbox has events of the object's own that are not on disk.
    has_new_events: bool,
    /// Whether the table of what has left the record is there; nothing until somebody looks.
    has_known: Option<bool>,
    /// How often in a row the alarm rang with nothing to do and an overdue deadline.
    n_idle_rings: u32,
}

impl<M: Addressed> StoredObject<M> {
    /// The object as it was written; `None` when there is none.
    pub(crate) fn restore(state: &State) -> Result<Option<Self>, Problem> {
        if !has_table(state, "host")? {
            return Ok(None);
        }
        let hosts: Vec<HostRow> = select(state, SELECT_HOST, Vec::new())?;
        let Some(HostRow { lab, node, record, schema, events, tables, host }) =
            hosts.into_iter().next()
        else {
            return Ok(None);
        };
        if schema != Some(migrate::SCHEMA) {
            migrate::add_missing(state)?;
        }
        let mut record: HostRecord<M::Rules> = serde_json::from_str(&host.unwrap_or(record))?;
        let unsent = if record.tracing {
            UnsentEvents::restore(state, events.as_deref())?
        } else {
            UnsentEvents::default()
        };
        // What was put off may have been told, and is counted nowhere.
        record.local_seq += PUT_OFF_MAX;
        if let Some((lamport, local_seq)) = unsent.last_clock(&node.to_string())? {
            record.lamport = record.lamport.max(lamport);
            record.local_seq = record.local_seq.max(local_seq);
        }
        let rows = record_json::restore(state, M::Record::SCHEMA, tables.as_deref())?;
        let host = Host::restore(node, record, M::Record::from_rows(&rows));
        let tables = record_json::write(M::Record::SCHEMA, &rows);
        Ok(Some(Self::new(lab, host, unsent, tables)))
    }

    /// Refuses what the lab has no room or no time for.
    pub(crate) fn check_lab(&self) -> Result<(), Problem> {
        let LabAnswer { is_full, busy_until_ms, .. } = self.lab_answer;
        if is_full {
            return Err(Problem::Quota(LOG_FULL.to_owned()));
        }
        match busy_until_ms.filter(|until_ms| now_ms() < *until_ms) {
            Some(until_ms) => Err(Problem::Busy { until_ms }),
            None => Ok(()),
        }
    }

    /// The object's name in a store that many objects share.
    pub(crate) fn owner(&self) -> String {
        format!("{}/{}", self.lab, self.host.node())
    }

    /// A new object of a lab that has agreed to it. It comes to disk with its first turn.
    pub(crate) fn create(lab: &str, node: &NodeId, registration: &Registration) -> Self {
        let mut record = HostRecord::new(M::Rules::of(registration.preset), registration.tracing);
        record.delivery = registration.delivery;
        let host = Host::restore(node.clone(), record, None);
        let mut stored =
            Self::new(lab.to_owned(), host, UnsentEvents::default(), record_json::write(&[], &[]));
        // The lab has yet to hear from it, if only that it is there.
        stored.is_new = true;
        stored
    }

    fn new(lab: String, host: Host<M>, unsent: UnsentEvents, tables: String) -> Self {
        Self {
            lab,
            host_written: host.record().clone(),
            host,
            unsent,
            used: Used::default(),
            is_in_use: false,
            lab_heard_ms: 0,
            use_told_ms: 0,
            n_wakes: 0,
            lab_answer: LabAnswer::default(),
            retry_at_ms: None,
            n_failures: 0,
            tables,
            has_new_tables: false,
            alarm: Alarm::Unknown,
            is_new: false,
            is_behind: false,
            put_off_events: Vec::new(),
            told: Told::default(),
            has_new_events: false,
            has_known: None,
            n_idle_rings: 0,
        }
    }

    /// Makes a turn durable. `sender_events` are the client's own, put in front of the
    /// object's so that the log has causes before effects. The answer is the outbox batch
    /// to wait for.
    ///
    /// A turn that crashes before it persists is written without its record here: that
    /// it crashed has to survive. [`StoredObject::write_and_lose`] does the rest.
    pub(crate) fn write(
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
            self.take_record(turn.record.as_ref());
        }
        if turn.host_changed || self.is_new || self.has_new_events || self.has_new_tables {
            self.write_row(&mut writes)?;
        }
        if !is_lost {
            self.keep_ids(turn, &mut writes);
        }
        // The lost step must not move the alarm either.
        let alarm = if is_lost { NewAlarm::Same } else { self.next_alarm(alarm_not_before_ms) };
        self.commit(state, writes, alarm)?;
        Ok(self.unsent.last_ordinal())
    }

    /// Takes a turn's events, and before them what has been put off.
    fn add_events(&mut self, senders: &[TraceEvent], own: &[TraceEvent]) -> Result<(), Problem> {
        if !self.host.record().tracing {
            return Ok(());
        }
        let put_off = core::mem::take(&mut self.put_off_events);
        for (events, is_own) in [(put_off.as_slice(), true), (senders, false), (own, true)] {
            if events.is_empty() {
                continue;
            }
            if is_own {
                let told: Vec<_> = events.iter().map(|event| self.told.write(event)).collect();
                self.unsent.write(&told)?;
                self.has_new_events = true;
            } else {
                self.unsent.write(events)?;
            }
        }
        Ok(())
    }

    /// All that the lab may not know yet, what has been put off as well.
    pub(crate) fn events_so_far(&mut self) -> Result<Vec<WrittenEvent>, Problem> {
        self.add_events(&[], &[])?;
        Ok(self.unsent.all())
    }

    /// The object's events and what it has cost, for a caller who tells the lab of both. The caller
    /// knows what it has sent itself: the batch of this number.
    pub(crate) fn leave(&mut self, came_with: Option<u64>) -> ObjectReport {
        let events = self.unsent.to_leave(came_with);
        if events.is_none() {
            return ObjectReport::default();
        }
        let (usage, is_in_use) = self.take_used();
        ObjectReport { events, usage, is_in_use, ..ObjectReport::default() }
    }

    /// What the lab is told now.
    pub(crate) fn take_used(&mut self) -> (Used, bool) {
        (core::mem::take(&mut self.used), core::mem::take(&mut self.is_in_use))
    }

    /// Takes what another object has left.
    pub(crate) fn take_left(&mut self, told: ObjectReport) -> Result<(), Problem> {
        self.used += told.usage;
        self.is_in_use |= told.is_in_use;
        self.take_others(told.events).map(drop)
    }

    /// Issues the writes of a step that is to be lost. The caller ends the object in the
    /// same turn, before they are durable.
    pub(crate) fn write_and_lose(&mut self, state: &State, turn: &Turn<M>) -> Result<(), Problem> {
        let mut writes = Writes::default();
        self.take_record(turn.record.as_ref());
        self.write_row(&mut writes)?;
        self.keep_ids(turn, &mut writes);
        let alarm = self.next_alarm(0);
        self.commit(state, writes, alarm)
    }

    /// Takes events of other objects, to tell the lab of them before those that follow; the number
    /// of their batch.
    pub(crate) fn take_others(
        &mut self,
        events: Option<Vec<WrittenEvent>>,
    ) -> Result<Option<u64>, Problem> {
        match events {
            Some(events) if self.host.record().tracing => self.unsent.add(events),
            _ => Ok(None),
        }
    }

    fn keep_ids(&mut self, turn: &Turn<M>, writes: &mut Writes) {
        if turn.loses_storage {
            writes.add(DROP_KNOWN_IDS, Vec::new());
            self.has_known = Some(false);
        }
        if !turn.kept.is_empty() {
            writes.add(CREATE_KNOWN_IDS, Vec::new());
            self.has_known = Some(true);
        }
        for (key, entry) in &turn.kept {
            writes.add(PUT_KNOWN_ID, vec![key.as_str().into(), entry.as_str().into()]);
        }
    }

    /// Gives the machine what is known of the id that its next input is about, if that has left the
    /// record.
    pub(crate) fn fetch_known(
        &mut self,
        state: &State,
        key: Option<String>,
    ) -> Result<(), Problem> {
        #[derive(Deserialize)]
        struct Known {
            entry: String,
        }
        let Some(key) = key else { return Ok(()) };
        let has_known = match self.has_known {
            Some(has_known) => has_known,
            None => *self.has_known.insert(has_table(state, KNOWN_IDS)?),
        };
        if has_known {
            let found: Vec<Known> = select(state, SELECT_KNOWN_ID, vec![key.into()])?;
            found.iter().for_each(|known| self.host.fetch(&known.entry));
        }
        Ok(())
    }

    /// After the alarm rang: sets the next one, never at once again when ringing had no
    /// effect, or a deadline that nothing can meet would ring for ever.
    pub(crate) fn write_after_ring(
        &mut self,
        state: &State,
        turn: &mut Turn<M>,
        now_ms: u64,
    ) -> Result<u64, Problem> {
        self.alarm = Alarm::Set(None);
        self.retry_at_ms = self.retry_at_ms.filter(|at_ms| *at_ms > now_ms);
        let is_overdue = self.host.alarm_at_ms().is_some_and(|at_ms| at_ms <= now_ms);
        if !is_overdue || turn.record.is_some() {
            self.n_idle_rings = 0;
            if self.host.only_inquires(now_ms, turn) {
                // One write for the question and its answer, or that there is none.
                self.put_off(core::mem::take(&mut turn.events));
                self.write_alarm(state)?;
                return Ok(self.unsent.last_ordinal());
            }
            return self.write_turn(state, turn, &[], 0);
        }
        let pause_ms = (5 << (2 * self.n_idle_rings).min(14)).min(60_000);
        self.n_idle_rings += 1;
        self.write_turn(state, turn, &[], now_ms + pause_ms)
    }

    /// Leaves a turn with these events to the next write. What led to it is on disk until then, a
    /// message in the outbox or an alarm: after a crash it comes again.
    pub(crate) fn put_off(&mut self, events: Vec<TraceEvent>) {
        self.is_behind = true;
        self.put_off_events.extend(events);
    }

    /// Writes down what has been put off and what has left the outbox.
    pub(crate) fn catch_up(&mut self, state: &State) -> Result<(), Problem> {
        let mut writes = Writes::default();
        self.add_events(&[], &[])?;
        self.take_record(None);
        self.write_row(&mut writes)?;
        if writes.is_empty() { Ok(()) } else { self.commit(state, writes, NewAlarm::Same) }
    }

    /// After a start: what the alarm was last set to. To set it again to the same costs a row.
    pub(crate) fn find_alarm(&mut self, at_ms: Option<u64>) {
        if self.alarm == Alarm::Unknown {
            self.alarm = Alarm::Set(at_ms);
        }
    }

    /// Sets the alarm alone, for a retry.
    pub(crate) fn write_alarm(&mut self, state: &State) -> Result<(), Problem> {
        let alarm = self.next_alarm(0);
        if alarm == NewAlarm::Same {
            return Ok(());
        }
        self.commit(state, Writes::default(), alarm)
    }

    /// Nobody is there: the object rings no more until its next turn, or until it is woken.
    pub(crate) fn take_alarm_back(&mut self, state: &State) -> Result<(), Problem> {
        if self.alarm == Alarm::Set(None) {
            return Ok(());
        }
        self.alarm = Alarm::Set(None);
        self.commit(state, Writes::default(), NewAlarm::Gone)
    }

    /// The machine's record as it is on disk.
    pub(crate) fn tables_json(&self, state: &State) -> Result<Value, Problem> {
        let stored: Vec<HostRow> = select(state, SELECT_HOST, Vec::new())?;
        let schema = M::Record::SCHEMA;
        let tables = stored.first().and_then(|row| row.tables.as_deref());
        let rows = record_json::restore(state, schema, tables)?;
        let tables = schema.iter().zip(rows).map(|(table, rows)| {
            let columns: Vec<_> = table.columns.iter().map(|(name, _)| name).collect();
            let rows = rows.iter().map(|row| row.iter().map(record_json::value).collect());
            let rows: Vec<Vec<Value>> = rows.collect();
            json!({ "name": table.name, "columns": columns, "rows": rows })
        });
        Ok(json!({ "tables": tables.collect::<Vec<_>>() }))
    }

    /// Reads one row, so that an instance that is no longer the current one is found out
    /// even when it has nothing to write.
    pub(crate) fn touch(&self, state: &State) -> Result<(), Problem> {
        state.storage().sql().exec(TOUCH, None)?;
        Ok(())
    }

    /// Writes the object's row, unless only the host's counts went on: a count that nobody has seen
    /// may be used again.
    fn write_row(&mut self, writes: &mut Writes) -> Result<(), Problem> {
        if !self.host_written.memory.is_null() {
            // What is on disk of it must not fall behind what is done.
            self.host.remember();
        }
        let HostRecord { lamport, local_seq, .. } = self.host_written;
        let record = self.host.record();
        let n_messages =
            if record.tracing { record.n_messages } else { self.host_written.n_messages };
        let has_news =
            core::mem::take(&mut self.has_new_events) | core::mem::take(&mut self.has_new_tables);
        let is_written = !has_news
            && !self.is_new
            && (HostRecord { lamport, local_seq, n_messages, ..record.clone() })
                == self.host_written;
        if is_written {
            return Ok(());
        }
        if core::mem::take(&mut self.is_new) {
            writes.add(CREATE_HOST, Vec::new());
        }
        let (node, json) = (self.host.node().to_string(), serde_json::to_string(record)?);
        let events = record.tracing.then(|| self.unsent.to_text());
        writes.add(
            PUT_HOST,
            vec![
                self.lab.as_str().into(),
                node.into(),
                integer(migrate::SCHEMA),
                events.map_or(SqlStorageValue::Null, SqlStorageValue::String),
                self.tables.as_str().into(),
                json.into(),
            ],
        );
        if core::mem::take(&mut self.unsent.has_old_rows) {
            writes.add(DELETE_OLD, Vec::new());
        }
        self.host_written = record.clone();
        Ok(())
    }

    /// Takes what a turn changed, and what earlier ones have put off.
    fn take_record(&mut self, changed: Option<&M::Record>) {
        let put_off = core::mem::take(&mut self.is_behind).then(|| self.host.machine().record());
        let Some(record) = changed.or(put_off) else { return };
        let tables = record_json::write(M::Record::SCHEMA, &record.to_rows());
        if tables != self.tables {
            self.tables = tables;
            self.has_new_tables = true;
        }
    }

    /// What to set the alarm to. An alarm that rings too early does no harm and is set
    /// anew then, so it is moved only when it would ring too late: renewing a lease again
    /// and again leaves it alone. One that is long overdue is lost, and set anew. Only an object that
    /// is over takes its alarm back.
    fn next_alarm(&mut self, not_before_ms: u64) -> NewAlarm {
        let deadlines = [self.host.alarm_at_ms(), self.retry_at_ms];
        let Some(wanted_ms) = deadlines.into_iter().flatten().min() else {
            if self.alarm == Alarm::Set(None) || !self.host.machine().is_over() {
                return NewAlarm::Same;
            }
            self.alarm = Alarm::Set(None);
            return NewAlarm::Gone;
        };
        let now_ms = now_ms();
        let wanted_ms = wanted_ms.max(not_before_ms).clamp(1, ALARM_MAX_MS);
        let wanted_ms = match self.alarm {
            Alarm::Set(Some(set_ms)) if set_ms + ALARM_LOST_MS < now_ms => wanted_ms.max(now_ms),
            Alarm::Set(Some(set_ms)) if set_ms <= wanted_ms => return NewAlarm::Same,
            _ => wanted_ms,
        };
        self.alarm = Alarm::Set(Some(wanted_ms));
        NewAlarm::At(wanted_ms)
    }

    fn commit(&mut self, state: &State, writes: Writes, alarm: NewAlarm) -> Result<(), Problem> {
        if writes.is_empty() && alarm == NewAlarm::Same {
            return self.touch(state);
        }
        self.used.rows_written += writes.commit(state, alarm)?;
        Ok(())
    }
}
