//! The deployment's daily usage across all labs and rooms, kept in D1.
//!
//! Labs and rooms add their usage in batches. Each day has one row for guests' labs, and one for
//! everything else. A deployment without D1 records nothing.

use core::ops::AddAssign;

use serde::{Deserialize, Serialize};
use worker::js_sys::Date as JsDate;
use worker::wasm_bindgen::JsValue;
use worker::{D1Database, Env, console_warn};

use crate::runtime::clock::now_ms;
use crate::storage::external::TABLES;

pub(super) const CREATE: &str = "CREATE TABLE IF NOT EXISTS usage \
     (day TEXT PRIMARY KEY, requests INTEGER NOT NULL, rows_written INTEGER NOT NULL, \
     awake_ms INTEGER NOT NULL DEFAULT 0) STRICT";
/// Migrates a table from before this column existed.
const ADD_COLUMN: &str = "ALTER TABLE usage ADD COLUMN awake_ms INTEGER NOT NULL DEFAULT 0";
const ADD: &str = "INSERT INTO usage (day, requests, rows_written, awake_ms) VALUES (?, ?, ?, ?) \
     ON CONFLICT (day) DO UPDATE SET requests = requests + excluded.requests, \
     rows_written = rows_written + excluded.rows_written, \
     awake_ms = awake_ms + excluded.awake_ms";
const SELECT: &str = "SELECT * FROM usage WHERE day IN (?, ?)";

/// The free plan's daily quotas. The duration quota is 13,000 GB-s, at 128 MB per object.
const FREE_REQUESTS: f64 = 100_000.0;
const FREE_ROWS: f64 = 100_000.0;
const FREE_AWAKE_MS: f64 = 13_000_000.0 / 0.128;

/// The largest number of requests that are counted in one batch.
const BATCH_REQUESTS_MAX: u64 = 25;
/// The most requests that an object batches in one report to its lab.
const REPORT_REQUESTS_MAX: u64 = 10;

/// Whether to save `pending` requests, in an instance that has handled `total` since it started.
///
/// The runtime evicts an object without notice, and saving every count would double the cost of a
/// read. So batches grow with the instance's traffic, and an eviction loses at most 1 request in 16.
pub(crate) fn is_batch_due(pending: u64, total: u64) -> bool {
    pending > total / 16 || pending >= BATCH_REQUESTS_MAX
}

/// Whether an object must report `pending` requests to its lab.
///
/// The lab's usage lags by the unreported requests, so these batches are smaller. The count of any
/// 100 consecutive requests is then within 10%, however much traffic came before them.
pub(crate) fn is_report_due(pending: u64, total: u64) -> bool {
    is_batch_due(pending, total) || pending >= REPORT_REQUESTS_MAX
}

/// Usage of the three metered resources.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Usage {
    pub(crate) requests: u64,
    pub(crate) rows_written: u64,
    pub(crate) awake_ms: u64,
}

impl Usage {
    pub(crate) fn of_requests(requests: u64) -> Self {
        Self { requests, ..Self::default() }
    }

    /// The increase since `earlier`.
    pub(crate) fn since(self, earlier: Self) -> Self {
        Self {
            requests: self.requests.saturating_sub(earlier.requests),
            rows_written: self.rows_written.saturating_sub(earlier.rows_written),
            awake_ms: self.awake_ms.saturating_sub(earlier.awake_ms),
        }
    }

    /// What a budget is compared with: the requests, the rows written or the seconds awake,
    /// whichever is most. The free plan's quotas allow about the same number of each.
    pub(crate) fn against_budget(self) -> u64 {
        self.requests.max(self.rows_written).max(self.awake_ms / 1_000)
    }

    /// The largest fraction used of any daily quota.
    pub(crate) fn share_of_daily_quota(self) -> f64 {
        let requests = self.requests as f64 / FREE_REQUESTS;
        let rows = self.rows_written as f64 / FREE_ROWS;
        requests.max(rows).max(self.awake_ms as f64 / FREE_AWAKE_MS)
    }
}

impl AddAssign for Usage {
    fn add_assign(&mut self, more: Self) {
        self.requests += more.requests;
        self.rows_written += more.rows_written;
        self.awake_ms += more.awake_ms;
    }
}

