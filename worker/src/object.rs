//! The Durable Object that hosts a state machine. All kinds of object share this code.
//!
//! A *turn* is the result of one input: a request, a message or an alarm. The steps of a request
//! always run in this order:
//!
//! 1. Validate the whole request ([`dispatch`], [`operation`]).
//! 2. Step the state machine ([`protocol::host`]).
//! 3. Persist the record, events and alarm in one synchronous write ([`stored_object`]).
//! 4. Report the events to the lab and send messages ([`turn`], [`reporting`], [`messaging`]).
//! 5. Respond.
//!
//! The output gate already holds a response until earlier writes are durable. The code still
//! persists first, so that the order is explicit.
//!
//! Invariant: no borrow of the object's state is held across an `await`. Other requests can run at
//! that point, so state must be read again afterward.

mod caller;
mod control;
mod dispatch;
mod faults;
mod in_flight;
mod inspect;
mod instance;
mod leases;
mod lifecycle;
mod messaging;
mod metering;
mod operation;
mod reporting;
mod stored_object;
mod turn;
mod unsent_events;

pub(crate) use instance::MachineObject;
