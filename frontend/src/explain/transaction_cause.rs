//! Finds the few events that explain damage, a rejection or an in-doubt state in a transaction.

use protocol::ids::{Name, NodeId};
use protocol::invariant::Invariant;
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::Decision;
use protocol::transaction::account::Account;

use super::history::{Events, History, delivers, is_fault};
use crate::playback::verdict::transaction_of;

/// How many repeats of one fault [`Transaction::faults`] looks past.
const RETRIES_MAX: usize = 20;
/// How many events back [`open_vote`] looks past finished transactions.
const OPEN_VOTE_AGE_MAX: usize = 500;

/// The events of one transaction before `end`.
#[derive(Clone, Copy)]
struct Transaction<'a> {
    history: History<'a>,
    name: &'a Name,
    end: usize,
}

impl<'a> Transaction<'a> {
    /// The transaction of the event at `index`, up to and including that event.
    fn of(history: History<'a>, index: usize) -> Option<Self> {
        Some(Self { history, name: transaction_of(history.at(index))?, end: index + 1 })
    }

    fn before(self, end: usize) -> Self {
        Self { end, ..self }
    }

    fn last(self, matches: &dyn Fn(&TraceEvent) -> bool) -> Option<usize> {
        self.history
            .last(self.end, &|event| transaction_of(event) == Some(self.name) && matches(event))
    }

    fn last_kind(self, matches: fn(&TraceKind) -> bool) -> Option<usize> {
        self.last(&|event| matches(&event.kind))
    }

    fn decision(self) -> Option<usize> {
        self.last_kind(|kind| matches!(kind, TraceKind::DecisionRecorded { .. }))
    }

    fn vote_of(self, account: &NodeId) -> Option<usize> {
        self.last(&|event| {
            event.node == *account && matches!(event.kind, TraceKind::Prepared { .. })
        })
    }

    /// The last yes vote whose participant has no outcome yet.
    fn open_vote(self) -> Option<usize> {
        let is_vote = |kind: &TraceKind| matches!(kind, TraceKind::Prepared { .. });
        let earlier = |vote: &usize| self.before(*vote).last_kind(is_vote);
        std::iter::successors(self.last_kind(is_vote), earlier).find(|vote| self.is_open(*vote))
    }

    /// Whether the participant that cast `vote` has had no outcome since.
    fn is_open(self, vote: usize) -> bool {
        self.outcome_at(&self.history.at(vote).node) < Some(vote)
    }

    fn outcome_at(self, account: &NodeId) -> Option<usize> {
        self.last(&|event| {
            event.node == *account && (is_commit(&event.kind) || is_abort(&event.kind))
        })
    }

    /// The start of a second vote.
    fn retry(self) -> Option<usize> {
        let is_start = |kind: &TraceKind| matches!(kind, TraceKind::PreparingRecorded { .. });
        let last = self.last_kind(is_start)?;
        self.before(last).last_kind(is_start).map(|_| last)
    }

    /// The coordinator's last two different faults. A message counts only if it was for `account`, if given.
    fn faults(self, account: Option<&NodeId>) -> [Option<usize>; 2] {
        let is_relevant = |event: &TraceEvent| match &event.kind {
            TraceKind::MessageDropped { to, .. } | TraceKind::MessageFailed { to, .. } => {
                is_fault(&event.kind) && account.is_none_or(|account| account == to)
            }
            kind => matches!(kind, TraceKind::Crashed { .. }),
        };
        let last = self.last(&is_relevant);
        // A message that is sent again and again fails for one reason.
        let operation = |index: usize| match self.history.at(index).kind {
            TraceKind::Crashed { .. } => None,
            _ => self.history.sent(index).map(|sent| sent.operation),
        };
        let earlier = std::iter::successors(last, |index| self.before(*index).last(&is_relevant));
        [
            last,
            earlier.take(RETRIES_MAX).find(|index| operation(*index) != last.and_then(operation)),
        ]
    }

    /// The event that sent the message behind `index`, if a new vote or decision overtook it.
    fn delay(self, index: usize) -> Option<usize> {
        let sent = self.history.sent(index)?.index?;
        let overtaking = self.before(index).last_kind(|kind| {
            matches!(kind, TraceKind::DecisionRecorded { .. } | TraceKind::PreparingRecorded { .. })
        });
        (overtaking > Some(sent)).then_some(sent)
    }

