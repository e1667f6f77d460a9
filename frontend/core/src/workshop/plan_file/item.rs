//! Splits one answer of a list into its label, its mark and its text, as in `*b) A fencing token`.

/// Each of these marks the correct answer, before or after its text.
const MARKS: [&str; 16] = [
    "[x]",
    "[*]",
    "(x)",
    "✓",
    "✔\u{fe0f}",
    "✔",
    "✅",
    "(correct)",
    "[correct]",
    "(correct answer)",
    "(right answer)",
    "<-- correct",
    "<- correct",
    "← correct",
    "-> correct",
    "→ correct",
];
/// Each of these follows the text of a wrong answer.
const WRONG_MARKS: [&str; 5] = ["(incorrect)", "[incorrect]", "(wrong)", "✗", "❌"];
const EMPTY_BOXES: [&str; 3] = ["[ ]", "[]", "( )"];

/// The letter or number of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Label {
    pub(super) is_letter: bool,
    /// The number, or the letter's position in the alphabet, starting at 1.
    pub(super) value: usize,
}

impl Label {
    /// Parses a lone label, such as `b`, `(2)` or `answer C`.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let text = text.to_lowercase();
        let prefixed = ["answer ", "option "].iter().find_map(|prefix| text.strip_prefix(prefix));
        let text = prefixed.unwrap_or(&text).trim_start_matches(['(', '[', '#']);
        let text = text.trim_end_matches([')', ']', '.']);
        match *text.as_bytes() {
            [letter @ b'a'..=b'z'] => {
                Some(Self { is_letter: true, value: usize::from(letter - b'a') + 1 })
            }
            [b'0'..=b'9', ..] => Some(Self { is_letter: false, value: text.parse().ok()? }),
            _ => None,
        }
    }

    /// Splits `b) text`, `(b) text` or `2. text`.
    pub(super) fn split(line: &str) -> Option<(Self, &str)> {
        let (first, rest) = line.split_once(char::is_whitespace)?;
        let label = Self::parse(first).filter(|_| first.ends_with([')', '.']))?;
        Some((label, rest.trim_start()))
    }

    /// The answer that the label points to. Both 0 and 1 can mean the first.
    pub(super) fn index(self) -> usize {
        self.value.saturating_sub(1)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Item<'a> {
    pub(super) label: Option<Label>,
    pub(super) text: &'a str,
    pub(super) is_marked: bool,
}

impl<'a> Item<'a> {
    /// Parses a line without its bullet.
    pub(super) fn parse(line: &'a str) -> Self {
        let (line, is_marked) = without_mark(line);
        let (line, has_star) = without_star(line);
        let (label, text) =
            Label::split(line).map_or((None, line), |(label, text)| (Some(label), text));
        let (text, is_marked_inside) = without_mark(text);
        let (text, has_star_inside) = without_star(text);
        Self {
            label,
            text,
            is_marked: is_marked || has_star || is_marked_inside || has_star_inside,
        }
    }

    /// Whether a line without a bullet is an answer.
    pub(super) fn starts(line: &str) -> bool {
        let has_box =
            MARKS.iter().chain(&EMPTY_BOXES).any(|mark| strip_start(line, mark).is_some());
        has_box || Item::parse(line).label.is_some()
    }
}

/// Removes a check box, a tick or a word such as `(correct)`. Returns whether that marks the answer.
pub(super) fn without_mark(text: &str) -> (&str, bool) {
    let marked =
        MARKS.iter().find_map(|mark| strip_start(text, mark).or_else(|| strip_end(text, mark)));
    let unmarked = || {
        let unboxed = EMPTY_BOXES.iter().find_map(|empty| strip_start(text, empty));
        unboxed.or_else(|| WRONG_MARKS.iter().find_map(|mark| strip_end(text, mark)))
    };
    marked.map_or_else(|| (unmarked().unwrap_or(text), false), |text| (text, true))
}

/// A second asterisk would make it Markdown's emphasis, and `*p` or `*.log` can be code.
fn without_star(text: &str) -> (&str, bool) {
    let starts_answer = |rest: &str| {
        rest.starts_with(|c: char| c.is_uppercase() || c.is_whitespace())
            || Label::split(rest).is_some()
    };
    let starred = text.strip_prefix('*').filter(|rest| starts_answer(rest) && !rest.contains('*'));
    starred.map_or((text, false), |rest| (rest.trim_start(), true))
}

fn strip_start<'a>(text: &'a str, mark: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(mark.len())?;
    (start.eq_ignore_ascii_case(mark) && !rest.trim().is_empty()).then(|| rest.trim_start())
}

/// A mark at the end follows a space, unlike the `(x)` of `f(x)`.
fn strip_end<'a>(text: &'a str, mark: &str) -> Option<&'a str> {
    let (rest, end) = text.split_at_checked(text.len().checked_sub(mark.len())?)?;
    (end.eq_ignore_ascii_case(mark) && rest.ends_with(char::is_whitespace)).then(|| rest.trim_end())
}
