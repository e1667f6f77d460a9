//! The state of the two-phase commit model, and the checks of its properties.

use protocol::machine::Machine as _;
use protocol::transaction::Decision;
use protocol::transaction::account::{Account, AccountRecord, HoldState};
use protocol::transaction::coordinator::{Phase, TxnCoordinator};

use super::nodes::{AccountNode, CoordinatorInput, CoordinatorNode, ParticipantInput};
use super::tables::Nodes;
use crate::hashed_arc::HashedArc;
use crate::model::Property as _;
use crate::property::TransferProperty;
use crate::transfer::{
    ACCOUNTS, ExtraRequest, InFlight, TRANSACTIONS, TransferBounds, TransferModel,
};

const IN_MODEL: &str = "an action names only the model's nodes";

/// The global state of the two-phase commit model. It shares its nodes and messages with other states.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TransferState {
    // Arrays, so that a clone allocates only the network.
    nodes: [Option<HashedArc<CoordinatorNode>>; TRANSACTIONS.len()],
    accounts: [Option<HashedArc<AccountNode>>; ACCOUNTS.len()],
    /// Sorted.
    network: Vec<HashedArc<InFlight>>,
    remaining: TransferBounds,
    /// Whether the extra request has yet to be sent.
    has_extra_request: bool,
    property_bits: u32,
}

/// An account's balance and its state for each transaction.
pub(crate) struct AccountSummary {
    pub(crate) account: &'static str,
    /// `None` after a storage loss.
    pub(crate) balance: Option<i64>,
    pub(crate) holds: Vec<(&'static str, HoldState)>,
}

/// Whether an account's responses in a step reach the network.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Responses {
    Sent,
    Lost,
}

impl TransferState {
    pub(crate) fn new(model: &TransferModel) -> Self {
        let account = |index| {
            let balance = Some(model.balance(index));
            let record = AccountRecord { balance, ..AccountRecord::default() };
            HashedArc::new(AccountNode::new(
                index,
                Account::restore(Some(record), model.rules),
                false,
            ))
        };
        let mut nodes = (0..model.n_transactions()).map(|it| CoordinatorNode::new(it, model.rules));
        let mut accounts = (0..model.n_accounts).map(account);
        Self {
            nodes: TRANSACTIONS.map(|_| nodes.next().map(HashedArc::new)),
            accounts: ACCOUNTS.map(|_| accounts.next()),
            network: Vec::new(),
            remaining: model.bounds,
            has_extra_request: matches!(
                model.extra_request,
                ExtraRequest::OtherLegs | ExtraRequest::SecondTransfer
            ),
            property_bits: 0,
        }
    }

    // ---- Queries -----------------------------------------------------------------------

    /// Whether the last step violated `property` or, for a reachability property, satisfied it.
    pub fn is_flagged(&self, property: TransferProperty) -> bool {
        self.property_bits & property.bit() != 0
    }

    /// The bits of every property that the last step violated or satisfied.
    pub(crate) fn property_bits(&self) -> u32 {
        self.property_bits
    }

    /// The messages in flight, sorted.
    pub fn network(&self) -> impl Iterator<Item = &InFlight> {
        self.network.iter().map(|in_flight| &**in_flight)
    }

    /// Whether this transaction's coordinator is between the two writes of a step.
    pub fn is_half_done(&self, txn: u8) -> bool {
        !self.node(txn).deferred.is_empty()
    }

    pub(crate) fn remaining(&self) -> TransferBounds {
        self.remaining
    }

    pub(crate) fn has_extra_request(&self) -> bool {
        self.has_extra_request
    }

    pub(crate) fn coordinator(&self, txn: u8) -> &TxnCoordinator {
        &self.node(txn).coordinator
    }

    pub(crate) fn account(&self, index: u8) -> &Account {
        &self.account_node(index).account
    }

    pub(crate) fn phases_and_epochs(&self) -> Vec<(Phase, u64)> {
        let records = self.nodes.iter().flatten().map(|node| node.coordinator.record());
        records.map(|record| (record.phase, record.fence)).collect()
    }

    pub(crate) fn account_summaries(&self) -> impl Iterator<Item = AccountSummary> {
        ACCOUNTS.into_iter().zip(self.accounts.iter().flatten()).map(|(account, node)| {
            let holds = TRANSACTIONS.into_iter().zip(node.holds);
            let holds = holds.filter_map(|(txn, hold)| Some((txn, hold?))).collect();
            AccountSummary { account, balance: node.account.record().balance, holds }
        })
    }

    /// Returns the responses that the account would send to a message, without changing the state.
    pub(crate) fn responses_to(
        &self,
        model: &TransferModel,
        account: u8,
        in_flight: &InFlight,
    ) -> Vec<InFlight> {
        let input = ParticipantInput::Message(HashedArc::new(in_flight.clone()));
        let sent = self.account_node(account).step(model.rules, &input).sent;
        sent.iter().map(|response| (**response).clone()).collect()
    }

    // ---- Transitions -------------------------------------------------------------------

    /// Clones the state and clears its property bits.
    pub(crate) fn begin_step(&self) -> Self {
        Self { property_bits: 0, ..self.clone() }
    }

    pub(crate) fn remaining_mut(&mut self) -> &mut TransferBounds {
        &mut self.remaining
    }

    pub(crate) fn consume_extra_request(&mut self) {
        self.has_extra_request = false;
    }

    pub(crate) fn enqueue(&mut self, in_flight: HashedArc<InFlight>) {
        let index = self.network.partition_point(|other| **other < *in_flight);
        self.network.insert(index, in_flight);
    }

