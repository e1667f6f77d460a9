//! Clients for a shard migration. Workers route requests by their own copy of the shard map. The
//! mover seals the old shard and opens the new one.
//!
//! Map epoch `n` assigns the key to `shard/even` if `n` is even, and to `shard/odd` otherwise.

use protocol::ids::{Count, Label, NodeId, Value};
use protocol::object::{Reply, Request};
use protocol::shard::{Apply, MovedOperation, Op, Open, Seal, ShardReply};
use protocol::sim::Answer;
use protocol::sorted::SortedMap;

use super::draw::Rng;
use super::network::Actor;

/// The maximum number of migrations in a run.
pub const MOVES_MAX: u64 = 4;
/// Operations per worker. All of them fit in a shard's log.
pub const OPERATIONS_MAX: u64 = 25;

fn shard(map_epoch: u64) -> NodeId {
    let node = if map_epoch.is_multiple_of(2) { "shard/even" } else { "shard/odd" };
    node.to_owned().try_into().expect("a node")
}

fn epoch(map_epoch: u64) -> Count {
    map_epoch.try_into().expect("an epoch")
}

/// A client that repeatedly increments one key.
pub struct Worker {
    name: String,
    map_epoch: u64,
    n_done: u64,
    /// The unanswered request: when it was last sent, its destination and its body.
    pending: Option<(u64, NodeId, Request)>,
}

impl Worker {
    pub fn new(name: &str) -> Self {
        Self { name: name.to_owned(), map_epoch: 0, n_done: 0, pending: None }
    }
}

impl Actor for Worker {
    fn name(&self) -> &str {
        &self.name
    }

    fn next_request(&mut self, now_ms: u64, rng: &mut Rng) -> Option<(NodeId, Request)> {
        if rng.chance(2) && self.map_epoch < MOVES_MAX {
            // A client may receive a new map long before the shards do.
            self.map_epoch += 1;
        }
        let (node, request) = match &self.pending {
            Some((sent_at_ms, ..)) if now_ms < sent_at_ms + 60 => return None,
            // Retry at the same shard until that shard rejects the request.
            Some((_, node, request)) => (node.clone(), request.clone()),
            None if self.n_done == OPERATIONS_MAX => return None,
            None => {
                let id = format!("{}.{}", self.name, self.n_done);
                let key = Label::try_from("apples").expect("a key");
                let apply = Apply {
                    op: Op::Add { key, amount: Value::try_from(1).expect("a valid amount") },
                    op_id: Some(id.as_str().try_into().expect("an id")),
                    map_epoch: Some(epoch(self.map_epoch)),
                    client: None,
                    seq: None,
                };
                (shard(self.map_epoch), Request::Apply(apply))
            }
        };
        self.pending = Some((now_ms, node.clone(), request.clone()));
        Some((node, request))
    }

    fn handle_response(&mut self, node: &NodeId, request: &Request, response: &Answer) {
        let is_awaited =
            |(_, at, awaited): &(u64, NodeId, Request)| at == node && awaited == request;
        let Answer::Reply { reply: Reply::Shard(reply), .. } = response else { return };
        if !self.pending.as_ref().is_some_and(is_awaited) {
            return;
        }
        let Request::Apply(Apply { map_epoch: Some(sent_epoch), .. }) = request else { return };
        match reply {
            ShardReply::Applied { .. } | ShardReply::Duplicate { .. } => self.n_done += 1,
            // A shard that is behind the client's map has not rejected the request for good. It
            // may still open at this epoch and then apply a copy that is in flight.
            ShardReply::WrongEpoch { current } if *current < sent_epoch.get() => return,
            ShardReply::Sealed { map_epoch, .. } if *map_epoch < sent_epoch.get() => return,
            ShardReply::Sealed { map_epoch: newer, .. }
            | ShardReply::WrongEpoch { current: newer } => {
                self.map_epoch = self.map_epoch.max(*newer);
            }
            _ => {}
        }
        self.pending = None;
    }
}

/// A client that occasionally migrates the key to the other shard.
pub struct Mover {
    map_epoch: u64,
    /// The state returned by the sealed shard, kept until the new shard is open.
    sealed_state: Option<SortedMap<Label, Value>>,
    /// The sealed shard's latest operations, which the new shard needs to detect duplicates.
    operations: SortedMap<Label, MovedOperation>,
    /// The unanswered request: when it was last sent, its destination and its body.
    pending: Option<(u64, NodeId, Request)>,
}

impl Mover {
    pub fn new() -> Self {
        let operations = SortedMap::new();
        Self { map_epoch: 0, sealed_state: None, operations, pending: None }
    }
}

impl Actor for Mover {
    fn name(&self) -> &'static str {
        "mover"
    }

    fn next_request(&mut self, now_ms: u64, rng: &mut Rng) -> Option<(NodeId, Request)> {
        let next = self.map_epoch + 1;
        let (node, request) = match (&self.pending, &self.sealed_state) {
            (Some((sent_at_ms, ..)), _) if now_ms < sent_at_ms + 60 => return None,
            (Some((_, node, request)), _) => (node.clone(), request.clone()),
            (None, Some(state)) => {
                let open = Open {
                    map_epoch: epoch(next),
                    state: state.clone(),
                    sequences: SortedMap::new(),
                    operations: self.operations.clone(),
                    after_loss: None,
                };
                (shard(next), Request::Open(open))
            }
            (None, None) if self.map_epoch == MOVES_MAX || !rng.chance(8) => return None,
            (None, None) => (shard(self.map_epoch), Request::Seal(Seal { map_epoch: epoch(next) })),
        };
        self.pending = Some((now_ms, node.clone(), request.clone()));
        Some((node, request))
    }

    fn handle_response(&mut self, _node: &NodeId, request: &Request, response: &Answer) {
        let Answer::Reply { reply: Reply::Shard(reply), .. } = response else { return };
        if self.pending.as_ref().is_none_or(|(.., awaited)| awaited != request) {
            return;
        }
        match reply {
            ShardReply::Sealed { state, operations, .. } => {
                let moved = operations.iter().map(|(id, operation)| {
                    let id = Label::try_from(id.as_str()).expect("an id that was stored");
                    (id, operation.clone())
                });
                self.operations = moved.collect();
                let copied = state.iter().map(|(key, value)| {
                    let key = Label::try_from(key.as_str()).expect("a key that was stored");
                    (key, Value::try_from(*value).expect("a value that was stored"))
                });
                self.sealed_state = Some(copied.collect());
            }
            ShardReply::Opened { .. } => {
                self.map_epoch += 1;
                self.sealed_state = None;
            }
            _ => {}
        }
        self.pending = None;
    }
}
