//! One state of it, and what can happen next.

use core::fmt;

use protocol::ids::{NodeId, ObjectKind};
use protocol::machine::{Effect, Effects, Machine};
use protocol::transaction::Decision;
use protocol::transaction::acceptor::Acceptor;
use protocol::transaction::account::{Account, AccountInput, AccountRecord, HoldState};
use protocol::transaction::coordinator::{Phase, TxnCoordinator, TxnInput};
use protocol::transaction::message::Message;

use super::{ACCOUNTS, Protocol, Silence, TRANSACTION, Times, name};
use crate::hashed_arc::Part;
use crate::model::World;
use crate::property::Claim;

/// An account asks its coordinator when its alarm rings first, and goes on alone the next time.
const RINGS: u8 = 2;

/// One of those who take part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Party {
    /// The coordinator.
    Coordinator,
    /// An account, by its place.
    Account(u8),
    /// An acceptor, by its place.
    Acceptor(u8),
}

/// A message on its way.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Letter {
    /// Who sent it.
    pub from: Party,
    /// Whom it is for.
    pub to: Party,
    /// What it says.
    pub message: Message,
}

/// One step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// A caller runs the transfer.
    Run,
    /// A message arrives.
    Arrive(Letter),
    /// A message is lost, and nobody is told.
    Lose(Letter),
    /// The coordinator dies and stays down.
    Crash,
    /// It comes back with its record, and its alarm rings.
    Return,
    /// Its alarm rings.
    Ring,
    /// An account's alarm rings.
    AccountRing(u8),
    /// An account dies and is back at once, with its record.
    AccountCrash(u8),
    /// An account, or an acceptor, is back at once without anything.
    LoseStorage(Party),
}

/// One state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    coordinator: Part<TxnCoordinator>,
    is_down: bool,
    accounts: Vec<Part<Account>>,
    acceptors: Vec<Part<Acceptor>>,
    network: Vec<Letter>,
    left: Times,
    /// Rings of each account that are left.
    rings: [u8; 2],
    /// Accounts that have lost what they had stored.
    lost: [bool; 2],
    told: u32,
}

/// What became of a letter within the step that sent it, or that crashed whom it was for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    Arrived,
    Lost,
}

/// Of several, in order.
pub(crate) type Fates = Vec<(Letter, Fate)>;

impl Party {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Coordinator => TRANSACTION,
            Self::Account(index) => ACCOUNTS[index as usize],
            Self::Acceptor(index) => super::ACCEPTORS[index as usize],
        }
    }

    fn node(self) -> NodeId {
        let kind = match self {
            Self::Coordinator => ObjectKind::Transaction,
            Self::Account(_) => ObjectKind::Account,
            Self::Acceptor(_) => ObjectKind::Acceptor,
        };
        NodeId::Object(kind, name(self.name()))
    }

    fn of(node: &NodeId) -> Self {
        let place = |names: &[&str]| {
            let place = names.iter().position(|name| *name == node.name());
            place.expect("nobody knows anybody else") as u8
        };
        match node.object_kind() {
            Some(ObjectKind::Account) => Self::Account(place(&ACCOUNTS)),
            Some(ObjectKind::Acceptor) => Self::Acceptor(place(&super::ACCEPTORS)),
            _ => Self::Coordinator,
        }
    }
}

impl fmt::Display for Letter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} from {} to {}", self.message, self.from.name(), self.to.name())
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Run => f.write_str("a client starts the transfer"),
            Self::Arrive(letter) => write!(f, "delivered: {letter}"),
            Self::Lose(letter) => write!(f, "lost: {letter}"),
            Self::Crash => f.write_str("the coordinator crashes"),
            Self::Return => f.write_str("the coordinator restarts"),
            Self::Ring => f.write_str("the coordinator's alarm fires"),
            Self::AccountRing(account) => {
                write!(f, "{}'s alarm fires", ACCOUNTS[*account as usize])
            }
            Self::AccountCrash(account) => write!(f, "{} crashes", ACCOUNTS[*account as usize]),
            Self::LoseStorage(party) => write!(f, "{} loses its storage", party.name()),
        }
    }
}

impl State {
    /// The messages on their way, sorted.
    pub(crate) fn network(&self) -> &[Letter] {
        &self.network
    }

    /// How far each account is; nothing when it was never asked.
    pub(crate) fn holds(&self) -> [Option<HoldState>; 2] {
        let state = |account: &Part<Account>| {
            account.record().holds.get(&name(TRANSACTION)).map(|hold| hold.state)
        };
        [state(&self.accounts[0]), state(&self.accounts[1])]
    }

    pub(crate) fn phase(&self) -> Phase {
        self.coordinator.record().phase
    }

    fn take(&mut self, letter: &Letter) -> Option<()> {
        let index = self.network.iter().position(|one| one == letter)?;
        self.network.remove(index);
        Some(())
    }

