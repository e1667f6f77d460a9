//! Waits for a lease or a lock to expire.

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

use super::Runner;
use crate::driver::Driver;

/// Extra time to wait after a lease's expiry, because its alarm may fire late.
pub(super) const EXPIRY_MARGIN_MS: u64 = 60;

impl<D: Driver + 'static> Runner<D> {
    /// When the lease expires, by [`Self::time_ms`].
    pub(super) async fn expiry_ms(&mut self, lease: &Name) -> Result<u64, String> {
        let until_ms = if self.held.is_some() {
            self.settle().await?;
            self.stored_expiry_ms(lease)
        } else {
            self.expiries_ms.get(lease).copied()
        };
        Ok(until_ms.ok_or("the lease has never been granted: acquire it first")?)
    }

    /// The expiry in the object's record, which is in the past if the lease is free.
    fn stored_expiry_ms(&self, lease: &Name) -> Option<u64> {
        let object =
            self.script.declarations.objects.iter().find(|it| it.name() == lease.as_str())?;
        let expiry_ms = match self.log.record(object)? {
            ObjectRecord::Lease(record) => record.holder.as_ref().map(|_| record.expires_at_ms),
            ObjectRecord::Server(record) => record.held.as_ref().map(|lock| lock.expires_at_ms),
            _ => return None,
        };
        Some(expiry_ms.map_or(0, |clock_ms| self.without_skew(object, clock_ms)))
    }

    /// When a lease's grant, its lock delay or one of its waiters next times out, or a provider's or a
    /// cache's key expires, or a payment settles.
    pub(super) fn deadline_ms(&self, object: &NodeId) -> Option<u64> {
        let record = match self.log.record(object)? {
            ObjectRecord::Lease(record) => record,
            ObjectRecord::Provider(record) => {
                let all = record.next_expiry_ms().into_iter().chain(record.next_settlement_ms());
                let expiry_ms = self.without_skew(object, all.min()?);
                return Some(expiry_ms).filter(|at_ms| *at_ms > self.time_ms());
            }
            ObjectRecord::Cache(record) => {
                let expiry_ms = self.without_skew(object, record.next_expiry_ms()?);
                return Some(expiry_ms).filter(|at_ms| *at_ms > self.time_ms());
            }
            _ => return None,
        };
        let expiry = record.holder.as_ref().map(|_| record.expires_at_ms);
        let delay = record.lock_delay.as_ref().map(|delay| delay.until_ms);
        // A waiter times out just after its deadline.
        let waiters = record.waiters.iter().map(|waiter| waiter.deadline_ms + 1);
        let all = waiters.chain(expiry).chain(delay).map(|at_ms| self.without_skew(object, at_ms));
        all.filter(|at_ms| *at_ms > self.time_ms()).min()
    }

    fn without_skew(&self, object: &NodeId, clock_ms: u64) -> u64 {
        let offset_ms = self.log.iter().rev().find_map(|event| match event.kind {
            TraceKind::ClockSet { offset_ms } if event.node == *object => Some(offset_ms),
            _ => None,
        });
        clock_ms.saturating_add_signed(-offset_ms.unwrap_or(0))
    }

    pub(super) async fn wait_for_expiry(&mut self, lease: &Name) -> Result<(), String> {
        let until_ms = self.expiry_ms(lease).await?;
        self.renew_until(until_ms).await?;
        if self.held.is_some() {
            return self.skip_to(until_ms).await;
        }
        // The driver's clock can lag behind the lab's. The next client event would then have a
        // timestamp from before the expiry. With an event stream, this read costs no request.
        self.read_log().await?;
        let until_ms = until_ms.max(logged_expiry_ms(&self.log, lease)) + EXPIRY_MARGIN_MS;
        self.sleep(until_ms.saturating_sub(self.driver.now_ms())).await;
        Ok(())
    }
}

/// When the latest grant of `lease` expires by the log's timestamps, or 0 if the log has none.
fn logged_expiry_ms(log: &[TraceEvent], lease: &Name) -> u64 {
    let node = NodeId::Object(ObjectKind::Lease, lease.clone());
    let expiry_ms = |event: &TraceEvent| match event.kind {
        TraceKind::LeaseGranted { ttl_ms, .. } => Some(event.at_ms + ttl_ms),
        TraceKind::LeaseRenewed { expires_at_ms, clock_ms, .. } => {
            Some(event.at_ms + expires_at_ms.saturating_sub(clock_ms))
        }
        _ => None,
    };
    log.iter().rev().filter(|event| event.node == node).find_map(expiry_ms).unwrap_or(0)
}
