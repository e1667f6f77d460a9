//! Syntax highlighting for one line of code, shared by the lesson text and the Source tab.
//!
//! It recognizes line comments (SQL's too), strings, numbers, keywords and capitalized names.

use crate::html::escape_text;

/// Rust's keywords.
pub const RUST: &[&str] = &[
    "as", "const", "else", "enum", "false", "fn", "for", "if", "impl", "in", "let", "loop",
    "match", "mut", "pub", "ref", "return", "self", "struct", "true", "use", "where", "while",
    "Self",
];

/// JavaScript's keywords.
pub const JAVASCRIPT: &[&str] = &[
    "async", "await", "class", "const", "default", "else", "export", "extends", "finally", "for",
    "from", "function", "if", "import", "let", "new", "return", "this", "throw", "try", "while",
];

/// Renders a line as escaped HTML. The classes are styled in `44-code.css`.
pub fn line_html(line: &str, keywords: &[&str]) -> String {
    let (mut html, mut rest) = (String::new(), line);
    while let Some((class, length)) = next_token(rest, keywords) {
        let text = escape_text(&rest[..length]);
        match class {
            Some(class) => html += &format!("<span class=\"{class}\">{text}</span>"),
            None => html += &text,
        }
        rest = &rest[length..];
    }
    html
}

/// The CSS class and byte length of the first token.
fn next_token(text: &str, keywords: &[&str]) -> Option<(Option<&'static str>, usize)> {
    let first = text.chars().next()?;
    let word = text.split(|c: char| !c.is_alphanumeric() && c != '_').next()?;
    Some(match first {
        _ if text.starts_with("//") || text.starts_with("-- ") => (Some("c"), text.len()),
        '"' => (Some("s"), text[1..].find('"').map_or(text.len(), |end| end + 2)),
        // A lone backtick can also end a template string that began on an earlier line.
        '`' if let Some(end) = text[1..].find('`') => (Some("s"), end + 2),
        _ if keywords.contains(&word) => (Some("k"), word.len()),
        '0'..='9' => (Some("n"), word.len()),
        'A'..='Z' => (Some("t"), word.len()),
        _ => (None, word.len().max(first.len_utf8())),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_are_classified_and_escaped() {
        assert_eq!(
            line_html(r#"if iffy < 3 § Err("<b>") // &"#, RUST).replace("span", "_"),
            r#"<_ class="k">if</_> iffy &lt; <_ class="n">3</_> § <_ class="t">Err</_>(<_ class="s">"&lt;b&gt;"</_>) <_ class="c">// &amp;</_>"#
        );
        assert_eq!(line_html("\"open", RUST), "<span class=\"s\">\"open</span>");
    }

    #[test]
    fn a_template_string_is_one_token_if_it_ends_on_its_line() {
        assert_eq!(line_html("`Try ${id}`;", JAVASCRIPT), "<span class=\"s\">`Try ${id}`</span>;");
        assert_eq!(line_html("now()`;", JAVASCRIPT), "now()`;");
    }
}
