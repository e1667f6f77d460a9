//! Under which names `wrangler.toml` binds the classes of [`crate::objects`].

use protocol::ids::ObjectKind;

/// The binding of the class `Lab`.
pub(crate) const LABS: &str = "LABS";

/// The binding of the class `Room`.
pub(crate) const ROOMS: &str = "ROOMS";

/// The binding of the class for a kind of object.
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
    }
}

/// Under which name an object of a lab is found, among all of its class.
pub(crate) fn object_name(lab: &str, kind: ObjectKind, name: &str) -> String {
    format!("{lab}/{}/{name}", kind.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_has_its_binding() {
        let config = include_str!("../../wrangler.toml");
        for name in ObjectKind::ALL.map(binding).into_iter().chain([LABS, ROOMS]) {
            assert!(config.contains(&format!("name = \"{name}\"\nclass_name = ")), "{name}");
        }
    }
}
