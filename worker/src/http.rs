//! The public HTTP API's routes, requests, validation and responses.

pub(crate) mod body;
pub(crate) mod client_trace;
pub(crate) mod fields;
pub(crate) mod origin;
pub(crate) mod request;
pub(crate) mod response;
pub(crate) mod routes;
mod validation;
