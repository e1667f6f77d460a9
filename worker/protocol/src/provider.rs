//! A provider: a third party's API, such as a payment processor or an email service.
//!
//! It has no safety rules to switch and takes no fencing tokens, because its callers cannot change
//! it. It offers two ways to avoid a duplicate effect: an idempotency key, and a draft.
//!
//! Invariant: a draft's effect happens at most once. A call's effect happens at most once per
//! idempotency key, but only within [`KEY_TTL_MS`] of the key's first use.

use crate::ids::{Amount, Label, ObjectKind, Value};
use crate::machine::{Effect, Effects, Machine};
use crate::rules::NoRules;
use crate::trace::{DecidedBy, TraceKind, Verb, decided};

mod record;
mod request;
mod settlement;
#[cfg(test)]
mod tests;

pub use record::{ActionTotal, Draft, DraftStatus, ProviderRecord, RememberedKey};
pub use request::{
    ConfirmDraft, CountEffects, CreateDraft, ProviderCall, ProviderInput, ProviderReply,
    RetrieveDraft,
};
pub use settlement::{PROCESSING_MS, PendingSettlement, Settlement};

/// How long a provider remembers an idempotency key, from its first use: 24 hours.
pub const KEY_TTL_MS: u64 = 86_400_000;
/// The most idempotency keys that a provider remembers at once.
pub const KEYS_MAX: usize = 64;
/// The most drafts that a provider stores.
pub const DRAFTS_MAX: usize = 64;
/// The most distinct actions that a provider performs.
pub const ACTIONS_MAX: usize = 16;

/// The action of a payment, and the default in scripts.
pub const CHARGE: &str = "charge";
/// The field with the sum of all effects' amounts.
pub const CHARGED: &str = "charged";
/// The field with the number of [`CHARGE`] effects.
pub const CHARGES: &str = "charges";

/// An amount for display: `$49`, `-$49`.
pub fn dollars(amount: i64) -> String {
    format!("{}${}", if amount < 0 { "-" } else { "" }, amount.unsigned_abs())
}

/// An effect for display: `charge $49`, `send-email`.
pub fn effect_text(action: &Label, amount: Option<i64>) -> String {
    amount.map_or(action.to_string(), |amount| format!("{action} {}", dollars(amount)))
}

/// The provider's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Provider {
    record: ProviderRecord,
}

impl Machine for Provider {
    type Record = ProviderRecord;
    type Rules = NoRules;
    type Memory = ();
    type Input = ProviderInput;
    type Reply = ProviderReply;

    const KIND: ObjectKind = ObjectKind::Provider;
    // An alarm would wake an abandoned lab a day later. On real time, the next request expires keys
    // and settles drafts.
    const HAS_ALARM: bool = false;

    fn restore(record: Option<ProviderRecord>, _: NoRules) -> Self {
        Self { record: record.unwrap_or_default() }
    }

    fn record(&self) -> &ProviderRecord {
        &self.record
    }

    fn rules(&self) -> NoRules {
        NoRules {}
    }

    fn set_rules(&mut self, _: NoRules) {}

    fn tick() -> ProviderInput {
        ProviderInput::Tick
    }

    fn step(&mut self, now_ms: u64, input: ProviderInput, effects: &mut Effects<Self>) {
        let (before, first) = (self.record.clone(), effects.len());
        self.forget_keys(now_ms, effects);
        self.settle(now_ms, effects);
        match input {
            ProviderInput::Call(call) => self.call(now_ms, call, effects),
            ProviderInput::Create(create) => self.create(create, effects),
            ProviderInput::Confirm(confirm) => self.confirm(now_ms, &confirm, effects),
            ProviderInput::Retrieve(retrieve) => self.retrieve(retrieve.draft.get(), effects),
            ProviderInput::Count(CountEffects { action }) => {
                let count = self.record.count(action.as_str());
                let counted = TraceKind::EffectsCounted { action, count };
                effects.push(Effect::Reply(ProviderReply::Counted { count }));
                effects.push(Effect::Log(counted, None));
            }
            ProviderInput::Tick => {}
        }
        if self.record != before {
            effects.insert(first, Effect::Persist(self.record.clone()));
        }
    }

    fn next_deadline(&self) -> Option<u64> {
        self.record.next_expiry_ms().into_iter().chain(self.record.next_settlement_ms()).min()
    }
}

impl Provider {
    fn forget_keys(&mut self, now_ms: u64, effects: &mut Effects<Self>) {
        self.record.keys.retain(|key| {
            let is_kept = key.expires_at_ms > now_ms;
            if !is_kept {
                let idempotency_key = key.idempotency_key.clone();
                let forgotten = TraceKind::KeyForgotten { idempotency_key };
                effects.push(Effect::Log(forgotten, decided!("keys_expire")));
            }
            is_kept
        });
    }

    fn call(&mut self, now_ms: u64, call: ProviderCall, effects: &mut Effects<Self>) {
        let ProviderCall { action, amount, idempotency_key } = call;
        let amount = amount.map(Amount::get);
        let keys = &self.record.keys;
        let first = keys.iter().find(|key| Some(&key.idempotency_key) == idempotency_key.as_ref());
        let reply = match first {
            Some(first) if first.action == action && first.amount == amount => {
                ProviderReply::Duplicate { count: first.count }
            }
            Some(_) => ProviderReply::Conflict,
            None if idempotency_key.is_some() && keys.len() >= KEYS_MAX => full("keys", KEYS_MAX),
            None => self.perform(&action, amount),
        };
        if let (ProviderReply::Applied { count }, Some(key)) = (&reply, &idempotency_key) {
            let position = self.record.keys.partition_point(|it| it.idempotency_key < *key);
            let remembered = RememberedKey {
                idempotency_key: key.clone(),
                action: action.clone(),
                amount,
                count: *count,
                expires_at_ms: now_ms + KEY_TTL_MS,
            };
            self.record.keys.insert(position, remembered);
        }
        let event = self.result(&reply, action, amount, idempotency_key, None);
        respond(reply, event, decided!("once_per_key"), effects);
    }

