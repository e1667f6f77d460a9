//! Checks that a script can be searched, and runs its setup.

use std::rc::Rc;

use function::calls::Kind;
use protocol::fence::Column;
use protocol::ids::{NodeId, ObjectKind};
use protocol::invariant::Field;
use protocol::sim::World;
use protocol::trace::field::stored_column;

use super::canonical::Renamer;
use super::clients::Clients;
use super::network::Network;
use super::objects::Objects;
use super::system::{Reductions, START_MS, State, System};
use super::{CLIENTS_MAX, OBJECTS_MAX};
use crate::job::Code;
use crate::runner::Runner;
use crate::sim_driver::{SimDriver, block_on};
use crate::{ClientCommand, Command, ObjectCommand, Script};

const NO_MODEL: &str = "the script has no model: add one, with a function for each client";

/// The system, whose first state is the one after the setup.
pub(super) fn system<'a>(
    script: &'a Script,
    variant: &str,
    reductions: Reductions,
) -> Result<System<'a>, String> {
    let interpreters = script.interpreters(variant);
    let code = script.code(variant).ok_or(NO_MODEL)?;
    let nodes = searched_objects(script, variant, code);
    check(script, variant, interpreters.len(), nodes.len())?;
    let driver = Rc::new(SimDriver::new(START_MS, script.preset(variant)));
    let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
    block_on(runner.ensure_set_up()).map_err(|error| match error.line {
        0 => error.problem,
        line => format!("line {line}: {}", error.problem),
    })?;
    let world = driver.world();
    check_rules(script, code, &world)?;

    // An error's message can name a client or an ID.
    let program = &code.model.program;
    let renames_ids = reductions.renames_ids && !program.reads_field("message");
    let makes_random_ids = program.makes_random_ids();
    // A real random ID is made from its client's name.
    let has_symmetry = reductions.has_symmetry
        && !program.reads_field("message")
        && (renames_ids || !makes_random_ids);
    // The drafts of two providers can have the same ID.
    let n_providers = script.declarations.of_kind(ObjectKind::Provider).count();
    // A statement or a command could calculate with an ID.
    let has_sql_or_cache =
        code.model.objects.iter().any(|it| matches!(it.kind, Kind::Database | Kind::Cache));
    let hides_drafts =
        renames_ids && n_providers == 1 && code.makes_request("create") && !has_sql_or_cache;

    let mut state = State::default();
    let mut objects = Objects::new(nodes, hides_drafts);
    for (node, own) in state.objects.iter_mut().enumerate().take(objects.nodes.len()) {
        let added = objects.add(node, &world);
        *own = objects.advance(added, START_MS)?;
    }
    let mut clients = Clients::new(script, interpreters.clone(), world.log().to_vec());
    for (position, interpreter) in interpreters.iter().enumerate() {
        for client in runner.clients().filter(|client| client.name() == interpreter.client) {
            let mut client = client.clone();
            client.job_mut().hides_ids = renames_ids;
            state.clients[position] = clients.add(position, client);
        }
    }
    Ok(System {
        script,
        code,
        rules: script.stated_rules(variant).collect(),
        fault_kinds: script.searched_faults(variant),
        clients,
        objects,
        database_node: nodes.iter().position(|node| Some(node) == code.database()),
        network: Network::new(),
        first: state,
        deadlines: code.model.has_deadlines().then(Default::default),
        skips_ms: Vec::new(),
        reductions,
        renamer: Renamer::new(&interpreters, has_symmetry),
        hides_ids: hides_drafts || renames_ids && makes_random_ids,
        makes_random_ids,
    })
}

/// A script can declare more objects than its model, for its steps or for another variant.
fn searched_objects<'a>(script: &'a Script, variant: &str, code: &'a Code) -> &'a [NodeId] {
    let mut fields = script.stated_rules(variant).flat_map(|rule| rule.fields());
    let is_enough = !code.is_converted() && fields.all(|(object, _)| code.nodes.contains(object));
    if is_enough { &code.nodes } else { &script.declarations.objects }
}

fn check(script: &Script, variant: &str, n_clients: usize, n_objects: usize) -> Result<(), String> {
    let is_plain = |command: &Command| match command {
        Command::Client { action, start, .. } => {
            !start
                && !matches!(action, ClientCommand::Run { .. } | ClientCommand::Elect { .. })
                && !matches!(action, ClientCommand::Acquire { poll: true, .. })
        }
        Command::Object(_, action) => matches!(action, ObjectCommand::Rules(_)),
        _ => matches!(command, Command::Note(_)),
    };
    Err(if script.stated_rules(variant).next().is_none() {
        "the model has no rule, so no run could fail: add one, such as `rule(\"One charge\", () => \
         stripe.charges <= 1)`"
            .to_owned()
    } else if n_clients > CLIENTS_MAX {
        format!("{n_clients} clients have a job, and the search takes at most {CLIENTS_MAX}")
    } else if n_objects > OBJECTS_MAX {
        format!("the script has {n_objects} objects, and the search takes at most {OBJECTS_MAX}")
    } else if let Some(line) =
        script.setup.iter().find(|it| it.only.includes(variant) && !is_plain(&it.command))
    {
        format!(
            "line {}: the search injects its own faults, so the setup can only set rules and store \
             values: move this line into a step",
            line.number
        )
    } else {
        return Ok(());
    })
}

/// A rule about a misspelled key would hold in every run.
fn check_rules(script: &Script, code: &Code, world: &World) -> Result<(), String> {
    let is_known = |(object, key): &Field| {
        let is_provider = object.object_kind() == Some(ObjectKind::Provider);
        let stored = world.record(object).and_then(|record| stored_column(&record, key.as_str()));
        let position = code.nodes.iter().position(|node| node == object);
        !is_provider && matches!(stored, Some(Column::Number(_)))
            || position.is_some_and(|it| code.field(it, key.as_str()).is_some())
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
