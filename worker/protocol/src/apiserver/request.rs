//! What can be asked for, in the words of Kubernetes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::LeaseSpec;
use crate::ids::Count;

/// The longest name of a lease or a namespace.
pub const LEASE_NAME_LENGTH_MAX: usize = 253;

fn usual() -> String {
    "default".to_owned()
}

/// Reads a lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct GetLease {
    /// Its namespace.
    #[serde(default = "usual")]
    pub namespace: String,
    /// Its name.
    pub name: String,
}

/// Reads all leases.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ListLeases {
    /// Those of one namespace only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
}

/// Makes a lease, or updates it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PutLease {
    /// Its namespace.
    #[serde(default = "usual")]
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// The version that the update was made from; 0 if there must be no such lease yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<Count>,
    /// Who leads, for how long, since when.
    pub spec: Box<LeaseSpec>,
    /// Kept as they are.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Kept as they are.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

/// Deletes a lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DeleteLease {
    /// Its namespace.
    #[serde(default = "usual")]
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// Only if it still has this version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<Count>,
}

/// Why something is not a lease name, if it is not.
pub(crate) fn name_problem(name: &str) -> Option<String> {
    let is_inner =
        |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-.".contains(&byte);
    let fits = (1..=LEASE_NAME_LENGTH_MAX).contains(&name.len()) && name.bytes().all(is_inner);
    (!fits).then(|| {
        let given: String = name.chars().take(80).collect();
        format!("{given:?} is not a lease name: use 1 to {LEASE_NAME_LENGTH_MAX} of a-z 0-9 - .")
    })
}
