//! The client side of Redlock: request the lock from all servers concurrently and count the grants.
//!
//! Invariant: the servers are independent. Only the client concludes that it holds a majority, and
//! it gets no fencing token that a resource could compare.

use protocol::ids::{Label, NodeId, ObjectKind, TtlMs};
use protocol::object::Request;
use protocol::server::{Lock, Unlock};
use protocol::trace::Code;

use super::Runner;
use crate::client::{Outcome, Tally};
use crate::driver::Driver;

impl<D: Driver + 'static> Runner<D> {
    /// Tries to acquire the lock. If a slow connection, and not an injected fault, makes a majority
    /// arrive too late, retries with a longer TTL.
    pub(super) async fn redlock(
        &mut self,
        client: &Label,
        script_ttl: TtlMs,
    ) -> Result<Outcome, String> {
        if self.held.is_some() || self.is_disturbed(client, &[ObjectKind::Server]) {
            let (has_majority, tally) = self.try_lock_majority(client, script_ttl).await?;
            return Ok(Outcome::Counted { has_majority, tally });
        }
        loop {
            let ttl_ms = self.scaler.scale(script_ttl.get())?;
            let sent_at_ms = self.driver.now_ms();
            let (has_majority, tally) = self.try_lock_majority(client, ttl_ms).await?;
            self.scaler.record_rtt(self.driver.now_ms().saturating_sub(sent_at_ms));
            let is_late = !has_majority && tally.is_majority();
            if !is_late || self.scaler.scale_ms(script_ttl.get()) <= ttl_ms.get() {
                return Ok(Outcome::Counted { has_majority, tally });
            }
        }
    }

    async fn try_lock_majority(
        &mut self,
        client: &Label,
        ttl_ms: TtlMs,
    ) -> Result<(bool, Tally), String> {
        let is_server = |node: &&NodeId| node.object_kind() == Some(ObjectKind::Server);
        let servers: Vec<_> =
            self.script.declarations.objects.iter().filter(is_server).cloned().collect();
        for server in &servers {
            self.sync_clock(server).await?;
        }
        let sent_at_ms = self.time_ms();
        let value = self.client_mut(client)?.next_lock_value();
        let lock = Request::Lock(Lock { value: value.clone(), ttl_ms });
        let outcomes = self.broadcast(client, &servers, &lock).await?;
        let n_locked =
            outcomes.iter().filter(|outcome| outcome.code() == Code::Locked).count() as u64;
        let tally = Tally { value: value.clone(), n_locked, n_servers: servers.len() as u64 };
        let now_ms = self.driver.now_ms();
        self.set_lock_expiry(now_ms + ttl_ms.get());
        let has_majority =
            self.client_mut(client)?.check_majority(now_ms, &tally, (sent_at_ms, ttl_ms.get()));
        if !has_majority {
            // A server that did not respond may still have granted the lock.
            let may_be_locked = servers.into_iter().zip(&outcomes);
            let may_be_locked = may_be_locked.filter(|(_, outcome)| outcome.code() != Code::Taken);
            let servers: Vec<_> = may_be_locked.map(|(server, _)| server).collect();
            self.broadcast(client, &servers, &Request::Unlock(Unlock { value })).await?;
        }
        Ok((has_majority, tally))
    }

    /// Records when every server's lock expires. Including servers that granted none is harmless,
    /// since scripts do not wait for those.
    pub(super) fn set_lock_expiry(&mut self, until_ms: u64) {
        let servers = self.script.declarations.of_kind(ObjectKind::Server);
        self.expiries_ms.extend(servers.map(|server| (server.clone(), until_ms)));
    }

    async fn broadcast(
        &mut self,
        client: &Label,
        servers: &[NodeId],
        request: &Request,
    ) -> Result<Vec<Outcome>, String> {
        let mut request_ids = Vec::new();
        for server in servers {
            request_ids.push(self.send_request(client, server.clone(), request.clone())?);
        }
        let mut outcomes = Vec::new();
        for id in request_ids {
            outcomes.push(self.await_response(id).await?);
        }
        Ok(outcomes)
    }
}