    fn coordinate(&mut self, input: TxnInput, fates: &mut Fates) {
        let sent = step(self.coordinator.make_mut(), input);
        self.post(Party::Coordinator, sent, fates);
    }

    fn tell(&mut self, account: u8, input: AccountInput, fates: &mut Fates) {
        let sent = step(self.accounts[usize::from(account)].make_mut(), input);
        self.post(Party::Account(account), sent, fates);
    }

    fn arrive(&mut self, letter: &Letter, fates: &mut Fates) {
        let (from, message) = (letter.from.node(), letter.message.clone());
        match letter.to {
            Party::Coordinator => {
                if let Some(input) = TxnCoordinator::received(&from, message) {
                    self.coordinate(input, fates);
                }
            }
            Party::Account(account) => {
                if let Some(input) = Account::received(&from, message) {
                    self.tell(account, input, fates);
                }
            }
            // An acceptor keeps what it is told and says so, as a store does: its answers arrive in
            // the same step. On their own they would be most of all states.
            Party::Acceptor(index) => {
                let Some(input) = Acceptor::received(&from, message) else { return };
                let acceptor = self.acceptors[usize::from(index)].make_mut();
                for (to, message) in step(acceptor, input) {
                    let answer = Letter { from: letter.to, to: Party::of(&to), message };
                    if self.is_heard(&answer) {
                        fates.push((answer.clone(), Fate::Arrived));
                        self.arrive(&answer, fates);
                    } else {
                        fates.push((answer, Fate::Lost));
                    }
                }
            }
        }
    }

    fn is_heard(&self, letter: &Letter) -> bool {
        letter.to != Party::Coordinator || !self.is_down
    }

    fn post(&mut self, from: Party, sent: Vec<(NodeId, Message)>, fates: &mut Fates) {
        for (to, message) in sent {
            let letter = Letter { from, to: Party::of(&to), message };
            if self.is_heard(&letter) {
                let index = self.network.partition_point(|one| *one < letter);
                self.network.insert(index, letter);
            } else {
                fates.push((letter, Fate::Lost));
            }
        }
    }

    fn look(&mut self) {
        // What stood on a lost disk is lost, and breaks nothing.
        let holds = self.holds().into_iter().zip(self.lost);
        let holds: Vec<_> = holds.filter(|(_, is_lost)| !is_lost).map(|(hold, _)| hold).collect();
        let any = |state: HoldState| holds.contains(&Some(state));
        let all = |state: HoldState| holds.iter().all(|hold| *hold == Some(state));
        let decision = self.phase().decision();
        let has_committed = any(HoldState::Committed) || decision == Some(Decision::Commit);
        let has_aborted = any(HoldState::Aborted) || decision == Some(Decision::Abort);
        let seen = [
            (has_committed && has_aborted, Claim::Agreement),
            (has_committed && holds.contains(&None), Claim::Validity),
            (any(HoldState::Committed) && any(HoldState::Aborted), Claim::MoneyConserved),
            (all(HoldState::Committed), Claim::Commits),
            (all(HoldState::Aborted), Claim::Aborts),
            (self.is_down && any(HoldState::Prepared), Claim::InDoubt),
        ];
        let seen = seen.into_iter().filter(|(is_so, _)| *is_so);
        self.told = seen.map(|(_, claim)| claim.bit()).sum();
    }
}

/// Steps a machine; what it sends.
fn step<M: Machine>(machine: &mut M, input: M::Input) -> Vec<(NodeId, Message)> {
    let mut effects = Effects::<M>::new();
    machine.step(0, input, &mut effects);
    let sent = effects.into_iter().filter_map(|effect| match effect {
        Effect::Send { to, message } => Some((to, message)),
        _ => None,
    });
    sent.collect()
}

impl World for Silence {
    type State = State;
    type Action = Action;
    type Claim = Claim;

    fn start(&self) -> State {
        let rules = self.rules();
        let account = |_| {
            let record = AccountRecord { balance: Some(100), ..AccountRecord::default() };
            Part::new(Account::restore(Some(record), rules))
        };
        let acceptor = |_: &&str| Part::new(Acceptor::restore(None, self.acceptor_rules()));
        State {
            coordinator: Part::new(TxnCoordinator::restore(None, rules)),
            is_down: false,
            accounts: (0..ACCOUNTS.len()).map(account).collect(),
            acceptors: self.acceptors().iter().map(acceptor).collect(),
            network: Vec::new(),
            left: self.times,
            rings: [0, 1].map(|account| if account < self.times.alone { RINGS } else { 0 }),
            lost: [false; 2],
            told: 0,
        }
    }

