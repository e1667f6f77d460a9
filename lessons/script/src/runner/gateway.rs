//! Routes a client's request through a gateway resource.
//!
//! Invariant: the route is read from the gateway on every request and never cached, so breaking
//! the gateway cuts off all clients that use it.

use protocol::fence::{FenceReply, Read};
use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::object::{Reply, Request};
use protocol::trace::{Code, Marker, TraceKind};

use super::Runner;
use crate::client::Outcome;
use crate::driver::Driver;

/// The gateway's key that enables the route when it is nonzero.
const ROUTE: &str = "route";

impl<D: Driver + 'static> Runner<D> {
    /// Reads the route. If the client cannot get through, logs the cause and returns `false`.
    pub(super) async fn has_route(
        &mut self,
        client: &Label,
        gateway: &Name,
    ) -> Result<bool, String> {
        let key = Label::try_from(ROUTE).map_err(|error| error.to_string())?;
        let to = NodeId::Object(ObjectKind::Resource, gateway.clone());
        let read = Request::Read(Read { lease: None, token: None, key });
        let id = self.send_request(client, to, read)?;
        let note = match self.await_response(id).await? {
            Outcome::Reply(Reply::Resource(FenceReply::Value { value, .. })) => {
                if value.is_some_and(|route| route != 0) {
                    return Ok(true);
                }
                TraceKind::route_missing(gateway.as_str())
            }
            _ => TraceKind::noted(
                format!("the request fails, because the route could not be read from {gateway}"),
                Marker::Check(Code::NoRoute),
            ),
        };
        let now_ms = self.driver.now_ms();
        self.client_mut(client)?.log_event(now_ms, None, note);
        Ok(false)
    }
}
