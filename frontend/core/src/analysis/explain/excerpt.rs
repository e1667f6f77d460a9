//! Finds the code behind an event: the condition that decided it, and the function around that.
//!
//! An event records the line of its `decided!` trace call. The search starts there, and relies on
//! rustfmt's indentation to find blocks. Line indices start at 0.

use std::ops::RangeInclusive;

use protocol::trace::DecidedBy;

/// Decisions that are not made by the branch next to the trace call: the function that contains
/// the call, the rule, and text on the deciding line in the same file.
const DECIDED_ELSEWHERE: &[(&str, &str, &str)] = &[
    ("store", "guard", "match self.rules.guard"),
    ("deduplicate", "remember_write_ids", "if !self.is_retry("),
    ("grant", "tokens_rise", "self.record.token + 1"),
    ("expire", "expiry", "let due ="),
    ("renew", "renew_proves_grant", "is_current && self.is_from_holder"),
    ("renew_by_acquiring", "renew_proves_grant", "if !self.rules.renew_proves_grant"),
    ("put", "check_version", "base_version == Some(old.version)"),
    ("admit", "check_version", "base_version == Some(old.version)"),
    ("log", "one_writer", "self.record.number += 1"),
    ("open", "check_map_epoch", "presented_epoch >= current_epoch"),
    ("seal", "sealed", "self.record.sealed = true"),
    ("prepare_first", "reserve_holds", "let has_funds ="),
    ("prepare_first", "balance", "let has_funds ="),
    ("check_grant", "fence_leases", "token.get() < *mark"),
    ("claim", "fence_leases", "token.get() < *mark"),
    ("begin", "alarm_with_preparing", "if self.rules.alarm_with_preparing"),
    ("join", "raise_fence", "self.raise_fence()"),
    ("run_recovery", "raise_fence", "if self.rules.raise_fence"),
    ("answer_inquiry", "status", "let decision = match"),
];

/// The part of a source file to show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excerpt {
    /// The function, with its doc comment.
    pub function: RangeInclusive<usize>,
    /// The deciding condition. If the function has none, this is its signature.
    pub condition: RangeInclusive<usize>,
    /// The function's indentation.
    pub margin: usize,
}

/// Returns `None` if the file no longer contains the rule.
pub fn excerpt(lines: &[&str], decided_by: &DecidedBy) -> Option<Excerpt> {
    // An event from an earlier release has an outdated line number, so take the nearest call.
    let call = format!("decided!(\"{}\")", decided_by.rule);
    let call = nearest(lines, &call, decided_by.line.saturating_sub(1) as usize)?;
    let (head, name) = function_around(lines, call)?;
    let condition = DECIDED_ELSEWHERE
        .iter()
        .find(|(function, rule, _)| *function == name && *rule == decided_by.rule)
        .and_then(|(_, _, text)| nearest(lines, text, call))
        .map(|index| index..=index)
        .or_else(|| enclosing_branch(lines, head, call))
        .or_else(|| last_early_return(lines, head, call))
        .unwrap_or(head..=head);

    let (head, _) = function_around(lines, *condition.start())?;
    let margin = indent(lines[head]);
    let end = (head..lines.len()).find(|index| lines[*index].get(margin..) == Some("}"))?;
    let docs = lines[..head].iter().rev().take_while(|line| line.trim().starts_with(['/', '#']));
    Some(Excerpt { function: head - docs.count()..=end, condition, margin })
}

fn nearest(lines: &[&str], text: &str, to: usize) -> Option<usize> {
    let matches = (0..lines.len()).filter(|index| lines[*index].contains(text));
    matches.min_by_key(|index| index.abs_diff(to))
}

/// The first line and the name of the function that contains line `at`.
fn function_around<'a>(lines: &[&'a str], at: usize) -> Option<(usize, &'a str)> {
    (0..=at).rev().find_map(|index| {
        let (modifiers, rest) = lines[index].trim().split_once("fn ")?;
        let name = rest.split(['(', '<']).next()?;
        (modifiers.is_empty() || modifiers.starts_with("pub")).then_some((index, name))
    })
}

