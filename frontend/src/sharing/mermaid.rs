//! Exports a log as a Mermaid sequence diagram, which many wikis and code hosts render.

use core::fmt::Write as _;

use frontend_core::narration::describe_rule_changes;
use frontend_core::wording::{span, title};
use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind};

/// Longer diagrams are hard to read, and some hosts do not render them.
const LINES_MAX: usize = 100;

/// Renders events as Mermaid source. A final note counts any lines omitted beyond [`LINES_MAX`].
pub(crate) fn diagram<'a>(events: impl Iterator<Item = &'a TraceEvent>) -> String {
    let mut nodes: Vec<NodeId> = Vec::new();
    let mut lines = Vec::new();
    for event in events {
        let Some((left, arrow, right, text)) = line(event, !lines.is_empty()) else { continue };
        let mut id = |node: &NodeId| {
            let known = nodes.iter().position(|existing| existing == node);
            known.unwrap_or_else(|| {
                nodes.push(node.clone());
                nodes.len() - 1
            })
        };
        let left = id(left);
        lines.push(match right {
            Some(right) => format!("n{left}{arrow}n{}: {}", id(right), escape(&text)),
            None => format!("Note over n{left}: {}", escape(&text)),
        });
    }
    let mut diagram = "sequenceDiagram\n".to_owned();
    for (index, node) in nodes.iter().enumerate() {
        let _ = writeln!(diagram, "  participant n{index} as {}", escape(&title(node)));
    }
    for line in lines.iter().take(LINES_MAX) {
        let _ = writeln!(diagram, "  {line}");
    }
    if let Some(n_left_out) = lines.len().checked_sub(LINES_MAX).filter(|n| *n > 0) {
        let last = nodes.len() - 1;
        let _ = writeln!(diagram, "  Note over n0,n{last}: {n_left_out} more lines omitted");
    }
    diagram
}

/// The source node, arrow, target node and label. A line with no target is a note.
type Line<'a> = (&'a NodeId, &'static str, Option<&'a NodeId>, String);

/// The diagram line for an event, if any. Rule changes before the first line are setup, and are
/// omitted.
fn line(event: &TraceEvent, has_begun: bool) -> Option<Line<'_>> {
    let node = &event.node;
    Some(match &event.kind {
        TraceKind::RequestSent { to, summary, .. } => (node, "->>", Some(to), summary.clone()),
        TraceKind::RequestDropped { to } => (node, "-x", Some(to), "dropped".to_owned()),
        TraceKind::ReplyReceived { from, summary, .. } => {
            (from, "-->>", Some(node), summary.clone())
        }
        TraceKind::ReplyDropped { from } => (from, "--x", Some(node), "dropped".to_owned()),
        TraceKind::ReplyFailed { from, reason } => (from, "--x", Some(node), reason.clone()),
        TraceKind::MessageDelivered { from, operation } => {
            (from, "->>", Some(node), operation.clone())
        }
        TraceKind::MessageFailed { to, reason } => (node, "-x", Some(to), reason.clone()),
        TraceKind::ClientPaused => (node, "", None, "pauses".to_owned()),
        TraceKind::ClientResumed { paused_ms } => {
            (node, "", None, format!("resumes after {}", span(*paused_ms)))
        }
        TraceKind::Crashed { .. } => (node, "", None, "crashes".to_owned()),
        TraceKind::Restarted { .. } => (node, "", None, "restarts".to_owned()),
        TraceKind::RulesChanged { rules, changed: Some(changed) } if has_begun => {
            (node, "", None, describe_rule_changes(event.node.object_kind()?, rules, Some(changed)))
        }
        _ => return None,
    })
}

/// Replaces the characters that Mermaid would interpret with entity codes, such as `#59;`. Keywords
/// such as `end` have no meaning inside a label.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for (index, c) in text.char_indices() {
        let next = text.as_bytes().get(index + 1);
        let is_syntax = match c {
            // Statement separators, comments, directives, HTML and the line break `\n`.
            ';' | '#' | '%' | '<' | '&' | '\\' => true,
            // `$$` starts a formula.
            '$' => next == Some(&b'$'),
            // `wrap:` is an option, and Mermaid reads `style:#59;` as CSS.
            ':' => escaped.ends_with("wrap") || next != Some(&b' '),
            _ => false,
        };
        if is_syntax {
            let _ = write!(escaped, "#{};", u32::from(c));
        } else {
            escaped.push(if c.is_ascii_control() { ' ' } else { c });
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::play;
    use script::parse;

    use super::*;

    #[test]
    fn names_that_start_with_a_keyword_are_unchanged() {
        let text = "clients end\nresource endpoint\nstep s \"S\"\nend read endpoint end token=none";
        let source = diagram(play(parse(text).expect("a script"), "").events());
        for line_end in [" as end\n", " · endpoint\n", ": read end\n"] {
            assert!(source.contains(line_end), "{source}");
        }
    }

    #[test]
    fn only_mermaid_syntax_is_escaped() {
        for (text, expected) in [
            ("put jobs: A · $100", "put jobs: A · $100"),
            ("a; b #1", "a#59; b #35;1"),
            ("<br> &lt", "#60;br> #38;lt"),
            ("%%{init}%%", "#37;#37;{init}#37;#37;"),
            (r"a\nb", "a#92;nb"),
            ("$$x$$", "#36;$x#36;$"),
            ("nowrap: a", "nowrap#58; a"),
            ("style:;", "style#58;#59;"),
            ("a\rb\nc", "a b c"),
        ] {
            assert_eq!(escape(text), expected);
        }
    }

    #[test]
    fn lesson_renders_as_mermaid_and_long_logs_are_truncated() {
        let text = include_str!("../../../lessons/course/the-paused-holder/script.txt");
        let log = play(parse(text).expect("a script"), "strict");
        let source = diagram(log.events());
        let prefix =
            "sequenceDiagram\n  participant n0 as B\n  participant n1 as lease · job-lock\n";
        assert!(source.starts_with(prefix), "{source}");
        assert!(source.contains("\n  Note over n3: pauses\n"), "{source}");
        let all: Vec<_> = (0..9).flat_map(|_| log.events().cloned()).collect();
        let source = diagram(all.iter());
        assert!(source.lines().count() < LINES_MAX + 9 && source.contains("more lines omitted"));
    }
}