/// Whose share of the budget a lab or room uses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Audience {
    /// Has the access code or an open room's code, or needs neither.
    #[default]
    Members,
    /// Admitted without a code, under the guest budget.
    Guests,
}

impl Audience {
    pub(super) fn row_key(self, day: &str) -> String {
        match self {
            Self::Members => day.to_owned(),
            Self::Guests => format!("{day} guests"),
        }
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct DailyUsage {
    pub(crate) members: Usage,
    pub(crate) guests: Usage,
}

impl DailyUsage {
    pub(crate) fn total(mut self) -> Usage {
        self.members += self.guests;
        self.members
    }
}

#[derive(Deserialize)]
struct Row {
    day: String,
    requests: u64,
    rows_written: u64,
    #[serde(default)]
    awake_ms: u64,
}

/// Adds to today's total. A failure is logged, and does not fail the request that caused it.
pub(crate) async fn add(env: Env, audience: Audience, used: Usage) {
    add_with(&env, audience, used, &[]).await;
}

/// A statement and its parameters.
pub(super) type Statement<'a> = (&'a str, &'a [JsValue]);

/// Like [`add`], and runs more statements in the same transaction.
pub(super) async fn add_with(env: &Env, audience: Audience, used: Usage, more: &[Statement<'_>]) {
    let Ok(tables) = env.d1(TABLES) else { return };
    if let Err(error) = try_add(&tables, audience.row_key(&today()), used, more).await {
        console_warn!("could not record {used:?}: {error}");
    }
}

async fn try_add(
    tables: &D1Database,
    key: String,
    used: Usage,
    more: &[Statement<'_>],
) -> worker::Result<()> {
    let numbers = [used.requests, used.rows_written, used.awake_ms];
    let numbers = numbers.map(|number| JsValue::from(number as f64));
    let values: Vec<JsValue> = [key.into()].into_iter().chain(numbers).collect();
    let add = async || {
        let statements = [&[(CREATE, &[][..]), (ADD, &values)], more].concat();
        let batch = statements.into_iter().map(|(sql, values)| tables.prepare(sql).bind(values));
        tables.batch(batch.collect::<Result<_, _>>()?).await.map(drop)
    };
    match add().await {
        // The table may lack the column. If adding it fails, the original error stands.
        Err(error) => match tables.prepare(ADD_COLUMN).run().await {
            Ok(_) => add().await,
            Err(_) => Err(error),
        },
        added => added,
    }
}

/// A day's usage. `None` if D1 is not bound or fails, for example because of its own daily quota.
pub(crate) async fn read(env: &Env, day: &str) -> Option<DailyUsage> {
    let used = read_day(&env.d1(TABLES).ok()?, day).await;
    used.inspect_err(|error| console_warn!("could not read the usage of {day}: {error}")).ok()
}

/// Sends only a `SELECT`, because D1 retries only read-only queries after a transient error.
async fn read_day(tables: &D1Database, day: &str) -> worker::Result<DailyUsage> {
    let keys = [Audience::Members, Audience::Guests].map(|audience| audience.row_key(day));
    let rows: Vec<Row> =
        match tables.prepare(SELECT).bind(&keys.each_ref().map(Into::into))?.all().await {
            // The first addition creates the table.
            Err(error) if error.to_string().contains("no such table") => Vec::new(),
            selected => selected?.results()?,
        };
    let [members, guests] = keys.map(|key| match rows.iter().find(|row| row.day == key) {
        Some(&Row { requests, rows_written, awake_ms, .. }) => {
            Usage { requests, rows_written, awake_ms }
        }
        None => Usage::default(),
    });
    Ok(DailyUsage { members, guests })
}

/// The UTC date, for example `2026-12-19`.
pub(crate) fn today() -> String {
    let now = JsDate::new(&(now_ms() as f64).into());
    String::from(now.to_iso_string()).chars().take(10).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batching_bounds_both_the_loss_and_the_overhead() {
        let (mut pending, mut n_batches) = (0, 0);
        for total in 1..=10_000 {
            pending += 1;
            if is_batch_due(pending, total) {
                (pending, n_batches) = (0, n_batches + 1);
            }
            assert!(pending * 16 <= total && pending < 25, "{pending} of {total} are unsaved");
        }
        assert!(n_batches < 500, "{n_batches}");
    }
}
