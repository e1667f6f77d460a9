//! Each state that a client has reached, with its next request and what each response did to it.

use std::collections::BTreeMap;

use indexmap::IndexMap;
use protocol::ids::Name;
use protocol::sim::Answer;
use protocol::trace::{Code, TraceEvent};
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::objects::{Id, Objects, id};
use super::system::START_MS;
use crate::client::job::JobMemory;
use crate::client::{Client, Outcome};
use crate::job::{Interpreter, Response};
use crate::runner::request::RequestContext;
use crate::{ClientCommand, Script};

/// What can change a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Input {
    /// It sends this request, and gets this response, if any.
    Exchange(Id, Option<Id>),
    /// The same, for its watchdog.
    Renewal(Id, Option<Id>),
    Waking,
    Crash,
}

/// What an input does to a client.
#[derive(Clone, Copy)]
pub(super) struct Transition {
    pub(super) next: Id,
    pub(super) line: Option<LineRun>,
    pub(super) has_retried: bool,
}

/// One run of a line. A line is named by its index in the client's job.
#[derive(Clone, Copy)]
pub(super) struct LineRun {
    pub(super) client: usize,
    pub(super) line: usize,
    pub(super) result: LineResult,
    /// The `stop` or `retry` line that the client has then taken.
    pub(super) exit: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LineResult {
    Succeeded,
    /// The object accepted the request, but had seen it before.
    Duplicate,
    Failed,
}

impl From<Option<&Outcome>> for LineResult {
    fn from(outcome: Option<&Outcome>) -> Self {
        match outcome {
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
    /// For each client, the position, the name and the TTL of each lease that has a watchdog.
    pub(super) watched: Vec<Vec<(usize, &'a Name, u64)>>,
    /// By the client's position, and its memory unless its job has ended.
    states: IndexMap<(usize, Option<JobMemory>), Client, FxBuildHasher>,
    requests: FxHashMap<(Id, u64), Option<Id>>,
    transitions: FxHashMap<(Id, Input, u64), Transition>,
}

impl<'a> Clients<'a> {
    pub(super) fn new(
        script: &'a Script,
        interpreters: Vec<Interpreter<'a>>,
        setup: Vec<TraceEvent>,
    ) -> Self {
        let (states, requests, transitions) = Default::default();
        let objects = &script.declarations.objects;
        let watched = |interpreter: &Interpreter<'a>| {
            Vec::from_iter(interpreter.job.watched_leases().filter_map(|(lease, ttl_ms)| {
                Some((objects.iter().position(|it| it.name() == lease.as_str())?, lease, ttl_ms))
            }))
        };
        let watched = interpreters.iter().map(watched).collect();
        Self { script, setup, interpreters, watched, states, requests, transitions }
    }

    pub(super) fn len(&self) -> usize {
        self.states.len()
    }

    pub(super) fn get(&self, state: Id) -> &Client {
        &self.states[state as usize]
    }

    fn with_position(&self, state: Id) -> (usize, &Client) {
        let ((position, _), client) =
            self.states.get_index(state as usize).expect("a stored state");
        (*position, client)
    }

    /// Stores a state of the client at `position`.
    pub(super) fn add(&mut self, position: usize, mut client: Client) -> Id {
        client.reported(u64::MAX);
        let interpreter = self.interpreters[position];
        let memory = interpreter.line(client.job()).map(|_| client.job_memory(interpreter.job));
        let entry = self.states.entry((position, memory));
        let position = entry.index();
        entry.or_insert(client);
        id(position)
    }

    /// The next line's request. `None` in a sleep.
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
        let command = interpreter.command(client.job(), now_ms);
        let request = command.map(|command| self.build(state, &command, objects)).transpose();
        let number = interpreter.line(client.job()).map_or(0, |line| line.number);
        let request = request.map_err(|problem| format!("line {number}: {problem}"))?;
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
        let clients = BTreeMap::from([(client.name().clone(), client.clone())]);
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
    ) -> Transition {
        if let Some(known) = self.transitions.get(&(state, input, now_ms)) {
            return *known;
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
            Input::Waking | Input::Crash => None,
        };
        let (n_retries, mut run) = (client.job().n_retries, None);
        match input {
            Input::Exchange(..) | Input::Waking => {
                let line = client.job().line;
                let turn = client.end_line(interpreter, outcome.as_ref(), (0, now_ms));
                let exit = turn.and_then(|(_, taken)| interpreter.job.line_with(taken?));
                run =
                    Some(LineRun { client: position, line, result: outcome.as_ref().into(), exit });
            }
            Input::Crash => client.crash(interpreter, 0),
            Input::Renewal(..) => {}
        }
        let has_retried = client.job().n_retries > n_retries;
        client.forget_retries(interpreter);
        let result = Transition { next: self.add(position, client), line: run, has_retried };
        self.transitions.insert((state, input, now_ms), result);
        result
    }
}
