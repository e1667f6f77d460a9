//! Parses a lesson's `## code ID: Title` sections.

use protocol::object::Operation;

use super::page::fenced_block;
use crate::html::highlight::{JAVASCRIPT, line_html};
use crate::lesson::{Argument, Listing, ListingLine};

/// The widest line that fits beside the diagram, and on a phone.
const COLUMNS_MAX: usize = 40;
/// Marks a job's `stop` line, so that the marked lines are the job's lines, in order.
const STOP: &str = "stop";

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
            if name != STOP && Operation::ALL.iter().all(|it| it.as_str() != name) {
                return Err(format!("`{name}` is not an operation"));
            }
            (line, Some(name.to_owned()))
        }
        None => (line, None),
    };
    let code = line.strip_suffix(&format!(" {comment} fix")).unwrap_or(line);
    if code.chars().count() > COLUMNS_MAX {
        return Err(format!("shorten `{code}` to {COLUMNS_MAX} columns"));
    }
    Ok(ListingLine {
        html: line_html(code, keywords),
        operation,
        activity,
        arguments: Vec::new(),
        is_fix: code != line,
    })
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
