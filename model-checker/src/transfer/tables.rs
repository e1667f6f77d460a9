//! Stores each state of a node once, with the steps that were taken from it.
//!
//! The global states are combinations of far fewer node states. So most transitions are one look-up,
//! and run no state machine.

use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

use rustc_hash::{FxHashMap, FxHashSet};

use super::nodes::{
    AccountNode, AccountStep, CoordinatorInput, CoordinatorNode, CoordinatorStep, ParticipantInput,
};
use super::{InFlight, TransferModel};
use crate::hashed_arc::HashedArc;

/// The states that one search has met, and their steps.
#[derive(Default)]
pub struct Tables {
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

/// Takes the nodes' steps. Without tables, every step runs its state machine.
pub(crate) struct Nodes<'a> {
    pub(crate) model: &'a TransferModel,
    pub(crate) tables: Option<&'a mut Tables>,
}

impl Nodes<'_> {
    pub(crate) fn coordinator_step(
        &mut self,
        node: HashedArc<CoordinatorNode>,
        input: CoordinatorInput,
    ) -> Arc<CoordinatorStep> {
        let Some(tables) = &mut self.tables else { return node.step(self.model, &input).into() };
        let entry = tables.coordinator_steps.entry((node, input));
        Arc::clone(entry.or_insert_with_key(|(node, input)| {
            let mut step = node.step(self.model, input);
            intern(&mut tables.coordinators, &mut step.node);
            step.sent.iter_mut().for_each(|sent| intern(&mut tables.messages, sent));
            step.into()
        }))
    }

    pub(crate) fn account_step(
        &mut self,
        node: HashedArc<AccountNode>,
        input: ParticipantInput,
    ) -> Arc<AccountStep> {
        let Some(tables) = &mut self.tables else {
            return node.step(self.model.rules, &input).into();
        };
        let entry = tables.account_steps.entry((node, input));
        Arc::clone(entry.or_insert_with_key(|(node, input)| {
            let mut step = node.step(self.model.rules, input);
            intern(&mut tables.accounts, &mut step.node);
            step.sent.iter_mut().for_each(|sent| intern(&mut tables.messages, sent));
            step.into()
        }))
    }
}

impl fmt::Debug for Tables {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tables").finish_non_exhaustive()
    }
}
