//! Judges how the clients ended: hangs, crashes, early exits and inconclusive runs.

use super::calls::{Call, CallResult, Exit, Trial};
use super::{Outcome, Task, Verdict, fact};
use crate::ids::NodeId;
use crate::trace::{Code, TraceKind, Verb};

/// Rate limit and quota errors, as an HTTP status and as a Kubernetes reason.
const RATE_LIMITED: [&str; 2] = ["429", "TooManyRequests"];
/// Statuses of an invalid request.
const MALFORMED: [&str; 4] = ["400", "404", "405", "413"];
/// Signals that a process normally causes itself. Any other may come from outside, for example
/// from the out-of-memory killer.
const CRASH_SIGNALS: [&str; 7] =
    ["SIGABRT", "SIGBUS", "SIGFPE", "SIGILL", "SIGPIPE", "SIGSEGV", "SIGTRAP"];

/// The outcomes after which a client may leave the work to another client.
const REJECTIONS: [Code; 9] = [
    Code::Fenced,
    Code::Lost,
    Code::NotHolder,
    Code::Refused,
    Code::Changed,
    Code::NotClaimed,
    Code::Gap,
    Code::Aborted,
    Code::Conflict,
];

/// An inconclusive verdict if the case never tested the client, or the lab reached a limit.
pub(super) fn check_inconclusive(trial: &Trial<'_>) -> Option<Verdict> {
    if trial.calls.is_empty() {
        let exit = trial.ends.values().next()?.exit;
        let sentence = format!("The lab received no requests, and the client {exit}.");
        return Some(Verdict::inconclusive(sentence, advice_for(exit)));
    }
    if trial.calls.iter().any(
        |call| matches!(call.result, CallResult::Failure(reason) if RATE_LIMITED.contains(&reason.as_str())),
    ) {
        return Some(Verdict::inconclusive(
            "The lab reached a limit (HTTP 429) before the client finished.".to_owned(),
            "Send fewer requests, and back off between retries.",
        ));
    }
    if trial.ends.values().all(|end| !end.was_fault_triggered) {
        let exit = trial.ends.values().next()?.exit;
        let sentence = format!(
            "No fault was injected: the client {exit} before sending the targeted request."
        );
        return Some(Verdict::inconclusive(sentence, ""));
    }
    None
}

