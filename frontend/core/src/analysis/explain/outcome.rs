//! Finds what an experiment promised in its events, and what came of it.
//!
//! An experiment's other events are its setup. None of them is ever its outcome.

use std::ops::Range;

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::trace::{ExperimentKind, TraceEvent, TraceKind};

use crate::playback::transfer::{Progress, open_transfer};
use crate::playback::verdict::{Verdict, transaction_of};
use crate::playback::{Code, Playback, is_partition};

/// An experiment's verdict, with its fault and that fault's effect.
pub(super) struct Outcome<'a> {
    pub(super) experiment_kind: ExperimentKind,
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
    fn fault(&self, experiment_kind: ExperimentKind, transfer: Option<&Name>) -> Option<usize> {
        use TraceKind::*;
        let is_in_transfer = |event: &TraceEvent| transaction_of(event) == transfer;
        let is_crash = |event: &TraceEvent| matches!(event.kind, Crashed { .. });
        match experiment_kind {
            ExperimentKind::Pause => self.last(|kind| *kind == ClientPaused),
            ExperimentKind::DeleteLease => self.last(|kind| matches!(kind, ElectionDeleted { .. })),
            ExperimentKind::LostResponse => {
                let dropped = self.last(|kind| matches!(kind, ReplyDropped { .. }))?;
                let request = &self.log.at(dropped).request;
                self.first(|event| event.request == *request && event.kind.is_update())?;
                Some(dropped)
            }
            ExperimentKind::LostLock => self.last(|kind| matches!(kind, ClockSet { .. } | Crashed { .. })),
            ExperimentKind::StaleWrite => {
                // An edited script can have more requests after the write.
                let resume = self.last(|kind| matches!(kind, ClientResumed { .. }));
                let write = resume.or(self.last(|kind| matches!(kind, RequestSent { .. })))?;
                self.from(write).first(|event| is_write_result(&event.kind))
            }
            ExperimentKind::StaleTransfer | ExperimentKind::Overspend => {
                let vote = |matches: fn(&TraceKind) -> bool| {
                    self.first(|event| is_in_transfer(event) && matches(&event.kind))
                };
                vote(|kind| matches!(kind, PrepareRefused { .. }))
                    .or_else(|| vote(|kind| matches!(kind, Prepared { delta: ..0, .. })))
            }
            ExperimentKind::Crash => self.first(is_crash),
            ExperimentKind::CoordinatorCrash => {
                self.first(|event| is_crash(event) && is_in_transfer(event))
            }
            ExperimentKind::AcceptorCrash => self.first(|event| {
                is_crash(event) && event.node.object_kind() == Some(ObjectKind::Acceptor)
            }),
            // The partition is set up in advance, and begins with the message that it stops.
            ExperimentKind::NewPartition => self.first(|event| {
                is_in_transfer(event)
                    && matches!(&event.kind, MessageFailed { .. } if Code::of(&event.kind) == Code::Unreachable)
            }),
            ExperimentKind::Partition => self.first(|event| {
                event.kind.faults_in_force().is_some_and(|all| all.iter().any(is_partition))
            }),
            ExperimentKind::Timeout => self.first(|event| event.kind == AlarmFired { forced: true }),
            ExperimentKind::Restart => self.first(|event| matches!(event.kind, Restarted { .. })),
            ExperimentKind::Resume => self.first(|event| matches!(event.kind, ClientResumed { .. })),
            ExperimentKind::Heal => self.first(|event| matches!(event.kind, FaultsSet { .. })),
ExperimentKind::Program => None,
        }
    }

    /// The effect of a fault that concerns no transfer. The events start with the fault.
    fn effect(&self, experiment_kind: ExperimentKind) -> Option<Effect> {
        use TraceKind::*;
        Some(match experiment_kind {
            ExperimentKind::Pause | ExperimentKind::DeleteLease => {
                let grant = self.last(|kind| match kind {
                    ElectionStored { version, since, .. } => version == since,
                    _ => matches!(kind, LeaseGranted { .. }),
                })?;
                let write = self.from(grant).last(|kind| matches!(kind, WriteApplied { .. }));
                Effect::Takeover { grant, write }
            }
            ExperimentKind::LostResponse => {
                Effect::Response(self.first(|event| is_write_result(&event.kind))?)
            }
            ExperimentKind::LostLock => Effect::Response(
                self.last(|kind| matches!(kind, MajorityGained { .. } | MajorityMissed { .. }))?,
            ),
            ExperimentKind::Crash => self
                .last(|kind| matches!(kind, ReplyFailed { .. }))
                .map_or(Effect::None, Effect::Response),
            ExperimentKind::Resume => self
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

pub(super) fn is_write_result(kind: &TraceKind) -> bool {
    use TraceKind::*;
    kind.is_update()
        || matches!(kind, RowRejected { statement, .. } if statement.change.is_some())
        || matches!(kind, WriteRefused { .. } | WriteRepeated { .. } | OperationRepeated { .. })
}

impl<'a> Outcome<'a> {
    /// The outcome of the experiment that `end` is in. `None` if that names none, or if it stopped
    /// before its promised event.
    pub(super) fn of(log: &'a Playback, end: usize) -> Option<Self> {
        let (span, _) = log.experiment_at(end)?;
        let experiment_kind = span.experiment_kind?;
        let search = Search { log, events: span.start..end };
        let started = span.transfer_start.and_then(|index| match &log.at(index).kind {
            TraceKind::RequestSent { to: NodeId::Object(_, name), .. } => Some(name.clone()),
            _ => None,
        });
        if experiment_kind.starts_transfer() && started.is_none() {
            return None;
        }
        let fault = search.fault(experiment_kind, started.as_ref())?;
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
            None => search.from(fault).effect(experiment_kind)?,
        };
        let verdict = match experiment_kind {
            // The setup takes the lock, which can itself add a second holder.
            ExperimentKind::LostLock => log.verdict_on(fault..end),
            _ => log.verdict(end),
        };
        Some(Self { experiment_kind, verdict, fault, effect })
    }

    /// The node that suffered the fault.
    pub(super) fn subject<'b>(&self, log: &'b Playback) -> Option<&'b NodeId> {
        let event = log.event(self.fault)?;
        Some(if let TraceKind::MessageFailed { to, .. } = &event.kind { to } else { &event.node })
    }
}
