//! The one result behind the damage labels, the invariants and the caption.
//!
//! A [`Finding`] says what a violation did. A [`Verdict`] separates the findings of the user's latest
//! action from the earlier ones, so that no view blames that action for damage that was already there.

use std::ops::Range;

use protocol::ids::{Name, NodeId};
use protocol::invariant::{Invariant, Update};

use super::Playback;

mod evidence;
mod finding;

pub(crate) use evidence::fenced_by;
pub(super) use finding::Findings;
pub(crate) use finding::{Damage, Finding, transaction_of};

/// What a range of events did, and the damage that came before it.
#[derive(Clone, Debug)]
pub struct Verdict<'a> {
    pub events: Range<usize>,
    /// The findings up to the end of `events`, in log order.
    all: &'a [Finding],
    log: &'a Playback,
}

impl<'a> Verdict<'a> {
    /// Whether the finding's violation came before these events, even if its damage came later.
    pub fn is_earlier(&self, finding: &Finding) -> bool {
        finding.violated_at < self.events.start
    }

    /// The findings of these events.
    pub fn findings(&self) -> impl Iterator<Item = &'a Finding> {
        let first = self.all.partition_point(|finding| finding.index < self.events.start);
        self.all[first..].iter().filter(|it| !self.is_earlier(it) && self.upholds(it))
    }

    pub fn earlier(&self) -> impl Iterator<Item = &'a Finding> {
        self.all.iter().filter(|it| self.is_earlier(it) && self.upholds(it))
    }

    /// Whether the finding still counts at the end of these events.
    pub(crate) fn upholds(&self, finding: &Finding) -> bool {
        finding.stands_after(&self.log.checkers, self.events.end)
    }

    /// The updates that these events erased, oldest first.
    pub fn lost_updates(&self) -> impl Iterator<Item = &'a Update> {
        let lost = self.findings().filter(|finding| finding.invariant == Invariant::NoLostUpdate);
        lost.filter_map(Finding::write).flat_map(|write| &write.lost)
    }

    /// Whether these events applied an update for the second time.
    pub(crate) fn has_duplicate(&self) -> bool {
        use Invariant::*;
        self.findings().any(|it| matches!(it.invariant, OneEffectPerWriteId | OneEffectPerOpId))
    }

    /// Whether a finding has left its value as it was, in a run that keeps its script's rules.
    pub(crate) fn overrules(&self, finding: &Finding) -> bool {
        finding.is_harmless() && self.log.keeps_stated_rules(self.events.end)
    }

    /// The most concrete damage, and the latest of several.
    pub fn headline(&self) -> Option<&'a Finding> {
        self.findings()
            .filter(|it| !self.overrules(it))
            .max_by_key(|finding| (!finding.is_harmless(), finding.severity()))
    }
}

impl Playback {
    /// The verdict on a range of events.
    pub fn verdict_on(&self, events: Range<usize>) -> Verdict<'_> {
        let all = self.findings.all();
        Verdict {
            all: &all[..all.partition_point(|finding| finding.index < events.end)],
            events,
            log: self,
        }
    }

    /// The verdict after `cursor` events. It covers the user's latest action, without the transfers
    /// that its setup let finish. If the user has not acted, it covers the whole log.
    pub fn verdict(&self, cursor: usize) -> Verdict<'_> {
        let action = self.steps_before(cursor).iter().rfind(|span| span.is_user_action());
        let start = action.map_or(0, |span| {
            span.transfer_start.filter(|start| *start < cursor).unwrap_or(span.start)
        });
        self.verdict_on(start..cursor)
    }

    /// Whether no earlier event has broken the same rule.
    pub(crate) fn is_first_breach(&self, finding: &Finding) -> bool {
        let position = |it: &Finding| it.broken_rule().map(|(_, breach)| breach.position);
        let mut earlier = self.verdict_on(0..finding.index).all.iter();
        !earlier.any(|other| position(other) == position(finding))
    }

    /// Each resource whose balance is wrong after `cursor` events, with the money that it has too
    /// much, or too little if negative.
    pub(crate) fn imbalances(&self, cursor: usize) -> Vec<(NodeId, i64)> {
        self.checkers.imbalances(cursor)
    }

    /// The transactions that lost or created money before the verdict's events.
    pub(super) fn unbalanced_earlier(&self, verdict: &Verdict<'_>) -> Vec<Name> {
        let unbalanced =
            verdict.earlier().filter(|finding| finding.invariant == Invariant::MoneyConserved);
        unbalanced
            .filter_map(|finding| transaction_of(self.event(finding.index)?).cloned())
            .collect()
    }
}

#[cfg(test)]
mod tests;
