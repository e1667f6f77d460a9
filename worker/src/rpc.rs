//! Typed internal calls to Durable Objects. Only this module knows their wire format.
//!
//! Each recipient has an enum of calls and an enum of replies: [`object`], [`lab`] and [`room`]. On
//! the wire, a call is a POST to a path under `/internal/`, and a reply is a status and a body.
//!
//! The wire format must not change, because two releases call each other during a rolling deploy.
//! `rpc/tests.rs` pins it.

pub(crate) mod existence;
pub(crate) mod internal;
pub(crate) mod lab;
pub(crate) mod object;
pub(crate) mod report;
pub(crate) mod room;
pub(crate) mod transport;

#[cfg(test)]
mod tests;
