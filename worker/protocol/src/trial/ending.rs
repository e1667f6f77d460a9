//! How programs end, and what that proves.

use super::calls::{Call, Heard, Trial};
use super::{Task, Verdict, fact};
use crate::ids::NodeId;
use crate::trace::TraceKind;

/// What a lab says that is full, or has done enough for an hour.
const TOO_MUCH: &str = "429";
/// What it says of a request that makes no sense.
const MALFORMED: [&str; 4] = ["400", "404", "405", "413"];

/// Answers after which a program may leave the work to somebody else.
const REFUSALS: [&str; 9] = [
    "fenced",
    "lost",
    "not_holder",
    "refused",
    "changed",
    "not_claimed",
    "gap",
    "aborted",
    "conflict",
];

/// Why neither can be said, if so.
pub(super) fn proves_nothing(trial: &Trial<'_>) -> Option<Verdict> {
    if trial.calls.is_empty() {
        return Some(Verdict::proved_nothing(
            format!("The lab received no requests{}.", ended_with(trial)),
            "Check that the client sends its requests to the URL in the `LAB` environment \
             variable.",
        ));
    }
    if trial.calls.iter().any(|call| call.heard == Heard::Failure(TOO_MUCH)) {
        return Some(Verdict::proved_nothing(
            "The lab reached a limit (HTTP 429) before the client finished.".to_owned(),
            "Send fewer requests, and back off between retries.",
        ));
    }
    if trial.ends.values().all(|end| !end.has_met) {
        return Some(Verdict::proved_nothing(
            "No fault was injected, because the client never sent the targeted request.".to_owned(),
            "",
        ));
    }
    None
}

fn ended_with(trial: &Trial<'_>) -> String {
    let code = trial.ends.values().find_map(|end| end.code);
    code.map_or_else(String::new, |code| format!(", and the client exited with code {code}"))
}

/// A program that did not come to its end.
pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    trial.ends.iter().find_map(|(node, end)| {
        let last = trial.calls.iter().rfind(|call| call.by == *node)?;
        match end.code {
            Some(0) => None,
            None => Some(never_ended(trial, node, last)),
            Some(code) => gave_up(trial, last, code),
        }
    })
}

fn never_ended(trial: &Trial<'_>, node: &NodeId, last: &Call<'_>) -> Verdict {
    let who = trial.subject(node);
    if last.heard == Heard::Nothing {
        let sentence = format!("{who} hung waiting for a response that never arrived.");
        let proof = vec![fact(last.seq, format!("{who} sent a request and got no response."))];
        let advice =
            format!("Set a timeout on every request. When it expires, {}.", same_again(last));
        return Verdict::broke(sentence, proof, advice);
    }
    let n_calls = trial.calls.iter().filter(|call| call.by == node).count();
    let said = match last.heard {
        Heard::Answer(word) | Heard::Failure(word) => word,
        Heard::Nothing => "",
    };
    let sentence = format!("{who} was still running after {n_calls} requests.");
    let repeated = trial.events.iter().rfind(|event| {
        matches!(
            event.kind,
            TraceKind::RequestRepeated { .. } | TraceKind::RequestConflicted { .. }
        ) && trial.program_of(event) == Some(node)
    });
    if let Some(repeated) = repeated {
        let told = format!("{who} reused a `request_id` in an acquire.");
        let advice = "An idempotency key identifies one attempt. After a rejection, start the \
                      next round with new keys, and include the client's name in them.";
        return Verdict::broke(sentence, vec![fact(repeated.seq, told)], advice);
    }
    let proof = vec![fact(last.heard_seq, format!("The last response was `{said}`."))];
    Verdict::broke(sentence, proof, "Check whether waiting or retrying can change that response.")
}

/// How to ask again so that it has one effect.
fn same_again(call: &Call<'_>) -> &'static str {
    match call.operation {
        "acquire" => "retry with the same `request_id`",
        "write" => "retry the write with the same `write_id`",
        "run" => "retry with the same transaction name",
        _ => "retry the request",
    }
}

/// With an error. That is a fair end when somebody else had been there first.
fn gave_up(trial: &Trial<'_>, last: &Call<'_>, code: i64) -> Option<Verdict> {
    let who = trial.subject(last.by);
    let sentence = format!("{who} exited with code {code} before finishing its task.");
    let asked = fact(last.seq, format!("{who} called `{}`.", last.operation));
    let (told, advice) = match last.heard {
        Heard::Failure(status) if MALFORMED.contains(&status) => (
            fact(
                last.heard_seq,
                format!("The lab rejected the request as invalid: HTTP {status}."),
            ),
            "Print the response body. Its `detail` field says what to change.".to_owned(),
        ),
        Heard::Failure(status) => (
            fact(
                last.heard_seq,
                format!("The request failed with `{status}`, so its outcome is unknown."),
            ),
            format!("After such an error, {} until the status is 200.", same_again(last)),
        ),
        Heard::Nothing => (
            fact(last.heard_seq, "No response arrived, so the outcome is unknown."),
            format!("If no response arrives, {} until one does.", same_again(last)),
        ),
        Heard::Answer("refused") => (
            fact(last.heard_seq, "The lease was already held."),
            "Back off, then retry.".to_owned(),
        ),
        Heard::Answer(_) if was_refused(trial, last.by) => return stopped(trial, last, code),
        Heard::Answer(outcome) => (
            fact(
                last.heard_seq,
                format!("The response was `{outcome}`, and no request had been rejected."),
            ),
            "Check the client's output.".to_owned(),
        ),
    };
    Some(Verdict::broke(sentence, vec![asked, told], advice))
}

/// After a refusal whoever leads may stop: somebody else goes on. Work that was to be done is not done.
fn stopped(trial: &Trial<'_>, last: &Call<'_>, code: i64) -> Option<Verdict> {
    if trial.task == Task::Lead {
        return None;
    }
    let who = trial.subject(last.by);
    let verdict = Verdict::proved_nothing(
        format!(
            "{who} exited with code {code} after a rejection, before finishing its task. It \
             stored no incorrect data."
        ),
        "Retry rejected work with new idempotency keys, so that this case can check that it is \
         applied exactly once.",
    );
    Some(verdict)
}

fn was_refused(trial: &Trial<'_>, node: &NodeId) -> bool {
    let mut own = trial.calls.iter().filter(|call| call.by == node);
    own.any(|call| matches!(call.heard, Heard::Answer(outcome) if REFUSALS.contains(&outcome)))
}

/// The promise was kept.
pub(super) fn held(trial: &Trial<'_>) -> Verdict {
    let stopped = trial.ends.values().any(|end| end.code != Some(0));
    let sentence = match (stopped, trial.task) {
        (true, _) => "The client stopped on its own and stored no incorrect data.",
        (false, Task::Count) => "Each round was applied exactly once.",
        (false, Task::Pay) => "Each order was paid exactly once.",
        (false, Task::Lead) => "Nothing was written after the lease expired.",
    };
    Verdict::held(sentence)
}