    pub(crate) fn take(&mut self, in_flight: &InFlight) -> Option<HashedArc<InFlight>> {
        let index = self.network().position(|other| other == in_flight)?;
        Some(self.network.remove(index))
    }

    /// Erases an account's storage, and with it the outbox.
    pub(crate) fn lose_account(&mut self, nodes: &mut Nodes<'_>, account: u8) {
        self.network.retain(|it| !matches!(**it, InFlight::From(_, from, _) if from == account));
        self.step_account(nodes, account, ParticipantInput::LoseStorage, Responses::Lost);
    }

    pub(crate) fn step_account(
        &mut self,
        nodes: &mut Nodes<'_>,
        account: u8,
        input: ParticipantInput,
        responses: Responses,
    ) {
        let node = &mut self.accounts[usize::from(account)];
        let step = nodes.account_step(node.take().expect(IN_MODEL), input);
        *node = Some(step.node.clone());
        if responses == Responses::Sent {
            step.sent.iter().for_each(|in_flight| self.enqueue(in_flight.clone()));
        }
    }

    pub(crate) fn step_coordinator(
        &mut self,
        nodes: &mut Nodes<'_>,
        txn: u8,
        input: CoordinatorInput,
    ) {
        let node = &mut self.nodes[usize::from(txn)];
        let step = nodes.coordinator_step(node.take().expect(IN_MODEL), input);
        *node = Some(step.node.clone());
        if step.empties_outbox {
            self.network.retain(|it| !matches!(**it, InFlight::To(from, ..) if from == txn));
        }
        step.sent.iter().for_each(|in_flight| self.enqueue(in_flight.clone()));
        self.property_bits |= step.property_bits;
        let is_invalid = step.commits && !self.intact_accounts().all(|it| it.has_voted_yes(txn));
        self.flag_if(is_invalid, TransferProperty::Validity);
    }

    // ---- Property checks ---------------------------------------------------------------

    fn flag_if(&mut self, condition: bool, property: TransferProperty) {
        if condition {
            self.property_bits |= property.bit();
        }
    }

    /// Checks the properties that depend only on the current state.
    pub(crate) fn check_properties(&mut self, model: &TransferModel) {
        for index in 0..model.n_transactions() {
            self.check_transaction(index);
        }
        let accounts = || self.accounts.iter().flatten();
        let balances = || accounts().filter_map(|node| node.account.record().balance);
        let is_overdrawn = balances().any(|balance| balance < 0);
        // Balances are final once no transaction is preparing, no participant is in doubt and no
        // message to a participant is in flight. Money lost with an account's storage is no violation.
        let is_settled = self.nodes.iter().flatten().all(|node| node.phase() != Phase::Preparing)
            && !self.network().any(|in_flight| matches!(in_flight, InFlight::To(..)))
            && accounts().all(|node| {
                !node.has_lost_storage && node.account.record().in_doubt().next().is_none()
            });
        let opening = (0..model.n_accounts).map(|index| model.balance(index));
        let is_unbalanced = is_settled && balances().sum::<i64>() != opening.sum::<i64>();
        self.flag_if(is_overdrawn, TransferProperty::NoOverdraft);
        self.flag_if(is_unbalanced, TransferProperty::MoneyConserved);
    }

    fn check_transaction(&mut self, index: u8) {
        let holds = || self.intact_accounts().map(|node| node.holds[usize::from(index)]);
        let any = |state: HoldState| holds().any(|hold| hold == Some(state));
        let all = |state: HoldState| holds().all(|hold| hold == Some(state));
        let node = self.node(index);
        let (phase, decision) = (node.phase(), node.decision);
        let (has_crashed, has_lost_log) = (node.has_crashed, node.has_lost_log);
        let (commits, aborts) = (any(HoldState::Committed), any(HoldState::Aborted));
        // The coordinator's decision must also agree with the participants' outcomes.
        let has_committed = commits || decision == Some(Decision::Commit);
        let has_aborted = aborts || decision == Some(Decision::Abort);
        let is_split = has_committed && has_aborted && (commits || aborts);
        let in_doubt = any(HoldState::Prepared);
        let is_over = phase.is_over();
        let can_progress = !self.network.is_empty()
            || !node.deferred.is_empty()
            || node.coordinator.next_deadline().is_some();
        let is_done_commit = phase == Phase::DoneCommit && all(HoldState::Committed);
        self.flag_if(is_split, TransferProperty::Agreement);
        self.flag_if(
            in_doubt && !is_over && !can_progress && !has_lost_log,
            TransferProperty::Termination,
        );
        self.flag_if(in_doubt && is_over, TransferProperty::NoOrphanedReservation);
        self.flag_if(is_done_commit, TransferProperty::Commits);
        self.flag_if(phase == Phase::DoneAbort && !in_doubt && !commits, TransferProperty::Aborts);
        self.flag_if(in_doubt && has_crashed, TransferProperty::InDoubt);
    }

    fn node(&self, txn: u8) -> &CoordinatorNode {
        self.nodes[usize::from(txn)].as_ref().expect(IN_MODEL)
    }

    fn account_node(&self, index: u8) -> &AccountNode {
        self.accounts[usize::from(index)].as_ref().expect(IN_MODEL)
    }

    /// The accounts that have not lost their storage.
    fn intact_accounts(&self) -> impl Iterator<Item = &HashedArc<AccountNode>> {
        self.accounts.iter().flatten().filter(|node| !node.has_lost_storage)
    }
}
