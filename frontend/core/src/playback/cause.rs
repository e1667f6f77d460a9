//! Finds what led to a violation, a rejection or an endless wait.
//!
//! One [walk] goes back from the result, through the requests that wrote its values and the
//! responses that those depended on. It finds each [`Flaw`], where a client's knowledge went wrong, and
//! the faults and the events at a lock service around it.
//!
//! Invariant: a link is an event of the log, and a fault counts only if it touched a request, a lock or
//! a transaction that the result depends on.

use std::ops::Range;

use protocol::ids::{Label, Name};
use protocol::trace::{TraceEvent, TraceKind, sender_of};

use crate::playback::verdict::{Damage, Finding, fenced_by};
use crate::playback::{Code, Playback};

mod access;
mod clauses;
mod context;
mod delivery;
mod flaws;
mod locks;
mod phrases;
mod requests;
mod results;
mod statements;
mod stops;
#[cfg(test)]
mod tests;
mod transaction;
mod walk;

pub(crate) use access::rival;
pub(crate) use clauses::Length;
use walk::Walk;

/// What led to a result. Numbers are indexes of events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cause {
    /// The faults and the events at a lock service, in log order.
    pub(crate) faults: Vec<Link>,
    /// The most telling one comes first.
    pub(crate) flaws: Vec<Flaw>,
    /// What else the functions in those flaws have read and written.
    pub(crate) context: Vec<Link>,
    /// Two of its updates that are one operation, which the network or a retry has repeated.
    pub(crate) repeat: Option<(usize, usize)>,
}

/// A place where a client's knowledge went wrong, with the requests and branches that show it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Flaw {
    pub(crate) kind: FlawKind,
    pub(crate) links: Vec<Link>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FlawKind {
    /// The request that was sent here got no response, or one that said that its outcome was pending. If a
    /// function went on, `sequel` has the index of the line that let it, and the update that it then made.
    Unanswered { sent: usize, is_pending: bool, sequel: Option<(usize, usize)> },
    /// A client crashed after the update that is `done`, if it had made one.
    Interrupted { crash: usize, done: Option<usize> },
    /// A value changed between its read and the request or the branch that used it. `check` is the index of
    /// the line that tested it on the way.
    Outdated { read: usize, check: Option<usize>, change: usize, used: usize },
    /// A client acted on the same value that another had got from the read `other`, and had `done` its
    /// update with.
    Shared { other: usize, done: usize, read: usize, used: usize },
    /// Another client's `change` came between a client's `update` and its `read` of the result.
    Overtaken { update: usize, change: usize, read: usize },
    /// An update landed after its client had lost its lock.
    Unlocked { write: usize },
    /// An update was rejected or taken for a duplicate, and its client never got it applied, although it
    /// may have `done` an earlier one.
    Rejected { request: usize, done: Option<usize> },
    /// A client saw the `first` of another's updates, before a `second` that may be yet to come.
    Halfway { first: usize, read: usize, second: Option<usize> },
    /// A value changed after its use, and the client never read it again.
    Early { read: usize },
    /// A function replaced a value that it had not read. If `is_read`, a later read missed that value.
    Blind { write: usize, is_read: bool },
    /// Clients wait for one another's values to change.
    Deadlock,
    /// The branch on the line with the index `check` saw a current value, and still let an update through.
    Allowed { read: usize, check: usize, used: usize },
    /// Every client knew what there was to know, so only the order of the updates is left.
    Order,
}

