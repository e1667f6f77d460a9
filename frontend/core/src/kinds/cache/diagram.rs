//! A cache's labels and card in the diagram.

use protocol::cache::{Cache, CacheEntry};
use protocol::trace::{Code, TraceKind, Verb};

use crate::kinds::Place::{self, Note, Request, Response};
use crate::kinds::card::{Card, Moment};
use crate::playback::{Names, Object, Tone};
use crate::wording::{count, round_span};

pub(in crate::kinds) fn label(place: Place, event: &TraceKind, _: &Names) -> Option<String> {
    use TraceKind::*;
    Some(match (place, event) {
        (Request, KeyRead { value: None, .. }) => ": miss".to_owned(),
        (Request, KeyChanged { operation: Verb::Expire, ttl_ms, .. }) => {
            format!(": {}", round_span((*ttl_ms)?))
        }
        (Request, KeyRead { value: Some(value), .. } | KeyChanged { value: Some(value), .. }) => {
            format!(": {value:?}")
        }
        (Request, KeyUnchanged { operation: Verb::Set, outcome: Code::Unchanged, .. }) => {
            ": exists".to_owned()
        }
        (Request, KeyUnchanged { outcome: Code::Unchanged, .. }) => ": no change".to_owned(),
        (Response, KeyUnchanged { outcome: Code::Invalid, .. }) => {
            "error: not an integer".to_owned()
        }
        (Response, KeyUnchanged { .. }) => "error: limit reached".to_owned(),
        (Note, KeyRemoved { key, is_eviction: true }) => format!("evicts {key}"),
        (Note, KeyRemoved { key, .. }) => format!("{key} expires"),
        _ => return None,
    })
}

pub(in crate::kinds) fn card(object: &Object, _: Moment<'_>) -> Card {
    contents(object)
}

pub(super) fn contents(object: &Object) -> Card {
    let entries = object.record_of::<Cache>().map(|it| &it.entries).filter(|it| !it.is_empty());
    let Some(entries) = entries else { return Card::new("empty", Tone::Plain) };
    let mut card = Card::new(count(entries.len(), "key"), Tone::Plain);
    for (key, CacheEntry { value, expires_at_ms }) in entries.iter() {
        let (text, ttl) =
            (format!("{key} = {value:?}"), if expires_at_ms.is_some() { "has a" } else { "no" });
        card.add_either(format!("{text}, {ttl} TTL"), text, Tone::Plain);
    }
    card
}
