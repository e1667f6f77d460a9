//! Describes each event in one sentence, for the transcript and for screen readers.
//!
//! A sentence names the actor, the action and its values. For a rejection, it also gives the state
//! that the object knew. [`crate::analysis::explain`] explains which rule applied, and [`crate::kinds`]
//! describes the events that are specific to one kind of object.

use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::trace::field::{FieldValue, record_field};
use protocol::trace::{Marker, TraceEvent, TraceKind, sender_of};
use script::rule_formula;
use script::runner::experiment::is_experiment;

use crate::kinds;
use crate::playback::{Names, Playback};
use crate::wording::{capitalize, list, literal, plain, round_span};

mod call;
mod client;
mod host_state;
mod late_write;
mod message;
mod missed_lock;

pub(crate) use host_state::crash_phrase;
pub use host_state::describe_rule_changes;
pub(crate) use late_write::explain_late_write;

/// The sentence for one event, as plain text and with the objects' IDs.
pub fn sentence(event: &TraceEvent, names: &Names) -> String {
    plain(&sentence_with_code(event, &names.with_ids()))
}

/// The sentence for one event, with names in backticks for rendering as code.
pub fn sentence_with_code(event: &TraceEvent, names: &Names) -> String {
    specific_sentence(event, names).unwrap_or_else(|| {
        // Fall back to the event's tag.
        let tag = event.kind.tag().replace('_', " ");
        match &event.node {
            NodeId::Client(name) => format!("{name}: {tag}."),
            NodeId::Object(..) => format!("{}: {tag}.", capitalize(&names.phrase(&event.node))),
            NodeId::Lab => format!("{}.", capitalize(&tag)),
        }
    })
}

fn specific_sentence(event: &TraceEvent, names: &Names) -> Option<String> {
    match &event.node {
        NodeId::Lab if event.kind.is_time_marker() => {
            Some("The run holds its clocks, so time passes only when it is skipped.".to_owned())
        }
        node if event.kind.is_time_marker() => {
            Some(format!("{} holds its clock at the given time.", capitalize(&names.phrase(node))))
        }
        NodeId::Client(name) => client::sentence(name.as_str(), &event.kind, names)
            .or_else(|| host_state::sentence(&names.phrase(&event.node), &event.kind)),
        NodeId::Object(kind, _) => {
            let object = names.phrase(&event.node);
            let sender = event.request.as_ref().and_then(sender_of);
            let sender = sender.as_ref().map(Label::as_str);
            let subject = match kind {
                ObjectKind::Lease => names.lease(&event.node),
                _ => object.clone(),
            };
            let named = named_operation(event, names);
            kinds::sentence(*kind, &subject, sender, named.as_ref().unwrap_or(&event.kind), names)
                .or_else(|| host_state::rules_sentence(*kind, &object, &event.kind))
                .or_else(|| call::sentence(&object, sender, &event.kind))
                .or_else(|| message::sentence(&object, &event.kind, names))
                .or_else(|| host_state::sentence(&object, &event.kind))
        }
        NodeId::Lab => lab_sentence(&event.kind),
    }
}

/// A shard's operation on a state, with the value's name. The shard's own summary has its number.
fn named_operation(event: &TraceEvent, names: &Names) -> Option<TraceKind> {
    let TraceKind::OperationApplied { number, key, op_id, .. } = &event.kind else { return None };
    let record = event.record.as_ref().filter(|_| names.is_state(key.as_str()))?;
    let FieldValue::Number(value) = record_field(record, key.as_str()) else { return None };
    let summary = format!("put {}", names.assignment(key.as_str(), value));
    let (number, key, op_id) = (*number, key.clone(), op_id.clone());
    Some(TraceKind::OperationApplied { number, key, summary, op_id })
}

fn lab_sentence(kind: &TraceKind) -> Option<String> {
    let text = match kind {
        TraceKind::LabCreated => "The lab is created.".to_owned(),
        TraceKind::RuleStated { rule } if rule.is_assertion() => {
            format!("Assertion “{}”.", literal(&rule.title))
        }
        TraceKind::RuleStated { rule } => {
            format!("Rule “{}”: `{}`.", literal(&rule.title), literal(&rule_formula(rule)))
        }
        TraceKind::ValuesNamed { key, names } => {
            let names = Vec::from_iter(names.iter().map(|name| format!("`{name}`")));
            format!("The values of `{key}` are {}.", list(&names))
        }
        TraceKind::RunEnded => "The run ends.".to_owned(),
        TraceKind::ObjectAdded { object_kind, name } => {
            let kind = object_kind.as_str();
            let article = if kind.starts_with(['a', 'e', 'i', 'o', 'u']) { "An" } else { "A" };
            format!("{article} {kind} is added: `{name}`.")
        }
        TraceKind::Noted(note) => match &note.marker {
            Marker::Step { id: step, .. } if is_experiment(step) => {
                "An experiment begins.".to_owned()
            }
            Marker::Step { id: step, .. } => format!("Step: `{}`.", literal(step)),
            // The script has no variants.
            Marker::Variant(variant) if variant.is_empty() => "The scenario is set up.".to_owned(),
            Marker::Variant(variant) => format!("Variant: `{}`.", literal(variant)),
            _ => format!("Note: {}", literal(&note.text)),
        },
        _ => return None,
    };
    Some(text)
}

