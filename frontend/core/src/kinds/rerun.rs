//! Reruns a rejected request on the real state machine with one rule off, to show what that rule
//! prevented.

use protocol::machine::{Effect, Effects};
use protocol::object::ObjectType;
use protocol::rules::{RuleValue, Rules};
use protocol::trace::{ObjectRecord, RequestParams, TraceKind};

use crate::playback::Object;

/// The starting state and rule change for a rerun.
pub struct Rerun<'a> {
    /// The object as it was before the event.
    pub object: &'a Object,
    /// What the client logged about its request.
    pub params: RequestParams,
    /// The rule to turn off.
    pub rule: &'a str,
    /// The value that turns the rule off.
    pub off: RuleValue,
    /// The object's own clock at the event.
    pub clock_ms: u64,
}

impl Rerun<'_> {
    /// The record that the object would have without the rule. Loss detection leaves a marker in
    /// the record at crash time, and the marker rejects requests even after the rule is turned off.
    fn record(&self) -> Option<ObjectRecord> {
        let mut record = self.object.record()?.clone();
        match (self.rule, &mut record) {
            ("notice_lost_log", ObjectRecord::Transaction(record)) => record.is_lost = false,
            ("notice_lost_storage", ObjectRecord::Account(record)) => record.n_losses = 0,
            _ => {}
        }
        Some(record)
    }

    /// Runs `input` and any inputs that it defers, and returns the recorded events.
    pub fn events<M: ObjectType>(&self, input: M::Input) -> Option<Vec<TraceKind>> {
        let mut rules = M::Rules::repaired();
        for (rule, value) in self.object.host.rules.iter() {
            rules.set(rule, value).ok()?;
        }
        rules.set(self.rule, &self.off).ok()?;
        let record = self.record().as_ref().and_then(M::record_of).cloned();
        let mut machine = M::restore(record, rules);
        let mut events = Vec::new();
        let mut inputs = vec![input];
        while let Some(input) = inputs.pop() {
            let mut effects = Effects::<M>::new();
            machine.step(self.clock_ms, input, &mut effects);
            for effect in effects {
                match effect {
                    Effect::Log(kind, _) => events.push(kind),
                    Effect::Defer(input) | Effect::DeferFor(_, input) => inputs.push(input),
                    Effect::Persist(_)
                    | Effect::Archive { .. }
                    | Effect::Reply(_)
                    | Effect::Send { .. }
                    | Effect::Withdraw
                    | Effect::Await(_)
                    | Effect::Answer(..) => {}
                }
            }
        }
        Some(events)
    }
}
