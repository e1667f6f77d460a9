//! A provider's labels and card in the diagram.

use protocol::provider::{CHARGE, CHARGED, DraftStatus, Provider, ProviderRecord, effect_text};
use protocol::trace::{Code, TraceKind};

use crate::kinds::Place::{self, Note, Request, Response};
use crate::kinds::card::{Card, Moment};
use crate::kinds::times;
use crate::playback::{Names, Object, Tone};
use crate::wording::{count, dollars};

pub(in crate::kinds) fn label(place: Place, event: &TraceKind, _: &Names) -> Option<String> {
    use TraceKind::*;
    Some(match (place, event) {
        (Request, EffectPerformed { action, amount, draft: Some(_), .. }) => {
            format!(": {}", effect_text(action, *amount))
        }
        (Request, DraftCreated { draft, .. }) => format!(" · draft {draft}"),
        (Request, DraftProcessing { .. }) => ": processing".to_owned(),
        (Request, DraftRetrieved { status, .. }) => format!(": {}", status.as_str()),
        (Note, EffectPerformed { action, amount, draft: Some(draft), .. }) => {
            format!("draft {draft} succeeds: {}", effect_text(action, *amount))
        }
        (Note, DraftFailed { draft }) => format!("draft {draft} fails"),
        (Request, EffectsCounted { count, .. }) => format!(": {count}"),
        (Response, EffectReplayed { action, .. }) => {
            let verb = if action.as_str() == CHARGE { "charged" } else { "done" };
            format!("duplicate: not {verb} again")
        }
        (Response, EffectRefused { outcome, .. }) => match outcome {
            Code::Conflict => "rejected: the key is in use",
            Code::InProgress => "rejected: still processing",
            Code::Unknown => "rejected: no such draft",
            _ => "rejected: limit reached",
        }
        .to_owned(),
        (Note, KeyForgotten { idempotency_key }) => format!("forgets key {idempotency_key}"),
        _ => return None,
    })
}

pub(in crate::kinds) fn card(object: &Object, _: Moment<'_>) -> Card {
    contents(object.record_of::<Provider>())
}

/// The effects so far, and then what would stop a duplicate.
pub(super) fn contents(record: Option<&ProviderRecord>) -> Card {
    let mut card = Card::new("nothing yet", Tone::Plain);
    let Some(record) = record else { return card };
    let n_effects: u64 = record.totals.iter().map(|total| total.count).sum();
    if record.totals.iter().any(|total| total.amount != 0) {
        let is_charge =
            record.totals.iter().all(|it| it.amount == 0 || it.action.as_str() == CHARGE);
        let noun = if is_charge { "charged" } else { "total" };
        card.value = format!("{noun}: {}", dollars(record.field(CHARGED)));
    } else if n_effects > 0 {
        card.value = count(n_effects as usize, "action");
    }
    for total in &record.totals {
        let (action, n) = (total.action.as_str(), total.count);
        match action {
            CHARGE => card.add(count(n as usize, "charge"), Tone::Plain),
            _ => card.add_either(
                format!("{action}: {}", times(n)),
                format!("{n}× {action}"),
                Tone::Plain,
            ),
        }
    }
    match record.keys.as_slice() {
        [] => {}
        [only] => card.add_either(format!("key {}", only.idempotency_key), "1 key", Tone::Plain),
        several => card.add(count(several.len(), "key"), Tone::Plain),
    }
    let n_drafts = |status| record.drafts.iter().filter(|draft| draft.status() == status).count();
    let n_processing = n_drafts(DraftStatus::Processing);
    if n_processing > 0 {
        card.add(format!("{n_processing} processing"), Tone::Warning);
    }
    let n_open = n_drafts(DraftStatus::RequiresConfirmation);
    if n_open > 0 {
        card.add_either(count(n_open, "unconfirmed draft"), count(n_open, "draft"), Tone::Plain);
    }
    card
}
