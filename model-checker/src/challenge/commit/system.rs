//! The state and transitions of the two-phase commit challenges.

use protocol::machine::{Effect, Effects, Machine as _};
use protocol::trace::TraceKind;
use protocol::transaction::account::{
    Account, AccountInput, AccountRecord, HoldState, ResolveHold,
};
use protocol::transaction::coordinator::{Run, TxnCoordinator, TxnInput, TxnRecord, TxnReply};
use protocol::transaction::message::{Message, Vote};
use protocol::transaction::{Decision, Leg};

use super::moves::{Kind, MessageId, Move, Route};
use super::{ACCOUNTS, ALICE, BOB, Budget, CommitGame, OnTimeout, TRANSACTIONS};
use crate::challenge::game::valid;
use crate::hashed_arc::HashedArc;

/// The reason recorded with a participant's unilateral decision.
pub(super) const UNILATERAL_REASON: &str = "decided without the coordinator";

#[derive(Clone, Hash)]
pub(in crate::challenge) struct State {
    coordinators: Vec<HashedArc<TxnCoordinator>>,
    accounts: [HashedArc<Account>; 2],
    /// Sorted by route, then in send order, which is how a script selects a held message.
    network: Vec<(Route, Message)>,
    pub(super) remaining: Budget,
    /// Whether the first coordinator is down.
    pub(super) is_down: bool,
    /// The last outcome that the app received for the first transaction.
    pub(super) outcome: Option<Decision>,
}

/// Something that happened during a move. Each `usize` is an index.
pub(super) enum Event {
    /// The app sent its request for this transaction.
    Requested(usize),
    Sent(Route, Message),
    /// The `nth` message on the route, from 1, left its outbox. The call may have failed.
    Released {
        route: Route,
        nth: usize,
        has_failed: bool,
    },
    /// This transaction's coordinator logged an event.
    Logged(usize, TraceKind),
    /// The first coordinator's alarm fired.
    Alarm,
    Crashed,
    Restarted,
    /// This participant's alarm fired.
    Inquired(usize),
    DecidedAlone {
        txn: usize,
        account: usize,
        decision: Decision,
    },
}

impl Event {
    /// The kind of message that was sent, or its result if it is a response.
    pub(super) fn sent_kind(&self) -> Option<&'static str> {
        let Self::Sent(route, message) = self else { return None };
        Some(match message {
            Message::Vote { vote: Vote::Yes, .. } => "yes",
            Message::Ack { answer, .. } => answer.as_str(),
            _ => route.kind.operation(),
        })
    }
}

/// A move in progress, and then its result.
pub(super) struct Transition<'a> {
    game: &'a CommitGame,
    pub(super) events: Vec<Event>,
    pub(super) after: State,
}

impl State {
    pub(super) fn new(game: &CommitGame) -> Self {
        let account = |balance| {
            let record = AccountRecord { balance: Some(balance), ..AccountRecord::default() };
            HashedArc::new(Account::restore(Some(record), game.rules))
        };
        let coordinator = HashedArc::new(TxnCoordinator::restore(None, game.rules));
        Self {
            coordinators: vec![coordinator; game.amounts.len()],
            accounts: game.balances.map(account),
            network: Vec::new(),
            remaining: game.budget,
            is_down: false,
            outcome: None,
        }
    }

    pub(super) fn coordinator(&self, txn: usize) -> &TxnRecord {
        self.coordinators[txn].record()
    }

    pub(super) fn account(&self, account: usize) -> &AccountRecord {
        self.accounts[account].record()
    }

    pub(super) fn balance(&self, account: usize) -> i64 {
        self.account(account).balance.unwrap_or(0)
    }

    pub(super) fn hold(&self, txn: usize, account: usize) -> Option<HoldState> {
        let mut holds = self.account(account).holds.iter();
        holds.find(|(name, _)| name.as_str() == TRANSACTIONS[txn]).map(|(_, hold)| hold.state)
    }

    /// The epoch that a participant has stored for its first transaction.
    pub(super) fn stored_epoch(&self, account: usize) -> Option<u64> {
        self.account(account).holds.values().next().map(|hold| hold.fence)
    }

