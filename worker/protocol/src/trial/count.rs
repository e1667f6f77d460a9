//! Judges the `count` task: each round must increment the counter exactly once.

use super::calls::{Call, CallResult, Trial};
use super::{Fact, Verdict, fact};
use crate::ids::{FencingToken, NodeId};
use crate::trace::{Code, TraceEvent, TraceKind, Verb};

/// The resource and key that hold the counter.
const LEDGER: &str = "ledger";
const COUNTER: &str = "counter";

/// The outcomes which prove that this attempt at a write was not stored.
const REJECTIONS: [Code; 6] =
    [Code::Fenced, Code::NotClaimed, Code::Changed, Code::Gap, Code::Conflict, Code::StorageLost];

/// An applied write to the counter.
struct AppliedWrite<'a> {
    event: &'a TraceEvent,
    /// The client under test that sent the write; `None` for any other client.
    client: Option<&'a NodeId>,
    token: FencingToken,
    value: i64,
    has_id: bool,
}

pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    let applied_writes = applied_writes(trial);
    let n_others = applied_writes.iter().filter(|applied| applied.client.is_none()).count() as u64;
    let expected = trial.n_times * trial.n_clients() + n_others;
    let counter = applied_writes.last().map_or(0, |last| last.value);
    let mismatch = format!("The counter is {counter} but should be {expected}.");
    if let Some(verdict) = find_lost_update(trial, &applied_writes, &mismatch) {
        return Some(verdict);
    }
    match counter.cmp(&(expected as i64)) {
        core::cmp::Ordering::Equal => None,
        core::cmp::Ordering::Greater => Some(counted_twice(trial, &applied_writes, &mismatch)),
        // A low count is a failure only if every client reported success.
        core::cmp::Ordering::Less => {
            trial.all_exited_successfully().then(|| counted_without_effect(trial, &mismatch))
        }
    }
}

fn applied_writes<'a>(trial: &Trial<'a>) -> Vec<AppliedWrite<'a>> {
    let applied_writes = trial.events.iter().filter_map(|event| match &event.kind {
        TraceKind::WriteApplied { token, key, value, write_id, .. }
            if event.node.name() == LEDGER && key.as_str() == COUNTER =>
        {
            let (client, has_id) = (trial.client_of(event), write_id.is_some());
            Some(AppliedWrite { event, client, token: *token, value: *value, has_id })
        }
        _ => None,
    });
    applied_writes.collect()
}

