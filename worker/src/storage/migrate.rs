//! Migrates and reads the older shapes of a lab's and its objects' storage.
//!
//! Invariant: tables and columns are only added, never renamed, changed or dropped, and new fields
//! in stored JSON have defaults. Migrations are forward-only: after a rollback or during a rolling
//! deploy, old code rejects newer data, because its next write would drop the new fields. Schema 5
//! leaves the old `record` column empty, so that even code without that check fails. The state
//! machine's record is versioned separately, in `record_json.rs`.

use std::collections::BTreeSet;

use protocol::machine::{Rows, TableSchema};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use worker::State;

use crate::problem::Problem;
use crate::rpc::report::RawEvent;
use crate::storage::record_json::{Row, cells};
use crate::storage::sql::{AlarmUpdate, Writes, has_table, integer, select};

/// The current version of the `host` table. Raise it when you add a column, or a field to its JSON.
pub(crate) const SCHEMA: u64 = 7;

pub(crate) const DELETE_TRACE_ROWS: &str = "DELETE FROM trace";

/// Fails if a newer release stored this data. Call it before the data is parsed or migrated.
pub(crate) fn reject_newer(stored: u64, supported: u64) -> Result<(), Problem> {
    if stored > supported { Err(Problem::newer_format(stored, supported)) } else { Ok(()) }
}

/// Parses a lab's or a room's metadata, unless its `schema` is newer than `supported`.
pub(crate) fn parse_metadata<T: DeserializeOwned>(
    json: &str,
    supported: u64,
) -> Result<T, Problem> {
    #[derive(Deserialize)]
    struct Versioned {
        #[serde(default)]
        schema: u64,
    }
    reject_newer(serde_json::from_str::<Versioned>(json)?.schema, supported)?;
    Ok(serde_json::from_str(json)?)
}

/// Adds the columns that an object's `host` table lacks.
pub(crate) fn migrate_object(state: &State) -> Result<(), Problem> {
    let mut writes = Writes::default();
    let known = columns_of(state, "host")?;
    for (name, add) in [
        ("schema", "ALTER TABLE host ADD COLUMN schema INTEGER"),
        ("events", "ALTER TABLE host ADD COLUMN events TEXT"),
        ("tables", "ALTER TABLE host ADD COLUMN tables TEXT"),
        ("host", "ALTER TABLE host ADD COLUMN host TEXT"),
        ("fingerprints", "ALTER TABLE host ADD COLUMN fingerprints TEXT"),
        ("lab_status", "ALTER TABLE host ADD COLUMN lab_status TEXT"),
        ("held_at_ms", "ALTER TABLE host ADD COLUMN held_at_ms INTEGER"),
    ] {
        if !known.contains(name) {
            writes.add(add, Vec::new());
        }
    }
    writes.add("UPDATE host SET schema = ?", vec![integer(SCHEMA)]);
    writes.commit(state, AlarmUpdate::Keep)?;
    Ok(())
}

/// Adds the columns that a lab's tables lack. The new version is persisted with the lab's next
/// metadata write, so every cold start repeats the check until then.
pub(crate) fn migrate_lab(state: &State) -> Result<(), Problem> {
    let known = columns_of(state, "batches")?;
    for name in ["awake_ms", "hour_end_ms", "hour_requests"] {
        if !known.contains(name) {
            let add = format!("ALTER TABLE batches ADD COLUMN {name} INTEGER NOT NULL DEFAULT 0");
            state.storage().sql().exec(&add, None)?;
        }
    }
    Ok(())
}

/// Reads a record from before schema 5, which stores each of its tables as a SQL table.
pub(super) fn read_sql_tables(state: &State, schema: &[TableSchema]) -> Result<Vec<Rows>, Problem> {
    let rows = |table: &TableSchema| {
        if !has_table(state, table.name)? {
            return Ok(Rows::new());
        }
        let key = table.columns.first().map_or("rowid", |(name, _)| name);
        let statement = format!("SELECT * FROM \"{}\" ORDER BY \"{key}\"", table.name);
        let rows: Vec<Row> = select(state, &statement, Vec::new())?;
        Ok(rows.iter().map(|row| cells(table, row)).collect())
    };
    schema.iter().map(rows).collect()
}