    /// The last outcome that matches. If an operator or a timeout forced it, that is the event.
    fn outcome(self, matches: fn(&TraceKind) -> bool) -> Option<usize> {
        let index = self.last_kind(matches)?;
        self.before(index).forced(&self.history.at(index).node).or(Some(index))
    }

    /// The decision that an operator or a timeout made for `account`.
    fn forced(self, account: &NodeId) -> Option<usize> {
        self.last(&|event| {
            event.node == *account
                && matches!(
                    event.kind,
                    TraceKind::HoldResolved { .. } | TraceKind::DecidedAlone { .. }
                )
        })
    }
}

fn is_commit(kind: &TraceKind) -> bool {
    matches!(kind, TraceKind::HoldCommitted { .. })
}

fn is_abort(kind: &TraceKind) -> bool {
    matches!(kind, TraceKind::HoldAborted { .. } | TraceKind::TombstoneLeft { .. })
}

/// Why the event at `index` violated `invariant`.
pub(super) fn of_violation(history: History<'_>, index: usize, invariant: Invariant) -> Events {
    let Some(transaction) = Transaction::of(history, index) else { return Vec::new() };
    let event = history.at(index);
    let earlier = transaction.before(index);
    let any_vote = || transaction.last_kind(|kind| matches!(kind, TraceKind::Prepared { .. }));
    match invariant {
        Invariant::NoOverdraft => {
            let is_debit = |other: &TraceEvent| {
                other.node == event.node
                    && matches!(other.kind, TraceKind::HoldCommitted { delta: ..0, .. })
            };
            let other = history.last(index, &is_debit);
            let other_vote =
                other.and_then(|other| Transaction::of(history, other)?.vote_of(&event.node));
            vec![Some(index), transaction.vote_of(&event.node), other, other_vote]
        }
        Invariant::NobodyStuck => {
            let vote = transaction.open_vote().or_else(any_vote);
            vote.map(|vote| of_vote(history, vote, index + 1)).unwrap_or_default()
        }
        Invariant::NothingLeftPrepared => {
            // A debit keeps money reserved, which says more than a pending credit.
            let debit = transaction
                .last_kind(|kind| matches!(kind, TraceKind::Prepared { delta: ..0, .. }));
            let Some(vote) = debit.filter(|vote| transaction.is_open(*vote)).or_else(any_vote)
            else {
                return Vec::new();
            };
            let early_abort = history.last(vote, &|other| {
                other.node == history.at(vote).node
                    && matches!(&other.kind, TraceKind::MessageDelivered { from, operation }
                        if operation == "abort" && from.name() == transaction.name.as_str())
            });
            vec![
                Some(index),
                Some(vote),
                transaction.delay(vote),
                early_abort,
                transaction.decision(),
            ]
        }
        Invariant::Stability | Invariant::SameOutcomeTold => {
            let opposite = earlier.last(&|other| match (&other.kind, &event.kind) {
                (TraceKind::OutcomeTold { outcome }, TraceKind::OutcomeTold { outcome: own }) => {
                    outcome != own
                }
                (
                    TraceKind::DecisionRecorded { decision, .. },
                    TraceKind::DecisionRecorded { decision: own, .. }
                    | TraceKind::TransactionDone { decision: own },
                ) => decision != own,
                _ => false,
            });
            let Some(decision) = transaction.decision() else { return vec![Some(index), opposite] };
            let before = transaction.before(decision);
            let is_vote = |kind: &TraceKind| matches!(kind, TraceKind::MessageDelivered { .. });
            let (trigger, outcome) = match history.at(decision).kind {
                TraceKind::DecisionRecorded { decision: Decision::Commit, .. } => {
                    (history.in_same_request(decision, &is_vote), before.outcome(is_abort))
                }
                _ => (before.faults(None)[0], before.outcome(is_commit)),
            };
            // The end of a transaction only repeats its last decision.
            let is_repeat = matches!(event.kind, TraceKind::TransactionDone { .. })
                && opposite != Some(decision);
            let own = if is_repeat { decision } else { index };
            vec![Some(own), opposite, transaction.retry(), trigger, outcome, Some(decision)]
        }
        _ => {
            let (commit, abort) = (transaction.outcome(is_commit), transaction.outcome(is_abort));
            let is_late =
                |outcome: Option<usize>| outcome.and_then(|outcome| transaction.delay(outcome));
            let aborted = abort.map(|abort| &history.at(abort).node);
            let is_split = commit.is_some() && abort.is_some();
            let mut events =
                vec![commit, abort, is_late(abort).or(is_late(commit)), transaction.retry()];
            // The vote that a late ABORT from the previous epoch took back.
            events.push(is_late(abort).and_then(|sent| {
                history.last_in(sent, abort?, &|other| {
                    Some(&other.node) == aborted && delivers(other, "prepare")
                })
            }));
            events.extend(transaction.faults(aborted));
            if !is_split || events.iter().flatten().count() < 3 {
                events.insert(2, transaction.decision());
            }
            if invariant == Invariant::Validity {
                events.extend([any_vote(), Some(index)]);
            }
            events
        }
    }
}

