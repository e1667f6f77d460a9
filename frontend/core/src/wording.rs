//! Formats names, durations and numbers for display.

use function::START_MS;
use protocol::fence::{Columns, row_text};
use protocol::ids::{Label, NodeId, ObjectKind};
pub use protocol::provider::dollars;
use protocol::trace::Verb;
use protocol::transaction::Decision;

pub(crate) mod stores;

/// The role that a kind of object plays in its protocol.
pub fn role(kind: ObjectKind) -> &'static str {
    match kind {
        ObjectKind::Transaction => "coordinator",
        ObjectKind::Account => "participant",
        _ => kind.as_str(),
    }
}

/// The node in a sentence: its role, then its name. An object's name is in backticks.
pub fn named(node: &NodeId) -> String {
    match node {
        NodeId::Lab => "the lab".to_owned(),
        NodeId::Client(name) => format!("client {name}"),
        NodeId::Object(ObjectKind::Apiserver, _) => "the API server".to_owned(),
        NodeId::Object(kind, name) if name_includes_kind(*kind, name.as_str()) => {
            format!("`{name}`")
        }
        NodeId::Object(kind, name) => format!("{} `{name}`", role(*kind)),
    }
}

/// [`named`] as plain text.
pub fn plain_name(node: &NodeId) -> String {
    plain(&named(node))
}

/// Stands for a backtick in user text. Unicode reserves this code point for such internal use.
const LITERAL_BACKTICK: &str = "\u{fdd0}";

/// Escapes user text, so that it can be part of a sentence in which backticks mark code.
pub fn literal(text: &str) -> String {
    text.replace('`', LITERAL_BACKTICK)
}

/// A resource's row as code in a sentence.
pub(crate) fn quoted_row(row: Option<&Columns>) -> String {
    let text = row_text(row);
    if row.is_some() { format!("`{}`", literal(&text)) } else { text }
}

/// Splits a sentence into its parts: text, code, text and so on. An unpaired backtick is text.
pub fn code_spans(sentence: &str) -> impl Iterator<Item = String> {
    let n_paired = sentence.matches('`').count() / 2 * 2;
    sentence.splitn(n_paired + 1, '`').map(|part| part.replace(LITERAL_BACKTICK, "`"))
}

/// Strips the markup, for places that cannot render code: SVG, ARIA attributes and exports.
pub fn plain(sentence: &str) -> String {
    code_spans(sentence).collect()
}

/// A number with a noun that has a regular plural: `1 attendee`, `23 attendees`.
pub fn count(n: usize, noun: &str) -> String {
    format!("{} {noun}{}", thousands(n), if n == 1 { "" } else { "s" })
}

/// `a, b and c`.
pub fn list(items: &[String]) -> String {
    match items {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}

/// A credit or debit: `+$30`, `-$10`.
pub fn signed_dollars(delta: i64) -> String {
    format!("{}${}", if delta < 0 { "-" } else { "+" }, delta.unsigned_abs())
}

/// What happened to money by which a total is too low, if `surplus` is negative, or too high.
pub fn lost_or_created(surplus: i64) -> &'static str {
    if surplus < 0 { "lost" } else { "created" }
}

/// `$20 went missing earlier`. It avoids "lost", because a duplicate debit is no lost update.
pub(crate) fn earlier_imbalance(surplus: i64) -> String {
    let verb = if surplus < 0 { "went missing" } else { "was created" };
    format!("{} {verb} earlier", dollars(surplus.abs()))
}

/// `token 3`. A token issued after storage loss shows only its first and last digits.
pub(crate) fn token_label(token: u64) -> String {
    format!("token {}", short_token(token))
}

/// The number in a [`token_label`].
pub(crate) fn short_token(token: u64) -> String {
    let digits = token.to_string();
    if token < 1_000_000 { digits } else { format!("{}…{:03}", &digits[..1], token % 1_000) }
}

/// A decision as the protocol's messages spell it: `COMMIT`.
pub(crate) fn decision_name(decision: Decision) -> String {
    decision.as_str().to_ascii_uppercase()
}

/// The display name of a message between objects, given its `operation` field.
pub(crate) fn message_name(operation: &Verb) -> String {
    match operation {
        Verb::Precommitted => "ACK".to_owned(),
        Verb::Outvoted => "NACK".to_owned(),
        Verb::StateRequest => "STATE?".to_owned(),
        Verb::StateReport => "STATE".to_owned(),
        _ => operation.as_str().to_ascii_uppercase(),
    }
}

