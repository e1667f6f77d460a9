//! What the search found, as a script: the same steps, done to real objects.
//!
//! Every message waits for a person, every alarm is held back, so that nothing happens but
//! what the schedule says. One action is one step, so that a reader can follow it.
//!
//! Invariant: a message is named by its place among those that wait, which is known by
//! walking through the schedule once more; the search itself keeps no order of sending.

use crate::property::Claim;
use crate::replay::{Replay, Unplayable, capitalized};
use crate::transfer::system::{Bank, Standing};
use crate::transfer::{ACCOUNTS, Action, Ask, TRANSACTIONS, Transfer, Wire, name};

/// Who runs the transaction, in this order.
const CALLERS: [&str; 4] = ["App", "Web", "Phone", "Desk"];

/// Time for a request to arrive that changes nothing one could wait for, and for the second
/// write of a step.
const ARRIVAL: &str = "300ms";

/// The script that does this to real objects.
///
/// # Errors
/// Some moments cannot be held open, see [`Unplayable`].
pub fn replay(
    plan: &Transfer,
    claims: &[Claim],
    schedule: &[Action],
) -> Result<Replay, Unplayable> {
    let n_callers = schedule.iter().filter(|action| matches!(action, Action::Run(_))).count();
    let callers = CALLERS.get(..n_callers.max(1)).ok_or(Unplayable::TooManyCallers)?;
    let mut replay = Replay::default();
    setup(&mut replay, plan, callers);
    let mut walk = Walk { state: plan.start(), waiting: Vec::new(), n_runs: 0 };
    let mut actions = schedule.iter().peekable();
    while let Some(action) = actions.next() {
        let id = (schedule.len() - actions.len()).to_string();
        let lines = walk.lines(plan, callers, action);
        let before = walk.state.rounds();
        let mut lands = false;
        walk.go(plan, action);
        let half_done = (0..plan.n_transactions()).find(|txn| walk.state.is_half_done(*txn));
        let mut title = capitalized(&action.to_string());
        if half_done.is_some() && matches!(actions.peek(), Some(Action::Crash(_))) {
            title.push_str(", then the coordinator crashes between two writes");
        }
        replay.begin(id, &title, action.meaning());
        if let Some(txn) = half_done {
            match actions.next() {
                // The crash comes by itself, between the two writes.
                Some(Action::Crash(crashed)) if *crashed == txn => {
                    let name = TRANSACTIONS[usize::from(txn)];
                    replay.line(format_args!("  crash {name} at after_persist"));
                    walk.go(plan, &Action::Crash(txn));
                }
                // On real objects the second follows at once.
                Some(Action::Land(landed)) if *landed == txn => {
                    lands = true;
                    walk.go(plan, &Action::Land(txn));
                }
                _ => return Err(Unplayable::BetweenTwoWrites),
            }
        }
        for line in lines {
            replay.line(format_args!("  {line}"));
        }
        let after = walk.state.rounds();
        let all = TRANSACTIONS.iter().zip(&after).zip(&before);
        for ((name, (phase, fence)), _) in all.filter(|((_, after), before)| after != before) {
            replay.line(format_args!("  expect {name}.phase={}", phase.as_str()));
            replay.line(format_args!("  expect {name}.fence={fence}"));
        }
        if lands || (matches!(action, Action::Run(_)) && after == before) {
            replay.line(format_args!("  wait {ARRIVAL}"));
        }
    }
    verdict(&mut replay, claims, &walk.state);
    Ok(replay)
}

fn setup(replay: &mut Replay, plan: &Transfer, callers: &[&str]) {
    use protocol::rules::{RuleValue, Rules as _};
    let accounts = &ACCOUNTS[..usize::from(plan.n_accounts)];
    let transactions = &TRANSACTIONS[..usize::from(plan.n_transactions())];
    let objects = || accounts.iter().chain(transactions);
    replay.line(format_args!("clients {}", callers.join(" ")));
    replay.line(format_args!("account {}", accounts.join(" ")));
    replay.line(format_args!("transaction {}", transactions.join(" ")));
    let off = plan.rules.entries().into_iter();
    let off = off.filter(|(_, value)| *value == RuleValue::Switch(false));
    let off: String = off.map(|(rule, _)| format!(" {rule}=off")).collect();
    for object in objects() {
        replay.line(format_args!("rules {object} repaired{off}"));
    }
    replay.line(format_args!("delivery manual"));
    for object in objects() {
        replay.line(format_args!("alarm {object} suppress"));
    }
    for (index, account) in (0_u8..).zip(accounts) {
        let balance = plan.balance(index);
        replay.line(format_args!("{} open {account} balance={balance}", callers[0]));
        replay.line(format_args!("  -> opened"));
    }
}

