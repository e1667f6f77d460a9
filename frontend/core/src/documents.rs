//! Keeps what a user writes: scenarios, plans and unfinished stops.
//!
//! A [`Library`] stores each version of each document under a key of its own, so a keystroke rewrites
//! little, and a full storage damages nothing. A [`Document`] is the text that one tab has on screen.
//!
//! Invariant: a version disappears only when it is beyond [`VERSIONS_MAX`] or [`HISTORY_BYTES_MAX`],
//! or when the user erases its document. Only a draft is overwritten, and only by the tab that is
//! typing it.
//!
//! The code for a lesson's repair belongs to the learner's progress instead: see [`Drafts`].

mod document;
mod drafts;
mod files;
mod library;
pub mod plan_sync;
mod release_0_2;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};

pub use document::{Document, Edit, Fork};
pub use drafts::Drafts;
pub use files::{Files, Part};
pub use library::{Library, Listed};

/// The number of versions that a document keeps.
pub const VERSIONS_MAX: usize = 100;
/// The size of a document's versions in all. The latest two are kept whatever their size.
pub const HISTORY_BYTES_MAX: usize = 500_000;
/// An edit that changes more bytes than this starts a new version.
pub const TYPING_BYTES_MAX: usize = 40;
/// The most bytes that an input method replaces on one keystroke.
const COMPOSITION_BYTES_MAX: usize = 8;

/// A key-value store that all tabs share, such as `localStorage`.
pub trait Storage {
    fn keys(&self) -> Vec<String>;
    fn get(&self, key: &str) -> Option<String>;
    fn set(&self, key: &str, value: &str) -> Result<(), NotSaved>;
    fn remove(&self, key: &str);
}

/// The storage is full or disabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotSaved;

/// What a document's text is. The names are part of the stored keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A script.
    Scenario,
    /// A workshop plan as JSON. It is named after its room or talk.
    Plan,
    /// A stop that is not in a plan yet, as JSON.
    Stop,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct DocumentId {
    pub kind: Kind,
    /// It has no period.
    pub name: String,
}

/// One stored text of a document. Field names must not change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    pub text: String,
    /// When it was written, by the device's clock, or 0 if that is unknown. Versions are ordered by
    /// their keys instead.
    pub at_ms: u64,
    /// Whether more typing can replace it.
    pub is_draft: bool,
}
