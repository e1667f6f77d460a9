//! Workloads: what the clients do.
//!
//! Each contract has a few fixed scenarios, and a generator of random ones.
//!
//! Invariant: clients keep their side of the contract even when shrinking removes steps. A call
//! that depends on another one, as a write depends on its claim, belongs in that call's `then`, or
//! in a [`plan`] that finds it in the client's history.

pub(crate) mod account;
pub(crate) mod coordinator;
pub(crate) mod lease;
pub(crate) mod resource;

use std::rc::Rc;

use serde_json::Value;

use crate::call::{Request, Response};
use crate::random::Random;
use crate::time::{DAY, HOUR, MINUTE, Millis, RETRY_WINDOW, SECOND};

/// Leaves time for the request to arrive within the retry window.
const LATE_RETRY: Millis = RETRY_WINDOW - SECOND;
const WEEKS: Millis = 45 * DAY;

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
    pub(crate) legs: Vec<coordinator::Leg>,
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
    /// For generated scenarios. About one point in this many gets a fault.
    Random(usize),
}

#[derive(Clone)]
pub(crate) enum Step {
    Call(Invocation),
    Wait(Millis),
    /// Waits until just before the contract stops allowing this request.
    WaitForLastRetry(Request),
    SetClockBack(Millis),
    Plan(Planner),
}

/// A step's position: its client, its index, and its index in each `then` or plan that led to it.
pub(crate) type StepId = Vec<usize>;

type Planner = Rc<dyn Fn(&History) -> Vec<Step>>;
type Continuation = Rc<dyn Fn(&Response) -> Vec<Step>>;

#[derive(Clone)]
pub(crate) struct Invocation {
    pub(crate) request: Request,
    pub(crate) retries: bool,
    /// Chooses the steps that follow from the result.
    pub(crate) next: Continuation,
}

/// What one client knows.
#[derive(Default)]
pub(crate) struct History {
    pub(crate) now: Millis,
    pub(crate) calls: Vec<FinishedCall>,
}

pub(crate) struct FinishedCall {
    pub(crate) started_at: Millis,
    pub(crate) request: Request,
    /// An exception if the client gave up.
    pub(crate) response: Response,
}

impl History {
    /// The calls to one method, latest first.
    fn calls_to<'a>(&'a self, method: &'a str) -> impl Iterator<Item = &'a FinishedCall> {
        self.calls.iter().rev().filter(move |call| call.request.method == method)
    }
}

/// Chooses steps when the client reaches this one.
fn plan<Steps>(planner: impl Fn(&History) -> Option<Steps> + 'static) -> Step
where
    Steps: IntoIterator<Item = Step>,
{
    Step::Plan(Rc::new(move |history| planner(history).into_iter().flatten().collect()))
}

/// Sends an earlier request again, as a late duplicate or a retry would.
fn repeat(request: &Request) -> Step {
    Step::Call(call(&request.method, request.argument.clone()))
}

fn last_retry(request: &Request) -> [Step; 2] {
    [Step::WaitForLastRetry(request.clone()), repeat(request)]
}

/// Generates up to three clients. The first does most of the work, and the others interfere.
///
/// Each workload has its own pace, so that some are dense with races and others last for months.
fn generate_clients(
    random: &mut Random,
    names: [&'static str; 3],
    mut action: impl FnMut(&mut Random, usize) -> Vec<Step>,
) -> Vec<(&'static str, Vec<Step>)> {
    let (shortest, longest) =
        random.pick(&[(0, 20 * SECOND), (0, 20 * SECOND), (MINUTE, 3 * HOUR), (HOUR, WEEKS)]);
    let count = random.pick(&[1, 1, 2, 3]);
    let client = |(index, name)| {
        let mut steps = Vec::new();
        for _ in 0..if index == 0 { 20 } else { 6 } {
            if random.one_in(4) {
                steps.push(Step::Wait(random.duration(shortest, longest)));
            }
            steps.extend(action(random, index));
        }
        (name, steps)
    };
    names.into_iter().take(count).enumerate().map(client).collect()
}

/// After which calls a bulk scenario retries an old request: 64, 128 and so on, and the last.
fn is_checkpoint(number: usize, count: usize) -> bool {
    number == count || (number >= 64 && number.is_power_of_two())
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
