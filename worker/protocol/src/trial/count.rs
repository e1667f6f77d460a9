//! Each round counts once.

use super::calls::{Call, Heard, Trial};
use super::{Fact, Verdict, fact};
use crate::ids::{FencingToken, NodeId};
use crate::trace::{TraceEvent, TraceKind};

/// Where the counter is.
const LEDGER: &str = "ledger";
const COUNTER: &str = "counter";

/// Answers to a write after which it is certain that this copy of it was not stored.
const REFUSED: [&str; 6] = ["fenced", "not_claimed", "changed", "gap", "conflict", "storage_lost"];

/// A value that was stored.
struct Landed<'a> {
    event: &'a TraceEvent,
    /// The program on trial, or nothing for others.
    by: Option<&'a NodeId>,
    token: FencingToken,
    value: i64,
    has_id: bool,
}

pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    let landed = landed(trial);
    let n_others = landed.iter().filter(|one| one.by.is_none()).count() as u64;
    let wanted = trial.n_times * trial.n_programs() + n_others;
    let counter = landed.last().map_or(0, |last| last.value);
    let counts = format!("The counter is {counter} but should be {wanted}.");
    if let Some(verdict) = written_over(trial, &landed, &counts) {
        return Some(verdict);
    }
    match counter.cmp(&(wanted as i64)) {
        core::cmp::Ordering::Equal => None,
        core::cmp::Ordering::Greater => Some(counted_twice(trial, &landed, &counts)),
        // Who says that it has not done all of it has promised nothing.
        core::cmp::Ordering::Less => {
            trial.all_say_done().then(|| counted_without_effect(trial, &counts))
        }
    }
}

fn landed<'a>(trial: &Trial<'a>) -> Vec<Landed<'a>> {
    let landed = trial.events.iter().filter_map(|event| match &event.kind {
        TraceKind::WriteApplied { token, key, value, write_id, .. }
            if event.node.name() == LEDGER && key.as_str() == COUNTER =>
        {
            let (by, has_id) = (trial.program_of(event), write_id.is_some());
            Some(Landed { event, by, token: *token, value: *value, has_id })
        }
        _ => None,
    });
    landed.collect()
}

/// A value that was worked out from one that somebody else had replaced since.
fn written_over(trial: &Trial<'_>, landed: &[Landed<'_>], counts: &str) -> Option<Verdict> {
    landed.windows(2).find_map(|pair| {
        let [before, after] = pair else { return None };
        let me = after.by?;
        if before.by == Some(me) && before.token == after.token {
            return None;
        }
        let read = trial.events.iter().rev().find(|event| {
            event.seq < after.event.seq
                && matches!(&event.kind, TraceKind::ValueRead { key, .. } if key.as_str() == COUNTER)
                && trial.program_of(event) == Some(me)
        })?;
        if read.seq > before.event.seq {
            return None;
        }
        let claim = trial.events.iter().find(|event| {
            matches!(&event.kind, TraceKind::Claimed { token, .. } if *token == after.token)
        });
        let who = trial.subject(me);
        let other = before.by.map_or_else(|| "Another client".to_owned(), |by| trial.subject(by));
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
        Some(Verdict::broke(format!("{counts} Another client's update was lost."), proof, advice))
    })
}

