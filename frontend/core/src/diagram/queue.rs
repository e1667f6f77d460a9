//! The latest round of work at the shards: when each batch was sent, started and finished.

use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind, Verb};

use crate::playback::{Playback, Snapshot};

/// One `work` request. Its times count from the start of its shard's first batch in the round.
#[derive(Debug)]
pub(crate) struct Batch {
    pub(crate) client: NodeId,
    pub(crate) shard: NodeId,
    /// 0 until it starts.
    pub(crate) n_operations: i64,
    /// When it started or, while it waits, the present.
    pub(crate) start_ms: u64,
    /// When it finished or, while it runs, when it should.
    pub(crate) end_ms: u64,
    pub(crate) is_done: bool,
}

/// The batches of each shard, in the order in which they ran. A step or a note starts a round.
///
/// Each shard's times come from its own clock, so neither skew nor the client's latency distorts them.
pub(crate) fn latest_round(log: &Playback, snapshot: &Snapshot) -> Vec<Batch> {
    let events: Vec<_> = log.slice(0..snapshot.cursor).collect();
    let mut rounds = events.rsplit(|event| matches!(event.kind, TraceKind::Noted { .. }));
    let round = rounds.find(|round| round.iter().any(|it| shard_of(it).is_some())).unwrap_or(&[]);
    let is_work = |event: &&&TraceEvent| {
        matches!(event.kind, TraceKind::WorkBegun { .. } | TraceKind::WorkDone { .. })
    };
    let batch = |sent: &&TraceEvent| {
        let shard = shard_of(sent)?;
        let work = || round.iter().filter(is_work).filter(|event| event.node == *shard);
        let origin_ms = work().map(|event| event.at_ms).min().unwrap_or(0);
        let now_ms = work().map(|event| event.at_ms - origin_ms).max().unwrap_or(0);
        let mut batch = Batch {
            client: sent.node.clone(),
            shard: shard.clone(),
            n_operations: 0,
            start_ms: now_ms,
            end_ms: now_ms,
            is_done: false,
        };
        for event in work().filter(|it| it.request == sent.request) {
            let at_ms = event.at_ms - origin_ms;
            if let TraceKind::WorkBegun { n, each_ms, .. } = event.kind {
                (batch.n_operations, batch.start_ms) = (n, at_ms);
                batch.end_ms = at_ms + n.unsigned_abs() * each_ms;
            } else {
                (batch.end_ms, batch.is_done) = (at_ms, true);
            }
        }
        Some(batch)
    };
    let mut batches: Vec<_> = round.iter().filter_map(batch).collect();
    batches.sort_by_key(|batch| (batch.shard.clone(), batch.n_operations == 0, batch.start_ms));
    batches
}

/// The recipient of a `work` request.
fn shard_of(event: &TraceEvent) -> Option<&NodeId> {
    let TraceKind::RequestSent { to, operation, .. } = &event.kind else { return None };
    (operation == Verb::Work).then_some(to)
}
