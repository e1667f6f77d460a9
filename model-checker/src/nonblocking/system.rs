//! The states and transitions of the nonblocking commit model.

use core::fmt;

use protocol::ids::{NodeId, ObjectKind};
use protocol::machine::{Effect, Effects, Machine};
use protocol::transaction::Decision;
use protocol::transaction::acceptor::Acceptor;
use protocol::transaction::account::{Account, AccountInput, AccountRecord, HoldState};
use protocol::transaction::coordinator::{Phase, TxnCoordinator, TxnInput};
use protocol::transaction::message::Message;

use super::{ACCOUNTS, NonblockingBounds, NonblockingModel, TRANSACTION, name};
use crate::hashed_arc::HashedArc;
use crate::model::Model;
use crate::model::Property as _;
use crate::property::TransferProperty;

/// A participant asks the coordinator on its first timeout, and runs the termination protocol on
/// its second.
const TIMEOUTS_PER_PARTICIPANT: u8 = 2;

/// A node in the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Node {
    /// The coordinator.
    Coordinator,
    /// A participant, by index.
    Account(u8),
    /// An acceptor, by index.
    Acceptor(u8),
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Envelope {
    /// The sender.
    pub from: Node,
    /// The recipient.
    pub to: Node,
    /// The payload.
    pub message: Message,
}

/// A transition of the nonblocking commit model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// A client starts the transfer.
    Run,
    /// A message is delivered.
    Deliver(Envelope),
    /// A message is dropped without an error.
    Lose(Envelope),
    /// The coordinator crashes and stays down.
    Crash,
    /// The coordinator restarts from its log, and its alarm fires.
    Restart,
    /// The coordinator's alarm fires.
    FireAlarm,
    /// A participant's alarm fires.
    FireAccountAlarm(u8),
    /// A participant crashes and restarts immediately with its storage intact.
    AccountCrash(u8),
    /// A participant or an acceptor restarts immediately with empty storage.
    LoseStorage(Node),
}

/// The global state of the nonblocking commit model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    coordinator: HashedArc<TxnCoordinator>,
    is_down: bool,
    accounts: Vec<HashedArc<Account>>,
    acceptors: Vec<HashedArc<Acceptor>>,
    network: Vec<Envelope>,
    remaining: NonblockingBounds,
    /// The remaining timeouts of each participant.
    timeouts_left: [u8; 2],
    /// Whether each participant has lost its storage.
    has_lost_storage: [bool; 2],
    property_bits: u32,
}

/// The outcome for a message that is delivered or dropped as a side effect of a step: the step
/// sent it, or crashed its sender or recipient.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Delivery {
    Delivered,
    Lost,
}

/// A step's implicit deliveries and drops, in order.
pub(crate) type Deliveries = Vec<(Envelope, Delivery)>;

impl Node {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Coordinator => TRANSACTION,
            Self::Account(index) => ACCOUNTS[index as usize],
            Self::Acceptor(index) => super::ACCEPTORS[index as usize],
        }
    }

    fn node_id(self) -> NodeId {
        let kind = match self {
            Self::Coordinator => ObjectKind::Transaction,
            Self::Account(_) => ObjectKind::Account,
            Self::Acceptor(_) => ObjectKind::Acceptor,
        };
        NodeId::Object(kind, name(self.name()))
    }

    fn from_node_id(node_id: &NodeId) -> Self {
        let index_in = |names: &[&str]| {
            let index = names.iter().position(|name| *name == node_id.name());
            index.expect("messages name only modeled nodes") as u8
        };
        match node_id.object_kind() {
            Some(ObjectKind::Account) => Self::Account(index_in(&ACCOUNTS)),
            Some(ObjectKind::Acceptor) => Self::Acceptor(index_in(&super::ACCEPTORS)),
            _ => Self::Coordinator,
        }
    }
}

