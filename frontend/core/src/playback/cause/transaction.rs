//! Finds the faults that a transaction has met.

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::trace::{TraceKind, Verb};

use super::LinkKind;
use super::delivery::mishap;
use super::walk::Walk;
use crate::playback::{Code, is_storage_loss};

impl Walk<'_> {
    /// Whether `participant` has voted yes in a transaction before `end`.
    fn has_voted(&self, participant: &NodeId, name: &Name, end: usize) -> bool {
        self.log.slice(self.start..end).any(|event| {
            event.node == *participant
                && matches!(&event.kind, TraceKind::Prepared { transaction, .. } if transaction == name)
        })
    }

    /// Adds the faults of a transaction's coordinator and messages, and any guess at its outcome.
    pub(super) fn transaction(&mut self, name: &Name) {
        let coordinator = NodeId::Object(ObjectKind::Transaction, name.clone());
        for index in self.start..self.end {
            let event = self.log.at(index);
            let message = self.log.trip(index).map(|trip| &trip.message).filter(|it| {
                it.is_rpc() && (it.to == coordinator || it.from.as_ref() == Some(&coordinator))
            });
            match &event.kind {
                TraceKind::Crashed { .. } if event.node == coordinator => {
                    self.add(index, LinkKind::Crash);
                }
                kind if is_storage_loss(kind) && self.has_voted(&event.node, name, index) => {
                    self.add(index, LinkKind::Crash);
                }
                TraceKind::HoldResolved { transaction, .. }
                | TraceKind::DecidedAlone { transaction, .. }
                    if transaction == name =>
                {
                    self.add(index, LinkKind::Guess);
                }
                // An inquiry fails only because of an earlier fault.
                _ if message.is_none_or(|it| it.operation == Verb::Inquire) => {}
                _ if self.log.is_withdrawal(index) => {}
                // The message arrived, and its recipient crashed before it could respond.
                TraceKind::MessageFailed { reason: Code::Crashed, to } if *to == coordinator => {}
                kind => {
                    mishap(kind).into_iter().for_each(|it| self.add(index, LinkKind::Network(it)))
                }
            }
        }
    }
}
