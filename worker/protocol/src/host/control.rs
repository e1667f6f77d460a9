//! Control commands shared by all Durable Objects: rules, crashes, clocks, faults and alarms.
//!
//! Invariant: a rejected command changes nothing. This module arms crashes and faults; the code
//! that runs each step triggers them.

use super::{Host, Turn};
use crate::control::{
    AlarmAction, Control, ControlReply, Crash, FAULTS_MAX, Fault, too_many_faults,
};
use crate::object::ObjectType;
use crate::rules::{BadRule, Rules};
use crate::trace::{CrashPoint, TraceKind};

impl<M: ObjectType> Host<M> {
    /// Applies a control command. On error, nothing has changed.
    pub fn control(
        &mut self,
        now_ms: u64,
        control: Control,
    ) -> Result<(Turn<M>, ControlReply), ControlRefused> {
        let (mut turn, reply) = self.apply_control(now_ms, control)?;
        // A restart, a clock jump or a resumed alarm can leave a deadline overdue.
        if let (Some(held_ms), None) = (self.held_at_ms, turn.crash) {
            self.run_deadlines(now_ms, held_ms, &mut turn);
        }
        Ok((turn, reply))
    }

    fn apply_control(
        &mut self,
        now_ms: u64,
        control: Control,
    ) -> Result<(Turn<M>, ControlReply), ControlRefused> {
        if let Some(problem) = control.problem(M::KIND) {
            return Err(ControlRefused(problem));
        }
        let mut turn = Turn::empty();
        if self.record.down && control.needs_a_running_object() {
            let reason = "the Durable Object is down: restart it first".to_owned();
            return Ok((turn, ControlReply::Refused { reason }));
        }
        turn.host_changed = true;
        let (kind, reply) = match control {
            Control::Rules(update) => {
                let before = self.record.rules.entries();
                let rules = self.record.rules.updated(&update)?;
                self.record.rules = rules;
                self.machine.set_rules(rules);
                let entries = rules.entries().into_iter();
                let named: Vec<_> = entries.map(|(name, value)| (name.to_owned(), value)).collect();
                let reply = ControlReply::RulesSet { rules: named.iter().cloned().collect() };
                let both = before.iter().zip(&named);
                let changed = both.filter(|((_, before), (_, now))| before != now);
                let changed = changed.map(|(_, (name, _))| name.clone()).collect();
                (TraceKind::RulesChanged { rules: named, changed: Some(changed) }, reply)
            }
            Control::Crash(crash) if crash.at == CrashPoint::Now => {
                // If the object has just crashed, record its restart before crashing it again.
                self.log_restart(now_ms, &mut turn);
                self.crash(now_ms, None, crash, &mut turn);
                turn.crash = Some(CrashPoint::Now);
                return Ok((turn, ControlReply::Crashed));
            }
            Control::Crash(crash) => {
                let Crash { at, stay_down: stays_down, .. } = crash;
                self.record.crash = Some(crash);
                (TraceKind::CrashArmed { at, stays_down }, ControlReply::CrashArmed { at })
            }
            Control::Restart => {
                if !self.record.down && !self.record.crashed {
                    turn.host_changed = false;
                    return Ok((turn, ControlReply::AlreadyRunning));
                }
                self.record.down = false;
                self.record.crashed = true;
                self.log_restart(now_ms, &mut turn);
                let incarnation = self.record.incarnation;
                return Ok((turn, ControlReply::Restarted { incarnation }));
            }
            Control::Clock(clock) => {
                let offset_ms = clock.offset_ms.get();
                let by_ms = detectable_jump_ms(self.record.clock_offset_ms, offset_ms);
                self.record.clock_offset_ms = offset_ms;
                if by_ms != 0 && self.machine.follow_clock(by_ms) {
                    turn.record = Some(self.machine.record().clone());
                }
                (TraceKind::ClockSet { offset_ms }, ControlReply::ClockSet { offset_ms })
            }
            Control::Faults(faults) => self.set_faults(faults)?,
            Control::AddFault(fault) => {
                let active = self.record.faults.iter().cloned();
                self.set_faults(active.chain([fault]).collect())?
            }
            Control::Alarm(alarm) => match alarm.action {
                AlarmAction::Fire => {
                    let mut turn = self.alarm(now_ms, true);
                    turn.host_changed = true;
                    let reply = match turn.crash {
                        Some(_) => ControlReply::Crashed,
                        None => ControlReply::AlarmFired,
                    };
                    return Ok((turn, reply));
                }
                AlarmAction::Suppress => {
                    self.record.alarm_suppressed = true;
                    (TraceKind::AlarmSuppressed, ControlReply::AlarmSuppressed)
                }
                AlarmAction::Resume => {
                    self.record.alarm_suppressed = false;
                    (TraceKind::AlarmResumed, ControlReply::AlarmResumed)
                }
            },
            Control::Delivery(delivery) => {
                self.set_delivery(now_ms, delivery.mode, &mut turn);
                return Ok((turn, ControlReply::DeliverySet { mode: delivery.mode }));
            }
            Control::Outbox { id, action } => {
                let reply = self.act_on_message(now_ms, id, action, &mut turn);
                return Ok((turn, reply));
            }
        };
        self.push(now_ms, None, kind, None, &mut turn);
        if let (Some(record), Some(last)) = (&turn.record, turn.events.last_mut()) {
            last.record = Some(M::to_object_record(record));
        }
        Ok((turn, reply))
    }

    fn set_faults(
        &mut self,
        faults: Vec<Fault>,
    ) -> Result<(TraceKind, ControlReply), ControlRefused> {
        if faults.len() > FAULTS_MAX {
            return Err(ControlRefused(too_many_faults()));
        }
        let n_faults = faults.len() as u64;
        let summaries = faults.iter().map(Fault::summary).collect();
        let kind = TraceKind::FaultsSet { faults: summaries, in_force: faults.clone() };
        self.record.faults = faults;
        Ok((kind, ControlReply::FaultsSet { n_faults }))
    }
}

/// The part of a clock jump that the object can detect: a backward jump, or the correction of a
/// clock that was behind. A forward jump is indistinguishable from idle time.
fn detectable_jump_ms(before_ms: i64, now_ms: i64) -> i64 {
    if now_ms < before_ms { now_ms - before_ms } else { now_ms.min(0) - before_ms.min(0) }
}

/// Why a control command was rejected. The message gives the next step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ControlRefused(pub String);

impl From<BadRule> for ControlRefused {
    fn from(bad: BadRule) -> Self {
        Self(bad.to_string())
    }
}
