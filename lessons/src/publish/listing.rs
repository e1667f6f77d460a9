//! Parses a lesson's `## code ID: Title` sections.

use std::collections::BTreeMap;

use protocol::trace::Verb;
use script::job::Interpreter;

use super::page::fenced_block;
use crate::html::highlight::{JAVASCRIPT, line_html};
use crate::lesson::{Argument, Listing, ListingLine, new_lines};

/// The widest line that fits beside the diagram, and on a phone.
const COLUMNS_MAX: usize = 40;
/// The calls by which a client updates a balance under a lease, each with its request.
static CALLS: [(&str, Verb); 7] = [
    ("acquire", Verb::Acquire),
    ("claim", Verb::Claim),
    ("read", Verb::Read),
    ("renew", Verb::Renew),
    ("write", Verb::Write),
    ("add", Verb::Apply),
    ("release", Verb::Release),
];

/// `text` is one fenced block. A line can end with `// fix`, and then with `// at ACTIVITY`. In SQL, these
/// start with `--`. In a `js client` block, a call such as `.read(` is a request.
pub(super) fn read(id: &str, title: &str, text: &str) -> Result<Listing, String> {
    let (language, code) = fenced_block(text)?;
    let keywords = if language.starts_with("js") { JAVASCRIPT } else { &[] };
    let comment = if language == "sql" { "--" } else { "//" };
    let mut lines = Vec::new();
    for (index, text) in code.lines().enumerate() {
        let line = read_line(text, keywords, comment)?;
        let call = CALLS.iter().map(|it| it.0).find(|call| text.contains(&format!(".{call}(")));
        let call = call.filter(|_| language == "js client");
        lines.push(with_request(line, call, code.lines().skip(index)));
    }
    Ok(Listing { id: id.to_owned(), title: title.to_owned(), lines })
}

fn read_line(line: &str, keywords: &[&str], comment: &str) -> Result<ListingLine, String> {
    let (line, activity) = match line.rsplit_once(&format!(" {comment} at ")) {
        Some((line, name)) => (line, Some(name.to_owned())),
        None => (line, None),
    };
    let code = line.strip_suffix(&format!(" {comment} fix")).unwrap_or(line);
    Ok(ListingLine { activity, is_fix: code != line, ..plain_line(code, keywords)? })
}

/// Notes the request that `call` sends. `code` starts with that call's line.
fn with_request<'a>(
    line: ListingLine,
    call: Option<&str>,
    code: impl Iterator<Item = &'a str>,
) -> ListingLine {
    let Some((_, verb)) = CALLS.iter().find(|it| Some(it.0) == call) else { return line };
    ListingLine { operation: Some(verb.as_str().to_owned()), arguments: arguments(code), ..line }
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
    let listing = code.listing();
    let changes = new_lines(listing.iter().map(|(_, text)| *text), source(before)?);
    let gaps = Vec::from_iter(script.interpreters("").into_iter().flat_map(Interpreter::gaps));
    // A row's `read` and `write` are SQL statements, which are other requests.
    let has_rows = code.has_rows();
    let mut lines = Vec::new();
    for ((index, text), is_fix) in listing.into_iter().zip(changes) {
        let gap = gaps.iter().find(|gap| gap.source_line == index);
        let step_line = gap.map(|gap| gap.line);
        let line = ListingLine { is_fix, step_line, ..plain_line(text, JAVASCRIPT)? };
        let call = gap.map(|gap| &*gap.call).filter(|_| !has_rows);
        lines.push(with_request(line, call, code.source.lines().skip(index)));
    }
    Ok(Listing { id: id.to_owned(), title: title.to_owned(), lines })
}

/// The safeguards that the first call in `lines` passes.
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
    fn a_fix_comment_becomes_a_field() {
        let listing = read("a", "A", "```text\na < b // fix\nc // d\n```\n").unwrap();
        let [first, second] = listing.lines.as_slice() else { panic!("{listing:?}") };
        assert_eq!((first.html.as_str(), first.is_fix), ("a &lt; b", true));
        assert!(second.html.contains("// d") && !second.is_fix);
    }

    #[test]
    fn sql_has_its_own_comments() {
        let lines = read("a", "A", "```sql\n-- B\nc; -- fix\n```").unwrap().lines;
        assert_eq!(lines[0].html, "<span class=\"c\">-- B</span>");
        assert_eq!((lines[1].html.as_str(), lines[1].is_fix), ("c;", true));
    }

    #[test]
    fn only_a_clients_calls_are_requests() {
        let code = "version = a.read();\nb.add(id,\n{ if: version });\nc(token);\n```";
        let lines = read("a", "A", &format!("```js client\n{code}")).unwrap().lines;
        let operations = Vec::from_iter(lines.iter().map(|it| it.operation.as_deref()));
        assert_eq!(operations, [Some("read"), Some("apply"), None, None]);
        assert_eq!(lines[0].arguments, []);
        assert_eq!(lines[1].arguments, [Argument::Key, Argument::Version]);
        let lines = read("a", "A", &format!("```js\n{code}")).unwrap().lines;
        assert!(lines.iter().all(|line| line.operation.is_none()));
    }

    #[test]
    fn a_malformed_listing_is_rejected() {
        for (text, problem) in [
            ("a();", "one fenced code block"),
            (&format!("```js\n{}\n```", "a".repeat(41)), "to 40 columns"),
        ] {
            assert!(read("a", "A", text).unwrap_err().contains(problem), "{text}");
        }
    }
}
