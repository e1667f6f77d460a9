//! The network's faults on a job's request. The search tries them, and a page's controls inject them.

use serde::{Deserialize, Serialize};

/// What the network does to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mishap {
    /// The request takes effect, but its response never arrives.
    LostResponse,
    /// The client times out while the request is in flight. It may arrive later, or never.
    Timeout,
    /// The request runs as usual, and a duplicate stays in flight.
    Duplicate,
}

impl Mishap {
    /// The script command that makes it strike the next request of `client`.
    ///
    /// With `is_held`, the message in flight waits for a `deliver` command. Otherwise a request that
    /// times out never arrives, and a duplicate arrives at once.
    pub fn command(self, client: &str, is_held: bool) -> String {
        let fault = match (self, is_held) {
            (Self::LostResponse, _) => "drop reply to",
            (Self::Timeout, false) => "drop request from",
            (Self::Timeout, true) => "hold request from",
            (Self::Duplicate, false) => "duplicate request from",
            (Self::Duplicate, true) => "hold duplicate from",
        };
        format!("{fault} {client}")
    }
}
