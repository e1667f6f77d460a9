//! Conservation of money: what all accounts have, beside what they were opened with.

use protocol::trace::ObjectRecord;
use protocol::transaction::Decision;

use super::object::State;
use super::snapshot::Snapshot;

/// All money of a lab at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Money {
    /// Each account with its balance, in the order of the stage.
    pub accounts: Vec<(String, i64)>,
    /// What they were opened with, all together.
    pub opened_with: i64,
    /// Decided and not yet carried out: what the balances will change by, all together.
    pub under_way: i64,
    /// Some account still waits to be told, so that nothing is final.
    pub is_in_doubt: bool,
}

impl Money {
    /// What the accounts have now.
    pub fn total(&self) -> i64 {
        self.accounts.iter().map(|(_, balance)| balance).sum()
    }

    /// What is there too much, or too little when it is negative.
    pub fn surplus(&self) -> i64 {
        self.total() + self.under_way - self.opened_with
    }
}

impl Snapshot {
    /// All money of the lab; nothing before an account is opened.
    pub fn money(&self) -> Option<Money> {
        let mut accounts = Vec::new();
        let (mut under_way, mut is_in_doubt) = (0, false);
        for object in &self.objects {
            let Some(ObjectRecord::Account(account)) = object.record() else { continue };
            let Some(balance) = account.balance else { continue };
            accounts.push((object.node.name().to_owned(), balance));
            is_in_doubt |= account.in_doubt().next().is_some();
            let decided = account.in_doubt().filter(|(txn, _)| self.is_committed(txn.as_str()));
            under_way += decided.map(|(_, hold)| hold.delta).sum::<i64>();
        }
        let opened_with = self.opened_with;
        (!accounts.is_empty()).then_some(Money { accounts, opened_with, under_way, is_in_doubt })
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
