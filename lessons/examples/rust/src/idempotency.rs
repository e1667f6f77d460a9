//! Stores the result of each request under its idempotency key.

use std::cmp;

use base16ct::HexDisplay;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};
use worker::js_sys::{Number, Reflect};
use worker::{Env, Result, SqlStorage, State};

use crate::storage::{Store, now};
use crate::validate::Timestamp;

const DEFAULT_RETENTION_MS: i64 = 7 * 24 * 60 * 60 * 1000;
const PRUNE_BATCH: i64 = 100;
const SCHEMA: &str = "
    CREATE TABLE IF NOT EXISTS requests (
        id TEXT PRIMARY KEY, args TEXT NOT NULL, result TEXT NOT NULL, created_at INTEGER
    ) STRICT;
    CREATE INDEX IF NOT EXISTS requests_by_age ON requests (created_at)";

/// How long a client can keep retrying a request and still learn its result.
pub fn retention_ms(env: &Env) -> Result<i64> {
    // `Env::var` accepts only strings, but an unquoted value in wrangler.toml is a number.
    let value = Reflect::get(env, &"RETENTION_MS".into())?;
    if value.is_undefined() {
        return Ok(DEFAULT_RETENTION_MS);
    }
    match value.as_f64().or_else(|| value.as_string()?.parse().ok()) {
        Some(ms) if ms > 0.0 && Number::is_safe_integer(&ms.into()) => Ok(ms as i64),
        _ => Err(format!("RETENTION_MS must be a positive integer, but is {value:?}.").into()),
    }
}

pub struct Attempt<'a> {
    /// The idempotency key.
    pub id: &'a str,
    /// The arguments that a retry must repeat.
    pub args: Value,
    /// When the client first sent the request. Without this, the record is never pruned.
    pub created_at: Option<Timestamp>,
    /// The last time at which the request may take effect.
    pub not_after_ms: Option<Timestamp>,
}

impl Attempt<'_> {
    /// The SHA-256 digest of the arguments as JSON.
    pub fn digest(&self) -> String {
        format!("{:x}", HexDisplay(&Sha256::digest(self.args.to_string())))
    }

    /// The arguments as JSON, and their digest. A record holds either one.
    fn fingerprints(&self) -> [String; 2] {
        [self.args.to_string(), self.digest()]
    }
}

pub enum Lookup<T> {
    New,
    Duplicate(T),
    /// The key was used with other arguments.
    Conflict,
    /// The request is too old to tell whether it ran.
    Expired,
    /// The request is new, but arrived after its deadline.
    Timeout,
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
        Self { sql: state.storage().sql(), store: Store::new(state), env }
    }

    pub fn find<T: DeserializeOwned>(&self, attempt: &Attempt<'_>) -> Result<Lookup<T>> {
        if let Some(row) = self.load(attempt.id)? {
            // Compare the arguments: otherwise a reused key would report success for a request
            // that never ran.
            if !attempt.fingerprints().contains(&row.args) {
                return Ok(Lookup::Conflict);
            }
            return Ok(Lookup::Duplicate(serde_json::from_str(&row.result)?));
        }
        // Pruning watermark: a late retry of a pruned request looks new, and would be applied
        // twice. The watermark only rises, so this check holds even if a clock jumps.
        let watermark = self.watermark()?;
        if attempt.created_at.is_some_and(|created_at| created_at.get() <= watermark) {
            return Ok(Lookup::Expired);
        }

        // Deadline: rejections are not recorded, so a late duplicate of a rejected request would
        // take effect after its client gave up. This check comes last, so a late retry still
        // learns that it was applied.
        if attempt.not_after_ms.is_some_and(|deadline| now() > deadline.get()) {
            return Ok(Lookup::Timeout);
        }
        Ok(Lookup::New)
    }

    /// Call this in the same transaction as the request's own writes.
    pub fn record(&self, attempt: &Attempt<'_>, result: &impl Serialize) -> Result<()> {
        // Create the table late: in a constructor, a read of a mistyped name would leave a
        // database behind.
        self.sql.exec(SCHEMA, None)?;
        let [json, digest] = attempt.fingerprints();
        let row = vec![
            attempt.id.into(),
            cmp::min_by_key(json, digest, String::len).into(),
            serde_json::to_string(result)?.into(),
            attempt.created_at.map(Timestamp::get).into(),
        ];
        self.sql.exec("INSERT INTO requests VALUES (?, ?, ?, ?)", row)?;
        Ok(())
    }

    /// Prunes old records, then returns the one for `id`.
    fn load(&self, id: &str) -> Result<Option<Row>> {
        let cutoff = now() - retention_ms(&self.env)?;
        let query = "SELECT name FROM sqlite_master WHERE name = 'requests'";
        if self.sql.exec(query, None)?.to_array::<Value>()?.is_empty() {
            return Ok(None);
        }
        self.prune(cutoff)?;
        let query = "SELECT * FROM requests WHERE id = ?";
        Ok(self.sql.exec(query, vec![id.into()])?.to_array()?.pop())
    }

    fn prune(&self, cutoff: i64) -> Result<()> {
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
