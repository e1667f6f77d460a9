//! The transitions of the two-phase commit model.

use protocol::machine::Machine as _;
use protocol::transaction::coordinator::Phase;

use super::nodes::{CoordinatorInput, ParticipantInput};
use super::system::{Responses, TransferState};
use super::tables::{Nodes, Tables};
use super::{Action, ClientRequest, ExtraRequest, InFlight, TransferModel};
use crate::model::Model;
use crate::property::TransferProperty;

impl Model for TransferModel {
    type State = TransferState;
    type Action = Action;
    type Property = TransferProperty;
    type Tables = Tables;

    fn start(&self) -> TransferState {
        self.start()
    }

    fn actions(&self, state: &TransferState) -> Vec<Action> {
        self.actions(state)
    }

    fn next(&self, last: &TransferState, action: &Action) -> Option<TransferState> {
        self.next(last, action)
    }

    fn next_with(
        &self,
        tables: &mut Tables,
        last: &TransferState,
        action: &Action,
    ) -> Option<TransferState> {
        self.step(Some(tables), last, action)
    }

    fn property_bits(state: &TransferState) -> u32 {
        state.property_bits()
    }
}

impl TransferModel {
    /// Returns the initial state.
    pub fn start(&self) -> TransferState {
        TransferState::new(self)
    }

    /// Returns the enabled actions in a deterministic order.
    pub fn actions(&self, state: &TransferState) -> Vec<Action> {
        let mut actions = Vec::new();
        let remaining = state.remaining();
        if remaining.runs > 0 {
            actions.push(Action::Run(ClientRequest::Usual));
        }
        match self.extra_request {
            ExtraRequest::OtherLegs if state.has_extra_request() => {
                actions.push(Action::Run(ClientRequest::OtherLegs))
            }
            ExtraRequest::SecondTransfer if state.has_extra_request() => {
                actions.push(Action::Run(ClientRequest::Second))
            }
            _ => {}
        }
        let mut last = None;
        for in_flight in state.network() {
            if last.replace(in_flight) == Some(in_flight) {
                continue;
            }
            actions.push(Action::Deliver(in_flight.clone()));
            if let (InFlight::To(..), true) = (in_flight, remaining.failures > 0) {
                actions.push(Action::Fail(in_flight.clone(), false));
                actions.push(Action::Fail(in_flight.clone(), true));
            }
            if remaining.losses > 0 {
                actions.push(Action::Lose(in_flight.clone()));
            }
            if remaining.duplicates > 0 {
                actions.push(Action::Duplicate(in_flight.clone()));
            }
        }
        let transactions = || 0..self.n_transactions();
        if remaining.alarms > 0 {
            let has_alarm = |txn: &u8| state.coordinator(*txn).next_deadline().is_some();
            actions.extend(transactions().filter(has_alarm).map(Action::FireAlarm));
        }
        if remaining.inquiries > 0 {
            let has_alarm = |index: &u8| state.account(*index).next_deadline().is_some();
            actions.extend((0..self.n_accounts).filter(has_alarm).map(Action::Inquire));
        }
        actions.extend(transactions().filter(|txn| state.is_half_done(*txn)).map(Action::Complete));
        if remaining.crashes > 0 {
            let has_begun = |txn: &u8| state.coordinator(*txn).record().phase != Phase::None;
            actions.extend(transactions().filter(has_begun).map(Action::Crash));
        }
        if remaining.storage_losses > 0 {
            let has_log = |txn: &u8| state.coordinator(*txn).record().phase != Phase::None;
            actions.extend(transactions().filter(has_log).map(Action::LoseLog));
            let has_holds = |index: &u8| !state.account(*index).record().holds.is_empty();
            actions.extend((0..self.n_accounts).filter(has_holds).map(Action::LoseAccount));
        }
        actions
    }

    /// Returns the successor state, or `None` if `action` is not enabled in `last`.
    pub fn next(&self, last: &TransferState, action: &Action) -> Option<TransferState> {
        self.step(None, last, action)
    }

    fn step(
        &self,
        tables: Option<&mut Tables>,
        last: &TransferState,
        action: &Action,
    ) -> Option<TransferState> {
        let (mut state, nodes) = (last.begin_step(), &mut Nodes { model: self, tables });
        match action {
            Action::Run(request) => {
                match request {
                    ClientRequest::Usual => state.remaining_mut().runs -= 1,
                    ClientRequest::OtherLegs | ClientRequest::Second => {
                        state.consume_extra_request()
                    }
                }
                let txn = u8::from(*request == ClientRequest::Second);
                state.step_coordinator(nodes, txn, CoordinatorInput::Run(*request));
            }
            Action::Deliver(in_flight) => {
                let message = state.take(in_flight)?;
                match in_flight {
                    InFlight::To(_, account, _) => {
                        let input = ParticipantInput::Message(message);
                        state.step_account(nodes, *account, input, Responses::Sent);
                    }
                    InFlight::From(txn, ..) => {
                        state.step_coordinator(nodes, *txn, CoordinatorInput::Message(message));
                    }
                }
            }
            Action::Fail(in_flight, has_arrived) => {
                state.remaining_mut().failures -= 1;
                let message = state.take(in_flight)?;
                let InFlight::To(txn, account, _) = in_flight else { return None };
                if *has_arrived {
                    let input = ParticipantInput::Message(message.clone());
                    state.step_account(nodes, *account, input, Responses::Lost);
                }
                state.step_coordinator(nodes, *txn, CoordinatorInput::Message(message));
            }
            Action::Lose(in_flight) => {
                state.remaining_mut().losses -= 1;
                state.take(in_flight)?;
            }
            Action::Duplicate(in_flight) => {
                state.remaining_mut().duplicates -= 1;
                let message = state.take(in_flight)?;
                state.enqueue(message.clone());
                state.enqueue(message);
            }
            Action::FireAlarm(txn) => {
                state.remaining_mut().alarms -= 1;
                state.step_coordinator(nodes, *txn, CoordinatorInput::Alarm);
            }
            Action::Inquire(account) => {
                state.remaining_mut().inquiries -= 1;
                state.step_account(nodes, *account, ParticipantInput::Inquire, Responses::Sent);
            }
            Action::Complete(txn) => {
                state.step_coordinator(nodes, *txn, CoordinatorInput::Complete)
            }
            Action::Crash(txn) => {
                state.remaining_mut().crashes -= 1;
                state.step_coordinator(nodes, *txn, CoordinatorInput::Crash);
            }
            Action::LoseLog(txn) => {
                state.remaining_mut().storage_losses -= 1;
                state.step_coordinator(nodes, *txn, CoordinatorInput::LoseLog);
            }
            Action::LoseAccount(account) => {
                state.remaining_mut().storage_losses -= 1;
                state.lose_account(nodes, *account);
            }
        }
        state.check_properties(self);
        Some(state)
    }
}
