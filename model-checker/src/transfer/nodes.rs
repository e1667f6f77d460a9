//! One step of a coordinator or of a participant.
//!
//! Invariant: a step depends only on its node, its input and the model, so its result can be reused.

use protocol::ids::{NodeId, ObjectKind};
use protocol::machine::{Effect, Effects, Machine};
use protocol::trace::TraceKind;
use protocol::transaction::account::{Account, AccountInput, HoldState};
use protocol::transaction::coordinator::{Phase, TxnCoordinator, TxnInput, TxnLeg, TxnReply};
use protocol::transaction::{Decision, Leg, Legs, TwoPhaseRules};

use crate::hashed_arc::HashedArc;
use crate::model::Property as _;
use crate::property::TransferProperty;
use crate::transfer::{
    ACCOUNTS_MAX, ClientRequest, InFlight, TRANSACTIONS, TransferModel, name, txn,
};

/// A coordinator, with the history variables used to check the properties.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct CoordinatorNode {
    /// The index of its transaction.
    txn: u8,
    pub(crate) coordinator: TxnCoordinator,
    /// The pending second halves of non-atomic steps.
    pub(crate) deferred: Vec<TxnInput>,
    /// Clients that await a response: the wait key and the legs that each requested.
    waiting: Vec<(u64, Legs)>,
    /// The last decision that the coordinator recorded.
    pub(crate) decision: Option<Decision>,
    /// The last outcome that a client received.
    outcome: Option<Decision>,
    n_responses: u8,
    pub(crate) has_crashed: bool,
    /// After a log loss, only an operator can resolve in-doubt participants.
    pub(crate) has_lost_log: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum CoordinatorInput {
    Run(ClientRequest),
    /// A participant's message arrives, or the call that carries the coordinator's own fails.
    Message(HashedArc<InFlight>),
    Alarm,
    /// The second write of a non-atomic step is persisted.
    Complete,
    Crash,
    LoseLog,
}

#[derive(Debug)]
pub(crate) struct CoordinatorStep {
    pub(crate) node: HashedArc<CoordinatorNode>,
    /// Whether the messages that it sent in earlier steps are gone.
    pub(crate) empties_outbox: bool,
    pub(crate) sent: Vec<HashedArc<InFlight>>,
    /// Whether it has recorded COMMIT, which is valid only if every participant has voted yes.
    pub(crate) commits: bool,
    pub(crate) property_bits: u32,
}

/// A participant, with the facts that the properties need in every state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct AccountNode {
    index: u8,
    pub(crate) account: Account,
    /// The state of its hold for each transaction.
    pub(crate) holds: [Option<HoldState>; TRANSACTIONS.len()],
    pub(crate) has_lost_storage: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum ParticipantInput {
    Message(HashedArc<InFlight>),
    Inquire,
    LoseStorage,
}

#[derive(Debug)]
pub(crate) struct AccountStep {
    pub(crate) node: HashedArc<AccountNode>,
    pub(crate) sent: Vec<HashedArc<InFlight>>,
}

impl CoordinatorNode {
    pub(crate) fn new(txn: u8, rules: TwoPhaseRules) -> Self {
        Self {
            txn,
            coordinator: TxnCoordinator::restore(None, rules),
            deferred: Vec::new(),
            waiting: Vec::new(),
            decision: None,
            outcome: None,
            n_responses: 0,
            has_crashed: false,
            has_lost_log: false,
        }
    }

    pub(crate) fn phase(&self) -> Phase {
        self.coordinator.record().phase
    }

    pub(crate) fn step(&self, model: &TransferModel, input: &CoordinatorInput) -> CoordinatorStep {
        let mut step = CoordinatorStep {
            node: HashedArc::new(self.clone()),
            empties_outbox: false,
            sent: Vec::new(),
            commits: false,
            property_bits: 0,
        };
        match input {
            CoordinatorInput::Run(request) => step.apply(TxnInput::Run(model.run(*request))),
            CoordinatorInput::Message(in_flight) => step.apply(match (**in_flight).clone() {
                InFlight::From(_, account, message) => TxnInput::Received(name(account), message),
                InFlight::To(_, account, message) => TxnInput::Undelivered(name(account), message),
            }),
            CoordinatorInput::Alarm => step.apply(TxnInput::Recover),
            CoordinatorInput::Complete => {
                let input = step.node.make_mut().deferred.remove(0);
                step.apply(input);
            }
            CoordinatorInput::Crash | CoordinatorInput::LoseLog => {
                // The outbox is part of the log.
                step.empties_outbox = *input == CoordinatorInput::LoseLog;
                step.node.make_mut().crash(model.rules, step.empties_outbox);
            }
        }
        step
    }

    fn crash(&mut self, rules: TwoPhaseRules, loses_log: bool) {
        let record = match loses_log {
            true => TxnCoordinator::after_loss(rules, 1),
            false => self.coordinator.record().clone(),
        };
        self.coordinator = TxnCoordinator::restore(Some(record), rules);
        self.deferred.clear();
        self.waiting.clear();
        self.has_crashed = true;
        self.has_lost_log |= loses_log;
    }
}

