//! Reads the fields that scripts can name, such as `ledger.balance`, from an object's record.

use core::fmt;

use super::ObjectRecord;
use crate::database::view_value;
use crate::fence::{Column, FenceRecord};

/// The field that counts a resource's writes, unless it has a key of that name.
pub const REVISION: &str = "revision";

/// The field that counts the transactions in which an account has voted yes, and awaits the decision.
pub const IN_DOUBT: &str = "inDoubt";

/// The fields of an account that a rule can read.
pub const ACCOUNT_FIELDS: [&str; 4] = ["balance", "available", "reserved", IN_DOUBT];

/// The value of a field in a reply or a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldValue {
    /// An integer.
    Number(i64),
    /// A name or a keyword.
    Word(String),
    /// The field has no value.
    Nothing,
}

impl fmt::Display for FieldValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => number.fmt(f),
            Self::Word(word) => f.write_str(word),
            Self::Nothing => f.write_str("nothing"),
        }
    }
}

impl From<&Column> for FieldValue {
    fn from(column: &Column) -> Self {
        match column {
            Column::Null => Self::Nothing,
            Column::Boolean(value) => Self::Word(value.to_string()),
            Column::Number(value) => Self::Number(*value),
            Column::Text(text) => Self::Word(text.clone()),
        }
    }
}

/// A count as a field's value.
pub fn count(number: u64) -> FieldValue {
    i64::try_from(number).map_or(FieldValue::Nothing, FieldValue::Number)
}

/// The value that a rule reads as this field. A row also has `exists`. `None` stands for no value, which
/// includes a null, a row that doesn't exist, and an effect that has never happened.
pub fn stored_column(record: &ObjectRecord, field: &str) -> Option<Column> {
    match record {
        ObjectRecord::Resource(FenceRecord { row: Some(row), .. }) => {
            match row.iter().find(|(name, _)| name.as_str() == field) {
                Some((_, column)) => return Some(column.clone()).filter(|it| *it != Column::Null),
                None if field == "exists" => return Some(Column::Boolean(true)),
                None => {}
            }
        }
        ObjectRecord::Database(database) => return view_value(database, field),
        ObjectRecord::Cache(cache) => return cache.field(field),
        _ => {}
    }
    match record_field(record, field) {
        FieldValue::Number(0) if matches!(record, ObjectRecord::Provider(_)) => None,
        FieldValue::Number(number) => Some(Column::Number(number)),
        FieldValue::Word(_) | FieldValue::Nothing => None,
    }
}

/// Looks up a field of a durable record by its name in scripts.
pub fn record_field(record: &ObjectRecord, field: &str) -> FieldValue {
    match record {
        ObjectRecord::Lease(lease) => match field {
            "token" => count(lease.token),
            "holder" => {
                let holder = lease.holder.as_ref();
                holder
                    .map_or(FieldValue::Nothing, |holder| FieldValue::Word(holder.name.to_string()))
            }
            "waiting" => count(lease.waiters.len() as u64),
            _ => FieldValue::Nothing,
        },
        ObjectRecord::Resource(resource)
            if let Some((_, column)) =
                resource.row.iter().flatten().find(|(name, _)| name.as_str() == field) =>
        {
            column.into()
        }
        ObjectRecord::Resource(resource) => match field {
            "mark" => {
                count(resource.marks.values().map(|mark| mark.high_water_mark).max().unwrap_or(0))
            }
            REVISION if !resource.values.contains_key(field) => {
                count(resource.values.values().map(|entry| entry.version).sum())
            }
            key => resource
                .values
                .get(key)
                .map_or(FieldValue::Nothing, |entry| FieldValue::Number(entry.value)),
        },
        ObjectRecord::Shard(shard) => match field {
            "number" => count(shard.number),
            "sealed" => FieldValue::Word(if shard.sealed { "yes" } else { "no" }.to_owned()),
            key => {
                shard.state.get(key).map_or(FieldValue::Nothing, |value| FieldValue::Number(*value))
            }
        },
        ObjectRecord::Account(account) => match field {
            "balance" => account.balance.map_or(FieldValue::Nothing, FieldValue::Number),
            "available" => FieldValue::Number(account.available()),
            "reserved" => FieldValue::Number(account.reserved()),
            IN_DOUBT => count(account.in_doubt().count() as u64),
            // The state of the hold for this transaction.
            txn => {
                let hold = account.holds.iter().find(|(name, _)| name.as_str() == txn);
                hold.map_or(FieldValue::Nothing, |(_, hold)| {
                    FieldValue::Word(hold.state.as_str().to_owned())
                })
            }
        },
        ObjectRecord::Server(server) => match field {
            "value" => {
                let held = server.held.as_ref();
                held.map_or(FieldValue::Nothing, |held| FieldValue::Word(held.value.to_string()))
            }
            _ => FieldValue::Nothing,
        },
        ObjectRecord::Acceptor(acceptor) => {
            // The number of votes stored for this transaction.
            let stored = acceptor.transactions.iter().find(|(name, _)| name.as_str() == field);
            stored.map_or(FieldValue::Nothing, |(_, stored)| count(stored.votes.len() as u64))
        }
        ObjectRecord::Apiserver(server) => {
            let lease = server.leases.first();
            match field {
                "version" => count(server.version),
                "holder" => {
                    let holder = lease.and_then(|lease| lease.holder());
                    holder.map_or(FieldValue::Nothing, |holder| FieldValue::Word(holder.to_owned()))
                }
                _ => FieldValue::Nothing,
            }
        }
        ObjectRecord::Provider(provider) => FieldValue::Number(provider.field(field)),
        ObjectRecord::Database(_) | ObjectRecord::Cache(_) => {
            stored_column(record, field).as_ref().map_or(FieldValue::Nothing, FieldValue::from)
        }
        ObjectRecord::Transaction(txn) => match field {
            "phase" => FieldValue::Word(txn.phase.as_str().to_owned()),
            "fence" => count(txn.fence),
            "pending" => count(txn.n_pending()),
            "mixed" => FieldValue::Word(if txn.is_mixed() { "yes" } else { "no" }.to_owned()),
            _ => FieldValue::Nothing,
        },
    }
}
