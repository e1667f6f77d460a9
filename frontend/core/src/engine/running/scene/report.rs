//! What a run's result says, before any suggestion has been tried.

use super::{Control, Rating};
use crate::engine::running::{Actor, Entry};
use crate::playback::Tone;
use crate::wording::capitalize;

/// How many of a report's causes are in view.
const CAUSES_SHOWN: usize = 2;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    pub tone: Tone,
    pub headline: String,
    /// One sentence each, most important first.
    pub(super) causes: Vec<String>,
    /// Follows the causes, except where the course is to explain it.
    pub(super) remedy: Option<&'static str>,
    /// Advice and conditions, which are one press away.
    pub(super) background: Vec<String>,
    /// Where to read more: the link's text, and its URL.
    pub link: Option<(&'static str, &'static str)>,
    /// What the simulator has to try before the page suggests anything.
    pub(in crate::engine::running) need: Option<Need>,
    /// Things to try that promise no result, most interesting first.
    pub offers: Vec<Control>,
    /// What this run has shown about a gap, with the index of the line below it.
    pub rating: Option<(usize, Rating)>,
    /// The entry of the sandbox's table that this run has shown.
    pub entry: Option<Entry>,
}

#[derive(Clone, Debug, PartialEq)]
pub(in crate::engine::running) enum Need {
    /// Faults have to end before these actors can go on.
    Repair(Vec<Actor>),
    /// A safeguard has stopped this client, which can start over.
    Retry(Actor),
    /// Replays that may remove the damage, smallest change first.
    Fix(Vec<Control>),
}

impl Report {
    pub(in crate::engine::running) fn new(tone: Tone, headline: impl Into<String>) -> Self {
        Self { tone, headline: capitalize(&headline.into()), ..Self::default() }
    }

    pub(super) fn because(mut self, cause: impl Into<String>) -> Self {
        self.causes.push(capitalize(&cause.into()));
        self
    }

    pub(super) fn because_of(self, causes: impl IntoIterator<Item = String>) -> Self {
        causes.into_iter().fold(self, Self::because)
    }

    pub(super) fn noting(mut self, background: impl IntoIterator<Item: Into<String>>) -> Self {
        self.background.extend(background.into_iter().map(Into::into));
        self
    }

    /// Names a fault, in the headline if that is free.
    pub(super) fn announce(mut self, fault: &str) -> Self {
        if self.headline.is_empty() {
            (self.tone, self.headline) = (Tone::Fault, fault.to_owned());
            return self;
        }
        self.because(fault)
    }

    /// The text below the headline.
    pub fn text(&self) -> String {
        self.sentences().take(CAUSES_SHOWN).collect::<Vec<_>>().join(" ")
    }

    /// The text that is one press away.
    pub fn details(&self) -> String {
        let background = self.background.iter().map(String::as_str);
        self.sentences().skip(CAUSES_SHOWN).chain(background).collect::<Vec<_>>().join(" ")
    }

    fn sentences(&self) -> impl Iterator<Item = &str> {
        self.causes.iter().map(String::as_str).chain(self.remedy)
    }
}
