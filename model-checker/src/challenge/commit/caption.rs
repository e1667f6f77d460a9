//! Describes what happened in a move of a two-phase commit challenge.

use protocol::trace::TraceKind;
use protocol::transaction::Decision;
use protocol::transaction::message::{Answer, Message, NoVoteReason, Vote};

use super::moves::Route;
use super::system::{Event, Transition};
use super::{CommitGame, NAMES, State, TRANSACTIONS};
use crate::challenge::game::{Game as _, dollars};

pub(super) fn caption(game: &CommitGame, transition: &Transition<'_>) -> String {
    let sentence = |event| sentence(game, &transition.after, event);
    let mut sentences: Vec<String> = transition.events.iter().filter_map(sentence).collect();
    if matches!(transition.events.first(), Some(Event::Requested(_))) && sentences.len() == 1 {
        sentences.push("The coordinator doesn't start a new vote.".to_owned());
    }
    sentences.join(" ")
}

/// `COMMIT` or `ABORT`.
pub(super) fn message_name(decision: Decision) -> String {
    decision.as_str().to_ascii_uppercase()
}

fn sentence(game: &CommitGame, after: &State, event: &Event) -> Option<String> {
    Some(match event {
        Event::Requested(_) => "The app sends the same request again.".to_owned(),
        Event::Sent(route, message) if game.controlled_accounts().contains(&route.account) => {
            return response(game, after, *route, message);
        }
        Event::Released { route, has_failed: true, .. } if route.kind.is_from_coordinator() => {
            format!("The call to {} fails, which counts as a no vote.", NAMES[route.account])
        }
        Event::Released { has_failed: true, .. } => "The coordinator is down.".to_owned(),
        Event::Logged(txn, kind) => return coordinator_event(game, after, *txn, kind),
        Event::Alarm if game.budget.vote_timeouts > 0 => "The vote times out.".to_owned(),
        Event::Crashed => "The coordinator crashes. Only its storage survives.".to_owned(),
        Event::Restarted => "The coordinator restarts and recovers from its log.".to_owned(),
        Event::Inquired(account) => {
            format!("{} asks the coordinator for the decision.", NAMES[*account])
        }
        Event::DecidedAlone { account, decision, .. } => {
            let name = NAMES[*account];
            let cause = if game.rechecks_on_commit { "recheck fails" } else { "timer fires" };
            format!("{name}'s {cause}, and {name} {decision}s without the coordinator.")
        }
        Event::Sent(..) | Event::Released { .. } | Event::Alarm => return None,
    })
}

/// Describes a participant's response to a message.
fn response(game: &CommitGame, after: &State, route: Route, message: &Message) -> Option<String> {
    let (name, balance) = (NAMES[route.account], dollars(after.balance(route.account)));
    Some(match message {
        Message::Vote { vote: Vote::Yes, attempt: 2.., .. } if game.has_epochs() => {
            format!("{name} votes yes, with stored epoch {}.", after.stored_epoch(route.account)?)
        }
        Message::Vote { vote: Vote::Yes, .. } => format!("{name} votes yes."),
        Message::Vote { vote: Vote::No(reason), .. } => {
            let reason = match reason {
                NoVoteReason::AlreadyCommitted => "already committed".to_owned(),
                NoVoteReason::AlreadyAborted => "already aborted".to_owned(),
                NoVoteReason::StaleCoordinator => "the PREPARE is stale".to_owned(),
                other => other.as_str().replace('_', " "),
            };
            format!("{name} votes no: {reason}.")
        }
        Message::Ack { decision, answer, .. } => match (answer, decision) {
            (Answer::Applied, Decision::Commit) => {
                format!("{name} commits, and now has {balance}.")
            }
            (Answer::Applied, Decision::Abort) => {
                format!("{name} aborts, and still has {balance}.")
            }
            (Answer::Already, Decision::Commit) => format!("{name} has already committed."),
            (Answer::Already, Decision::Abort) => format!("{name} has already aborted."),
            (Answer::Committed, _) => format!("{name} has committed, and can't abort."),
            (Answer::Aborted, _) => format!("{name} has aborted, and can't commit."),
            (Answer::Stale, _) => {
                format!("{name} rejects {} from an older epoch.", message_name(*decision))
            }
            (Answer::Unknown, Decision::Abort) if game.rules.abort_tombstone => {
                format!("{name} hasn't seen this transaction, and stores it as aborted.")
            }
            (Answer::Unknown, _) => {
                format!("{name} hasn't seen this transaction, and just acknowledges.")
            }
        },
        _ => return None,
    })
}

fn coordinator_event(
    game: &CommitGame,
    after: &State,
    txn: usize,
    kind: &TraceKind,
) -> Option<String> {
    let event = match kind {
        TraceKind::PreparingRecorded { .. } => "starts a new vote".to_owned(),
        TraceKind::VoteReceived { n_votes, n_legs, .. }
            if game.delays_votes && n_votes < n_legs =>
        {
            format!("has {n_votes} of {n_legs} votes")
        }
        TraceKind::VoteIgnored { .. } => "is no longer waiting for this vote".to_owned(),
        TraceKind::DecisionRecorded { decision, .. } => format!("logs {}", message_name(*decision)),
        TraceKind::InquiryAnswered { decision: None, .. } => "hasn't decided yet".to_owned(),
        TraceKind::TransactionDone { decision } => match after.old_ack(txn) {
            Some(account) => format!(
                "counts {}'s old ACK of {}, and finishes",
                NAMES[account],
                message_name(decision.opposite())
            ),
            None => "has both ACKs, and finishes".to_owned(),
        },
        _ => return None,
    };
    Some(match game.has_one_transaction() {
        true => format!("The coordinator {event}."),
        false => format!("Coordinator {} {event}.", TRANSACTIONS[txn]),
    })
}
