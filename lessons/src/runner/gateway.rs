//! Routes a client's request through a gateway resource.
//!
//! Invariant: the route is read from the gateway on every request and never cached, so breaking
//! the gateway cuts off all clients that use it.

use protocol::fence::{FenceReply, Read};
use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::object::{Reply, Request};

use super::Runner;
use crate::client::Outcome;
use crate::driver::Driver;

/// The gateway's key that enables the route when it is nonzero.
const ROUTE: &str = "route";

impl<D: Driver + 'static> Runner<D> {
    pub(super) async fn has_route(
        &mut self,
        client: &Label,
        gateway: &Name,
    ) -> Result<bool, String> {
        let key = Label::try_from(ROUTE).map_err(|error| error.to_string())?;
        let to = NodeId::Object(ObjectKind::Resource, gateway.clone());
        let read = Request::Read(Read { lease: None, token: None, key });
        let id = self.send_request(client, to, read)?;
        let outcome = self.await_response(id).await?;
        let Outcome::Reply(Reply::Resource(FenceReply::Value { value, .. })) = outcome else {
            return Ok(false);
        };
        Ok(value.is_some_and(|route| route != 0))
    }

    /// Logs that the client could not get through the gateway.
    pub(super) fn log_no_route(
        &mut self,
        client: &Label,
        gateway: &Name,
    ) -> Result<Outcome, String> {
        let now_ms = self.driver.now_ms();
        let text = format!("there is no way through {gateway}");
        self.client_mut(client)?.log_local_outcome(now_ms, text, Outcome::NoRoute.word());
        Ok(Outcome::NoRoute)
    }
}
