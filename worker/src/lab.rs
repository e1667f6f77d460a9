//! The lab's Durable Object. It keeps the event log and the registry of objects, and deletes them
//! all after a day without use. Start reading at [`dispatch`].
//!
//! Invariant: every acknowledged event is persisted with its sequence number and reaches every open
//! WebSocket. Once deletion completes, none of the lab's data remains.
//!
//! The lab takes no part in protocol decisions, such as granting a lease or fencing a write. With
//! tracing off, an object only registers and reports its activity periodically.

mod hourly_count;
mod activity;
mod dispatch;
mod events;
mod guest_allowance;
mod instance;
mod lifecycle;
mod log;
mod long_poll;
mod metering;
mod rate_limit;
mod records;
mod registry;
mod sockets;
mod stored_lab;

pub(crate) use instance::LabObject;
