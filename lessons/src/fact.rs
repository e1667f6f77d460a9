//! Reads the fields that scripts can name, such as `ledger.balance`, from an object's record.

use core::fmt;

use protocol::trace::ObjectRecord;

/// A field of a reply or of a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    Number(i64),
    Word(String),
    Nothing,
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => number.fmt(f),
            Self::Word(word) => f.write_str(word),
            Self::Nothing => f.write_str("nothing"),
        }
    }
}

pub(crate) fn count(number: u64) -> Fact {
    i64::try_from(number).map_or(Fact::Nothing, Fact::Number)
}

/// A field of a durable record as text, by its name in scripts; `nothing` when it
/// has no value.
pub(crate) fn record_word(record: &ObjectRecord, field: &str) -> String {
    record_fact(record, field).to_string()
}

/// A field of a durable record, by its name in scripts.
pub(crate) fn record_fact(record: &ObjectRecord, field: &str) -> Fact {
    match record {
        ObjectRecord::Lease(lease) => match field {
            "token" => count(lease.token),
            "holder" => {
                let holder = lease.holder.as_ref();
                holder.map_or(Fact::Nothing, |holder| Fact::Word(holder.name.to_string()))
            }
            "waiting" => count(lease.waiters.len() as u64),
            _ => Fact::Nothing,
        },
        ObjectRecord::Resource(resource) => match field {
            "mark" => count(resource.marks.values().map(|m| m.high_water_mark).max().unwrap_or(0)),
            key => resource.values.get(key).map_or(Fact::Nothing, |one| Fact::Number(one.value)),
        },
        ObjectRecord::Shard(shard) => match field {
            "number" => count(shard.number),
            "sealed" => Fact::Word(if shard.sealed { "yes" } else { "no" }.to_owned()),
            key => shard.state.get(key).map_or(Fact::Nothing, |value| Fact::Number(*value)),
        },
        ObjectRecord::Account(account) => match field {
            "balance" => account.balance.map_or(Fact::Nothing, Fact::Number),
            "available" => Fact::Number(account.available()),
            "reserved" => Fact::Number(account.reserved()),
            // The state of the hold for this transaction.
            txn => {
                let hold = account.holds.iter().find(|(name, _)| name.as_str() == txn);
                hold.map_or(Fact::Nothing, |(_, hold)| Fact::Word(hold.state.as_str().to_owned()))
            }
        },
        ObjectRecord::Server(server) => match field {
            "value" => {
                let held = server.held.as_ref();
                held.map_or(Fact::Nothing, |held| Fact::Word(held.value.to_string()))
            }
            _ => Fact::Nothing,
        },
        ObjectRecord::Acceptor(acceptor) => {
            // How many votes it keeps of this transaction.
            let kept = acceptor.transactions.iter().find(|(name, _)| name.as_str() == field);
            kept.map_or(Fact::Nothing, |(_, kept)| count(kept.votes.len() as u64))
        }
        ObjectRecord::Apiserver(server) => {
            let lease = server.leases.first();
            match field {
                "version" => count(server.version),
                "holder" => {
                    let holder = lease.and_then(|lease| lease.holder());
                    holder.map_or(Fact::Nothing, |holder| Fact::Word(holder.to_owned()))
                }
                _ => Fact::Nothing,
            }
        }
        ObjectRecord::Transaction(txn) => match field {
            "phase" => Fact::Word(txn.phase.as_str().to_owned()),
            "fence" => count(txn.fence),
            "pending" => count(txn.n_pending()),
            "mixed" => Fact::Word(if txn.is_mixed() { "yes" } else { "no" }.to_owned()),
            _ => Fact::Nothing,
        },
    }
}
