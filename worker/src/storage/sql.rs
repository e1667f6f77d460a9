//! SQL, and the writes of one turn with its alarm.

use std::borrow::Cow;
use std::time::Duration;

use serde::de::DeserializeOwned;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use worker::js_sys::Date;
use worker::{ScheduledTime, SqlStorageValue, State, Storage};

use crate::problem::Problem;

/// What becomes of the alarm with a turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NewAlarm {
    /// It stays as it is.
    Same,
    /// It is taken back.
    Gone,
    /// It rings at this time, in ms since 1970.
    At(u64),
}

/// The writes of one turn: statements with what is bound to them.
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

    /// Writes everything that one turn made durable, and answers how many rows that were. There
    /// is no `await` in here and none before the caller's next I/O: the runtime commits all of
    /// it, alarm included, or nothing.
    pub(crate) fn commit(self, state: &State, alarm: NewAlarm) -> Result<u64, Problem> {
        let sql = state.storage().sql();
        let mut n_rows = 0;
        for (statement, values) in self.statements {
            n_rows += sql.exec(&statement, values)?.rows_written() as u64;
        }
        if alarm != NewAlarm::Same {
            set_alarm(state.storage(), alarm);
            n_rows += 1;
        }
        Ok(n_rows)
    }
}

/// Sets the alarm in this turn: a task begins before the runtime does anything else.
fn set_alarm(storage: Storage, alarm: NewAlarm) {
    spawn_local(async move {
        let set = match alarm {
            NewAlarm::Same => Ok(()),
            NewAlarm::Gone => storage.delete_alarm().await,
            NewAlarm::At(at_ms) => {
                let at = Date::new(&JsValue::from_f64(at_ms as f64));
                storage.set_alarm(ScheduledTime::new(at)).await
            }
        };
        // A storage that fails breaks the output gate; there is nobody to tell here.
        if let Err(error) = set {
            worker::console_error!("the alarm was not set: {error}");
        }
    });
}

/// How long after an alarm that failed it rings again. What fails once and for all costs little
/// by then.
const RING_AGAIN: Duration = Duration::from_hours(1);

/// Sets an alarm that failed anew. The runtime itself tries six times within two minutes, and
/// then forgets it.
pub(crate) async fn ring_again(state: &State, problem: &Problem) -> worker::Result<()> {
    worker::console_error!("an alarm failed and rings again in an hour: {problem:?}");
    state.storage().set_alarm(RING_AGAIN).await
}

/// The rows of a query, by the names of their columns.
pub(crate) fn select<T: DeserializeOwned>(
    state: &State,
    statement: &str,
    values: Vec<SqlStorageValue>,
) -> Result<Vec<T>, Problem> {
    Ok(state.storage().sql().exec(statement, values)?.to_array()?)
}

/// Whether the object has a table of this name, and thus anything on disk.
pub(crate) fn has_table(state: &State, name: &str) -> Result<bool, Problem> {
    let found = state
        .storage()
        .sql()
        .exec("SELECT 1 FROM sqlite_master WHERE name = ?", vec![name.into()])?;
    Ok(found.raw().next().is_some())
}

/// A number to bind. All of ours are safe integers.
pub(crate) fn integer(number: u64) -> SqlStorageValue {
    SqlStorageValue::Integer(number.cast_signed())
}