/// Why a participant or a coordinator rejected the message of the event at `index`.
pub(super) fn of_rejection(history: History<'_>, index: usize) -> Events {
    let Some(transaction) = Transaction::of(history, index) else { return Vec::new() };
    let (event, earlier) = (history.at(index), transaction.before(index));
    let mut events = vec![Some(index)];
    match &event.kind {
        TraceKind::PrepareRefused { reason, .. } if reason == "insufficient_funds" => {
            let last_change = || {
                history.last(index, &|other| {
                    other.node == event.node
                        && (is_commit(&other.kind)
                            || matches!(other.kind, TraceKind::AccountOpened { .. }))
                })
            };
            events.extend(
                of_unavailable_funds(history, index).unwrap_or_else(|| vec![last_change()]),
            );
        }
        TraceKind::RunRefused { .. } => {
            events.extend(earlier.faults(None));
            events.push(
                earlier.last_kind(|kind| matches!(kind, TraceKind::PreparingRecorded { .. })),
            );
        }
        _ => {
            let state = earlier.outcome_at(&event.node).or_else(|| earlier.vote_of(&event.node));
            let state = earlier.forced(&event.node).or(state);
            events.extend([state, transaction.delay(index), transaction.retry()]);
        }
    }
    events
}

/// The vote that keeps money from the no vote at `index`, if that money would have been enough.
pub(super) fn of_unavailable_funds(history: History<'_>, index: usize) -> Option<Events> {
    let event = history.at(index);
    let TraceKind::PrepareRefused { delta, available, .. } = event.kind else { return None };
    let snapshot = history.log.snapshot_at(index);
    let holds = snapshot.object(&event.node)?.record_of::<Account>()?.in_doubt();
    let in_doubt: i64 = holds.map(|(_, hold)| hold.delta.abs()).sum();
    let vote =
        open_vote(history, &event.node, index).filter(|_| available + in_doubt + delta >= 0)?;
    Some(of_vote(history, vote, index))
}

/// Why `account` is in doubt at the cursor `end`, with its latest attempt to get the decision.
pub(super) fn of_doubt(history: History<'_>, account: &NodeId, end: usize) -> Events {
    let vote = open_vote(history, account, end);
    let name = vote.and_then(|vote| transaction_of(history.at(vote)));
    name.map(|name| of_doubt_in(history, name, account, end)).unwrap_or_default()
}

/// Like [`of_doubt`], for one transaction.
pub(super) fn of_doubt_in(
    history: History<'_>,
    name: &Name,
    account: &NodeId,
    end: usize,
) -> Events {
    let Some(vote) = (Transaction { history, name, end }).vote_of(account) else {
        return Vec::new();
    };
    let mut events = of_vote(history, vote, end);
    let attempt = history.last_in(vote, end, &|event| {
        event.node == *account && (is_fault(&event.kind) || delivers(event, "status"))
    });
    events.push(attempt);
    events
}

/// The account's last yes vote before `end` whose transaction it has not finished.
fn open_vote(history: History<'_>, account: &NodeId, end: usize) -> Option<usize> {
    let mut before = end;
    loop {
        let vote = history.last(before, &|event| {
            event.node == *account && matches!(event.kind, TraceKind::Prepared { .. })
        })?;
        if Transaction::of(history, vote)?.before(end).is_open(vote) {
            return Some(vote);
        }
        if end - vote > OPEN_VOTE_AGE_MAX {
            return None;
        }
        before = vote;
    }
}

/// A yes vote, and what has kept the decision from its participant until `end`.
fn of_vote(history: History<'_>, vote: usize, end: usize) -> Events {
    let Some(transaction) = Transaction::of(history, vote) else { return Vec::new() };
    let transaction = transaction.before(end);
    let [last, earlier] = transaction.faults(Some(&history.at(vote).node));
    let precommit = history.last_in(vote, end, &|event| {
        event.node == history.at(vote).node && delivers(event, "precommit")
    });
    vec![Some(vote), last, earlier, transaction.decision().or(precommit)]
}
