//! The status of an invariant at a point in the log.
//!
//! A safety violation is permanent. Termination is a liveness property, so its status follows the
//! participants: blocked while any is in doubt, then resolved.

use std::ops::Range;

use protocol::invariant::{Invariant, RuleHistory, Violation};
use protocol::trace::TraceKind;

use super::Playback;
use super::intervals::IntervalKind;
use super::transfer::stalled_coordinator;

/// What the page shows for an invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// No event that the invariant applies to has happened yet.
    NotChecked,
    /// No violation so far.
    Holds,
    /// Violated. For termination: a participant is in doubt after a fault, and its coordinator has
    /// no alarm set.
    Violated,
    /// Termination only: a participant is in doubt.
    Blocked,
    /// Termination only: participants were in doubt, and none is now.
    Resolved,
}

impl Playback {
    /// The violations of `invariant` in the first `cursor` events, each with its event's index.
    pub(crate) fn violations_before(
        &self,
        invariant: Invariant,
        cursor: usize,
    ) -> impl Iterator<Item = (usize, &Violation)> {
        self.violations()
            .iter()
            .filter(move |violation| violation.invariant == invariant)
            .filter_map(|violation| Some((self.index_of_seq(violation.seq)?, violation)))
            .filter(move |(index, _)| *index < cursor)
    }

    /// The violations by the events in `range`, each with its event's index.
    pub fn violations_in(&self, range: Range<usize>) -> impl Iterator<Item = (usize, &Violation)> {
        let seq_at = |index| self.event(index).map_or(u64::MAX, |event| event.seq);
        let (all, end) = (self.violations(), seq_at(range.end));
        let first = all.partition_point(|violation| violation.seq < seq_at(range.start));
        let within = all[first..].iter().take_while(move |violation| violation.seq < end);
        within.filter_map(|violation| Some((self.index_of_seq(violation.seq)?, violation)))
    }

    /// Whether the first `cursor` events could have broken the rule.
    pub(crate) fn has_tested(&self, history: &RuleHistory, cursor: usize) -> bool {
        if !history.rule.is_at_end {
            return history.tested_at.is_some_and(|index| index < cursor);
        }
        let last_step = self.steps_before(cursor).last().map_or(cursor, |span| span.start);
        self.slice(last_step..cursor).any(|event| event.kind == TraceKind::RunEnded)
    }

    /// Whether the script has stated rules, and the first `cursor` events have tested and kept each.
    pub(crate) fn keeps_stated_rules(&self, cursor: usize) -> bool {
        self.status(Invariant::StatedRules, cursor) == Status::Holds
            && self.stated_rules().iter().all(|history| self.has_tested(history, cursor))
    }

    /// The status of `invariant` after the first `cursor` events.
    pub fn status(&self, invariant: Invariant, cursor: usize) -> Status {
        let mut relevant = self.relevant_invariants.iter();
        if !relevant.any(|(other, index)| *other == invariant && *index < cursor) {
            return Status::NotChecked;
        }
        if invariant == Invariant::StatedRules {
            let verdict = self.verdict_on(0..cursor);
            let is_broken = verdict.findings().any(|it| it.invariant == invariant);
            return if is_broken { Status::Violated } else { Status::Holds };
        }
        let mut violations = self.violations_before(invariant, cursor);
        if invariant != Invariant::NobodyStuck {
            return if violations.next().is_some() { Status::Violated } else { Status::Holds };
        }
        let stalled: Vec<_> =
            violations.map(|(index, _)| stalled_coordinator(self.at(index)).name()).collect();
        let mut status = Status::Holds;
        for interval in self.intervals().before(cursor) {
            let IntervalKind::Doubt(transaction) = &interval.kind else { continue };
            let is_in_doubt = interval.is_open_at(cursor);
            if is_in_doubt && stalled.contains(&transaction.as_str()) {
                return Status::Violated;
            }
            status = if is_in_doubt || status == Status::Blocked {
                Status::Blocked
            } else {
                Status::Resolved
            };
        }
        status
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::ObjectKind;
    use protocol::transaction::account::Account;

    use super::Status::{Blocked, Holds, NotChecked, Resolved, Violated};
    use super::*;
    use crate::testing::test_logs::{all_lessons, lesson};

    #[test]
    fn termination_resolves_even_after_a_violation() {
        let log = lesson("the-coordinator-dies", "lost-log");
        let mut history: Vec<_> =
            (0..=log.len()).map(|cursor| log.status(Invariant::NobodyStuck, cursor)).collect();
        history.dedup();
        assert_eq!(history, [NotChecked, Holds, Blocked, Resolved, Blocked, Violated, Resolved]);
    }

    #[test]
    fn mutual_exclusion_is_violated_only_while_both_majorities_are_valid() {
        for (slug, variant, expected) in [
            ("redlock", "jump", Violated),
            ("redlock", "pause", Holds),
            ("two-leaders", "kept", Holds),
        ] {
            let log = lesson(slug, variant);
            assert_eq!(log.status(Invariant::OneHolder, log.len()), expected, "{slug} {variant}");
        }
    }

    #[test]
    fn only_termination_follows_the_participants() {
        for (name, log) in all_lessons() {
            for cursor in 0..=log.len() {
                let snapshot = log.snapshot_at(cursor);
                let mut accounts =
                    snapshot.objects.iter().filter_map(|object| object.record_of::<Account>());
                let is_in_doubt = accounts.any(|account| account.in_doubt().next().is_some());
                let status = log.status(Invariant::NobodyStuck, cursor);
                if log.events().all(|it| it.node.object_kind() != Some(ObjectKind::Transaction)) {
                    // The log can't tell whether a function will ever send its decision.
                    assert_eq!(status, NotChecked, "{name} at {cursor}");
                    continue;
                }
                assert_eq!(matches!(status, Blocked | Violated), is_in_doubt, "{name} at {cursor}");
            }
            for violation in log.violations() {
                if violation.invariant != Invariant::NobodyStuck {
                    assert_eq!(log.status(violation.invariant, log.len()), Violated, "{name}");
                }
            }
        }
    }
}
