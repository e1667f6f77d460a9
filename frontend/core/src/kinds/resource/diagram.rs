//! A resource's labels and card in the diagram.

use protocol::fence::{Guard, Mark, Store, row_text};
use protocol::trace::TraceKind;

use super::rejected_write::{self, fenced};
use super::row;
use crate::kinds::Place::{self, Note, Request, Response};
use crate::kinds::card::{Card, Icon, Moment};
use crate::playback::{Code, Names, Object, Resource, State, Tone};
use crate::wording::short_token;
use crate::wording::with_times;

pub(in crate::kinds) fn label(place: Place, event: &TraceKind, names: &Names) -> Option<String> {
    use TraceKind::*;
    Some(match (place, event) {
        (Request, ValueRead { key, value, .. }) => match names.value_read(key.as_str(), *value) {
            Some(value) => format!(": {}", names.keyed_value(key.as_str(), value)),
            None => format!(": {key} is not set"),
        },
        (
            Request,
            WriteApplied { write_id: Some(id), .. }
            | WriteRepeated { write_id: id, .. }
            | WriteConflicted { write_id: id, .. },
        ) => format!(" · key {id}"),
        (Request, WriteAdmitted { .. }) => ": passes the check".to_owned(),
        (Request, StoreFailed { .. }) => ": the store fails".to_owned(),
        (Response, WriteRefused { outcome: Code::Gap, compared: Some((seq, next)), .. }) => {
            format!("rejected: number {seq}, expected {next}")
        }
        (Response, WriteRefused { presented, high_water_mark, .. }) => {
            rejected_write::label(Code::of(event), *presented, *high_water_mark)
        }
        (
            Response,
            ClaimRefused { presented, high_water_mark, .. }
            | ReadRefused { presented, high_water_mark, .. },
        ) => fenced(*presented, *high_water_mark),
        (Response, WriteRepeated { .. }) => "duplicate: not applied again".to_owned(),
        (Response, WriteConflicted { write_id, .. }) => {
            format!("rejected: key {write_id} is in use")
        }
        (Note, WriteApplied { key, value, .. }) => {
            format!("stores {}", names.keyed_value(key.as_str(), *value))
        }
        (Note, StoreFailed { .. }) => "the store fails".to_owned(),
        _ => return row::label(place, event),
    })
}

pub(in crate::kinds) fn card(object: &Object, moment: Moment<'_>) -> Card {
    let State::Resource(resource) = &object.state else { return Card::default() };
    let names = &moment.snapshot.emphasis.names;
    let latest = resource.last_write.as_ref().map(|(key, _)| key);
    if resource.is_row && resource.values.is_empty() {
        return row_card(resource, names);
    }
    let mut stored: Vec<_> = resource.values.iter().collect();
    stored.sort_by_key(|(key, _)| Some(*key) != latest);
    let mut card = match stored.first() {
        Some((key, first)) => Card::new(names.keyed_value(key, first.value), Tone::Plain),
        None => Card::new("empty", Tone::Plain),
    };
    if let Some((_, first)) =
        stored.first().filter(|_| moment.snapshot.shows_versions(&object.node))
    {
        card.add(format!("version {}", first.version), Tone::Plain);
    }
    let shows_fence = !moment.snapshot.emphasis.names.hides_tokens;
    card.icon = shows_fence.then_some(Icon::Fence { is_open: resource.guard == Guard::None });
    match resource.guard {
        _ if !shows_fence => {}
        Guard::None if object.is_on("fence_reads") => {
            card.add_either("no fence on writes", "no fence", Tone::Plain);
        }
        Guard::None => card.add("no fence", Tone::Plain),
        guard => add_fences(&mut card, resource, guard),
    }
    if !resource.admitted.is_empty() {
        card.add_either("a write is not stored yet", "not stored yet", Tone::Warning);
    }
    for (key, other) in stored.iter().skip(1) {
        card.add(names.assignment(key, other.value), Tone::Plain);
    }
    for (name, value) in resource.row.iter().flatten() {
        card.add(format!("{name} = {value}"), Tone::Plain);
    }
    match resource.store {
        Store::Table => card.add_either("external table", "table", Tone::Plain),
        Store::Bucket => card.add_either("external bucket", "bucket", Tone::Plain),
        _ => {}
    }
    card
}

/// The columns, starting with one that was just written. A row ignores the resource's rules, and has
/// a fence only once it is claimed.
fn row_card(resource: &Resource, names: &Names) -> Card {
    let latest = resource.last_write.as_ref().map(|(name, _)| name.as_str());
    let mut lines = Vec::new();
    for (name, value) in resource.row.iter().flatten() {
        let position = if Some(name.as_str()) == latest { 0 } else { lines.len() };
        lines.insert(position, with_times(&format!("{name} = {value}")));
    }
    let mut lines = lines.into_iter();
    let first = lines.next().unwrap_or_else(|| row_text(resource.row.as_ref()));
    let mut card = Card::new(first, Tone::Plain);
    if !resource.marks.is_empty() && !names.hides_tokens {
        card.icon = Some(Icon::Fence { is_open: false });
        add_fences(&mut card, resource, Guard::Claimed);
    }
    lines.for_each(|line| card.add(line, Tone::Plain));
    card
}

/// Says which tokens pass. Several fences are each named by their key or lease.
fn add_fences(card: &mut Card, resource: &Resource, guard: Guard) {
    let sign = match guard {
        Guard::Strict => '>',
        Guard::Claimed => '=',
        Guard::AtLeast | Guard::None => '≥',
    };
    let check = |fence: &Mark| format!("{sign} {}", short_token(fence.high_water_mark));
    match Vec::from_iter(resource.marks.values()).as_slice() {
        // Token 0 means that the writer had none.
        fences if fences.iter().all(|fence| fence.high_water_mark == 0) => {
            card.add_either("fence: no token yet", "no token yet", Tone::Held)
        }
        [only] if guard == Guard::Claimed => {
            let token = short_token(only.high_water_mark);
            card.add_either(
                format!("fence: only token {token}"),
                format!("only token {token}"),
                Tone::Held,
            );
        }
        [only] => {
            let check = check(only);
            card.add_either(format!("fence: token {check}"), format!("fence {check}"), Tone::Held);
        }
        _ => {
            for (scope, fence) in &resource.marks {
                let (name, check) = (scope.rsplit('/').next().unwrap_or_default(), check(fence));
                card.add_either(
                    format!("{name}: token {check}"),
                    format!("{name} {check}"),
                    Tone::Held,
                );
            }
        }
    }
}
