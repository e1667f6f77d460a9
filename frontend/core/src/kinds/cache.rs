//! UI text for a cache. Only a model's function sends it commands, so it has no menu actions.

use protocol::trace::{Code, TraceKind, Verb};

use super::menu_action::MenuAction;
use super::scenario::Scenario;
use crate::playback::{Names, Object, Snapshot};
use crate::wording::stores::entry;
use crate::wording::{capitalize, possessive, round_span, sender_name};

pub(super) mod diagram;
pub(super) mod rejection;

/// Describes an event in a sentence.
pub(super) fn sentence(
    cache: &str,
    sender: Option<&str>,
    event: &TraceKind,
    _: &Names,
) -> Option<String> {
    use TraceKind::*;
    let (client, whose) = (sender_name(sender), possessive(sender));
    Some(match event {
        KeyRead { key, value: Some(value) } => {
            format!("{client} reads {} from {cache}.", entry(key.as_str(), value))
        }
        KeyRead { key, .. } => format!("{client} finds no key `{key}` in {cache}."),
        KeyChanged { key, value: None, .. } => {
            format!("{client} deletes key `{key}` from {cache}.")
        }
        KeyChanged { operation: Verb::Expire, key, ttl_ms, .. } => {
            format!("{client} gives key `{key}` a TTL of {}.", round_span((*ttl_ms)?))
        }
        KeyChanged { key, value: Some(value), ttl_ms, .. } => {
            let ttl = ttl_ms
                .map_or("without a TTL".to_owned(), |ms| format!("with {} left", round_span(ms)));
            format!("{client} stores {} in {cache}, {ttl}.", entry(key.as_str(), value))
        }
        KeyUnchanged { operation: Verb::Evict, key, .. } => {
            format!("{} has no key `{key}` to evict.", capitalize(cache))
        }
        KeyUnchanged { operation, outcome, key, value } => {
            let reason = match (outcome, value) {
                (Code::Full, _) => format!("{cache} has reached its limit of keys"),
                (_, None) => format!("there is no key `{key}`"),
                (_, Some(_)) if *operation == Verb::Expire => {
                    format!("key `{key}` already has a TTL")
                }
                (_, Some(value)) => format!("{cache} has {}", entry(key.as_str(), value)),
            };
            format!("{whose} `{operation}` changes nothing, because {reason}.")
        }
        KeyRemoved { key, is_eviction: true } => {
            format!("{} evicts key `{key}`.", capitalize(cache))
        }
        KeyRemoved { key, .. } => format!("Key `{key}` expires in {cache}."),
        _ => return None,
    })
}

/// Describes the object's state for screen readers.
pub(super) fn describe_state(object: &Object, _: &Snapshot) -> String {
    diagram::contents(object).text()
}

pub(super) fn menu_actions(_: &str, _: &str, _: &Scenario) -> Vec<MenuAction> {
    Vec::new()
}
