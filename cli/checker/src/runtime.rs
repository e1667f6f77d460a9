//! The interface to workerd. `cli/check/messages.d.ts` has the same types.
//!
//! The search is a coroutine: it suspends at each [`Command`], and resumes with the result.

use std::cell::Cell;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::call::{Request, Response};
use crate::time::Millis;
use crate::trace::Failure;

/// Identifies a timer or an outgoing call. Handles increase until the Durable Object crashes.
pub(crate) type Handle = u32;

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Command {
    /// Erase the Durable Object's memory, storage and alarm.
    Reset {
        name: &'static str,
    },
    /// Deliver one input. This is the only command with a result.
    Turn {
        input: Input,
        clock: Millis,
        is_recorded: bool,
    },
    Crash,
    /// Discard the memory of an idle Durable Object. This is much cheaper than a crash.
    Hibernate,
    Report {
        report: Report,
    },
}

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Input {
    /// Construct the class, and check that it has these methods.
    Start {
        seed: u32,
        methods: &'static [&'static str],
    },
    Request {
        call: usize,
        request: Request,
    },
    /// `response` is `None` if the connection was lost.
    Response {
        handle: Handle,
        response: Option<Response>,
    },
    Timer {
        handle: Handle,
    },
    Alarm {
        retry_count: u32,
    },
}

/// What the Durable Object did between an input and its next commit.
#[derive(Default, Deserialize)]
pub(crate) struct Turn {
    pub(crate) outputs: Vec<Output>,
    pub(crate) alarm: Option<Millis>,
    /// While the input gate is closed, the first handle created inside the critical section.
    pub(crate) gate: Option<Handle>,
    /// The contents of storage, if the turn is recorded. Monitors never see them.
    pub(crate) tables: Option<Value>,
}

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Output {
    Response {
        call: usize,
        response: Response,
    },
    Request {
        handle: Handle,
        account: String,
        request: Request,
    },
    SetTimer {
        handle: Handle,
        delay: Millis,
        /// The runtime's own timeout. It gets no fault and no event, because no learner set it.
        #[serde(default)]
        is_internal: bool,
    },
    ClearTimer {
        handle: Handle,
    },
    AlarmFinished {
        error: Option<String>,
    },
    Log {
        text: String,
    },
    /// The learner's code caught an exception that no fault caused. Only recorded turns have these.
    Caught {
        error: String,
    },
    /// The learner's code reset the Durable Object, for example with `ctx.abort()`.
    Aborted {
        reason: String,
    },
    /// The class cannot be checked, for example because a method is missing.
    Invalid {
        reason: String,
    },
}

/// An update for the user. A *case* is one scenario and its faults, or all generated ones.
#[derive(Debug, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Report {
    Progress { case: String, done: usize, total: usize },
    CasePassed { case: String, schedules: usize },
    Shrinking,
    // The rest end the search.
    Survived,
    Failed { case: String, failure: Failure },
    Inconclusive { case: String, reason: String },
    Invalid { reason: String },
}

/// The search's side of the coroutine.
#[derive(Default)]
pub(crate) struct Runtime {
    command: Cell<Option<Command>>,
    result: Cell<Option<Turn>>,
}

impl Runtime {
    pub(crate) async fn execute(&self, command: Command) -> Turn {
        self.command.set(Some(command));
        self.result.set(None);
        poll_fn(|_| self.result.take().map_or(Poll::Pending, Poll::Ready)).await
    }

    pub(crate) async fn report(&self, report: Report) {
        self.execute(Command::Report { report }).await;
    }
}

/// The driver's side of the coroutine.
pub(crate) struct Coroutine {
    runtime: Rc<Runtime>,
    search: Pin<Box<dyn Future<Output = Report>>>,
}

impl Coroutine {
    pub(crate) fn new(search: impl AsyncFnOnce(&Runtime) -> Report + 'static) -> Self {
        let runtime = Rc::new(Runtime::default());
        Self { runtime: runtime.clone(), search: Box::pin(async move { search(&runtime).await }) }
    }

    /// Takes the previous command's result. Do not call it after the final report.
    pub(crate) fn resume(&mut self, result: Option<Turn>) -> Command {
        self.runtime.result.set(Some(result.unwrap_or_default()));
        match self.search.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(report) => Command::Report { report },
            Poll::Pending => self.runtime.command.take().expect("only `execute` suspends"),
        }
    }
}