    /// A participant whose ACK the coordinator still counts, although it was for the opposite
    /// decision. A new attempt doesn't clear the logged ACKs.
    pub(super) fn old_ack(&self, txn: usize) -> Option<usize> {
        let record = self.coordinator(txn);
        let opposite = match record.phase.decision()? {
            Decision::Commit => HoldState::Aborted,
            Decision::Abort => HoldState::Committed,
        };
        [ALICE, BOB].into_iter().find(|account| {
            self.hold(txn, *account) == Some(opposite)
                && record.acked.iter().any(|name| name.as_str() == ACCOUNTS[*account])
        })
    }

    pub(super) fn in_flight(&self) -> impl Iterator<Item = MessageId> {
        self.network.iter().map(|(route, message)| {
            let attempt = match message {
                Message::Prepare { attempt, .. }
                | Message::Vote { attempt, .. }
                | Message::Commit { attempt, .. }
                | Message::Abort { attempt, .. } => *attempt,
                // Other messages never stay in flight between moves.
                _ => 0,
            };
            MessageId { route: *route, attempt }
        })
    }
}

impl CommitGame {
    /// Starts every transfer.
    pub(super) fn opening(&self) -> Transition<'_> {
        let mut transition = Transition { game: self, events: Vec::new(), after: State::new(self) };
        for txn in 0..self.amounts.len() {
            transition.request(txn);
            transition.deliver_undelayed();
        }
        transition
    }

    pub(super) fn transition(&self, before: &State, enabled: Move) -> Transition<'_> {
        let mut transition = Transition { game: self, events: Vec::new(), after: before.clone() };
        transition.play(enabled);
        transition.deliver_undelayed();
        transition
    }

    /// Whether a message waits for a move of its own.
    fn delays(&self, route: Route) -> bool {
        match route.kind {
            Kind::Prepare | Kind::Commit | Kind::Abort => self.delays_bob || route.account == ALICE,
            Kind::Vote => self.delays_votes,
            Kind::Ack | Kind::Inquire | Kind::Status => false,
        }
    }
}