impl fmt::Display for Envelope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} from {} to {}", self.message, self.from.name(), self.to.name())
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Run => f.write_str("a client starts the transfer"),
            Self::Deliver(envelope) => write!(f, "delivered: {envelope}"),
            Self::Lose(envelope) => write!(f, "lost: {envelope}"),
            Self::Crash => f.write_str("the coordinator crashes"),
            Self::Restart => f.write_str("the coordinator restarts"),
            Self::FireAlarm => f.write_str("the coordinator's alarm fires"),
            Self::FireAccountAlarm(account) => {
                write!(f, "{}'s alarm fires", ACCOUNTS[*account as usize])
            }
            Self::AccountCrash(account) => write!(f, "{} crashes", ACCOUNTS[*account as usize]),
            Self::LoseStorage(node) => write!(f, "{} loses its storage", node.name()),
        }
    }
}

impl State {
    /// The messages in flight, sorted.
    pub(crate) fn network(&self) -> &[Envelope] {
        &self.network
    }

    /// Each participant's state for the transaction, or `None` if it has no record of it.
    pub(crate) fn holds(&self) -> [Option<HoldState>; 2] {
        let state = |account: &HashedArc<Account>| {
            account.record().holds.get(&name(TRANSACTION)).map(|hold| hold.state)
        };
        [state(&self.accounts[0]), state(&self.accounts[1])]
    }

    pub(crate) fn phase(&self) -> Phase {
        self.coordinator.record().phase
    }

    fn take(&mut self, envelope: &Envelope) -> Option<()> {
        let index = self.network.iter().position(|other| other == envelope)?;
        self.network.remove(index);
        Some(())
    }

    fn step_coordinator(&mut self, input: TxnInput, deliveries: &mut Deliveries) {
        let sent = step(self.coordinator.make_mut(), input);
        self.enqueue(Node::Coordinator, sent, deliveries);
    }

    fn step_account(&mut self, account: u8, input: AccountInput, deliveries: &mut Deliveries) {
        let sent = step(self.accounts[usize::from(account)].make_mut(), input);
        self.enqueue(Node::Account(account), sent, deliveries);
    }

    fn deliver(&mut self, envelope: &Envelope, deliveries: &mut Deliveries) {
        let (from, message) = (envelope.from.node_id(), envelope.message.clone());
        match envelope.to {
            Node::Coordinator => {
                if let Some(input) = TxnCoordinator::received(&from, message) {
                    self.step_coordinator(input, deliveries);
                }
            }
            Node::Account(account) => {
                if let Some(input) = Account::received(&from, message) {
                    self.step_account(account, input, deliveries);
                }
            }
            // An acceptor behaves like a store: it persists a value and responds. Its responses are
            // delivered in the same step, because separate steps would dominate the state space.
            Node::Acceptor(index) => {
                let Some(input) = Acceptor::received(&from, message) else { return };
                let acceptor = self.acceptors[usize::from(index)].make_mut();
                for (to, message) in step(acceptor, input) {
                    let response =
                        Envelope { from: envelope.to, to: Node::from_node_id(&to), message };
                    if self.is_deliverable(&response) {
                        deliveries.push((response.clone(), Delivery::Delivered));
                        self.deliver(&response, deliveries);
                    } else {
                        deliveries.push((response, Delivery::Lost));
                    }
                }
            }
        }
    }

    /// Whether the recipient is up.
    fn is_deliverable(&self, envelope: &Envelope) -> bool {
        envelope.to != Node::Coordinator || !self.is_down
    }

    fn enqueue(&mut self, from: Node, sent: Vec<(NodeId, Message)>, deliveries: &mut Deliveries) {
        for (to, message) in sent {
            let envelope = Envelope { from, to: Node::from_node_id(&to), message };
            if self.is_deliverable(&envelope) {
                let index = self.network.partition_point(|other| *other < envelope);
                self.network.insert(index, envelope);
            } else {
                deliveries.push((envelope, Delivery::Lost));
            }
        }
    }

