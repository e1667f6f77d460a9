//! The contents of the request inspector.
//!
//! It joins two sources. The event log has every call and its effects ([`calls`]). Only the browser
//! that sent a request has its bodies, status code and latency ([`exchange`]). A value that neither
//! source has is shown as missing.

pub mod body;
pub mod calls;
pub mod changes;
pub mod exchange;
pub mod latest;
pub mod logged;
pub mod rows;
#[cfg(test)]
mod tests;
