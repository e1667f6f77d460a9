//! A text without a script, as the page loads it from `/articles/NAME.json`.
//!
//! As in a [`crate::lesson::Lesson`], the HTML was made from Markdown at build time.

use serde::{Deserialize, Serialize};

/// One text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Article {
    /// The name of its file and its page.
    pub slug: String,
    /// The title.
    pub title: String,
    /// One or two sentences.
    pub summary: String,
    /// What stands above the first section.
    pub lead_html: String,
    /// In order.
    pub sections: Vec<Section>,
}

/// A part with a heading, which can be linked to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// Its place on the page.
    pub id: String,
    /// The heading.
    pub title: String,
    /// The text below it.
    pub html: String,
}

/// Converts a title to a URL fragment: `A nightly job` becomes `a-nightly-job`.
#[cfg(feature = "publish")]
pub(crate) fn anchor(title: &str) -> String {
    let words = title.split(|c: char| !c.is_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect();
    words.join("-")
}
