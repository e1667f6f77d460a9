//! Titles for recorded steps. A title says what is attempted, because the outcome can differ.

use protocol::control::{AlarmAction, Fault, FaultAction, OutboxAction};
use protocol::ids::NodeId;
use protocol::object::Operation;
use protocol::trace::DeliveryMode;
use protocol::transaction::Decision;

use crate::{
    ClientCommand, Command, JobCommand, MessageFault, ObjectCommand, ProviderOperation,
    duration_text,
};

/// Describes a command in one sentence, without its options.
pub(super) fn step_title(command: &Command) -> String {
    match command {
        _ if let Some((client, lease, _)) = command.as_watchdog() => {
            format!("{client} starts a watchdog for {lease}")
        }
        Command::Client { client, action, .. } => format!("{client} {}", verb_phrase(action)),
        Command::Job(client, JobCommand::Begin(_)) => format!("{client} begins a job"),
        Command::Job(client, JobCommand::Next) => format!("{client} runs its next line"),
        Command::Job(client, JobCommand::Continue(_)) => format!("{client} continues its job"),
        Command::Job(client, JobCommand::SlowPayment(_)) => format!("{client}'s payment is slow"),
        Command::Job(client, JobCommand::Plan(_)) => {
            format!("{client}'s statement gets another plan")
        }
        Command::Job(client, JobCommand::Crash) => format!("{client} crashes"),
        Command::Job(client, JobCommand::CrashAfterNext) => {
            format!("{client} runs its next line, and crashes")
        }
        Command::DeliverRequest(client, _) => format!("{client}'s held request arrives"),
        Command::DropHeldRequest(client, _) => format!("{client}'s held request is lost"),
        Command::Evict(cache, key) => format!("{cache} evicts {key}"),
        Command::Finish(client) => format!("{client} waits for its response"),
        Command::Pause(client) => format!("{client} pauses"),
        Command::Resume(client) => format!("{client} resumes"),
        Command::SetClock(client, offset_ms) => clock(client.as_str(), *offset_ms),
        Command::Message(client, fault) => {
            let (message, effect) = match fault {
                MessageFault::DropRequest => ("request", "dropped"),
                MessageFault::DropReply => ("response", "dropped"),
                MessageFault::DelayRequest(_) => ("request", "delayed"),
                MessageFault::DelayReply(_) => ("response", "delayed"),
                MessageFault::DuplicateRequest => ("request", "duplicated"),
                MessageFault::HoldRequest => ("request", "held, and time out"),
                MessageFault::HoldDuplicate => ("request", "duplicated, and its copy held"),
            };
            format!("{client}'s next {message} will be {effect}")
        }
        Command::Object(object, command) => control(object, command),
        Command::Wait(ms) => format!("The clients wait for {}", duration_text(*ms)),
        Command::WaitExpiry(lease) => format!("The lease on {lease} expires"),
        Command::WaitField { object, .. } => format!("The clients wait for {}", describe(object)),
        Command::Delivery(DeliveryMode::Manual) => "Messages are now delivered manually".to_owned(),
        Command::Delivery(DeliveryMode::Auto) => {
            "Messages are now delivered automatically".to_owned()
        }
        Command::Expect(_) => "The result is checked".to_owned(),
        Command::Note(text) => text.clone(),
    }
}

fn describe(object: &NodeId) -> String {
    let kind = object.object_kind().map_or("object", |kind| kind.as_str());
    format!("{kind} {}", object.name())
}

