//! Each state that a client has reached, with its next request and what each response did to it.

use function::{Process, Span};
use indexmap::IndexMap;
use protocol::provider::Settlement;
use protocol::sim::Answer;
use protocol::sorted::SortedMap;
use protocol::trace::{Code, JobTurn, TraceEvent};
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::objects::{Id, Objects, id};
use super::system::START_MS;
use crate::client::job::JobMemory;
use crate::client::{Client, Outcome};
use crate::job::{DURATION_MAX_MS, Interpreter, Next, Response};
use crate::runner::request::RequestContext;
use crate::{ClientCommand, PlanChange, Script};

/// What can change a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Input {
    /// It sends this request, and gets this response, if any.
    Exchange(Id, Option<Id>),
    /// The same, for its watchdog.
    Renewal(Id, Option<Id>),
    /// It takes a step without a request.
    Local,
    SlowPayment(Settlement),
    Plan(PlanChange),
    Crash,
}

/// What an input does to a client.
#[derive(Clone, Copy)]
pub(super) struct Transition {
    pub(super) next: Id,
    pub(super) line: Option<LineRun>,
    pub(super) has_retried: bool,
}

/// One step of a client, with the code that follows it.
#[derive(Clone, Copy)]
pub(super) struct LineRun {
    pub(super) client: usize,
    /// Its position among the [stretches](Clients::stretches).
    pub(super) stretch: usize,
    pub(super) result: LineResult,
    /// The statement by which the client then gives up on its attempt or iteration, or else the loop
    /// that starts it over.
    pub(super) exit: Option<Span>,
    /// The loop that it then goes on in, unless that starts it over.
    pub(super) repeated: Option<Span>,
}

/// The code that one transition exercises.
pub(super) struct Stretch {
    pub(super) call: Span,
    pub(super) result: LineResult,
    /// The exits and assertions after the call.
    pub(super) passed: Vec<Span>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LineResult {
    Succeeded,
    /// The object accepted the request, but had seen it before.
    Duplicate,
    /// A statement has yet to get its lock.
    Waiting,
    Failed,
}

impl From<Option<&Outcome>> for LineResult {
    fn from(outcome: Option<&Outcome>) -> Self {
        match outcome {
            Some(outcome) if outcome.code() == Code::Waiting => Self::Waiting,
            Some(outcome) if Response::from(outcome) != Response::Accepted => Self::Failed,
            Some(outcome) if outcome.code() == Code::Duplicate => Self::Duplicate,
            _ => Self::Succeeded,
        }
    }
}

/// Times are in ms of held time since the run began.
pub(super) struct Clients<'a> {
    script: &'a Script,
    /// The setup's events, which have each store's rules.
    setup: Vec<TraceEvent>,
    pub(super) interpreters: Vec<Interpreter<'a>>,
    pub(super) stretches: Vec<Stretch>,
    /// By the client's position and its memory.
    states: IndexMap<(usize, JobMemory), Client, FxBuildHasher>,
    requests: FxHashMap<(Id, u64), Option<Id>>,
    transitions: FxHashMap<(Id, Input, u64), Transition>,
}

impl<'a> Clients<'a> {
    pub(super) fn new(
        script: &'a Script,
        interpreters: Vec<Interpreter<'a>>,
        setup: Vec<TraceEvent>,
    ) -> Self {
        let (stretches, states, requests, transitions) = Default::default();
        Self { script, setup, interpreters, stretches, states, requests, transitions }
    }

    pub(super) fn len(&self) -> usize {
        self.states.len()
    }

    pub(super) fn get(&self, state: Id) -> &Client {
        &self.states[state as usize]
    }

    pub(super) fn n_transitions(&self) -> usize {
        self.requests.len() + self.transitions.len()
    }

    pub(super) fn position(&self, state: Id) -> usize {
        self.with_position(state).0
    }

    /// The state in which the client at `position` knows what `state` does, and runs this renamed process.
    pub(super) fn moved(&mut self, state: Id, position: usize, process: Option<Process>) -> Id {
        let mut client = self.get(state).under_name(self.interpreters[position].client);
        client.job_mut().take_renamed(process);
        self.add(position, client)
    }

    fn with_position(&self, state: Id) -> (usize, &Client) {
        let ((position, _), client) =
            self.states.get_index(state as usize).expect("a stored state");
        (*position, client)
    }