    fn actions(&self, state: &State) -> Vec<Action> {
        if state.phase() == Phase::None {
            return vec![Action::Run];
        }
        let mut letters: Vec<&Letter> = state.network.iter().collect();
        letters.dedup();
        let left = state.left;
        let mut actions: Vec<Action> =
            letters.iter().map(|letter| Action::Arrive((*letter).clone())).collect();
        if left.losses > 0 {
            actions.extend(letters.iter().map(|letter| Action::Lose((*letter).clone())));
        }
        if state.is_down {
            actions.push(Action::Return);
        } else if left.crashes > 0 {
            actions.push(Action::Crash);
        }
        let rings = !self.is_timely || letters.is_empty();
        if rings && left.rings > 0 && !state.is_down && !state.phase().is_over() {
            actions.push(Action::Ring);
        }
        for (account, hold) in (0_u8..).zip(state.holds()) {
            if hold != Some(HoldState::Prepared) {
                continue;
            }
            if rings && state.rings[usize::from(account)] > 0 {
                actions.push(Action::AccountRing(account));
            }
            if left.account_crashes > 0 {
                actions.push(Action::AccountCrash(account));
            }
        }
        if left.disks > 0 {
            let has_some = |(_, hold): &(u8, Option<HoldState>)| hold.is_some();
            let accounts = (0..).zip(state.holds()).filter(has_some);
            let accounts = accounts.map(|(account, _)| Party::Account(account));
            let keeps = |(_, one): &(u8, &Part<Acceptor>)| !one.record().transactions.is_empty();
            let acceptors = (0..).zip(&state.acceptors).filter(keeps);
            let acceptors = acceptors.map(|(acceptor, _)| Party::Acceptor(acceptor));
            actions.extend(accounts.chain(acceptors).map(Action::LoseStorage));
        }
        actions
    }

    fn next(&self, last: &State, action: &Action) -> Option<State> {
        self.step(last, action, &mut Fates::new())
    }

    fn told_bits(state: &State) -> u32 {
        state.told
    }
}

impl Silence {
    /// The state after `action`, and what became of letters on the way.
    pub(crate) fn step(&self, last: &State, action: &Action, fates: &mut Fates) -> Option<State> {
        let mut state = last.clone();
        match action {
            Action::Run => state.coordinate(TxnInput::Run(self.run()), fates),
            Action::Arrive(letter) => {
                state.take(letter)?;
                state.arrive(letter, fates);
            }
            Action::Lose(letter) => {
                state.take(letter)?;
                state.left.losses -= 1;
            }
            Action::Crash => {
                state.left.crashes -= 1;
                state.is_down = true;
                // What it had on its way is lost with it; what it has told one account, it may not
                // have told the other.
                let is_lost = |letter: &mut Letter| {
                    letter.from == Party::Coordinator || letter.to == Party::Coordinator
                };
                let lost = state.network.extract_if(.., is_lost);
                fates.extend(lost.map(|letter| (letter, Fate::Lost)));
                let record = state.coordinator.record().clone();
                let rules = state.coordinator.rules();
                state.coordinator = Part::new(TxnCoordinator::restore(Some(record), rules));
            }
            Action::Return => {
                state.is_down = false;
                state.coordinate(TxnInput::Recover, fates);
            }
            Action::Ring => {
                state.left.rings -= 1;
                state.coordinate(TxnInput::Recover, fates);
            }
            Action::AccountRing(account) => {
                state.rings[usize::from(*account)] -= 1;
                state.tell(*account, AccountInput::InquireNow, fates);
            }
            Action::AccountCrash(account) => {
                state.left.account_crashes -= 1;
                let account = &mut state.accounts[usize::from(*account)];
                let (record, rules) = (account.record().clone(), account.rules());
                *account = Part::new(Account::restore(Some(record), rules));
            }
            Action::LoseStorage(party) => {
                state.left.disks -= 1;
                // With what it had stored goes what it had yet to send.
                let is_its = |letter: &mut Letter| letter.from == *party;
                let lost = state.network.extract_if(.., is_its);
                fates.extend(lost.map(|letter| (letter, Fate::Lost)));
                match party {
                    Party::Account(index) => {
                        let left = Account::after_loss(self.rules(), 1);
                        let account = Account::restore(Some(left), self.rules());
                        state.accounts[usize::from(*index)] = Part::new(account);
                        state.lost[usize::from(*index)] = true;
                    }
                    Party::Acceptor(index) => {
                        let rules = self.acceptor_rules();
                        let acceptor =
                            Acceptor::restore(Some(Acceptor::after_loss(rules, 1)), rules);
                        state.acceptors[usize::from(*index)] = Part::new(acceptor);
                    }
                    Party::Coordinator => return None,
                }
            }
        }
        state.look();
        Some(state)
    }
}

impl Protocol {
    /// Its name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::ThreePhase => "three-phase commit",
            Self::Paxos => "Paxos Commit",
        }
    }
}
