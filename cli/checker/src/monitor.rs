//! The interface through which a contract watches a run.

use crate::call::{Request, Response};
use crate::time::Millis;

#[derive(Clone, Debug)]
pub(crate) struct Violation {
    /// The invariant's name in the contract.
    pub(crate) invariant: &'static str,
    pub(crate) detail: String,
}

pub(crate) type Check<T = ()> = Result<T, Violation>;

pub(crate) fn violated<T>(invariant: &'static str, detail: impl Into<String>) -> Check<T> {
    Err(Violation { invariant, detail: detail.into() })
}

/// Watches one run. The methods with defaults matter only for a class that calls participants.
pub(crate) trait Monitor {
    /// A request reached the Durable Object.
    fn invoke(&mut self, call: usize, request: &Request, now: Millis);

    /// A response left the Durable Object. It is judged even if the network then loses it.
    fn complete(&mut self, call: usize, response: &Response, now: Millis) -> Check;

    /// Whether a client stops retrying when it gets this response.
    fn is_final(&self, _response: &Response) -> bool {
        true
    }

    /// The last moment at which the contract lets this request arrive, if that is known yet.
    fn retry_deadline(&self, request: &Request) -> Option<Millis>;

    /// A request to a participant left the Durable Object.
    fn send(&mut self, account: &str, _request: &Request) -> Check {
        violated(
            "Interface",
            format!("The class calls account `{account}`, but has no participants."),
        )
    }

    /// A request reached a participant.
    fn serve(&mut self, account: &str, _request: &Request, _now: Millis) -> Response {
        Response::Threw(format!("There is no account {account}."))
    }

    fn note_fault(&mut self) {}

    /// The violation to report if nothing more happens.
    fn unfinished(&self) -> Option<Violation> {
        None
    }
}
