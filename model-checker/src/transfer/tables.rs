//! Stores each state of a node once, with the steps that were taken from it.
//!
//! The global states are combinations of far fewer node states. So most transitions are one look-up,
//! and run no state machine.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

use rustc_hash::{FxHashMap, FxHashSet};

use super::nodes::{
    AccountNode, AccountStep, CoordinatorInput, CoordinatorNode, CoordinatorStep, ParticipantInput,
};
use super::{InFlight, TransferModel};
use crate::hashed_arc::HashedArc;

/// The tables of one model's states, which are freed with the last of those. Without tables, every
/// step runs its state machine. They are no part of a state's identity.
#[derive(Clone, Default)]
pub(crate) struct Tables(Option<Arc<Mutex<Contents>>>);

#[derive(Default)]
struct Contents {
    coordinators: FxHashSet<HashedArc<CoordinatorNode>>,
    accounts: FxHashSet<HashedArc<AccountNode>>,
    messages: FxHashSet<HashedArc<InFlight>>,
    coordinator_steps:
        FxHashMap<(HashedArc<CoordinatorNode>, CoordinatorInput), Arc<CoordinatorStep>>,
    account_steps: FxHashMap<(HashedArc<AccountNode>, ParticipantInput), Arc<AccountStep>>,
}

/// Replaces `value` with its equal in `stored`, or else adds it.
#[allow(clippy::mutable_key_type, reason = "only the cached hash is mutable")]
fn intern<T: Eq + Hash>(stored: &mut FxHashSet<HashedArc<T>>, value: &mut HashedArc<T>) {
    match stored.get(value) {
        Some(equal) => *value = equal.clone(),
        None => _ = stored.insert(value.clone()),
    }
}

impl Tables {
    pub(crate) fn new() -> Self {
        Self(Some(Arc::default()))
    }

    pub(crate) fn coordinator_step(
        &self,
        model: &TransferModel,
        node: HashedArc<CoordinatorNode>,
        input: CoordinatorInput,
    ) -> Arc<CoordinatorStep> {
        let Some(contents) = &self.0 else { return node.step(model, &input).into() };
        let contents = &mut *contents.lock().unwrap_or_else(PoisonError::into_inner);
        let entry = contents.coordinator_steps.entry((node, input));
        Arc::clone(entry.or_insert_with_key(|(node, input)| {
            let mut step = node.step(model, input);
            intern(&mut contents.coordinators, &mut step.node);
            step.sent.iter_mut().for_each(|sent| intern(&mut contents.messages, sent));
            step.into()
        }))
    }

    pub(crate) fn account_step(
        &self,
        model: &TransferModel,
        node: HashedArc<AccountNode>,
        input: ParticipantInput,
    ) -> Arc<AccountStep> {
        let Some(contents) = &self.0 else { return node.step(model.rules, &input).into() };
        let contents = &mut *contents.lock().unwrap_or_else(PoisonError::into_inner);
        let entry = contents.account_steps.entry((node, input));
        Arc::clone(entry.or_insert_with_key(|(node, input)| {
            let mut step = node.step(model.rules, input);
            intern(&mut contents.accounts, &mut step.node);
            step.sent.iter_mut().for_each(|sent| intern(&mut contents.messages, sent));
            step.into()
        }))
    }
}

impl PartialEq for Tables {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Tables {}

impl Hash for Tables {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl fmt::Debug for Tables {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tables").finish_non_exhaustive()
    }
}
