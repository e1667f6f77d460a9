//! Payments that a confirmation does not finish, such as a bank debit.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::{Draft, Provider, ProviderReply};
use crate::machine::{Effect, Effects};
use crate::trace::{TraceKind, decided};

/// How long a draft is processing, by the provider's clock: 10 minutes.
pub const PROCESSING_MS: u64 = 600_000;

/// How a payment ends after processing. The caller chooses it, as with a provider's test card.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Settlement {
    /// The effect happens.
    Succeeds,
    /// Nothing happens, and the draft requires confirmation again.
    Fails,
}

impl Settlement {
    /// The name in requests and scripts.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// A confirmation that has been accepted and has not settled yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PendingSettlement {
    /// How it will end.
    pub settlement: Settlement,
    /// When it ends, by the provider's clock.
    pub settles_at_ms: u64,
}

impl Provider {
    /// Settles the drafts that are due, earliest first, so that a late tick has the same result as
    /// punctual ones.
    pub(super) fn settle(&mut self, now_ms: u64, effects: &mut Effects<Self>) {
        while let Some(due_ms) = self.record.next_settlement_ms().filter(|at| *at <= now_ms) {
            for index in 0..self.record.drafts.len() {
                let processing = &mut self.record.drafts[index].processing;
                if let Some(pending) = processing.take_if(|it| it.settles_at_ms == due_ms) {
                    let event = self.finish(index, pending.settlement);
                    effects.push(Effect::Log(event, decided!("settlement")));
                }
            }
        }
    }

    /// A payment also fails if its action would exceed the provider's limit.
    fn finish(&mut self, index: usize, settlement: Settlement) -> TraceKind {
        let Draft { action, amount, .. } = self.record.drafts[index].clone();
        let draft = index as u64 + 1;
        if settlement == Settlement::Succeeds
            && let ProviderReply::Applied { count } = self.perform(&action, amount)
        {
            self.record.drafts[index].count = Some(count);
            let total = self.record.total(action.as_str()).map_or(0, |total| total.amount);
            return TraceKind::EffectPerformed {
                action,
                amount,
                idempotency_key: None,
                draft: Some(draft),
                count,
                total,
                is_settlement: true,
            };
        }
        TraceKind::DraftFailed { draft }
    }
}