/// Like [`sentence_with_code`], with what only the events before `index` show.
pub fn sentence_in_log(log: &Playback, names: &Names, index: usize) -> String {
    let event = log.at(index);
    match &event.kind {
        TraceKind::Restarted { incarnation } => {
            let (subject, restarts) =
                (capitalize(&names.phrase(&event.node)), log.restart_phrase(&event.node, index));
            format!("{subject} {restarts} (incarnation {incarnation}).")
        }
        TraceKind::MessageDropped { to, .. } if log.is_withdrawal(index) => {
            format!("Forgetting the transaction withdraws the message to {}.", names.phrase(to))
        }
        _ if let Some(ms) = log.skipped_ms(index) => {
            format!("Time skips ahead by {}.", round_span(ms))
        }
        _ if let Some(sentence) = missed_lock::own_lock(log, names, index) => sentence,
        _ => missed_lock::sentence(log, index).unwrap_or_else(|| sentence_with_code(event, names)),
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::FencingToken;

    use super::*;

    fn event_at(node: &str, kind: TraceKind) -> TraceEvent {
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
    fn rejection_names_the_presented_token_and_the_high_water_mark() {
        let token = |value: u64| FencingToken::try_from(value).expect("a token");
        let rejection = event_at(
            "resource/ledger",
            TraceKind::WriteRefused {
                compared: None,
                lease: "orders".try_into().expect("a label"),
                key: "balance".try_into().expect("a label"),
                value: 95,
                presented: token(33),
                high_water_mark: token(34),
                outcome: protocol::trace::Code::Fenced,
                kept: Some(120),
            },
        );
        assert_eq!(
            sentence(&rejection, &Names::default()),
            "Client A's write of balance = 95 with token 33 is rejected: resource ledger \
             has seen token 34."
        );
    }

    #[test]
    fn a_lesson_that_hides_tokens_gets_the_sentences_of_a_lease_without_them() {
        let script = "time held\nclients A B\nlease orders\nresource ledger\nstep s S\n\
            A acquire orders ttl=30s\nA renew orders ttl=30s\nA read ledger balance\n\
            A write ledger balance=1\npause A\nwait 40s\nB acquire orders ttl=30s\nresume A\n\
            A write ledger balance=2\nA release orders token=1\nA renew orders token=1 ttl=30s\n\
            B release orders\nB release orders token=2\nB acquire orders ttl=30s\n\
            A force-release orders token=3 reason=\"stuck\"";
        let log = crate::testing::test_logs::play(script::parse(script).unwrap(), "");
        let mut names = log.names().clone();
        names.hides_tokens = true;
        let mut tags = Vec::new();
        // These quote a message, or are about the fence itself.
        let exempt =
            ["request_sent", "reply_received", "rules_changed", "claimed", "claim_refused"];
        for event in log.events().filter(|it| !exempt.contains(&it.kind.tag())) {
            let sentence = sentence_with_code(event, &names);
            assert!(!sentence.contains("token"), "{sentence}");
            tags.push(event.kind.tag());
        }
        for tag in ["lease_expired", "lease_renewed", "release_refused", "renewal_refused"] {
            assert!(tags.contains(&tag), "{tag}: {tags:?}");
        }
    }

    #[test]
    fn only_a_lasting_fault_on_every_operation_is_called_a_partition() {
        let describe = |command: &str| {
            let script = format!("clients A\nresource db\nstep s S\n{command}");
            let log = crate::testing::test_logs::play(script::parse(&script).unwrap(), "");
            sentence(
                log.events().find(|it| it.kind.faults_in_force().is_some()).unwrap(),
                log.names(),
            )
        };
        assert_eq!(
            describe("unreachable db from=A"),
            "A network partition cuts resource db off from A."
        );
        assert!(describe("unreachable db").ends_with("off from every other node."));
        for command in ["unreachable db times=1", "unreachable db write"] {
            assert!(describe(command).starts_with("Faults injected"), "{command}");
        }
    }

    #[test]
    fn user_text_is_never_read_as_markup() {
        let text = "one ` two `three` ``";
        let script = format!(
            "variant \"{text}\" V\nclients A\nlease l\naccount a b\ntransaction t\nstep \"{text}\" S\n\
             note \"{text}\"\nA acquire l ttl=1h\nA force-release l token=1 reason=\"{text}\"\n\
             A open a balance=9\nA open b balance=9\ndrop t commit\nA run t a-1 b+1\n\
             A resolve t a=abort reason=\"{text}\"\nA resolve b t=abort reason=\"{text}\"\nwait 1s"
        );
        let log = crate::testing::test_logs::play(script::parse(&script).unwrap(), text);
        let sentences: Vec<_> = log
            .events()
            .map(|it| sentence(it, log.names()))
            .filter(|it| it.contains("three"))
            .collect();
        assert!(sentences.len() >= 6, "{sentences:#?}");
        for sentence in sentences {
            assert!(sentence.contains(text) && sentence.matches('`').count() == 5, "{sentence}");
        }
    }

    /// Also requires a script for every kind of object, so that no kind goes unchecked.
    #[test]
    fn every_lesson_event_has_a_specific_sentence() {
        let mut kinds = Vec::new();
        for (name, log) in crate::testing::test_logs::all_lessons() {
            for event in log.events() {
                assert!(specific_sentence(event, log.names()).is_some(), "{name}: {event:?}");
                assert!(
                    sentence_with_code(event, log.names()).matches('`').count().is_multiple_of(2),
                    "{name}: {event:?}"
                );
                let unmarked = sentence(event, log.names());
                assert!(!unmarked.contains('`'), "{name}: {unmarked}");
                kinds.extend(event.node.object_kind());
            }
        }
        for kind in ObjectKind::ALL {
            assert!(kinds.contains(&kind), "{kind:?} is in no script: add one to lessons/tests");
        }
    }
}
