//! Model checks a shard migration while clients write.
//!
//! The model has two clients, two shards and a mover. Requests may be delayed, lost, duplicated or
//! reordered, and responses may be lost. A client learns the new map early, late, or from the old
//! shard. All invariants hold with every rule on. With one rule off:
//!
//! | Rule off | Violated invariants | Cause |
//! |---|---|---|
//! | `atomic_apply` | effects in number order, no lost number, no effect after the seal, … | A2, A3: the effect is stored later than its sequence number, or never, so the seal's response is incomplete |
//! | `remember_op_ids` | one effect per operation, the outcome is learned | A4: the response is lost, and the retry is applied again |
//! | `check_map_epoch` | one shard per key, nothing is lost in the move | A6: the new shard accepts a write before the old one is sealed, and the migration overwrites it |
//! | `check_sequence` | effects in the client's order | E6: the second operation overtakes the first |
//! | `notice_lost_storage` | one shard per key, … | FC-27: a sealed shard loses its storage and serves keys that have moved |
//!
//! A client that missed a response may retry at the new shard immediately, because the old shard
//! transfers its latest operations with the keys (FC-29). A rejection from a shard that is behind
//! the client's map is not final, because that shard may still open at the client's epoch.
//! The `simulation` test in `protocol` covers that case.

mod claims;
mod shards;
mod support;

use std::collections::BTreeSet;

use protocol::rules::{RuleValue, Rules};
use protocol::shard::ShardRules;

use crate::checker::print_on_failure;
use shards::{MigrationModel, ShardProperty};
use support::{explore, shortest_counterexample};

fn repaired(n_ops: u8) -> MigrationModel {
    MigrationModel {
        rules: ShardRules::repaired(),
        n_ops,
        n_resends: 1,
        n_crashes: 1,
        n_losses: 0,
        retries_at_new_shard: false,
        pipelines: false,
        properties: ShardProperty::ALL.to_vec(),
    }
}

fn repaired_without(rule: &str) -> MigrationModel {
    let mut model = repaired(1);
    model.rules.set(rule, &RuleValue::Switch(false)).expect("a rule of the shard");
    model
}

/// Asserts that all invariants hold, the expected states are reachable and the count matches.
fn assert_safe(model: MigrationModel, n_states: usize) {
    let may_leave_gaps = model.pipelines;
    let (found, n_explored) = explore(model);
    print_on_failure(&format!("clean: {n_explored} states"));
    let reachable: BTreeSet<_> = ShardProperty::ALL
        .iter()
        .filter(|property| {
            !property.is_always() && (may_leave_gaps || **property != ShardProperty::Gap)
        })
        .map(|property| property.label())
        .collect();
    assert_eq!(found, reachable, "only the reachability properties are found");
    assert_eq!(n_explored, n_states, "the number of states");
}

/// Asserts that exactly these invariants are violated.
fn assert_violations(model: MigrationModel, expected: &[ShardProperty]) {
    let (found, _) = explore(model);
    let violated: Vec<_> = ShardProperty::ALL
        .iter()
        .copied()
        .filter(|property| property.is_always() && found.contains(property.label()))
        .collect();
    assert_eq!(violated, expected, "violated invariants");
}

/// Asserts that `schedule` is the shortest counterexample to `property`.
fn assert_counterexample(model: MigrationModel, property: ShardProperty, schedule: &str) {
    let trace = shortest_counterexample(MigrationModel { properties: vec![property], ..model })
        .expect("a counterexample")
        .join("\n");
    let n_steps = trace.matches('\n').count() + 1;
    print_on_failure(&format!("{}: {n_steps} steps\n{trace}", property.label()));
    let expected: Vec<_> = schedule.trim().lines().map(str::trim).collect();
    assert_eq!(trace, expected.join("\n"), "the shortest schedule");
}

#[test]
fn repaired_rules_are_safe() {
    assert_safe(repaired(1), 7_133);
}

#[test]
fn repaired_rules_are_safe_with_two_operations_per_client() {
    assert_safe(repaired(2), 44_619);
}

#[test]
fn repaired_rules_are_safe_with_two_retries() {
    assert_safe(MigrationModel { n_resends: 2, ..repaired(2) }, 243_889);
}

#[test]
fn repaired_rules_are_safe_with_pipelining() {
    assert_safe(MigrationModel { pipelines: true, ..repaired(2) }, 347_731);
}