impl Transition<'_> {
    fn play(&mut self, enabled: Move) {
        match enabled {
            Move::Deliver(message) => self.deliver(self.index_of(message)),
            Move::Fail(message) => {
                self.after.remaining.failures -= 1;
                let (route, message) = self.release(self.index_of(message), true);
                let input = TxnInput::Undelivered(valid(ACCOUNTS[route.account]), message);
                self.step_coordinator(route.txn, input);
            }
            Move::Retry => {
                self.after.remaining.retries -= 1;
                self.request(0);
            }
            Move::VoteTimeout => {
                self.after.remaining.vote_timeouts -= 1;
                self.fire_alarm();
            }
            Move::Timeout(account) => {
                // The steps that show a win's damage may exceed the budget.
                let n_left = &mut self.after.remaining.participant_timeouts;
                *n_left = n_left.saturating_sub(1);
                self.time_out(account);
            }
            Move::Crash => {
                self.after.remaining.crashes -= 1;
                self.after.is_down = true;
                let log = self.after.coordinator(0).clone();
                let restored = TxnCoordinator::restore(Some(log), self.game.rules);
                self.after.coordinators[0] = HashedArc::new(restored);
                self.events.push(Event::Crashed);
            }
            Move::Restart => {
                self.after.is_down = false;
                self.events.push(Event::Restarted);
                self.fire_alarm();
            }
        }
    }

    fn request(&mut self, txn: usize) {
        let leg = |account: usize| Leg {
            account: valid(ACCOUNTS[account]),
            delta: valid(self.game.delta(txn, account)),
        };
        let run = Run::new(valid(vec![leg(ALICE), leg(BOB)]));
        self.events.push(Event::Requested(txn));
        self.step_coordinator(txn, TxnInput::Run(run));
    }

    fn fire_alarm(&mut self) {
        self.events.push(Event::Alarm);
        self.step_coordinator(0, TxnInput::Recover);
    }

    fn time_out(&mut self, account: usize) {
        let has_peer_aborted = self.after.hold(0, 1 - account) == Some(HoldState::Aborted);
        let decision = match self.game.on_timeout {
            OnTimeout::AskCoordinator => {
                self.events.push(Event::Inquired(account));
                return self.step_account(0, account, AccountInput::InquireNow);
            }
            OnTimeout::Abort => Decision::Abort,
            OnTimeout::AskPeer if has_peer_aborted => Decision::Abort,
            OnTimeout::Commit | OnTimeout::AskPeer => Decision::Commit,
        };
        self.decide_alone(0, account, decision);
    }

    /// A participant never decides unilaterally, so a fix that does uses a heuristic decision.
    fn decide_alone(&mut self, txn: usize, account: usize, decision: Decision) {
        self.events.push(Event::DecidedAlone { txn, account, decision });
        let (transaction, reason) = (valid(TRANSACTIONS[txn]), valid(UNILATERAL_REASON.to_owned()));
        let resolve = ResolveHold { transaction, decision, reason };
        self.step_account(txn, account, AccountInput::Resolve(resolve));
    }

    fn index_of(&self, message: MessageId) -> usize {
        let index = self.after.in_flight().position(|other| other == message);
        index.expect("an enabled move names a message in flight")
    }

    fn deliver_undelayed(&mut self) {
        let game = self.game;
        while let Some(index) =
            self.after.network.iter().position(|(route, _)| !game.delays(*route))
        {
            self.deliver(index);
        }
    }

    fn deliver(&mut self, index: usize) {
        let Route { txn, account, kind } = self.after.network[index].0;
        let would_overdraw = self.after.balance(account) + self.game.delta(txn, account) < 0;
        if kind == Kind::Commit && self.game.rechecks_on_commit && would_overdraw {
            self.decide_alone(txn, account, Decision::Abort);
        }
        let (_, message) = self.release(index, self.after.is_down);
        if self.after.is_down {
            // Only an inquiry is sent to a coordinator that is down.
            self.step_account(txn, account, AccountInput::Undelivered(valid(TRANSACTIONS[txn])));
        } else if kind.is_from_coordinator() {
            let input = AccountInput::Received(valid(TRANSACTIONS[txn]), message);
            self.step_account(txn, account, input);
        } else {
            self.step_coordinator(txn, TxnInput::Received(valid(ACCOUNTS[account]), message));
        }
    }

    fn release(&mut self, index: usize, has_failed: bool) -> (Route, Message) {
        let (route, message) = self.after.network.remove(index);
        let n_older =
            self.after.network[..index].iter().filter(|(other, _)| *other == route).count();
        self.events.push(Event::Released { route, nth: n_older + 1, has_failed });
        (route, message)
    }

    fn send(&mut self, txn: usize, account: usize, message: Message) {
        let route = Route { txn, account, kind: Kind::of(&message) };
        self.events.push(Event::Sent(route, message.clone()));
        let index = self.after.network.partition_point(|(other, _)| *other <= route);
        self.after.network.insert(index, (route, message));
    }

    fn step_account(&mut self, txn: usize, account: usize, input: AccountInput) {
        let mut effects = Effects::<Account>::new();
        self.after.accounts[account].make_mut().step(0, input, &mut effects);
        for effect in effects {
            if let Effect::Send { message, .. } = effect {
                self.send(txn, account, message);
            }
        }
    }

    fn step_coordinator(&mut self, txn: usize, input: TxnInput) {
        let mut effects = Effects::<TxnCoordinator>::new();
        self.after.coordinators[txn].make_mut().step(0, input, &mut effects);
        for effect in effects {
            match effect {
                Effect::Send { to, message } => {
                    let account = if to.name() == ACCOUNTS[ALICE] { ALICE } else { BOB };
                    self.send(txn, account, message);
                }
                Effect::Log(kind, _) => self.events.push(Event::Logged(txn, kind)),
                Effect::Reply(reply) | Effect::Answer(_, reply) if txn == 0 => match reply {
                    TxnReply::Committed { .. } => self.after.outcome = Some(Decision::Commit),
                    TxnReply::Aborted { .. } => self.after.outcome = Some(Decision::Abort),
                    _ => {}
                },
                _ => {}
            }
        }
    }
}
