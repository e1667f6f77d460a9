//! Tracks which events put an invariant to the test, and which ones its checker cannot judge.
//!
//! A key's first write has no update to lose, and a write without an idempotency key is never known
//! as a duplicate. In both cases, the absence of a violation shows nothing.

use std::ops::Range;

use crate::ids::{FencingToken, Label, NodeId};
use crate::sorted::{SortedMap, SortedSet};
use crate::trace::{MessageId, TraceEvent, TraceKind, sender_of};

use super::Checkers;
use super::Invariant::{self, *};

/// How far a checker covers a range of events. A later variant overrides an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Coverage {
    /// No event could have violated the invariant.
    Untested,
    /// An event could have violated it.
    Tested,
    /// A value was changed without an idempotency key.
    MissesUnkeyed,
    /// Its client had lost the response to its previous change, so this one may be a duplicate.
    PossibleRetry,
    /// A client replaced a value without ever reading it.
    MissesBlindWrite,
    /// A write was applied after a newer holder's read, which had no token to compare.
    MissesTokenlessRead,
}

/// The coverage of a log so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Checks {
    /// The indexes of the events that give each invariant each coverage.
    events: SortedMap<(Invariant, Coverage), Vec<usize>>,
    /// The objects that have granted a lock or reported an outcome. The lab stands for a Redlock.
    used: SortedSet<NodeId>,
    written_keys: SortedSet<(NodeId, Label)>,
    /// The clients that have read or written each key.
    informed: SortedSet<(NodeId, Label, Label)>,
    /// The lowest and the highest fencing token that each object has seen.
    tokens: SortedMap<NodeId, (u64, u64)>,
    /// The latest token that each client was granted.
    granted: SortedMap<Label, u64>,
    /// The highest token of a client that has read each object without showing it.
    unshown_tokens: SortedMap<NodeId, u64>,
    /// Each client's latest change to each key without an idempotency key.
    unkeyed: SortedMap<(NodeId, Label, Label), UnkeyedChange>,
    /// The requests whose clients got no response.
    unanswered: SortedSet<MessageId>,
}

#[derive(Clone, Debug)]
struct UnkeyedChange {
    request: MessageId,
    /// What a write stored. Storing it again repeats nothing.
    value: Option<i64>,
}

impl Checkers {
    /// The invariants that a possible retry without a key puts in question.
    pub fn suspects(&self) -> impl Iterator<Item = Invariant> {
        self.checks.events.keys().filter(|it| it.1 == Coverage::PossibleRetry).map(|it| it.0)
    }

    /// How far the events with these indexes have tested `invariant`.
    pub fn coverage(&self, invariant: Invariant, events: Range<usize>) -> Coverage {
        let found = self.checks.events.iter().rfind(|((own, _), indexes)| {
            let first = indexes.get(indexes.partition_point(|index| *index < events.start));
            *own == invariant && first.is_some_and(|index| *index < events.end)
        });
        found.map_or(Coverage::Untested, |((_, coverage), _)| *coverage)
    }
}

impl Checks {
    /// `is_state` is set if `event` stores a named value, which a retry cannot count twice.
    pub(super) fn observe(&mut self, index: usize, event: &TraceEvent, is_state: bool) {
        let tested = self.tested_by(event).iter().map(|invariant| (*invariant, Coverage::Tested));
        let (update, duplicate) = (self.lost_update(event), self.duplicate(event));
        let duplicate = duplicate.filter(|(_, it)| !is_state || *it == Coverage::Tested);
        let update = update.map(|it| (NoLostUpdate, it));
        for key in tested.chain(update).chain(duplicate).chain(self.unnoticed_stale_write(event)) {
            self.events.entry(key).or_default().push(index);
        }
        if let TraceKind::WriteApplied { key, .. } | TraceKind::OperationApplied { key, .. } =
            &event.kind
        {
            self.written_keys.insert((event.node.clone(), key.clone()));
        }
    }

