//! Types that are validated as they are deserialized, so invalid input never reaches storage.

use serde::{Deserialize, Serialize};

/// The largest amount, balance or counter. Sums of these stay exact in a JavaScript number.
pub const MAX_AMOUNT: i64 = 1_000_000_000_000;
pub const MAX_SAFE_INTEGER: i64 = (1 << 53) - 1;

pub type Delta = Integer<{ -MAX_AMOUNT }, MAX_AMOUNT>;
pub type Token = Integer<1, MAX_SAFE_INTEGER>;
/// A time in Unix milliseconds. The range covers 2001 to 2096, which catches timestamps in seconds
/// or microseconds.
pub type Timestamp = Integer<1_000_000_000_000, 4_000_000_000_000>;

// Reject unknown fields: a misspelled `ifVersion` would turn a conditional write into an
// unconditional one. Every request type has this attribute, including this one for empty bodies.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NoFields {}

// Fail closed: a missing or malformed token is rejected here, before any guard compares it.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "i64")]
pub struct Integer<const MIN: i64, const MAX: i64>(i64);

impl<const MIN: i64, const MAX: i64> Integer<MIN, MAX> {
    pub fn get(self) -> i64 {
        self.0
    }
}

impl<const MIN: i64, const MAX: i64> TryFrom<i64> for Integer<MIN, MAX> {
    type Error = String;

    fn try_from(value: i64) -> Result<Self, String> {
        if !(MIN..=MAX).contains(&value) {
            return Err(format!("must be an integer from {MIN} to {MAX}."));
        }
        Ok(Self(value))
    }
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct Id(String);

impl Id {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Display for Id {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(formatter)
    }
}

impl TryFrom<String> for Id {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
        if !(1..=64).contains(&text.len()) || !text.chars().all(is_allowed) {
            return Err("must be 1 to 64 letters, digits, hyphens or underscores.");
        }
        Ok(Self(text))
    }
}

#[derive(Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct Text<const MAX_BYTES: usize>(String);

impl<const MAX_BYTES: usize> TryFrom<String> for Text<MAX_BYTES> {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if text.len() > MAX_BYTES {
            return Err(format!("must be a string of at most {MAX_BYTES} bytes of UTF-8."));
        }
        Ok(Self(text))
    }
}

#[derive(Serialize, Deserialize)]
#[serde(try_from = "Text<MAX_BYTES>")]
pub struct NonEmptyText<const MAX_BYTES: usize>(String);

impl<const MAX_BYTES: usize> TryFrom<Text<MAX_BYTES>> for NonEmptyText<MAX_BYTES> {
    type Error = &'static str;

    fn try_from(Text(text): Text<MAX_BYTES>) -> Result<Self, Self::Error> {
        if text.is_empty() { Err("must not be empty.") } else { Ok(Self(text)) }
    }
}