/// Some round was stored, and done again.
fn counted_twice(trial: &Trial<'_>, landed: &[Landed<'_>], counts: &str) -> Verdict {
    let sentence = format!("{counts} A round was applied twice.");
    for one in landed {
        let (Some(me), Some(call)) = (one.by, trial.call_of(one.event)) else { continue };
        if call.heard == Heard::Answer("applied") || call.heard == Heard::Answer("duplicate") {
            continue;
        }
        let who = trial.subject(me);
        let stored = fact(
            one.event.seq,
            format!("{who} wrote {}. It was applied, but the response was lost.", one.value),
        );
        let later: Vec<_> = trial.later(me, call.seq).collect();
        let Some(next) = later.first() else { continue };
        let again = |after: u64| {
            let write = later.iter().find(|call| call.seq > after && call.operation == "write");
            write.map(|call| fact(call.seq, format!("{who} repeated the round.")))
        };
        if next.operation != "write" {
            let left = fact(next.seq, format!("{who} moved on without retrying the write."));
            let proof = [stored, left].into_iter().chain(again(next.seq)).collect();
            let advice = "A write can succeed even if no response arrives. Give each write an \
                          idempotency key (`write_id`) and retry until you get a response. \
                          `duplicate` means that the write was already applied.";
            return Verdict::broke(sentence, proof, advice);
        }
        if let Heard::Answer(outcome) = next.heard
            && outcome != "applied"
        {
            let told = format!("{who} retried the write and received `{outcome}`.");
            let told = fact(next.heard_seq, told);
            let proof = [stored, told].into_iter().chain(again(next.heard_seq)).collect();
            return Verdict::broke(sentence, proof, about_copy(outcome, one.has_id, next));
        }
    }
    let advice = "Give each write a unique idempotency key (`write_id`), and send the `version` \
                  that you read as `if_version`.";
    Verdict::broke(sentence, Vec::<Fact>::new(), advice)
}

fn about_copy(outcome: &str, has_id: bool, again: &Call<'_>) -> String {
    if outcome == "duplicate" {
        return "`duplicate` means that the write was already applied. Count the round as done."
            .to_owned();
    }
    if has_id {
        return format!(
            "Retry with the same `write_id`. The response at event {} would then have been \
             `duplicate`.",
            again.heard_seq
        );
    }
    format!(
        "`{outcome}` applied only to the retry. Give each write an idempotency key (`write_id`). \
         The response at event {} would then have been `duplicate`.",
        again.heard_seq
    )
}

/// A round counts as done that has changed nothing.
fn counted_without_effect(trial: &Trial<'_>, counts: &str) -> Verdict {
    let sentence = format!("{counts} A round was counted as done but never applied.");
    let writes = || trial.calls.iter().filter(|call| call.operation == "write");
    let next_write = |call: &Call<'_>| {
        trial.later(call.by, call.seq).find(|next| next.operation == "write").map(|next| next.seq)
    };
    let refused = writes().find_map(|call| match call.heard {
        Heard::Answer(outcome) if REFUSED.contains(&outcome) => Some((call, outcome)),
        _ => None,
    });
    if let Some((call, outcome)) = refused {
        let who = trial.subject(call.by);
        let mut proof = vec![fact(call.seq, format!("{who} sent a write."))];
        proof.push(fact(
            call.heard_seq,
            format!("{who} received `{outcome}`: the write was rejected."),
        ));
        let next = trial.later(call.by, call.heard_seq).next();
        proof
            .extend(next.map(|next| fact(next.seq, format!("{who} continued to the next round."))));
        let advice = match outcome {
            "not_claimed" => "Claim the resource with your token first, then read, then write.",
            "changed" => "Don't count this round. Read the counter again and recompute the value.",
            "conflict" => "A `write_id` identifies one write. Use a new one for each round.",
            _ => "Don't count this round. Start it again with new idempotency keys.",
        };
        return Verdict::broke(sentence, proof, advice);
    }
    let unheard = writes().find(|call| {
        let same_again = trial.later(call.by, call.seq).next();
        call.heard == Heard::Nothing && same_again.is_none_or(|next| next.operation != "write")
    });
    let proof = unheard.map_or_else(Vec::new, |call| {
        let who = trial.subject(call.by);
        let sent = fact(call.seq, format!("{who} sent a write that never arrived."));
        let next = next_write(call).map(|seq| {
            fact(seq, format!("{who} sent the next round's write instead of retrying."))
        });
        [sent].into_iter().chain(next).collect()
    });
    let advice = "Without a response, the outcome is unknown. Retry the write with the same \
                  `write_id` until you get one.";
    Verdict::broke(sentence, proof, advice)
}