/// Reads the batches of unsent events from before schema 5, which stores them in a `trace` table.
/// The write that moves them into the object's row must also run [`DELETE_TRACE_ROWS`].
pub(crate) fn read_trace_table(state: &State) -> Result<Vec<Vec<RawEvent>>, Problem> {
    #[derive(Deserialize)]
    struct Batch {
        events: String,
    }
    if !has_table(state, "trace")? {
        return Ok(Vec::new());
    }
    let batches: Vec<Batch> =
        select(state, "SELECT events FROM trace ORDER BY ordinal", Vec::new())?;
    batches.iter().map(|batch| Ok(serde_json::from_str(&batch.events)?)).collect()
}

fn columns_of(state: &State, table: &str) -> Result<BTreeSet<String>, Problem> {
    #[derive(Deserialize)]
    struct Column {
        name: String,
    }
    let columns: Vec<Column> =
        select(state, "SELECT name FROM pragma_table_info(?)", vec![table.into()])?;
    Ok(columns.into_iter().map(|column| column.name).collect())
}

#[cfg(test)]
mod tests {
    use protocol::ids::ObjectKind;
    use protocol::machine::{TableSchema, Tabled};
    use protocol::object::ObjectType;
    use protocol::transaction::{acceptor, account, coordinator};
    use protocol::{apiserver, cache, database, fence, lease, provider, server, shard};

    /// The match is exhaustive, so a new kind does not compile until it is listed here.
    fn schema(kind: ObjectKind) -> &'static [TableSchema] {
        fn of<M: ObjectType>(kind: ObjectKind) -> &'static [TableSchema] {
            assert_eq!(M::KIND, kind);
            M::Record::SCHEMA
        }
        match kind {
            ObjectKind::Lease => of::<lease::LeaseAuthority>(kind),
            ObjectKind::Resource => of::<fence::FencedResource>(kind),
            ObjectKind::Shard => of::<shard::ShardCoordinator>(kind),
            ObjectKind::Account => of::<account::Account>(kind),
            ObjectKind::Transaction => of::<coordinator::TxnCoordinator>(kind),
            ObjectKind::Server => of::<server::LockServer>(kind),
            ObjectKind::Acceptor => of::<acceptor::Acceptor>(kind),
            ObjectKind::Apiserver => of::<apiserver::ApiServer>(kind),
            ObjectKind::Provider => of::<provider::Provider>(kind),
            ObjectKind::Database => of::<database::Database>(kind),
            ObjectKind::Cache => of::<cache::Cache>(kind),
        }
    }

    /// If you added a column, add it here, raise `record_json::FORMAT`, and record a fixture in
    /// `worker/tests/stored`. Removing or renaming a column loses data in existing labs.
    #[test]
    fn the_stored_schema_of_every_kind_is_pinned() {
        let tables = ObjectKind::ALL.into_iter().flat_map(schema).map(|table| {
            let columns: Vec<_> = table.columns.iter().map(|(name, _)| *name).collect();
            format!("{}: {}", table.name, columns.join(" "))
        });
        assert_eq!(tables.collect::<Vec<_>>().join("\n"), TABLES);
    }

    /// Stored names never change. `given_back` is a released grant, `by_hand` a heuristic decision,
    /// and `over` the version that a write to an external store replaces.
    const TABLES: &str = "\
lease: id holder nonce token expires_at_ms max_seen_ms counter \
     lock_delay_ms delayed_after delayed_until_ms given_back by_force
waiters: ticket request_id holder nonce ttl_ms deadline_ms lock_delay_ms
replies: ordinal request_id holder nonce token expires_at_ms
fence: scope claimed high_water_mark next_seq
stored: key value token version
write_ids: ordinal write_id key value version token over
losses: n_losses
row: id
row_columns: name boolean number text
shard: id number map_epoch sealed lost
state: key value
operations: ordinal number op_id summary value
sequences: client next_seq
moved: op_id seq summary value
account: id balance available n_losses
holds: txn state leg delta fence since_ms n_inquiries inquire_at_ms last_error \
     by_hand reason mixed forget_at_ms accounts acceptors precommitted ballot
lease_marks: lease high_water_mark
txn: id phase fence attempts n_retries next_attempt_at_ms since_ms reason \
     forgotten lease token lost accounts acceptors ballot
legs: leg account delta acked by_hand mixed last_error missing written_off
server: id value expires_at_ms
ballots: txn promised
votes: leg vote ballot
losses: n_losses
apiserver: id version
leases: made_version namespace name version made_at_ms spec labels annotations
leaders: since lease holder
effects: action count amount
idempotency_keys: idempotency_key action amount count expires_at_ms
drafts: id action amount count settlement settles_at_ms
rows: id table values
transactions: id state
sequences: table last
schema: id definition
keys: key value expires_at_ms";
}
