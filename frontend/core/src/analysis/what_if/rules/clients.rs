//! Changes what a script's clients send, for the fixes that no object can make alone.

use protocol::ids::Label;
use script::{ClientCommand, Command, MessageFault, ObjectCommand, ProviderOperation, Script};

use crate::engine::recipe::Recipe;

/// A fix in the clients, and the safeguards that it needs in the objects.
pub(super) struct ClientFix {
    pub(super) label: &'static str,
    pub(super) rules: &'static [&'static str],
    pub(super) recipe: Recipe,
    pub(super) apply: fn(&mut Script),
}

pub(super) const FIXES: [ClientFix; 2] = [
    ClientFix {
        label: "Compare-and-swap",
        rules: &["check_version"],
        recipe: Recipe::CompareAndSwap,
        apply: compare_versions,
    },
    ClientFix {
        label: "An idempotency key for each update",
        rules: &["remember_write_ids", "remember_op_ids"],
        recipe: Recipe::IdempotencyKeys,
        apply: add_keys,
    },
];

fn commands(script: &mut Script) -> impl Iterator<Item = &mut Command> {
    script.steps.iter_mut().flat_map(|step| &mut step.lines).map(|line| &mut line.command)
}

/// Makes each write conditional on its client's read.
fn compare_versions(script: &mut Script) {
    let mut reads = Vec::new();
    for command in commands(script) {
        let Command::Client { client, action, .. } = command else { continue };
        match action {
            ClientCommand::Read { resource, key, .. } => {
                reads.push((client.clone(), resource.clone(), key.clone()));
            }
            ClientCommand::Write { resource, key, is_conditional, .. } => {
                *is_conditional |= reads.contains(&(client.clone(), resource.clone(), key.clone()));
            }
            _ => {}
        }
    }
}

/// Gives each update an idempotency key. An update that repeats its client's unanswered one
/// gets the same key.
fn add_keys(script: &mut Script) {
    // Each client's last update and its key, if a fault may have left it unanswered.
    let mut latest: Vec<(Label, ClientCommand, Label)> = Vec::new();
    let (mut n_keys, mut is_disturbed) = (0, false);
    for command in commands(script) {
        let Command::Client { client, action, .. } = command else {
            is_disturbed |= matches!(
                command,
                Command::Message(_, MessageFault::DropReply | MessageFault::DelayReply(_))
                    | Command::Message(
                        _,
                        MessageFault::DelayRequest(_) | MessageFault::HoldRequest
                    )
                    | Command::Object(_, ObjectCommand::Crash(_) | ObjectCommand::Fault(_))
            );
            continue;
        };
        let unkeyed = action.clone();
        let (ClientCommand::Write { id: id @ None, .. }
        | ClientCommand::Apply { id: id @ None, .. }
        | ClientCommand::Provider { operation: ProviderOperation::Call, id: id @ None, .. }) =
            action
        else {
            continue;
        };
        let last = latest.extract_if(.., |(other, ..)| other == client).next();
        let retried = last.filter(|(_, last, _)| *last == unkeyed).map(|(.., key)| key);
        n_keys += usize::from(retried.is_none());
        *id = retried.or_else(|| Label::try_from(format!("key-{n_keys}")).ok());
        let is_unanswered = std::mem::take(&mut is_disturbed);
        latest
            .extend(id.clone().filter(|_| is_unanswered).map(|key| (client.clone(), unkeyed, key)));
    }
}
