//! A workshop room's Durable Object: connections, storage and broadcasts. The rules are in
//! the `room` crate, where an `AttendeeId` identifies an attendee. An attendee who has shown the
//! room's key is a host.
//!
//! Invariant: attendees, votes and the presenter's position are persisted before they are
//! broadcast. After hibernation, the socket attachments tell who is connected.

mod polling_clients;
mod allowance;
mod attachment;
mod broadcast;
mod connection;
mod expiry;
mod history;
mod instance;
mod joining;
mod mailbox;
mod messages;
mod metering;
mod polling;
mod sockets;
mod stored_room;
mod watchdog;

pub(crate) use instance::RoomObject;
