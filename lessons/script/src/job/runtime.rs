//! The ways into the interpreter, as a table that only a [`Code`] has.
//!
//! A release build splits a page's wasm by what can call what. The runner is in the first download, and
//! most scripts have no model. So it calls through this table, and the interpreter arrives only with
//! the code that makes a model, which is behind [`compiler`](crate::compiler).

use std::sync::Arc;

use protocol::invariant::{Judge, StatedRule};

use super::{Clock, Code, Interpreter, Invocation, JobRun, Next, Place, Turn, Values, deadlines};
use crate::ClientCommand;
use crate::client::Outcome;

type Advance =
    fn(Interpreter<'_>, &mut JobRun, Option<&Outcome>, Clock) -> Result<Option<Turn>, String>;
type Deadlines = fn(&[(Interpreter<'_>, &JobRun)], &[StatedRule], Values<'_>, u64) -> Vec<u64>;

/// Each entry is the function of that name.
pub(crate) struct Runtime {
    pub(crate) next: fn(Interpreter<'_>, &JobRun, Clock) -> Result<Next, String>,
    pub(crate) place: fn(Interpreter<'_>, &JobRun) -> Option<Place>,
    pub(crate) has_reached: fn(Interpreter<'_>, &JobRun, usize) -> bool,
    pub(crate) advance: Advance,
    pub(crate) begin: fn(Interpreter<'_>, &mut JobRun, &Invocation) -> Result<(), String>,
    pub(crate) deadlines_ms: Deadlines,
    pub(crate) opening_requests: fn(&Code) -> Result<Vec<ClientCommand>, String>,
    pub(crate) longest_ttl_ms: fn(&Code) -> u64,
    pub(crate) judge: fn(Arc<Code>) -> Arc<dyn Judge>,
}

pub(super) static RUNTIME: Runtime = Runtime {
    next: |it, run, clock| it.next(run, clock),
    place: |it, run| it.place(run),
    has_reached: |it, run, line| it.has_reached(run, line),
    advance: |it, run, outcome, clock| it.advance(run, outcome, clock),
    begin: |it, run, invocation| it.begin(run, invocation),
    deadlines_ms: deadlines::deadlines_ms,
    opening_requests: Code::opening_requests,
    longest_ttl_ms: deadlines::longest_ttl_ms,
    judge: |code| code,
};
