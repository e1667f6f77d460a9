//! Articles, which have no script. The front end loads them from `/articles/NAME.json`.
//!
//! As in a [`crate::lesson::Lesson`], the HTML is rendered from Markdown at build time.

pub mod experiment;

use serde::{Deserialize, Serialize};

/// A rendered article.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Article {
    /// The name used in its file path and URL.
    pub slug: String,
    /// The title.
    pub title: String,
    /// One or two sentences.
    pub summary: String,
    /// The text before the first section.
    pub lead_html: String,
    /// The sections, in order.
    pub sections: Vec<Section>,
}

/// A linkable section of an article.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// The URL fragment.
    pub id: String,
    /// The heading.
    pub title: String,
    /// The section's body.
    pub html: String,
}

/// Converts a title to a URL fragment: `A nightly job` becomes `a-nightly-job`.
#[cfg(feature = "publish")]
pub(crate) fn anchor(title: &str) -> String {
    let words = title.split(|c: char| !c.is_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect();
    words.join("-")
}
