//! Each order is paid once.

use std::collections::BTreeMap;

use super::calls::{Call, Heard, Trial};
use super::{PAYMENT, Verdict, fact};
use crate::ids::NodeId;
use crate::trace::TraceKind;
use crate::transaction::Decision;

/// Whom the orders are paid to.
const PAID: &str = "b";

pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    let paid: i64 = trial
        .events
        .iter()
        .filter(|event| event.node.name() == PAID)
        .filter_map(|event| match &event.kind {
            TraceKind::HoldCommitted { delta, .. } => Some(*delta),
            _ => None,
        })
        .sum();
    let wanted = trial.n_times as i64 * PAYMENT;
    let counts = format!("Account `{PAID}` received ${paid} instead of ${wanted}.");
    match paid.cmp(&wanted) {
        core::cmp::Ordering::Equal => None,
        core::cmp::Ordering::Greater => Some(paid_twice(trial, &counts)),
        core::cmp::Ordering::Less => trial.all_say_done().then(|| taken_for_paid(trial, &counts)),
    }
}

fn runs<'b, 'a>(trial: &'b Trial<'a>) -> impl Iterator<Item = &'b Call<'a>> {
    trial.calls.iter().filter(|call| call.operation == "run")
}

fn paid_twice(trial: &Trial<'_>, counts: &str) -> Verdict {
    let sentence = format!("{counts} An order was paid twice.");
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
        let was_told = matches!(call.heard, Heard::Answer(_));
        let next = runs(trial).find(|next| next.by == call.by && next.seq > call.seq);
        let (Some(seq), false, Some(next)) = (committed.get(call.to), was_told, next) else {
            continue;
        };
        if next.to == call.to {
            continue;
        }
        let (who, name) = (trial.subject(call.by), call.to.name());
        let proof = vec![
            fact(call.seq, format!("{who} ran transaction `{name}`.")),
            fact(*seq, format!("Transaction `{name}` committed, but the response was lost.")),
            fact(next.seq, format!("{who} paid again, as transaction `{}`.", next.to.name())),
        ];
        return Verdict::broke(sentence, proof, advice);
    }
    // Nobody missed an answer: two programs, or one that was started again, took other names.
    let mut names: Vec<_> = committed.iter().map(|(node, seq)| (*seq, node.name())).collect();
    names.sort_unstable();
    let proof =
        names.into_iter().map(|(seq, name)| fact(seq, format!("Transaction `{name}` committed.")));
    Verdict::broke(sentence, proof.collect(), advice)
}

fn taken_for_paid(trial: &Trial<'_>, counts: &str) -> Verdict {
    let sentence = format!("{counts} An unpaid order was treated as paid.");
    let missed = runs(trial).find_map(|call| match call.heard {
        Heard::Answer(outcome) if outcome != "committed" => Some((call, outcome)),
        _ => None,
    });
    let Some((call, outcome)) = missed else {
        let advice = "An order is paid only when the response is `committed`. Without a \
                      response, the outcome is unknown: retry with the same transaction name.";
        return Verdict::broke(sentence, Vec::new(), advice);
    };
    let (who, name) = (trial.subject(call.by), call.to.name());
    let mut proof = vec![fact(call.seq, format!("{who} ran transaction `{name}`."))];
    proof.push(fact(call.heard_seq, format!("{who} received `{outcome}`.")));
    let next = trial.later(call.by, call.heard_seq).next();
    proof.extend(next.map(|next| fact(next.seq, format!("{who} continued to the next order."))));
    let advice = match outcome {
        "aborted" => {
            "`aborted` is final, and no money moved. Pay again with a new transaction name, such \
             as the order plus an attempt number: `order-2.2`."
        }
        "in_doubt" => "`in_doubt` is not a final outcome. Retry with the same transaction name.",
        _ => "Only `committed` means that the order is paid.",
    };
    Verdict::broke(sentence, proof, advice)
}
