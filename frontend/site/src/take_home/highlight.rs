//! Highlights whole files. Comments and strings can span lines, so this module splits them off
//! and passes only the code between them to the lessons' line highlighter.

use lessons::html::escape_text;
use lessons::html::highlight::{JAVASCRIPT, RUST, line_html};

const MORE_RUST: &[&str] =
    &["async", "await", "break", "continue", "crate", "mod", "move", "trait", "type"];
const TYPESCRIPT: &[&str] = &[
    "as",
    "break",
    "case",
    "catch",
    "continue",
    "false",
    "finally",
    "instanceof",
    "interface",
    "null",
    "of",
    "override",
    "private",
    "readonly",
    "satisfies",
    "super",
    "switch",
    "true",
    "try",
    "type",
    "typeof",
    "undefined",
];

/// A comment's or string's opening delimiter, closing delimiter and CSS class.
type Delimited = (&'static str, &'static str, &'static str);

const LINE_COMMENT: Delimited = ("//", "\n", "c");
const BLOCK_COMMENT: Delimited = ("/*", "*/", "c");
const STRING: Delimited = ("\"", "\"", "s");

/// Returns each line as HTML. `language` is a file extension or the name on a Markdown code fence.
pub(super) fn lines_html(source: &str, language: &str) -> Vec<String> {
    let (keywords, delimiters): (_, &[Delimited]) = match language {
        "rs" | "rust" => (Some([RUST, MORE_RUST].concat()), &[LINE_COMMENT, BLOCK_COMMENT, STRING]),
        "ts" | "typescript" | "js" => (
            Some([JAVASCRIPT, TYPESCRIPT].concat()),
            &[LINE_COMMENT, BLOCK_COMMENT, STRING, ("'", "'", "s"), ("`", "`", "s")],
        ),
        "toml" | "json" => (None, &[("#", "\n", "c"), STRING]),
        _ => (None, &[]),
    };
    let (mut html, mut rest) = (String::new(), source);
    while !rest.is_empty() {
        let (class, length) = next_segment(rest, delimiters);
        let lines = rest[..length].split('\n').map(|text| match (class, &keywords) {
            _ if text.is_empty() => String::new(),
            (Some(class), _) => format!("<span class=\"{class}\">{}</span>", escape_text(text)),
            (None, Some(keywords)) => line_html(text, keywords),
            (None, None) => escape_text(text),
        });
        html += &lines.collect::<Vec<_>>().join("\n");
        rest = &rest[length..];
    }
    html.lines().map(str::to_owned).collect()
}

/// The class and byte length of the comment, string or run of code that `text` starts with.
fn next_segment(text: &str, delimiters: &[Delimited]) -> (Option<&'static str>, usize) {
    let opens_at = |at: usize| delimiters.iter().find(|(open, ..)| text[at..].starts_with(open));
    let mut offsets = text.char_indices().map(|(at, _)| at);
    let Some(&(open, close, class)) = opens_at(0) else {
        return (None, offsets.find(|&at| opens_at(at).is_some()).unwrap_or(text.len()));
    };
    let mut is_escaped = false;
    for at in offsets.skip(open.len()) {
        if !is_escaped && text[at..].starts_with(close) {
            return (Some(class), at + close.len());
        }
        is_escaped = class == "s" && !is_escaped && text[at..].starts_with('\\');
    }
    (Some(class), text.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_strings_span_lines_and_are_escaped() {
        let lines = lines_html("/* it's\n\nif */ if `<é\n\\`//` // \"\nx\n", "ts");
        assert_eq!(
            lines.iter().map(|line| line.replace("span", "_")).collect::<Vec<_>>(),
            [
                r#"<_ class="c">/* it's</_>"#,
                "",
                r#"<_ class="c">if */</_> <_ class="k">if</_> <_ class="s">`&lt;é</_>"#,
                r#"<_ class="s">\`//`</_> <_ class="c">// "</_>"#,
                "x",
            ]
        );
    }
}