#[test]
fn check_sequence_off_reorders_operations() {
    let model = MigrationModel { pipelines: true, n_ops: 2, ..repaired_without("check_sequence") };
    assert_violations(model.clone(), &[ShardProperty::EffectsInClientOrder]);
    assert_counterexample(
        model,
        ShardProperty::EffectsInClientOrder,
        "A sends op 1\nA sends op 2\ndelivered: A op 2 at old",
    );
}

#[test]
fn retry_at_the_new_shard_is_applied_once() {
    assert_violations(MigrationModel { retries_at_new_shard: true, ..repaired(1) }, &[]);
}

#[test]
fn storage_loss_affects_only_the_lost_data() {
    assert_violations(MigrationModel { n_losses: 1, n_resends: 0, ..repaired(1) }, &[]);
}

#[test]
fn notice_lost_storage_off_serves_migrated_keys() {
    let model = MigrationModel { n_losses: 1, ..repaired_without("notice_lost_storage") };
    assert_counterexample(
        model,
        ShardProperty::OneShardPerKey,
        "
        A sends op 1
        B learns the new map
        B sends op 1
        the mover seals
        delivered: A op 1 at old
        delivered: seal
        the mover opens
        delivered: open with 1
        the old shard loses its storage
        delivered: B op 1 at new
    ",
    );
}

const NON_ATOMIC_VIOLATIONS: [ShardProperty; 7] = [
    ShardProperty::OneOperationPerNumber,
    ShardProperty::EffectsInNumberOrder,
    ShardProperty::NoLostNumber,
    ShardProperty::OneEffectPerOpId,
    ShardProperty::OneShardPerKey,
    ShardProperty::NoEffectAfterSeal,
    ShardProperty::NothingLost,
];

#[test]
fn atomic_apply_off_violates_seven_invariants() {
    assert_violations(repaired_without("atomic_apply"), &NON_ATOMIC_VIOLATIONS);
}

#[test]
fn atomic_apply_off_reorders_effects() {
    assert_counterexample(
        repaired_without("atomic_apply"),
        ShardProperty::EffectsInNumberOrder,
        "
        A sends op 1
        B sends op 1
        delivered: A op 1 at old
        delivered: B op 1 at old
        persisted: B op 1 at old as 2
        persisted: A op 1 at old as 1
    ",
    );
}

#[test]
fn atomic_apply_off_loses_a_sequence_number() {
    assert_counterexample(
        repaired_without("atomic_apply"),
        ShardProperty::NoLostNumber,
        "
        A sends op 1
        delivered: A op 1 at old
        the old shard crashes
    ",
    );
}

#[test]
fn atomic_apply_off_applies_an_effect_after_the_seal() {
    assert_counterexample(
        repaired_without("atomic_apply"),
        ShardProperty::NoEffectAfterSeal,
        "
        A sends op 1
        the mover seals
        delivered: A op 1 at old
        delivered: seal
        persisted: A op 1 at old as 1
    ",
    );
}

#[test]
fn remember_op_ids_off_applies_a_retry_twice() {
    let model = repaired_without("remember_op_ids");
    let expected = [
        ShardProperty::OneOperationPerNumber,
        ShardProperty::OneEffectPerOpId,
        ShardProperty::OutcomeLearned,
    ];
    assert_violations(model.clone(), &expected);
    assert_counterexample(
        model,
        ShardProperty::OneEffectPerOpId,
        "
        A sends op 1
        retry sent: A op 1 at old
        delivered: A op 1 at old
        delivered: A op 1 at old (response not received)
    ",
    );
}

#[test]
fn check_map_epoch_off_writes_a_key_at_both_shards() {
    let model = repaired_without("check_map_epoch");
    assert_violations(model.clone(), &[ShardProperty::OneShardPerKey, ShardProperty::NothingLost]);
    assert_counterexample(
        model,
        ShardProperty::OneShardPerKey,
        "
        A sends op 1
        B learns the new map
        B sends op 1
        delivered: A op 1 at old
        delivered: B op 1 at new
    ",
    );
}

#[test]
fn published_rules_violate_every_applicable_invariant() {
    let model = MigrationModel { rules: ShardRules::published(), ..repaired(1) };
    // Each client sends only one operation, so client order cannot be violated.
    let is_violated = |property: &ShardProperty| {
        property.is_always() && *property != ShardProperty::EffectsInClientOrder
    };
    assert_violations(
        model,
        &ShardProperty::ALL.iter().copied().filter(is_violated).collect::<Vec<_>>(),
    );
}