    fn create(&mut self, CreateDraft { action, amount }: CreateDraft, effects: &mut Effects<Self>) {
        let amount = amount.map(Amount::get);
        if self.record.drafts.len() >= DRAFTS_MAX {
            let reply = full("drafts", DRAFTS_MAX);
            let event = rejection(Verb::Create, &reply, Some(action), amount, None, None);
            return respond(reply, event, decided!("once_per_draft"), effects);
        }
        self.record.drafts.push(Draft {
            action: action.clone(),
            amount,
            count: None,
            processing: None,
        });
        let draft = self.record.drafts.len() as u64;
        let created = TraceKind::DraftCreated { draft, action, amount };
        effects.push(Effect::Reply(ProviderReply::Created { draft }));
        effects.push(Effect::Log(created, decided!("once_per_draft")));
    }

    fn confirm(&mut self, now_ms: u64, confirm: &ConfirmDraft, effects: &mut Effects<Self>) {
        let id = confirm.draft.get();
        let Some(Draft { action, amount, count, processing }) = self.record.draft(id).cloned()
        else {
            return reject_unknown(Verb::Confirm, id, effects);
        };
        let reply = match (count, confirm.settlement) {
            (Some(count), _) => ProviderReply::Duplicate { count },
            _ if processing.is_some() => ProviderReply::InProgress,
            (None, Some(settlement)) => {
                let pending =
                    PendingSettlement { settlement, settles_at_ms: now_ms + PROCESSING_MS };
                self.record.drafts[id as usize - 1].processing = Some(pending);
                let event = TraceKind::DraftProcessing { draft: id, settlement };
                return respond(ProviderReply::Processing, event, decided!("settlement"), effects);
            }
            (None, None) => self.perform(&action, amount),
        };
        if let ProviderReply::Applied { count } = reply {
            self.record.drafts[id as usize - 1].count = Some(count);
        }
        let event = self.result(&reply, action, amount, None, Some(id));
        respond(reply, event, decided!("once_per_draft"), effects);
    }

    fn retrieve(&self, draft: u64, effects: &mut Effects<Self>) {
        let Some(status) = self.record.draft(draft).map(Draft::status) else {
            return reject_unknown(Verb::Retrieve, draft, effects);
        };
        let event = TraceKind::DraftRetrieved { draft, status };
        respond(ProviderReply::Retrieved { status }, event, None, effects);
    }

    fn perform(&mut self, action: &Label, amount: Option<i64>) -> ProviderReply {
        let totals = &mut self.record.totals;
        let position = totals.partition_point(|total| total.action < *action);
        if totals.get(position).is_none_or(|total| total.action != *action) {
            if totals.len() >= ACTIONS_MAX {
                return full("actions", ACTIONS_MAX);
            }
            totals.insert(position, ActionTotal { action: action.clone(), count: 0, amount: 0 });
        }
        let total = &mut totals[position];
        total.count += 1;
        total.amount = (total.amount + amount.unwrap_or(0)).clamp(Value::MIN, Value::MAX);
        ProviderReply::Applied { count: total.count }
    }

    /// The event for the response to a call or, if there is a `draft`, to its confirmation.
    fn result(
        &self,
        reply: &ProviderReply,
        action: Label,
        amount: Option<i64>,
        idempotency_key: Option<Label>,
        draft: Option<u64>,
    ) -> TraceKind {
        match *reply {
            ProviderReply::Applied { count } => {
                let total = self.record.total(action.as_str()).map_or(0, |total| total.amount);
                TraceKind::EffectPerformed {
                    action,
                    amount,
                    idempotency_key,
                    draft,
                    count,
                    total,
                    is_settlement: false,
                }
            }
            ProviderReply::Duplicate { count } => {
                TraceKind::EffectReplayed { action, amount, idempotency_key, draft, count }
            }
            _ => {
                let operation = if draft.is_some() { Verb::Confirm } else { Verb::Call };
                rejection(operation, reply, Some(action), amount, idempotency_key, draft)
            }
        }
    }
}

fn respond(
    reply: ProviderReply,
    event: TraceKind,
    rule: Option<DecidedBy>,
    effects: &mut Effects<Provider>,
) {
    let rule = if matches!(reply, ProviderReply::Full { .. }) { decided!("limits") } else { rule };
    effects.extend([Effect::Reply(reply), Effect::Log(event, rule)]);
}

fn reject_unknown(operation: Verb, draft: u64, effects: &mut Effects<Provider>) {
    let reply = ProviderReply::Unknown;
    let event = rejection(operation, &reply, None, None, None, Some(draft));
    respond(reply, event, decided!("once_per_draft"), effects);
}

fn full(limit: &str, max: usize) -> ProviderReply {
    ProviderReply::Full { limit: limit.to_owned(), max: max as u64 }
}

fn rejection(
    operation: Verb,
    reply: &ProviderReply,
    action: Option<Label>,
    amount: Option<i64>,
    idempotency_key: Option<Label>,
    draft: Option<u64>,
) -> TraceKind {
    let outcome = <&str>::from(reply).into();
    TraceKind::EffectRefused { operation, outcome, action, amount, idempotency_key, draft }
}
