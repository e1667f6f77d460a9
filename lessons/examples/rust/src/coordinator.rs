//! Runs two-phase commit for one transaction. Always address it with `get_by_name(txn_id)`.

use std::pin::pin;
use std::time::Duration;

use futures_util::future::{Either, join_all, select, try_join_all};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use worker::{Delay, DurableObject, Env, Request, Response, Result, State};
use worker::{console_error, console_warn, durable_object};

use crate::account::{Decision, Hold, Settle, Settlement, Vote};
use crate::error::Error;
use crate::idempotency::retention_ms;
use crate::legs::{Leg, Legs};
use crate::rpc::{call, parse, reply, serve};
use crate::storage::{Store, now};
use crate::validate::{CreatedAt, Id};

const CALL_TIMEOUT: Duration = Duration::from_secs(3);
const RECOVERY: Duration = Duration::from_secs(5);
const MAX_BACKOFF: Duration = Duration::from_secs(60);

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Run {
    txn_id: Id,
    legs: Legs,
    created_at: Option<CreatedAt>,
}

#[derive(Serialize, Deserialize)]
struct Transaction {
    run: Run,
    decision: Option<Decision>,
    /// The participants that have not acknowledged the decision.
    pending: Vec<Id>,
    retries: u32,
}

#[derive(Serialize)]
#[serde(tag = "outcome", rename_all = "kebab-case")]
enum Outcome {
    Unknown { pending: Vec<Id> },
    Preparing { pending: Vec<Id> },
    Committed { pending: Vec<Id> },
    Aborted { pending: Vec<Id> },
    Conflict,
    Expired,
}

#[durable_object(alarm)]
pub struct TransactionCoordinator {
    store: Store,
    state: State,
    env: Env,
}

impl DurableObject for TransactionCoordinator {
    fn new(state: State, env: Env) -> Self {
        Self { store: Store::new(&state), state, env }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        serve(request, async |method, body| match method {
            "run" => reply(self.run(parse(body)?).await),
            "status" => reply(self.status()),
            _ => Err(Error::UnknownRoute),
        })
        .await
    }

    async fn alarm(&self) -> Result<Response> {
        match self.load()? {
            Some(txn) if txn.pending.is_empty() => self.prune(&txn.run).await?,
            Some(txn) => self.recover(txn).await?,
            None => {}
        }
        Response::empty()
    }
}

impl TransactionCoordinator {
    async fn run(&self, run: Run) -> Result<Outcome> {
        let cutoff = now() - retention_ms(&self.env)?;
        let txn = match self.load()? {
            Some(txn) => txn,
            // Reject old transactions: this one may have finished and been pruned.
            None if run.created_at.is_some_and(|time| time.get() < cutoff) => {
                return Ok(Outcome::Expired);
            }
            None => self.begin(run.clone()).await?,
        };
        // Compare the legs: otherwise a reused ID would report success for a transfer that never ran.
        if txn.run.txn_id != run.txn_id || txn.run.legs != run.legs {
            return Ok(Outcome::Conflict);
        }

        if txn.decision.is_none() {
            let votes = join_all(run.legs.iter().map(|leg| self.prepare(&txn.run, leg))).await;
            let all_yes = votes.iter().all(|vote| matches!(vote, Some(Vote::Yes)));
            self.decide(if all_yes { Decision::Committed } else { Decision::Aborted })?;
        }
        self.finish().await?;
        self.status()
    }

    fn status(&self) -> Result<Outcome> {
        Ok(match self.load()?.map(|txn| (txn.decision, txn.pending)) {
            None => Outcome::Unknown { pending: Vec::new() },
            Some((None, pending)) => Outcome::Preparing { pending },
            Some((Some(Decision::Committed), pending)) => Outcome::Committed { pending },
            Some((Some(Decision::Aborted), pending)) => Outcome::Aborted { pending },
        })
    }

    // Alarm before PREPARE: without it, a crash would leave the participants in doubt forever.
    // The record and the alarm commit together, because nothing is awaited between them.
    async fn begin(&self, run: Run) -> Result<Transaction> {
        let pending = run.legs.iter().map(|leg| leg.account.clone()).collect();
        let txn = Transaction { run, decision: None, pending, retries: 0 };
        self.save(&txn)?;
        self.state.storage().set_alarm(RECOVERY).await?;
        Ok(txn)
    }

