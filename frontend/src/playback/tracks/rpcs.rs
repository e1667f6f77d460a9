//! Maps RPC messages between objects to edges. Each copy of a message has its own edge.
//!
//! A held message's edge starts where the message is released. Copies are identified by their
//! number in the sender's outbox, once an event has reported it.

use std::collections::BTreeMap;

use protocol::trace::MessageId;

/// The undelivered copies of each message.
#[derive(Clone, Debug, Default)]
pub(super) struct Rpcs {
    copies: BTreeMap<MessageId, Vec<MessageCopy>>,
    /// The most recently delivered message and its edge. Later events may mark it as rejected.
    pub(super) arrived: Option<(MessageId, usize)>,
}

/// One copy of a message.
#[derive(Clone, Debug)]
pub(super) struct MessageCopy {
    pub(super) edge: usize,
    pub(super) number: Option<u64>,
    pub(super) is_held: bool,
}

impl Rpcs {
    /// Adds a copy that is drawn as `edge`.
    pub(super) fn add(&mut self, id: &MessageId, edge: usize, number: Option<u64>) {
        let copy = MessageCopy { edge, number, is_held: false };
        self.copies.entry(id.clone()).or_default().push(copy);
    }

    /// Removes a copy that was delivered or lost.
    pub(super) fn forget(&mut self, id: &MessageId, edge: usize) {
        if let Some(copies) = self.copies.get_mut(id) {
            copies.retain(|copy| copy.edge != edge);
            if copies.is_empty() {
                self.copies.remove(id);
            }
        }
    }

    /// The copy with this outbox number, or else the first copy whose number is unknown.
    pub(super) fn numbered(&mut self, id: &MessageId, number: u64) -> Option<&mut MessageCopy> {
        let copies = self.copies.get_mut(id)?;
        let known = copies.iter().position(|copy| copy.number == Some(number));
        let index = known.or_else(|| copies.iter().position(|copy| copy.number.is_none()))?;
        copies.get_mut(index)
    }

    /// The edge of the first copy that is not held.
    pub(super) fn in_flight(&self, id: &MessageId) -> Option<usize> {
        let copies = self.copies.get(id)?;
        copies.iter().find(|copy| !copy.is_held).map(|copy| copy.edge)
    }
}