/// What to check when a client stopped for a reason that the log does not explain.
fn advice_for(exit: Exit<'_>) -> &'static str {
    match exit {
        Exit::StartTimeout => {
            "If the client needs longer to send its first request, increase `--start-timeout`. \
             Otherwise, check that it uses the URL in `LAB`."
        }
        Exit::Signal(_) => {
            "The trial did not send this signal. Check the client's output and the system log."
        }
        Exit::Code(_) | Exit::Killed => {
            "Check the client's output, and that it sends its requests to the URL in the `LAB` \
             environment variable."
        }
    }
}

/// Judges the clients that did not exit successfully. A failure outranks an inconclusive result.
pub(super) fn judge(trial: &Trial<'_>) -> Option<Verdict> {
    let verdicts = trial.ends.iter().filter_map(|(node, end)| {
        let last = trial.calls.iter().rfind(|call| call.client == *node);
        match (end.exit, last) {
            (Exit::Code(0), _) => None,
            (Exit::Killed, Some(last)) => Some(judge_killed(trial, node, last)),
            (Exit::Code(_), Some(last)) => judge_error_exit(trial, last, end.exit),
            (Exit::Signal(signal), Some(last)) if CRASH_SIGNALS.contains(&signal) => {
                judge_error_exit(trial, last, end.exit)
            }
            (exit, _) => {
                let sentence = format!("{} {exit}.", trial.subject(node));
                Some(Verdict::inconclusive(sentence, advice_for(exit)))
            }
        }
    });
    verdicts.min_by_key(|verdict| verdict.outcome != Outcome::Broke)
}

/// Judges a client that the trial had to kill.
fn judge_killed(trial: &Trial<'_>, node: &NodeId, last: &Call<'_>) -> Verdict {
    let who = trial.subject(node);
    if last.result == CallResult::NoResponse {
        let sentence = format!("{who} hung waiting for a response that never arrived.");
        let proof = vec![fact(last.seq, format!("{who} sent a request and got no response."))];
        let advice = format!(
            "Set a timeout on every request. When it expires, {}.",
            retry_instruction(last)
        );
        return Verdict::failed(sentence, proof, advice);
    }
    let n_calls = trial.calls.iter().filter(|call| call.client == node).count();
    let last_response = match last.result {
        CallResult::Response(code) | CallResult::Failure(code) => code.as_str(),
        CallResult::NoResponse => "",
    };
    let sentence = format!("{who} was still running after {n_calls} requests.");
    let repeated = trial.events.iter().rfind(|event| {
        matches!(
            event.kind,
            TraceKind::RequestRepeated { .. } | TraceKind::RequestConflicted { .. }
        ) && trial.client_of(event) == Some(node)
    });
    if let Some(repeated) = repeated {
        let evidence = format!("{who} reused a `request_id` in an acquire.");
        let advice = "An idempotency key identifies one attempt. After a rejection, start the \
                      next round with new keys, and include the client's name in them.";
        return Verdict::failed(sentence, vec![fact(repeated.seq, evidence)], advice);
    }
    let proof = vec![fact(last.result_seq, format!("The last response was `{last_response}`."))];
    Verdict::failed(sentence, proof, "Check whether waiting or retrying can change that response.")
}

/// How to retry this call idempotently.
fn retry_instruction(call: &Call<'_>) -> &'static str {
    match call.operation {
        Verb::Acquire => "retry with the same `request_id`",
        Verb::Write => "retry the write with the same `write_id`",
        Verb::Run => "retry with the same transaction name",
        _ => "retry the request",
    }
}

/// Judges a client that exited with an error. This is a failure, unless the client was reacting to
/// a rejection: see [`judge_stop_after_rejection`].
fn judge_error_exit(trial: &Trial<'_>, last: &Call<'_>, exit: Exit<'_>) -> Option<Verdict> {
    let who = trial.subject(last.client);
    let sentence = format!("{who} {exit} before finishing its task.");
    let request = fact(last.seq, format!("{who} called `{}`.", last.operation));
    let (evidence, advice) = match last.result {
        CallResult::Failure(status) if MALFORMED.contains(&status.as_str()) => (
            fact(
                last.result_seq,
                format!("The lab rejected the request as invalid: HTTP {status}."),
            ),
            "Print the response body. Its `detail` field says what to change.".to_owned(),
        ),
        CallResult::Failure(status) => (
            fact(
                last.result_seq,
                format!("The request failed with `{status}`, so its outcome is unknown."),
            ),
            format!("After such an error, {} until the status is 200.", retry_instruction(last)),
        ),
        CallResult::NoResponse => (
            fact(last.result_seq, "No response arrived, so the outcome is unknown."),
            format!("If no response arrives, {} until one does.", retry_instruction(last)),
        ),
        CallResult::Response(Code::Refused) => (
            fact(last.result_seq, "The lease was already held."),
            "Back off, then retry.".to_owned(),
        ),
        CallResult::Response(_) if was_rejected(trial, last.client) => {
            return judge_stop_after_rejection(trial, last, exit);
        }
        CallResult::Response(outcome) => (
            fact(
                last.result_seq,
                format!("The response was `{outcome}`, and no request had been rejected."),
            ),
            "Check the client's output.".to_owned(),
        ),
    };
    Some(Verdict::failed(sentence, vec![request, evidence], advice))
}

/// Judges a client that stopped after a rejection. A leader may stop, because another takes over.
/// For the other tasks, work remains undone, so the case is inconclusive.
fn judge_stop_after_rejection(
    trial: &Trial<'_>,
    last: &Call<'_>,
    exit: Exit<'_>,
) -> Option<Verdict> {
    if trial.task == Task::Lead {
        return None;
    }
    let who = trial.subject(last.client);
    let verdict = Verdict::inconclusive(
        format!(
            "{who} {exit} after a rejection, before finishing its task. It \
             stored no incorrect data."
        ),
        "Retry rejected work, so that this case can check that it is applied exactly once.",
    );
    Some(verdict)
}

fn was_rejected(trial: &Trial<'_>, node: &NodeId) -> bool {
    let mut own = trial.calls.iter().filter(|call| call.client == node);
    own.any(
        |call| matches!(call.result, CallResult::Response(outcome) if REJECTIONS.contains(outcome)),
    )
}

/// The verdict when no check failed.
pub(super) fn passed(trial: &Trial<'_>) -> Verdict {
    let stopped = trial.ends.values().any(|end| end.exit != Exit::Code(0));
    let sentence = match (stopped, trial.task) {
        (true, _) => "The client stopped on its own and stored no incorrect data.",
        (false, Task::Count) => "Each round was applied exactly once.",
        (false, Task::Pay) => "Each order was paid exactly once.",
        (false, Task::Lead) => "Nothing was written after the lease expired.",
    };
    Verdict::passed(sentence)
}