/// The node as a heading: `A`, `lease · orders`.
pub fn title(node: &NodeId) -> String {
    match node {
        NodeId::Lab => "lab".to_owned(),
        NodeId::Client(name) => name.to_string(),
        NodeId::Object(ObjectKind::Apiserver, _) => "API server".to_owned(),
        NodeId::Object(kind, name) if name_includes_kind(*kind, name.as_str()) => name.to_string(),
        NodeId::Object(kind, name) => format!("{} · {name}", role(*kind)),
    }
}

/// Whether the name already includes its kind, as `shard-1` does.
pub(crate) fn name_includes_kind(kind: ObjectKind, name: &str) -> bool {
    name.starts_with(kind.as_str())
}

/// The sender at the start of a sentence: `Client A`, or `A client` if it is unknown.
pub(crate) fn sender_name(sender: Option<&str>) -> String {
    sender.map_or("A client".to_owned(), |name| format!("Client {name}"))
}

/// The possessive form of [`sender_name`].
pub(crate) fn possessive(sender: Option<&str>) -> String {
    sender_name(sender) + "'s"
}

/// A duration in a readable unit: `0.4 s`, `12 s`, `3 min`, `24 h`.
pub fn span(ms: u64) -> String {
    match ms {
        0..10_000 => format!("{:.1} s", ms as f64 / 1000.0),
        10_000..120_000 => format!("{} s", ms / 1000),
        120_000..7_200_000 => format!("{} min", ms / 60_000),
        _ => format!("{} h", ms / 3_600_000),
    }
}

/// Like [`span`], with a digit that changes every second: `0.4 s`, `12 s`, `59:58`.
pub(crate) fn countdown(ms: u64) -> String {
    if ms < 120_000 { span(ms) } else { format!("{}:{:02}", ms / 60_000, ms / 1_000 % 60) }
}

/// Like [`span`], without a fraction of zero, and with whole hours, and with the seconds of a few minutes:
/// `1 s`, `150 s`, `2 h`.
pub fn round_span(ms: u64) -> String {
    match ms {
        ..10_000 if (ms + 50) % 1_000 < 100 => format!("{} s", (ms + 50) / 1_000),
        120_000..600_000 if ms % 60_000 >= 1_000 => format!("{} s", ms / 1_000),
        3_600_000.. if ms % 3_600_000 < 60_000 => format!("{} h", ms / 3_600_000),
        7_200_000.. => format!("{} h {} min", ms / 3_600_000, ms / 60_000 % 60),
        _ => span(ms),
    }
}

/// Replaces each number that is a model's `Date.now()`, give or take ten years: `start + 10min`.
pub(crate) fn with_times(text: &str) -> String {
    const RANGE_MS: u64 = 10 * 365 * 24 * 3_600_000;
    let word = |word: &str| {
        let digits = word.trim_end_matches(',');
        let Some(ms) = digits.parse::<i64>().ok().filter(|it| it.abs_diff(START_MS) < RANGE_MS)
        else {
            return word.to_owned();
        };
        let (sign, offset_ms) = (if ms < START_MS { '-' } else { '+' }, ms.abs_diff(START_MS));
        let offset = script::duration_text(offset_ms);
        let time =
            if offset_ms == 0 { "start".to_owned() } else { format!("start {sign} {offset}") };
        word.replace(digits, &time)
    };
    Vec::from_iter(text.split(' ').map(word)).join(" ")
}

/// A clock's offset: `clock +2 h`.
pub(crate) fn clock_offset_label(offset_ms: i64) -> String {
    let sign = if offset_ms > 0 { '+' } else { '−' };
    format!("clock {sign}{}", round_span(offset_ms.unsigned_abs()))
}

/// Uppercases the first character, if it is ASCII. Unicode's case tables would add 13 kB.
pub fn capitalize(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// A number with thousands separators: `279,020`.
pub fn thousands(n: usize) -> String {
    let digits = n.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Formats a request's duration, in milliseconds unless it is long.
pub fn latency(ms: u64) -> String {
    if ms < 10_000 { format!("{ms} ms") } else { span(ms) }
}
/// What lets a provider recognize a duplicate, in a sentence: ``key `invoice-7` ``, `draft 1`.
pub(crate) fn key_or_draft(key: Option<&Label>, draft: Option<u64>) -> Option<String> {
    key.map(|key| format!("key `{key}`")).or(draft.map(|draft| format!("draft {draft}")))
}
