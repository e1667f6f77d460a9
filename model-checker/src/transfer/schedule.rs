//! Converts a two-phase commit counterexample to a script for Durable Objects.
//!
//! The script delivers every message manually and suppresses every alarm, so only the scheduled
//! events happen. Each action becomes one step, which keeps the replay easy to follow.
//!
//! A script selects a held message by its position in send order. States do not record that order,
//! so it is recovered by simulating the schedule again.

use protocol::transaction::coordinator::Phase;

use crate::property::TransferProperty;
use crate::replay::{Replay, Unplayable, capitalized, rule_overrides};
use crate::transfer::system::{AccountSummary, TransferState};
use crate::transfer::{
    ACCOUNTS, Action, ClientRequest, InFlight, TRANSACTIONS, TransferModel, name,
};

/// The client names, in the order in which they start transactions.
const CLIENTS: [&str; 4] = ["App", "Web", "Phone", "Desk"];

/// How long to wait when there is no state change to expect: for a request that changes nothing, or
/// for a step's second write.
const SETTLE_TIME: &str = "300ms";

/// Builds the script that replays `schedule`.
///
/// # Errors
/// Returns [`Unplayable`] if a script cannot express the schedule.
pub fn replay(
    model: &TransferModel,
    invariants: &[TransferProperty],
    schedule: &[Action],
) -> Result<Replay, Unplayable> {
    let n_clients = schedule.iter().filter(|action| matches!(action, Action::Run(_))).count();
    let clients = CLIENTS.get(..n_clients.max(1)).ok_or(Unplayable::TooManyCallers)?;
    let mut replay = Replay::default();
    setup(&mut replay, model, clients);
    let mut simulation = Simulation { state: model.start(), held: Vec::new(), n_runs: 0 };
    let mut actions = schedule.iter().peekable();
    while let Some(action) = actions.next() {
        let id = (schedule.len() - actions.len()).to_string();
        let lines = simulation.lines(model, clients, action);
        let before = simulation.state.phases_and_epochs();
        let mut has_second_write = false;
        simulation.apply(model, action);
        let half_done = (0..model.n_transactions()).find(|txn| simulation.state.is_half_done(*txn));
        let mut title = capitalized(&action.to_string());
        let mut crash_point = None;
        if let Some(txn) = half_done {
            match actions.next() {
                // Arm a crash point between the two writes.
                Some(Action::Crash(crashed)) if *crashed == txn => {
                    let name = TRANSACTIONS[usize::from(txn)];
                    crash_point = Some(format!("crash {name} at after_persist"));
                    simulation.apply(model, &Action::Crash(txn));
                }
                // On a Durable Object, the second write follows immediately.
                Some(Action::Complete(landed)) if *landed == txn => {
                    has_second_write = true;
                    simulation.apply(model, &Action::Complete(txn));
                }
                _ => return Err(Unplayable::BetweenTwoWrites),
            }
        }
        let after = simulation.state.phases_and_epochs();
        for ((before, _), (after, _)) in before.iter().zip(&after) {
            title.extend(describe_decision(*before, *after));
        }
        if crash_point.is_some() {
            title.push_str(", then the coordinator crashes between two writes");
        }
        replay.begin_step(id, &title, action.description());
        for line in crash_point.into_iter().chain(lines) {
            replay.line(format_args!("  {line}"));
        }
        let all = TRANSACTIONS.iter().zip(&after).zip(&before);
        for ((name, (phase, fence)), _) in all.filter(|((_, after), before)| after != before) {
            replay.line(format_args!("  expect {name}.phase={}", phase.as_str()));
            replay.line(format_args!("  expect {name}.fence={fence}"));
        }
        if has_second_write || (matches!(action, Action::Run(_)) && after == before) {
            replay.line(format_args!("  wait {SETTLE_TIME}"));
        }
    }
    expect_final_state(&mut replay, &simulation.state);
    replay.expect_broken(invariants);
    Ok(replay)
}

/// A sentence to append to a step's title, if the step made or changed the coordinator's decision.
fn describe_decision(before: Phase, after: Phase) -> Option<String> {
    let decision = |phase| match phase {
        Phase::Commit | Phase::DoneCommit => Some("COMMIT"),
        Phase::Abort | Phase::DoneAbort => Some("ABORT"),
        Phase::None | Phase::Preparing | Phase::Precommit => None,
    };
    match (decision(before), decision(after)) {
        (None, Some(new)) => Some(format!(". The coordinator decides {new}")),
        (Some(old), Some(new)) if old != new => {
            Some(format!(". The coordinator changes {old} to {new}"))
        }
        (Some(old), None) if after != Phase::None => {
            Some(format!(". The coordinator discards its {old} and starts over"))
        }
        _ => None,
    }
}

fn setup(replay: &mut Replay, model: &TransferModel, clients: &[&str]) {
    let accounts = &ACCOUNTS[..usize::from(model.n_accounts)];
    let transactions = &TRANSACTIONS[..usize::from(model.n_transactions())];
    let objects = || accounts.iter().chain(transactions);
    replay.line(format_args!("clients {}", clients.join(" ")));
    replay.line(format_args!("account {}", accounts.join(" ")));
    replay.line(format_args!("transaction {}", transactions.join(" ")));
    let off = rule_overrides(model.rules);
    for object in objects() {
        replay.line(format_args!("rules {object} repaired{off}"));
    }
    replay.line(format_args!("delivery manual"));
    for object in objects() {
        replay.line(format_args!("alarm {object} suppress"));
    }
    for (index, account) in (0_u8..).zip(accounts) {
        let balance = model.balance(index);
        replay.line(format_args!("{} open {account} balance={balance}", clients[0]));
        replay.line(format_args!("  -> opened"));
    }
}

