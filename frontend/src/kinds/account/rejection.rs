//! Why an account says no, and what it would have done without the rule.
//!
//! Only what the log carries is run again: the account is asked with a round of its own, so
//! nothing is claimed about the rule of rounds.

use protocol::ids::Name;
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::account::{Account, AccountInput, AccountRecord};
use protocol::transaction::message::{Answer, Message};

use crate::kinds::fact::{Fact, fact};
use crate::kinds::rerun::Rerun;
pub(crate) use crate::kinds::two_phase::meaning;
use crate::playback::{Object, Snapshot};
use crate::wording::{dollars, signed_dollars};

/// What came, and what the account knew.
pub(crate) fn facts(object: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    let older = |transaction: &Name| {
        let hold = object.record_of::<Account>().and_then(|record| record.holds.get(transaction));
        let seen = hold.map_or(0, |hold| hold.fence);
        (fact("message epoch", "stale"), fact("current epoch", seen))
    };
    Some(match event {
        TraceKind::PrepareRefused { transaction, reason, .. } if reason == "stale_coordinator" => {
            older(transaction)
        }
        TraceKind::DecisionRefused { transaction, answer: Answer::Stale, .. } => older(transaction),
        TraceKind::PrepareRefused { under: Some(grant), reason, .. } if reason == "fenced" => {
            let record = object.record_of::<Account>();
            let mark = record.and_then(|record| record.marks.get(&grant.lease).copied());
            (fact("token", grant.token), fact("high-water mark", mark.unwrap_or(0)))
        }
        TraceKind::PrepareRefused { transaction, delta, reason, available, .. } => {
            let known = match reason.as_str() {
                "insufficient_funds" => fact("available", dollars(*available)),
                other => fact("state", other.replace('_', " ")),
            };
            (fact("PREPARE", format!("{} for {transaction}", signed_dollars(*delta))), known)
        }
        TraceKind::DecisionRefused { transaction, decision, answer } => {
            (fact("decision", format!("{decision} {transaction}")), fact("state", answer.as_str()))
        }
        _ => return None,
    })
}

/// What would have happened with a rule off; nothing when the event does not carry enough to ask
/// again.
pub(crate) fn rerun(rerun: &Rerun<'_>, event: &TraceEvent, _: &Snapshot) -> Option<Vec<TraceKind>> {
    rerun.events::<Account>(input(event)?)
}

/// The prepare that was refused. Its round is not in the event: the first will do, except
/// for a refusal because of the round.
fn input(event: &TraceEvent) -> Option<AccountInput> {
    let TraceKind::PrepareRefused { transaction, leg, delta, reason, under, .. } = &event.kind
    else {
        return None;
    };
    if reason == "stale_coordinator" {
        return None;
    }
    let (leg, delta, under) = (*leg, *delta, under.clone());
    let prepare = Message::Prepare { leg, delta, fence: 1, attempt: 1, under, termination: None };
    Some(AccountInput::Received(transaction.clone(), prepare))
}

/// What the event would have led to.
pub(crate) fn consequence(object: &Object, event: &TraceKind) -> Option<String> {
    let TraceKind::Prepared { delta, .. } = event else { return None };
    overdraft(object.node.name(), *delta, object.record_of::<Account>()?)
}

/// What a Yes to this would lead to, if it is more than is available.
fn overdraft(name: &str, delta: i64, record: &AccountRecord) -> Option<String> {
    let (balance, available) = (record.balance?, record.available());
    let rest = available.checked_add(delta)?;
    (rest < 0).then(|| {
        format!(
            "Participant `{name}` would vote yes, although ${} of its ${balance} is already \
             reserved. If every prepared transaction commits, the account is overdrawn by \
             ${}.",
            balance - available,
            -rest
        )
    })
}
