//! Keeps the allowance for slow connections ([`super::ttl_scaling`]) from undoing injected faults.
//!
//! Invariant: a request that an injected delay can reach keeps its scripted TTL or timeout, is not
//! retried, and does not count as a measurement of the connection. A later fault that is scripted to
//! outlast a TTL is lengthened with that TTL.

use protocol::control::{Control, Fault, FaultAction};
use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use super::Runner;
use crate::driver::Driver;
use crate::{ClientCommand, Command, MessageFault, Script};

/// The objects that a transaction's votes pass through.
const COMMIT_PATH: &[ObjectKind] =
    &[ObjectKind::Transaction, ObjectKind::Account, ObjectKind::Acceptor];

/// The shortest delay that the script or the log injects into a call, or `u64::MAX` if none.
pub(super) fn shortest_delay_ms(script: &Script, log: &[TraceEvent]) -> u64 {
    let mut shortest_ms = u64::MAX;
    // A delayed response to a client leaves no event.
    for line in script.steps.iter().flat_map(|step| &step.lines).chain(&script.setup) {
        if let Command::Message(_, MessageFault::DelayReply(ms)) = line.command {
            shortest_ms = shortest_ms.min(ms);
        }
    }
    for event in log {
        if let TraceKind::FaultsSet { in_force: faults, .. } = &event.kind {
            shortest_ms =
                faults.iter().filter_map(|fault| fault.delay_ms).fold(shortest_ms, u64::min);
        }
    }
    shortest_ms
}

impl<D: Driver + 'static> Runner<D> {
    /// Records a control's faults, and lengthens its delay or clock jump with the latest TTL.
    pub(super) fn prepare_control(&mut self, object: &NodeId, control: &mut Control) {
        match control {
            Control::AddFault(fault) => {
                fault.delay_ms = fault.delay_ms.map(|ms| self.stretch(ms));
                self.note_faults(object, std::slice::from_ref(fault));
            }
            Control::Faults(faults) => self.note_faults(object, faults),
            Control::Clock(clock) => {
                let offset_ms = self.stretch_offset(clock.offset_ms.get());
                clock.offset_ms = offset_ms.try_into().unwrap_or(clock.offset_ms);
            }
            _ => {}
        }
    }

    /// Held time lengthens no TTL, and so no fault either.
    fn stretch(&self, ms: u64) -> u64 {
        if self.held.is_some() { ms } else { self.scaler.stretch(ms) }
    }

    /// Lengthens a client's delay with the latest TTL.
    pub(super) fn stretch_fault(&self, fault: MessageFault) -> MessageFault {
        match fault {
            MessageFault::DelayRequest(ms) => MessageFault::DelayRequest(self.stretch(ms)),
            MessageFault::DelayReply(ms) => MessageFault::DelayReply(self.stretch(ms)),
            other => other,
        }
    }

    /// Lengthens a forward clock jump with the latest TTL.
    pub(super) fn stretch_offset(&self, offset_ms: i64) -> i64 {
        u64::try_from(offset_ms).map_or(offset_ms, |ms| self.stretch(ms).cast_signed())
    }

    /// Records faults that were added to `object`. An empty list means that it was healed. A delay
    /// counts until then, because the runner cannot see when its `times` are used up.
    pub(super) fn note_faults(&mut self, object: &NodeId, faults: &[Fault]) {
        if let Some(held) = &mut self.held {
            held.faults.add(object, faults);
        }
        let is_delay =
            |fault: &Fault| matches!(fault.action, FaultAction::Delay | FaultAction::SlowStore);
        if faults.is_empty() {
            self.delayed_objects.retain(|other| other != object);
        } else if faults.iter().any(is_delay) {
            self.delayed_objects.push(object.clone());
        }
    }

    /// Whether an injected fault can affect the request that `command` sends.
    pub(super) fn disturbs(&self, client: &Label, command: &ClientCommand) -> bool {
        let kinds: &[ObjectKind] = match command {
            ClientCommand::Acquire { .. } | ClientCommand::Renew { .. } => &[ObjectKind::Lease],
            ClientCommand::Run { .. } => COMMIT_PATH,
            _ => &ObjectKind::ALL,
        };
        self.is_disturbed(client, kinds)
    }

    /// Whether the client's next request has a fault, or an object of these kinds has a delay.
    pub(super) fn is_disturbed(&self, client: &Label, kinds: &[ObjectKind]) -> bool {
        let is_on_path =
            |node: &NodeId| node.object_kind().is_some_and(|kind| kinds.contains(&kind));
        self.clients.get(client).is_some_and(|client| client.has_fault())
            || self.delayed_objects.iter().any(is_on_path)
    }
}