/// How everything must stand now, and what must be broken as far as the log can tell.
fn verdict(replay: &mut Replay, claims: &[Claim], state: &Bank) {
    for Standing { account, balance, holds } in state.standings() {
        if let Some(balance) = balance {
            replay.line(format_args!("  expect {account}.balance={balance}"));
        }
        for (transaction, hold) in holds {
            replay.line(format_args!("  expect {account}.{transaction}={}", hold.as_str()));
        }
    }
    for claim in claims {
        let invariant = match claim {
            Claim::Agreement => "agreement",
            Claim::Stability => "stability",
            Claim::SameTold => "same_outcome_told",
            Claim::NoOverdraft => "no_overdraft",
            Claim::MoneyConserved => "money_conserved",
            // Seen by the search alone: the log has no line for it.
            _ => continue,
        };
        replay.line(format_args!("  expect broken {invariant}"));
    }
}

/// The schedule walked through once more, with the messages in the order of sending.
#[derive(Clone)]
struct Walk {
    state: Bank,
    waiting: Vec<Wire>,
    n_runs: usize,
}

impl Walk {
    /// The lines of a script for this action, from the state before it.
    fn lines(&self, plan: &Transfer, callers: &[&str], action: &Action) -> Vec<String> {
        match action {
            Action::Run(ask) => {
                let caller = callers[self.n_runs];
                let run = plan.run(*ask);
                let leg = |leg: &protocol::transaction::Leg| {
                    format!("{}{:+}", leg.account, leg.delta.get())
                };
                let legs: Vec<_> = run.legs.as_slice().iter().map(leg).collect();
                let name = TRANSACTIONS[usize::from(*ask == Ask::Second)];
                vec![format!("start {caller} run {name} {} within=10min", legs.join(" "))]
            }
            Action::Arrive(wire) => vec![format!("deliver {}", self.named(wire))],
            Action::Fail(wire, false) => {
                let Wire::To(_, account, message) = wire else { return Vec::new() };
                let (account, word) = (name(*account), message.operation());
                vec![
                    format!("unreachable {account} {word} times=1"),
                    format!("deliver {}", self.named(wire)),
                ]
            }
            Action::Fail(wire, true) => {
                let Wire::To(txn, account, message) = wire else { return Vec::new() };
                let mut lines = vec![
                    format!("crash {} at after_persist", name(*account)),
                    format!("deliver {}", self.named(wire)),
                ];
                // Its answer outlives the crash there, but not in this schedule.
                let mut after = self.clone();
                after.take(wire);
                for answer in after.state.answers_to(*txn, *account, message) {
                    after.waiting.push(answer.clone());
                    lines.push(format!("drop waiting {}", after.named(&answer)));
                }
                lines
            }
            Action::Lose(wire) => vec![format!("drop waiting {}", self.named(wire))],
            Action::Duplicate(wire) => vec![format!("duplicate waiting {}", self.named(wire))],
            Action::Ring(txn) => vec![format!("alarm {} fire", TRANSACTIONS[usize::from(*txn)])],
            Action::Inquire(account) => vec![format!("alarm {} fire", name(*account))],
            Action::Land(_) => Vec::new(),
            Action::Crash(txn) => vec![format!("crash {}", TRANSACTIONS[usize::from(*txn)])],
            Action::LoseLog(txn) => {
                vec![format!("crash {} and lose storage", TRANSACTIONS[usize::from(*txn)])]
            }
            Action::LoseAccount(account) => {
                vec![format!("crash {} and lose storage", name(*account))]
            }
        }
    }

    /// `t commit to=bob nth=2`: the words of a waiting message.
    fn named(&self, wire: &Wire) -> String {
        let words = words(wire);
        let same = self.waiting.iter().take_while(|one| *one != wire);
        let n_before = same.filter(|one| self::words(one) == words).count();
        match n_before {
            0 => words,
            n => format!("{words} nth={}", n + 1),
        }
    }

    fn take(&mut self, wire: &Wire) {
        if let Some(index) = self.waiting.iter().position(|one| one == wire) {
            self.waiting.remove(index);
        }
    }

    fn go(&mut self, plan: &Transfer, action: &Action) {
        match action {
            Action::Run(_) => self.n_runs += 1,
            Action::Arrive(wire) | Action::Fail(wire, _) | Action::Lose(wire) => self.take(wire),
            // What it had yet to send is lost, too.
            Action::LoseLog(txn) => {
                self.waiting.retain(|wire| !matches!(wire, Wire::To(from, ..) if from == txn));
            }
            Action::LoseAccount(account) => {
                self.waiting
                    .retain(|wire| !matches!(wire, Wire::From(_, from, _) if from == account));
            }
            _ => {}
        }
        if let Some(next) = plan.next(&self.state, action) {
            self.state = next;
        }
        let mut rest = self.waiting.clone();
        for wire in self.state.network() {
            match rest.iter().position(|one| one == wire) {
                Some(index) => drop(rest.remove(index)),
                None => self.waiting.push(wire.clone()),
            }
        }
    }
}

fn words(wire: &Wire) -> String {
    let (Wire::To(txn, account, message) | Wire::From(txn, account, message)) = wire;
    let (transaction, account) = (TRANSACTIONS[usize::from(*txn)], name(*account));
    let word = message.operation();
    match wire {
        Wire::To(..) => format!("{transaction} {word} to={account}"),
        Wire::From(..) => format!("{account} {word} to={transaction}"),
    }
}
