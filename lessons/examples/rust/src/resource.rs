//! A key-value store guarded by the fencing tokens of one lease. A holder claims it, then reads,
//! then writes.

use serde::{Deserialize, Serialize};
use serde_json::json;
use worker::{DurableObject, Env, Request, Response, Result, State, durable_object};

use crate::error::Error;
use crate::idempotency::{Attempt, IdempotencyLog, Lookup};
use crate::rpc::{parse, reply, serve};
use crate::storage::Store;
use crate::validate::{Id, Integer, MAX_SAFE_INTEGER, NonEmptyText, Text, Timestamp, Token};

type Value = Text<8192>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Claim {
    token: Token,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Read {
    key: Id,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Write {
    token: Token,
    write_id: Id,
    key: Id,
    value: Value,
    /// What the write does, such as `refund 20`. A retry repeats this instead of `value` and
    /// `if_version`.
    operation: Option<NonEmptyText<8192>>,
    /// Applies the write only if the key has this version.
    if_version: Option<Integer<0, MAX_SAFE_INTEGER>>,
    created_at: Option<Timestamp>,
    not_after_ms: Option<Timestamp>,
}

#[derive(Default, Serialize, Deserialize)]
struct Entry {
    value: Option<Value>,
    /// Counts the writes to this key.
    version: i64,
}

#[derive(Serialize)]
#[serde(tag = "outcome", rename_all = "kebab-case", rename_all_fields = "camelCase")]
enum Outcome {
    Claimed,
    Applied { version: i64 },
    Duplicate { version: i64 },
    Changed { version: i64 },
    Fenced { high_water_mark: i64 },
    Unclaimed,
    Conflict,
    Expired,
    Timeout,
}

#[durable_object(fetch)]
pub struct FencedResource {
    store: Store,
    writes: IdempotencyLog,
}

impl DurableObject for FencedResource {
    fn new(state: State, env: Env) -> Self {
        Self { store: Store::new(&state), writes: IdempotencyLog::new(&state, env) }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        serve(request, async |method, body| match method {
            "claim" => reply(self.claim(parse(body)?)),
            "read" => reply(self.read(&parse::<Read>(body)?.key)),
            "write" => reply(self.write(parse(body)?)),
            _ => Err(Error::UnknownRoute),
        })
        .await
    }
}

impl FencedResource {
    fn claim(&self, Claim { token }: Claim) -> Result<Outcome> {
        let high_water_mark = self.high_water_mark()?;
        if token.get() < high_water_mark {
            return Ok(Outcome::Fenced { high_water_mark });
        }

        // Claim before reading: if only writes raised the high-water mark, the previous holder
        // could still write between the new holder's read and its first write.
        self.store.put("highWaterMark", &token)?;
        Ok(Outcome::Claimed)
    }

    fn read(&self, key: &Id) -> Result<Entry> {
        Ok(self.store.get(&format!("entry:{key}"))?.unwrap_or_default())
    }

    fn write(&self, request: Write) -> Result<Outcome> {
        let Write { token, write_id, key, value, operation, if_version, created_at, not_after_ms } =
            request;
        let by_value = match if_version {
            Some(version) => json!([key, value, version]),
            None => json!([key, value]),
        };

        // Compare the operation: a job that runs again reads a newer value, and computes another
        // one from it. Its write would get `conflict`, which the job cannot tell from a key that
        // was reused by mistake.
        let args = match operation {
            Some(operation) => json!([key, { "operation": operation }]),
            None => by_value.clone(),
        };

        // Idempotency key: a retry would be applied twice. This check comes before the fence and
        // ignores the token, so a client that has since lost its lease still learns that its write
        // was applied.
        let attempt = Attempt { id: write_id.as_str(), args, created_at, not_after_ms };
        match self.writes.find(&attempt)? {
            Lookup::New => {}
            Lookup::Duplicate(version) => return Ok(Outcome::Duplicate { version }),
            Lookup::Conflict => return Ok(Outcome::Conflict),
            Lookup::Expired => return Ok(Outcome::Expired),
            Lookup::Timeout => return Ok(Outcome::Timeout),
        }

        // Fencing check: a holder that paused past its expiry would overwrite its successor's data.
        // An equal token passes, so one grant covers many writes.
        let high_water_mark = self.high_water_mark()?;
        if token.get() < high_water_mark {
            return Ok(Outcome::Fenced { high_water_mark });
        }

        // Remember an unclaimed write: after the claim, its late duplicate would pass the fence and
        // overwrite a newer value. From now on, it applies only while the key has the version that
        // it has now.
        let current = self.read(&key)?.version;
        let by_value = Attempt { args: by_value, ..attempt };
        let id = self.unclaimed_id(&by_value, token)?;
        let unclaimed = Attempt { id: &id, ..by_value };
        let rejected_at = match self.writes.find(&unclaimed)? {
            Lookup::New => None,
            Lookup::Duplicate(version) => Some(version),
            Lookup::Conflict => return Ok(Outcome::Conflict),
            Lookup::Expired => return Ok(Outcome::Expired),
            Lookup::Timeout => return Ok(Outcome::Timeout),
        };
        if token.get() > high_water_mark {
            if rejected_at.is_none() {
                self.writes.record(&unclaimed, &current)?;
            }
            return Ok(Outcome::Unclaimed);
        }

        // Conditional write: writes with the same token all pass the fence, so a late one would
        // replace a newer one.
        if if_version.map(Integer::get).or(rejected_at).is_some_and(|version| version != current) {
            return Ok(Outcome::Changed { version: current });
        }

        // No await between check and write: a newer holder could write in the gap, and then be
        // overwritten.
        let entry = Entry { value: Some(value), version: current + 1 };
        self.store.transaction(|| {
            self.store.put(&format!("entry:{key}"), &entry)?;
            self.writes.record(&attempt, &entry.version)
        })?;
        Ok(Outcome::Applied { version: entry.version })
    }

    // One record per value: a rejected write has not used up its key, so the client may send a
    // recomputed value.
    fn unclaimed_id(&self, by_value: &Attempt<'_>, token: Token) -> Result<String> {
        // A stored record's ID may lack the digest.
        let id = format!("{}:unclaimed:{}", by_value.id, token.get());
        let plain = Attempt { id: &id, args: by_value.args.clone(), ..*by_value };
        Ok(match self.writes.find::<i64>(&plain)? {
            Lookup::Duplicate(_) => id,
            _ => format!("{id}:{}", by_value.digest()),
        })
    }

    // One fence for all keys: with one per key, a stale holder could write any key that its
    // successor has not touched.
    fn high_water_mark(&self) -> Result<i64> {
        Ok(self.store.get("highWaterMark")?.unwrap_or(0))
    }
}
