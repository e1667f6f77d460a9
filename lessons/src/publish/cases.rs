//! Loads the case studies from `cases.toml`.

use serde::Deserialize;

use crate::papers::case::Case;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    case: Vec<Case>,
}

/// Parses the cases, in file order.
pub(super) fn read(text: &str) -> Result<Vec<Case>, String> {
    let file: File = toml::from_str(text).map_err(|error| format!("cases.toml: {error}"))?;
    Ok(file.case)
}

/// Looks up cases by number, and adds unknown numbers to `problems`.
pub(super) fn look_up(cases: &[Case], numbers: &[String], problems: &mut Vec<String>) -> Vec<Case> {
    let case = |number: &String| {
        let found = cases.iter().find(|case| case.number == *number);
        if found.is_none() {
            problems.push(format!("cases.toml has no {number}"));
        }
        found.cloned()
    };
    numbers.iter().filter_map(case).collect()
}