    async fn recover(&self, txn: Transaction) -> Result<()> {
        // Set the next alarm first: the runtime retries a failed alarm only six times, and an
        // outage can last longer.
        let backoff = MAX_BACKOFF.min(RECOVERY * 2_u32.saturating_pow(txn.retries));
        self.save(&Transaction { retries: txn.retries + 1, ..txn })?;
        self.state.storage().set_alarm(backoff).await?;
        // Log ABORT before sending it: a run that is still collecting votes could otherwise commit.
        self.decide(Decision::Aborted)?;
        self.finish().await
    }

    async fn prepare(&self, run: &Run, leg: &Leg) -> Option<Vote> {
        let hold =
            Hold { txn_id: run.txn_id.clone(), delta: leg.delta, created_at: run.created_at };
        self.try_call(&leg.account, "prepare", &hold).await
    }

    // Write-once decision: a retry or the alarm may have decided while this call awaited votes, and
    // a second decision would commit only part of the transfer. This write is the commit point.
    fn decide(&self, decision: Decision) -> Result<()> {
        let Some(txn) = self.load()?.filter(|txn| txn.decision.is_none()) else { return Ok(()) };
        self.save(&Transaction { decision: Some(decision), ..txn })
    }

    async fn finish(&self) -> Result<()> {
        if let Some(Transaction { run, decision: Some(decision), pending, .. }) = self.load()? {
            let request = Settle { txn_id: run.txn_id, created_at: run.created_at };
            try_join_all(pending.iter().map(|to| self.send_decision(to, decision, &request)))
                .await?;
        }
        Ok(())
    }

    async fn send_decision(&self, to: &Id, decision: Decision, request: &Settle) -> Result<()> {
        let method = if decision == Decision::Committed { "commit" } else { "abort" };
        let Some(response) = self.try_call(to, method, request).await else { return Ok(()) };

        // Check the acknowledgment: counting every response would hide a participant that did the
        // opposite. `Expired` counts, because a participant prunes only transactions that it has
        // settled.
        if ![Settlement::Settled(decision), Settlement::Expired].contains(&response) {
            let id = &request.txn_id;
            console_error!(
                "Transaction {id} is {decision:?}, but account {to} reports {response:?}."
            );
            return Ok(());
        }
        let Some(mut txn) = self.load()? else { return Ok(()) };
        txn.pending.retain(|account| account != to);
        self.save(&txn)
    }

    // Timeout on every call: one unresponsive participant would block the client and the alarm
    // handler. Returns `None` if no response arrived, in which case the call may or may not have run.
    async fn try_call<T: DeserializeOwned>(
        &self,
        account: &Id,
        method: &str,
        body: &impl Serialize,
    ) -> Option<T> {
        let response = pin!(async {
            let stub = self.env.durable_object("ACCOUNT")?.get_by_name(account.as_str())?;
            let mut response = call(&stub, method, body).await?;
            match response.status_code() {
                200 => response.json().await,
                _ => Err(response.text().await?.into()),
            }
        });
        let result = match select(response, pin!(Delay::from(CALL_TIMEOUT))).await {
            Either::Left((result, _)) => result,
            Either::Right(_) => Err(format!("No response in {CALL_TIMEOUT:?}.").into()),
        };
        result.inspect_err(|error| console_warn!("A call to {account} failed. {error}")).ok()
    }

    // Prune late: a retry that found no record would start again. `run` rejects it after one
    // retention period, and the second period is a margin for clock skew.
    async fn prune(&self, run: &Run) -> Result<()> {
        let Some(created_at) = run.created_at else { return Ok(()) };
        let wait_ms = created_at.get() + 2 * retention_ms(&self.env)? - now();
        let storage = self.state.storage();
        if wait_ms > 0 { storage.set_alarm(wait_ms).await } else { storage.delete_all().await }
    }

    fn load(&self) -> Result<Option<Transaction>> {
        self.store.get("transaction")
    }

    fn save(&self, txn: &Transaction) -> Result<()> {
        self.store.put("transaction", txn)
    }
}
