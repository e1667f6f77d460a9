//! Checks that a script can be searched, and runs its setup.

use std::rc::Rc;

use protocol::ids::{NodeId, ObjectKind};
use protocol::invariant::Field;
use protocol::sim::World;
use protocol::trace::field::{FieldValue, record_field};

use super::clients::Clients;
use super::network::Network;
use super::objects::Objects;
use super::system::{START_MS, State, System};
use super::{CLIENTS_MAX, OBJECTS_MAX};
use crate::job::deadlines::DURATION_MAX_MS;
use crate::runner::Runner;
use crate::sim_driver::{SimDriver, block_on};
use crate::{ClientCommand, Command, JobAction, JobLine, ObjectCommand, Script};

/// The system, whose first state is the one after the setup.
pub(super) fn system<'a>(script: &'a Script, variant: &str) -> Result<System<'a>, String> {
    let names = script.declarations.clients.iter();
    let interpreters =
        Vec::from_iter(names.filter_map(|it| script.interpreter(variant, it.as_str())));
    check(script, variant, interpreters.len())?;
    let driver = Rc::new(SimDriver::new(START_MS, script.preset(variant)));
    let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
    block_on(runner.ensure_set_up()).map_err(|error| match error.line {
        0 => error.problem,
        line => format!("line {line}: {}", error.problem),
    })?;
    let world = driver.world();
    check_rules(script, variant, &world)?;

    let mut state = State::default();
    let mut objects = Objects::new(&script.declarations.objects);
    for (node, own) in state.objects.iter_mut().enumerate().take(objects.nodes.len()) {
        let added = objects.add(node, &world);
        *own = objects.advance(added, START_MS)?;
    }
    let mut clients = Clients::new(script, interpreters.clone(), world.log().to_vec());
    for (position, interpreter) in interpreters.iter().enumerate() {
        for client in runner.clients().filter(|client| client.name() == interpreter.client) {
            state.clients[position] = clients.add(position, client.clone());
        }
    }
    let (network, reads_clock) = (Network::new(), script.reads_clock(variant));
    Ok(System {
        script,
        clients,
        objects,
        network,
        first: state,
        reads_clock,
        drops_spent_requests: true,
    })
}

fn check(script: &Script, variant: &str, n_clients: usize) -> Result<(), String> {
    let n_objects = script.declarations.objects.len();
    let is_plain = |command: &Command| match command {
        Command::Client { action, start, .. } => {
            !start
                && !matches!(action, ClientCommand::Run { .. } | ClientCommand::Elect { .. })
                && !matches!(action, ClientCommand::Acquire { poll: true, .. })
        }
        Command::Object(_, action) => matches!(action, ObjectCommand::Rules(_)),
        _ => matches!(command, Command::Note(_)),
    };
    let is_too_long =
        |line: &&JobLine| matches!(line.action, JobAction::Sleep(ms) if ms > DURATION_MAX_MS);
    Err(if n_clients == 0 {
        "the script has no job: add one, starting with a line such as `job bill`".to_owned()
    } else if script.rules.is_empty() {
        "the script has no rule, so no run could fail: add one, such as `rule \"One charge\" \
         stripe.charges <= 1`"
            .to_owned()
    } else if n_clients > CLIENTS_MAX {
        format!("{n_clients} clients have a job, and the search takes at most {CLIENTS_MAX}")
    } else if n_objects > OBJECTS_MAX {
        format!("the script has {n_objects} objects, and the search takes at most {OBJECTS_MAX}")
    } else if let Some(line) = script.setup.iter().find(|line| !is_plain(&line.command)) {
        format!(
            "line {}: the search injects its own faults, so the setup can only set rules and store \
             values: move this line into a step",
            line.number
        )
    } else if let Some(line) = script.jobs_of(variant).flat_map(|it| &it.lines).find(is_too_long) {
        format!("line {}: the search can skip at most 100 years: use a shorter sleep", line.number)
    } else {
        return Ok(());
    })
}

/// A rule about a misspelled key would hold in every run.
fn check_rules(script: &Script, variant: &str, world: &World) -> Result<(), String> {
    let is_known = |(object, key): &Field| {
        let is_provider = object.object_kind() == Some(ObjectKind::Provider);
        let mut commands = script.job_requests(variant).map(|it| &it.command);
        let stored = world.record(object).map(|record| record_field(&record, key.as_str()));
        !is_provider && matches!(stored, Some(FieldValue::Number(_)))
            || commands.any(|command| sets(command, object, key.as_str()))
    };
    for rule in &script.rules {
        if let Some((object, key)) = rule.fields().into_iter().find(|field| !is_known(field)) {
            return Err(format!(
                "the rule “{}” names `{}.{key}`, which no job sets: check its spelling",
                rule.title,
                object.name()
            ));
        }
    }
    Ok(())
}

fn sets(command: &ClientCommand, object: &NodeId, field: &str) -> bool {
    match command {
        ClientCommand::Write { resource: own, key, .. }
        | ClientCommand::Apply { object: own, key, .. } => {
            (own.as_str(), key.as_str()) == (object.name(), field)
        }
        ClientCommand::Provider { provider, action, .. } => {
            let is_counted =
                field == action.as_str() || (field, action.as_str()) == ("charges", "charge");
            provider.as_str() == object.name() && (is_counted || field == "charged")
        }
        _ => false,
    }
}
