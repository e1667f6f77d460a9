//! Prepares a snapshot to show a user's own script, which has no lesson to describe its steps.

use protocol::fence::Stored;
use protocol::ids::{NodeId, ObjectKind};
use script::job::Code;
use script::runner::experiment::is_user_action;
use script::{ClientCommand, Command, Script};

use super::{Snapshot, State};

impl Snapshot {
    /// Gives the script's notes and step titles their rows, and its objects their columns before
    /// they are first used, so that no column moves later.
    pub fn show_own_script(&mut self, script: &Script, variant: &str) {
        let steps = script.steps_of(variant).filter(|step| !is_user_action(&step.id));
        let titles = steps.map(|step| (step.id.clone(), step.title.clone()));
        self.emphasis.step_titles = Some(titles.collect());
        let declared = &script.declarations.objects;
        // A coordinator has a column only while its transfer is in view.
        let is_lasting = |node: &&NodeId| node.object_kind() != Some(ObjectKind::Transaction);
        for node in declared.iter().filter(is_lasting) {
            if self.object(node).is_none() && !is_only_in_other_variants(script, variant, node) {
                self.add_object(node);
            }
        }
        let mut others = std::mem::take(&mut self.objects);
        for node in declared {
            let position = others.iter().position(|object| object.node == *node);
            self.objects.extend(position.map(|position| others.remove(position)));
        }
        self.objects.append(&mut others);
        if let Some(code) = script.code(variant) {
            self.show_jobs(script, variant, code);
        }
    }

    /// Shows the system in the terms of its jobs: each client's next request, each state even
    /// before it is written, and tokens only if a job has one.
    fn show_jobs(&mut self, script: &Script, variant: &str, code: &Code) {
        for client in &mut self.clients {
            let Some(interpreter) = script.interpreter(variant, client.node.name()) else {
                continue;
            };
            client.job_status = Some(match interpreter.logged_place(client.job.as_ref()) {
                Some((_, call)) => format!("next: {call}"),
                None => "job ended".to_owned(),
            });
        }
        self.emphasis.names.use_model(script, variant);
        self.emphasis.names.hides_tokens = !code.makes_request("acquire");
        let objects = code.model.objects.iter().zip(&code.nodes).filter(|_| code.is_converted());
        for (key, node) in
            objects.flat_map(|(it, node)| it.initial.keys().map(move |key| (key, node)))
        {
            if self.emphasis.names.is_state(key)
                && let Some(object) = self.object_mut(node)
                && let State::Resource(resource) = &mut object.state
            {
                let first = Stored { value: 0, token: 0, version: 0 };
                resource.values.entry(key.to_string()).or_insert(first);
            }
        }
    }
}

fn is_only_in_other_variants(script: &Script, variant: &str, object: &NodeId) -> bool {
    let steps = script.steps.iter().map(|step| (step.only.includes(variant), &step.lines));
    if script.code(variant).is_some_and(|code| code.nodes.contains(object)) {
        return false;
    }
    let mut is_used_elsewhere = script.models.iter().any(|it| it.code.nodes.contains(object));
    for (has_step, lines) in steps.chain([(true, &script.setup)]) {
        for line in lines.iter().filter(|line| addressee(&line.command) == Some(object.name())) {
            if has_step && line.only.includes(variant) {
                return false;
            }
            is_used_elsewhere = true;
        }
    }
    is_used_elsewhere
}

/// The object that a command names, if it can be the first to use that object.
fn addressee(command: &Command) -> Option<&str> {
    use ClientCommand::*;
    match command {
        Command::Object(object, _) => Some(object.name()),
        Command::Client { action, .. } => match action {
            Acquire { lease: name, .. }
            | Elect { lease: name, .. }
            | Read { resource: name, .. }
            | Write { resource: name, .. }
            | Apply { object: name, .. }
            | Open { shard: name, .. } => Some(name.as_str()),
            Claim { object, .. } | Send { object, .. } => Some(object.name()),
            _ => None,
        },
        _ => None,
    }
}
