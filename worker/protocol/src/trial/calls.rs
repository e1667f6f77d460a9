//! The log of a trial, read as calls: what each program asked, and what it heard.

use core::fmt;
use std::collections::BTreeMap;

use super::{Task, Told};
use crate::event::sender_of;
use crate::ids::NodeId;
use crate::trace::{MessageId, TraceEvent, TraceKind};

/// What came of a request, as far as its sender could tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Heard<'a> {
    /// An answer, and its tag.
    Answer(&'a str),
    /// A status that is no answer: `429`, `unavailable`.
    Failure(&'a str),
    Nothing,
}

/// One request of a program.
#[derive(Clone, Copy, Debug)]
pub(super) struct Call<'a> {
    pub(super) seq: u64,
    pub(super) at_ms: u64,
    pub(super) by: &'a NodeId,
    pub(super) request: &'a MessageId,
    pub(super) to: &'a NodeId,
    pub(super) operation: &'a str,
    pub(super) heard: Heard<'a>,
    /// The event with which it heard that.
    pub(super) heard_seq: u64,
}

/// Why a client's process stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exit<'a> {
    Code(i64),
    /// A signal that the trial did not send, such as `SIGSEGV`.
    Signal(&'a str),
    /// The trial killed it, because it sent no request after starting or restarting.
    StartTimeout,
    /// The trial killed it, because it was idle or sent too many requests.
    Killed,
}

impl<'a> Exit<'a> {
    fn new(code: Option<i64>, outcome: Option<&'a str>) -> Self {
        match (code, outcome) {
            (_, Some("start_timeout")) => Self::StartTimeout,
            (_, Some(signal)) if signal.starts_with("SIG") => Self::Signal(signal),
            (Some(code), _) => Self::Code(code),
            (None, _) => Self::Killed,
        }
    }
}

/// Completes a sentence that starts with "The client".
impl fmt::Display for Exit<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Code(code) => write!(f, "exited with code {code}"),
            Self::Signal(signal) => write!(f, "was terminated by {signal}"),
            Self::StartTimeout => f.write_str("was killed when the start timeout expired"),
            Self::Killed => f.write_str("was killed by the trial"),
        }
    }
}

/// How a program ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct End<'a> {
    pub(super) exit: Exit<'a>,
    pub(super) has_met: bool,
}

/// Everything that a verdict goes by.
pub(super) struct Trial<'a> {
    pub(super) events: &'a [TraceEvent],
    pub(super) task: Task,
    pub(super) n_times: u64,
    /// By the node of the program.
    pub(super) ends: BTreeMap<&'a NodeId, End<'a>>,
    pub(super) calls: Vec<Call<'a>>,
}

impl<'a> Trial<'a> {
    /// Nothing if there was no trial, or as long as a program runs.
    pub(super) fn read(events: &'a [TraceEvent]) -> Option<Self> {
        let mut asked = None;
        let mut ends = BTreeMap::new();
        let mut calls: Vec<Call<'a>> = Vec::new();
        for event in events {
            match &event.kind {
                TraceKind::Noted { program: Some(Told::Begun { task, n_times }), .. } => {
                    asked = Some((*task, *n_times));
                    ends.insert(&event.node, None);
                }
                TraceKind::Noted {
                    program: Some(Told::Ended { code, has_met }), outcome, ..
                } => {
                    let exit = Exit::new(*code, outcome.as_deref());
                    ends.insert(&event.node, Some(End { exit, has_met: *has_met }));
                }
                TraceKind::RequestSent { to, operation, .. } => {
                    let Some(request) = &event.request else { continue };
                    calls.push(Call {
                        seq: event.seq,
                        at_ms: event.at_ms,
                        by: &event.node,
                        request,
                        to,
                        operation,
                        heard: Heard::Nothing,
                        heard_seq: event.seq,
                    });
                }
                TraceKind::ReplyReceived { outcome, .. } => {
                    hear(&mut calls, event, Heard::Answer(outcome));
                }
                TraceKind::ReplyFailed { reason, .. } => {
                    hear(&mut calls, event, Heard::Failure(reason));
                }
                _ => {}
            }
        }
        let (task, n_times) = asked?;
        let ends: Option<BTreeMap<_, _>> =
            ends.into_iter().map(|(node, end)| Some((node, end?))).collect();
        let ends = ends?;
        calls.retain(|call| ends.contains_key(call.by));
        Some(Self { events, task, n_times, ends, calls })
    }

    pub(super) fn n_programs(&self) -> u64 {
        self.ends.len() as u64
    }

    /// Whether every program says that it has done its work.
    pub(super) fn all_say_done(&self) -> bool {
        self.ends.values().all(|end| end.exit == Exit::Code(0))
    }

    /// The program whose request led to an event; nothing if it was somebody else's.
    pub(super) fn program_of(&self, event: &TraceEvent) -> Option<&'a NodeId> {
        let sender = sender_of(event.request.as_ref()?)?;
        self.ends.keys().find(|node| node.name() == sender.as_str()).copied()
    }

    pub(super) fn call_of(&self, event: &TraceEvent) -> Option<&Call<'a>> {
        let request = event.request.as_ref()?;
        self.calls.iter().find(|call| call.request == request)
    }

    /// What the same program asked after an event.
    pub(super) fn later<'b>(
        &'b self,
        by: &'b NodeId,
        seq: u64,
    ) -> impl Iterator<Item = &'b Call<'a>> {
        self.calls.iter().filter(move |call| call.by == by && call.seq > seq)
    }

    /// The subject of a sentence: "The client", with its name if there are several.
    pub(super) fn subject(&self, node: &NodeId) -> String {
        if self.ends.len() == 1 {
            "The client".to_owned()
        } else {
            format!("Client `{}`", node.name())
        }
    }
}

fn hear<'a>(calls: &mut [Call<'a>], event: &'a TraceEvent, heard: Heard<'a>) {
    let same = |call: &&mut Call<'a>| event.request.as_ref() == Some(call.request);
    if let Some(call) = calls.iter_mut().rev().find(same) {
        (call.heard, call.heard_seq) = (heard, event.seq);
    }
}
