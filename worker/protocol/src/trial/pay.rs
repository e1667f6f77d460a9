//! Judges the `pay` task: each order must be paid exactly once.

use std::collections::BTreeMap;

use super::calls::{Call, CallResult, Trial};
use super::{PAYMENT, Verdict, fact};
use crate::ids::NodeId;
use crate::trace::{Code, TraceKind, Verb};
use crate::transaction::Decision;

/// The account that receives the payments.
const PAYEE: &str = "b";

pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    let paid: i64 = trial
        .events
        .iter()
        .filter(|event| event.node.name() == PAYEE)
        .filter_map(|event| match &event.kind {
            TraceKind::HoldCommitted { delta, .. } => Some(*delta),
            _ => None,
        })
        .sum();
    let expected = trial.n_times as i64 * PAYMENT;
    let mismatch = format!("Account `{PAYEE}` received ${paid} instead of ${expected}.");
    match paid.cmp(&expected) {
        core::cmp::Ordering::Equal => None,
        core::cmp::Ordering::Greater => Some(paid_twice(trial, &mismatch)),
        core::cmp::Ordering::Less => {
            trial.all_exited_successfully().then(|| left_unpaid(trial, &mismatch))
        }
    }
}

fn runs<'b, 'a>(trial: &'b Trial<'a>) -> impl Iterator<Item = &'b Call<'a>> {
    trial.calls.iter().filter(|call| call.operation == Verb::Run)
}

fn paid_twice(trial: &Trial<'_>, mismatch: &str) -> Verdict {
    let sentence = format!("{mismatch} An order was paid twice.");
    let committed: BTreeMap<&NodeId, u64> = trial
        .events
        .iter()
        .filter_map(|event| match &event.kind {
            TraceKind::DecisionRecorded { decision: Decision::Commit, .. } => {
                Some((&event.node, event.seq))
            }
            _ => None,
        })
        .collect();
    let advice = "Derive the transaction name from the order, and retry with the same name. The \
                  name is an idempotency key: a retry returns the original transaction's \
                  outcome.";
    for call in runs(trial) {
        let got_response = matches!(call.result, CallResult::Response(_));
        let next = runs(trial).find(|next| next.client == call.client && next.seq > call.seq);
        let (Some(seq), false, Some(next)) = (committed.get(call.to), got_response, next) else {
            continue;
        };
        if next.to == call.to {
            continue;
        }
        let (who, name) = (trial.subject(call.client), call.to.name());
        let proof = vec![
            fact(call.seq, format!("{who} ran transaction `{name}`.")),
            fact(*seq, format!("Transaction `{name}` committed, but the response was lost.")),
            fact(next.seq, format!("{who} paid again, as transaction `{}`.", next.to.name())),
        ];
        return Verdict::failed(sentence, proof, advice);
    }
    // No response was lost, so two clients, or one that restarted, used different names.
    let mut names: Vec<_> = committed.iter().map(|(node, seq)| (*seq, node.name())).collect();
    names.sort_unstable();
    let proof =
        names.into_iter().map(|(seq, name)| fact(seq, format!("Transaction `{name}` committed.")));
    Verdict::failed(sentence, proof.collect(), advice)
}

fn left_unpaid(trial: &Trial<'_>, mismatch: &str) -> Verdict {
    let sentence = format!("{mismatch} An unpaid order was treated as paid.");
    let missed = runs(trial).find_map(|call| match call.result {
        CallResult::Response(outcome) if outcome != Code::Committed => Some((call, outcome)),
        _ => None,
    });
    let Some((call, outcome)) = missed else {
        let advice = "An order is paid only when the response is `committed`. Without a \
                      response, the outcome is unknown: retry with the same transaction name.";
        return Verdict::failed(sentence, Vec::new(), advice);
    };
    let (who, name) = (trial.subject(call.client), call.to.name());
    let mut proof = vec![fact(call.seq, format!("{who} ran transaction `{name}`."))];
    proof.push(fact(call.result_seq, format!("{who} received `{outcome}`.")));
    let next = trial.calls_after(call.client, call.result_seq).next();
    proof.extend(next.map(|next| fact(next.seq, format!("{who} continued to the next order."))));
    let advice = match outcome {
        Code::Aborted => {
            "`aborted` is final, and no money moved. Pay again with a new transaction name, such \
             as the order plus an attempt number: `order-2.2`."
        }
        Code::InDoubt => "`in_doubt` is not a final outcome. Retry with the same transaction name.",
        _ => "Only `committed` means that the order is paid.",
    };
    Verdict::failed(sentence, proof, advice)
}
