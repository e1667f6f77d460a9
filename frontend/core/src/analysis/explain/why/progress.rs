//! Explains the latest result of a run in which nothing was damaged, rejected or blocked.

use protocol::ids::{Label, NodeId};
use protocol::trace::JobTurn;
use protocol::trace::TraceKind::*;
use protocol::transaction::Decision;

use super::Answer;
use crate::analysis::narration::explain_late_write;
use crate::playback::history::{History, is_decision, is_yes_vote};
use crate::playback::{Code, is_storage_loss};
use crate::wording::{capitalize, decision_name, literal};

pub(super) fn explain(history: History<'_>) -> Option<Answer> {
    let at = |index| Some(of_event(history, index)?.citing([index]));
    // A release or an expiry only cleans up after the step's result.
    let is_result =
        |index: &usize| !matches!(history.kind(*index), LeaseReleased { .. } | LeaseExpired { .. });
    let results = history.latest_step().rev().filter(is_result);
    results.chain((history.start..history.end()).rev()).find_map(at)
}

fn of_event(history: History<'_>, index: usize) -> Option<Answer> {
    let (client, node, kind) = (history.client(index), history.node(index), history.kind(index));
    let lease = history.lease(index);
    let sentence = match kind {
        LeaseGranted { .. } => return grant(history, index),
        WriteApplied { .. } => return write(history, index),
        DecisionRecorded { .. }
        | HoldCommitted { .. }
        | HoldAborted { .. }
        | OutcomeTold { .. }
        | TransactionDone { .. } => {
            // The transaction may have begun in an earlier scenario.
            return outcome(History { start: 0, ..history }, index);
        }
        ReplyDropped { from } => {
            let request = &history.log.at(index).request;
            let applied = history.last(index, |it| it.request == *request && it.kind.is_update());
            let sentence = format!(
                "the response from {} was lost. To {node}, that looks the same as a request \
                 that never arrived.",
                history.name(from)
            );
            return Some(Answer::new(sentence).citing(applied));
        }
        RequestDropped { to } => format!(
            "the request to {} was lost. To {node}, that looks the same as a lost response.",
            history.name(to)
        ),
        RequestHeld { to, is_duplicate: false, .. } => format!(
            "the request to {} timed out. {} can't tell whether it has arrived, and it still can.",
            history.name(to),
            capitalize(&node)
        ),
        ReplyFailed { from, .. } => match Code::of(kind) {
            Code::Unreachable => format!(
                "a network partition separates {node} from {}, so the request failed.",
                history.name(from)
            ),
            Code::Down => format!("{} was down, so {node}'s request failed.", history.name(from)),
            Code::Crashed => {
                let crash = history.last(history.end(), |it| {
                    it.node == *from && matches!(it.kind, Crashed { .. })
                });
                let sentence = format!(
                    "{} crashed during the call, so {node} can't tell whether it took effect.",
                    history.name(from)
                );
                return Some(Answer::new(sentence).citing(crash));
            }
            _ => format!(
                "the call to {} failed, so {node} can't tell whether it took effect.",
                history.name(from)
            ),
        },
        ClientResumed { .. } => format!(
            "{node} continues where it stopped. Nothing tells it what changed during its \
             pause."
        ),
        JobMoved { turn: JobTurn::Stops, condition: Some(condition), .. } => format!(
            "{node} found that `{}`, so it skipped to the end of its job.",
            literal(condition)
        ),
        ClientPaused => {
            format!("{node} is paused, so it won't notice if a lock expires or a value changes.")
        }
        LeaseRenewed { .. } => {
            format!("{client} still held {lease}, so it could renew the same grant.")
        }
        LeaseExpired { .. } => {
            format!(
                "{lease} was not renewed within its TTL, so it expired. The holder is not told."
            )
        }
        LeaseReleased { .. } => {
            format!("{lease} was released, so the next client need not wait for its TTL.")
        }
        WaiterQueued { .. } => format!("{lease} is not free, so {client} waits in its queue."),
        Claimed { token, .. } if !history.snapshot.emphasis.names.hides_tokens => format!(
            "{client} claimed {node} with token {token}. A fence can reject a former holder \
             only after it has seen a newer token."
        ),
        WriteAdmitted { .. } => format!(
            "{node} has accepted {client}'s write, but has not stored it yet. Other requests \
             can run while it awaits its store."
        ),
        ValueRead { key, value, .. }
            if let Some(value) = history.log.names().value_read(key.as_str(), *value) =>
        {
            format!(
                "{client} read {} from {node}. That is a copy, which a later write won't update.",
                history.log.names().keyed_value(key.as_str(), value)
            )
        }
        OperationApplied { .. } => format!(
            "{node} applied {client}'s operation to its own latest state. It orders its own \
             operations, but knows nothing about other objects."
        ),
        RowSelected { .. } => {
            format!("{client} read {node}. That is a copy, which a later write won't update.")
        }
        RowModified { statement, .. } if statement.filters.is_empty() => format!(
            "{client}'s statement had no filter, so {node} applied it without comparing any column."
        ),
        RowModified { .. } => format!(
            "{client}'s filters were true. {} checked them and changed the row in one atomic step.",
            capitalize(&node)
        ),
        TransactionBegun { .. } => format!(
            "{client} began a transaction, which locks nothing yet. Other clients can still commit \
             between its statements."
        ),
        StatementExecuted { statement, .. } if statement.is_write => format!(
            "{client}'s statement locked each row that it found, and checked its `WHERE` again before \
             writing. Other clients see a write only once it is committed."
        ),
        StatementExecuted { .. } => format!(
            "{client} saw what was committed, and its own writes. Only a lock, such as that of `FOR \
             UPDATE`, keeps the result true until the transaction ends."
        ),
        StatementBlocked { .. } => format!(
            "Another transaction has a lock that {client}'s statement needs, and keeps it until it \
             commits or rolls back."
        ),
        StatementStalled { .. } => {
            "A statement is not atomic: it finds its rows, locks them one at a time, and then commits. \
             Other statements can run in between."
                .to_owned()
        }
        TransactionCommitted { .. } => {
            format!("All of {client}'s writes became visible at once, and its locks were released.")
        }
        TransactionRolledBack { .. } => {
            "No other client ever saw the transaction's writes. Its calls to other systems are not undone.".to_owned()
        }
        KeyRead { .. } => format!("{client} read {node}. That is a copy, which a later write won't update."),
        KeyChanged { .. } | KeyUnchanged { .. } => {
            format!("{node} ran {client}'s command in one atomic step, but not together with any other.")
        }
        KeyRemoved { .. } => format!("{node} drops a key without telling any client that relies on it."),
        DraftProcessing { .. } => {
            format!("{node} accepted {client}'s confirmation, but the payment can still fail.")
        }
        _ if kind.is_settlement() => {
            format!("{node} finished processing the draft. It notifies no client of the result.")
        }
        DraftRetrieved { .. } => {
            format!("{client} saw the draft's status at {node}, which can change right after.")
        }
        EffectPerformed { draft: Some(draft), .. } => format!(
            "{client} was the first to confirm draft {draft}, so it took effect. Confirming it \
             again would change nothing."
        ),
        EffectPerformed { idempotency_key: Some(key), .. } => format!(
            "{client} sent key `{key}`, which {node} had no record of, so this was a new call. \
             The key stops a duplicate for the next 24 hours."
        ),
        EffectPerformed { .. } => format!(
            "{client} sent no idempotency key, so this was a new call. {} is outside your \
             system, and knows nothing about your locks.",
            capitalize(&node)
        ),
        DraftCreated { .. } => {
            format!("{client} created a draft at {node}, which does nothing until it is confirmed.")
        }
        EffectsCounted { .. } => format!(
            "{client} saw only the calls that had reached {node}. Another can arrive right after."
        ),
        KeyForgotten { idempotency_key } => format!(
            "{node} keeps a key for 24 hours. From now on, a call with `{idempotency_key}` is a \
             new one."
        ),
        WorkDone { key, .. } => format!(
            "{node} runs the operations on `{key}` one at a time, so their duration limits \
             its throughput."
        ),
        ShardSealed { .. } => {
            format!("{node} is sealed, so that another shard can take over its keys.")
        }
        Locked { .. } => format!("{node} had no unexpired lock, so it granted one to {client}."),
        MajorityGained { n_locked, n_servers, .. } => format!(
            "{node} locked {n_locked} of {n_servers} servers, which is a majority. Each \
             server expires its lock by its own clock."
        ),
        MajorityMissed { n_locked, n_servers, .. } => format!(
            "{node} locked {n_locked} of {n_servers} servers. It needs a majority within the \
             TTL, so it doesn't hold the lock."
        ),
        ElectionStored { holder: Some(_), .. } => format!(
            "{node} stored {client}'s update to the Lease, because no other update came \
             first. It compares versions, and leaves expiry to the candidates."
        ),
        PreparingRecorded { .. } => format!(
            "{node} has started the vote. It can commit only if every participant votes yes."
        ),
        Crashed { .. } if is_storage_loss(kind) => {
            format!("{node} crashed and lost its storage, so it remembers no earlier request.")
        }
        Crashed { .. } => {
            format!("{node} crashed. It loses its memory, and keeps only what it has persisted.")
        }
        ClockSet { .. } if !history.snapshot.emphasis.hides_timers => {
            format!(
                "the clock of {node} was changed. Every node has its own clock, so no other \
             node's time moved."
            )
        }
        _ => return None,
    };
    Some(Answer::new(sentence))
}

