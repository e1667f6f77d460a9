//! The state that every object has, regardless of its kind.

use std::sync::Arc;

use protocol::control::{Fault, FaultAction};
use protocol::ids::NodeId;
use protocol::rules::RuleValue;
use protocol::trace::TraceKind;

use super::entry::{Entry, SharedRecord};

/// Rule names and values, in declaration order.
pub(crate) type RuleList = Vec<(String, RuleValue)>;

/// An object's runtime state: crashes, clock, faults, rules and the durable record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostState {
    /// Set from a crash until the restart.
    pub crashed: Option<Crash>,
    /// Whether a crash is armed at a crash point that the object has not reached yet.
    pub will_crash: bool,
    /// The number of times that the object has started.
    pub incarnation: u64,
    /// Whether a crash has ever lost the object's storage, or rolled it back.
    pub has_lost_storage: bool,
    /// The skew of the object's clock.
    pub clock_offset_ms: i64,
    /// Whether the alarm is prevented from firing.
    pub alarm_suppressed: bool,
    /// The active network faults.
    pub faults: Vec<Fault>,
    /// The active rules.
    pub rules: Arc<RuleList>,
    /// The index of the object's latest event.
    pub changed_at: usize,
    /// The latest durable record.
    pub record: Option<SharedRecord>,
    /// The previous record, used to highlight changes.
    pub previous_record: Option<SharedRecord>,
    /// The index of the event that wrote `record`.
    pub record_at: usize,
}

/// A crash from which the object has not restarted yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// Whether the object needs an explicit restart. Otherwise the next call restarts it.
    pub stays_down: bool,
}

impl HostState {
    /// Creates the state of a new object.
    pub(super) fn new(rules: RuleList) -> Self {
        Self {
            crashed: None,
            will_crash: false,
            incarnation: 1,
            has_lost_storage: false,
            clock_offset_ms: 0,
            alarm_suppressed: false,
            faults: Vec::new(),
            rules: Arc::new(rules),
            changed_at: 0,
            record: None,
            previous_record: None,
            record_at: 0,
        }
    }

    /// The value of one rule.
    pub fn rule(&self, name: &str) -> Option<&RuleValue> {
        self.rules.iter().find(|(rule, _)| rule == name).map(|(_, value)| value)
    }

    /// Whether the boolean rule `name` is enabled.
    pub fn is_on(&self, name: &str) -> bool {
        self.rule(name) == Some(&RuleValue::Switch(true))
    }

    /// Whether the multiple-choice rule `name` is set to `choice`.
    pub fn is_set_to(&self, name: &str, choice: &str) -> bool {
        matches!(self.rule(name), Some(RuleValue::Choice(set)) if set == choice)
    }

    /// Whether the object has crashed and needs an explicit restart.
    pub fn is_down(&self) -> bool {
        self.crashed.is_some_and(|crash| crash.stays_down)
    }

    /// Whether a network partition separates the object from at least one node.
    pub(crate) fn is_partitioned(&self) -> bool {
        self.faults.iter().any(is_partition)
    }

    pub(crate) fn is_partitioned_from(&self, sender: &NodeId) -> bool {
        let mut partitions = self.faults.iter().filter(|fault| is_partition(fault));
        partitions.any(|it| it.from.as_ref().is_none_or(|from| from.as_str() == sender.name()))
    }

    /// Whether it is down or partitioned.
    pub(crate) fn is_cut_off(&self) -> bool {
        self.is_down() || self.is_partitioned()
    }

    /// Applies an event that this object emitted.
    pub(super) fn apply(&mut self, index: usize, entry: &Entry) {
        let event = &entry.event;
        self.changed_at = index;
        if let Some(record) = &entry.record
            && self.record.as_ref() != Some(record)
        {
            self.previous_record = self.record.replace(record.clone());
            self.record_at = index;
        }
        match &event.kind {
            TraceKind::CrashArmed { .. } => self.will_crash = true,
            TraceKind::Crashed { stays_down, .. } => {
                self.will_crash = false;
                self.has_lost_storage |= is_storage_loss(&event.kind);
                self.crashed = Some(Crash { stays_down: *stays_down });
            }
            TraceKind::Restarted { incarnation } => {
                self.crashed = None;
                self.incarnation = *incarnation;
            }
            TraceKind::RulesChanged { rules, .. } => self.rules = Arc::new(rules.clone()),
            TraceKind::ClockSet { offset_ms } => self.clock_offset_ms = *offset_ms,
            TraceKind::FaultsSet { in_force, .. } => self.faults.clone_from(in_force),
            TraceKind::AlarmSuppressed => self.alarm_suppressed = true,
            TraceKind::AlarmResumed => self.alarm_suppressed = false,
            _ => {}
        }
    }
}

/// A fault that lasts for a number of messages is no partition, because the log does not say when it
/// ends.
pub(crate) fn is_partition(fault: &Fault) -> bool {
    fault.action == FaultAction::Unreachable && fault.times.is_none()
}

pub(crate) fn is_storage_loss(event: &TraceKind) -> bool {
    matches!(event, TraceKind::Crashed { storage: Some(_), .. })
}

impl super::Playback {
    /// How `node` restarts after `cursor` events, as a predicate: `restarts from storage`.
    pub(crate) fn restart_phrase(&self, node: &NodeId, cursor: usize) -> &'static str {
        let own = self.slice(0..cursor).rev().filter(|event| event.node == *node);
        let mut since_start = own.take_while(|it| !matches!(it.kind, TraceKind::Restarted { .. }));
        match since_start.any(|event| is_storage_loss(&event.kind)) {
            true => "restarts with empty storage",
            false => "restarts from storage",
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::test_logs::{lesson, node};

    #[test]
    fn one_failed_call_is_not_a_partition() {
        let is_ever_partitioned = |slug, variant| {
            let log = lesson(slug, variant);
            (0..=log.len()).any(|cursor| {
                let snapshot = log.snapshot_at(cursor);
                snapshot.object(&node("account/bob")).is_some_and(|bob| bob.host.is_partitioned())
            })
        };
        assert!(!is_ever_partitioned("the-decision-you-make-twice", "published"));
        assert!(is_ever_partitioned("where-consensus-is-the-answer", "told"));
    }
}
