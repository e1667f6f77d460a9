//! Finds why an idempotency key or a draft did not stop a provider's second effect.

use protocol::trace::TraceKind::{self, DraftProcessing, EffectPerformed, KeyForgotten};

use super::{LinkKind, Mishap, Search};
use crate::wording::key_or_draft;

impl Search<'_> {
    /// The event of the request behind the change at `index`. For a settlement, that is the
    /// confirmation that started it.
    pub(super) fn origin(&self, index: usize) -> usize {
        let EffectPerformed { draft: Some(own), is_settlement: true, .. } = self.log.at(index).kind
        else {
            return index;
        };
        let is_start =
            |kind: &TraceKind| matches!(kind, DraftProcessing { draft, .. } if *draft == own);
        self.log.previous(index, is_start).unwrap_or(index)
    }

    /// Where the provider forgot the key that the effect at `index` used again.
    pub(super) fn key_expiry(&self, index: usize) -> Option<usize> {
        let EffectPerformed { idempotency_key: Some(key), .. } = &self.log.at(index).kind else {
            return None;
        };
        let latest = self.log.previous(index, |kind| {
            matches!(
                kind,
                KeyForgotten { idempotency_key: own }
                | EffectPerformed { idempotency_key: Some(own), .. } if own == key
            )
        });
        latest.filter(|at| matches!(self.log.at(*at).kind, KeyForgotten { .. }))
    }

    /// If the last effect among `changes` repeats an earlier one, adds that one's lost response, and
    /// any difference in their keys or drafts. `is_at_end` says when the broken rule is checked.
    pub(super) fn repeated_effect(&mut self, changes: &[usize], is_at_end: bool) {
        let log = self.log;
        let effect = |index: usize| match &log.at(index).kind {
            EffectPerformed { action, amount, .. } => Some((&log.at(index).node, action, amount)),
            _ => None,
        };
        let mut effects = changes.iter().copied().rev().filter(|at| effect(*at).is_some());
        let Some(second) = effects.next() else { return };
        let Some(first) = effects.find(|at| effect(*at) == effect(second)) else { return };
        // A draft that was confirmed first can settle last.
        let is_swapped = self.origin(second) < self.origin(first);
        let (first, second) = if is_swapped { (second, first) } else { (first, second) };
        // After a lost call, the rule may be broken by too few effects, whose keys rightly differ.
        let has_lost_call = self
            .links
            .iter()
            .any(|it| matches!(it.kind, LinkKind::Network(Mishap::Lost | Mishap::Failed)));
        if is_at_end && has_lost_call {
            return;
        }
        // Another client can repeat the work, because the first never recorded it.
        self.lost_response(self.origin(first));
        if key_of(&log.at(first).kind) == key_of(&log.at(second).kind) {
            return;
        }
        let sent = log.trip(self.origin(second)).map_or(second, |trip| trip.message.sent);
        self.links.retain(|it| it.index != sent || !matches!(it.kind, LinkKind::Resend { .. }));
        self.add(sent, LinkKind::OtherKey { first, second });
    }
}

/// The idempotency key or the draft of an effect, in a sentence.
pub(super) fn key_of(event: &TraceKind) -> Option<String> {
    match event {
        EffectPerformed { idempotency_key, draft, .. } => {
            key_or_draft(idempotency_key.as_ref(), *draft)
        }
        KeyForgotten { idempotency_key } => key_or_draft(Some(idempotency_key), None),
        _ => None,
    }
}
