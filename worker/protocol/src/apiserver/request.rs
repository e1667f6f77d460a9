//! Requests to the Kubernetes API server.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::LeaseSpec;
use crate::ids::Count;

/// The maximum length of a lease name or namespace.
pub const LEASE_NAME_LENGTH_MAX: usize = 253;

fn default_namespace() -> String {
    "default".to_owned()
}

/// Reads a lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct GetLease {
    /// The lease's namespace.
    #[serde(default = "default_namespace")]
    pub namespace: String,
    /// The lease's name.
    pub name: String,
}

/// Lists leases.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ListLeases {
    /// Restricts the list to this namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
}

/// Creates or updates a lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PutLease {
    /// The lease's namespace.
    #[serde(default = "default_namespace")]
    pub namespace: String,
    /// The lease's name.
    pub name: String,
    /// The resource version that the update is based on; 0 to create the lease only if it does not
    /// exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<Count>,
    /// The holder, duration and timestamps.
    pub spec: Box<LeaseSpec>,
    /// Kubernetes metadata. Stored but not interpreted.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Kubernetes metadata. Stored but not interpreted.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
}

/// Deletes a lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DeleteLease {
    /// The lease's namespace.
    #[serde(default = "default_namespace")]
    pub namespace: String,
    /// The lease's name.
    pub name: String,
    /// Delete only if the lease still has this resource version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<Count>,
}

/// Returns an error message if `name` is not a valid lease name.
pub(crate) fn name_error(name: &str) -> Option<String> {
    let is_allowed =
        |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-.".contains(&byte);
    let is_valid =
        (1..=LEASE_NAME_LENGTH_MAX).contains(&name.len()) && name.bytes().all(is_allowed);
    (!is_valid).then(|| {
        let truncated: String = name.chars().take(80).collect();
        format!(
            "{truncated:?} is not a lease name: use 1 to {LEASE_NAME_LENGTH_MAX} of a-z 0-9 - ."
        )
    })
}