    /// What `event` tests, of the invariants whose checkers can judge every event.
    fn tested_by(&mut self, event: &TraceEvent) -> &'static [Invariant] {
        use TraceKind::*;
        let has_rival = token(&event.kind).is_some_and(|it| self.observe_token(&event.node, it));
        let mut is_repeat = |node: &NodeId| !self.used.insert(node.clone());
        match event.kind {
            LeaseGranted { .. } if is_repeat(&event.node) => &[TokensRise, OneHolder],
            ElectionStored { .. } if is_repeat(&event.node) => &[OneHolder],
            MajorityGained { .. } | MajorityMissed { .. } if is_repeat(&NodeId::Lab) => {
                &[OneHolder]
            }
            LeaseRefused { .. } | WaiterQueued { .. } | ElectionRefused { .. } => &[OneHolder],
            WriteApplied { .. } | WriteRefused { .. } if has_rival => {
                &[NoOlderEffect, EffectsInTokenOrder]
            }
            OperationApplied { .. } if is_repeat(&event.node) => {
                &[OneOperationPerNumber, OneShardPerKey]
            }
            OperationApplied { .. } => &[OneShardPerKey],
            WorkDone { .. } => &[OneShardPerKey],
            Prepared { .. } if has_rival => &[NobodyStuck, NoOlderEffect],
            Prepared { .. } => &[NobodyStuck],
            PrepareRefused { .. } if has_rival => &[NoOverdraft, NoOlderEffect],
            PrepareRefused { .. } => &[NoOverdraft],
            DecisionRecorded { .. } => &[Validity, Stability],
            HoldCommitted { .. } => &[Agreement, Validity, NoOverdraft],
            HoldAborted { .. } | TombstoneLeft { .. } => &[Agreement],
            TransactionDone { .. } => &[NothingLeftPrepared, MoneyConserved],
            OutcomeTold { .. } if is_repeat(&event.node) => &[SameOutcomeTold],
            _ => &[],
        }
    }

    /// Returns whether `object` has seen another token too.
    fn observe_token(&mut self, object: &NodeId, token: FencingToken) -> bool {
        let token = token.get();
        let (lowest, highest) = self.tokens.entry(object.clone()).or_insert((token, token));
        (*lowest, *highest) = (token.min(*lowest), token.max(*highest));
        lowest < highest
    }

    fn unnoticed_stale_write(&mut self, event: &TraceEvent) -> Option<(Invariant, Coverage)> {
        match &event.kind {
            TraceKind::LeaseGranted { holder, token, .. } => {
                self.granted.insert(holder.clone(), token.get());
            }
            TraceKind::ValueRead { token: None, .. } => {
                let held = *self.granted.get(&sender_of(event.request.as_ref()?)?)?;
                let highest = self.unshown_tokens.entry(event.node.clone()).or_default();
                *highest = held.max(*highest);
            }
            TraceKind::WriteApplied { .. } => {
                let is_stale = token(&event.kind)?.get() < *self.unshown_tokens.get(&event.node)?;
                return is_stale.then_some((NoOlderEffect, Coverage::MissesTokenlessRead));
            }
            _ => {}
        }
        None
    }

    fn lost_update(&mut self, event: &TraceEvent) -> Option<Coverage> {
        use TraceKind::*;
        let (ValueRead { key, .. } | WriteApplied { key, .. } | WriteRefused { key, .. }) =
            &event.kind
        else {
            return None;
        };
        let client = event.request.as_ref().and_then(sender_of);
        let client = client.map(|client| (event.node.clone(), key.clone(), client));
        let is_informed = client.as_ref().is_some_and(|client| self.informed.contains(client));
        if !matches!(event.kind, WriteRefused { .. }) {
            self.informed.extend(client);
        }
        match event.kind {
            _ if !self.is_written(event, key) => None,
            WriteApplied { .. } | WriteRefused { .. } if is_informed => Some(Coverage::Tested),
            WriteApplied { .. } => Some(Coverage::MissesBlindWrite),
            _ => None,
        }
    }

    fn duplicate(&mut self, event: &TraceEvent) -> Option<(Invariant, Coverage)> {
        use TraceKind::*;
        let (invariant, key, id, value) = match &event.kind {
            WriteApplied { key, write_id, value, .. } => {
                (OneEffectPerWriteId, key, write_id, Some(*value))
            }
            OperationApplied { key, op_id, .. } => (OneEffectPerOpId, key, op_id, None),
            // No invariant is checked on a provider, but a resend without a key is still suspect.
            EffectPerformed { action, idempotency_key: None, draft: None, .. } => {
                let request = event.request.clone()?;
                let place = (event.node.clone(), action.clone(), sender_of(&request)?);
                let previous =
                    self.unkeyed.insert(place, UnkeyedChange { request, value: None })?;
                let may_repeat = self.unanswered.contains(&previous.request);
                return may_repeat.then_some((OneEffectPerOpId, Coverage::PossibleRetry));
            }
            ReplyDropped { .. } | ReplyFailed { .. } => {
                self.unanswered.extend(event.request.clone());
                return None;
            }
            _ => return None,
        };
        if id.is_some() {
            return Some((invariant, Coverage::Tested));
        }
        let previous = event.request.clone().and_then(|request| {
            let place = (event.node.clone(), key.clone(), sender_of(&request)?);
            self.unkeyed.insert(place, UnkeyedChange { request, value })
        });
        let may_repeat = previous.is_some_and(|it| {
            self.unanswered.contains(&it.request) && (value.is_none() || value != it.value)
        });
        let coverage = if may_repeat { Coverage::PossibleRetry } else { Coverage::MissesUnkeyed };
        self.is_written(event, key).then_some((invariant, coverage))
    }

    fn is_written(&self, event: &TraceEvent, key: &Label) -> bool {
        self.written_keys.contains(&(event.node.clone(), key.clone()))
    }
}

/// The fencing token that a request brought to a resource or a participant. Token 0 stands for none.
pub fn token(event: &TraceKind) -> Option<FencingToken> {
    use TraceKind::*;
    let token = match event {
        Claimed { token, .. } | WriteAdmitted { token, .. } | WriteApplied { token, .. } => *token,
        WriteRefused { presented, .. } => *presented,
        ValueRead { token, .. } => (*token)?,
        Prepared { under, .. } | PrepareRefused { under, .. } => under.as_ref()?.token,
        _ => return None,
    };
    (token.get() > 0).then_some(token)
}
