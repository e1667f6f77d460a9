//! Parses a lesson's `## code ID: Title` sections.

use std::collections::BTreeMap;

use protocol::object::Operation;
use script::job::Interpreter;

use super::page::fenced_block;
use crate::html::highlight::{JAVASCRIPT, line_html};
use crate::lesson::{Argument, Listing, ListingLine};

/// The widest line that fits beside the diagram, and on a phone.
const COLUMNS_MAX: usize = 40;

/// `text` is one fenced block. A line can end with `// fix`, and then with `// @OPERATION` or
/// `// at ACTIVITY`. In SQL, these start with `--`.
pub(super) fn read(id: &str, title: &str, text: &str) -> Result<Listing, String> {
    let (language, code) = fenced_block(text)?;
    let keywords = if language == "js" { JAVASCRIPT } else { &[] };
    let comment = if language == "sql" { "--" } else { "//" };
    let mut lines = Vec::new();
    for (index, text) in code.lines().enumerate() {
        let mut line = read_line(text, keywords, comment)?;
        if line.operation.is_some() {
            line.arguments = arguments(code.lines().skip(index));
        }
        lines.push(line);
    }
    Ok(Listing { id: id.to_owned(), title: title.to_owned(), lines })
}

fn read_line(line: &str, keywords: &[&str], comment: &str) -> Result<ListingLine, String> {
    let (line, activity) = match line.rsplit_once(&format!(" {comment} at ")) {
        Some((line, name)) => (line, Some(name.to_owned())),
        None => (line, None),
    };
    let (line, operation) = match line.rsplit_once(&format!(" {comment} @")) {
        Some((line, name)) => {
            if Operation::ALL.iter().all(|it| it.as_str() != name) {
                return Err(format!("`{name}` is not an operation"));
            }
            (line, Some(name.to_owned()))
        }
        None => (line, None),
    };
    let code = line.strip_suffix(&format!(" {comment} fix")).unwrap_or(line);
    Ok(ListingLine { operation, activity, is_fix: code != line, ..plain_line(code, keywords)? })
}

fn plain_line(code: &str, keywords: &[&str]) -> Result<ListingLine, String> {
    if code.chars().count() > COLUMNS_MAX {
        return Err(format!("shorten `{code}` to {COLUMNS_MAX} columns"));
    }
    Ok(ListingLine { html: line_html(code, keywords), ..ListingLine::default() })
}

/// Reads `model fenced.ts after locked.ts`: the functions of the first model, in which each line that the
/// second lacks is part of the fix.
pub(super) fn of_model(
    id: &str,
    title: &str,
    names: &str,
    models: &BTreeMap<String, String>,
) -> Result<Listing, String> {
    let source = |name: &str| models.get(name).ok_or_else(|| format!("add models/{name}"));
    let (own, before) = names.split_once(" after ").unwrap_or((names, names));
    let script = script::parse(source(own)?).map_err(|error| format!("{own}: {error}"))?;
    let code = script.code("").ok_or_else(|| format!("{own} is not a model"))?;
    let mut unchanged = Vec::from_iter(source(before)?.lines().map(str::trim));
    let gaps = Vec::from_iter(script.interpreters("").into_iter().flat_map(Interpreter::gaps));
    let mut lines = Vec::new();
    for (index, text) in code.listing() {
        let twin = unchanged.iter().position(|other| *other == text.trim());
        let is_fix = twin.map(|position| unchanged.remove(position)).is_none();
        let step_line = gaps.iter().find(|gap| gap.source_line == index).map(|gap| gap.line);
        lines.push(ListingLine { is_fix, step_line, ..plain_line(text, JAVASCRIPT)? });
    }
    Ok(Listing { id: id.to_owned(), title: title.to_owned(), lines })
}

/// The safeguards that the first call in `lines` passes. They are read from the code, because a
/// marker could disagree with it.
fn arguments<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<Argument> {
    let code = lines.filter_map(|line| line.split("//").next()).flat_map(str::chars);
    let call: String = code.take_while(|it| *it != ';').skip_while(|it| *it != '(').collect();
    let argument = |name| match name {
        "token" => Some(Argument::Token),
        "id" => Some(Argument::Key),
        "version" => Some(Argument::Version),
        _ => None,
    };
    call.split(|it: char| !it.is_alphanumeric()).filter_map(argument).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markers_become_fields() {
        let listing = read("a", "A", "```text\na < b // fix // @write\nc // d\n```\n").unwrap();
        let [first, second] = listing.lines.as_slice() else { panic!("{listing:?}") };
        assert_eq!((first.html.as_str(), first.is_fix), ("a &lt; b", true));
        assert_eq!(first.operation.as_deref(), Some("write"));
        assert!(second.html.contains("// d") && !second.is_fix && second.operation.is_none());
    }

    #[test]
    fn sql_has_its_own_comments() {
        let lines = read("a", "A", "```sql\n-- B\nc; -- fix -- @read\n```").unwrap().lines;
        assert_eq!(lines[0].html, "<span class=\"c\">-- B</span>");
        assert_eq!((lines[1].html.as_str(), lines[1].is_fix), ("c;", true));
        assert_eq!(lines[1].operation.as_deref(), Some("read"));
    }

    #[test]
    fn arguments_come_from_the_marked_call() {
        let code =
            "```js\nversion = a(); // @read\nb(id, // @write\n{ if: version });\nc(token);\n```";
        let lines = read("a", "A", code).unwrap().lines;
        assert_eq!(lines[0].arguments, []);
        assert_eq!(lines[1].arguments, [Argument::Key, Argument::Version]);
    }

    #[test]
    fn a_malformed_listing_is_rejected() {
        for (text, problem) in [
            ("a();", "one fenced code block"),
            ("```js\na(); // @wirte\n```", "`wirte` is not an operation"),
            (&format!("```js\n{}\n```", "a".repeat(41)), "to 40 columns"),
        ] {
            assert!(read("a", "A", text).unwrap_err().contains(problem), "{text}");
        }
    }
}