fn grant(history: History<'_>, index: usize) -> Option<Answer> {
    let LeaseGranted { holder, .. } = history.kind(index) else { return None };
    let client = |name: &Label| history.name(&NodeId::Client(name.clone()));
    let before = history.previous(index, |it| {
        matches!(it, LeaseGranted { .. } | LeaseExpired { .. } | LeaseReleased { .. })
    });
    let reason = match before.map(|at| history.kind(at)) {
        Some(LeaseExpired { holder, .. }) => format!("{}'s grant had expired", client(holder)),
        Some(LeaseReleased { holder, .. }) => {
            format!("{}'s grant had been released", client(holder))
        }
        _ => "no other client had an unexpired grant on record".to_owned(),
    };
    let sentence = format!("{} got {}, because {reason}.", client(holder), history.lease(index));
    Some(Answer::new(sentence).citing(before))
}

fn write(history: History<'_>, index: usize) -> Option<Answer> {
    let WriteApplied { key, value, .. } = history.kind(index) else { return None };
    let (client, read) = (history.client(index), history.read_before(index));
    let previous =
        history.previous(index, |it| matches!(it, WriteApplied { key: own, .. } if own == key));
    let late = explain_late_write(history.log, index)
        .filter(|_| !history.snapshot.emphasis.names.hides_tokens);
    let reason = late.unwrap_or_else(|| match previous {
        _ if read > previous => "No other write came between its read and this one.".to_owned(),
        None => format!("It is this scenario's first write to `{key}`."),
        Some(at) if history.has_same_client(at, index) => {
            "It replaced that client's own value.".to_owned()
        }
        Some(_) => format!("{} had not read the value that it replaced.", capitalize(&client)),
    });
    let value = history.log.names().keyed_value(key.as_str(), *value);
    let sentence = format!("{} applied {client}'s write of {value}. {reason}", history.node(index));
    Some(Answer::new(sentence).citing(read.max(previous)))
}

