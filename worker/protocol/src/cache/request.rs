//! A cache's requests and responses.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::fence::Column;
use crate::ids::{Count, Label};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::trace::Code;

/// Ten years.
const TTL_MAX_MS: u64 = 3_650 * 86_400_000;

/// A request that needs only a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CacheKey {
    /// The key.
    pub key: Label,
}

/// Redis's `SET`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SetKey {
    /// The key.
    pub key: Label,
    /// At most 200 bytes of UTF-8.
    pub value: String,
    /// `PX`: the time until the key expires. Without it, the key has no TTL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ttl_ms: Option<Count>,
    /// `NX`: an existing key stays as it is.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub if_absent: bool,
}

/// Redis's `DEL`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DeleteKey {
    /// The key.
    pub key: Label,
    /// A key with any other value stays as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_equal: Option<String>,
}

/// Redis's `PEXPIRE`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ExpireKey {
    /// The key.
    pub key: Label,
    /// The time until it expires.
    pub ttl_ms: Count,
    /// `NX`: a key that has a TTL keeps it.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub if_no_ttl: bool,
}

/// An input to a cache.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum CacheInput {
    /// Reads a key.
    Get(CacheKey),
    /// Writes a key.
    Set(SetKey),
    /// Deletes a key.
    Delete(DeleteKey),
    /// Adds 1 to a key.
    Increment(CacheKey),
    /// Gives a key a TTL.
    Expire(ExpireKey),
    /// Drops a key, as a cache does when it is short of memory.
    Evict(CacheKey),
    /// Removes the keys that have expired.
    Tick,
}

/// A response from a cache.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum CacheReply {
    /// The result of `get`.
    Value {
        /// The key's value, or null if it is missing.
        value: Option<String>,
    },
    /// The key has changed.
    Applied {
        /// Its new value, or null if it is gone.
        value: Option<String>,
    },
    /// The request's condition is false, or its key is missing.
    Unchanged,
    /// The key's value is not a safe integer.
    Invalid,
    /// The cache has 64 keys.
    Full,
}

impl SetKey {
    /// Returns an error message if the value or the TTL exceeds a limit.
    pub fn problem(&self) -> Option<String> {
        Column::Text(self.value.clone()).problem().or_else(|| ttl_problem(self.ttl_ms?))
    }
}

impl ExpireKey {
    /// Returns an error message if the TTL exceeds a limit.
    pub fn problem(&self) -> Option<String> {
        ttl_problem(self.ttl_ms)
    }
}

fn ttl_problem(ttl_ms: Count) -> Option<String> {
    (!(1..=TTL_MAX_MS).contains(&ttl_ms.get()))
        .then(|| format!("the TTL is {ttl_ms} ms: use more than 0, and at most 10 years"))
}

impl CacheInput {
    pub(super) fn key(&self) -> Option<&Label> {
        match self {
            Self::Get(CacheKey { key })
            | Self::Increment(CacheKey { key })
            | Self::Evict(CacheKey { key })
            | Self::Set(SetKey { key, .. })
            | Self::Delete(DeleteKey { key, .. })
            | Self::Expire(ExpireKey { key, .. }) => Some(key),
            Self::Tick => None,
        }
    }
}

impl CacheReply {
    /// The response to a command that has left its key as it was, with this outcome.
    pub fn without_change(outcome: &Code) -> Self {
        match outcome {
            Code::Invalid => Self::Invalid,
            Code::Full => Self::Full,
            _ => Self::Unchanged,
        }
    }
}
