//! Explains rejections by a provider.

use protocol::provider::{Provider, effect_text};
use protocol::trace::{Code, TraceEvent, TraceKind};

use crate::kinds::fact::{Fact, fact};
use crate::kinds::rerun::Rerun;
use crate::kinds::rule_info::RuleInfo;
use crate::playback::{Names, Object};

/// The rejected input and the state that it conflicted with.
pub(crate) fn facts(object: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    let TraceKind::EffectRefused { outcome, action, amount, idempotency_key, draft, .. } = event
    else {
        return None;
    };
    let record = object.record_of::<Provider>();
    let Some(action) = action else {
        return Some((
            fact("draft", (*draft)?),
            fact("drafts", record.map_or(0, |it| it.drafts.len())),
        ));
    };
    let stored = match outcome {
        Code::Conflict => {
            let mut keys = record?.keys.iter();
            let first = keys.find(|it| Some(&it.idempotency_key) == idempotency_key.as_ref())?;
            fact("first call with this key", effect_text(&first.action, first.amount))
        }
        Code::InProgress => fact("status", "processing"),
        _ => fact("limit", "reached"),
    };
    Some((fact("request", effect_text(action, *amount)), stored))
}

/// Always `None`: a provider has no rule to turn off.
pub(crate) fn rerun(_: &Rerun<'_>, _: &TraceEvent) -> Option<Vec<TraceKind>> {
    None
}

/// Always `None`: nothing is rerun.
pub(crate) fn consequence(_: &Object, _: &TraceKind, _: &Names) -> Option<String> {
    None
}

/// Describes a part of a provider's contract.
pub(crate) fn rule_info(rule: &str, _: &str) -> Option<RuleInfo> {
    let (name, sentence) = match rule {
        "once_per_key" | "keys_expire" => (
            "idempotency keys",
            "For 24 hours, a key stands for the call that first used it. A retry must repeat that \
             call unchanged.",
        ),
        "once_per_draft" | "settlement" => {
            ("drafts", "Confirming takes the ID of an existing draft, and has at most one effect.")
        }
        "limits" => ("limits", "A provider in a lab stores few keys, drafts and actions."),
        _ => return None,
    };
    Some(RuleInfo { name, sentence, paper: "Not in the papers", case: "–" })
}
