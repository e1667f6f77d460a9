//! Shorter labels for a message whose full summary does not fit beside its arrow.
//!
//! Labels come from the operation, outcome and request parameters, so they also work for logs from
//! releases that worded their summaries differently.

use crate::playback::{Message, Phase};
use crate::wording::{is_money, message_name};

/// Fallback labels for a request or its reply, longest first.
pub(super) fn fallbacks(message: &Message, is_reply: bool) -> Vec<String> {
    if is_reply {
        let Phase::Answered(outcome) = &message.phase else { return vec!["reply".to_owned()] };
        return vec![outcome_label(outcome)];
    }
    if message.is_rpc() {
        let name = protocol_label(&message.operation, &message.request);
        // Only their epochs tell held messages of two attempts apart.
        return match message.request.split_once(" · epoch ") {
            Some((_, epoch)) if message.phase == Phase::Held => {
                vec![format!("{name} · epoch {epoch}"), format!("{name} e{epoch}"), name]
            }
            _ => vec![name],
        };
    }
    let operation = message.operation.replace('-', " ");
    let mut labels = Vec::new();
    if let ("write", Some(key)) = (operation.as_str(), &message.params.key) {
        let request = with_currency(message, &message.request, " = ");
        labels.push(request.replace(&format!("{key} = "), ""));
    }
    labels.extend(message.params.token.map(|token| format!("{operation} · token {token}")));
    labels.push(operation);
    labels
}

/// Adds a currency sign to each leg of a transfer, or to the value of a money key, which follows
/// `prefix`.
pub(super) fn with_currency(message: &Message, summary: &str, prefix: &str) -> String {
    if message.params.legs.is_some() {
        return summary.replace(" -", " -$").replace(" +", " +$").replace("$$", "$");
    }
    let is_about_money = message.params.key.as_ref().is_some_and(|key| is_money(key.as_str()));
    let Some((before, rest)) = summary.split_once(prefix).filter(|_| is_about_money) else {
        return summary.to_owned();
    };
    let (sign, amount) = rest.strip_prefix('-').map_or(("", rest), |amount| ("-", amount));
    let currency = if amount.starts_with(|ch: char| ch.is_ascii_digit()) { "$" } else { "" };
    format!("{before}{prefix}{sign}{currency}{amount}")
}

fn outcome_label(outcome: &str) -> String {
    match outcome {
        "already" => "no change".to_owned(),
        "refused" => "rejected".to_owned(),
        _ => outcome.replace('_', " "),
    }
}

/// The log records a vote's value and an ACK's result only as keywords in the summary.
fn protocol_label(operation: &str, summary: &str) -> String {
    let has = |keyword| summary.split(' ').any(|word| word.eq_ignore_ascii_case(keyword));
    let label = match operation {
        "vote" if has("yes") => "YES",
        "vote" if has("no") => "NO",
        "ack" if has("applied") || has("already") || (has("abort") && has("unknown")) => "ACK",
        "ack" => "NACK",
        _ => return message_name(operation),
    };
    label.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::layout::{diagram, labels, motion};
    use crate::test_logs::all_lessons;

    #[test]
    fn summaries_from_older_releases_get_protocol_names() {
        for (operation, summary, expected) in [
            ("inquire", "what was decided? · down", "INQUIRE"),
            ("status", "my log is lost", "STATUS"),
            ("promise", "I have alice yes", "PROMISE"),
            ("precommit", "all said yes", "PRECOMMIT"),
            ("state_request", "how far are you?", "STATE?"),
            ("vote", "yes", "YES"),
            ("vote", "no · insufficient funds", "NO"),
            ("ack", "commit · applied", "ACK"),
            ("ack", "abort · unknown", "ACK"),
            ("ack", "commit · unknown", "NACK"),
        ] {
            assert_eq!(protocol_label(operation, summary), expected);
        }
    }

    #[test]
    fn no_lesson_shows_a_fragment_of_a_summary() {
        const SENTENCE: &str =
            "what a long summary this is, far too long for any gap between two boxes";
        let mut n_shortened = 0;
        for (name, log) in all_lessons() {
            // A finished message stays in the snapshot for more events than this loop skips.
            for cursor in (0..=log.len()).rev().step_by(5) {
                let mut snapshot = log.snapshot_at(cursor);
                for message in &mut snapshot.messages {
                    if message.is_rpc() {
                        let label = &fallbacks(message, false).pop().unwrap();
                        assert!(message.request.starts_with(label), "{name}: {label}, {message:?}");
                    }
                    message.request = SENTENCE.to_owned();
                    message.reply = Some(SENTENCE.to_owned());
                }
                let layout = diagram::layout(&snapshot, 728.0, 500.0);
                let paths = motion::messages(&snapshot, &layout);
                for label in labels::place(&paths, &layout, &[]).into_iter().flatten() {
                    if !label.text.starts_with(SENTENCE) {
                        assert!(!SENTENCE.starts_with(&label.text), "{name}: {label:?}");
                        n_shortened += 1;
                    }
                }
            }
        }
        assert!(n_shortened > 0);
    }
}
