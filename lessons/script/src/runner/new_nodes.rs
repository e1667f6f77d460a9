//! Keeps a recorded script valid when it gains a second lease.

use protocol::ids::{Name, NodeId, ObjectKind};

use crate::{ClientCommand, Command, GrantRef, Script};

/// Returns `script`, ready for the declaration of `added`. If that is its second lease, the commands
/// that relied on there being only one now name the first.
pub(super) fn with_named_leases(script: &Script, added: &NodeId) -> Result<Script, String> {
    let is_lease = matches!(added.object_kind(), Some(ObjectKind::Lease | ObjectKind::Apiserver));
    let mut named = script.clone();
    let Some(lease) = script.declarations.only_lease().filter(|_| is_lease) else {
        return Ok(named);
    };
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
