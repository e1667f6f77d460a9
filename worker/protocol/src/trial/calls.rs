//! Reconstructs a trial (a user's client run under injected faults) from its log: each client's
//! requests, responses and exit status.

use core::fmt;
use std::collections::BTreeMap;

use super::{ClientLifecycle, Task};
use crate::ids::NodeId;
use crate::trace::{Code, Marker, MessageId, TraceEvent, TraceKind, Verb, sender_of};

/// The result of a request, as its sender saw it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CallResult<'a> {
    /// A protocol response, with its `outcome`.
    Response(&'a Code),
    /// An error instead of a protocol response, such as `429` or `unavailable`.
    Failure(&'a Code),
    NoResponse,
}

/// A request from a client under test.
#[derive(Clone, Copy, Debug)]
pub(super) struct Call<'a> {
    pub(super) seq: u64,
    pub(super) at_ms: u64,
    pub(super) client: &'a NodeId,
    pub(super) request: &'a MessageId,
    pub(super) to: &'a NodeId,
    pub(super) operation: &'a Verb,
    pub(super) result: CallResult<'a>,
    /// The event that logged the result; `seq` if there was no response.
    pub(super) result_seq: u64,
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
    fn new(code: Option<i64>, cause: Option<&'a str>) -> Self {
        match (code, cause) {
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

/// How a client ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct End<'a> {
    pub(super) exit: Exit<'a>,
    /// Whether the test case's fault was triggered.
    pub(super) was_fault_triggered: bool,
}

/// The evidence on which a verdict is based.
pub(super) struct Trial<'a> {
    pub(super) events: &'a [TraceEvent],
    pub(super) task: Task,
    /// The number of rounds or orders.
    pub(super) n_times: u64,
    /// How each client under test ended.
    pub(super) ends: BTreeMap<&'a NodeId, End<'a>>,
    pub(super) calls: Vec<Call<'a>>,
}

impl<'a> Trial<'a> {
    /// Returns `None` if the log has no trial, or a client is still running.
    pub(super) fn read(events: &'a [TraceEvent]) -> Option<Self> {
        let mut assignment = None;
        let mut ends = BTreeMap::new();
        let mut calls: Vec<Call<'a>> = Vec::new();
        for event in events {
            match &event.kind {
                kind if let Some(Marker::Program {
                    lifecycle: ClientLifecycle::Begun { task, n_times },
                    ..
                }) = kind.marker() =>
                {
                    assignment = Some((*task, *n_times));
                    ends.insert(&event.node, None);
                }
                kind if let Some(Marker::Program {
                    lifecycle: ClientLifecycle::Ended { code, has_met },
                    cause,
                }) = kind.marker() =>
                {
                    let exit = Exit::new(*code, cause.as_deref());
                    ends.insert(&event.node, Some(End { exit, was_fault_triggered: *has_met }));
                }
                TraceKind::RequestSent { to, operation, .. } => {
                    let Some(request) = &event.request else { continue };
                    calls.push(Call {
                        seq: event.seq,
                        at_ms: event.at_ms,
                        client: &event.node,
                        request,
                        to,
                        operation,
                        result: CallResult::NoResponse,
                        result_seq: event.seq,
                    });
                }
                TraceKind::ReplyReceived { outcome, .. } => {
                    record_result(&mut calls, event, CallResult::Response(outcome));
                }
                TraceKind::ReplyFailed { reason, .. } => {
                    record_result(&mut calls, event, CallResult::Failure(reason));
                }
                _ => {}
            }
        }
        let (task, n_times) = assignment?;
        let ends: Option<BTreeMap<_, _>> =
            ends.into_iter().map(|(node, end)| Some((node, end?))).collect();
        let ends = ends?;
        calls.retain(|call| ends.contains_key(call.client));
        Some(Self { events, task, n_times, ends, calls })
    }

    pub(super) fn n_clients(&self) -> u64 {
        self.ends.len() as u64
    }

    /// Whether every client reported success by exiting with code 0.
    pub(super) fn all_exited_successfully(&self) -> bool {
        self.ends.values().all(|end| end.exit == Exit::Code(0))
    }

    /// The client under test whose request caused this event, if any.
    pub(super) fn client_of(&self, event: &TraceEvent) -> Option<&'a NodeId> {
        let sender = sender_of(event.request.as_ref()?)?;
        self.ends.keys().find(|node| node.name() == sender.as_str()).copied()
    }

    pub(super) fn call_of(&self, event: &TraceEvent) -> Option<&Call<'a>> {
        let request = event.request.as_ref()?;
        self.calls.iter().find(|call| call.request == request)
    }

    /// The requests that `client` sent after event `seq`.
    pub(super) fn calls_after<'b>(
        &'b self,
        client: &'b NodeId,
        seq: u64,
    ) -> impl Iterator<Item = &'b Call<'a>> {
        self.calls.iter().filter(move |call| call.client == client && call.seq > seq)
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

fn record_result<'a>(calls: &mut [Call<'a>], event: &'a TraceEvent, result: CallResult<'a>) {
    let same = |call: &&mut Call<'a>| event.request.as_ref() == Some(call.request);
    if let Some(call) = calls.iter_mut().rev().find(same) {
        (call.result, call.result_seq) = (result, event.seq);
    }
}
