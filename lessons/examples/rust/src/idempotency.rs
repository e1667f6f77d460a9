//! Stores the result of each request under its idempotency key.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use worker::{Env, Result, SqlStorage, State};

use crate::storage::{Store, now};
use crate::validate::{CreatedAt, Id};

const DEFAULT_RETENTION_MS: i64 = 7 * 24 * 60 * 60 * 1000;
const PRUNE_BATCH: i64 = 100;
const SCHEMA: &str = "
    CREATE TABLE IF NOT EXISTS requests (
        id TEXT PRIMARY KEY, args TEXT NOT NULL, result TEXT NOT NULL, created_at INTEGER
    ) STRICT;
    CREATE INDEX IF NOT EXISTS requests_by_age ON requests (created_at)";

/// How long a client can keep retrying a request and still learn its result.
pub fn retention_ms(env: &Env) -> Result<i64> {
    let Ok(text) = env.var("RETENTION_MS") else { return Ok(DEFAULT_RETENTION_MS) };
    match text.to_string().parse() {
        Ok(ms) if ms > 0 => Ok(ms),
        _ => Err(format!("RETENTION_MS must be a positive integer, but is \"{text}\".").into()),
    }
}

pub struct Attempt<'a> {
    /// The idempotency key.
    pub id: &'a Id,
    /// The arguments that a retry must repeat.
    pub args: serde_json::Value,
    /// Without this, the record is never pruned.
    pub created_at: Option<CreatedAt>,
}

pub enum Lookup<T> {
    New,
    Duplicate(T),
    /// The key was used with other arguments.
    Conflict,
    /// The request is too old to tell whether it ran.
    Expired,
}

#[derive(Deserialize)]
struct Row {
    id: String,
    args: String,
    result: String,
    created_at: Option<i64>,
}

pub struct IdempotencyLog {
    sql: SqlStorage,
    store: Store,
    env: Env,
}

impl IdempotencyLog {
    pub fn new(state: &State, env: Env) -> Self {
        let sql = state.storage().sql();
        sql.exec(SCHEMA, None).expect("cannot create the requests table");
        Self { sql, store: Store::new(state), env }
    }

    pub fn find<T: DeserializeOwned>(&self, attempt: &Attempt<'_>) -> Result<Lookup<T>> {
        self.prune()?;
        let query = "SELECT * FROM requests WHERE id = ?";
        let rows: Vec<Row> = self.sql.exec(query, vec![attempt.id.as_str().into()])?.to_array()?;
        if let Some(row) = rows.first() {
            // Compare the arguments: otherwise a reused key would report success for a request
            // that never ran.
            if row.args != serde_json::to_string(&attempt.args)? {
                return Ok(Lookup::Conflict);
            }
            return Ok(Lookup::Duplicate(serde_json::from_str(&row.result)?));
        }
        // Pruning watermark: a late retry of a pruned request looks new, and would be applied
        // twice. The watermark only rises, so this check holds even if a clock jumps.
        match attempt.created_at {
            Some(created_at) if created_at.get() <= self.watermark()? => Ok(Lookup::Expired),
            _ => Ok(Lookup::New),
        }
    }

    /// Call this in the same transaction as the request's own writes.
    pub fn record(&self, attempt: &Attempt<'_>, result: &impl Serialize) -> Result<()> {
        let row = vec![
            attempt.id.as_str().into(),
            serde_json::to_string(&attempt.args)?.into(),
            serde_json::to_string(result)?.into(),
            attempt.created_at.map(CreatedAt::get).into(),
        ];
        self.sql.exec("INSERT INTO requests VALUES (?, ?, ?, ?)", row)?;
        Ok(())
    }

    fn prune(&self) -> Result<()> {
        let cutoff = now() - retention_ms(&self.env)?;
        let query = "SELECT * FROM requests WHERE created_at < ? ORDER BY created_at LIMIT ?";
        let expired: Vec<Row> =
            self.sql.exec(query, vec![cutoff.into(), PRUNE_BATCH.into()])?.to_array()?;
        let Some(newest) = expired.last().and_then(|row| row.created_at) else { return Ok(()) };
        self.store.put("watermark", &self.watermark()?.max(newest))?;
        for row in expired {
            self.sql.exec("DELETE FROM requests WHERE id = ?", vec![row.id.into()])?;
        }
        Ok(())
    }

    fn watermark(&self) -> Result<i64> {
        Ok(self.store.get("watermark")?.unwrap_or(0))
    }
}
