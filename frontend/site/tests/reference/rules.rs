//! Renders the tables in `docs/rules-and-invariants.md`.

use protocol::ids::ObjectKind;
use protocol::invariant::Invariant;
use protocol::object;
use protocol::rules::Preset;

use crate::markdown::table;
use crate::source::{doc_comment, members};

pub(crate) fn rules() -> String {
    ObjectKind::ALL.into_iter().filter_map(section).collect::<Vec<_>>().join("\n\n")
}

fn section(kind: ObjectKind) -> Option<String> {
    let (title, file, type_name) = match kind {
        ObjectKind::Lease => ("Lease authority", "lease.rs", "LeaseRules"),
        ObjectKind::Resource => ("Fenced resource", "fence.rs", "FenceRules"),
        ObjectKind::Shard => ("Shard", "shard.rs", "ShardRules"),
        ObjectKind::Transaction => {
            ("Coordinator and participants", "transaction.rs", "TwoPhaseRules")
        }
        // Participants share the coordinator's rules.
        ObjectKind::Account => return None,
        ObjectKind::Server => ("Lock server", "server.rs", "ServerRules"),
        ObjectKind::Acceptor => ("Acceptor", "transaction/acceptor.rs", "AcceptorRules"),
        ObjectKind::Apiserver => ("Kubernetes API server", "apiserver.rs", "ApiserverRules"),
        // These have no rules.
        ObjectKind::Provider | ObjectKind::Database | ObjectKind::Cache => return None,
    };
    let path = format!("worker/protocol/src/{file}");
    let published = object::rules(kind, Preset::Published);
    let repaired = object::rules(kind, Preset::Repaired);
    let rows = published.into_iter().zip(repaired).map(|((name, published), (_, repaired))| {
        let effect = doc_comment(&path, type_name, name);
        [format!("`{name}`"), published.to_string(), repaired.to_string(), effect]
    });
    let mut blocks =
        vec![format!("### {title}"), table(["Rule", "Paper's version", "Fixed", "Effect"], rows)];
    if kind == ObjectKind::Resource {
        blocks.push(choices(&path, "Guard"));
        blocks.push(choices("worker/protocol/src/fence/outside.rs", "Store"));
    }
    Some(blocks.join("\n\n"))
}

fn choices(path: &str, type_name: &str) -> String {
    let rows = members(path, type_name).into_iter().map(|(name, text)| [format!("`{name}`"), text]);
    table([type_name, "Meaning"], rows)
}

pub(crate) fn invariants() -> String {
    let rows = Invariant::ALL.iter().map(|invariant| {
        let name = format!("`{}`", invariant.keyword());
        [invariant.label().to_owned(), name, invariant.explanation().to_owned()]
    });
    table(["Invariant", "Name in scripts", "Meaning"], rows)
}

/// Which kinds of object each invariant is checked on.
pub(crate) fn coverage() -> String {
    let list = |kinds: &[ObjectKind]| {
        kinds.iter().map(|kind| format!("`{}`", kind.as_str())).collect::<Vec<_>>().join(", ")
    };
    // Invariants with the same coverage share a row.
    let mut rows: Vec<[String; 3]> = Vec::new();
    for invariant in Invariant::ALL {
        let name = format!("`{}`", invariant.keyword());
        let row = [name, list(invariant.checked_kinds()), invariant.checked_from().to_owned()];
        match rows.iter_mut().find(|other| other[1..] == row[1..]) {
            Some(other) => other[0] += &format!(", {}", row[0]),
            None => rows.push(row),
        }
    }
    let mut unchecked = ObjectKind::ALL.to_vec();
    unchecked.retain(|kind| !Invariant::ALL.iter().any(|one| one.checked_kinds().contains(kind)));
    format!(
        "{}\n\nNo invariant is checked on these kinds: {}.",
        table(["Invariant", "Checked on", "Checked once the log has"], rows),
        list(&unchecked)
    )
}
