//! Turns the outcome of a request into what its call returns or throws.

use function::{Request, Value};
use protocol::fence::{Column, Columns, FenceReply};
use protocol::ids::NodeId;
use protocol::lease::LeaseReply;
use protocol::object::Reply;
use protocol::provider::{DraftStatus, ProviderReply};
use protocol::transaction::account::AccountReply;

use super::{Interpreter, JobRun, cache, database};
use crate::client::Outcome;

/// How a request has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Response {
    /// It succeeded, or was recognized as a duplicate.
    Accepted,
    /// The object rejected it.
    Rejected,
    /// It may or may not have taken effect.
    Missing,
}

impl From<&Outcome> for Response {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Reply(reply) if reply.code().is_success() => Self::Accepted,
            Outcome::Reply(_) => Self::Rejected,
            _ => Self::Missing,
        }
    }
}

/// What a call returns or throws. `None` if it goes on waiting.
pub(super) type Completion = Option<Result<Value, Value>>;

/// Fails if the request has exceeded a limit of the model, which a real object would not have.
pub(super) fn take(
    interpreter: Interpreter<'_>,
    run: &mut JobRun,
    request: &Request,
    outcome: &Outcome,
) -> Result<Completion, String> {
    match outcome {
        Outcome::Reply(Reply::Database(reply)) => database::completion(request, reply),
        Outcome::Reply(Reply::Cache(reply)) => cache::completion(request.call.name, reply),
        _ => Ok(completion(interpreter, run, request, outcome)),
    }
}

/// It also starts or stops a watchdog.
fn completion(
    interpreter: Interpreter<'_>,
    run: &mut JobRun,
    Request { object, call, arguments, .. }: &Request,
    outcome: &Outcome,
) -> Completion {
    let is_accepted = Response::from(outcome) == Response::Accepted;
    let has_option = |name, is_on| {
        matches!(arguments.last(), Some(Value::Record(options))
            if options.get(name) == Some(&Value::Boolean(is_on)))
    };
    if matches!(call.name, "acquire" | "lock") && !is_accepted && !has_option("wait", false) {
        return None;
    }
    if let NodeId::Object(_, name) = &interpreter.code.nodes[*object] {
        let starts = is_accepted && has_option("watchdog", true);
        run.watched.retain(|(lease, _)| lease != name || !starts && call.name != "release");
        if let (true, Some(Value::Number(ttl_ms))) = (starts, arguments.first()) {
            run.watched.push((name.clone(), ttl_ms.unsigned_abs()));
        }
    }
    Some(match outcome {
        Outcome::Reply(reply) => result(call.name, reply),
        _ => Err(Value::timeout()),
    })
}

fn result(call: &str, reply: &Reply) -> Result<Value, Value> {
    let number = |number: u64| Value::Number(number.cast_signed());
    let draft = |status: DraftStatus| Value::record([("status", status.as_str().into())]);
    let error = |code| Value::error(code, &reply.summary());
    Ok(match (call, reply) {
        ("release" | "unlock" | "commit" | "abort", _) => Value::Boolean(reply.code().is_success()),
        (_, Reply::Account(AccountReply::No { reason })) => {
            return Err(error(reason.as_str()));
        }
        _ if !reply.code().is_success() => return Err(error(reply.outcome())),
        (_, Reply::Lease(LeaseReply::Granted { token, .. })) => number(token.get()),
        (_, Reply::Resource(FenceReply::Value { value, version, .. })) => {
            let value = Value::Number(value.unwrap_or(0));
            Value::record([("value", value), ("version", number(*version))])
        }
        ("read", Reply::Resource(FenceReply::Selected { columns: None })) => {
            return Err(error("not_found"));
        }
        ("delete", _) => Value::Undefined,
        (
            _,
            Reply::Resource(FenceReply::Selected { columns } | FenceReply::Modified { columns }),
        ) => columns.as_ref().map_or(Value::Null, record),
        // Stripe rejects a second confirmation, although our provider reports the first one's result.
        ("confirm", Reply::Provider(ProviderReply::Duplicate { .. })) => {
            return Err(error(reply.outcome()));
        }
        ("confirm", Reply::Provider(ProviderReply::Processing)) => draft(DraftStatus::Processing),
        ("confirm", _) => draft(DraftStatus::Succeeded),
        (_, Reply::Provider(ProviderReply::Retrieved { status })) => draft(*status),
        (_, Reply::Provider(reply)) => reply.value().map_or(Value::Undefined, Value::Number),
        _ => Value::Undefined,
    })
}

fn record(columns: &Columns) -> Value {
    Value::record(columns.iter().map(|(name, column)| (name.as_str(), value_of(column))))
}

pub(super) fn value_of(column: &Column) -> Value {
    match column {
        Column::Null => Value::Null,
        Column::Boolean(is_true) => Value::Boolean(*is_true),
        Column::Number(number) => Value::Number(*number),
        Column::Text(text) => text.as_str().into(),
    }
}
