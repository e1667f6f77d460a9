//! Grants one lease to one holder at a time. Each grant has a higher fencing token than the last.
//! A holder can pause past its expiry without noticing, so the resource must check that token.

use serde::{Deserialize, Serialize};
use serde_json::json;
use worker::{DurableObject, Env, Request, Response, Result, State, durable_object};

use crate::error::Error;
use crate::idempotency::{Attempt, IdempotencyLog, Lookup};
use crate::rpc::{parse, reply, serve};
use crate::storage::{Store, now};
use crate::validate::{Id, Integer, Timestamp, Token};

type Ttl = Integer<1, { 60 * 60 * 1000 }>;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Acquire {
    holder: Id,
    request_id: Id,
    ttl_ms: Ttl,
    created_at: Option<Timestamp>,
    not_after_ms: Option<Timestamp>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Renew {
    token: Token,
    holder: Option<Id>,
    ttl_ms: Ttl,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Release {
    token: Token,
    holder: Option<Id>,
}

#[derive(Serialize, Deserialize)]
struct Grant {
    holder: Id,
    token: i64,
    expires_at: i64,
}

impl Grant {
    /// The token is enough to identify a grant, but a `holder` must match too.
    fn matches(&self, token: Token, holder: Option<Id>) -> bool {
        self.token == token.get() && holder.is_none_or(|holder| holder == self.holder)
    }
}

#[derive(Serialize)]
#[serde(tag = "outcome", rename_all = "kebab-case", rename_all_fields = "camelCase")]
enum Outcome {
    Granted { token: i64, ttl_ms: i64 },
    Held { holder: Id, ttl_ms: i64 },
    Renewed { token: i64, ttl_ms: i64 },
    Released,
    Lost,
    Conflict,
    Expired,
    Timeout,
}

#[durable_object(fetch)]
pub struct LeaseAuthority {
    store: Store,
    requests: IdempotencyLog,
}

impl DurableObject for LeaseAuthority {
    fn new(state: State, env: Env) -> Self {
        Self { store: Store::new(&state), requests: IdempotencyLog::new(&state, env) }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        serve(request, async |method, body| match method {
            "acquire" => reply(self.acquire(parse(body)?)),
            "renew" => reply(self.renew(parse(body)?)),
            "release" => reply(self.release(parse(body)?)),
            _ => Err(Error::UnknownRoute),
        })
        .await
    }
}

impl LeaseAuthority {
    fn acquire(&self, request: Acquire) -> Result<Outcome> {
        let Acquire { holder, request_id, ttl_ms, created_at, not_after_ms } = request;
        let now = now();
        let active = self.active_grant(now)?;

        // Idempotency key: a client whose response was lost would be locked out by its own grant,
        // and a late duplicate would take the lease for a client that has already finished.
        let args = json!([holder, ttl_ms]);
        let attempt = Attempt { id: request_id.as_str(), args, created_at, not_after_ms };
        match (self.requests.find(&attempt)?, &active) {
            (Lookup::New, _) => {}
            (Lookup::Duplicate(token), Some(grant)) if grant.token == token => {
                return Ok(Outcome::Granted { token, ttl_ms: grant.expires_at - now });
            }
            (Lookup::Duplicate(_), _) => return Ok(Outcome::Lost),
            (Lookup::Conflict, _) => return Ok(Outcome::Conflict),
            (Lookup::Expired, _) => return Ok(Outcome::Expired),
            (Lookup::Timeout, _) => return Ok(Outcome::Timeout),
        }

        // No reentry by name: two processes with the same name would both hold the lease.
        if let Some(grant) = active {
            return Ok(Outcome::Held { holder: grant.holder, ttl_ms: grant.expires_at - now });
        }

        // Persistent counter: a token kept in memory restarts after a crash, and one read from a
        // clock can go backward.
        let token = self.store.get::<i64>("lastToken")?.unwrap_or(0) + 1;
        let grant = Grant { holder, token, expires_at: now + ttl_ms.get() };
        self.store.transaction(|| {
            self.store.put("lastToken", &token)?;
            self.store.put("grant", &grant)?;
            self.requests.record(&attempt, &token)
        })?;
        // Relative expiry: a client with a skewed clock would misread a timestamp.
        Ok(Outcome::Granted { token, ttl_ms: ttl_ms.get() })
    }

    fn renew(&self, Renew { token, holder, ttl_ms }: Renew) -> Result<Outcome> {
        let now = now();
        let active = self.active_grant(now)?;

        // Renewal is not acquisition: a new token would let a paused holder write stale data past
        // the fence.
        let Some(mut grant) = active.filter(|grant| grant.matches(token, holder)) else {
            return Ok(Outcome::Lost);
        };

        // Never shorten a lease: a late renewal would take away time that the holder is counting on.
        grant.expires_at = grant.expires_at.max(now + ttl_ms.get());
        self.store.put("grant", &grant)?;
        Ok(Outcome::Renewed { token: grant.token, ttl_ms: grant.expires_at - now })
    }

    fn release(&self, Release { token, holder }: Release) -> Result<Outcome> {
        // Compare before releasing: a late release would end the next holder's lease.
        if self.active_grant(now())?.is_none_or(|grant| !grant.matches(token, holder)) {
            return Ok(Outcome::Lost);
        }
        self.store.delete("grant")?;
        Ok(Outcome::Released)
    }

    // Expiry on read: an alarm can fire late, which would keep a crashed holder's lease alive.
    fn active_grant(&self, now: i64) -> Result<Option<Grant>> {
        Ok(self.store.get::<Grant>("grant")?.filter(|grant| now < grant.expires_at))
    }
}
