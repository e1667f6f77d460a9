//! Code, with each actor's place in it.

use lessons::html::highlight::line_html;

use crate::playback::Tone;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Listing {
    pub title: String,
    pub lines: Vec<Line>,
    pub footnote: String,
    /// Opens the code in the sandbox's editor.
    pub edit_url: Option<String>,
    /// Whether the scene is about this listing. The others are one click away.
    pub is_open: bool,
    /// Whether a projector omits it when a diagram leaves no room for every listing.
    pub is_optional: bool,
    /// Whether the run on screen has shown that its changes don't work.
    pub has_failed: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Line {
    /// The escaped and highlighted code.
    pub html: String,
    pub change: Option<Change>,
    /// The actors that run this line next.
    pub markers: Vec<Marker>,
    /// The line's latest result.
    pub result: Option<String>,
    /// Who has stopped in the gap above this line, or what a fault there has been found to do.
    pub gap_note: Option<(Tone, String)>,
}

/// What a fix does to a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Added,
    Removed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Marker {
    pub text: String,
    /// The number of a client's color.
    pub client: Option<usize>,
}

impl Marker {
    pub fn new(name: impl Into<String>, client: Option<usize>) -> Self {
        Self { text: name.into(), client }
    }

    /// For the only actor that runs a listing.
    pub fn unnamed() -> Self {
        Self::new("◂", None)
    }
}

impl Line {
    pub fn of_pseudocode(code: &str) -> Self {
        Self { html: line_html(code, &[]), ..Self::default() }
    }
}

impl Listing {
    pub fn new(title: impl Into<String>, lines: Vec<Line>) -> Self {
        Self {
            title: title.into(),
            lines,
            footnote: String::new(),
            edit_url: None,
            is_open: true,
            is_optional: false,
            has_failed: false,
        }
    }

    /// Only a listing with a change can fail.
    pub fn failed_if(self, is_damaged: bool) -> Self {
        Self { has_failed: is_damaged && self.has_changes(), ..self }
    }

    pub fn has_changes(&self) -> bool {
        self.lines.iter().any(|line| line.change.is_some())
    }
}

impl From<&lessons::lesson::Listing> for Listing {
    fn from(listing: &lessons::lesson::Listing) -> Self {
        let lines = listing.lines.iter().map(|line| Line {
            html: line.html.clone(),
            change: line.is_fix.then_some(Change::Added),
            ..Line::default()
        });
        Self::new(&listing.title, lines.collect())
    }
}