/// How the transaction of the event at `index` got its outcome.
fn outcome(history: History<'_>, index: usize) -> Option<Answer> {
    let elsewhere = history
        .in_transaction(index, |it| {
            matches!(it, OutcomeLearned { .. } | DecidedAlone { .. } | HoldResolved { .. })
        })
        .pop();
    let at =
        elsewhere.or_else(|| history.in_transaction(index, is_decision).pop()).unwrap_or(index);
    let node = history.node(at);
    let is_crash = |it: &_| matches!(it, Crashed { .. });
    let crash = history.in_transaction(index, is_crash).pop();
    let no_vote = history.in_transaction(at, |it| matches!(it, PrepareRefused { .. })).pop();
    let sentence = match history.kind(at) {
        OutcomeLearned { decision, .. } => format!(
            "{node} learned {} from a majority of the acceptors, so no single node had to \
             stay up.",
            decision_name(*decision)
        ),
        DecidedAlone { decision, .. } => format!(
            "{node} timed out, and chose {} without the coordinator. That is safe only if no \
             other node chooses differently.",
            decision_name(*decision)
        ),
        HoldResolved { decision, .. } => format!(
            "an operator chose {} for {node}. That is safe only if no other node chooses \
             differently.",
            decision_name(*decision)
        ),
        HoldAborted { .. } => format!(
            "{node} was told to abort, although the coordinator had not logged that decision."
        ),
        DecisionRecorded { decision, .. } => {
            let reason = match (decision, no_vote) {
                (Decision::Commit, _) => "every participant voted yes".to_owned(),
                (_, Some(vote)) => format!("{} voted no", history.node(vote)),
                _ if crash.is_some_and(|crash| crash < at) => {
                    "it found no decision in its log after a crash".to_owned()
                }
                _ => "it did not get every vote in time".to_owned(),
            };
            let rest =
                match crash.filter(|crash| *crash > at && !is_storage_loss(history.kind(*crash))) {
                    Some(_) => "It had persisted the decision before it crashed.",
                    None => "That record decides the outcome for every participant.",
                };
            format!("{node} logged {}, because {reason}. {rest}", decision_name(*decision))
        }
        _ => return None,
    };
    let votes = history.in_transaction(at, is_yes_vote);
    Some(Answer::new(sentence).citing([at]).citing(votes).citing(no_vote).citing(crash))
}
