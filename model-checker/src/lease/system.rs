//! The lease model's states and transitions: a lease authority, a fenced resource, two clients and
//! the network. The authority and the resource are the Worker's state machines, restored from their
//! durable records at each step.
//!
//! Requests can be delivered in any order, at any time, or never. The alarm can fire arbitrarily
//! late. [`Action`] lists the transitions.

mod authority;
mod inputs;
mod resource;
mod transitions;

use std::fmt;

use protocol::fence::{FenceRecord, FenceRules};
use protocol::lease::{LeaseRecord, LeaseRules};

use super::client::{Client, ClientPhase, Message, Plan, Request};
use super::property::LeaseProperty;
use crate::model::Property as _;

/// The clock's initial value.
const START_MS: u64 = 1_000;

/// The state space of a client plan under a set of rules.
#[derive(Clone, Copy, Debug)]
pub struct LeaseStateSpace {
    /// The clients' behavior and the fault bounds.
    pub plan: Plan,
    /// The lease authority's rules.
    pub lease: LeaseRules,
    /// The resource's rules.
    pub fence: FenceRules,
}

/// An entry in the history of grants.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Grant {
    pub client: u8,
    /// The round whose request produced the grant. `None` if a renewal produced it, or if the
    /// authority has since lost its storage.
    pub round: Option<u8>,
    pub token: u64,
    pub ends_at_ms: u64,
    pub is_released: bool,
    /// The number of writes applied under this grant.
    pub n_applied: u8,
}

/// A client that is waiting for the lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiter {
    pub client: u8,
    pub round: u8,
    pub until_ms: u64,
    pub not_after_ms: Option<u64>,
}

/// The global state of the lease model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LeaseState {
    // Durable state.
    pub lease: LeaseRecord,
    pub fence: FenceRecord,
    /// Volatile state of the resource: writes that were admitted but whose value is not yet stored.
    pub storing: Vec<Message>,
    pub clients: [Client; 2],
    pub network: Vec<Message>,
    pub now_ms: u64,
    // How much of each bound has been used.
    pub n_ticks: u8,
    pub n_steps_back: u8,
    pub n_resends: u8,
    pub n_crashes: u8,
    /// Storage losses at the lease authority and at the resource, in that order.
    pub n_losses: [u8; 2],
    // History variables, used to check the properties.
    pub grants: Vec<Grant>,
    pub waiting: Vec<Waiter>,
    /// The index of the newest grant that has accessed the resource.
    pub newest_begun: Option<u8>,
    /// One bit for each write that has been applied.
    pub applied: u16,
    /// The client that last wrote each key.
    pub last_writer: [Option<u8>; 2],
    property_bits: u32,
}

/// A transition of the lease model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// A client in the given phase sends its next request.
    Send(u8, ClientPhase),
    /// A client sends a renewal.
    Renew(u8),
    /// A client retries a pending request.
    Resend(Message),
    /// A request is delivered. `is_heard` is whether the client receives the response.
    Deliver { message: Message, is_received: bool },
    /// The resource stores an admitted write's value: the second half of a non-atomic write.
    Complete { message: Message, is_received: bool },
    /// The clock advances by one TTL.
    Tick,
    /// The authority's clock jumps back by one TTL.
    StepBack,
    /// The authority's alarm fires.
    Alarm,
    /// The resource crashes between the two halves of a write.
    Crash,
    /// The lease authority loses its storage.
    LoseLease,
    /// The resource loses its storage.
    LoseResource,
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |client: u8| if client == 0 { "A" } else { "B" };
        let suffix = |is_received: bool| if is_received { "" } else { " (response not received)" };
        match self {
            Self::Send(client, ClientPhase::Idle) => write!(f, "{} sends a request", name(*client)),
            Self::Send(client, ClientPhase::Written) => {
                write!(f, "{} sends a release", name(*client))
            }
            Self::Send(client, _) => write!(f, "{} sends its next request", name(*client)),
            Self::Renew(client) => write!(f, "{} sends a renewal", name(*client)),
            Self::Resend(message) => write!(f, "retry sent: {message}"),
            Self::Deliver { message, is_received } => {
                write!(f, "delivered: {message}{}", suffix(*is_received))
            }
            Self::Complete { message, is_received } => {
                write!(f, "persisted: {message}{}", suffix(*is_received))
            }
            Self::Tick => f.write_str("one TTL elapses"),
            Self::StepBack => f.write_str("the clock steps back"),
            Self::Alarm => f.write_str("the alarm fires"),
            Self::Crash => f.write_str("the resource crashes"),
            Self::LoseLease => f.write_str("the lock service loses its storage"),
            Self::LoseResource => f.write_str("the resource loses its storage"),
        }
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = if self.client == 0 { "A" } else { "B" };
        match self.ask {
            Request::Acquire { .. } => write!(f, "{name} requests the lease"),
            Request::Renew { token } => write!(f, "{name} renews with token {token}"),
            Request::Claim { token, .. } => write!(f, "{name} claims with token {token}"),
            Request::Read { token: Some(token) } => write!(f, "{name} reads with token {token}"),
            Request::Read { token: None } => write!(f, "{name} reads without a token"),
            Request::Write { n, token, .. } => {
                write!(f, "{name} writes with token {token} (write {})", n + 1)
            }
            Request::Release { token } => write!(f, "{name} releases with token {token}"),
        }
    }
}

/// Returns the bit index of write `n` in [`LeaseState::applied`].
fn write_bit(message: &Message, n: u8) -> u8 {
    (message.client * 4 + message.round) * 2 + n
}

impl LeaseState {
    /// Records that the current step violated or reached `property`, if `condition` is true.
    fn flag_if(&mut self, condition: bool, property: LeaseProperty) {
        self.property_bits |= if condition { property.bit() } else { 0 };
    }
}