fn verb_phrase(action: &ClientCommand) -> String {
    match action {
        ClientCommand::Acquire { lease, .. } => format!("requests the lease on {lease}"),
        ClientCommand::Renew { lease, .. } => format!("renews the lease on {lease}"),
        ClientCommand::Release { lease, .. } => format!("releases the lease on {lease}"),
        ClientCommand::ForceRelease { lease, .. } => format!("force-releases the lease on {lease}"),
        ClientCommand::Redlock { .. } => "requests the lock from every server".to_owned(),
        ClientCommand::Elect { lease, .. } => format!("tries to lead {lease}"),
        ClientCommand::Through { gateway, action } => {
            format!("{} through {gateway}", verb_phrase(action))
        }
        ClientCommand::Check { lease, .. } => format!("checks its lease on {lease}"),
        ClientCommand::Claim { object, .. } => format!("claims {}", describe(object)),
        ClientCommand::Read { resource, key, .. } => format!("reads {key} from {resource}"),
        ClientCommand::Write { resource, key, .. } => format!("writes {key} to {resource}"),
        ClientCommand::Apply { object, key, .. } => format!("updates {key} in {object}"),
        ClientCommand::Provider { provider, operation, action, .. } => match operation {
            ProviderOperation::Call => format!("calls {action} at {provider}"),
            ProviderOperation::Create => format!("creates a draft at {provider}"),
            ProviderOperation::Confirm(_) => format!("confirms a draft at {provider}"),
            ProviderOperation::Retrieve => format!("looks up a draft at {provider}"),
            ProviderOperation::Count => format!("looks up {action} at {provider}"),
        },
        ClientCommand::Seal { shard, .. } => format!("seals shard {shard}"),
        ClientCommand::Open { shard, .. } => format!("opens shard {shard}"),
        ClientCommand::Run { transaction, .. } => format!("runs transaction {transaction}"),
        ClientCommand::Resolve { object, about, decision, .. } => {
            let verb = if *decision == Decision::Commit { "commits" } else { "aborts" };
            format!("manually {verb} {about} at {}", describe(object))
        }
        ClientCommand::Send { object, request, .. } => match request.operation() {
            Operation::OpenAccount => format!("opens {}", describe(object)),
            Operation::Recover => format!("recovers {}", describe(object)),
            other => format!("sends its {} request to {}", other.as_str(), describe(object)),
        },
    }
}

fn control(object: &NodeId, command: &ObjectCommand) -> String {
    let object = describe(object);
    match command {
        ObjectCommand::Rules(_) => format!("The rules of {object} change"),
        ObjectCommand::Crash(_) => format!("A crash is injected into {object}"),
        ObjectCommand::Restart => format!("An operator restarts {object}"),
        ObjectCommand::Clock(offset_ms) => clock(&object, *offset_ms),
        ObjectCommand::Fault(Fault { action, .. }) => {
            let effect = match action {
                FaultAction::Unreachable => return format!("Requests can't reach {object}"),
                FaultAction::SlowStore => return format!("The storage of {object} slows down"),
                FaultAction::Hold => "held",
                FaultAction::Drop => "dropped",
                FaultAction::Delay => "delayed",
                FaultAction::Duplicate => "duplicated",
            };
            format!("Messages of {object} will be {effect}")
        }
        ObjectCommand::Waiting { action, message, to, .. } => {
            let verb = match action {
                OutboxAction::Deliver => "delivers",
                OutboxAction::Drop => "drops",
                OutboxAction::Duplicate => "duplicates",
            };
            let message =
                if message == "*" { "a message".to_owned() } else { message.to_ascii_uppercase() };
            match to {
                Some(to) => format!("The network {verb} {message} to {to}"),
                None => format!("The network {verb} {message} from {object}"),
            }
        }
        ObjectCommand::Heal => format!("The faults of {object} are cleared"),
        ObjectCommand::Alarm(AlarmAction::Fire) => format!("The alarm of {object} fires"),
        ObjectCommand::Alarm(AlarmAction::Suppress) => {
            format!("The alarm of {object} is suppressed")
        }
        ObjectCommand::Alarm(AlarmAction::Resume) => {
            format!("The alarm of {object} is enabled again")
        }
    }
}

fn clock(owner: &str, offset_ms: i64) -> String {
    let span = duration_text(offset_ms.unsigned_abs());
    match offset_ms {
        0 => format!("The clock of {owner} is corrected"),
        1.. => format!("The clock of {owner} is set {span} ahead"),
        _ => format!("The clock of {owner} is set {span} behind"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{parse, parse_command};

    #[test]
    fn titles_are_sentences() {
        let script = parse("clients A\nlease orders\nresource ledger\naccount bob\ntransaction t1");
        let declarations = script.expect("a script").declarations;
        for (command, expected) in [
            ("A acquire orders ttl=1h", "A requests the lease on orders"),
            ("A write ledger balance=A.balance+20", "A writes balance to ledger"),
            ("A open bob balance=100", "A opens account bob"),
            ("drop reply to A", "A's next response will be dropped"),
            ("clock A -1h", "The clock of A is set 1h behind"),
            ("deliver t1 commit to=bob", "The network delivers COMMIT to bob"),
            ("crash orders at after_persist", "A crash is injected into lease orders"),
        ] {
            assert_eq!(
                step_title(&parse_command(&declarations, command).expect(command)),
                expected
            );
        }
    }
}