    /// Stores a state of the client at `position`.
    pub(super) fn add(&mut self, position: usize, mut client: Client) -> Id {
        client.reported(u64::MAX);
        client.stop_tracing();
        let entry = self.states.entry((position, client.job_memory()));
        let position = entry.index();
        entry.or_insert(client);
        id(position)
    }

    /// The next step's request, if it has one.
    pub(super) fn request(
        &mut self,
        state: Id,
        now_ms: u64,
        objects: &mut Objects<'_>,
    ) -> Result<Option<Id>, String> {
        if let Some(known) = self.requests.get(&(state, now_ms)) {
            return Ok(*known);
        }
        let (position, client) = self.with_position(state);
        let interpreter = self.interpreters[position];
        let request = match client.next_step(interpreter, now_ms)? {
            Next::Request(command) => Some(self.build(state, &command, objects)?),
            _ => None,
        };
        self.requests.insert((state, now_ms), request);
        Ok(request)
    }

    /// The request that a client sends for `command`.
    pub(super) fn build(
        &self,
        state: Id,
        command: &ClientCommand,
        objects: &mut Objects<'_>,
    ) -> Result<Id, String> {
        let client = self.get(state);
        let clients = SortedMap::from([(client.name().clone(), client.clone())]);
        let context =
            RequestContext::of_job(&self.script.declarations, &clients, client, &self.setup);
        let (to, request) = context.request(command)?.ok_or("this command is not a request")?;
        objects.add_request(&to, request)
    }

    pub(super) fn take(
        &mut self,
        state: Id,
        input: Input,
        now_ms: u64,
        objects: &Objects<'_>,
    ) -> Result<Transition, String> {
        if let Some(known) = self.transitions.get(&(state, input, now_ms)) {
            return Ok(*known);
        }
        let (position, client) = self.with_position(state);
        let (interpreter, mut client) = (self.interpreters[position], client.clone());
        client.hold_time(START_MS + now_ms);
        let outcome = match input {
            Input::Exchange(request, reply) | Input::Renewal(request, reply) => {
                let (node, request) = objects.request(request).clone();
                let sent = client.send(0, objects.nodes[node].clone(), request);
                let reply = reply.map(|reply| objects.reply(reply).clone());
                Some(client.receive(
                    0,
                    &sent,
                    reply.map(|reply| Answer::Reply { reply, lamport: 0 }),
                ))
            }
            Input::Local | Input::SlowPayment(_) | Input::Plan(_) | Input::Crash => None,
        };
        let (n_retries, mut line) = (client.job().n_retries, None);
        match input {
            Input::Exchange(..) | Input::Local => {
                line = Some(self.step(position, &mut client, outcome.as_ref(), now_ms)?);
            }
            Input::SlowPayment(settlement) => client.slow_payment(settlement),
            Input::Plan(change) => client.change_plan(change),
            Input::Crash => client.crash(interpreter, 0),
            Input::Renewal(..) => {}
        }
        let has_retried = client.job().n_retries > n_retries;
        client.forget_retries(interpreter);
        let result = Transition { next: self.add(position, client), line, has_retried };
        self.transitions.insert((state, input, now_ms), result);
        Ok(result)
    }

    fn step(
        &mut self,
        position: usize,
        client: &mut Client,
        outcome: Option<&Outcome>,
        now_ms: u64,
    ) -> Result<LineRun, String> {
        let interpreter = self.interpreters[position];
        let span =
            |client: &Client| interpreter.place(client.job()).map(|it| it.span).unwrap_or_default();
        let (call, result) = (span(client), outcome.into());
        let turn = client.end_step(interpreter, outcome, (0, now_ms))?;
        if client.job().wakes_at_ms > Some(now_ms + DURATION_MAX_MS) {
            let problem = "the search can skip at most 100 years: use a shorter sleep";
            return Err(interpreter.code.at(span(client), problem));
        }
        let (exit, repeated, passed) = match turn {
            Some(turn) if turn.kind == JobTurn::Retries => {
                (turn.exit.or(turn.repeated), None, turn.passed)
            }
            Some(turn) => {
                (turn.exit, turn.repeated.filter(|_| client.job().is_working()), turn.passed)
            }
            None => Default::default(),
        };
        self.stretches.push(Stretch { call, result, passed });
        Ok(LineRun { client: position, stretch: self.stretches.len() - 1, result, exit, repeated })
    }
}
