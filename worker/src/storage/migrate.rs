//! Opening what an earlier release has stored.
//!
//! Invariant: tables and columns are added, never renamed, changed or dropped, and members of
//! stored JSON have a default. There is no way back: while a release spreads, old code that meets
//! what new code has written must fail, so that its caller asks again, and not go on from a record
//! that is out of date. Until the fifth schema the host's record was in the column `record`; since
//! then the machine's has a number of its own (see [`crate::shell`]'s `record_json`).

use std::collections::BTreeSet;

use serde::Deserialize;
use worker::State;

use crate::problem::Problem;
use crate::store::{NewAlarm, Writes, integer, select};

/// The number of the columns as they are now, 1 being the first release's.
pub(crate) const SCHEMA: u64 = 5;

/// Adds the columns that came after an object was stored.
pub(crate) fn add_missing(state: &State) -> Result<(), Problem> {
    let mut writes = Writes::default();
    let known = columns_of(state, "host")?;
    for (name, add) in [
        ("schema", "ALTER TABLE host ADD COLUMN schema INTEGER"),
        ("events", "ALTER TABLE host ADD COLUMN events TEXT"),
        ("tables", "ALTER TABLE host ADD COLUMN tables TEXT"),
        ("host", "ALTER TABLE host ADD COLUMN host TEXT"),
    ] {
        if !known.contains(name) {
            writes.add(add, Vec::new());
        }
    }
    writes.add("UPDATE host SET schema = ?", vec![integer(SCHEMA)]);
    writes.commit(state, NewAlarm::Same)?;
    Ok(())
}

/// The same for a lab. That it was done is written with the lab's next change: until then each start
/// looks again.
pub(crate) fn add_missing_to_lab(state: &State) -> Result<(), Problem> {
    if !columns_of(state, "batches")?.contains("awake_ms") {
        let add = "ALTER TABLE batches ADD COLUMN awake_ms INTEGER NOT NULL DEFAULT 0";
        state.storage().sql().exec(add, None)?;
    }
    Ok(())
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
    use protocol::table::{TableSchema, Tabled};

    /// When this fails, a record has changed. It may have more than before: put it here, and keep a
    /// lab of the old one (see tests/stored). What is gone from here is lost to old labs.
    #[test]
    fn old_records_are_read_by_these_names() {
        let schemas: [&[TableSchema]; 6] = [
            protocol::lease::LeaseRecord::SCHEMA,
            protocol::fence::FenceRecord::SCHEMA,
            protocol::shard::ShardRecord::SCHEMA,
            protocol::transaction::account::AccountRecord::SCHEMA,
            protocol::transaction::coordinator::TxnRecord::SCHEMA,
            protocol::transaction::acceptor::AcceptorRecord::SCHEMA,
        ];
        let tables = schemas.iter().flat_map(|schema| schema.iter()).map(|table| {
            let columns: Vec<_> = table.columns.iter().map(|(name, _)| *name).collect();
            format!("{}: {}", table.name, columns.join(" "))
        });
        assert_eq!(tables.collect::<Vec<_>>().join("\n"), TABLES);
    }

    const TABLES: &str = "\
lease: id holder nonce token expires_at_ms max_seen_ms counter \
     lock_delay_ms delayed_after delayed_until_ms given_back by_force
waiters: ticket request_id holder nonce ttl_ms deadline_ms lock_delay_ms
replies: ordinal request_id holder nonce token expires_at_ms
fence: scope claimed high_water_mark next_seq
stored: key value token version
write_ids: ordinal write_id key value version token over
losses: n_losses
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
ballots: txn promised
votes: leg vote ballot
losses: n_losses";
}
