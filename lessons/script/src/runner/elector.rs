//! Runs a candidate's attempts to acquire or renew a Kubernetes-style lease.

use protocol::ids::{Label, Name, NodeId, ObjectKind, TtlMs};
use protocol::trace::Code;

use super::Runner;
use crate::client::{Move, Outcome};
use crate::driver::Driver;

/// How long a follower waits before its next attempt.
const RETRY_MS: u64 = 400;

impl<D: Driver + 'static> Runner<D> {
    /// Makes one attempt or, if `waits` is set, retries until the client is the leader.
    pub(super) async fn elect(
        &mut self,
        client: &Label,
        name: &Name,
        ttl_ms: TtlMs,
        waits: bool,
    ) -> Result<Outcome, String> {
        loop {
            let outcome = self.try_acquire_or_renew(client, name, ttl_ms).await?;
            if !waits || outcome.code() == Code::Stored {
                return Ok(outcome);
            }
            let expiry_ms = self.client_mut(client)?.election_expiry_ms(name);
            self.back_off(expiry_ms, RETRY_MS).await?;
        }
    }

    async fn try_acquire_or_renew(
        &mut self,
        client: &Label,
        name: &Name,
        script_ttl: TtlMs,
    ) -> Result<Outcome, String> {
        let server = NodeId::Object(ObjectKind::Apiserver, name.clone());
        let is_disturbed = self.is_disturbed(client, &[ObjectKind::Apiserver]);
        let ttl_ms = if is_disturbed || self.held.is_some() {
            script_ttl
        } else {
            self.scaler.scale(script_ttl.get())?
        };
        let duration_s = u32::try_from(ttl_ms.get().div_ceil(1_000)).unwrap_or(u32::MAX);
        let sent_at_ms = self.driver.now_ms();
        let request = self.client_mut(client)?.election_request(sent_at_ms, name, duration_s);
        let id = self.send_request(client, server.clone(), request)?;
        let mut outcome = self.await_response(id).await?;
        if !is_disturbed {
            self.scaler.record_rtt(self.driver.now_ms().saturating_sub(sent_at_ms));
        }
        if outcome.code() == Code::Conflict {
            // The cached lease is stale, so discard it and read the current one.
            self.client_mut(client)?.forget_election(name);
            let request = self.client_mut(client)?.election_request(sent_at_ms, name, duration_s);
            let id = self.send_request(client, server.clone(), request)?;
            outcome = self.await_response(id).await?;
        }
        if !matches!(outcome.code(), Code::Found | Code::Missing) {
            return Ok(outcome);
        }
        let now_ms = self.driver.now_ms();
        match self.client_mut(client)?.next_move(now_ms, name, duration_s) {
            Move::Follows => Ok(Outcome::Checked(&Code::Follows)),
            Move::Request(request) => {
                let id = self.send_request(client, server, *request)?;
                self.await_response(id).await
            }
        }
    }
}