    fn check_properties(&mut self) {
        // A participant that lost its storage does not count toward any property.
        let holds = self.holds().into_iter().zip(self.has_lost_storage);
        let holds: Vec<_> = holds.filter(|(_, is_lost)| !is_lost).map(|(hold, _)| hold).collect();
        let any = |state: HoldState| holds.contains(&Some(state));
        let all = |state: HoldState| holds.iter().all(|hold| *hold == Some(state));
        let decision = self.phase().decision();
        let has_committed = any(HoldState::Committed) || decision == Some(Decision::Commit);
        let has_aborted = any(HoldState::Aborted) || decision == Some(Decision::Abort);
        let checks = [
            (has_committed && has_aborted, TransferProperty::Agreement),
            (has_committed && holds.contains(&None), TransferProperty::Validity),
            (
                any(HoldState::Committed) && any(HoldState::Aborted),
                TransferProperty::MoneyConserved,
            ),
            (all(HoldState::Committed), TransferProperty::Commits),
            (all(HoldState::Aborted), TransferProperty::Aborts),
            (self.is_down && any(HoldState::Prepared), TransferProperty::InDoubt),
        ];
        let checks = checks.into_iter().filter(|(condition, _)| *condition);
        self.property_bits = checks.map(|(_, property)| property.bit()).sum();
    }
}

/// Applies `input` to a state machine and returns the messages that it sends.
fn step<M: Machine>(machine: &mut M, input: M::Input) -> Vec<(NodeId, Message)> {
    let mut effects = Effects::<M>::new();
    machine.step(0, input, &mut effects);
    let sent = effects.into_iter().filter_map(|effect| match effect {
        Effect::Send { to, message } => Some((to, message)),
        _ => None,
    });
    sent.collect()
}

impl Model for NonblockingModel {
    type State = State;
    type Action = Action;
    type Property = TransferProperty;
    type Tables = ();

    fn checks(&self, property: TransferProperty) -> bool {
        use TransferProperty::{Aborts, Agreement, Commits, InDoubt, MoneyConserved, Validity};
        matches!(property, Agreement | Validity | MoneyConserved | Commits | Aborts | InDoubt)
    }

    fn start(&self) -> State {
        let rules = self.rules();
        let account = |_| {
            let record = AccountRecord { balance: Some(100), ..AccountRecord::default() };
            HashedArc::new(Account::restore(Some(record), rules))
        };
        let acceptor = |_: &&str| HashedArc::new(Acceptor::restore(None, self.acceptor_rules()));
        State {
            coordinator: HashedArc::new(TxnCoordinator::restore(None, rules)),
            is_down: false,
            accounts: (0..ACCOUNTS.len()).map(account).collect(),
            acceptors: self.acceptors().iter().map(acceptor).collect(),
            network: Vec::new(),
            remaining: self.bounds,
            timeouts_left: [0, 1].map(|account| {
                if account < self.bounds.timeouts { TIMEOUTS_PER_PARTICIPANT } else { 0 }
            }),
            has_lost_storage: [false; 2],
            property_bits: 0,
        }
    }

    fn actions(&self, state: &State) -> Vec<Action> {
        if state.phase() == Phase::None {
            return vec![Action::Run];
        }
        let mut envelopes: Vec<&Envelope> = state.network.iter().collect();
        envelopes.dedup();
        let remaining = state.remaining;
        let mut actions: Vec<Action> =
            envelopes.iter().map(|envelope| Action::Deliver((*envelope).clone())).collect();
        if remaining.losses > 0 {
            actions.extend(envelopes.iter().map(|envelope| Action::Lose((*envelope).clone())));
        }
        if state.is_down {
            actions.push(Action::Restart);
        } else if remaining.crashes > 0 {
            actions.push(Action::Crash);
        }
        let can_fire = !self.is_timely || envelopes.is_empty();
        if can_fire && remaining.alarms > 0 && !state.is_down && !state.phase().is_over() {
            actions.push(Action::FireAlarm);
        }
        for (account, hold) in (0_u8..).zip(state.holds()) {
            if hold != Some(HoldState::Prepared) {
                continue;
            }
            if can_fire && state.timeouts_left[usize::from(account)] > 0 {
                actions.push(Action::FireAccountAlarm(account));
            }
            if remaining.account_crashes > 0 {
                actions.push(Action::AccountCrash(account));
            }
        }
        if remaining.storage_losses > 0 {
            let has_record = |(_, hold): &(u8, Option<HoldState>)| hold.is_some();
            let accounts = (0..).zip(state.holds()).filter(has_record);
            let accounts = accounts.map(|(account, _)| Node::Account(account));
            let has_votes = |(_, acceptor): &(u8, &HashedArc<Acceptor>)| {
                !acceptor.record().transactions.is_empty()
            };
            let acceptors = (0..).zip(&state.acceptors).filter(has_votes);
            let acceptors = acceptors.map(|(acceptor, _)| Node::Acceptor(acceptor));
            actions.extend(accounts.chain(acceptors).map(Action::LoseStorage));
        }
        actions
    }

