//! Keeps a recorded script's meaning when it gains a client or a lease.

use protocol::ids::{Label, Name, NodeId, ObjectKind};

use crate::{ClientCommand, Command, GrantRef, Script};

/// Returns `script`, ready for one more client. That client only sends the requests that the user
/// chooses, so a job without `for` now names the clients that have it.
pub(super) fn before_client(script: &Script) -> Result<Script, String> {
    let mut assigned = script.clone();
    let unnamed = script.variants.is_empty().then_some("");
    let variants = Vec::from_iter(script.variants.iter().map(|it| it.id.as_str()).chain(unnamed));
    for job in assigned.jobs.iter_mut().filter(|job| job.clients.is_empty()) {
        let clients_in = |variant: &&str| {
            let has_job = |client: &&Label| script.job_of(variant, client) == Some(job);
            Vec::from_iter(script.declarations.clients.iter().filter(has_job).cloned())
        };
        let own = variants.iter().filter(|variant| job.only.includes(variant));
        let mut lists = Vec::from_iter(own.map(clients_in));
        lists.dedup();
        let Ok([clients]) = <[_; 1]>::try_from(lists) else {
            return Err(format!(
                "job {} would go to the new client too: name its clients with for",
                job.name
            ));
        };
        job.clients = clients;
    }
    Ok(assigned)
}

/// Returns `script`, ready for the declaration of `added`.
pub(super) fn before_object(
    script: &Script,
    variant: &str,
    added: &NodeId,
) -> Result<Script, String> {
    match added.object_kind() {
        Some(ObjectKind::Lease | ObjectKind::Apiserver) => match script.declarations.only_lease() {
            Some(lease) => with_named_lease(script, lease),
            None => with_stated_rules(script, variant),
        },
        _ => Ok(script.clone()),
    }
}

/// States the rules that resources had only because the script had no lease.
fn with_stated_rules(script: &Script, variant: &str) -> Result<Script, String> {
    let (mut stated, rules) = (script.clone(), script.rules_without_lease(variant));
    let has_request = script.setup.iter().any(|it| matches!(it.command, Command::Client { .. }));
    if has_request && !rules.is_empty() {
        return Err("a first lease would fence the setup's writes: add it in the editor".to_owned());
    }
    stated.setup.extend(rules);
    Ok(stated)
}

/// Names the first lease in the commands that relied on there being only one.
fn with_named_lease(script: &Script, lease: &Name) -> Result<Script, String> {
    let mut named = script.clone();
    if !script.jobs.is_empty() {
        return Err(
            "a job must say which lease it uses: add the second one in the editor".to_owned()
        );
    }
    let steps = named.steps.iter_mut().flat_map(|step| &mut step.lines);
    for line in named.setup.iter_mut().chain(steps) {
        if let Command::Client { action, .. } = &mut line.command {
            name_lease(script, action, lease)?;
        }
    }
    Ok(named)
}

fn name_lease(script: &Script, action: &mut ClientCommand, lease: &Name) -> Result<(), String> {
    match action {
        ClientCommand::Write { under, .. } if *under == GrantRef::none() => {}
        ClientCommand::Claim { under, .. }
        | ClientCommand::Read { under: Some(under), .. }
        | ClientCommand::Write { under, .. } => {
            under.lease.get_or_insert_with(|| lease.clone());
        }
        ClientCommand::Through { action, .. } => name_lease(script, action, lease)?,
        ClientCommand::Apply { object: shard, .. }
            if script
                .declarations
                .of_kind(ObjectKind::Resource)
                .any(|resource| resource == shard) =>
        {
            return Err(format!(
                "a script that uses apply on resource {shard} can have only one lease: change that \
                 line to a write first"
            ));
        }
        _ => {}
    }
    Ok(())
}
