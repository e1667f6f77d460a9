//! The state of the two-phase commit model, and the checks of its properties.

use protocol::ids::{NodeId, ObjectKind};
use protocol::machine::{Effect, Effects, Machine};
use protocol::trace::TraceKind;
use protocol::transaction::account::{Account, AccountInput, AccountRecord, HoldState};
use protocol::transaction::coordinator::{Phase, TxnCoordinator, TxnInput, TxnLeg, TxnReply};
use protocol::transaction::message::Message;
use protocol::transaction::{Decision, Leg, Legs, TwoPhaseRules};

use crate::hashed_arc::HashedArc;
use crate::model::Property as _;
use crate::property::TransferProperty;
use crate::transfer::{
    ACCOUNTS, ACCOUNTS_MAX, ExtraRequest, InFlight, TRANSACTIONS, TransferBounds, TransferModel,
    name, txn,
};

/// The global state of the two-phase commit model. Nodes that a step did not change are shared with
/// the previous state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TransferState {
    nodes: Vec<HashedArc<CoordinatorNode>>,
    accounts: Vec<HashedArc<Account>>,
    network: Vec<InFlight>,
    remaining: TransferBounds,
    /// Whether the extra request has yet to be sent.
    has_extra_request: bool,
    /// The sum of the opening balances.
    initial_total: i64,
    /// The indexes of the accounts that have lost their storage.
    lost_accounts: Vec<u8>,
    property_bits: u32,
}

/// An account's balance and its state for each transaction.
pub(crate) struct AccountSummary {
    pub(crate) account: &'static str,
    /// `None` after a storage loss.
    pub(crate) balance: Option<i64>,
    pub(crate) holds: Vec<(&'static str, HoldState)>,
}

/// A coordinator, with the history variables used to check the properties.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct CoordinatorNode {
    coordinator: TxnCoordinator,
    /// The pending second halves of non-atomic steps.
    deferred: Vec<TxnInput>,
    /// Clients that await a response: the wait key and the legs that each requested.
    waiting: Vec<(u64, Legs)>,
    /// The last decision that the coordinator recorded.
    decision: Option<Decision>,
    /// The last outcome that a client received.
    outcome: Option<Decision>,
    n_responses: u8,
    has_crashed: bool,
    /// After a log loss, only an operator can resolve in-doubt participants.
    has_lost_log: bool,
}

