//! What the search found, as a script for real objects: every message waits for a person, and every
//! alarm is held back.

use protocol::rules::{RuleValue, Rules as _};
use protocol::transaction::coordinator::Phase;

use super::system::{Action, Fate, Fates, Letter, State};
use super::{ACCOUNTS, Protocol, Silence, TRANSACTION};
use crate::model::World as _;
use crate::property::Claim;
use crate::replay::{Replay, Unplayable, capitalized};

/// The script that does this to real objects.
///
/// # Errors
/// None so far: each of these moments can be held open.
pub fn replay(plan: &Silence, claims: &[Claim], schedule: &[Action]) -> Result<Replay, Unplayable> {
    let mut replay = Replay::default();
    setup(&mut replay, plan);
    let mut state = plan.start();
    let mut waiting: Vec<Letter> = Vec::new();
    for (nth, action) in schedule.iter().enumerate() {
        replay.begin((nth + 1).to_string(), &capitalized(&action.to_string()), meaning(action));
        let mut fates = Fates::new();
        let Some(next) = plan.step(&state, action, &mut fates) else { break };
        // Nobody can take a message out of the hands of one who is down.
        if matches!(action, Action::Crash | Action::LoseStorage(_)) {
            for (letter, _) in fates.drain(..) {
                replay.line(format_args!("  drop waiting {}", named(&letter, &waiting)));
                forget(&mut waiting, &letter);
            }
        }
        line(&mut replay, plan, action, &waiting);
        if let Action::Arrive(letter) | Action::Lose(letter) = action {
            forget(&mut waiting, letter);
        }
        for (letter, fate) in fates {
            let verb = match fate {
                Fate::Arrived => "deliver",
                Fate::Lost => "drop waiting",
            };
            replay.line(format_args!("  {verb} {}", named(&letter, &waiting)));
            forget(&mut waiting, &letter);
        }
        let mut known = waiting.clone();
        for letter in next.network() {
            if !forget(&mut known, letter) {
                waiting.push(letter.clone());
            }
        }
        expect(&mut replay, &state, &next);
        state = next;
    }
    for claim in claims {
        let invariant = match claim {
            Claim::Agreement => "agreement",
            Claim::MoneyConserved => "money_conserved",
            _ => continue,
        };
        replay.line(format_args!("  expect broken {invariant}"));
    }
    Ok(replay)
}

/// Whether it was there.
fn forget(waiting: &mut Vec<Letter>, letter: &Letter) -> bool {
    let index = waiting.iter().position(|one| one == letter);
    index.inspect(|index| drop(waiting.remove(*index))).is_some()
}

fn setup(replay: &mut Replay, plan: &Silence) {
    let acceptors = plan.acceptors();
    replay.line(format_args!("clients App"));
    replay.line(format_args!("account {}", ACCOUNTS.join(" ")));
    replay.line(format_args!("transaction {TRANSACTION}"));
    let is_noticed = if plan.notice_lost_storage { "" } else { " notice_lost_storage=off" };
    for object in ACCOUNTS.iter().chain([&TRANSACTION]) {
        replay.line(format_args!("rules {object} repaired{is_noticed}"));
    }
    if !acceptors.is_empty() {
        replay.line(format_args!("acceptor {}", acceptors.join(" ")));
    }
    let off = plan
        .acceptor_rules()
        .entries()
        .into_iter()
        .filter(|(_, value)| *value == RuleValue::Switch(false));
    let off: String = off.map(|(rule, _)| format!(" {rule}=off")).collect();
    for acceptor in acceptors {
        replay.line(format_args!("rules {acceptor} repaired{off}"));
    }
    replay.line(format_args!("delivery manual"));
    for object in ACCOUNTS.iter().chain([&TRANSACTION]) {
        replay.line(format_args!("alarm {object} suppress"));
    }
    for account in ACCOUNTS {
        replay.line(format_args!("App open {account} balance=100"));
        replay.line(format_args!("  -> opened"));
    }
}

fn line(replay: &mut Replay, plan: &Silence, action: &Action, waiting: &[Letter]) {
    match action {
        Action::Run => {
            let how = match plan.protocol {
                Protocol::ThreePhase => "three-phase".to_owned(),
                Protocol::Paxos => format!("acceptors={}", plan.acceptors().join(",")),
            };
            let [alice, bob] = ACCOUNTS;
            replay.line(format_args!(
                "  start App run {TRANSACTION} {alice}-10 {bob}+10 {how} within=10min"
            ));
        }
        Action::Arrive(letter) => {
            replay.line(format_args!("  deliver {}", named(letter, waiting)));
        }
        Action::Lose(letter) => {
            replay.line(format_args!("  drop waiting {}", named(letter, waiting)));
        }
        Action::Crash => replay.line(format_args!("  crash {TRANSACTION} and stay down")),
        Action::Return => {
            replay.line(format_args!("  restart {TRANSACTION}"));
            replay.line(format_args!("  alarm {TRANSACTION} fire"));
        }
        Action::Ring => replay.line(format_args!("  alarm {TRANSACTION} fire")),
        Action::AccountRing(account) => {
            replay.line(format_args!("  alarm {} fire", ACCOUNTS[usize::from(*account)]));
        }
        Action::AccountCrash(account) => {
            replay.line(format_args!("  crash {}", ACCOUNTS[usize::from(*account)]));
        }
        Action::LoseStorage(party) => {
            replay.line(format_args!("  crash {} and lose storage", party.name()));
        }
    }
}

/// `alice accept to=north nth=2`: the words of a waiting message.
fn named(letter: &Letter, waiting: &[Letter]) -> String {
    let words = |one: &Letter| {
        format!("{} {} to={}", one.from.name(), one.message.operation(), one.to.name())
    };
    let own = words(letter);
    let before = waiting.iter().take_while(|one| *one != letter);
    match before.filter(|one| words(one) == own).count() {
        0 => own,
        n => format!("{own} nth={}", n + 1),
    }
}

/// What the step has changed can be waited for, so the next one finds it done.
fn expect(replay: &mut Replay, before: &State, after: &State) {
    if before.phase() != after.phase() && after.phase() != Phase::None {
        replay.line(format_args!("  expect {TRANSACTION}.phase={}", after.phase().as_str()));
    }
    for ((account, old), new) in ACCOUNTS.iter().zip(before.holds()).zip(after.holds()) {
        if let Some(state) = new.filter(|_| old != new) {
            replay.line(format_args!("  expect {account}.{TRANSACTION}={}", state.as_str()));
        }
    }
}

const fn meaning(action: &Action) -> &'static str {
    match action {
        Action::Run => "A client asks the coordinator to run the transfer.",
        Action::Arrive(_) => "This message is delivered. All other messages stay in flight.",
        Action::Lose(_) => "The message is dropped, and its sender gets no error.",
        Action::Crash => "The coordinator goes down and loses its in-memory state.",
        Action::Return => "The coordinator recovers from its log.",
        Action::Ring => "The coordinator's alarm, suspended until now, fires.",
        Action::AccountRing(_) => {
            "The participant voted yes and hasn't learned the outcome. On its first timeout, it \
             asks for the status. On the next, it proceeds without the coordinator."
        }
        Action::AccountCrash(_) => "The participant restarts immediately with its storage intact.",
        Action::LoseStorage(_) => "The node restarts immediately with empty storage.",
    }
}
