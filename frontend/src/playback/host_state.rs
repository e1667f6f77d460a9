//! What every object has, whatever its kind.

use std::sync::Arc;

use protocol::control::{Fault, FaultAction};
use protocol::rules::RuleValue;
use protocol::trace::TraceKind;

use super::entry::{Entry, SharedRecord};

/// Names and values of rules, in the order of the source.
pub type RuleList = Vec<(String, RuleValue)>;

/// How an object is, apart from what it is there for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    /// Not running: since when, and whether a call starts it again.
    pub crashed: Option<Crash>,
    /// A crash waits for a point that it has not passed yet.
    pub will_crash: bool,
    /// How often it has started.
    pub incarnation: u64,
    /// How far its clock is moved.
    pub clock_offset_ms: i64,
    /// The alarm passes unheard.
    pub alarm_suppressed: bool,
    /// Faults in force.
    pub faults: Vec<Fault>,
    /// Rules in force.
    pub rules: Arc<RuleList>,
    /// Position of the last event at this object.
    pub changed_at: usize,
    /// The durable record, and where it was written.
    pub record: Option<SharedRecord>,
    /// The record before that, for marking what changed.
    pub previous_record: Option<SharedRecord>,
    /// Position of the event that wrote the record.
    pub record_at: usize,
}

/// A crash that has not been followed by a start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// When.
    pub since_ms: u64,
    /// It stays down until told to restart.
    pub stays_down: bool,
}

impl Condition {
    /// That of an object that has just come into being.
    pub(super) fn new(rules: RuleList) -> Self {
        Self {
            crashed: None,
            will_crash: false,
            incarnation: 1,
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

    /// Whether a switch is on.
    pub fn is_on(&self, name: &str) -> bool {
        self.rule(name) == Some(&RuleValue::Switch(true))
    }

    /// Whether a rule that is a word has this one.
    pub fn is_set_to(&self, name: &str, word: &str) -> bool {
        matches!(self.rule(name), Some(RuleValue::Choice(set)) if set == word)
    }

    /// Whether it is down and stays so.
    pub fn is_down(&self) -> bool {
        self.crashed.is_some_and(|crash| crash.stays_down)
    }

    /// Whether others cannot reach it, or one of them.
    pub fn is_cut_off(&self) -> bool {
        self.faults.iter().any(|fault| fault.action == FaultAction::Unreachable)
    }

    /// Takes the next event of its object.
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
                self.crashed = Some(Crash { since_ms: event.at_ms, stays_down: *stays_down });
            }
            TraceKind::Restarted { incarnation } => {
                self.crashed = None;
                self.incarnation = *incarnation;
            }
            TraceKind::RulesChanged { rules, .. } => self.rules = Arc::new(rules.clone()),
            TraceKind::ClockSet { offset_ms } => self.clock_offset_ms = *offset_ms,
            TraceKind::FaultsSet { .. } => {
                self.faults = event.kind.faults_in_force().unwrap_or_default();
            }
            TraceKind::AlarmSuppressed => self.alarm_suppressed = true,
            TraceKind::AlarmResumed => self.alarm_suppressed = false,
            _ => {}
        }
    }
}
