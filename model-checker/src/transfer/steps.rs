//! What can happen in a state, and what it leads to.

use protocol::machine::Machine as _;
use protocol::transaction::account::AccountInput;
use protocol::transaction::coordinator::{Phase, TxnInput};

use crate::model::World;
use crate::property::Claim;
use crate::transfer::system::Bank;
use crate::transfer::{self, Action, Also, Ask, Transfer, Wire, name};

impl World for Transfer {
    type State = Bank;
    type Action = Action;
    type Claim = Claim;

    fn start(&self) -> Bank {
        self.start()
    }

    fn actions(&self, state: &Bank) -> Vec<Action> {
        self.actions(state)
    }

    fn next(&self, last: &Bank, action: &Action) -> Option<Bank> {
        self.next(last, action)
    }

    fn told_bits(state: &Bank) -> u32 {
        state.told_bits()
    }
}

impl Transfer {
    /// The state in which everything begins.
    pub fn start(&self) -> Bank {
        Bank::open(self)
    }

    /// What can happen next, always in the same order.
    pub fn actions(&self, state: &Bank) -> Vec<Action> {
        let mut actions = Vec::new();
        let left = state.left();
        if left.runs > 0 {
            actions.push(Action::Run(Ask::Usual));
        }
        match self.also {
            Also::OtherLegs if state.is_more_asked() => actions.push(Action::Run(Ask::OtherLegs)),
            Also::SecondTransfer if state.is_more_asked() => actions.push(Action::Run(Ask::Second)),
            _ => {}
        }
        let mut last = None;
        for wire in state.network() {
            if last.replace(wire) == Some(wire) {
                continue;
            }
            actions.push(Action::Arrive(wire.clone()));
            if let (Wire::To(..), true) = (wire, left.failures > 0) {
                actions.push(Action::Fail(wire.clone(), false));
                actions.push(Action::Fail(wire.clone(), true));
            }
            if left.losses > 0 {
                actions.push(Action::Lose(wire.clone()));
            }
            if left.duplicates > 0 {
                actions.push(Action::Duplicate(wire.clone()));
            }
        }
        let transactions = || 0..self.n_transactions();
        if left.rings > 0 {
            let is_set = |txn: &u8| state.coordinator(*txn).next_deadline().is_some();
            actions.extend(transactions().filter(is_set).map(Action::Ring));
        }
        if left.inquiries > 0 {
            let asks = |index: &u8| state.account(*index).next_deadline().is_some();
            actions.extend((0..self.n_accounts).filter(asks).map(Action::Inquire));
        }
        actions.extend(transactions().filter(|txn| state.is_half_done(*txn)).map(Action::Land));
        if left.crashes > 0 {
            let has_begun = |txn: &u8| state.coordinator(*txn).record().phase != Phase::None;
            actions.extend(transactions().filter(has_begun).map(Action::Crash));
        }
        if left.disks > 0 {
            let has_log = |txn: &u8| state.coordinator(*txn).record().phase != Phase::None;
            actions.extend(transactions().filter(has_log).map(Action::LoseLog));
            let knows_some = |index: &u8| !state.account(*index).record().holds.is_empty();
            actions.extend((0..self.n_accounts).filter(knows_some).map(Action::LoseAccount));
        }
        actions
    }

    /// The state after it; nothing when it cannot happen.
    pub fn next(&self, last: &Bank, action: &Action) -> Option<Bank> {
        let mut state = last.begin_step();
        match action {
            Action::Run(ask) => {
                match ask {
                    Ask::Usual => state.left_mut().runs -= 1,
                    Ask::OtherLegs | Ask::Second => state.ask_no_more(),
                }
                state.coordinate(u8::from(*ask == Ask::Second), TxnInput::Run(self.run(*ask)));
            }
            Action::Arrive(wire) => {
                state.take(wire)?;
                state.arrive(wire);
            }
            Action::Fail(wire, has_arrived) => {
                state.left_mut().failures -= 1;
                state.take(wire)?;
                let Wire::To(txn, account, message) = wire else { return None };
                if *has_arrived {
                    // The answer dies with the call.
                    let input = AccountInput::Received(transfer::txn(*txn), message.clone());
                    state.step_account(*account, input);
                }
                let input = TxnInput::Undelivered(name(*account), message.clone());
                state.coordinate(*txn, input);
            }
            Action::Lose(wire) => {
                state.left_mut().losses -= 1;
                state.take(wire)?;
            }
            Action::Duplicate(wire) => {
                state.left_mut().duplicates -= 1;
                state.post(wire.clone());
            }
            Action::Ring(txn) => {
                state.left_mut().rings -= 1;
                state.coordinate(*txn, TxnInput::Recover);
            }
            Action::Inquire(account) => {
                state.left_mut().inquiries -= 1;
                let sent = state.step_account(*account, AccountInput::InquireNow);
                sent.into_iter().for_each(|wire| state.post(wire));
            }
            Action::Land(txn) => state.land(*txn),
            Action::Crash(txn) => {
                state.left_mut().crashes -= 1;
                state.crash(*txn, self.rules);
            }
            Action::LoseLog(txn) => {
                state.left_mut().disks -= 1;
                state.lose_log(*txn, self.rules);
            }
            Action::LoseAccount(account) => {
                state.left_mut().disks -= 1;
                state.lose_account(*account, self.rules);
            }
        }
        state.look();
        Some(state)
    }
}
