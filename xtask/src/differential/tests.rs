//! The default seeds must use the whole script language.

use std::collections::BTreeSet;

use protocol::control::{AlarmAction, OutboxAction};
use protocol::ids::ObjectKind;
use script::{ClientCommand, Command, Expectation, MessageFault, ObjectCommand};

use super::generate::{SCRIPTS_FOR_COVERAGE, generate};
use super::grammar::Disturbance;

/// Asserts that `values` include every variant. Adding a variant breaks the build until it is
/// listed, and then fails the test until the generator emits it.
macro_rules! assert_covers {
    ($values:expr, $type:ident: $($variant:ident),+ $(; except $other:ident)?) => {{
        let name = |value: &$type| match value {
            $($type::$variant { .. } => Some(stringify!($variant)),)+
            $($type::$other { .. } => None,)?
        };
        let seen: BTreeSet<&str> = $values.filter_map(name).collect();
        assert_eq!(seen, BTreeSet::from([$(stringify!($variant)),+]), stringify!($type));
    }};
}

/// The values that `pattern` binds in the commands that it matches.
macro_rules! select {
    ($commands:expr, $pattern:pat => $value:expr) => {
        $commands
            .iter()
            .filter_map(|command| if let $pattern = command { Some($value) } else { None })
    };
}

#[test]
fn the_default_seeds_cover_every_command_and_every_fault_on_every_kind_of_object() {
    let scripts = (0..SCRIPTS_FOR_COVERAGE.into()).map(generate);
    let all: Vec<Command> =
        scripts.flat_map(|script| script.steps).flat_map(|step| step.commands).collect();

    // A job runs in the client, and reaches the Worker only as the requests below.
    assert_covers!(all.iter(), Command: Client, Finish, Pause, Resume, SetClock, Message, DeliverRequest,
        DropHeldRequest, Evict,        Object, Wait, WaitExpiry, WaitField, Delivery, Expect, Note; except Job);
    assert_covers!(select!(all, Command::Client { action, .. } => action), ClientCommand: Acquire, Renew,
        Release, ForceRelease, Redlock, Elect, Through, Check, Claim, Read, Write, Apply, Provider, Seal, Open,
        Run, Resolve, Send);
    assert_covers!(select!(all, Command::Object(_, command) => command), ObjectCommand: Rules, Crash,
        Restart, Clock, Fault, Waiting, Heal, Alarm);
    assert_covers!(select!(all, Command::Message(_, fault) => fault), MessageFault: DropRequest,
        DropReply, DelayRequest, DelayReply, DuplicateRequest, HoldRequest, HoldDuplicate);
    assert_covers!(select!(all, Command::Expect(expectation) => expectation), Expectation: Broken,
        Holds, AllHold, Field);
    assert_covers!(select!(all, Command::Object(_, ObjectCommand::Alarm(action)) => action),
        AlarmAction: Fire, Suppress, Resume);
    assert_covers!(select!(all, Command::Object(_, ObjectCommand::Waiting { action, .. }) => action),
        OutboxAction: Deliver, Drop, Duplicate);

    for kind in ObjectKind::ALL {
        let commands = select!(all, Command::Object(node, command) => (node, command));
        let own = commands.filter(|(node, _)| node.object_kind() == Some(kind));
        let injected = own.filter_map(|(_, command)| match command {
            ObjectCommand::Fault(fault) => Some(Disturbance::of(kind, fault)),
            ObjectCommand::Crash(crash) => Some(Disturbance::Crash(crash.at)),
            _ => None,
        });
        let injected: Vec<_> = injected.collect();
        for disturbance in Disturbance::all(kind) {
            assert!(injected.contains(&disturbance), "{kind:?} never gets {disturbance:?}");
        }
    }
}
