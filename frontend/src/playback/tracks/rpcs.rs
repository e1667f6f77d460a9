//! Messages between objects: each copy of one is an edge of its own.
//!
//! A message that is held leaves when it is let go, so that is where its edge begins. Copies
//! are told apart by their number in the sender's outbox, as far as the log names it.

use std::collections::BTreeMap;

use protocol::trace::MessageId;

/// What is known of the messages that have been sent.
#[derive(Clone, Debug, Default)]
pub(super) struct Letters {
    copies: BTreeMap<MessageId, Vec<Copy>>,
    /// The edge that arrived last, and its message: what follows tells what came of it.
    pub(super) arrived: Option<(MessageId, usize)>,
}

/// One of them.
#[derive(Clone, Debug)]
pub(super) struct Copy {
    pub(super) edge: usize,
    pub(super) number: Option<u64>,
    pub(super) is_held: bool,
}

impl Letters {
    /// One more copy, drawn as this edge.
    pub(super) fn add(&mut self, id: &MessageId, edge: usize, number: Option<u64>) {
        let copy = Copy { edge, number, is_held: false };
        self.copies.entry(id.clone()).or_default().push(copy);
    }

    /// The copy has arrived, or never will.
    pub(super) fn forget(&mut self, id: &MessageId, edge: usize) {
        if let Some(copies) = self.copies.get_mut(id) {
            copies.retain(|copy| copy.edge != edge);
            if copies.is_empty() {
                self.copies.remove(id);
            }
        }
    }

    /// The copy with this number, else the first of which no number is known.
    pub(super) fn numbered(&mut self, id: &MessageId, number: u64) -> Option<&mut Copy> {
        let copies = self.copies.get_mut(id)?;
        let known = copies.iter().position(|copy| copy.number == Some(number));
        let index = known.or_else(|| copies.iter().position(|copy| copy.number.is_none()))?;
        copies.get_mut(index)
    }

    /// The edge of the copy that has left and not arrived.
    pub(super) fn under_way(&self, id: &MessageId) -> Option<usize> {
        let copies = self.copies.get(id)?;
        copies.iter().find(|copy| !copy.is_held).map(|copy| copy.edge)
    }
}