/// Adds `expect` lines for the final state.
fn expect_final_state(replay: &mut Replay, state: &TransferState) {
    for AccountSummary { account, balance, holds } in state.account_summaries() {
        if let Some(balance) = balance {
            replay.line(format_args!("  expect {account}.balance={balance}"));
        }
        for (transaction, hold) in holds {
            replay.line(format_args!("  expect {account}.{transaction}={}", hold.as_str()));
        }
    }
}

/// Steps through a schedule while tracking the held messages in send order.
#[derive(Clone)]
struct Simulation {
    state: TransferState,
    held: Vec<InFlight>,
    n_runs: usize,
}

impl Simulation {
    /// Returns the script lines for `action`. Call this before applying the action.
    fn lines(&self, model: &TransferModel, clients: &[&str], action: &Action) -> Vec<String> {
        match action {
            Action::Run(request) => {
                let client = clients[self.n_runs];
                let run = model.run(*request);
                let leg = |leg: &protocol::transaction::Leg| {
                    format!("{}{:+}", leg.account, leg.delta.get())
                };
                let legs: Vec<_> = run.legs.as_slice().iter().map(leg).collect();
                let name = TRANSACTIONS[usize::from(*request == ClientRequest::Second)];
                vec![format!("start {client} run {name} {} within=10min", legs.join(" "))]
            }
            Action::Deliver(in_flight) => vec![format!("deliver {}", self.selector(in_flight))],
            Action::Fail(in_flight, false) => {
                let InFlight::To(_, account, message) = in_flight else { return Vec::new() };
                let (account, operation) = (name(*account), message.operation());
                vec![
                    format!("unreachable {account} {operation} times=1"),
                    format!("deliver {}", self.selector(in_flight)),
                ]
            }
            Action::Fail(in_flight, true) => {
                let InFlight::To(_, account, _) = in_flight else { return Vec::new() };
                let mut lines = vec![
                    format!("crash {} at after_persist", name(*account)),
                    format!("deliver {}", self.selector(in_flight)),
                ];
                // A Durable Object's response survives the crash, but the model loses it.
                let mut after = self.clone();
                after.take(in_flight);
                for response in after.state.responses_to(model, *account, in_flight) {
                    after.held.push(response.clone());
                    lines.push(format!("drop waiting {}", after.selector(&response)));
                }
                lines
            }
            Action::Lose(in_flight) => vec![format!("drop waiting {}", self.selector(in_flight))],
            Action::Duplicate(in_flight) => {
                vec![format!("duplicate waiting {}", self.selector(in_flight))]
            }
            Action::FireAlarm(txn) => {
                vec![format!("alarm {} fire", TRANSACTIONS[usize::from(*txn)])]
            }
            Action::Inquire(account) => vec![format!("alarm {} fire", name(*account))],
            Action::Complete(_) => Vec::new(),
            Action::Crash(txn) => vec![format!("crash {}", TRANSACTIONS[usize::from(*txn)])],
            Action::LoseLog(txn) => {
                vec![format!("crash {} and lose storage", TRANSACTIONS[usize::from(*txn)])]
            }
            Action::LoseAccount(account) => {
                vec![format!("crash {} and lose storage", name(*account))]
            }
        }
    }

    /// Formats the script's selector for a held message, such as `t commit to=bob nth=2`.
    fn selector(&self, in_flight: &InFlight) -> String {
        let description = describe(in_flight);
        let earlier = self.held.iter().take_while(|other| *other != in_flight);
        let n_before = earlier.filter(|other| describe(other) == description).count();
        match n_before {
            0 => description,
            n => format!("{description} nth={}", n + 1),
        }
    }

    fn take(&mut self, in_flight: &InFlight) {
        if let Some(index) = self.held.iter().position(|other| other == in_flight) {
            self.held.remove(index);
        }
    }

    fn apply(&mut self, model: &TransferModel, action: &Action) {
        match action {
            Action::Run(_) => self.n_runs += 1,
            Action::Deliver(in_flight) | Action::Fail(in_flight, _) | Action::Lose(in_flight) => {
                self.take(in_flight)
            }
            // The node's outbox is lost with its storage.
            Action::LoseLog(txn) => {
                self.held.retain(
                    |in_flight| !matches!(in_flight, InFlight::To(from, ..) if from == txn),
                );
            }
            Action::LoseAccount(account) => {
                self.held.retain(
                    |in_flight| !matches!(in_flight, InFlight::From(_, from, _) if from == account),
                );
            }
            _ => {}
        }
        if let Some(next) = model.next(&self.state, action) {
            self.state = next;
        }
        let mut unmatched = self.held.clone();
        for in_flight in self.state.network() {
            match unmatched.iter().position(|other| other == in_flight) {
                Some(index) => drop(unmatched.remove(index)),
                None => self.held.push(in_flight.clone()),
            }
        }
    }
}

fn describe(in_flight: &InFlight) -> String {
    let (InFlight::To(txn, account, message) | InFlight::From(txn, account, message)) = in_flight;
    let (transaction, account) = (TRANSACTIONS[usize::from(*txn)], name(*account));
    let operation = message.operation();
    match in_flight {
        InFlight::To(..) => format!("{transaction} {operation} to={account}"),
        InFlight::From(..) => format!("{account} {operation} to={transaction}"),
    }
}
