//! One state of a transfer: coordinators, accounts, and what is on its way between them; and
//! what the last step broke or showed.

use protocol::ids::{NodeId, ObjectKind};
use protocol::machine::{Effect, Effects, Machine};
use protocol::trace::TraceKind;
use protocol::transaction::account::{Account, AccountInput, AccountRecord, HoldState};
use protocol::transaction::coordinator::{Phase, TxnCoordinator, TxnInput, TxnLeg, TxnReply};
use protocol::transaction::message::Message;
use protocol::transaction::{Decision, Leg, Legs, TwoPhaseRules};

use crate::hashed_arc::Part;
use crate::property::Claim;
use crate::transfer::{
    ACCOUNTS, ACCOUNTS_MAX, Also, Bounds, TRANSACTIONS, Transfer, Wire, name, txn,
};

/// One state. It shares with the one before what the step between them did not change.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bank {
    parties: Vec<Part<Party>>,
    accounts: Vec<Part<Account>>,
    network: Vec<Wire>,
    left: Bounds,
    /// What is asked besides has not been asked yet.
    is_more_asked: bool,
    /// All money there is.
    opened: i64,
    /// Accounts that have lost what they had stored.
    lost: Vec<u8>,
    told: u32,
}

/// What an account has, and what it knows of each transaction.
pub(crate) struct Standing {
    pub(crate) account: &'static str,
    /// Nothing once it is lost.
    pub(crate) balance: Option<i64>,
    pub(crate) holds: Vec<(&'static str, HoldState)>,
}

/// A coordinator, and what the claims are about.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Party {
    coordinator: TxnCoordinator,
    /// Second halves of its steps.
    deferred: Vec<TxnInput>,
    /// Callers that wait, by key, with what they asked for.
    waiting: Vec<(u64, Legs)>,
    decision: Option<Decision>,
    outcome: Option<Decision>,
    n_told: u8,
    has_crashed: bool,
    /// What it knew is gone: only a person can end what is in doubt.
    has_lost_log: bool,
}

impl Bank {
    pub(crate) fn open(plan: &Transfer) -> Self {
        let account = |index| {
            let balance = Some(plan.balance(index));
            let record = AccountRecord { balance, ..AccountRecord::default() };
            Part::new(Account::restore(Some(record), plan.rules))
        };
        let party = |_| {
            Part::new(Party {
                coordinator: TxnCoordinator::restore(None, plan.rules),
                deferred: Vec::new(),
                waiting: Vec::new(),
                decision: None,
                outcome: None,
                n_told: 0,
                has_crashed: false,
                has_lost_log: false,
            })
        };
        Self {
            parties: (0..plan.n_transactions()).map(party).collect(),
            accounts: (0..plan.n_accounts).map(account).collect(),
            network: Vec::new(),
            left: plan.bounds,
            is_more_asked: matches!(plan.also, Also::OtherLegs | Also::SecondTransfer),
            opened: (0..plan.n_accounts).map(|index| plan.balance(index)).sum(),
            lost: Vec::new(),
            told: 0,
        }
    }

    // ---- what can be seen --------------------------------------------------------------

    /// Whether the last step broke or showed this.
    pub fn told(&self, claim: Claim) -> bool {
        self.told & claim.bit() != 0
    }

    /// Everything the last step broke or showed.
    pub(crate) fn told_bits(&self) -> u32 {
        self.told
    }

    /// Whether the last step broke anything.
    pub fn is_broken(&self) -> bool {
        Claim::ALL.iter().any(|claim| claim.is_always() && self.told(*claim))
    }

    /// The messages on their way, sorted.
    pub fn network(&self) -> &[Wire] {
        &self.network
    }

    /// A step of this transaction's coordinator is not finished.
    pub fn is_half_done(&self, txn: u8) -> bool {
        !self.party(txn).deferred.is_empty()
    }

    pub(crate) fn left(&self) -> Bounds {
        self.left
    }

    pub(crate) fn is_more_asked(&self) -> bool {
        self.is_more_asked
    }

