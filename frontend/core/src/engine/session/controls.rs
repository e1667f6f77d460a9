//! The controls with which a user changes a script's lab. Each press is a script command.

use protocol::control::OutboxAction;
use protocol::ids::NodeId;
use script::runner::delivery::{HeldMessage, held_messages};

use crate::engine::stage::{Act, Control};
use crate::playback::{Client, Names, Playback, Snapshot};
use crate::wording::plain;

/// Pause or Resume for a client, and Crash or Restart for a Durable Object.
pub fn on_card(node: &NodeId, latest: &Snapshot) -> Control<String> {
    let is_halted = latest.client(node).is_some_and(Client::is_paused)
        || latest.object(node).is_some_and(|it| it.host.is_down());
    let (act, name) = (Act::toggling(node.is_client(), is_halted), node.name());
    let command = match act {
        Act::Pause => format!("pause {name}"),
        Act::Resume => format!("resume {name}"),
        Act::Crash => format!("crash {name} at now and stay down"),
        _ => format!("restart {name}"),
    };
    let actor =
        if node.is_client() { name.to_owned() } else { plain(&latest.emphasis.names.phrase(node)) };
    Control::on_card(act, name, &actor, command)
}

/// The controls of the messages that are held at the end of `log`.
pub fn on_messages(log: &Playback, names: &Names) -> Vec<Control<String>> {
    let held = held_messages(log.events());
    let controls = |message| {
        [OutboxAction::Deliver, OutboxAction::Drop, OutboxAction::Duplicate].map(|action| {
            Control::on_message(
                action.into(),
                message,
                &held,
                names,
                command(&held, action, message),
            )
        })
    };
    held.iter().flat_map(controls).collect()
}

/// The script command that applies `action` to `message`, which is one of `held`.
fn command(held: &[HeldMessage], action: OutboxAction, message: &HeldMessage) -> String {
    let verb = match action {
        OutboxAction::Deliver => "deliver",
        OutboxAction::Drop => "drop waiting",
        OutboxAction::Duplicate => "duplicate waiting",
    };
    format!("{verb} {}", selector(held, message))
}

/// The script syntax that identifies `message`, such as `t commit to=bob nth=2`.
fn selector(held: &[HeldMessage], message: &HeldMessage) -> String {
    let before = held.iter().take_while(|other| *other != message);
    let is_alike = |other: &&HeldMessage| {
        (&other.from, &other.to, &other.operation)
            == (&message.from, &message.to, &message.operation)
    };
    let n_before = before.filter(is_alike).count();
    let selector =
        format!("{} {} to={}", message.from.name(), message.operation, message.to.name());
    if n_before == 0 { selector } else { format!("{selector} nth={}", n_before + 1) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::test_logs::play;

    #[test]
    fn copies_of_a_held_message_have_different_labels() {
        let script = "clients A\naccount alice bob\ntransaction t\ndelivery manual\n\
            A open alice balance=100\nA open bob balance=100\nstep s \"S\"\n\
            start A run t alice-30 bob+30\nwait 100ms\n\
            duplicate waiting t prepare to=bob\nduplicate waiting t prepare to=bob";
        let log = play(script::parse(script).unwrap(), "");
        let controls = on_messages(&log, log.names());
        let labels: std::collections::BTreeSet<_> = controls.iter().map(|it| &it.label).collect();
        assert_eq!((controls.len(), labels.len()), (12, 12), "{labels:?}");
    }
}
