//! Lock server state that is not in the durable record.

use protocol::ids::Label;
use protocol::server::LockServer;
use protocol::trace::{TraceEvent, TraceKind, sender_of};

use super::{Object, State};

/// The latest lock of a lock server. The record has only its value and its expiry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Server {
    /// The client that requested it, if the request names one.
    pub holder: Option<Label>,
    pub ttl_ms: u64,
}

impl Server {
    pub(super) fn apply(&mut self, event: &TraceEvent) {
        if let TraceKind::Locked { ttl_ms, .. } = event.kind {
            *self = Self { holder: event.request.as_ref().and_then(sender_of), ttl_ms };
        }
    }
}

impl Object {
    /// The value of this server's latest lock, if `client` requested it.
    pub(crate) fn lock_of(&self, client: &str) -> Option<&Label> {
        let State::Server(Server { holder: Some(holder), .. }) = &self.state else { return None };
        let held = self.record_of::<LockServer>()?.held.as_ref()?;
        (holder.as_str() == client).then_some(&held.value)
    }
}
