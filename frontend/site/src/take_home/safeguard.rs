//! Finds the safeguards in a source file: comments of the form `// Label: failure it prevents`.

use crate::inline::anchor;

pub(super) struct Safeguard {
    pub(super) label: String,
    /// An anchor that stays valid when the lines move.
    pub(super) id: String,
    /// The comment's first line, counting from 1.
    pub(super) first_line: usize,
    /// The last line of the code that the comment describes.
    pub(super) last_line: usize,
}

pub(super) fn find_all(source: &str) -> Vec<Safeguard> {
    let lines: Vec<_> = source.lines().collect();
    let starting_at = |index: usize| {
        let label = label_at(&lines, index)?.to_owned();
        let last_line = last_index(&lines, index) + 1;
        Some(Safeguard { id: anchor(&label), label, first_line: index + 1, last_line })
    };
    (0..lines.len()).filter_map(starting_at).collect()
}

fn label_at<'a>(lines: &[&'a str], index: usize) -> Option<&'a str> {
    let comment = |index: usize| lines[index].trim_start().strip_prefix("// ");
    let (label, _) = comment(index)?.split_once(": ")?;
    let starts_comment = index.checked_sub(1).and_then(comment).is_none();
    let is_label = label.starts_with(char::is_uppercase)
        && label.chars().all(|c| c.is_ascii_alphabetic() || matches!(c, ' ' | '-'));
    (starts_comment && is_label).then_some(label)
}

/// A safeguard ends with its paragraph or its enclosing block, or at the next safeguard.
fn last_index(lines: &[&str], start: usize) -> usize {
    let indent = |index: usize| lines[index].len() - lines[index].trim_start().len();
    let mut last = start;
    for index in (start + 1..lines.len()).filter(|&index| !lines[index].trim().is_empty()) {
        let starts_paragraph = index > last + 1 && indent(index) == indent(start);
        if starts_paragraph || indent(index) < indent(start) || label_at(lines, index).is_some() {
            break;
        }
        last = index;
    }
    last
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_safeguard_covers_the_code_below_its_comment() {
        let source = "\
// Whole function: why.
// Not a label: this continues the comment.
f() {
  a();

  b();
}

g() {
  // First: why.
  a();
  // Second: why.
  b();
}";
        let found = find_all(source);
        let found: Vec<_> = found.iter().map(|s| (&*s.id, s.first_line, s.last_line)).collect();
        assert_eq!(found, [("whole-function", 1, 7), ("first", 10, 11), ("second", 12, 13)]);
    }
}