/// Finds a lost update: a write based on a read that another write had since made stale.
fn find_lost_update(
    trial: &Trial<'_>,
    applied_writes: &[AppliedWrite<'_>],
    mismatch: &str,
) -> Option<Verdict> {
    applied_writes.windows(2).find_map(|pair| {
        let [before, after] = pair else { return None };
        let writer = after.client?;
        if before.client == Some(writer) && before.token == after.token {
            return None;
        }
        let read = trial.events.iter().rev().find(|event| {
            event.seq < after.event.seq
                && matches!(&event.kind, TraceKind::ValueRead { key, .. } if key.as_str() == COUNTER)
                && trial.client_of(event) == Some(writer)
        })?;
        if read.seq > before.event.seq {
            return None;
        }
        let claim = trial.events.iter().find(|event| {
            matches!(&event.kind, TraceKind::Claimed { token, .. } if *token == after.token)
        });
        let who = trial.subject(writer);
        let other = before.client.map_or_else(|| "Another client".to_owned(), |client| trial.subject(client));
        let proof = vec![
            fact(read.seq, format!("{who} read the counter.")),
            fact(before.event.seq, format!("{other} wrote {}.", before.value)),
            fact(after.event.seq, format!("{who} overwrote that value with {}.", after.value)),
        ];
        let advice = if claim.is_some_and(|claim| claim.seq > read.seq) {
            "The previous holder can still write until you claim the resource. Claim first, then \
             read, then write."
        } else if claim.is_none() {
            "An earlier holder is not fenced off until you claim the resource. Use this order: \
             acquire, claim, read, write, release."
        } else {
            "Read with your own fencing token, and send the returned `version` as `if_version`. \
             The write is then rejected if the value has changed."
        };
        Some(Verdict::failed(format!("{mismatch} Another client's update was lost."), proof, advice))
    })
}

/// Explains a counter that is too high: a round was applied and then repeated.
fn counted_twice(
    trial: &Trial<'_>,
    applied_writes: &[AppliedWrite<'_>],
    mismatch: &str,
) -> Verdict {
    let sentence = format!("{mismatch} A round was applied twice.");
    for applied in applied_writes {
        let (Some(writer), Some(call)) = (applied.client, trial.call_of(applied.event)) else {
            continue;
        };
        if call.result == CallResult::Response(&Code::Applied)
            || call.result == CallResult::Response(&Code::Duplicate)
        {
            continue;
        }
        let who = trial.subject(writer);
        let stored = fact(
            applied.event.seq,
            format!("{who} wrote {}. It was applied, but the response was lost.", applied.value),
        );
        let later_calls: Vec<_> = trial.calls_after(writer, call.seq).collect();
        let Some(next) = later_calls.first() else { continue };
        let repeated_round = |after: u64| {
            let write =
                later_calls.iter().find(|call| call.seq > after && call.operation == Verb::Write);
            write.map(|call| fact(call.seq, format!("{who} repeated the round.")))
        };
        if next.operation != Verb::Write {
            let moved_on = fact(next.seq, format!("{who} moved on without retrying the write."));
            let proof = [stored, moved_on].into_iter().chain(repeated_round(next.seq)).collect();
            let advice = "A write can succeed even if no response arrives. Give each write an \
                          idempotency key (`write_id`) and retry until you get a response. \
                          `duplicate` means that the write was already applied.";
            return Verdict::failed(sentence, proof, advice);
        }
        if let CallResult::Response(outcome) = next.result
            && outcome != Code::Applied
        {
            let retried = format!("{who} retried the write and received `{outcome}`.");
            let retried = fact(next.result_seq, retried);
            let proof =
                [stored, retried].into_iter().chain(repeated_round(next.result_seq)).collect();
            return Verdict::failed(sentence, proof, retry_advice(outcome, applied.has_id, next));
        }
    }
    let advice = "Give each write a unique idempotency key (`write_id`), and send the `version` \
                  that you read as `if_version`.";
    Verdict::failed(sentence, Vec::<Fact>::new(), advice)
}

/// The advice for a client that retried an applied write, got `outcome`, and repeated the round.
fn retry_advice(outcome: &Code, has_id: bool, retry: &Call<'_>) -> String {
    if outcome == Code::Duplicate {
        return "`duplicate` means that the write was already applied. Count the round as done."
            .to_owned();
    }
    if has_id {
        return format!(
            "Retry with the same `write_id`. The response at event {} would then have been \
             `duplicate`.",
            retry.result_seq
        );
    }
    format!(
        "`{outcome}` applied only to the retry. Give each write an idempotency key (`write_id`). \
         The response at event {} would then have been `duplicate`.",
        retry.result_seq
    )
}

/// Explains a counter that is too low: a round was counted as done but never applied.
fn counted_without_effect(trial: &Trial<'_>, mismatch: &str) -> Verdict {
    let sentence = format!("{mismatch} A round was counted as done but never applied.");
    let writes = || trial.calls.iter().filter(|call| call.operation == Verb::Write);
    let next_write = |call: &Call<'_>| {
        trial
            .calls_after(call.client, call.seq)
            .find(|next| next.operation == Verb::Write)
            .map(|next| next.seq)
    };
    let rejected = writes().find_map(|call| match call.result {
        CallResult::Response(outcome) if REJECTIONS.contains(outcome) => Some((call, outcome)),
        _ => None,
    });
    if let Some((call, outcome)) = rejected {
        let who = trial.subject(call.client);
        let mut proof = vec![fact(call.seq, format!("{who} sent a write."))];
        proof.push(fact(
            call.result_seq,
            format!("{who} received `{outcome}`: the write was rejected."),
        ));
        let next = trial.calls_after(call.client, call.result_seq).next();
        proof
            .extend(next.map(|next| fact(next.seq, format!("{who} continued to the next round."))));
        let advice = match outcome {
            Code::NotClaimed => "Claim the resource with your token first, then read, then write.",
            Code::Changed => {
                "Don't count this round. Read the counter again and recompute the value."
            }
            Code::Conflict => "A `write_id` identifies one write. Use a new one for each round.",
            _ => {
                "Don't count this round. Start it again with a new `request_id` and the same \
                 `write_id`."
            }
        };
        return Verdict::failed(sentence, proof, advice);
    }
    let unanswered = writes().find(|call| {
        let next_call = trial.calls_after(call.client, call.seq).next();
        call.result == CallResult::NoResponse
            && next_call.is_none_or(|next| next.operation != Verb::Write)
    });
    let proof = unanswered.map_or_else(Vec::new, |call| {
        let who = trial.subject(call.client);
        let sent = fact(call.seq, format!("{who} sent a write that never arrived."));
        let next = next_write(call).map(|seq| {
            fact(seq, format!("{who} sent the next round's write instead of retrying."))
        });
        [sent].into_iter().chain(next).collect()
    });
    let advice = "Without a response, the outcome is unknown. Retry the write with the same \
                  `write_id` until you get one.";
    Verdict::failed(sentence, proof, advice)
}