    fn next(&self, last: &State, action: &Action) -> Option<State> {
        self.step(last, action, &mut Deliveries::new())
    }

    fn property_bits(state: &State) -> u32 {
        state.property_bits
    }
}

impl NonblockingModel {
    /// Returns the successor state, and appends the step's implicit deliveries to `deliveries`.
    pub(crate) fn step(
        &self,
        last: &State,
        action: &Action,
        deliveries: &mut Deliveries,
    ) -> Option<State> {
        let mut state = last.clone();
        match action {
            Action::Run => state.step_coordinator(TxnInput::Run(self.run()), deliveries),
            Action::Deliver(envelope) => {
                state.take(envelope)?;
                state.deliver(envelope, deliveries);
            }
            Action::Lose(envelope) => {
                state.take(envelope)?;
                state.remaining.losses -= 1;
            }
            Action::Crash => {
                state.remaining.crashes -= 1;
                state.is_down = true;
                // Messages to and from the coordinator are lost, so a broadcast may have reached
                // only one participant.
                let is_lost = |envelope: &mut Envelope| {
                    envelope.from == Node::Coordinator || envelope.to == Node::Coordinator
                };
                let lost = state.network.extract_if(.., is_lost);
                deliveries.extend(lost.map(|envelope| (envelope, Delivery::Lost)));
                let record = state.coordinator.record().clone();
                let rules = state.coordinator.rules();
                state.coordinator = HashedArc::new(TxnCoordinator::restore(Some(record), rules));
            }
            Action::Restart => {
                state.is_down = false;
                state.step_coordinator(TxnInput::Recover, deliveries);
            }
            Action::FireAlarm => {
                state.remaining.alarms -= 1;
                state.step_coordinator(TxnInput::Recover, deliveries);
            }
            Action::FireAccountAlarm(account) => {
                state.timeouts_left[usize::from(*account)] -= 1;
                state.step_account(*account, AccountInput::InquireNow, deliveries);
            }
            Action::AccountCrash(account) => {
                state.remaining.account_crashes -= 1;
                let account = &mut state.accounts[usize::from(*account)];
                let (record, rules) = (account.record().clone(), account.rules());
                *account = HashedArc::new(Account::restore(Some(record), rules));
            }
            Action::LoseStorage(node) => {
                state.remaining.storage_losses -= 1;
                // The node's outbox is lost with its storage.
                let is_from_node = |envelope: &mut Envelope| envelope.from == *node;
                let lost = state.network.extract_if(.., is_from_node);
                deliveries.extend(lost.map(|envelope| (envelope, Delivery::Lost)));
                match node {
                    Node::Account(index) => {
                        let record = Account::after_loss(self.rules(), 1);
                        let account = Account::restore(Some(record), self.rules());
                        state.accounts[usize::from(*index)] = HashedArc::new(account);
                        state.has_lost_storage[usize::from(*index)] = true;
                    }
                    Node::Acceptor(index) => {
                        let rules = self.acceptor_rules();
                        let acceptor =
                            Acceptor::restore(Some(Acceptor::after_loss(rules, 1)), rules);
                        state.acceptors[usize::from(*index)] = HashedArc::new(acceptor);
                    }
                    Node::Coordinator => return None,
                }
            }
        }
        state.check_properties();
        Some(state)
    }
}
