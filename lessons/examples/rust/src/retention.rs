//! Prunes a coordinator's storage, and decides what it means that a transaction has no record.

use serde::{Deserialize, Serialize};
use worker::{Env, Result, State, Storage};

use crate::error::{self, Error};
use crate::idempotency::retention_ms;
use crate::storage::{Store, now};
use crate::transaction::Outcome;
use crate::validate::Timestamp;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Timing {
    pub created_at: Option<Timestamp>,
    pub not_after_ms: Option<Timestamp>,
}

impl Timing {
    // Require the age: without it, a transfer that was paid and pruned looks like one that missed
    // its deadline.
    pub fn require_age(self) -> error::Result<Self> {
        if self.not_after_ms.is_some() && self.created_at.is_none() {
            let message = "createdAt is required with notAfterMs. Repeat the createdAt of `run`. \
                If it had none, resend `run` instead.";
            return Err(Error::InvalidInput(message.into()));
        }
        Ok(self)
    }
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Tombstone {
    created_at: Option<Timestamp>,
}

pub struct Retention {
    store: Store,
    storage: Storage,
    env: Env,
}

impl Retention {
    pub fn new(state: &State, env: Env) -> Self {
        Self { store: Store::new(state), storage: state.storage(), env }
    }

    /// The rule that `run` and `status` share when they find no record. Returns `None`, without
    /// yielding to another request, if the transaction may still start.
    pub async fn reject_if_late(&self, timing: Timing) -> Result<Option<Outcome>> {
        if self.tombstone()?.is_some() {
            return Ok(Some(Outcome::Timeout));
        }
        let Timing { created_at, not_after_ms } = timing;
        let now = now();
        let cutoff = now - retention_ms(&self.env)?;

        // Age before deadline: a transfer that was paid and pruned would get `timeout`, and its
        // client would pay again.
        if created_at.is_some_and(|time| time.get() < cutoff) {
            return Ok(Some(Outcome::Expired));
        }
        if not_after_ms.is_none_or(|deadline| now <= deadline.get()) {
            return Ok(None);
        }

        // Tombstone: a delayed request with a later deadline, or a clock that steps back, would
        // start the transfer after its client has paid with a new ID.
        self.store.put("tombstone", &Tombstone { created_at })?;
        self.prune(created_at).await?;
        Ok(Some(Outcome::Timeout))
    }

    /// Deletes everything if it is old enough, or sets the alarm for that time. Without
    /// `created_at`, keeps it.
    pub async fn prune(&self, created_at: Option<Timestamp>) -> Result<()> {
        let Some(created_at) = created_at else { return Ok(()) };
        let wait_ms = created_at.get() + 2 * retention_ms(&self.env)? - now();
        if wait_ms > 0 {
            self.storage.set_alarm(wait_ms).await
        } else {
            self.storage.delete_all().await
        }
    }

    pub async fn prune_tombstone(&self) -> Result<()> {
        self.prune(self.tombstone()?.and_then(|tombstone| tombstone.created_at)).await
    }

    fn tombstone(&self) -> Result<Option<Tombstone>> {
        self.store.get("tombstone")
    }
}
