//! Finds what an experiment promised in its events, and what came of it.
//!
//! An experiment's other events are its setup. None of them is ever its outcome.

use std::ops::Range;

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use crate::playback::transfer::{Progress, open_transfer};
use crate::playback::verdict::{Promise, Verdict, transaction_of};
use crate::playback::{Code, Playback, is_partition};

/// An experiment's verdict, with its fault and that fault's effect.
pub(super) struct Outcome<'a> {
    pub(super) promise: Promise,
    pub(super) verdict: Verdict<'a>,
    /// The index of the promised event.
    pub(super) fault: usize,
    pub(super) effect: Effect,
}

/// What came of the promised event. The numbers are indexes of events.
pub(super) enum Effect {
    None,
    /// Another client got the lease with this event, and may have made a write.
    Takeover {
        grant: usize,
        write: Option<usize>,
    },
    /// How the request that followed the fault ended.
    Response(usize),
    /// The state of a transfer, and the event after the fault that decided it or brought its decision.
    Transfer {
        progress: Progress,
        turn: Option<usize>,
    },
}

/// The events of one experiment.
struct Search<'a> {
    log: &'a Playback,
    events: Range<usize>,
}

impl Search<'_> {
    fn first(&self, matches: impl Fn(&TraceEvent) -> bool) -> Option<usize> {
        self.events.clone().find(|index| matches(self.log.at(*index)))
    }

    fn last(&self, matches: impl Fn(&TraceKind) -> bool) -> Option<usize> {
        self.events.clone().rfind(|index| matches(&self.log.at(*index).kind))
    }

    fn from(&self, start: usize) -> Self {
        Self { log: self.log, events: start..self.events.end }
    }

    /// The promised event. `transfer` is the transaction that the experiment is about, if it started one.
    fn fault(&self, promise: Promise, transfer: Option<&Name>) -> Option<usize> {
        use TraceKind::*;
        let is_in_transfer = |event: &TraceEvent| transaction_of(event) == transfer;
        let is_crash = |event: &TraceEvent| matches!(event.kind, Crashed { .. });
        match promise {
            Promise::Pause => self.last(|kind| *kind == ClientPaused),
            Promise::DeleteLease => self.last(|kind| matches!(kind, ElectionDeleted { .. })),
            Promise::LostResponse => {
                let dropped = self.last(|kind| matches!(kind, ReplyDropped { .. }))?;
                let request = &self.log.at(dropped).request;
                self.first(|event| event.request == *request && is_applied(&event.kind))?;
                Some(dropped)
            }
            Promise::LostLock => self.last(|kind| matches!(kind, ClockSet { .. } | Crashed { .. })),
            Promise::StaleWrite => {
                // An edited script can have more requests after the write.
                let resume = self.last(|kind| matches!(kind, ClientResumed { .. }));
                let write = resume.or(self.last(|kind| matches!(kind, RequestSent { .. })))?;
                self.from(write).first(|event| is_write_result(&event.kind))
            }
            Promise::StaleTransfer | Promise::Overspend => {
                let vote = |matches: fn(&TraceKind) -> bool| {
                    self.first(|event| is_in_transfer(event) && matches(&event.kind))
                };
                vote(|kind| matches!(kind, PrepareRefused { .. }))
                    .or_else(|| vote(|kind| matches!(kind, Prepared { delta: ..0, .. })))
            }
            Promise::Crash => self.first(is_crash),
            Promise::CoordinatorCrash => {
                self.first(|event| is_crash(event) && is_in_transfer(event))
            }
            Promise::AcceptorCrash => self.first(|event| {
                is_crash(event) && event.node.object_kind() == Some(ObjectKind::Acceptor)
            }),
            // The partition is set up in advance, and begins with the message that it stops.
            Promise::NewPartition => self.first(|event| {
                is_in_transfer(event)
                    && matches!(&event.kind, MessageFailed { .. } if Code::of(&event.kind) == Code::Unreachable)
            }),
            Promise::Partition => self.first(|event| {
                event.kind.faults_in_force().is_some_and(|all| all.iter().any(is_partition))
            }),
            Promise::Timeout => self.first(|event| event.kind == AlarmFired { forced: true }),
            Promise::Restart => self.first(|event| matches!(event.kind, Restarted { .. })),
            Promise::Resume => self.first(|event| matches!(event.kind, ClientResumed { .. })),
            Promise::Heal => self.first(|event| matches!(event.kind, FaultsSet { .. })),
Promise::Program => None,
        }
    }

    /// The effect of a fault that concerns no transfer. The events start with the fault.
    fn effect(&self, promise: Promise) -> Option<Effect> {
        use TraceKind::*;
        Some(match promise {
            Promise::Pause | Promise::DeleteLease => {
                let grant = self.last(|kind| match kind {
                    ElectionStored { version, since, .. } => version == since,
                    _ => matches!(kind, LeaseGranted { .. }),
                })?;
                let write = self.from(grant).last(|kind| matches!(kind, WriteApplied { .. }));
                Effect::Takeover { grant, write }
            }
            Promise::LostResponse => {
                Effect::Response(self.first(|event| is_write_result(&event.kind))?)
            }
            Promise::LostLock => Effect::Response(
                self.last(|kind| matches!(kind, MajorityGained { .. } | MajorityMissed { .. }))?,
            ),
            Promise::Crash => self
                .last(|kind| matches!(kind, ReplyFailed { .. }))
                .map_or(Effect::None, Effect::Response),
            Promise::Resume => self
                .last(|kind| {
                    is_write_result(kind)
                        || matches!(
                            kind,
                            ClaimRefused { .. } | ReadRefused { .. } | ReplyFailed { .. }
                        )
                })
                .map_or(Effect::None, Effect::Response),
            _ => Effect::None,
        })
    }

    /// The event that decided `transaction`, or else the first that applied its decision.
    fn turn(&self, transaction: &Name) -> Option<usize> {
        use TraceKind::*;
        let find = |matches: fn(&TraceKind) -> bool| {
            self.first(|event| transaction_of(event) == Some(transaction) && matches(&event.kind))
        };
        find(|kind| matches!(kind, OutcomeLearned { .. } | DecidedAlone { .. }))
            .or_else(|| find(|kind| matches!(kind, DecisionRecorded { .. })))
            .or_else(|| find(|kind| matches!(kind, HoldCommitted { .. } | HoldAborted { .. })))
    }
}

