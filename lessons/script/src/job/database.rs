//! A function's statements and transactions, as a database's requests and responses.
//!
//! Like a real driver, a client closes a connection after a timeout or a crash, and the database then
//! rolls back its transaction. A request that is still in flight keeps its connection open until it
//! arrives or is dropped, so a `COMMIT` can take effect after its timeout.

use std::sync::Arc;

use function::calls::{BEGIN, COMMIT, Kind, ROLLBACK};
use function::{Connection, Process, Value};
use protocol::database::{Begin, CreateTables, DatabaseReply, Disconnect, EndTransaction, Execute};
use protocol::ids::NodeId;
use protocol::object::Request;
use sql::{Datum, Plan, Query, ResultSet, Type, state};

use super::responses::Completion;
use super::{Code, Interpreter, JobRun};
use crate::client::Outcome;

/// The only field of a timestamp. No function can read it, because it is not an identifier.
const TIME_FIELD: &str = "Unix time";

impl Code {
    /// The model's database, if it has one.
    pub fn database(&self) -> Option<&NodeId> {
        let position = self.model.objects.iter().position(|it| it.kind == Kind::Database)?;
        Some(&self.nodes[position])
    }

    pub(super) fn create_tables(&self) -> Request {
        let setup = &self.model.sql.setup;
        let inserts = setup.inserts.iter().map(|it| Arc::clone(&it.statement)).collect();
        Request::CreateTables(CreateTables { schema: Arc::new(setup.schema.clone()), inserts })
    }

    /// The moments after `now_ms` at which time changes what a statement does, by the database's clock.
    pub(crate) fn sql_deadlines_ms(&self, database: &sql::Database, now_ms: u64) -> Vec<u64> {
        let statements = self.model.sql.queries.iter().map(|query| &query.statement);
        let all = statements.flat_map(|it| database.deadlines_ms(it, now_ms.cast_signed()));
        all.map(i64::unsigned_abs).collect()
    }
}

impl Interpreter<'_> {
    /// Closes the client's connections, except those of its job and of its `held` requests. A statement
    /// that waits outside a transaction is the job's, unless the client `has_given_up` on its request.
    pub(crate) fn disconnect<'r>(
        self,
        run: &JobRun,
        held: impl Iterator<Item = &'r Request>,
        has_given_up: bool,
    ) -> Disconnect {
        let held = held.filter_map(Request::connection).filter(|(own, _)| *own == self.client);
        let own = run.process().into_iter().flat_map(Process::connections);
        let keep = own.chain(held.filter_map(|(_, number)| number)).collect();
        Disconnect { client: self.client.clone(), keep, keeps_waiting: !has_given_up }
    }
}

pub(super) fn request(
    interpreter: Interpreter<'_>,
    call: &function::Request,
    plan: Plan,
) -> Result<Request, String> {
    let (client, transaction) = (interpreter.client.clone(), call.transaction);
    Ok(match (call.call.name, transaction, &call.arguments[..]) {
        (BEGIN, ..) => Request::Begin(Begin { client }),
        (COMMIT, Some(transaction), _) => Request::Commit(EndTransaction { client, transaction }),
        (ROLLBACK, Some(transaction), _) => {
            Request::Rollback(EndTransaction { client, transaction })
        }
        (_, _, [Value::Number(position), Value::Array(values)]) => {
            let Query { statement, parameters: types, .. } =
                &interpreter.code.model.sql.queries[position.unsigned_abs() as usize];
            let parameters = values.iter().zip(types).zip(1..).map(|((value, r#type), number)| {
                datum(value, *r#type).ok_or_else(|| {
                    let (wanted, found) = (r#type.noun(), value.noun());
                    format!("value {number} of this statement must be {wanted} that fits its column, but is {found}")
                })
            });
            let parameters = parameters.collect::<Result<_, _>>()?;
            let execute =
                Execute { client, transaction, statement: statement.clone(), parameters, plan };
            if statement.is_write() { Request::Execute(execute) } else { Request::Query(execute) }
        }
        (other, ..) => return Err(super::requests::unhandled(other)),
    })
}

/// A driver sends a value as text, so a number and its digits mean the same.
fn datum(value: &Value, r#type: Type) -> Option<Datum> {
    Some(match (value, r#type) {
        (Value::Null, _) => Datum::Null,
        (Value::Boolean(is_true), Type::Boolean) => Datum::Boolean(*is_true),
        (Value::Number(number), Type::Integer) => {
            Datum::Integer(i32::try_from(*number).ok()?.into())
        }
        (Value::Number(number), Type::Bigint) => Datum::Integer(*number),
        (Value::String(text), Type::Integer | Type::Bigint) => {
            return datum(&Value::Number(text.parse().ok()?), r#type);
        }
        (Value::Number(number), Type::Text) => Datum::Text(number.to_string()),
        (Value::String(text), Type::Text) => Datum::Text(text.to_string()),
        (Value::Record(fields), Type::Timestamp) => match fields.get(TIME_FIELD)? {
            Value::Number(at_ms) => Datum::Time { at_ms: *at_ms },
            _ => return None,
        },
        _ => return None,
    })
}

pub(super) fn completion(
    call: &function::Request,
    reply: &DatabaseReply,
) -> Result<Completion, String> {
    let thrown = |error: &sql::Error| Value::error(&error.code, &error.message);
    Ok(Some(match reply {
        DatabaseReply::Waiting { .. } => return Ok(None),
        DatabaseReply::Failed { error } if error.code == state::FEATURE_NOT_SUPPORTED => {
            return Err(error.message.clone());
        }
        DatabaseReply::Failed { error } => Err(thrown(error)),
        DatabaseReply::Started { transaction } => {
            Ok(Value::Transaction(call.object, Connection::Open(*transaction)))
        }
        DatabaseReply::Selected { result }
        | DatabaseReply::Modified { result }
        | DatabaseReply::Unchanged { result } => Ok(rows(result)),
        // As in Postgres.js, the first error replaces one that it has only led to.
        DatabaseReply::RolledBack { failure } => Ok(match (failure, &call.arguments[..]) {
            (Some(first), [Value::Error(later)])
                if later.code.as_deref() == Some(state::IN_FAILED_SQL_TRANSACTION) =>
            {
                thrown(first)
            }
            (_, errors) => errors.first().cloned().unwrap_or_default(),
        }),
        DatabaseReply::Applied | DatabaseReply::Created | DatabaseReply::Already => {
            Ok(Value::Undefined)
        }
    }))
}

/// Tells a process what its request has done to its connection.
pub(super) fn update_connection(
    process: &mut Process,
    call: &function::Request,
    outcome: &Outcome,
) {
    match (call.transaction, call.call.name, outcome) {
        (Some(number), COMMIT | ROLLBACK, _) => process.close(number, Connection::Released),
        (None, ..) | (_, _, Outcome::Reply(_)) => {}
        (Some(number), ..) => process.close(number, Connection::Lost),
    }
}

fn rows(ResultSet { columns, rows, count }: &ResultSet) -> Value {
    let value = |datum: &Datum| match datum {
        Datum::Null => Value::Null,
        Datum::Boolean(is_true) => Value::Boolean(*is_true),
        Datum::Integer(number) => Value::Number(*number),
        Datum::Text(text) => text.as_str().into(),
        Datum::Time { at_ms } => Value::record([(TIME_FIELD, Value::Number(*at_ms))]),
    };
    let row = |row: &Vec<Datum>| {
        Value::record(columns.iter().map(String::as_str).zip(row.iter().map(value)))
    };
    Value::Rows(Arc::new(rows.iter().map(row).collect()), *count)
}