    pub(crate) fn coordinator(&self, txn: u8) -> &TxnCoordinator {
        &self.party(txn).coordinator
    }

    pub(crate) fn account(&self, index: u8) -> &Account {
        &self.accounts[usize::from(index)]
    }

    /// The phase of each coordinator, and the fence of its round.
    pub(crate) fn rounds(&self) -> Vec<(Phase, u64)> {
        let records = self.parties.iter().map(|party| party.coordinator.record());
        records.map(|record| (record.phase, record.fence)).collect()
    }

    /// How each account stands.
    pub(crate) fn standings(&self) -> impl Iterator<Item = Standing> {
        ACCOUNTS.into_iter().zip(&self.accounts).map(|(name, account)| {
            let holds = (0_u8..).zip(TRANSACTIONS).filter_map(|(index, txn_name)| {
                let hold = account.record().holds.get(&txn(index))?;
                Some((txn_name, hold.state))
            });
            let balance = account.record().balance;
            Standing { account: name, balance, holds: holds.collect() }
        })
    }

    /// What the account would answer to this message.
    pub(crate) fn answers_to(&self, txn_index: u8, account: u8, message: &Message) -> Vec<Wire> {
        let input = AccountInput::Received(txn(txn_index), message.clone());
        self.clone().step_account(account, input)
    }

    // ---- what happens ------------------------------------------------------------------

    pub(crate) fn begin_step(&self) -> Self {
        Self { told: 0, ..self.clone() }
    }

    pub(crate) fn left_mut(&mut self) -> &mut Bounds {
        &mut self.left
    }

    pub(crate) fn ask_no_more(&mut self) {
        self.is_more_asked = false;
    }

    pub(crate) fn post(&mut self, wire: Wire) {
        let index = self.network.partition_point(|one| *one < wire);
        self.network.insert(index, wire);
    }

    pub(crate) fn take(&mut self, wire: &Wire) -> Option<()> {
        let index = self.network.iter().position(|one| one == wire)?;
        self.network.remove(index);
        Some(())
    }

    pub(crate) fn arrive(&mut self, wire: &Wire) {
        match wire {
            Wire::To(index, account, message) => {
                let input = AccountInput::Received(txn(*index), message.clone());
                let sent = self.step_account(*account, input);
                sent.into_iter().for_each(|wire| self.post(wire));
            }
            Wire::From(index, account, message) => {
                self.coordinate(*index, TxnInput::Received(name(*account), message.clone()));
            }
        }
    }

    pub(crate) fn land(&mut self, txn: u8) {
        let input = self.party_mut(txn).deferred.remove(0);
        self.coordinate(txn, input);
    }

    pub(crate) fn crash(&mut self, txn: u8, rules: TwoPhaseRules) {
        let party = self.party_mut(txn);
        let record = party.coordinator.record().clone();
        party.coordinator = TxnCoordinator::restore(Some(record), rules);
        party.deferred.clear();
        party.waiting.clear();
        party.has_crashed = true;
    }

    /// With what was stored goes what was yet to be sent.
    pub(crate) fn lose_log(&mut self, txn: u8, rules: TwoPhaseRules) {
        self.crash(txn, rules);
        self.network.retain(|wire| !matches!(wire, Wire::To(index, ..) if *index == txn));
        let left = TxnCoordinator::after_loss(rules, 1);
        let party = self.party_mut(txn);
        party.coordinator = TxnCoordinator::restore(Some(left), rules);
        party.has_lost_log = true;
    }

    pub(crate) fn lose_account(&mut self, account: u8, rules: TwoPhaseRules) {
        self.network.retain(|wire| !matches!(wire, Wire::From(_, index, _) if *index == account));
        let left = Account::after_loss(rules, 1);
        self.accounts[usize::from(account)] = Part::new(Account::restore(Some(left), rules));
        self.lost.push(account);
    }

    /// Those that have lost nothing.
    fn whole_accounts(&self) -> impl Iterator<Item = &Part<Account>> {
        let is_whole = |(index, _): &(u8, &Part<Account>)| !self.lost.contains(index);
        (0..).zip(&self.accounts).filter(is_whole).map(|(_, account)| account)
    }