/// Whether a resource or a shard applied a write.
fn is_applied(kind: &TraceKind) -> bool {
    matches!(kind, TraceKind::WriteApplied { .. } | TraceKind::OperationApplied { .. })
}

fn is_write_result(kind: &TraceKind) -> bool {
    use TraceKind::*;
    is_applied(kind)
        || matches!(kind, WriteRefused { .. } | WriteRepeated { .. } | OperationRepeated { .. })
}

impl<'a> Outcome<'a> {
    /// The outcome of the experiment that `end` is in. `None` if that names none, or if it stopped
    /// before its promised event.
    pub(super) fn of(log: &'a Playback, end: usize) -> Option<Self> {
        let (span, _) = log.experiment_at(end)?;
        let promise = span.promise?;
        let search = Search { log, events: span.start..end };
        let started = span.transfer_start.and_then(|index| match &log.at(index).kind {
            TraceKind::RequestSent { to: NodeId::Object(_, name), .. } => Some(name.clone()),
            _ => None,
        });
        if promise.starts_transfer() && started.is_none() {
            return None;
        }
        let fault = search.fault(promise, started.as_ref())?;
        let transfer = started.or_else(|| match &log.at(fault).node {
            NodeId::Object(ObjectKind::Transaction, name) => Some(name.clone()),
            node => open_transfer(&log.snapshot_at(span.start), node),
        });
        let start = span.transfer_start.unwrap_or(fault);
        let effect = match transfer {
            Some(name) => {
                let turn = search.from(start.max(fault)).turn(&name);
                Effect::Transfer { progress: Progress::of(&log.snapshot_at(end), name), turn }
            }
            None => search.from(fault).effect(promise)?,
        };
        let verdict = match promise {
            // The setup takes the lock, which can itself add a second holder.
            Promise::LostLock => log.verdict_on(fault..end),
            _ => log.verdict(end),
        };
        Some(Self { promise, verdict, fault, effect })
    }

    /// The node that suffered the fault.
    pub(super) fn subject<'b>(&self, log: &'b Playback) -> Option<&'b NodeId> {
        let event = log.event(self.fault)?;
        Some(if let TraceKind::MessageFailed { to, .. } = &event.kind { to } else { &event.node })
    }
}
