//! Error responses, in the format of RFC 9457.

use serde::{Deserialize, Serialize};

// Every field has a default, because an error from a proxy or the platform may have any body.
/// An error response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(!default))]
pub struct Problem {
    /// A stable identifier that starts with `urn:fencepost:problem:`.
    #[serde(rename = "type")]
    pub kind: String,
    /// A summary of the type of problem.
    pub title: String,
    /// The HTTP status code.
    pub status: u16,
    /// The cause and the next step. Do not parse it.
    pub detail: String,
    /// For an injected fault: `down`, `unreachable`, `crashed` or `lost`. For `used-up`: `budget`,
    /// `guest-budget`, `spending-limit`, or absent for Cloudflare's quota. For `quota`: `guest-lab`,
    /// or absent. For `access-code`: `missing` or `incorrect`. For `interrupted`: `overloaded`,
    /// `throttled`, or absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// For a rate limit, quota or budget: when it resets, in Unix ms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until_ms: Option<u64>,
}
