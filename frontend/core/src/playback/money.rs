//! Conservation of money: compares the current balances with the opening balances.

use protocol::transaction::Decision;
use protocol::transaction::account::{Account, HoldState};

use super::object::State;
use super::snapshot::Snapshot;

/// A lab's account totals at one cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Money {
    /// Each account's name and balance, in diagram order.
    pub accounts: Vec<(String, i64)>,
    /// The sum of the opening balances.
    pub opening_total: i64,
    /// The changes that in-doubt participants have not applied yet, in transactions that the
    /// coordinator or another participant has committed.
    pub pending: i64,
    /// The transactions that have lost or created money.
    pub unbalanced: Vec<String>,
    /// Whether all of those belong to an earlier scenario, or came before the user's latest action.
    pub is_earlier: bool,
}

impl Money {
    /// The sum of the current balances.
    pub fn total(&self) -> i64 {
        self.accounts.iter().map(|(_, balance)| balance).sum()
    }

    /// The amount of money created, or lost if negative. Pending money is neither.
    pub fn surplus(&self) -> i64 {
        self.total() + self.pending - self.opening_total
    }
}

impl Snapshot {
    /// The account totals, or `None` if no account has been opened.
    pub fn money(&self) -> Option<Money> {
        let records: Vec<_> = self
            .objects
            .iter()
            .filter_map(|object| {
                let record = object.record_of::<Account>()?;
                Some((object.node.name(), record.balance?, record))
            })
            .collect();
        let mut money = Money {
            accounts: records
                .iter()
                .map(|(name, balance, _)| ((*name).to_owned(), *balance))
                .collect(),
            opening_total: self.opening_total,
            pending: 0,
            unbalanced: Vec::new(),
            is_earlier: false,
        };
        let holds_of = |name| records.iter().filter_map(move |(.., record)| record.holds.get(name));
        for (name, hold) in records.iter().flat_map(|(.., record)| &record.holds) {
            let is_applied = || holds_of(name).any(|hold| hold.state == HoldState::Committed);
            match hold.state {
                HoldState::Prepared if is_applied() || self.is_committed(name.as_str()) => {
                    money.pending += hold.delta
                }
                HoldState::Aborted
                    if is_applied() && !money.unbalanced.contains(&name.to_string()) =>
                {
                    let is_earlier = self.is_earlier_transaction(name)
                        || self.emphasis.unbalanced_earlier.contains(name);
                    money.is_earlier =
                        is_earlier && (money.is_earlier || money.unbalanced.is_empty());
                    money.unbalanced.push(name.to_string());
                }
                _ => {}
            }
        }
        (!money.accounts.is_empty()).then_some(money)
    }

    fn is_committed(&self, name: &str) -> bool {
        self.objects.iter().any(|object| match &object.state {
            State::Transaction(record) if object.node.name() == name => {
                record.phase.decision() == Some(Decision::Commit)
            }
            _ => false,
        })
    }
}
