//! Works out how much held time the injected delays of a request spend.
//!
//! An object waits out its `delay` fault in real time, and cannot advance the run's other clocks. So
//! the runner tracks those faults too.

use protocol::control::{Fault, FaultAction};
use protocol::ids::{Label, NodeId};
use protocol::sorted::SortedMap;
use protocol::trace::{TraceEvent, TraceKind};

use crate::MessageFault;
use crate::client::Outgoing;

/// The held times at which a request and its response arrive.
#[derive(Clone, Copy, Debug)]
pub(super) struct HeldDelay {
    pub(super) request_at_ms: u64,
    pub(super) response_at_ms: u64,
    /// Whether a slow store keeps the request open for real.
    pub(super) has_slow_store: bool,
}

/// Each object's faults, with the uses that their delays have left.
#[derive(Debug, Default)]
pub(super) struct ObjectFaults(SortedMap<NodeId, Vec<Fault>>);

impl ObjectFaults {
    /// Takes the next event of a log that is being restored.
    pub(super) fn replay(&mut self, event: &TraceEvent) {
        if let Some(faults) = event.kind.faults_in_force() {
            self.0.insert(event.node.clone(), faults.to_vec());
        } else if let (NodeId::Client(from), TraceKind::RequestSent { to, operation, .. }) =
            (&event.node, &event.kind)
        {
            self.consume(to, operation.as_str(), Some(from));
        }
    }

    /// Adds faults to `object`. An empty list means that it was healed.
    pub(super) fn add(&mut self, object: &NodeId, faults: &[Fault]) {
        let known = self.0.entry(object.clone()).or_default();
        if faults.is_empty() { known.clear() } else { known.extend_from_slice(faults) }
    }

    /// The delay of a request that is sent at `now_ms`.
    pub(super) fn delay(&mut self, now_ms: u64, sent: &Outgoing) -> HeldDelay {
        let [mut request_ms, mut response_ms, store_ms] = match sent.fault {
            Some(MessageFault::DropRequest | MessageFault::HoldRequest) => [0; 3],
            _ => self.consume(
                &sent.to,
                sent.request.operation().as_str(),
                sent.envelope.from.as_ref(),
            ),
        };
        match sent.fault {
            Some(MessageFault::DelayRequest(ms)) => request_ms += ms,
            Some(MessageFault::DelayReply(ms)) => response_ms += ms,
            _ => {}
        }
        let request_at_ms = now_ms + request_ms;
        HeldDelay {
            request_at_ms,
            response_at_ms: request_at_ms + response_ms,
            has_slow_store: store_ms > 0,
        }
    }

    /// Uses the faults that delay a call's request, its response and its store, and returns those delays.
    fn consume(&mut self, to: &NodeId, operation: &str, from: Option<&Label>) -> [u64; 3] {
        let (Some(faults), Some(kind)) = (self.0.get_mut(to), to.object_kind()) else {
            return [0; 3];
        };
        let stages = [
            (FaultAction::Delay, false),
            (FaultAction::Delay, true),
            (FaultAction::SlowStore, false),
        ];
        stages.map(|(action, is_reply)| {
            let found = faults.iter_mut().find(|fault| {
                fault.times != Some(0)
                    && fault.reply == is_reply
                    && fault.matches(action, operation, from)
                    && (action == FaultAction::SlowStore || fault.applies_to_calls(kind))
            });
            let Some(fault) = found else { return 0 };
            fault.times = fault.times.map(|n_left| n_left - 1);
            fault.delay_ms.unwrap_or(0)
        })
    }
}