    /// Steps an account; what it sends.
    pub(crate) fn step_account(&mut self, account: u8, input: AccountInput) -> Vec<Wire> {
        let mut effects = Effects::<Account>::new();
        self.accounts[usize::from(account)].make_mut().step(0, input, &mut effects);
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send { to: NodeId::Object(ObjectKind::Transaction, to), message } => {
                let known = TRANSACTIONS.iter().position(|name| *name == to.as_str());
                let index = known.expect("an account knows no other transaction");
                Some(Wire::From(index as u8, account, message))
            }
            _ => None,
        });
        sent.collect()
    }

    pub(crate) fn coordinate(&mut self, txn: u8, input: TxnInput) {
        let asked = if let TxnInput::Run(run) = &input { Some(run.legs.clone()) } else { None };
        let mut effects = Effects::<TxnCoordinator>::new();
        self.party_mut(txn).coordinator.step(0, input, &mut effects);
        let mut has_told = false;
        for effect in effects {
            match effect {
                Effect::Persist(_) => assert!(!has_told, "it persists before it tells anybody"),
                Effect::Reply(reply) => {
                    has_told = true;
                    self.hear(txn, &reply, asked.as_ref());
                }
                Effect::Keep { .. } => {}
                Effect::Withdraw => self
                    .network
                    .retain(|wire| !matches!(wire, Wire::To(index, ..) if *index == txn)),
                Effect::Await(key) => {
                    let legs = asked.clone().expect("only a caller waits");
                    self.party_mut(txn).waiting.push((key, legs));
                }
                Effect::Answer(key, reply) => {
                    has_told = true;
                    let waiting = std::mem::take(&mut self.party_mut(txn).waiting);
                    let (answered, others) = waiting.into_iter().partition(|one| one.0 == key);
                    self.party_mut(txn).waiting = others;
                    let answered: Vec<(u64, Legs)> = answered;
                    answered.iter().for_each(|(_, legs)| self.hear(txn, &reply, Some(legs)));
                }
                Effect::Record(kind, _) => self.observe(txn, &kind),
                Effect::Defer(input) | Effect::DeferFor(_, input) => {
                    self.party_mut(txn).deferred.push(input);
                }
                Effect::Send { to, message } => {
                    let NodeId::Object(_, to) = to else { continue };
                    let known = (0..ACCOUNTS_MAX).find(|index| name(*index) == to);
                    let index = known.expect("a leg names one of the accounts");
                    self.post(Wire::To(txn, index, message));
                }
            }
        }
    }

    // ---- what is broken or shown -------------------------------------------------------

    fn tell_if(&mut self, is_so: bool, claim: Claim) {
        if is_so {
            self.told |= claim.bit();
        }
    }

    fn hear(&mut self, txn: u8, reply: &TxnReply, asked: Option<&Legs>) {
        let outcome = match reply {
            TxnReply::Committed { .. } => Decision::Commit,
            TxnReply::Aborted { .. } => Decision::Abort,
            _ => return,
        };
        let record = self.party(txn).coordinator.record();
        let recorded = record.phase.decision();
        let is_its_own = asked.is_none_or(|legs| {
            let same = |(leg, known): (&Leg, &TxnLeg)| {
                (&leg.account, leg.delta.get()) == (&known.account, known.delta)
            };
            legs.as_slice().len() == record.legs.len()
                && legs.as_slice().iter().zip(&record.legs).all(same)
        });
        let before = self.party(txn).outcome;
        self.tell_if(recorded != Some(outcome), Claim::ToldWhatIsDecided);
        self.tell_if(before.is_some_and(|told| told != outcome), Claim::SameTold);
        self.tell_if(outcome == Decision::Commit && !is_its_own, Claim::ToldOfItsOwnLegs);
        let party = self.party_mut(txn);
        party.outcome = Some(outcome);
        party.n_told += 1;
        let is_second = party.n_told == 2;
        self.tell_if(is_second, Claim::TwoTold);
    }

    fn observe(&mut self, index: u8, event: &TraceKind) {
        match event {
            TraceKind::DecisionRecorded { decision, .. }
            | TraceKind::TransactionDone { decision } => {
                let holds = |account: &Part<Account>| {
                    let hold = account.record().holds.get(&txn(index));
                    hold.is_some_and(|hold| hold.state != HoldState::Aborted)
                };
                let all_hold = self.whole_accounts().all(holds);
                self.tell_if(*decision == Decision::Commit && !all_hold, Claim::Validity);
                let before = self.party(index).decision;
                self.tell_if(before.is_some_and(|before| before != *decision), Claim::Stability);
                self.party_mut(index).decision = Some(*decision);
            }
            TraceKind::VoteIgnored { .. } => self.tell_if(true, Claim::LateVote),
            _ => {}
        }
    }

    /// What can be seen of a state as such.
    pub(crate) fn look(&mut self) {
        for index in 0..self.parties.len() {
            self.look_at(index as u8);
        }
        let records = || self.accounts.iter().map(|account| account.record());
        let is_overdrawn = records().any(|record| record.balance.is_some_and(|money| money < 0));
        let money: i64 = records().filter_map(|record| record.balance).sum();
        // Decided, nobody holds anything, and nobody is still to be told: it stays like this.
        let is_decided = |party: &Part<Party>| party.phase() != Phase::Preparing;
        let in_doubt = records().any(|record| record.in_doubt().next().is_some());
        let is_told = !self.network.iter().any(|wire| matches!(wire, Wire::To(..)));
        let is_settled = self.parties.iter().all(is_decided) && !in_doubt && is_told;
        // What stood on a lost disk is lost.
        let is_lost = is_settled && money != self.opened && self.lost.is_empty();
        self.tell_if(is_overdrawn, Claim::NoOverdraft);
        self.tell_if(is_lost, Claim::MoneyConserved);
    }

    fn look_at(&mut self, index: u8) {
        let state = |account: &Part<Account>| {
            account.record().holds.get(&txn(index)).map(|hold| hold.state)
        };
        let holds: Vec<_> = self.whole_accounts().map(state).collect();
        let any = |state: HoldState| holds.contains(&Some(state));
        let all = |state: HoldState| holds.iter().all(|hold| *hold == Some(state));
        let party = self.party(index);
        let (phase, decision) = (party.phase(), party.decision);
        let (has_crashed, has_lost_log) = (party.has_crashed, party.has_lost_log);
        let (commits, aborts) = (any(HoldState::Committed), any(HoldState::Aborted));
        // The decision is a party to it, beside the accounts.
        let has_committed = commits || decision == Some(Decision::Commit);
        let has_aborted = aborts || decision == Some(Decision::Abort);
        let is_split = has_committed && has_aborted && (commits || aborts);
        let in_doubt = any(HoldState::Prepared);
        let is_over = phase.is_over();
        let goes_on = !self.network.is_empty()
            || !party.deferred.is_empty()
            || party.coordinator.next_deadline().is_some();
        let is_done_commit = phase == Phase::DoneCommit && all(HoldState::Committed);
        self.tell_if(is_split, Claim::Agreement);
        self.tell_if(in_doubt && !is_over && !goes_on && !has_lost_log, Claim::NobodyStuck);
        self.tell_if(in_doubt && is_over, Claim::NothingLeft);
        self.tell_if(is_done_commit, Claim::Commits);
        self.tell_if(phase == Phase::DoneAbort && !in_doubt && !commits, Claim::Aborts);
        self.tell_if(in_doubt && has_crashed, Claim::InDoubt);
    }

    fn party(&self, txn: u8) -> &Party {
        &self.parties[usize::from(txn)]
    }

    fn party_mut(&mut self, txn: u8) -> &mut Party {
        self.parties[usize::from(txn)].make_mut()
    }
}

impl Party {
    fn phase(&self) -> Phase {
        self.coordinator.record().phase
    }
}
