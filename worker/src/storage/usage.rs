//! What this copy has used today, over all its labs: a table beside the one of the lessons.
//!
//! Each lab adds its own when somebody leaves it, when it is deleted, and after every few hundred.
//! A copy without a database counts nothing.

use core::ops::AddAssign;

use serde::{Deserialize, Serialize};
use serde_json::json;
use worker::js_sys::Date as JsDate;
use worker::wasm_bindgen::JsValue;
use worker::{D1Database, Env, console_warn};

use crate::answer::Answer;
use crate::clock::now_ms;
use crate::external_stores::TABLES;
use crate::problem::Problem;

const CREATE: &str = "CREATE TABLE IF NOT EXISTS usage \
     (day TEXT PRIMARY KEY, requests INTEGER NOT NULL, rows_written INTEGER NOT NULL, \
     awake_ms INTEGER NOT NULL DEFAULT 0) STRICT";
/// The first tables had no such column.
const ADD_COLUMN: &str = "ALTER TABLE usage ADD COLUMN awake_ms INTEGER NOT NULL DEFAULT 0";
const ADD: &str = "INSERT INTO usage (day, requests, rows_written, awake_ms) VALUES (?, ?, ?, ?) \
     ON CONFLICT (day) DO UPDATE SET requests = requests + excluded.requests, \
     rows_written = rows_written + excluded.rows_written, \
     awake_ms = awake_ms + excluded.awake_ms";
const SELECT: &str = "SELECT * FROM usage WHERE day = ?";

/// What is free each day: so many requests to objects, as many rows written, and the time that
/// objects are awake, which is 13,000 GB-s at 128 MB for each of them.
const FREE_REQUESTS: f64 = 100_000.0;
const FREE_ROWS: f64 = 100_000.0;
const FREE_AWAKE_MS: f64 = 13_000_000.0 / 0.128;

/// What objects have used of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Used {
    pub(crate) requests: u64,
    pub(crate) rows_written: u64,
    pub(crate) awake_ms: u64,
}

impl Used {
    /// What has come since.
    pub(crate) fn since(self, earlier: Self) -> Self {
        Self {
            requests: self.requests.saturating_sub(earlier.requests),
            rows_written: self.rows_written.saturating_sub(earlier.rows_written),
            awake_ms: self.awake_ms.saturating_sub(earlier.awake_ms),
        }
    }

    /// The largest share of the three.
    pub(crate) fn share_of_free_day(self) -> f64 {
        let requests = self.requests as f64 / FREE_REQUESTS;
        let rows = self.rows_written as f64 / FREE_ROWS;
        requests.max(rows).max(self.awake_ms as f64 / FREE_AWAKE_MS)
    }
}

impl AddAssign for Used {
    fn add_assign(&mut self, more: Self) {
        self.requests += more.requests;
        self.rows_written += more.rows_written;
        self.awake_ms += more.awake_ms;
    }
}

/// Adds to today. What is lost here is only missing in a figure.
pub(crate) async fn add(env: Env, used: Used) {
    let Ok(tables) = env.d1(TABLES) else { return };
    if let Err(error) = try_add(&tables, used).await {
        console_warn!("{used:?} was not counted: {error}");
    }
}

async fn try_add(tables: &D1Database, used: Used) -> worker::Result<()> {
    let numbers = [used.requests, used.rows_written, used.awake_ms];
    let numbers = numbers.map(|number| JsValue::from(number as f64));
    let values: Vec<JsValue> = [today().into()].into_iter().chain(numbers).collect();
    let add = async || {
        let add = tables.prepare(ADD).bind(&values)?;
        tables.batch(vec![tables.prepare(CREATE), add]).await.map(drop)
    };
    match add().await {
        // If that was the reason; otherwise there is nothing to add.
        Err(error) => match tables.prepare(ADD_COLUMN).run().await {
            Ok(_) => add().await,
            Err(_) => Err(error),
        },
        added => added,
    }
}

/// What has been used since midnight, UTC; `null` without a database, or if it does not answer: D1
/// has a free day of its own.
pub(crate) async fn read(env: &Env) -> Result<Answer, Problem> {
    let day = today();
    let used = match env.d1(TABLES) {
        Ok(tables) => read_day(&tables, &day)
            .await
            .inspect_err(|error| console_warn!("what was used today is not known: {error}"))
            .ok(),
        Err(_) => None,
    };
    let body = json!({
        "day": day,
        "requests": used.map(|used| used.requests),
        "rows_written": used.map(|used| used.rows_written),
        "awake_ms": used.map(|used| used.awake_ms),
        "share_of_free_day": used.map(Used::share_of_free_day),
    });
    Ok(Answer::ok(body.to_string()))
}

async fn read_day(tables: &D1Database, day: &str) -> worker::Result<Used> {
    let select = tables.prepare(SELECT).bind(&[day.into()])?;
    let answer = tables.batch(vec![tables.prepare(CREATE), select]).await?;
    let rows = answer.last().map(|rows| rows.results::<Used>()).transpose()?;
    Ok(rows.unwrap_or_default().pop().unwrap_or_default())
}

/// `2026-12-19`
fn today() -> String {
    let now = JsDate::new(&(now_ms() as f64).into());
    String::from(now.to_iso_string()).chars().take(10).collect()
}