/// One event of a [`Cause`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Link {
    pub(crate) index: usize,
    pub(crate) kind: LinkKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LinkKind {
    /// A client learned this column, or else whatever its request asked for.
    Read(Option<Label>),
    /// An object applied an update, rejected it, or took it for a duplicate.
    Update,
    /// A client skipped a request or left early, by the branch on the line with this index.
    Skip(usize),
    /// A client stayed in a loop, by the branch on the line with this index.
    Loop(usize),
    /// After a failure, a client ran its function again.
    StartOver,
    /// After a failure, a client's function ended.
    GiveUp,
    Pause,
    /// This many ms of held time passed.
    Wait(u64),
    /// The lock of this client ended before its work did.
    LockLost(String, LockEnd),
    /// This client acquired a lock that had been lost, or one that came too late for its read.
    Takeover(String),
    /// This client got the fencing token that the earlier holder still had.
    TokenReuse(String),
    /// The network or the recipient's outage affected a request, a response or a message.
    Network(Mishap),
    /// A client sent another update after it got no response to the last one.
    Resend {
        /// Whether the log shows that both are one operation.
        is_retry: bool,
    },
    /// A provider forgot the idempotency key of a call that was then sent again.
    KeyExpired,
    /// An object or a client crashed.
    Crash,
    /// A client's clock was set back while it held a lease.
    ClockBack,
    /// An operator or a timeout decided for a participant.
    Guess,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LockEnd {
    Expired,
    /// It expired because the lock service's clock jumped ahead.
    ClockJump,
    Forgotten,
    Deleted,
    /// Its holder released it between a read and its use, or while a request was still on its way.
    ReleasedEarly,
    /// Another client released it.
    Released,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mishap {
    Lost,
    Failed,
    ResponseLost,
    Delayed,
    Duplicated,
    /// The network held the request, so its client gave up on it.
    TimedOut,
    /// A held request arrived after all.
    Late,
}

impl Cause {
    /// What led to a finding. No event before `start` counts.
    pub(crate) fn of_finding(log: &Playback, finding: &Finding, start: usize) -> Self {
        let (mut walk, at) = (Walk::new(log, start..finding.index + 1), finding.violated_at);
        match &finding.damage {
            Damage::BrokenRule(broken) => walk.rule(&broken.0, &broken.1),
            Damage::Write(write) => {
                let rivals = write.lost.iter().map(|update| update.index).chain(write.original);
                walk.updates(&Vec::from_iter(rivals.chain([at])));
                write.lost.iter().for_each(|lost| walk.token_reuse([lost.index, at]));
            }
            Damage::RepeatedOperation | Damage::Reordered | Damage::OutOfOrder => {
                walk.updates(&Vec::from_iter(rival(log, at).into_iter().chain([at])));
            }
            Damage::TwoHolders | Damage::TwoLeaders | Damage::TokenReused(_) => {
                walk.second_holder(at);
            }
            // The crash is the finding itself.
            Damage::NoRecovery => {}
            _ => walk.deliveries(&[at]),
        }
        walk.finish()
    }

    /// The faults that led to the rejection, the recognized duplicate, the update or the grant at `index`.
    pub(crate) fn of_event(log: &Playback, index: usize, start: usize) -> Self {
        use TraceKind::*;
        let (mut walk, event) = (Walk::new(log, start..index + 1), log.at(index));
        match &event.kind {
            WriteRepeated { .. }
            | OperationRepeated { .. }
            | OperationApplied { .. }
            | EffectPerformed { .. }
            | EffectReplayed { .. } => {
                walk.deliveries(&Vec::from_iter(rival(log, index).into_iter().chain([index])));
            }
            RenewalRefused { .. } | ReleaseRefused { .. } | UnlockRefused { .. } => {
                walk.locks(&[index]);
            }
            LockRefused { .. } | LeaseRefused { .. } => walk.own_lock(index),
            LeaseGranted { .. }
            | ElectionStored { .. }
            | MajorityGained { .. }
            | MajorityMissed { .. } => walk.second_holder(index),
            DecisionRefused { transaction, .. } => walk.transaction(transaction),
            kind if kind.is_update()
                || fenced_by(event).is_some()
                || matches!(Code::of(kind), Code::Changed | Code::Unmatched | Code::Exists) =>
            {
                let first = log.previous(index, TraceKind::is_update);
                let first = first.filter(|first| walk.is_resent_by(*first, index));
                walk.deliveries(&Vec::from_iter(first.into_iter().chain([index])));
            }
            _ => {}
        }
        walk.finish()
    }

    /// The faults that a transaction has met before `end`.
    pub(crate) fn of_transaction(log: &Playback, name: &Name, end: usize) -> Self {
        let mut walk = Walk::new(log, 0..end);
        walk.transaction(name);
        walk.finish()
    }

    /// Why the latest client of `events` is waiting, with every client that is. `None` if it isn't.
    pub(crate) fn of_wait(log: &Playback, events: Range<usize>) -> Option<(Self, Vec<String>)> {
        let mut walk = Walk::new(log, events);
        let clients = walk.waiters()?;
        Some((walk.finish(), clients))
    }

    /// What led to the state that these `updates` have left at the end of `events`.
    pub(crate) fn of_state(log: &Playback, updates: &[usize], events: Range<usize>) -> Self {
        let mut walk = Walk::new(log, events);
        walk.state(updates, &[]);
        walk.finish()
    }

    /// The faults that come before the event at `index`.
    pub(crate) fn before(mut self, index: usize) -> Self {
        self.faults.retain(|link| link.index < index);
        self
    }

    /// The links that a text of this length has, in log order.
    pub(crate) fn links(&self, length: Length) -> Vec<&Link> {
        let flaws = self.flaws.iter().take(length.n_flaws());
        let mut links: Vec<&Link> = Vec::new();
        let context = self.context.iter().filter(|_| length == Length::Whole);
        for link in self.faults.iter().chain(flaws.flat_map(|flaw| &flaw.links)).chain(context) {
            // The result of a conditional write is also something that its client knows.
            let is_told = |other: &&Link| other.index == link.index && other.is_access();
            if !links.contains(&link) && !(link.is_access() && links.iter().any(is_told)) {
                links.insert(links.partition_point(|other| other.index <= link.index), link);
            }
        }
        links
    }

    /// The indexes of the events that a text of this length has.
    pub(crate) fn events(&self, length: Length) -> impl Iterator<Item = usize> {
        self.links(length).into_iter().map(|link| link.index)
    }

    /// The read that was out of date, and the event that used it.
    pub(crate) fn stale_read(&self) -> Option<(usize, usize)> {
        self.flaws.iter().find_map(|flaw| match flaw.kind {
            FlawKind::Outdated { read, used, .. } | FlawKind::Shared { read, used, .. } => {
                Some((read, used))
            }
            _ => None,
        })
    }
}

impl FlawKind {
    /// Lower for a flaw that tells more.
    fn rank(self) -> u8 {
        match self {
            Self::Unanswered { .. } | Self::Interrupted { done: Some(_), .. } => 0,
            Self::Deadlock | Self::Blind { is_read: true, .. } => 1,
            Self::Outdated { .. } => 2,
            Self::Interrupted { done: None, .. } => 3,
            Self::Shared { .. } | Self::Overtaken { .. } => 4,
            Self::Unlocked { .. } => 5,
            Self::Rejected { .. } => 6,
            Self::Halfway { .. } => 7,
            Self::Early { .. } => 8,
            Self::Blind { .. } => 9,
            Self::Allowed { .. } => 10,
            Self::Order => 11,
        }
    }

    /// Whether a client acted on something that was false, or unknown to it. The other kinds are also
    /// part of many correct runs, so they only explain a run that has none of these.
    fn is_decisive(self) -> bool {
        self.rank() <= Self::Unlocked { write: 0 }.rank()
    }
}

impl Link {
    fn update(index: usize) -> Self {
        Self { index, kind: LinkKind::Update }
    }

    fn is_access(&self) -> bool {
        matches!(self.kind, LinkKind::Read(_) | LinkKind::Update)
    }
}

fn sender(event: &TraceEvent) -> Option<String> {
    event.request.as_ref().and_then(sender_of).map(String::from)
}
