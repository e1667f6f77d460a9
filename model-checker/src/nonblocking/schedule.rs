//! Converts a counterexample to a script for Durable Objects. The script delivers every message
//! manually and suppresses every alarm.

use protocol::rules::{RuleValue, Rules as _};
use protocol::transaction::coordinator::Phase;

use super::system::{Action, Deliveries, Delivery, Envelope, State};
use super::{ACCOUNTS, NonblockingModel, Protocol, TRANSACTION};
use crate::model::Model as _;
use crate::property::TransferProperty;
use crate::replay::{Replay, Unplayable, capitalized};

/// Builds the script that replays `schedule`.
///
/// # Errors
/// Never fails, because a script can express every schedule of this model.
pub fn replay(
    model: &NonblockingModel,
    invariants: &[TransferProperty],
    schedule: &[Action],
) -> Result<Replay, Unplayable> {
    let mut replay = Replay::default();
    setup(&mut replay, model);
    let mut state = model.start();
    let mut held: Vec<Envelope> = Vec::new();
    for (nth, action) in schedule.iter().enumerate() {
        replay.begin_step(
            (nth + 1).to_string(),
            &capitalized(&action.to_string()),
            explanation(action),
        );
        let mut deliveries = Deliveries::new();
        let Some(next) = model.step(&state, action, &mut deliveries) else { break };
        // Drop these messages first: a script cannot drop them once the node is down.
        if matches!(action, Action::Crash | Action::LoseStorage(_)) {
            for (envelope, _) in deliveries.drain(..) {
                replay.line(format_args!("  drop waiting {}", selector(&envelope, &held)));
                remove_first(&mut held, &envelope);
            }
        }
        write_action(&mut replay, model, action, &held);
        if let Action::Deliver(envelope) | Action::Lose(envelope) = action {
            remove_first(&mut held, envelope);
        }
        for (envelope, delivery) in deliveries {
            let verb = match delivery {
                Delivery::Delivered => "deliver",
                Delivery::Lost => "drop waiting",
            };
            replay.line(format_args!("  {verb} {}", selector(&envelope, &held)));
            remove_first(&mut held, &envelope);
        }
        let mut unmatched = held.clone();
        for envelope in next.network() {
            if !remove_first(&mut unmatched, envelope) {
                held.push(envelope.clone());
            }
        }
        expect_changes(&mut replay, &state, &next);
        state = next;
    }
    replay.expect_broken(invariants);
    Ok(replay)
}

/// Removes the first copy of `envelope`. Returns whether there was one.
fn remove_first(held: &mut Vec<Envelope>, envelope: &Envelope) -> bool {
    let index = held.iter().position(|other| other == envelope);
    index.inspect(|index| drop(held.remove(*index))).is_some()
}

fn setup(replay: &mut Replay, model: &NonblockingModel) {
    let acceptors = model.acceptors();
    replay.line(format_args!("clients App"));
    replay.line(format_args!("account {}", ACCOUNTS.join(" ")));
    replay.line(format_args!("transaction {TRANSACTION}"));
    let storage_rule = if model.notice_lost_storage { "" } else { " notice_lost_storage=off" };
    for object in ACCOUNTS.iter().chain([&TRANSACTION]) {
        replay.line(format_args!("rules {object} repaired{storage_rule}"));
    }
    if !acceptors.is_empty() {
        replay.line(format_args!("acceptor {}", acceptors.join(" ")));
    }
    let off = model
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

fn write_action(replay: &mut Replay, model: &NonblockingModel, action: &Action, held: &[Envelope]) {
    match action {
        Action::Run => {
            let protocol_option = match model.protocol {
                Protocol::ThreePhase => "three-phase".to_owned(),
                Protocol::Paxos => format!("acceptors={}", model.acceptors().join(",")),
            };
            let [alice, bob] = ACCOUNTS;
            replay.line(format_args!(
                "  start App run {TRANSACTION} {alice}-10 {bob}+10 {protocol_option} within=10min"
            ));
        }
        Action::Deliver(envelope) => {
            replay.line(format_args!("  deliver {}", selector(envelope, held)));
        }
        Action::Lose(envelope) => {
            replay.line(format_args!("  drop waiting {}", selector(envelope, held)));
        }
        Action::Crash => replay.line(format_args!("  crash {TRANSACTION} and stay down")),
        Action::Restart => {
            replay.line(format_args!("  restart {TRANSACTION}"));
            replay.line(format_args!("  alarm {TRANSACTION} fire"));
        }
        Action::FireAlarm => replay.line(format_args!("  alarm {TRANSACTION} fire")),
        Action::FireAccountAlarm(account) => {
            replay.line(format_args!("  alarm {} fire", ACCOUNTS[usize::from(*account)]));
        }
        Action::AccountCrash(account) => {
            replay.line(format_args!("  crash {}", ACCOUNTS[usize::from(*account)]));
        }
        Action::LoseStorage(node) => {
            replay.line(format_args!("  crash {} and lose storage", node.name()));
        }
    }
}

/// Formats the script's selector for a held message, such as `alice accept to=north nth=2`.
fn selector(envelope: &Envelope, held: &[Envelope]) -> String {
    let describe = |other: &Envelope| {
        format!("{} {} to={}", other.from.name(), other.message.operation(), other.to.name())
    };
    let description = describe(envelope);
    let before = held.iter().take_while(|other| *other != envelope);
    match before.filter(|other| describe(other) == description).count() {
        0 => description,
        n => format!("{description} nth={}", n + 1),
    }
}

/// Adds `expect` lines for the state that the step changed. They also make the replay wait for the
/// step to finish.
fn expect_changes(replay: &mut Replay, before: &State, after: &State) {
    if before.phase() != after.phase() && after.phase() != Phase::None {
        replay.line(format_args!("  expect {TRANSACTION}.phase={}", after.phase().as_str()));
    }
    for ((account, old), new) in ACCOUNTS.iter().zip(before.holds()).zip(after.holds()) {
        if let Some(state) = new.filter(|_| old != new) {
            replay.line(format_args!("  expect {account}.{TRANSACTION}={}", state.as_str()));
        }
    }
}

const fn explanation(action: &Action) -> &'static str {
    match action {
        Action::Run => "A client asks the coordinator to run the transfer.",
        Action::Deliver(_) => "This message is delivered. All other messages stay in flight.",
        Action::Lose(_) => "The message is dropped, and its sender gets no error.",
        Action::Crash => "The coordinator goes down and loses its in-memory state.",
        Action::Restart => "The coordinator recovers from its log.",
        Action::FireAlarm => "The coordinator's alarm, suspended until now, fires.",
        Action::FireAccountAlarm(_) => {
            "The participant voted yes and hasn't learned the outcome. On its first timeout, it \
             asks for the status. On the next, it proceeds without the coordinator."
        }
        Action::AccountCrash(_) => "The participant restarts immediately with its storage intact.",
        Action::LoseStorage(_) => "The node restarts immediately with empty storage.",
    }
}
