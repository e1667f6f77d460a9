//! What a page shows around its diagram, as plain data.
//!
//! The running system, a session and a challenge each have their own engine, and each produces a
//! [`Scene`]. One set of components draws it.

mod control;
mod listing;
pub mod markers;

pub use control::{Act, Control, Place};
pub use listing::{Change, Line, Listing, Marker};

use crate::playback::Tone;

/// `P` is what a press means to the engine.
#[derive(Clone, Debug, PartialEq)]
pub struct Scene<P> {
    pub listings: Vec<Listing>,
    pub controls: Vec<Control<P>>,
    /// Whether the user delivers held messages, whose rows then keep room for buttons.
    pub has_manual_delivery: bool,
    pub report: Report,
}

impl<P> Scene<P> {
    /// A scene without code or a report.
    pub fn of_controls(controls: Vec<Control<P>>) -> Self {
        Self {
            listings: Vec::new(),
            controls,
            has_manual_delivery: false,
            report: Report::default(),
        }
    }
}

/// Where a run stands, or how it has ended. Empty parts are left out.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    pub tone: Tone,
    /// A few words above the headline, such as `Your goal`.
    pub eyebrow: &'static str,
    /// The result of the same faults without the fix.
    pub before: Option<String>,
    pub headline: String,
    /// Code is in backticks.
    pub text: String,
    /// What to do next.
    pub next: String,
    /// Text that is one press away.
    pub details: String,
    /// Ends the details: the link's text, and its URL.
    pub link: Option<(&'static str, &'static str)>,
    /// An explanation from the course. It never contains a user's text.
    pub html: String,
    pub note: String,
    /// Introduces the controls at [`Place::Prompt`].
    pub prompt: &'static str,
}

impl Report {
    pub fn new(tone: Tone, headline: impl Into<String>, text: impl Into<String>) -> Self {
        Self { tone, headline: headline.into(), text: text.into(), ..Self::default() }
    }
}
