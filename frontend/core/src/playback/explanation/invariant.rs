//! Words the violation of a protocol's invariant: what it did, and how an object let it happen.

use protocol::trace::TraceKind::*;
use protocol::trace::Verb;
use protocol::transaction::Decision;

use super::safeguard::{self, lost_recovery, newer_access};
use super::{Answer, write};
use crate::playback::cause::rival;
use crate::playback::history::{History, is_decision, is_yes_vote};
use crate::playback::transfer::{Progress, coordinator};
use crate::playback::verdict::{Damage, Finding, transaction_of};
use crate::playback::{Names, Playback, is_storage_loss};
use crate::wording::{capitalize, decision_name, dollars};

/// The caption's last sentences.
pub(super) fn result(log: &Playback, names: &Names, finding: &Finding) -> String {
    let (violation, name) = (&finding.sentence, capitalize(finding.node.name()));
    let twice = |delta: i64| if delta > 0 { "paid twice" } else { "charged twice" };
    match (&finding.damage, safeguard::clause(log, names, finding)) {
        (Damage::RepeatedOperation, Some(cause)) => {
            format!("{cause}, so it applies the operation twice.")
        }
        (Damage::StaleTransfer, Some(cause)) => {
            format!("{cause}, and so accepts a stale transfer.")
        }
        (Damage::RepeatedLeg(delta), Some(cause)) => {
            format!("{cause}, and so accepts a stale transfer, and is {}.", twice(*delta))
        }
        (Damage::RepeatedLeg(delta), None) => format!("{violation} {name} is {}.", twice(*delta)),
        (Damage::NoRecovery, _) if let Some(sentence) = no_recovery(log, names, finding) => {
            sentence
        }
        (Damage::OverdrawnBy(amount), Some(cause)) => {
            format!("{name} is overdrawn by {}. {cause}.", dollars(*amount))
        }
        (Damage::TwoLeaders, _) => format!("{violation} There are now two leaders."),
        (_, Some(cause)) => format!("{violation} {cause}."),
        (_, None) => violation.clone(),
    }
}

fn no_recovery(log: &Playback, names: &Names, finding: &Finding) -> Option<String> {
    let event = log.at(finding.index);
    let progress = Progress::of(&log.snapshot_at(finding.index), transaction_of(event)?.clone());
    let stuck = progress.in_doubt.iter().map(|account| names.phrase(account));
    Some(format!(
        "{} {}, leaving {} in doubt with no automatic recovery.",
        capitalize(&names.phrase(&event.node)),
        lost_recovery(&event.kind),
        stuck.reduce(|list, name| format!("{list} and {name}"))?
    ))
}

