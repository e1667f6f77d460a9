//! Tells a database which connections have closed. A real one learns that from TCP.

use protocol::ids::{Label, NodeId};
use protocol::object::Request;

use super::Runner;
use crate::client::{HeldRequest, held_requests};
use crate::driver::Driver;

impl<D: Driver + 'static> Runner<D> {
    /// Rolls back what no job and no held request has a connection for. `failed` is a client that has just
    /// given up on its request. Without one, this looks at every client.
    pub(super) async fn close_connections(&mut self, failed: Option<&Label>) -> Result<(), String> {
        let database = self.script.code(&self.variant).and_then(|code| code.database());
        let Some(database) = database.cloned() else { return Ok(()) };
        self.flush(None).await?;
        self.read_log().await?;
        let clients = self.clients.values().filter(|it| failed.is_none_or(|own| own == it.name()));
        let requests = Vec::from_iter(clients.filter_map(|client| {
            let interpreter = self.script.interpreter(&self.variant, client.name().as_str())?;
            let held = held_requests(self.log.iter(), &NodeId::Client(client.name().clone()));
            let held = Vec::from_iter(held.iter().filter_map(HeldRequest::request));
            Some(interpreter.disconnect(client.job(), held.iter(), failed.is_some()))
        }));
        for request in requests {
            self.send_as_lab(&database, &Request::Disconnect(request)).await?;
        }
        Ok(())
    }
}
