//! Finds which disabled rules a counterexample depends on.
//!
//! Rules are enabled one at a time and the schedule is rerun. A rule stays enabled if the violation
//! still occurs. The remaining set is minimal, although another minimal set may exist.

use core::mem::discriminant;
use std::collections::HashSet;

use protocol::rules::Rules;

use crate::explorer::fingerprint;
use crate::lease::client::{Message, Request};
use crate::lease::model::LeaseModel;
use crate::model::{Model, Property as _};
use crate::nonblocking::NonblockingModel;
use crate::replay::{Replay, Unplayable};
use crate::transfer::{InFlight, TransferModel};

/// A model whose schedules can be replayed: on Durable Objects, or under different rules.
pub trait Replayable: Model + Copy {
    /// Converts a counterexample to a script.
    ///
    /// # Errors
    /// Returns [`Unplayable`] if a script cannot express the schedule.
    fn replay(
        &self,
        invariants: &[Self::Property],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable>;

    /// The rules that differ from the fixed preset.
    fn disabled_rules(&self) -> Vec<&'static str>;

    /// This model with one rule set as in the fixed preset.
    fn with_rule(self, rule: &str) -> Self;

    /// Whether two actions are the same step. Tokens and epochs are ignored, because a rule can
    /// renumber them without affecting the violation.
    fn is_same_step(a: &Self::Action, b: &Self::Action) -> bool;

    /// Whether this is the second half of a write, which disappears when writes are atomic.
    fn is_second_write(action: &Self::Action) -> bool;
}

/// A minimal set of rules that must stay disabled for `schedule` to violate `invariants`.
pub(crate) fn relevant_rules<M: Replayable>(
    mut model: M,
    invariants: &[M::Property],
    schedule: &[M::Action],
) -> Vec<&'static str> {
    let violation = invariants.iter().map(|invariant| invariant.bit()).sum();
    loop {
        let disabled = model.disabled_rules();
        let mut candidates = disabled.iter().map(|rule| model.with_rule(rule));
        match candidates.find(|candidate| reproduces(candidate, violation, schedule)) {
            Some(candidate) => model = candidate,
            None => return disabled,
        }
    }
}

fn reproduces<M: Replayable>(model: &M, violation: u32, schedule: &[M::Action]) -> bool {
    // A step can match several in-flight messages, so every match is followed.
    let mut states = vec![model.start()];
    for step in schedule {
        let mut successors = Vec::new();
        for state in states {
            let mut actions = model.actions(&state);
            actions.retain(|action| M::is_same_step(action, step));
            successors.extend(actions.iter().filter_map(|action| model.next(&state, action)));
            if actions.is_empty() && M::is_second_write(step) {
                successors.push(state);
            }
        }
        if successors.iter().any(|state| M::property_bits(state) & violation == violation) {
            return true;
        }
        let mut seen = HashSet::new();
        successors.retain(|state| seen.insert(fingerprint(state)));
        states = successors;
    }
    false
}

fn disabled<R: Rules>(rules: R) -> Vec<&'static str> {
    let fixed = R::repaired().entries();
    let entries = rules.entries().into_iter();
    entries.filter(|entry| !fixed.contains(entry)).map(|(rule, _)| rule).collect()
}

fn enable<R: Rules>(mut rules: R, rule: &str) -> R {
    if let Some((_, value)) = R::repaired().entries().iter().find(|(name, _)| *name == rule) {
        rules.set(rule, value).expect("a preset's own value is valid");
    }
    rules
}

impl Replayable for TransferModel {
    fn replay(
        &self,
        invariants: &[Self::Property],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable> {
        crate::transfer::schedule::replay(self, invariants, schedule)
    }

    fn disabled_rules(&self) -> Vec<&'static str> {
        disabled(self.rules)
    }

    fn with_rule(self, rule: &str) -> Self {
        Self { rules: enable(self.rules, rule), ..self }
    }

    fn is_same_step(a: &Self::Action, b: &Self::Action) -> bool {
        use crate::Action::{Deliver, Duplicate, Fail, Lose};
        let key = |in_flight: &InFlight| {
            let (InFlight::To(txn, account, message) | InFlight::From(txn, account, message)) =
                in_flight;
            (*txn, *account, discriminant(message))
        };
        match (a, b) {
            (Deliver(a), Deliver(b)) | (Lose(a), Lose(b)) | (Duplicate(a), Duplicate(b)) => {
                key(a) == key(b)
            }
            (Fail(a, a_arrived), Fail(b, b_arrived)) => key(a) == key(b) && a_arrived == b_arrived,
            _ => a == b,
        }
    }

    fn is_second_write(action: &Self::Action) -> bool {
        matches!(action, crate::Action::Complete(_))
    }
}

impl Replayable for LeaseModel {
    fn replay(
        &self,
        invariants: &[Self::Property],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable> {
        crate::lease::schedule::replay(self, invariants, schedule)
    }

    fn disabled_rules(&self) -> Vec<&'static str> {
        let mut rules = disabled(self.lease);
        let resource = disabled(self.fence);
        rules.retain(|rule| !resource.contains(rule));
        rules.extend(resource);
        rules
    }

    fn with_rule(self, rule: &str) -> Self {
        Self { lease: enable(self.lease, rule), fence: enable(self.fence, rule), ..self }
    }

    fn is_same_step(a: &Self::Action, b: &Self::Action) -> bool {
        use crate::lease::system::Action::{Complete, Deliver, Resend};
        let key = |message: &Message| {
            let nth_write = if let Request::Write { n, .. } = message.ask { n } else { 0 };
            (message.client, message.round, discriminant(&message.ask), nth_write)
        };
        match (a, b) {
            (Resend(a), Resend(b)) => key(a) == key(b),
            (
                Deliver { message: a, is_received: a_received },
                Deliver { message: b, is_received: b_received },
            )
            | (
                Complete { message: a, is_received: a_received },
                Complete { message: b, is_received: b_received },
            ) => {
                // `atomic_write` moves a write's response from one step to the other.
                key(a) == key(b)
                    && (a_received == b_received || matches!(a.ask, Request::Write { .. }))
            }
            _ => a == b,
        }
    }

    fn is_second_write(action: &Self::Action) -> bool {
        matches!(action, crate::lease::system::Action::Complete { .. })
    }
}

impl Replayable for NonblockingModel {
    fn replay(
        &self,
        invariants: &[Self::Property],
        schedule: &[Self::Action],
    ) -> Result<Replay, Unplayable> {
        crate::nonblocking::schedule::replay(self, invariants, schedule)
    }

    fn disabled_rules(&self) -> Vec<&'static str> {
        disabled(self.acceptor_rules())
    }

    fn with_rule(self, rule: &str) -> Self {
        let rules = enable(self.acceptor_rules(), rule);
        Self {
            keep_promise: rules.keep_promise,
            notice_lost_storage: rules.notice_lost_storage,
            ..self
        }
    }

    fn is_same_step(a: &Self::Action, b: &Self::Action) -> bool {
        a == b
    }

    fn is_second_write(_: &Self::Action) -> bool {
        false
    }
}