/// How the object let it happen. `None` if the log shows no more than the checker has said.
pub(super) fn mechanism(history: History<'_>, finding: &Finding) -> Option<Answer> {
    let (index, object) = (finding.violated_at, history.name(&finding.node));
    Some(match &finding.damage {
        Damage::TokenReused(token) => {
            let first = history.previous(
                index,
                |it| matches!(it, LeaseGranted { token: own, .. } if own == token),
            );
            let reset = history.previous(index, |it| {
                is_storage_loss(it) || matches!(it, LeaseReleased { .. } | LeaseExpired { .. })
            });
            Answer::new(format!(
                "{object} did not keep its token counter, so it issued token {token} again. A \
                 fence can't tell two holders with the same token apart."
            ))
            .citing(first.into_iter().chain(reset))
        }
        Damage::TwoHolders | Damage::TwoLeaders => {
            Answer::new(format!("{} Nothing told the first holder.", finding.sentence))
                .citing(history.last(index, |event| event.kind.tag() == history.kind(index).tag()))
        }
        Damage::StaleTransfer | Damage::RepeatedLeg(_) => Answer::new(format!(
            "{object} voted yes on a former lease holder's transfer, even after seeing a \
             newer token. Two-phase commit makes a transfer atomic, but doesn't check who may \
             start it."
        ))
        .citing(newer_access(history.log, index)),
        Damage::RepeatedOperation => {
            let updates = (rival(history.log, index)?, index);
            Answer::new(write::repeat(history.log, &history.snapshot.emphasis.names, updates))
        }
        Damage::TwoWriters => {
            let OperationApplied { key, .. } = history.kind(index) else { return None };
            let other = history.last(index, |event| {
                event.node != finding.node
                    && matches!(&event.kind, OperationApplied { key: own, .. } if own == key)
            })?;
            Answer::new(format!(
                "{} and {object} both accepted writes to `{key}`. Each orders only its own \
                 requests, so neither sees the other's write.",
                history.node(other)
            ))
            .citing([other])
        }
        Damage::NoRecovery => {
            let fault = lost_recovery(history.kind(index));
            Answer::new(format!(
                "{object} {fault}, so it won't finish the transaction by itself. A \
                 participant that voted yes can't decide alone, and stays in doubt."
            ))
            .citing(history.in_transaction(index, is_yes_vote))
        }
        Damage::StuckLeg(_) if is_yes_vote(history.kind(index)) => Answer::new(format!(
            "PREPARE reached {object} after the transaction had ended. That participant had no record of \
             the decision, so it voted yes, and the coordinator has nothing more to send."
        )),
        Damage::OverdrawnBy(amount) => {
            let vote_for = |commit| {
                let mut votes = history.in_transaction(commit, is_yes_vote).into_iter();
                votes.rfind(|vote| history.log.at(*vote).node == finding.node)
            };
            let vote = vote_for(index)?;
            let other =
                history.previous(index, |it| matches!(it, HoldCommitted { delta: ..0, .. }));
            let other = other.filter(|other| *other > vote)?;
            Answer::new(format!(
                "{object} voted yes on two debits, and checked each without counting the \
                 other. Both committed, which overdrew the account by {}.",
                dollars(*amount)
            ))
            .citing([vote, other])
            .citing(vote_for(other))
        }
        Damage::DecidedAlone(_)
        | Damage::Disagreement
        | Damage::ReversedTo(_)
        | Damage::UnmatchedLeg(_)
        | Damage::TotalChanged
        | Damage::TwoOutcomes => split_decision(history, index)?,
        Damage::BrokenRule(_)
        | Damage::Write(_)
        | Damage::OutOfOrder
        | Damage::Reordered
        | Damage::InvalidCommit
        | Damage::StuckLeg(_)
        | Damage::LeftReservation
        | Damage::DelaySkipped
        | Damage::GrantedTwice
        | Damage::LateGrant
        | Damage::QueueSkipped
        | Damage::WaiterGone
        | Damage::StaleRead
        | Damage::RetryRejected
        | Damage::ValueLost
        | Damage::OutOfSequence
        | Damage::WrongResult => return None,
    })
}

/// Why a transaction has both outcomes.
fn split_decision(history: History<'_>, index: usize) -> Option<Answer> {
    let coordinator = history.name(&coordinator(transaction_of(history.log.at(index))?));
    let alone =
        history.in_transaction(index, |it| matches!(it, HoldResolved { .. } | DecidedAlone { .. }));
    if !alone.is_empty() {
        return Some(Answer::new(format!(
            "Without the decision of {coordinator}, that was a guess, and another node reached the \
             opposite outcome."
        )));
    }
    let logged = |wanted: Decision| {
        history
            .in_transaction(
                index,
                |it| matches!(it, DecisionRecorded { decision, .. } if *decision == wanted),
            )
            .pop()
    };
    let last = history.in_transaction(index, is_decision).pop()?;
    let DecisionRecorded { decision, .. } = *history.kind(last) else { return None };
    let opposite = if decision == Decision::Commit { Decision::Abort } else { Decision::Commit };
    let (new, old) = (decision_name(decision), decision_name(opposite));
    let loss = history.in_transaction(index, is_storage_loss).pop();
    let retry = history.previous(last, |it| matches!(it, PreparingRecorded { .. }));
    let (cause, shown_by) = match logged(opposite) {
        Some(first) if loss > Some(first) => {
            (format!("logged {old}, lost its log, and then logged {new}"), loss)
        }
        Some(first) if retry > Some(first) => (
            format!("had logged {old}, but a retry ran the vote again, and it logged {new}"),
            retry,
        ),
        Some(_) => (format!("logged {old}, and later overwrote it with {new}"), None),
        None if loss > Some(last) => (format!("logged {new}, and then lost its log"), loss),
        None => {
            let is_opposite = |it: &_| matches!(it, MessageSent { operation, .. } if operation == Verb::from(opposite));
            let sent = history.previous(last, is_opposite)?;
            (format!("sent {old} without logging it, and then logged {new}"), Some(sent))
        }
    };
    let sentence =
        format!("{coordinator} {cause}. A participant can't undo an outcome that it has applied.");
    Some(Answer::new(sentence).citing(shown_by))
}
