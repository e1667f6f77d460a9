//! The single writer for a set of counters. Each name has one Durable Object, so there is no leader
//! to elect.

use serde::{Deserialize, Serialize};
use serde_json::json;
use worker::{DurableObject, Env, Request, Response, Result, State, durable_object};

use crate::error::Error;
use crate::idempotency::{Attempt, IdempotencyLog, Lookup};
use crate::rpc::{parse, reply, serve};
use crate::storage::Store;
use crate::validate::{Delta, Id, MAX_AMOUNT, NoFields, Timestamp};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Apply {
    op_id: Id,
    key: Id,
    delta: Delta,
    created_at: Option<Timestamp>,
    not_after_ms: Option<Timestamp>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Read {
    key: Id,
}

#[derive(Serialize, Deserialize)]
struct Counter {
    sequence: i64,
    value: i64,
}

#[derive(Serialize)]
#[serde(tag = "outcome", rename_all = "kebab-case")]
enum Outcome {
    Applied(Counter),
    Duplicate(Counter),
    Sealed,
    Overflow,
    Conflict,
    Expired,
    Timeout,
}

#[durable_object(fetch)]
pub struct Shard {
    store: Store,
    operations: IdempotencyLog,
}

impl DurableObject for Shard {
    fn new(state: State, env: Env) -> Self {
        Self { store: Store::new(&state), operations: IdempotencyLog::new(&state, env) }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        serve(request, async |method, body| match method {
            "apply" => reply(self.apply(parse(body)?)),
            "read" => reply(self.read(&parse::<Read>(body)?.key)),
            "seal" => parse(body).and_then(|NoFields {}| reply(self.seal())),
            _ => Err(Error::UnknownRoute),
        })
        .await
    }
}

impl Shard {
    /// Adds `delta` to a counter, and gives the operation the shard's next sequence number.
    fn apply(&self, request: Apply) -> Result<Outcome> {
        let Apply { op_id, key, delta, created_at, not_after_ms } = request;

        // Idempotency key: a client whose response was lost retries, and would add its delta twice.
        let attempt =
            Attempt { id: op_id.as_str(), args: json!([key, delta]), created_at, not_after_ms };
        match self.operations.find(&attempt)? {
            Lookup::New => {}
            Lookup::Duplicate(counter) => return Ok(Outcome::Duplicate(counter)),
            Lookup::Conflict => return Ok(Outcome::Conflict),
            Lookup::Expired => return Ok(Outcome::Expired),
            Lookup::Timeout => return Ok(Outcome::Timeout),
        }

        // Seal before resharding: a client with the old shard map would make this shard a second
        // writer for a moved key.
        if self.store.get("sealed")?.unwrap_or(false) {
            return Ok(Outcome::Sealed);
        }

        // No await between read and write: awaiting a fetch or an RPC opens the input gate, and
        // loses concurrent updates.
        let before = self.read(&key)?;
        let after = Counter { sequence: before.sequence + 1, value: before.value + delta.get() };
        if after.value.abs() > MAX_AMOUNT {
            return Ok(Outcome::Overflow);
        }

        // One transaction: an error between these writes would leave a sequence number without its
        // operation.
        self.store.transaction(|| {
            self.store.put("sequence", &after.sequence)?;
            self.store.put(&format!("counter:{key}"), &after.value)?;
            self.operations.record(&attempt, &after)
        })?;
        Ok(Outcome::Applied(after))
    }

    fn read(&self, key: &Id) -> Result<Counter> {
        Ok(Counter {
            sequence: self.store.get("sequence")?.unwrap_or(0),
            value: self.store.get(&format!("counter:{key}"))?.unwrap_or(0),
        })
    }

    /// Makes the shard read-only for good, so that its counters can be copied to other shards.
    fn seal(&self) -> Result<Outcome> {
        self.store.put("sealed", &true)?;
        Ok(Outcome::Sealed)
    }
}
