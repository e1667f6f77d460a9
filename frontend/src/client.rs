//! The connection to a lab: HTTP calls, the event WebSocket, and the live and simulated drivers.

pub(crate) mod api;
pub(crate) mod live;
pub(crate) mod reconnect;
pub(crate) mod simulated;
pub(crate) mod socket;
pub(crate) mod watch;
