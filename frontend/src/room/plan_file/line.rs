//! Splits a line of a plan file into its parts, without looking at the lines around it.

use super::quote;

/// The keywords that start a stop.
pub(super) const STOP_KEYWORDS: [&str; 6] =
    ["lesson", "challenge", "article", "scenario", "question", "slide"];
const OTHER_KEYWORDS: [&str; 7] =
    ["answer", "correct", "minutes", "optional", "notes", "plan", "title"];

const BULLETS: [char; 6] = ['-', '*', '+', '•', '–', '·'];

/// A line that is not blank, a comment or a `|` line.
pub(super) struct Line<'a> {
    /// The number of leading whitespace characters.
    pub(super) indent: usize,
    /// The line without its indentation.
    pub(super) whole: &'a str,
    /// The line without its indentation and bullet.
    pub(super) text: &'a str,
}

impl<'a> Line<'a> {
    pub(super) fn new(raw: &'a str) -> Self {
        let whole = raw.trim();
        let after_number = whole.trim_start_matches(|c: char| c.is_ascii_digit());
        let after_bullet = match after_number.len() < whole.len() {
            true => after_number.strip_prefix(['.', ')']),
            false => whole.strip_prefix(BULLETS),
        };
        let text = after_bullet.filter(|text| text.starts_with(char::is_whitespace));
        Self {
            indent: raw.chars().take_while(|c| c.is_whitespace()).count(),
            whole,
            text: text.map_or(whole, str::trim_start),
        }
    }

    pub(super) fn has_bullet(&self) -> bool {
        self.text.len() < self.whole.len()
    }

    /// The keyword and the value, if the line starts with a keyword and a colon.
    pub(super) fn field(&self) -> Option<(&'static str, &'a str)> {
        let (name, value) = self.text.split_once(':')?;
        Some((keyword(name)?, value.trim()))
    }

    /// What follows the colon and one space, with any further indentation.
    pub(super) fn indented_value(&self) -> &'a str {
        let value = self.text.split_once(':').map_or("", |(_, value)| value);
        value.strip_prefix(' ').unwrap_or(value)
    }

    /// The keyword that the line starts with, although no colon follows it.
    pub(super) fn leading_keyword(&self) -> Option<&'static str> {
        keyword(self.text.split_whitespace().next()?)
    }

    /// The keyword that the text before the colon is a misspelling of.
    pub(super) fn misspelled_keyword(&self) -> Option<&'static str> {
        let name = self.text.split_once(':')?.0.trim().to_lowercase();
        // Allow one edit per three characters.
        keywords().find(|keyword| strsim::osa_distance(&name, keyword) * 3 <= keyword.len())
    }

    /// The single word before a colon, which was probably meant as a keyword.
    pub(super) fn label(&self) -> Option<&'a str> {
        let name = self.text.split_once(':')?.0.trim();
        (!name.contains(char::is_whitespace)).then_some(name)
    }

    /// Explains why a line without a keyword can't be read.
    pub(super) fn problem(&self) -> String {
        match (self.label(), self.misspelled_keyword().or(self.leading_keyword())) {
            (Some(name), Some(keyword)) => {
                format!("{} is not a keyword. Did you mean `{keyword}`?", quote(name))
            }
            (None, Some(keyword)) => {
                format!("{} has no keyword. Did you mean `{keyword}:`?", quote(self.whole))
            }
            (Some(name), None) => format!(
                "{} is not a keyword. Use {}, answer, correct, minutes, optional or notes.",
                quote(name),
                STOP_KEYWORDS.join(", ")
            ),
            (None, None) => format!(
                "{} has no keyword. Write `keyword: value`, start a slide's text or a script with \
                 `|`, or indent the line to continue the one above.",
                quote(self.whole)
            ),
        }
    }
}

fn keywords() -> impl Iterator<Item = &'static str> {
    STOP_KEYWORDS.into_iter().chain(OTHER_KEYWORDS)
}

fn keyword(name: &str) -> Option<&'static str> {
    keywords().find(|keyword| keyword.eq_ignore_ascii_case(name.trim()))
}
