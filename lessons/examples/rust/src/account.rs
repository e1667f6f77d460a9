//! A participant in two-phase commit. Amounts are integers, such as cents.

use serde::{Deserialize, Serialize};
use serde_json::json;
use worker::{DurableObject, Env, Request, Response, Result, State, durable_object};

use crate::error::Error;
use crate::idempotency::{Attempt, IdempotencyLog, Lookup};
use crate::rpc::{parse, reply, serve};
use crate::storage::Store;
use crate::validate::{Delta, Id, Integer, MAX_AMOUNT, NoFields, Timestamp};

const MAX_HOLDS: usize = 1000;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Open {
    balance: Integer<0, MAX_AMOUNT>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Hold {
    pub txn_id: Id,
    pub delta: Delta,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub created_at: Option<Timestamp>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Settle {
    pub txn_id: Id,
    /// Lets an operator send a hold as `read` returned it. It must match that hold.
    pub delta: Option<Delta>,
    pub created_at: Option<Timestamp>,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "vote", rename_all = "kebab-case")]
pub enum Vote {
    Yes,
    No { reason: String },
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "outcome", rename_all = "kebab-case")]
pub enum Decision {
    Committed,
    Aborted,
}

/// What happened to the transaction at this account, which may not be what the caller asked for.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "outcome", rename_all = "kebab-case")]
pub enum Settlement {
    Unknown,
    Expired,
    Conflict,
    #[serde(untagged)]
    Settled(Decision),
}

#[derive(Serialize)]
#[serde(tag = "outcome", rename_all = "kebab-case")]
enum Outcome {
    Opened,
    Exists,
    Open { balance: i64, available: i64, holds: Vec<Hold> },
    NotOpen,
}

#[durable_object(fetch)]
pub struct Account {
    store: Store,
    settled: IdempotencyLog,
}

impl DurableObject for Account {
    fn new(state: State, env: Env) -> Self {
        Self { store: Store::new(&state), settled: IdempotencyLog::new(&state, env) }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        serve(request, async |method, body| match method {
            "open" => reply(self.open(parse(body)?)),
            "read" => parse(body).and_then(|NoFields {}| reply(self.read())),
            "prepare" => reply(self.prepare(parse(body)?)),
            "commit" => reply(self.settle(parse(body)?, Decision::Committed)),
            "abort" => reply(self.settle(parse(body)?, Decision::Aborted)),
            _ => Err(Error::UnknownRoute),
        })
        .await
    }
}

impl Account {
    fn open(&self, Open { balance }: Open) -> Result<Outcome> {
        if self.store.get::<i64>("balance")?.is_some() {
            return Ok(Outcome::Exists);
        }
        self.store.put("balance", &balance)?;
        Ok(Outcome::Opened)
    }

    fn read(&self) -> Result<Outcome> {
        let Some(balance) = self.store.get("balance")? else { return Ok(Outcome::NotOpen) };
        let holds: Vec<Hold> = self.store.list("hold:")?;
        // Count every hold: two debits that each fit the balance could overdraw it together.
        // Pending credits don't count, because they may still abort.
        let debits: i64 = holds.iter().map(|hold| hold.delta.get().min(0)).sum();
        Ok(Outcome::Open { balance, available: balance + debits, holds })
    }

    fn prepare(&self, hold: Hold) -> Result<Vote> {
        let no = |reason: &str| Ok(Vote::No { reason: reason.into() });

        // Explicit opening: a credit to a mistyped name would create an account and strand the money.
        let Outcome::Open { balance, available, holds } = self.read()? else {
            return no("not-open");
        };

        // Repeat the vote: a duplicate PREPARE must not reserve the funds twice, or change the amount.
        let key = format!("hold:{}", hold.txn_id);
        if let Some(held) = holds.iter().find(|held| held.txn_id == hold.txn_id) {
            if held.delta != hold.delta {
                return no("conflict");
            }
            let created_at = keep_longer(held.created_at, hold.created_at);
            self.store.put(&key, &Hold { created_at, ..hold })?;
            return Ok(Vote::Yes);
        }
        let attempt = attempt(&hold.txn_id, hold.created_at);
        let Lookup::New = self.settled.find::<Decision>(&attempt)? else { return no("settled") };

        let credits: i64 = holds.iter().map(|held| held.delta.get().max(0)).sum();
        if available + hold.delta.get() < 0 {
            return no("insufficient-funds");
        }
        if balance + credits + hold.delta.get() > MAX_AMOUNT {
            return no("overflow");
        }
        if holds.len() >= MAX_HOLDS {
            return no("busy");
        }

        // Holds never time out: after a yes vote, the coordinator may have committed at the other
        // participants.
        self.store.put(&key, &hold)?;
        Ok(Vote::Yes)
    }

    fn settle(&self, request: Settle, decision: Decision) -> Result<Settlement> {
        let key = format!("hold:{}", request.txn_id);
        let hold: Option<Hold> = self.store.get(&key)?;
        if hold.as_ref().zip(request.delta).is_some_and(|(hold, delta)| hold.delta != delta) {
            return Ok(Settlement::Conflict);
        }

        // Keep heuristic decisions: an operator omits `createdAt`, so the record stays for the
        // coordinator to find.
        let created_at = match &hold {
            Some(hold) => keep_longer(hold.created_at, request.created_at),
            None => request.created_at,
        };
        let attempt = attempt(&request.txn_id, created_at);

        if hold.is_none() {
            match self.settled.find(&attempt)? {
                Lookup::New if decision == Decision::Aborted => {}
                Lookup::Duplicate(earlier) => return Ok(Settlement::Settled(earlier)),
                Lookup::Expired => return Ok(Settlement::Expired),
                _ => return Ok(Settlement::Unknown),
            }
        }

        self.store.transaction(|| {
            if let (Some(hold), Decision::Committed) = (&hold, decision) {
                let balance: i64 = self.store.get("balance")?.unwrap_or(0);
                self.store.put("balance", &(balance + hold.delta.get()))?;
            }
            self.store.delete(&key)?;
            // Tombstone: an ABORT can overtake its PREPARE, which would then reserve the funds
            // forever.
            self.settled.record(&attempt, &decision)
        })?;
        Ok(Settlement::Settled(decision))
    }
}

fn attempt(txn_id: &Id, created_at: Option<Timestamp>) -> Attempt<'_> {
    Attempt { id: txn_id.as_str(), args: json!([]), created_at, not_after_ms: None }
}

/// Picks the `createdAt` that keeps a record longer, so that an operator's call cannot get it
/// pruned early.
fn keep_longer(a: Option<Timestamp>, b: Option<Timestamp>) -> Option<Timestamp> {
    Some(std::cmp::max_by_key(a?, b?, |time| time.get()))
}
