//! Delivers or drops a request that the network has held.

use std::rc::Rc;

use protocol::host::{Envelope, Unavailable};
use protocol::ids::{Label, NodeId};
use protocol::trace::{Code, TraceKind};

use super::Runner;
use crate::client::{HeldRequest, held_requests};
use crate::driver::{Answer, Driver};

impl<D: Driver + 'static> Runner<D> {
    /// The client's `nth` oldest held request.
    pub(super) async fn held_request(
        &mut self,
        client: &Label,
        nth: u64,
    ) -> Result<HeldRequest, String> {
        self.read_log().await?;
        let mut held = held_requests(self.log.iter(), &NodeId::Client(client.clone()));
        match usize::try_from(nth).ok().filter(|nth| (1..=held.len()).contains(nth)) {
            Some(nth) => Ok(held.swap_remove(nth - 1)),
            None if held.is_empty() => Err(format!(
                "the network holds no request from {client}: first use hold request from {client}"
            )),
            None => Err(format!("the network holds fewer than {nth} requests from {client}")),
        }
    }

    /// The client has given up on the request, so it learns nothing, and may be paused or have ended.
    pub(super) async fn deliver_request(&mut self, client: &Label, nth: u64) -> Result<(), String> {
        let held = self.held_request(client, nth).await?;
        let request = held.request().ok_or("the log has no valid body for this request")?;
        self.sync_clock(&held.to).await?;
        self.log_for(client, &held, TraceKind::RequestReleased { to: held.to.clone() }).await?;
        let envelope = Envelope {
            request: Some(held.message.clone()),
            from: Some(client.clone()),
            lamport: held.lamport,
            ..Envelope::default()
        };
        let driver = Rc::clone(&self.driver);
        match self.while_polling(driver.send(&held.to, &envelope, &request)).await? {
            // In any other case, the object logs what became of it.
            Answer::Unavailable(Unavailable::Down | Unavailable::Unreachable) => {
                self.log_for(client, &held, TraceKind::RequestDropped { to: held.to.clone() })
                    .await?;
            }
            // Nothing would ever send it again.
            Answer::Reply { reply, .. } if reply.code() == Code::Waiting => {
                return self.close_connections(Some(client)).await;
            }
            _ => {}
        }
        self.close_connections(None).await
    }

    pub(super) async fn drop_held_request(
        &mut self,
        client: &Label,
        nth: u64,
    ) -> Result<(), String> {
        let held = self.held_request(client, nth).await?;
        self.log_for(client, &held, TraceKind::RequestDropped { to: held.to.clone() }).await?;
        self.close_connections(None).await
    }

    async fn log_for(
        &mut self,
        client: &Label,
        held: &HeldRequest,
        event: TraceKind,
    ) -> Result<(), String> {
        let now_ms = self.driver.now_ms();
        self.client_mut(client)?.log_event(now_ms, Some(&held.message), event);
        Ok(self.flush(None).await?)
    }
}
