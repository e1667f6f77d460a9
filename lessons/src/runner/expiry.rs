//! Waits for a lease or a lock to expire.

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use super::Runner;
use crate::driver::Driver;

/// Extra time to wait after a lease's expiry, because its alarm may fire late.
pub(super) const EXPIRY_MARGIN_MS: u64 = 60;

impl<D: Driver + 'static> Runner<D> {
    /// When the lease expires, by the driver's clock.
    pub(super) fn expiry_ms(&self, lease: &Name) -> Result<u64, String> {
        let until_ms = self.expiries_ms.get(lease).copied();
        Ok(until_ms.ok_or("the lease has never been granted: acquire it first")?)
    }

    pub(super) async fn wait_for_expiry(&mut self, lease: &Name) -> Result<(), String> {
        let until_ms = self.expiry_ms(lease)?;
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