/// The innermost condition or match arm that leads to line `at`.
fn enclosing_branch(lines: &[&str], head: usize, at: usize) -> Option<RangeInclusive<usize>> {
    let mut depth = usize::MAX;
    for end in (head + 1..=at).rev() {
        if lines[end].is_empty() || indent(lines[end]) >= depth {
            continue;
        }
        depth = indent(lines[end]);
        // A condition that spans several lines ends with the brace on a line of its own.
        let start = (head..=end).rev().find(|index| {
            let line = lines[*index];
            indent(line) == depth && !line.trim().starts_with(['{', '}']) && line.trim() != "else {"
        })?;
        let is_branch =
            |line: &&str| [" if ", " =>", " else {", ".then("].iter().any(|s| line.contains(s));
        if lines[start..=end].iter().any(is_branch) {
            let is_else = lines[end].trim() == "} else {";
            return Some(start..=if is_else { start } else { end });
        }
    }
    None
}

/// The last check that the request had to pass to reach line `at`.
fn last_early_return(lines: &[&str], head: usize, at: usize) -> Option<RangeInclusive<usize>> {
    let returns = |line: &str| line.trim().starts_with("return") || line.contains("else { return");
    enclosing_branch(lines, head, (head..at).rev().find(|index| returns(lines[*index]))?)
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::testing::test_logs::all_lessons;

    const FILE: &str = r#"impl A {
    /// Checks a token.
    pub(super) fn check(&self) {
        if token < mark
            && is_fenced
        {
            let kind = Rejected;
            log(kind, decided!("guard"));
            return;
        }
        if is_full {
            return;
        }
        log(Accepted, decided!("guard"));
    }

    fn tick() {
        log(Ticked, decided!("clock"));
    }
}"#;

    fn find(rule: &str, line: u32) -> Option<Excerpt> {
        let lines: Vec<&str> = FILE.lines().collect();
        excerpt(&lines, &DecidedBy { rule: rule.to_owned(), file: String::new(), line })
    }

    #[test]
    fn highlights_the_branch_then_the_last_check_then_the_signature() {
        let expected = Excerpt { function: 1..=14, condition: 3..=5, margin: 4 };
        assert_eq!(find("guard", 8), Some(expected));
        assert_eq!(find("guard", 14).unwrap().condition, 10..=10);
        assert_eq!(find("clock", 18).unwrap().condition, 16..=16);
    }

    #[test]
    fn events_from_earlier_releases_are_found_by_rule() {
        assert_eq!(find("guard", 0), find("guard", 8));
        assert_eq!(find("guard", 900), find("guard", 14));
        assert_eq!(find("removed", 8), None);
    }

    #[test]
    fn no_event_in_the_course_highlights_a_trace_call() {
        let mut sites = BTreeSet::new();
        for (_, log) in all_lessons() {
            let decisions = log.events().filter_map(|event| event.decided_by.clone());
            sites.extend(decisions.map(|by| (by.file, by.line, by.rule)));
        }
        let mut unused = DECIDED_ELSEWHERE.to_vec();
        for (file, line, rule) in sites {
            let path = format!("{}/../../{file}", env!("CARGO_MANIFEST_DIR"));
            let text = std::fs::read_to_string(path).unwrap();
            let lines: Vec<&str> = text.lines().collect();
            let site = DecidedBy { rule, file, line };
            let found = excerpt(&lines, &site).unwrap_or_else(|| panic!("{site:?}"));
            let code = lines[found.condition].concat();
            assert!(!code.contains(".push(") && !code.contains(".record("), "{site:?}: {code}");
            unused.retain(|(function, rule, deciding)| {
                let call = format!("decided!(\"{rule}\")");
                let mut calls = (0..lines.len()).filter(|index| lines[*index].contains(&call));
                let is_here = calls.any(|at| function_around(&lines, at).unwrap().1 == *function);
                !(is_here && text.contains(deciding))
            });
        }
        assert!(unused.is_empty(), "update DECIDED_ELSEWHERE: {unused:?}");
    }
}
