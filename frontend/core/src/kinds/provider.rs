//! UI text and menu actions for a provider.
//!
//! A provider does what it is asked, so each sentence makes the caller responsible for an effect.

use protocol::provider::{ActionTotal, CHARGE, Provider, effect_text};
use protocol::trace::{Code, TraceKind};

use super::menu_action::{MenuAction, button};
use super::scenario::Scenario;
use super::times;
use crate::playback::{Names, Object, Snapshot};
use crate::wording::{capitalize, count, dollars, key_or_draft, possessive, sender_name};

pub(super) mod diagram;
pub(super) mod rejection;

/// Describes an event in a sentence.
pub(super) fn sentence(
    provider: &str,
    sender: Option<&str>,
    event: &TraceKind,
    _: &Names,
) -> Option<String> {
    use TraceKind::*;
    let (client, whose) = (sender_name(sender), possessive(sender));
    Some(match event {
        EffectPerformed { action, amount, idempotency_key, draft, count, total, is_settlement } => {
            let call = match amount {
                Some(amount) if action.as_str() == CHARGE => {
                    format!("charges {}", dollars(*amount))
                }
                _ => format!("calls `{}`", effect_text(action, *amount)),
            };
            let guard = key_or_draft(idempotency_key.as_ref(), *draft);
            let guard = guard.map(|it| format!(" with {it}")).unwrap_or_default();
            let total = ActionTotal { action: action.clone(), count: *count, amount: *total };
            if *is_settlement {
                let (draft, total) = ((*draft)?, total_clause(&total));
                return Some(format!("Draft {draft} succeeds at {provider}. So far, {total}."));
            }
            format!("{client} {call} at {provider}{guard}. So far, {}.", total_clause(&total))
        }
        EffectReplayed { idempotency_key, draft, .. } => format!(
            "{} recognizes {}, and repeats only its first response.",
            capitalize(provider),
            key_or_draft(idempotency_key.as_ref(), *draft)?
        ),
        EffectRefused { outcome, idempotency_key, draft, .. } => {
            let reason = match (outcome, key_or_draft(idempotency_key.as_ref(), *draft)) {
                (Code::Conflict, Some(key)) => format!("has {key} for a different call"),
                (Code::InProgress, Some(draft)) => format!("is still processing {draft}"),
                (Code::Unknown, Some(draft)) => format!("has no {draft}"),
                _ => "has reached its limit of keys, drafts or actions".to_owned(),
            };
            format!("{whose} request is rejected: {provider} {reason}.")
        }
        DraftCreated { draft, action, amount } => format!(
            "{client} creates draft {draft} at {provider}: `{}`, once it is confirmed.",
            effect_text(action, *amount)
        ),
        DraftProcessing { draft, .. } => {
            format!("{client} confirms draft {draft} at {provider}, which starts processing it.")
        }
        DraftFailed { draft } => {
            format!("Draft {draft} fails at {provider}, and requires confirmation again.")
        }
        DraftRetrieved { draft, status } => format!(
            "{client} looks up draft {draft} at {provider}: its status is `{}`.",
            status.as_str()
        ),
        EffectsCounted { action, count } => {
            format!(
                "{client} looks up `{action}` at {provider}: it has happened {}.",
                times(*count)
            )
        }
        KeyForgotten { idempotency_key } => format!(
            "{} forgets key `{idempotency_key}`, 24 h after its first use.",
            capitalize(provider)
        ),
        _ => return None,
    })
}

fn total_clause(ActionTotal { action, count: n, amount }: &ActionTotal) -> String {
    match (action.as_str(), *amount, *n) {
        (CHARGE, 1.., 1) => format!("{} has been charged", dollars(*amount)),
        (CHARGE, 1.., n) => {
            format!("{} has been charged, in {}", dollars(*amount), count(n as usize, "charge"))
        }
        _ => format!("`{action}` has happened {}", times(*n)),
    }
}

/// Describes the object's state for screen readers.
pub(super) fn describe_state(object: &Object, _: &Snapshot) -> String {
    format!("external, {}", diagram::contents(object.record_of::<Provider>()).text())
}

/// The requests that `client` can send from the action menu.
pub(super) fn menu_actions(client: &str, provider: &str, _: &Scenario) -> Vec<MenuAction> {
    vec![
        button("Charge $49", format!("{client} charge {provider} amount=49")),
        button(
            "Charge $49 with a key",
            format!("{client} charge {provider} amount=49 id=invoice-7"),
        ),
        button("Send an email", format!("{client} call {provider} send-email")),
    ]
}
