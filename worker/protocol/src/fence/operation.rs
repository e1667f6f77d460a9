//! The optional `operation` of a write.

use serde::{Deserialize, Serialize};

const LENGTH_MAX: usize = 200;

/// What a write does, such as `refund 20`: 1 to 200 characters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String")]
#[cfg_attr(
    feature = "schema",
    derive(schemars::JsonSchema),
    schemars(with = "String", extend("minLength" = 1, "maxLength" = LENGTH_MAX))
)]
pub struct WriteOperation(String);

impl WriteOperation {
    /// The text of the operation.
    pub fn as_str(&self) -> &str {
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
