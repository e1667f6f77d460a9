//! How programs end, and what that proves.

use super::calls::{Call, Exit, Heard, Trial};
use super::{Outcome, Task, Verdict, fact};
use crate::ids::NodeId;
use crate::trace::TraceKind;

/// Rate limit and quota errors, as an HTTP status and as a Kubernetes reason.
const TOO_MUCH: [&str; 2] = ["429", "TooManyRequests"];
/// Statuses of an invalid request.
const MALFORMED: [&str; 4] = ["400", "404", "405", "413"];
/// Signals that a process normally causes itself. Any other may come from outside, for example
/// from the out-of-memory killer.
const CRASH_SIGNALS: [&str; 7] =
    ["SIGABRT", "SIGBUS", "SIGFPE", "SIGILL", "SIGPIPE", "SIGSEGV", "SIGTRAP"];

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
        let exit = trial.ends.values().next()?.exit;
        let sentence = format!("The lab received no requests, and the client {exit}.");
        return Some(Verdict::proved_nothing(sentence, advice_for(exit)));
    }
    if trial
        .calls
        .iter()
        .any(|call| matches!(call.heard, Heard::Failure(reason) if TOO_MUCH.contains(&reason)))
    {
        return Some(Verdict::proved_nothing(
            "The lab reached a limit (HTTP 429) before the client finished.".to_owned(),
            "Send fewer requests, and back off between retries.",
        ));
    }
    if trial.ends.values().all(|end| !end.has_met) {
        let exit = trial.ends.values().next()?.exit;
        let sentence = format!(
            "No fault was injected: the client {exit} before sending the targeted request."
        );
        return Some(Verdict::proved_nothing(sentence, ""));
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
        let last = trial.calls.iter().rfind(|call| call.by == *node);
        match (end.exit, last) {
            (Exit::Code(0), _) => None,
            (Exit::Killed, Some(last)) => Some(never_ended(trial, node, last)),
            (Exit::Code(_), Some(last)) => gave_up(trial, last, end.exit),
            (Exit::Signal(signal), Some(last)) if CRASH_SIGNALS.contains(&signal) => {
                gave_up(trial, last, end.exit)
            }
            (exit, _) => {
                let sentence = format!("{} {exit}.", trial.subject(node));
                Some(Verdict::proved_nothing(sentence, advice_for(exit)))
            }
        }
    });
    verdicts.min_by_key(|verdict| verdict.outcome != Outcome::Broke)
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
fn gave_up(trial: &Trial<'_>, last: &Call<'_>, exit: Exit<'_>) -> Option<Verdict> {
    let who = trial.subject(last.by);
    let sentence = format!("{who} {exit} before finishing its task.");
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
        Heard::Answer(_) if was_refused(trial, last.by) => return stopped(trial, last, exit),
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
fn stopped(trial: &Trial<'_>, last: &Call<'_>, exit: Exit<'_>) -> Option<Verdict> {
    if trial.task == Task::Lead {
        return None;
    }
    let who = trial.subject(last.by);
    let verdict = Verdict::proved_nothing(
        format!(
            "{who} {exit} after a rejection, before finishing its task. It \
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
    let stopped = trial.ends.values().any(|end| end.exit != Exit::Code(0));
    let sentence = match (stopped, trial.task) {
        (true, _) => "The client stopped on its own and stored no incorrect data.",
        (false, Task::Count) => "Each round was applied exactly once.",
        (false, Task::Pay) => "Each order was paid exactly once.",
        (false, Task::Lead) => "Nothing was written after the lease expired.",
    };
    Verdict::held(sentence)
}
