//! Runs two-phase commit for one transaction. Always address it with `get_by_name(txn_id)`.

use std::time::Duration;

use futures_util::future::{join_all, try_join_all};
use serde::Serialize;
use serde::de::DeserializeOwned;
use worker::{DurableObject, Env, Request, Response, Result, State};
use worker::{console_error, console_warn, durable_object};

use crate::account::{Decision, Hold, Settle, Settlement, Vote};
use crate::error::Error;
use crate::legs::Leg;
use crate::retention::{Retention, Timing};
use crate::rpc::{call_for_result, parse, reply, serve, with_timeout};
use crate::storage::Store;
use crate::transaction::{Cause, Mismatch, Outcome, Run, Transaction};
use crate::validate::Id;

const CALL_TIMEOUT: Duration = Duration::from_secs(3);
const RECOVERY: Duration = Duration::from_secs(5);
const MAX_BACKOFF: Duration = Duration::from_secs(60);
const NO_RESPONSE: &str = "no-response";

#[durable_object(alarm)]
pub struct TransactionCoordinator {
    store: Store,
    retention: Retention,
    state: State,
    env: Env,
}

impl DurableObject for TransactionCoordinator {
    fn new(state: State, env: Env) -> Self {
        let retention = Retention::new(&state, env.clone());
        Self { store: Store::new(&state), retention, state, env }
    }

    async fn fetch(&self, request: Request) -> Result<Response> {
        serve(request, async |method, body| match method {
            "run" => reply(self.run(parse(body)?).await),
            "status" => reply(self.status(parse::<Timing>(body)?.require_age()?).await),
            _ => Err(Error::UnknownRoute),
        })
        .await
    }

    async fn alarm(&self) -> Result<Response> {
        match self.load()? {
            Some(txn) if txn.pending.is_empty() => self.prune(&txn).await?,
            Some(txn) => self.recover(txn).await?,
            None => self.retention.prune_tombstone().await?,
        }
        Response::empty()
    }
}

impl TransactionCoordinator {
    async fn run(&self, run: Run) -> Result<Outcome> {
        let timing = Timing { created_at: run.created_at, not_after_ms: run.not_after_ms };
        let txn = match self.load()? {
            Some(txn) => txn,
            // Reject old transactions: this one may have finished and been pruned, or its client
            // may have given up.
            None => match self.retention.reject_if_late(timing).await? {
                Some(too_late) => return Ok(too_late),
                None => self.begin(run.clone()).await?,
            },
        };
        // Compare the legs: otherwise a reused ID would report success for a transfer that never ran.
        if txn.run.txn_id != run.txn_id || txn.run.legs != run.legs {
            return Ok(Outcome::Conflict);
        }

        if txn.decision.is_none() {
            let causes = join_all(run.legs.iter().map(|leg| self.prepare(&txn.run, leg))).await;
            // A no vote tells the client more than a missing vote: trying again at once would fail
            // too.
            let cause =
                causes.into_iter().flatten().min_by_key(|cause| cause.reason == NO_RESPONSE);
            self.decide(
                if cause.is_some() { Decision::Aborted } else { Decision::Committed },
                cause,
            )?;
        }
        self.finish().await?;
        self.status(Timing { created_at: txn.run.created_at, not_after_ms: None }).await
    }

    async fn status(&self, timing: Timing) -> Result<Outcome> {
        if let Some(txn) = self.load()? {
            return Ok(txn.into_outcome());
        }
        let too_late = self.retention.reject_if_late(timing).await?;
        Ok(too_late.unwrap_or(Outcome::Unknown { pending: Vec::new() }))
    }

    // Alarm before PREPARE: without it, a crash would leave the participants in doubt forever.
    // The record and the alarm commit together, because nothing is awaited between them.
    async fn begin(&self, run: Run) -> Result<Transaction> {
        let txn = Transaction::new(run);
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
        self.decide(
            Decision::Aborted,
            Some(Cause { account: None, reason: "interrupted".into() }),
        )?;
        self.finish().await
    }

    /// Returns a cause to abort, unless the participant votes yes.
    async fn prepare(&self, run: &Run, leg: &Leg) -> Option<Cause> {
        let hold =
            Hold { txn_id: run.txn_id.clone(), delta: leg.delta, created_at: run.created_at };
        let reason = match self.try_call(&leg.account, "prepare", &hold).await {
            Some(Vote::Yes) => return None,
            Some(Vote::No { reason }) => reason,
            None => NO_RESPONSE.into(),
        };
        Some(Cause { account: Some(leg.account.clone()), reason })
    }

    // Write-once decision: a retry or the alarm may have decided while this call awaited votes, and
    // a second decision would commit only part of the transfer. This write is the commit point.
    fn decide(&self, decision: Decision, cause: Option<Cause>) -> Result<()> {
        let Some(txn) = self.load()?.filter(|txn| txn.decision.is_none()) else { return Ok(()) };
        self.save(&Transaction { decision: Some(decision), cause, ..txn })
    }

    async fn finish(&self) -> Result<()> {
        if let Some(Transaction { run, decision: Some(decision), pending, .. }) = self.load()? {
            let request = Settle { txn_id: run.txn_id, delta: None, created_at: run.created_at };
            try_join_all(pending.iter().map(|to| self.send_decision(to, decision, &request)))
                .await?;
        }
        Ok(())
    }

    async fn send_decision(&self, to: &Id, decision: Decision, request: &Settle) -> Result<()> {
        let method = if decision == Decision::Committed { "commit" } else { "abort" };
        let Some(settlement) = self.try_call(to, method, request).await else { return Ok(()) };
        let Some(mut txn) = self.load()?.filter(|txn| txn.pending.contains(to)) else {
            return Ok(());
        };

        // Check the acknowledgment: counting every response would hide a participant that did the
        // opposite, or that no longer knows what it did. Resending cannot change that, so record it
        // for an operator.
        if settlement != Settlement::Settled(decision) {
            let id = &request.txn_id;
            console_error!("Transaction {id} is {decision:?}, but {to} reports {settlement:?}.");
            txn.mismatches.push(Mismatch { account: to.clone(), settlement });
        }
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
        let response = async {
            let stub = self.env.durable_object("ACCOUNT")?.get_by_name(account.as_str())?;
            call_for_result(&stub, method, body).await
        };
        let result = with_timeout(CALL_TIMEOUT, response).await;
        result.inspect_err(|error| console_warn!("A call to {account} failed. {error}")).ok()
    }

    // Prune late: a retry that found no record would start again. `run` rejects it after one
    // retention period, and the second period is a margin for clock skew.
    async fn prune(&self, txn: &Transaction) -> Result<()> {
        if txn.mismatches.is_empty() {
            self.retention.prune(txn.run.created_at).await?;
        }
        Ok(())
    }

    fn load(&self) -> Result<Option<Transaction>> {
        self.store.get("transaction")
    }

    fn save(&self, txn: &Transaction) -> Result<()> {
        self.store.put("transaction", txn)
    }
}
