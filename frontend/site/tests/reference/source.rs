//! Reads private constants and doc comments from the repository's source files.

use std::fs;
use std::path::Path;

/// Reads a file by its path in the repository.
pub(crate) fn read(path: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    fs::read_to_string(root.join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Evaluates a constant that is a literal, a product or a left shift.
pub(crate) fn constant(path: &str, name: &str) -> u64 {
    let text = read(path);
    let value = text.split_once(&format!("const {name}:")).and_then(|(_, rest)| {
        let (_, expression) = rest.split_once(';')?.0.split_once('=')?;
        evaluate(expression)
    });
    value.unwrap_or_else(|| panic!("{path} has no numeric constant {name}"))
}

fn evaluate(expression: &str) -> Option<u64> {
    if let Some((value, bits)) = expression.split_once("<<") {
        return Some(evaluate(value)? << evaluate(bits)?);
    }
    let literal = |text: &str| Some(text.trim().replace('_', "").parse::<f64>().ok()? as u64);
    expression.split('*').map(literal).product()
}

/// Returns a type's documented fields or variants, in order: each name with its doc comment.
pub(crate) fn members(path: &str, type_name: &str) -> Vec<(String, String)> {
    let text = read(path);
    let (_, body) = text
        .split_once(&format!(" {type_name} {{\n"))
        .unwrap_or_else(|| panic!("{path} has no type {type_name}"));
    let (mut members, mut comment) = (Vec::new(), Vec::new());
    for line in body.lines().map(str::trim).take_while(|line| *line != "}") {
        if let Some(text) = line.strip_prefix("///") {
            comment.push(text.trim());
        } else if !line.starts_with('#') && !comment.is_empty() {
            let name = line.trim_start_matches("pub ").split([':', ',']).next().unwrap();
            members.push((snake_case(name), comment.join(" ")));
            comment.clear();
        }
    }
    assert!(!members.is_empty(), "{path}: {type_name} has no documented members");
    members
}

/// Returns the doc comment of one field or variant, given its name in snake case.
pub(crate) fn doc_comment(path: &str, type_name: &str, member: &str) -> String {
    let found = members(path, type_name).into_iter().find(|(name, _)| name == member);
    found.unwrap_or_else(|| panic!("{path}: {type_name} does not document {member}")).1
}

fn snake_case(name: &str) -> String {
    let mut result = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !result.is_empty() {
            result.push('_');
        }
        result.push(letter.to_ascii_lowercase());
    }
    result
}
