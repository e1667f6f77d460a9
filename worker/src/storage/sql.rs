//! SQLite helpers, and the atomic commit of a turn's writes together with its alarm.

use std::borrow::Cow;
use std::time::Duration;

use serde::de::DeserializeOwned;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use worker::js_sys::Date;
use worker::{ScheduledTime, SqlStorageValue, State, Storage};

use crate::problem::Problem;

/// How a commit changes the alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AlarmUpdate {
    Keep,
    Delete,
    /// Sets the alarm to this time, in Unix milliseconds.
    At(u64),
}

/// A batch of SQL statements with their bound values.
#[derive(Debug, Default)]
pub(crate) struct Writes {
    statements: Vec<(Cow<'static, str>, Vec<SqlStorageValue>)>,
}

impl Writes {
    pub(crate) fn is_empty(&self) -> bool {
        self.statements.is_empty()
    }

    /// Adds a statement with its values.
    pub(crate) fn add(
        &mut self,
        statement: impl Into<Cow<'static, str>>,
        values: Vec<SqlStorageValue>,
    ) {
        self.statements.push((statement.into(), values));
    }

    /// Executes the batch, and returns the number of rows written. There is no `await` here, so the
    /// runtime commits the statements and the alarm atomically.
    pub(crate) fn commit(self, state: &State, alarm: AlarmUpdate) -> Result<u64, Problem> {
        let sql = state.storage().sql();
        let mut n_rows = 0;
        for (statement, values) in self.statements {
            n_rows += sql.exec(&statement, values)?.rows_written() as u64;
        }
        if alarm != AlarmUpdate::Keep {
            set_alarm(state.storage(), alarm);
            n_rows += 1;
        }
        Ok(n_rows)
    }
}

/// Updates the alarm in this event loop turn: the spawned microtask runs before any other event.
fn set_alarm(storage: Storage, alarm: AlarmUpdate) {
    spawn_local(async move {
        let set = match alarm {
            AlarmUpdate::Keep => Ok(()),
            AlarmUpdate::Delete => storage.delete_alarm().await,
            AlarmUpdate::At(at_ms) => {
                let at = Date::new(&JsValue::from_f64(at_ms as f64));
                storage.set_alarm(ScheduledTime::new(at)).await
            }
        };
        // A storage failure breaks the output gate, so logging is all that is left to do.
        if let Err(error) = set {
            worker::console_error!("could not set the alarm: {error}");
        }
    });
}

/// Long enough that an alarm that always fails uses little quota.
const ALARM_RETRY_DELAY: Duration = Duration::from_hours(1);

/// Reschedules a failed alarm. The runtime alone would retry six times within two minutes, and then
/// drop it.
pub(crate) async fn reschedule_failed_alarm(
    state: &State,
    problem: &Problem,
) -> worker::Result<()> {
    worker::console_error!("an alarm failed and will be retried in an hour: {problem:?}");
    state.storage().set_alarm(ALARM_RETRY_DELAY).await
}

/// Runs a query and deserializes each row by column name.
pub(crate) fn select<T: DeserializeOwned>(
    state: &State,
    statement: &str,
    values: Vec<SqlStorageValue>,
) -> Result<Vec<T>, Problem> {
    Ok(state.storage().sql().exec(statement, values)?.to_array()?)
}

/// Whether the object's database has this table.
pub(crate) fn has_table(state: &State, name: &str) -> Result<bool, Problem> {
    let found = state
        .storage()
        .sql()
        .exec("SELECT 1 FROM sqlite_master WHERE name = ?", vec![name.into()])?;
    Ok(found.raw().next().is_some())
}

/// Converts a number for binding. Every number we store is a JavaScript safe integer.
pub(crate) fn integer(number: u64) -> SqlStorageValue {
    SqlStorageValue::Integer(number.cast_signed())
}
