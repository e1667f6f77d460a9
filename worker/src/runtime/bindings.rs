//! The binding names that `wrangler.toml` gives to the Durable Object classes.

use protocol::ids::ObjectKind;

/// The binding of the `Lab` class.
pub(crate) const LABS: &str = "LABS";

/// The binding of the `Room` class.
pub(crate) const ROOMS: &str = "ROOMS";

/// Says which Durable Objects have a file on a local server. See `cli/serve/databases.mjs`.
pub(crate) const DATABASES: &str = "DATABASES";

/// The binding of the class that hosts this kind of state machine.
pub(crate) const fn binding(kind: ObjectKind) -> &'static str {
    match kind {
        ObjectKind::Lease => "LEASES",
        ObjectKind::Resource => "RESOURCES",
        ObjectKind::Shard => "SHARDS",
        ObjectKind::Account => "ACCOUNTS",
        ObjectKind::Transaction => "TRANSACTIONS",
        ObjectKind::Server => "SERVERS",
        ObjectKind::Acceptor => "ACCEPTORS",
        ObjectKind::Apiserver => "APISERVERS",
        ObjectKind::Provider => "PROVIDERS",
        ObjectKind::Database => "SQL_DATABASES",
        ObjectKind::Cache => "CACHES",
    }
}

/// A Durable Object's name within its namespace. The lab prefix isolates labs from each other.
pub(crate) fn object_name(lab: &str, kind: ObjectKind, name: &str) -> String {
    format!("{lab}/{}/{name}", kind.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_has_its_binding() {
        let config = include_str!("../../wrangler.toml");
        let objects = ObjectKind::ALL.map(|kind| (binding(kind), kind.class_name()));
        for (name, class) in objects.into_iter().chain([(LABS, "Lab"), (ROOMS, "Room")]) {
            assert!(
                config.contains(&format!("name = \"{name}\"\nclass_name = \"{class}\"")),
                "{name}"
            );
        }
    }
}
