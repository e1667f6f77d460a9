//! Quotes a function or class from a recipe's file in `lessons/keep`:
//!
//! ````text
//! ```recipe adjust.mjs#transfer
//! ```
//! ````

use crate::highlight::{JAVASCRIPT, line_html};

macro_rules! recipe {
    ($name:literal) => {
        ($name, include_str!(concat!("../../keep/", $name)))
    };
}

const FILES: &[(&str, &str)] = &[
    recipe!("adjust.mjs"),
    recipe!("compare-and-swap.mjs"),
    recipe!("durable-object.mjs"),
    recipe!("outbox.mjs"),
    recipe!("redis-lock.mjs"),
];

/// Renders `FILE#NAME`. An excerpt doesn't run on its own, so it has a download link instead of a
/// Copy button.
pub(super) fn html(target: &str) -> Result<String, String> {
    let (file, name) =
        target.split_once('#').ok_or_else(|| format!("recipe {target}: write FILE#NAME"))?;
    let found = FILES.iter().find(|(known, _)| *known == file);
    let (_, source) = found.ok_or_else(|| format!("there is no recipe {file}"))?;
    let code = export(source, name).ok_or_else(|| format!("{file} does not export {name}"))?;
    let lines = code.split_inclusive('\n').filter(|line| !is_jsdoc(line));
    let code: String = lines.map(|line| line_html(line, JAVASCRIPT)).collect();
    Ok(format!(
        "<div class=\"sql snippet\"><pre tabindex=\"0\"><code class=\"code\">{code}</code></pre>\
         <a download href=\"/{file}\">Download {file}</a></div>\n"
    ))
}

/// The text of an exported function or class. Prettier puts its closing brace in the first column.
fn export<'a>(source: &'a str, name: &str) -> Option<&'a str> {
    let openings = [format!("export async function {name}("), format!("export class {name} ")];
    let start = openings.iter().find_map(|opening| source.find(opening))?;
    source[start..].split_inclusive("\n}\n").next()
}

fn is_jsdoc(line: &str) -> bool {
    ["/**", "* ", "*/"].iter().any(|start| line.trim_start().starts_with(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_export_is_quoted_up_to_its_closing_brace() {
        let add = "export async function add() {\n  if (x) {\n  }\n}\n";
        let source =
            format!("export async function addAll() {{\n}}\n\n{add}\nfunction b() {{\n}}\n");
        assert_eq!(export(&source, "add"), Some(add));
    }

    #[test]
    fn a_quote_links_to_its_file_and_omits_type_annotations() {
        let html = html("durable-object.mjs#Account").unwrap();
        assert!(html.contains("transactionSync") && !html.contains("@param"), "{html}");
        assert!(html.contains("<a download href=\"/durable-object.mjs\">"), "{html}");
    }

    #[test]
    fn an_unknown_file_or_name_is_an_error() {
        for target in ["adjust.mjs", "missing.mjs#adjust", "adjust.mjs#missing"] {
            assert!(html(target).is_err(), "{target}");
        }
    }
}
