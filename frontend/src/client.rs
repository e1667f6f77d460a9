//! The connection to a lab: HTTP calls, the event stream, and the live and simulated drivers.

pub(crate) mod transport;
pub(crate) mod api;
pub(crate) mod challenge;
pub(crate) mod idle;
pub(crate) mod known_request;
mod lab_polling;
pub(crate) mod lesson;
pub(crate) mod live;
pub(crate) mod polling;
pub(crate) mod reconnect;
pub(crate) mod retry;
pub(crate) mod room_polling;
pub(crate) mod search;
pub(crate) mod searcher;
pub(crate) mod simulated;
pub(crate) mod socket;
pub(crate) mod traffic;
pub(crate) mod lab_view;
mod websocket;
