//! A key-value store guarded by the fencing tokens of one lease. A holder claims it, then reads,
//! then writes.

use serde::{Deserialize, Serialize};
use serde_json::json;
use worker::{DurableObject, Env, Request, Response, Result, State, durable_object};

use crate::error::Error;
use crate::idempotency::{Attempt, IdempotencyLog, Lookup};
use crate::rpc::{parse, reply, serve};
use crate::storage::Store;
use crate::validate::{CreatedAt, Id, Text, Token};

type Value = Text<8192>;

#[derive(Deserialize)]
struct Claim {
    token: Token,
}

#[derive(Deserialize)]
struct Read {
    key: Id,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Write {
    token: Token,
    write_id: Id,
    key: Id,
    value: Value,
    created_at: Option<CreatedAt>,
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
    Fenced { high_water_mark: i64 },
    Unclaimed,
    Conflict,
    Expired,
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

    fn write(&self, Write { token, write_id, key, value, created_at }: Write) -> Result<Outcome> {
        // Idempotency key: a retry would be applied twice. This check comes before the fence and
        // ignores the token, so a client that has since lost its lease still learns that its write
        // was applied.
        let attempt = Attempt { id: &write_id, args: json!([key, value]), created_at };
        match self.writes.find(&attempt)? {
            Lookup::New => {}
            Lookup::Duplicate(version) => return Ok(Outcome::Duplicate { version }),
            Lookup::Conflict => return Ok(Outcome::Conflict),
            Lookup::Expired => return Ok(Outcome::Expired),
        }

        // Fencing check: a holder that paused past its expiry would overwrite its successor's data.
        // An equal token passes, so one grant covers many writes.
        let high_water_mark = self.high_water_mark()?;
        if token.get() < high_water_mark {
            return Ok(Outcome::Fenced { high_water_mark });
        }
        if token.get() > high_water_mark {
            return Ok(Outcome::Unclaimed);
        }

        // No await between check and write: a newer holder could write in the gap, and then be
        // overwritten.
        let entry = Entry { value: Some(value), version: self.read(&key)?.version + 1 };
        self.store.transaction(|| {
            self.store.put(&format!("entry:{key}"), &entry)?;
            self.writes.record(&attempt, &entry.version)
        })?;
        Ok(Outcome::Applied { version: entry.version })
    }

    // One fence for all keys: with one per key, a stale holder could write any key that its
    // successor has not touched.
    fn high_water_mark(&self) -> Result<i64> {
        Ok(self.store.get("highWaterMark")?.unwrap_or(0))
    }
}
