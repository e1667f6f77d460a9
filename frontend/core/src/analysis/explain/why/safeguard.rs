//! Explains the latest step's last rejection or deduplicated retry.

use protocol::ids::NodeId;
use protocol::trace::TraceKind::{self, *};

use super::Answer;
use crate::analysis::narration::sentence_with_code;
use crate::playback::Code;
use crate::playback::cause::{Cause, rival};
use crate::playback::explanation::safeguard::newer_access;
use crate::playback::history::History;
use crate::playback::intervals::IntervalKind;
use crate::playback::verdict::fenced_by;
use crate::wording::{capitalize, dollars, literal};

pub(super) fn explain(history: History<'_>) -> Option<Answer> {
    let index = history.latest_step().rfind(|index| match history.kind(*index) {
        WriteRepeated { .. }
        | OperationRepeated { .. }
        | RequestRepeated { .. }
        | EffectReplayed { .. } => true,
        // A majority decides a Redlock, whatever one server says.
        LockRefused { .. } => !history
            .log
            .slice(*index..history.end())
            .any(|later| matches!(later.kind, MajorityGained { .. } | MajorityMissed { .. })),
        // The proposer just retries with a higher ballot.
        BallotRefused { .. } => false,
        kind => kind.rejection().is_some(),
    })?;
    // The transcript's sentence gives the state that the object checked.
    let answer = check(history, index).unwrap_or_else(|| {
        Answer::new(sentence_with_code(history.log.at(index), &history.snapshot.emphasis.names))
    });
    let evidence = history.log.evidence_of_result(index..index + 1, history.start);
    let answer = answer.citing([index]).citing(evidence).citing(history.read_before(index));
    Some(answer.after(&Cause::of_event(history.log, index, history.start), history))
}

/// The check that stopped the request.
fn check(history: History<'_>, index: usize) -> Option<Answer> {
    let (client, object, kind) = (history.client(index), history.node(index), history.kind(index));
    let lease = history.lease(index);
    let original = || rival(history.log, index).filter(|at| *at >= history.start);
    Some(match (kind, Code::of(kind)) {
        (WriteRepeated { write_id: id, .. } | OperationRepeated { op_id: id, .. }, _) => {
            Answer::new(format!(
                "{object} had stored idempotency key `{}` with the first write. It recognized the \
                 duplicate, and returned the original result without applying it again.",
                literal(id.as_str())
            ))
            .citing(original())
        }
        (WriteConflicted { write_id: id, .. } | OperationConflicted { op_id: id }, _) => {
            Answer::new(format!(
                "{object} had stored idempotency key `{}` with a different write. This request is \
                 no retry of that one, so it was rejected.",
                literal(id.as_str())
            ))
            .citing(original())
        }
        (EffectReplayed { draft: Some(draft), .. }, _) => Answer::new(format!(
            "draft {draft} had already been confirmed. A draft completes at most once, so {object} \
             only repeated its response."
        )),
        (EffectReplayed { idempotency_key: Some(id), .. }, _) => Answer::new(format!(
            "{object} still remembered idempotency key `{id}`, so it only repeated its response. \
             It keeps a key for 24 hours."
        ))
        .citing(original()),
        (RowRejected { filter: Some(filter), .. }, _) => Answer::new(format!(
            "{client}'s write was conditional on `{}`, which was false when {object} checked it.",
            literal(&filter.to_string())
        ))
        .citing(history.previous(index, TraceKind::is_update)),
        (WriteRefused { .. }, Code::Changed) => Answer::new(format!(
            "{client}'s write was conditional on a version that is not the current one, so \
             {object} rejected it."
        ))
        .citing(history.previous(index, TraceKind::is_update)),
        (WriteRefused { .. } | RowRejected { .. }, Code::Fenced)
        | (ClaimRefused { .. } | ReadRefused { .. }, _) => fenced(history, index)?,
        (LeaseRefused { holder, has_lapsed: false, .. }, _) => Answer::new(format!(
            "{} still held {lease}, so {client}'s request was rejected. A lease has one \
             holder until it is released or expires.",
            history.name(&NodeId::Client(holder.clone()))
        ))
        .citing(history.previous(index, |it| matches!(it, LeaseGranted { .. }))),
        (RenewalRefused { .. } | ReleaseRefused { .. }, _) => {
            let lock =
                history.lock_of(index).filter(|lock| lock.node == history.log.at(index).node)?;
            Answer::new(format!(
                "{client}'s grant of {lease} had already ended. Only the current holder can \
                 renew or release a lease."
            ))
            .citing([lock.start, lock.end.filter(|end| *end <= index)?])
        }
        (PrepareRefused { delta, available, .. }, Code::InsufficientFunds) => {
            let in_doubt = history.log.intervals().before(index).iter().filter(|it| {
                it.node == history.log.at(index).node
                    && it.is_open_at(index)
                    && matches!(it.kind, IntervalKind::Doubt(_))
            });
            let votes: Vec<_> = in_doubt.map(|it| it.start).collect();
            let more = match votes.is_empty() {
                true => "One no vote aborts the whole transaction.",
                false => "Money that is in doubt in another transaction can't be spent.",
            };
            Answer::new(format!(
                "{object} voted no, because the transfer needs {} and only {} was available. \
                 {more}",
                dollars(delta.abs()),
                dollars(*available)
            ))
            .citing(votes)
        }
        (PrepareRefused { .. }, Code::Fenced) => Answer::new(format!(
            "{object} voted no, after seeing a newer lease holder's token. One \
             no vote aborts the whole transaction."
        ))
        .citing([newer_access(history.log, index)?]),
        (PrepareRefused { .. }, Code::AlreadyAborted) => Answer::new(format!(
            "{object} had recorded the ABORT before this PREPARE arrived, and so voted no and \
             reserved nothing."
        )),
        _ => return None,
    })
}

fn fenced(history: History<'_>, index: usize) -> Option<Answer> {
    let (presented, mark) = fenced_by(history.log.at(index)).filter(|(own, mark)| own <= mark)?;
    let (client, object) = (history.client(index), history.node(index));
    Some(Answer::new(match presented < mark {
        true => format!(
            "{client} sent token {presented}, but {object} had already seen token {mark}. A \
             lower token comes from a former holder, so the request was rejected."
        ),
        false => format!(
            "{client} sent token {presented}, which had been used before. {} accepts only a \
             higher token, even from the same holder.",
            capitalize(&object)
        ),
    }))
}
