//! The code that a lesson shows beside its diagram.

use serde::{Deserialize, Serialize};

/// A short function or handler.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Listing {
    /// The name by which the lesson's steps select it.
    pub id: String,
    /// The heading, such as `Your function`.
    pub title: String,
    /// The code.
    pub lines: Vec<ListingLine>,
}

/// One line of a [`Listing`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ListingLine {
    /// The highlighted code.
    pub html: String,
    /// The operation of the request that a client sends on this line, such as `write`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operation: Option<String>,
    /// What a coordinator or a participant does on this line, such as `vote-yes`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub activity: Option<String>,
    /// The safeguards that this line's request carries.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub arguments: Vec<Argument>,
    /// Whether the lesson's repair adds or changes this line.
    #[serde(default)]
    pub is_fix: bool,
}

/// A safeguard that a listing passes to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Argument {
    /// A fencing token: `token` in the code.
    Token,
    /// An idempotency key: `id` in the code.
    Key,
    /// The version for a compare-and-swap: `version` in the code.
    Version,
}
