//! Conservation of money: compares the current balances with the opening balances.

use protocol::trace::ObjectRecord;
use protocol::transaction::Decision;

use super::object::State;
use super::snapshot::Snapshot;

/// A lab's account totals at one cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Money {
    /// Each account's name and balance, in diagram order.
    pub accounts: Vec<(String, i64)>,
    /// The sum of the opening balances.
    pub opening_total: i64,
    /// The net change that coordinators have committed but participants have not applied yet.
    pub unapplied: i64,
    /// Whether any participant is in doubt, so that the totals are not final.
    pub is_in_doubt: bool,
}

impl Money {
    /// The sum of the current balances.
    pub fn total(&self) -> i64 {
        self.accounts.iter().map(|(_, balance)| balance).sum()
    }

    /// The amount of money created, or lost if negative.
    pub fn surplus(&self) -> i64 {
        self.total() + self.unapplied - self.opening_total
    }
}

impl Snapshot {
    /// The account totals, or `None` if no account has been opened.
    pub fn money(&self) -> Option<Money> {
        let mut accounts = Vec::new();
        let (mut unapplied, mut is_in_doubt) = (0, false);
        for object in &self.objects {
            let Some(ObjectRecord::Account(account)) = object.record() else { continue };
            let Some(balance) = account.balance else { continue };
            accounts.push((object.node.name().to_owned(), balance));
            is_in_doubt |= account.in_doubt().next().is_some();
            let decided = account.in_doubt().filter(|(txn, _)| self.is_committed(txn.as_str()));
            unapplied += decided.map(|(_, hold)| hold.delta).sum::<i64>();
        }
        let money = Money { accounts, opening_total: self.opening_total, unapplied, is_in_doubt };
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
