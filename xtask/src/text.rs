//! What a page says before its program runs: all that there is to read in it, for a slow line, for
//! who has no scripts, for search engines and for paper.
//!
//! Invariant: it stands where the program draws it, with the classes of the program's own views
//! (`frontend/src/pages`), so that nothing moves when the program takes over. A browser test holds
//! the two against each other (`frontend/e2e/text.spec.mjs`).

mod article;
mod claims;
mod home;
mod lesson;
mod tool;

pub(crate) use article::article;
pub(crate) use claims::claims;
pub(crate) use home::home;
pub(crate) use lesson::lesson;
pub(crate) use tool::{break_it, embedded, labs, not_found, progress, room, workbench};

/// The text of one page, in HTML.
pub(crate) struct Text {
    /// What the program does with it: see `frontend/site/scripts/shell.js`.
    pub(crate) kind: Kind,
    /// Beside the logo.
    pub(crate) crumb: String,
    /// The rest.
    pub(crate) main: String,
}

/// What a page is for.
#[derive(Clone, Copy)]
pub(crate) enum Kind {
    /// To be played; the text tells the same.
    Lesson,
    /// To be read, with and without the program.
    Reading,
    /// The first page.
    Home,
    /// To be worked with: there is next to no text.
    Tool,
}

impl Kind {
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Lesson => "lesson",
            Self::Reading => "reading",
            Self::Home => "home",
            Self::Tool => "tool",
        }
    }
}

/// The text as HTML shows it.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

/// Text in which words between backticks are code.
fn with_code(text: &str) -> String {
    let part = |(index, part): (usize, &str)| match index % 2 {
        1 => format!("<code>{}</code>", escaped(part)),
        _ => escaped(part),
    };
    text.split('`').enumerate().map(part).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_the_api_are_code_and_nothing_is_a_tag() {
        assert_eq!(with_code("`a<b` & c"), "<code>a&lt;b</code> &amp; c");
    }
}
