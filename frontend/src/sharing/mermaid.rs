//! What happened as a sequence diagram of Mermaid, which wikis and code hosts draw.

use core::fmt::Write as _;

use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind};

use crate::narration::new_rules;
use crate::wording::{span, title};

/// A diagram with more lines than this nobody reads, and some hosts do not draw it.
const LINES_MAX: usize = 100;

/// The diagram of these events. In the end it says what it has left out.
pub(crate) fn diagram<'a>(events: impl Iterator<Item = &'a TraceEvent>) -> String {
    let mut nodes: Vec<NodeId> = Vec::new();
    let mut lines = Vec::new();
    for event in events {
        let Some((left, arrow, right, text)) = line(event, !lines.is_empty()) else { continue };
        let mut id = |node: &NodeId| {
            let known = nodes.iter().position(|one| one == node);
            known.unwrap_or_else(|| {
                nodes.push(node.clone());
                nodes.len() - 1
            })
        };
        let left = id(left);
        lines.push(match right {
            Some(right) => format!("n{left}{arrow}n{}: {}", id(right), plain(&text)),
            None => format!("Note over n{left}: {}", plain(&text)),
        });
    }
    let mut diagram = "sequenceDiagram\n".to_owned();
    for (index, node) in nodes.iter().enumerate() {
        let _ = writeln!(diagram, "  participant n{index} as {}", plain(&title(node)));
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

type Drawn<'a> = (&'a NodeId, &'static str, Option<&'a NodeId>, String);

/// `has_begun`: how things are set up before is in the script.
fn line(event: &TraceEvent, has_begun: bool) -> Option<Drawn<'_>> {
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
            (node, "", None, new_rules(rules, Some(changed)))
        }
        _ => return None,
    })
}

/// Without the marks that Mermaid reads as its own.
fn plain(text: &str) -> String {
    text.replace([';', '#', '\n'], " ").replace(" end", " ended")
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use super::*;
    use crate::test_logs::play;

    #[test]
    fn a_lesson_as_a_diagram() {
        let text = include_str!("../../../lessons/scripts/the-paused-holder.txt");
        let log = play(parse(text).expect("a script"), "strict");
        let drawn = diagram(log.events());
        let begins = "sequenceDiagram\n  participant n0 as B\n  participant n1 as lease · orders\n";
        assert!(drawn.starts_with(begins), "{drawn}");
        assert!(drawn.contains("\n  Note over n3: pauses\n"), "{drawn}");
        let all: Vec<_> = (0..9).flat_map(|_| log.events().cloned()).collect();
        let drawn = diagram(all.iter());
        assert!(drawn.lines().count() < LINES_MAX + 9 && drawn.contains("more lines omitted"));
    }
}
