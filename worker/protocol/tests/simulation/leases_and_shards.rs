//! Randomized simulation tests for leases, fenced resources and shards.
//!
//! Unlike the model checker, these tests include hosts, alarms, crashes and clock skew. They check
//! each log with the invariant checker that the UI uses.
//!
//! The seeds are fixed. A failure reports its seed: pass it to `run_lease` or `run_shards` to
//! reproduce the schedule.

use std::collections::BTreeSet;

use protocol::ids::NodeId;
use protocol::invariant::{Invariant, check};
use protocol::rules::Preset;
use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

use crate::holder::Holder;
use crate::network::{Actor, Lab};
use crate::router::{Mover, Worker};

const N_SEEDS: u64 = 300;

/// Runs three clients that compete for one lease. Two of them use the same holder name.
fn run_lease(seed: u64, preset: Preset) -> Lab {
    let sends_claims = preset == Preset::Repaired;
    let holder =
        |name, holder| -> Box<dyn Actor> { Box::new(Holder::new(name, holder, sends_claims)) };
    let actors = vec![holder("A", "A"), holder("B1", "B"), holder("B2", "B")];
    let mut lab = Lab::new(seed, preset, actors, &["lease/orders", "resource/ledger"]);
    lab.run(400);
    lab
}

/// Runs two workers while a mover migrates their key between two shards.
fn run_shards(seed: u64, preset: Preset) -> Lab {
    let actors: Vec<Box<dyn Actor>> =
        vec![Box::new(Worker::new("V")), Box::new(Worker::new("W")), Box::new(Mover::new())];
    let mut lab = Lab::new(seed, preset, actors, &["shard/even", "shard/odd"]);
    lab.run(300);
    lab.heal(600);
    lab
}

/// Checks what holds under any rules: `seq` has no gaps, and each node's events are in order.
fn check_log(seed: u64, log: &[TraceEvent]) {
    let mut last_by_node = std::collections::BTreeMap::<&NodeId, (u64, u64)>::new();
    for (seq, event) in (1..).zip(log) {
        assert_eq!(event.seq, seq, "seed {seed}");
        let current = (event.local_seq, event.lamport);
        if let Some(previous) = last_by_node.insert(&event.node, current) {
            let is_ordered =
                previous.0 < current.0 && (event.node.is_client() || previous.1 < current.1);
            assert!(is_ordered, "seed {seed}: {previous:?} before {event:?}");
        }
    }
}

fn count(log: &[TraceEvent], predicate: impl Fn(&TraceKind) -> bool) -> usize {
    log.iter().filter(|event| predicate(&event.kind)).count()
}

#[test]
fn same_seed_produces_same_log() {
    let (first, second) = (run_lease(7, Preset::Repaired), run_lease(7, Preset::Repaired));
    assert!(first.world.log() == second.world.log());
    assert!(first.world.log() != run_lease(8, Preset::Repaired).world.log());
}

#[test]
fn repaired_lease_and_fence_rules_preserve_all_invariants() {
    let (mut n_grants, mut n_writes, mut n_rejected, mut n_crashes) = (0, 0, 0, 0);
    for seed in 0..N_SEEDS {
        let lab = run_lease(seed, Preset::Repaired);
        let log = lab.world.log();
        check_log(seed, log);
        assert_eq!(check(log), [], "seed {seed}");
        n_grants += count(log, |kind| matches!(kind, TraceKind::LeaseGranted { .. }));
        n_writes += count(log, |kind| matches!(kind, TraceKind::WriteApplied { .. }));
        n_rejected += count(log, |kind| matches!(kind, TraceKind::WriteRefused { .. }));
        n_crashes += count(log, |kind| matches!(kind, TraceKind::Crashed { .. }));
    }
    let counts = [n_grants, n_writes, n_rejected, n_crashes];
    let enough = counts.iter().all(|n| *n as u64 > N_SEEDS / 10);
    assert!(enough, "grants, writes, rejections, crashes: {counts:?}");
}

#[test]
fn published_lease_and_fence_rules_violate_invariants() {
    let mut violated = BTreeSet::new();
    for seed in 0..N_SEEDS {
        let lab = run_lease(seed, Preset::Published);
        check_log(seed, lab.world.log());
        violated.extend(check(lab.world.log()).into_iter().map(|violation| violation.invariant));
    }
    let expected = [
        // A lease authority that loses its storage restarts its token counter.
        Invariant::TokensRise,
        Invariant::OneHolder,
        Invariant::EffectsInTokenOrder,
        Invariant::NoOlderEffect,
        Invariant::NoLostUpdate,
        Invariant::OneEffectPerWriteId,
        Invariant::NoReorderedWrite,
    ];
    assert_eq!(violated, BTreeSet::from(expected));
}

#[test]
fn repaired_shards_apply_each_operation_exactly_once() {
    let (mut n_operations, mut n_moves) = (0, 0);
    for seed in 0..N_SEEDS {
        let lab = run_shards(seed, Preset::Repaired);
        let log = lab.world.log();
        check_log(seed, log);
        assert_eq!(check(log), [], "seed {seed}");
        let n_applied = count(log, |kind| matches!(kind, TraceKind::OperationApplied { .. }));
        let ids: BTreeSet<_> = log
            .iter()
            .filter_map(|event| match &event.kind {
                TraceKind::OperationApplied { op_id, .. } => op_id.clone(),
                _ => None,
            })
            .collect();
        assert_eq!(ids.len(), n_applied, "seed {seed}: an operation was applied twice");
        let records = ["shard/even", "shard/odd"].map(|node| {
            let node = NodeId::try_from(node.to_owned()).expect("a node");
            match lab.world.record(&node) {
                Some(ObjectRecord::Shard(record)) => record,
                _ => protocol::shard::ShardRecord::default(),
            }
        });
        let newest = records.iter().max_by_key(|record| (record.map_epoch, !record.sealed));
        let apples = newest.and_then(|record| record.state.get("apples")).copied().unwrap_or(0);
        assert_eq!(apples, n_applied as i64, "seed {seed}: the current shard has every increment");
        n_operations += n_applied as u64;
        n_moves += count(log, |kind| matches!(kind, TraceKind::ShardOpened { .. })) as u64;
    }
    assert!(n_operations > N_SEEDS * 20 && n_moves > N_SEEDS, "{n_operations}, {n_moves}");
}

#[test]
fn published_shard_rules_violate_invariants() {
    let mut violated = BTreeSet::new();
    for seed in 0..N_SEEDS {
        let lab = run_shards(seed, Preset::Published);
        check_log(seed, lab.world.log());
        violated.extend(check(lab.world.log()).into_iter().map(|violation| violation.invariant));
    }
    let expected =
        [Invariant::OneOperationPerNumber, Invariant::OneEffectPerOpId, Invariant::OneShardPerKey];
    assert_eq!(violated, BTreeSet::from(expected));
}
