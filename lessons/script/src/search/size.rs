//! How much memory a search takes, and what has made it large.
//!
//! The memory is estimated from the sizes of the tables, so that a search stops at the same state in any
//! browser, and natively.

use function::opaque::REVEALED;
use serde::{Deserialize, Serialize};

use super::objects::id;
use super::system::System;

/// The search stops once it takes this much memory.
pub const BYTES_MAX: usize = 500_000_000;

// Each has the room that its table leaves free after it has doubled.
const STATE_BYTES: usize = 180;
const CLIENT_BYTES: usize = 3_000;
const OBJECT_BYTES: usize = 3_000;
/// An object has several copies of its record.
const BYTES_PER_TEXT_BYTE: usize = 8;
const ENTRY_BYTES: usize = 150;

/// What has made a model too large to search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Growth {
    /// The name of the client or the object with the most states of its own.
    pub name: String,
    /// How many it has.
    pub n_states: usize,
    /// The different sets of requests in flight.
    pub n_held: usize,
    /// If the model depends on the value of an ID, where it does: `line 12: `, or else nothing.
    pub revealed_at: Option<String>,
}

impl System<'_> {
    pub(super) fn bytes(&self, n_states: usize) -> usize {
        let n_entries = self.clients.n_transitions()
            + self.objects.n_transitions()
            + self.network.len()
            + self.renamer.len()
            + self.deadlines.as_ref().map_or(0, |known| known.borrow().len());
        n_states * STATE_BYTES
            + self.clients.len() * CLIENT_BYTES
            + self.objects.len() * OBJECT_BYTES
            + self.objects.text_bytes * BYTES_PER_TEXT_BYTE
            + n_entries * ENTRY_BYTES
    }

    /// `revealed` is the error after which the search has started over with real IDs.
    pub(super) fn growth(&self, revealed: Option<&str>) -> Growth {
        let clients = (0..self.n_clients()).map(|client| {
            let own = (0..self.clients.len()).filter(|it| self.clients.position(id(*it)) == client);
            (own.count(), self.name(client))
        });
        let objects = self.objects.nodes.iter().enumerate().map(|(position, node)| {
            let own =
                (0..self.objects.len()).filter(|it| self.objects.get(id(*it)).node == position);
            (own.count(), node.name())
        });
        let (n_states, name) = clients.chain(objects).max().unwrap_or_default();
        let revealed_at = revealed.and_then(|it| it.strip_suffix(REVEALED)).map(str::to_owned);
        Growth { name: name.to_owned(), n_states, n_held: self.network.len(), revealed_at }
    }
}