impl CoordinatorStep {
    fn apply(&mut self, input: TxnInput) {
        let requested_legs =
            if let TxnInput::Run(run) = &input { Some(run.legs.clone()) } else { None };
        let mut effects = Effects::<TxnCoordinator>::new();
        self.node.make_mut().coordinator.step(0, input, &mut effects);
        let mut has_responded = false;
        for effect in effects {
            match effect {
                Effect::Persist(_) => {
                    assert!(!has_responded, "it persists before it tells anybody")
                }
                Effect::Reply(reply) => {
                    has_responded = true;
                    self.check_response(&reply, requested_legs.as_ref());
                }
                Effect::Archive { .. } => {}
                Effect::Withdraw => (self.empties_outbox, self.sent) = (true, Vec::new()),
                Effect::Await(key) => {
                    let legs = requested_legs.clone().expect("a reply follows a client request");
                    self.node.make_mut().waiting.push((key, legs));
                }
                Effect::Answer(key, reply) => {
                    has_responded = true;
                    let waiting = &mut self.node.make_mut().waiting;
                    for (_, legs) in Vec::from_iter(waiting.extract_if(.., |it| it.0 == key)) {
                        self.check_response(&reply, Some(&legs));
                    }
                }
                Effect::Log(kind, _) => self.check_event(&kind),
                Effect::Defer(input) | Effect::DeferFor(_, input) => {
                    self.node.make_mut().deferred.push(input);
                }
                Effect::Send { to, message } => {
                    let NodeId::Object(_, to) = to else { continue };
                    let index = (0..ACCOUNTS_MAX).find(|index| name(*index) == to);
                    let index = index.expect("a leg names one of the accounts");
                    self.sent.push(HashedArc::new(InFlight::To(self.node.txn, index, message)));
                }
            }
        }
    }

    fn flag_if(&mut self, condition: bool, property: TransferProperty) {
        if condition {
            self.property_bits |= property.bit();
        }
    }

    fn check_response(&mut self, reply: &TxnReply, requested_legs: Option<&Legs>) {
        let outcome = match reply {
            TxnReply::Committed { .. } => Decision::Commit,
            TxnReply::Aborted { .. } => Decision::Abort,
            _ => return,
        };
        let record = self.node.coordinator.record();
        let recorded = record.phase.decision();
        let matches_request = requested_legs.is_none_or(|legs| {
            let same = |(leg, stored): (&Leg, &TxnLeg)| {
                (&leg.account, leg.delta.get()) == (&stored.account, stored.delta)
            };
            legs.as_slice().len() == record.legs.len()
                && legs.as_slice().iter().zip(&record.legs).all(same)
        });
        let before = self.node.outcome;
        self.flag_if(recorded != Some(outcome), TransferProperty::ResponseMatchesDecision);
        self.flag_if(
            before.is_some_and(|previous| previous != outcome),
            TransferProperty::ConsistentResponses,
        );
        self.flag_if(
            outcome == Decision::Commit && !matches_request,
            TransferProperty::ResultMatchesRequest,
        );
        let node = self.node.make_mut();
        node.outcome = Some(outcome);
        node.n_responses += 1;
        let is_second = node.n_responses == 2;
        self.flag_if(is_second, TransferProperty::TwoResponses);
    }

    fn check_event(&mut self, event: &TraceKind) {
        match event {
            TraceKind::DecisionRecorded { decision, .. }
            | TraceKind::TransactionDone { decision } => {
                self.commits |= *decision == Decision::Commit;
                let before = self.node.make_mut().decision.replace(*decision);
                let has_changed = before.is_some_and(|before| before != *decision);
                self.flag_if(has_changed, TransferProperty::Stability);
            }
            TraceKind::VoteIgnored { .. } => self.flag_if(true, TransferProperty::LateVote),
            _ => {}
        }
    }
}

impl AccountNode {
    pub(crate) fn new(index: u8, account: Account, has_lost_storage: bool) -> Self {
        let holds = [0, 1].map(|it| account.record().holds.get(&txn(it)).map(|hold| hold.state));
        Self { index, account, holds, has_lost_storage }
    }

    /// A tombstone has no amount. A participant that aborted after it voted yes violates agreement
    /// instead.
    pub(crate) fn has_voted_yes(&self, txn_index: u8) -> bool {
        let hold = self.account.record().holds.get(&txn(txn_index));
        hold.is_some_and(|hold| hold.state != HoldState::Aborted || hold.delta != 0)
    }

    pub(crate) fn step(&self, rules: TwoPhaseRules, input: &ParticipantInput) -> AccountStep {
        let (mut account, mut effects) = (self.account.clone(), Effects::<Account>::new());
        match input {
            ParticipantInput::Message(in_flight) => {
                let (InFlight::To(index, _, message) | InFlight::From(index, _, message)) =
                    &**in_flight;
                account.step(0, AccountInput::Received(txn(*index), message.clone()), &mut effects);
            }
            ParticipantInput::Inquire => account.step(0, AccountInput::InquireNow, &mut effects),
            ParticipantInput::LoseStorage => {
                account = Account::restore(Some(Account::after_loss(rules, 1)), rules);
            }
        }
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send { to: NodeId::Object(ObjectKind::Transaction, to), message } => {
                let index = TRANSACTIONS.iter().position(|name| *name == to.as_str());
                let index = index.expect("an account knows no other transaction");
                Some(HashedArc::new(InFlight::From(index as u8, self.index, message)))
            }
            _ => None,
        });
        let has_lost_storage = self.has_lost_storage || *input == ParticipantInput::LoseStorage;
        let node = HashedArc::new(Self::new(self.index, account, has_lost_storage));
        AccountStep { node, sent: sent.collect() }
    }
}
