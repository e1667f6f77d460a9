//! One plain sentence for each event: the transcript, and what a screen reader hears.
//!
//! A sentence names who, what and with which number, and for a refusal what was known.
//! It never says why in terms of rules: that is [`crate::explain`]'s. What only one kind of
//! object does is told by [`crate::kinds`].

use protocol::ids::{Label, NodeId};
use protocol::trace::{Remark, TraceEvent, TraceKind, sender_of};

use crate::kinds;
use crate::wording::{capital, named, plain};

mod call;
mod client;
mod host_state;
mod late_write;
mod message;

pub(crate) use host_state::new_rules;
pub(crate) use late_write::late;

/// The sentence for one event, as plain text.
pub fn sentence(event: &TraceEvent) -> String {
    plain(&marked(event))
}

/// The sentence for one event, with names in backticks for rendering as code.
pub fn marked(event: &TraceEvent) -> String {
    told(event).unwrap_or_else(|| {
        // The event's own word, for what nobody has words for.
        let word = event.kind.tag().replace('_', " ");
        match &event.node {
            NodeId::Client(name) => format!("{name}: {word}."),
            NodeId::Object(..) => format!("{}: {word}.", capital(&named(&event.node))),
            NodeId::Lab => format!("{}.", capital(&word)),
        }
    })
}

fn told(event: &TraceEvent) -> Option<String> {
    match &event.node {
        NodeId::Client(name) => client::sentence(name.as_str(), &event.kind)
            .or_else(|| host_state::sentence(&named(&event.node), &event.kind)),
        NodeId::Object(kind, _) => {
            let here = named(&event.node);
            let sender = event.request.as_ref().and_then(sender_of);
            let sender = sender.as_ref().map(Label::as_str);
            kinds::sentence(*kind, &here, sender, &event.kind)
                .or_else(|| call::sentence(&here, sender, &event.kind))
                .or_else(|| message::sentence(&here, &event.kind))
                .or_else(|| host_state::sentence(&here, &event.kind))
        }
        NodeId::Lab => lab_sentence(&event.kind),
    }
}

fn lab_sentence(kind: &TraceKind) -> Option<String> {
    let text = match kind {
        TraceKind::LabCreated => "The lab is created.".to_owned(),
        TraceKind::ObjectAdded { object_kind, name } => {
            let kind = object_kind.as_str();
            let article = if kind.starts_with(['a', 'e', 'i', 'o', 'u']) { "An" } else { "A" };
            format!("{article} {kind} is added: `{name}`.")
        }
        _ => match kind.remark()? {
            Remark::Step(step) => format!("Step: `{step}`."),
            // A scene has no settings to choose from.
            Remark::Variant("") => "The scenario is set up.".to_owned(),
            Remark::Variant(variant) => format!("Variant: `{variant}`."),
            Remark::Text(text) => format!("Note: {text}"),
        },
    };
    Some(text)
}

/// Two or three words for a dot of the diagram; `None` for what is not worth one.
pub fn caption(event: &TraceEvent) -> Option<String> {
    match &event.node {
        NodeId::Client(_) => client::caption(&event.kind),
        NodeId::Object(kind, _) => kinds::caption(*kind, &event.kind)
            .or_else(|| call::caption(&event.kind))
            .or_else(|| message::caption(&event.kind))
            .or_else(|| host_state::caption(&event.kind)),
        NodeId::Lab => None,
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::{FencingToken, ObjectKind};

    use super::*;

    fn at(node: &str, kind: TraceKind) -> TraceEvent {
        TraceEvent {
            seq: 1,
            at_ms: 0,
            node: NodeId::try_from(node.to_owned()).expect("a node"),
            lamport: 1,
            local_seq: 1,
            request: Some("A.17.3".try_into().expect("a message id")),
            kind,
            decided_by: None,
            record: None,
            changes: None,
        }
    }

    #[test]
    fn a_refusal_says_what_was_presented_and_what_was_known() {
        let token = |value: u64| FencingToken::try_from(value).expect("a token");
        let refused = at(
            "resource/ledger",
            TraceKind::WriteRefused {
                lease: "orders".try_into().expect("a label"),
                key: "balance".try_into().expect("a label"),
                value: 95,
                presented: token(33),
                high_water_mark: token(34),
                outcome: "fenced".to_owned(),
                kept: Some(120),
            },
        );
        assert_eq!(
            sentence(&refused),
            "Client A's write of balance = 95 with token 33 is rejected: resource ledger \
             has seen token 34."
        );
    }

    /// A kind that no script has would have no sentences, and nobody would notice.
    #[test]
    fn every_event_of_every_kind_has_a_sentence_of_its_own() {
        let mut kinds = Vec::new();
        for (name, log) in crate::test_logs::all_lessons() {
            for event in log.events() {
                assert!(told(event).is_some(), "{name}: {event:?}");
                assert!(marked(event).matches('`').count().is_multiple_of(2), "{name}: {event:?}");
                let unmarked = sentence(event) + &caption(event).unwrap_or_default();
                assert!(!unmarked.contains('`'), "{name}: {unmarked}");
                kinds.extend(event.node.object_kind());
            }
        }
        for kind in ObjectKind::ALL {
            assert!(kinds.contains(&kind), "{kind:?} is in no script: add one to lessons/tests");
        }
    }
}
