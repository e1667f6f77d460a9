//! The optional `operation` of a write, and the request body that carries it.

use serde::{Deserialize, Serialize};

use super::Write;
use crate::ids::{Count, FencingToken, Label, Name, Value};

const LENGTH_MAX: usize = 200;

/// What a write does, such as `refund 20`: 1 to 200 characters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String")]
#[cfg_attr(
    feature = "schema",
    derive(schemars::JsonSchema),
    schemars(with = "String", extend("minLength" = 1, "maxLength" = LENGTH_MAX))
)]
pub(crate) struct WriteOperation(String);

impl WriteOperation {
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

impl TryFrom<String> for WriteOperation {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let length = text.chars().count();
        if !(1..=LENGTH_MAX).contains(&length) {
            return Err(format!("{length} characters: use 1 to {LENGTH_MAX} characters"));
        }
        Ok(Self(text))
    }
}

// This repeats the fields of `Write`, because serde's `flatten` cannot reject unknown fields.
/// Stores a value.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Write", deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct WriteBody {
    /// The lease under which the caller writes.
    lease: Name,
    /// The grant's fencing token.
    token: FencingToken,
    /// The key.
    key: Label,
    /// The value to store.
    value: Value,
    /// Idempotency key: a retry with the same ID is not applied again. Without it, retrying after a
    /// lost response can apply the write twice. Derive it from the ID of the work, and keep it
    /// after a rejection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    write_id: Option<Label>,
    /// What the write does, such as `refund 20`. A retry must repeat it instead of `value`,
    /// `if_version` and `seq`, so a job that rereads and recomputes gets `duplicate`. Requires
    /// `write_id`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    operation: Option<WriteOperation>,
    /// The write's sequence number within this grant, starting at 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seq: Option<Count>,
    /// Write only if the key still has the version that you read; 0 for a key that was never
    /// written. Without it, the write can cause a lost update.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    if_version: Option<Count>,
}

impl WriteBody {
    pub(crate) fn new(write: Write, operation: Option<WriteOperation>) -> Self {
        let Write { lease, token, key, value, write_id, seq, if_version } = write;
        Self { lease, token, key, value, write_id, operation, seq, if_version }
    }

    pub(crate) fn into_parts(self) -> (Write, Option<WriteOperation>) {
        let Self { lease, token, key, value, write_id, operation, seq, if_version } = self;
        (Write { lease, token, key, value, write_id, seq, if_version }, operation)
    }
}
