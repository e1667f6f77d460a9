//! Parses the sections of a lesson that only talks and workshops use.

use std::collections::BTreeMap;

use super::directive::Directive;
use crate::catalog::short::Version;

/// The sections, by their `##` heading.
#[derive(Clone, Debug, Default)]
pub(super) struct TalkText(Vec<Section>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Short(Version),
    /// The step with this ID, as the short versions present it.
    Screen(String),
    /// The question that the attempt with this variant answers.
    WhatIf(String),
    Closing,
}

#[derive(Clone, Debug)]
pub(super) struct Section {
    pub(super) kind: Kind,
    pub(super) title: String,
    pub(super) directives: Vec<Directive>,
    /// The text below each `###` heading. The text above the first has the empty heading.
    parts: BTreeMap<String, String>,
    open_part: String,
}

impl TalkText {
    /// Returns false if these words after `##` are not the heading of such a section.
    pub(super) fn start_section(&mut self, words: &[&str]) -> Result<bool, String> {
        let id = |word: &str| word.trim_end_matches(':').to_owned();
        let (kind, title) = match words {
            ["short"] => (Kind::Short(Version::Short), String::new()),
            ["demo"] => (Kind::Short(Version::Demo), String::new()),
            ["closing"] => (Kind::Closing, String::new()),
            ["screen", step, title @ ..] => (Kind::Screen(id(step)), title.join(" ")),
            ["what-if", variant, title @ ..] => (Kind::WhatIf(id(variant)), title.join(" ")),
            _ => return Ok(false),
        };
        if self.section(&kind).is_some() {
            return Err(format!("## {} appears twice", words.join(" ")));
        }
        let (directives, parts, open_part) = Default::default();
        self.0.push(Section { kind, title, directives, parts, open_part });
        Ok(true)
    }

    /// Returns false if the open section has no part with these words after `###`.
    pub(super) fn start_part(&mut self, words: &[&str]) -> bool {
        let Some(section) = self.0.last_mut() else { return false };
        section.open_part = words.join(" ");
        matches!(
            (&section.kind, words),
            (Kind::Short(_), ["introduction" | "takeaways" | "notes" | "script"])
                | (Kind::Screen(_), ["in", _] | ["text" | "revealed" | "script"])
        )
    }

    pub(super) fn add_directive(&mut self, directive: Directive) {
        if let Some(section) = self.0.last_mut() {
            section.directives.push(directive);
        }
    }

    pub(super) fn add_line(&mut self, line: &str) -> Result<(), String> {
        let Some(Section { kind, parts, open_part, .. }) = self.0.last_mut() else { return Ok(()) };
        if matches!(kind, Kind::Short(_)) && open_part.is_empty() && !line.is_empty() {
            return Err(format!("{line}: put this below `### introduction`"));
        }
        parts.entry(open_part.clone()).or_default().extend([line, "\n"]);
        Ok(())
    }

    pub(super) fn sections(&self) -> &[Section] {
        &self.0
    }

    pub(super) fn section(&self, kind: &Kind) -> Option<&Section> {
        self.0.iter().find(|section| section.kind == *kind)
    }

    pub(super) fn screen(&self, step: &str) -> Option<&Section> {
        self.section(&Kind::Screen(step.to_owned()))
    }
}

impl Section {
    /// The text above the first `###` heading.
    pub(super) fn text(&self) -> &str {
        self.part("")
    }

    /// The text below a `###` heading, which is empty if the section lacks it.
    pub(super) fn part(&self, heading: &str) -> &str {
        self.parts.get(heading).map_or("", |text| text.trim())
    }

    /// The variants that have text of their own.
    pub(super) fn variants(&self) -> impl Iterator<Item = &str> {
        self.parts.keys().filter_map(|heading| heading.strip_prefix("in "))
    }

    /// The code block below `### script`.
    pub(super) fn script(&self) -> Option<&str> {
        let block = Some(self.part("script")).filter(|block| !block.is_empty())?;
        Some(block.trim_start_matches("```text").trim_end_matches("```"))
    }

    pub(super) fn has(&self, directive: &str) -> bool {
        self.directives.iter().any(|it| it.name == directive)
    }
}