impl TransferState {
    pub(crate) fn new(model: &TransferModel) -> Self {
        let account = |index| {
            let balance = Some(model.balance(index));
            let record = AccountRecord { balance, ..AccountRecord::default() };
            HashedArc::new(Account::restore(Some(record), model.rules))
        };
        let node = |_| {
            HashedArc::new(CoordinatorNode {
                coordinator: TxnCoordinator::restore(None, model.rules),
                deferred: Vec::new(),
                waiting: Vec::new(),
                decision: None,
                outcome: None,
                n_responses: 0,
                has_crashed: false,
                has_lost_log: false,
            })
        };
        Self {
            nodes: (0..model.n_transactions()).map(node).collect(),
            accounts: (0..model.n_accounts).map(account).collect(),
            network: Vec::new(),
            remaining: model.bounds,
            has_extra_request: matches!(
                model.extra_request,
                ExtraRequest::OtherLegs | ExtraRequest::SecondTransfer
            ),
            initial_total: (0..model.n_accounts).map(|index| model.balance(index)).sum(),
            lost_accounts: Vec::new(),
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
    pub fn network(&self) -> &[InFlight] {
        &self.network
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
        &self.accounts[usize::from(index)]
    }

    pub(crate) fn phases_and_epochs(&self) -> Vec<(Phase, u64)> {
        let records = self.nodes.iter().map(|node| node.coordinator.record());
        records.map(|record| (record.phase, record.fence)).collect()
    }

    pub(crate) fn account_summaries(&self) -> impl Iterator<Item = AccountSummary> {
        ACCOUNTS.into_iter().zip(&self.accounts).map(|(name, account)| {
            let holds = (0_u8..).zip(TRANSACTIONS).filter_map(|(index, txn_name)| {
                let hold = account.record().holds.get(&txn(index))?;
                Some((txn_name, hold.state))
            });
            let balance = account.record().balance;
            AccountSummary { account: name, balance, holds: holds.collect() }
        })
    }

    /// Returns the responses that the account would send to `message`, without changing the state.
    pub(crate) fn responses_to(
        &self,
        txn_index: u8,
        account: u8,
        message: &Message,
    ) -> Vec<InFlight> {
        let input = AccountInput::Received(txn(txn_index), message.clone());
        self.clone().step_account(account, input)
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

    pub(crate) fn enqueue(&mut self, in_flight: InFlight) {
        let index = self.network.partition_point(|other| *other < in_flight);
        self.network.insert(index, in_flight);
    }

    pub(crate) fn take(&mut self, in_flight: &InFlight) -> Option<()> {
        let index = self.network.iter().position(|other| other == in_flight)?;
        self.network.remove(index);
        Some(())
    }

    pub(crate) fn deliver(&mut self, in_flight: &InFlight) {
        match in_flight {
            InFlight::To(index, account, message) => {
                let input = AccountInput::Received(txn(*index), message.clone());
                let sent = self.step_account(*account, input);
                sent.into_iter().for_each(|in_flight| self.enqueue(in_flight));
            }
            InFlight::From(index, account, message) => {
                self.step_coordinator(*index, TxnInput::Received(name(*account), message.clone()));
            }
        }
    }

    pub(crate) fn finish_deferred_step(&mut self, txn: u8) {
        let input = self.node_mut(txn).deferred.remove(0);
        self.step_coordinator(txn, input);
    }

    pub(crate) fn crash(&mut self, txn: u8, rules: TwoPhaseRules) {
        let node = self.node_mut(txn);
        let record = node.coordinator.record().clone();
        node.coordinator = TxnCoordinator::restore(Some(record), rules);
        node.deferred.clear();
        node.waiting.clear();
        node.has_crashed = true;
    }

    /// Erases the coordinator's log, and with it the outbox.
    pub(crate) fn lose_log(&mut self, txn: u8, rules: TwoPhaseRules) {
        self.crash(txn, rules);
        self.network
            .retain(|in_flight| !matches!(in_flight, InFlight::To(index, ..) if *index == txn));
        let record = TxnCoordinator::after_loss(rules, 1);
        let node = self.node_mut(txn);
        node.coordinator = TxnCoordinator::restore(Some(record), rules);
        node.has_lost_log = true;
    }

    pub(crate) fn lose_account(&mut self, account: u8, rules: TwoPhaseRules) {
        self.network.retain(
            |in_flight| !matches!(in_flight, InFlight::From(_, index, _) if *index == account),
        );
        let record = Account::after_loss(rules, 1);
        self.accounts[usize::from(account)] = HashedArc::new(Account::restore(Some(record), rules));
        self.lost_accounts.push(account);
    }

    /// The accounts that have not lost their storage.
    fn intact_accounts(&self) -> impl Iterator<Item = &HashedArc<Account>> {
        let is_intact =
            |(index, _): &(u8, &HashedArc<Account>)| !self.lost_accounts.contains(index);
        (0..).zip(&self.accounts).filter(is_intact).map(|(_, account)| account)
    }

    /// Applies `input` to an account and returns the messages that it sends.
    pub(crate) fn step_account(&mut self, account: u8, input: AccountInput) -> Vec<InFlight> {
        let mut effects = Effects::<Account>::new();
        self.accounts[usize::from(account)].make_mut().step(0, input, &mut effects);
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send { to: NodeId::Object(ObjectKind::Transaction, to), message } => {
                let index = TRANSACTIONS.iter().position(|name| *name == to.as_str());
                let index = index.expect("an account knows no other transaction");
                Some(InFlight::From(index as u8, account, message))
            }
            _ => None,
        });
        sent.collect()
    }

    pub(crate) fn step_coordinator(&mut self, txn: u8, input: TxnInput) {
        let requested_legs =
            if let TxnInput::Run(run) = &input { Some(run.legs.clone()) } else { None };
        let mut effects = Effects::<TxnCoordinator>::new();
        self.node_mut(txn).coordinator.step(0, input, &mut effects);
        let mut has_responded = false;
        for effect in effects {
            match effect {
                Effect::Persist(_) => {
                    assert!(!has_responded, "it persists before it tells anybody")
                }
                Effect::Reply(reply) => {
                    has_responded = true;
                    self.check_response(txn, &reply, requested_legs.as_ref());
                }
                Effect::Archive { .. } => {}
                Effect::Withdraw => self.network.retain(
                    |in_flight| !matches!(in_flight, InFlight::To(index, ..) if *index == txn),
                ),
                Effect::Await(key) => {
                    let legs = requested_legs.clone().expect("a reply follows a client request");
                    self.node_mut(txn).waiting.push((key, legs));
                }
                Effect::Answer(key, reply) => {
                    has_responded = true;
                    let waiting = std::mem::take(&mut self.node_mut(txn).waiting);
                    let (answered, others) =
                        waiting.into_iter().partition(|waiter| waiter.0 == key);
                    self.node_mut(txn).waiting = others;
                    let answered: Vec<(u64, Legs)> = answered;
                    answered
                        .iter()
                        .for_each(|(_, legs)| self.check_response(txn, &reply, Some(legs)));
                }
                Effect::Log(kind, _) => self.check_event(txn, &kind),
                Effect::Defer(input) | Effect::DeferFor(_, input) => {
                    self.node_mut(txn).deferred.push(input);
                }
                Effect::Send { to, message } => {
                    let NodeId::Object(_, to) = to else { continue };
                    let index = (0..ACCOUNTS_MAX).find(|index| name(*index) == to);
                    let index = index.expect("a leg names one of the accounts");
                    self.enqueue(InFlight::To(txn, index, message));
                }
            }
        }
    }

    // ---- Property checks ---------------------------------------------------------------

    fn flag_if(&mut self, condition: bool, property: TransferProperty) {
        if condition {
            self.property_bits |= property.bit();
        }
    }

    fn check_response(&mut self, txn: u8, reply: &TxnReply, requested_legs: Option<&Legs>) {
        let outcome = match reply {
            TxnReply::Committed { .. } => Decision::Commit,
            TxnReply::Aborted { .. } => Decision::Abort,
            _ => return,
        };
        let record = self.node(txn).coordinator.record();
        let recorded = record.phase.decision();
        let matches_request = requested_legs.is_none_or(|legs| {
            let same = |(leg, stored): (&Leg, &TxnLeg)| {
                (&leg.account, leg.delta.get()) == (&stored.account, stored.delta)
            };
            legs.as_slice().len() == record.legs.len()
                && legs.as_slice().iter().zip(&record.legs).all(same)
        });
        let before = self.node(txn).outcome;
        self.flag_if(recorded != Some(outcome), TransferProperty::ResponseMatchesDecision);
        self.flag_if(
            before.is_some_and(|previous| previous != outcome),
            TransferProperty::ConsistentResponses,
        );
        self.flag_if(
            outcome == Decision::Commit && !matches_request,
            TransferProperty::ResultMatchesRequest,
        );
        let node = self.node_mut(txn);
        node.outcome = Some(outcome);
        node.n_responses += 1;
        let is_second = node.n_responses == 2;
        self.flag_if(is_second, TransferProperty::TwoResponses);
    }

    fn check_event(&mut self, index: u8, event: &TraceKind) {
        match event {
            TraceKind::DecisionRecorded { decision, .. }
            | TraceKind::TransactionDone { decision } => {
                let holds = |account: &HashedArc<Account>| {
                    let hold = account.record().holds.get(&txn(index));
                    // A tombstone has no amount. A participant that aborted after it voted yes
                    // violates agreement instead.
                    hold.is_some_and(|hold| hold.state != HoldState::Aborted || hold.delta != 0)
                };
                let all_hold = self.intact_accounts().all(holds);
                self.flag_if(
                    *decision == Decision::Commit && !all_hold,
                    TransferProperty::Validity,
                );
                let before = self.node(index).decision;
                self.flag_if(
                    before.is_some_and(|before| before != *decision),
                    TransferProperty::Stability,
                );
                self.node_mut(index).decision = Some(*decision);
            }
            TraceKind::VoteIgnored { .. } => self.flag_if(true, TransferProperty::LateVote),
            _ => {}
        }
    }

    /// Checks the properties that depend only on the current state.
    pub(crate) fn check_properties(&mut self) {
        for index in 0..self.nodes.len() {
            self.check_transaction(index as u8);
        }
        let records = || self.accounts.iter().map(|account| account.record());
        let is_overdrawn =
            records().any(|record| record.balance.is_some_and(|balance| balance < 0));
        let total: i64 = records().filter_map(|record| record.balance).sum();
        // Balances are final once no transaction is preparing, no participant is in doubt and no
        // message to a participant is in flight.
        let is_decided = |node: &HashedArc<CoordinatorNode>| node.phase() != Phase::Preparing;
        let in_doubt = records().any(|record| record.in_doubt().next().is_some());
        let is_delivered =
            !self.network.iter().any(|in_flight| matches!(in_flight, InFlight::To(..)));
        let is_settled = self.nodes.iter().all(is_decided) && !in_doubt && is_delivered;
        // Money lost with an account's storage is not a violation.
        let is_unbalanced =
            is_settled && total != self.initial_total && self.lost_accounts.is_empty();
        self.flag_if(is_overdrawn, TransferProperty::NoOverdraft);
        self.flag_if(is_unbalanced, TransferProperty::MoneyConserved);
    }

    fn check_transaction(&mut self, index: u8) {
        let state = |account: &HashedArc<Account>| {
            account.record().holds.get(&txn(index)).map(|hold| hold.state)
        };
        let holds: Vec<_> = self.intact_accounts().map(state).collect();
        let any = |state: HoldState| holds.contains(&Some(state));
        let all = |state: HoldState| holds.iter().all(|hold| *hold == Some(state));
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
        &self.nodes[usize::from(txn)]
    }

    fn node_mut(&mut self, txn: u8) -> &mut CoordinatorNode {
        self.nodes[usize::from(txn)].make_mut()
    }
}

impl CoordinatorNode {
    fn phase(&self) -> Phase {
        self.coordinator.record().phase
    }
}
