//! Workloads: what the clients do.
//!
//! Invariant: clients keep their side of the contract even when shrinking removes calls. A call
//! that depends on another one, as a write depends on its claim, belongs in that call's `then`.

pub(crate) mod account;
pub(crate) mod coordinator;
pub(crate) mod lease;
pub(crate) mod resource;

use std::rc::Rc;

use serde_json::Value;

use crate::call::{Request, Response};
use crate::time::{MINUTE, Millis};

/// Just under the 90 minutes for which the contracts allow retries.
const LATE_RETRY: Millis = 89 * MINUTE;

#[derive(Default)]
pub(crate) struct Scenario {
    pub(crate) title: &'static str,
    pub(crate) faults: Faults,
    /// Runs first, without faults.
    pub(crate) setup: Vec<Step>,
    /// These run concurrently.
    pub(crate) clients: Vec<(&'static str, Vec<Step>)>,
    /// Runs last, without faults, to expose any damage.
    pub(crate) audit: Vec<Step>,
    /// A coordinator's participants.
    pub(crate) legs: &'static [coordinator::Leg],
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) enum Faults {
    /// For long scenarios that vary values rather than timing.
    None,
    #[default]
    Single,
    Pairs,
    /// Only outages of this node, in which calls fail quickly and exhaust any retry budget.
    OutageOf(&'static str),
}

#[derive(Clone)]
pub(crate) enum Step {
    Call(Invocation),
    Wait(Millis),
    /// Waits this long, then twice as long, and so on for weeks. Ends early if the Durable Object's
    /// periodic alarm would use up the schedule's turns.
    WaitForWeeks(Millis),
    SetClockBack(Millis),
}

type Continuation = Rc<dyn Fn(&Response) -> Vec<Step>>;

#[derive(Clone)]
pub(crate) struct Invocation {
    pub(crate) request: Request,
    pub(crate) retries: bool,
    /// Chooses the steps that follow from the result.
    pub(crate) next: Continuation,
}

fn call(method: &str, argument: Value) -> Invocation {
    let request = Request { method: method.to_owned(), argument };
    Invocation { request, retries: true, next: Rc::new(|_| Vec::new()) }
}

impl Invocation {
    fn without_retries(self) -> Self {
        Self { retries: false, ..self }
    }

    fn then(self, next: impl Fn(&Response) -> Vec<Step> + 'static) -> Step {
        Step::Call(Self { next: Rc::new(next), ..self })
    }
}
