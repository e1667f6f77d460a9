//! Words a cause. Each clause states what the log shows, and none guesses what a client meant.

use protocol::ids::ObjectKind;
use protocol::trace::{TraceKind, Verb};
use protocol::transaction::Decision;

use super::keys::key_of;
use super::locks::{holder, tenures};
use super::{Cause, Link, LinkKind, LockEnd, Mishap, sender};
use crate::playback::trip::Trip;
use crate::playback::verdict::transaction_of;
use crate::playback::{Code, Names, Playback, is_storage_loss};
use crate::wording::{capitalize, decision_name, dollars, message_name, quoted_row, round_span};

/// A sentence has the latest clauses of a longer chain.
const CLAUSES_MAX: usize = 4;

impl Cause {
    /// The chain as one sentence, with names in backticks. `None` if the log shows no fault.
    pub(crate) fn sentence(&self, log: &Playback, names: &Names) -> Option<String> {
        let mut all: Vec<(&Link, String)> = Vec::new();
        for link in &self.links {
            let clause = link.clause(log, names);
            // A quorum's servers each have the same event.
            all.retain(|(_, earlier)| *earlier != clause);
            all.push((link, clause));
        }
        // Pronouns come last, because the clause that "its" refers to may have been dropped.
        let (mut clauses, mut subject) = (Vec::<String>::new(), None);
        let shown = &all[all.len().saturating_sub(CLAUSES_MAX)..];
        for (position, (link, clause)) in shown.iter().enumerate() {
            if let Some(last) = clauses.last_mut()
                && link.ends_timeout(shown[position - 1].0, log)
            {
                *last += " and then arrived late";
                continue;
            }
            let rest = subject.and_then(|name| clause.strip_prefix(&format!("{name}'s ")));
            clauses.push(rest.map_or_else(|| clause.clone(), |rest| format!("its {rest}")));
            subject = matches!(link.kind, LinkKind::Pause | LinkKind::ClockBack)
                .then(|| log.at(link.index).node.name());
        }
        let (last, others) = clauses.split_last()?;
        let chain = match others {
            [] => last.clone(),
            _ => format!("{}, and {last}", others.join(", ")),
        };
        // A client's name keeps its case.
        let starts_with_client =
            chain.split([' ', '\'']).next().is_some_and(|it| names.badge(it).is_some());
        Some(if starts_with_client { chain } else { capitalize(&chain) } + ".")
    }
}

impl Link {
    /// Whether this is the arrival of the request that has timed out in `earlier`.
    fn ends_timeout(&self, earlier: &Self, log: &Playback) -> bool {
        earlier.kind == LinkKind::Network(Mishap::TimedOut)
            && self.kind == LinkKind::Network(Mishap::Late)
            && log.trip(earlier.index).map(Trip::key) == log.trip(self.index).map(Trip::key)
    }

    fn clause(&self, log: &Playback, names: &Names) -> String {
        let event = log.at(self.index);
        let node = names.phrase(&event.node);
        let client = || sender(event).unwrap_or_else(|| "a client".to_owned());
        match &self.kind {
            LinkKind::Pause => format!("{} paused", event.node.name()),
            LinkKind::LockLost(holder, how) => {
                let noun = lock_noun(log, holder, self.index);
                let lock = format!("{holder}'s {noun}");
                match how {
                    LockEnd::Expired => format!("{lock} expired"),
                    LockEnd::ClockJump => {
                        format!("the clock of {node} jumped past the expiry of {lock}")
                    }
                    LockEnd::Forgotten => format!("{node} crashed and forgot {lock}"),
                    LockEnd::Deleted => format!("{lock} was deleted"),
                    LockEnd::ReleasedEarly => format!("{holder} released its {noun}"),
                    LockEnd::Released => format!("{} released {lock}", client()),
                }
            }
            LinkKind::Takeover(holder) => {
                format!("{holder} acquired the {}", lock_noun(log, holder, self.index + 1))
            }
            LinkKind::TokenReuse(holder) => format!("{holder} was granted the same token"),
            LinkKind::Network(mishap) => network_clause(log, names, self.index, *mishap),
            LinkKind::Resend { is_retry: true } => format!("{} retried", client()),
            LinkKind::Resend { .. } => format!("{} sent another", client()),
            LinkKind::KeyExpired => {
                format!("{node} forgot {} after 24 h", key_of(&event.kind).unwrap_or_default())
            }
            LinkKind::OtherKey { first, second } => {
                let key = |at: &usize| key_of(&log.at(*at).kind).unwrap_or("no key".to_owned());
                format!(
                    "{} used {} where the earlier call had {}",
                    client(),
                    key(second),
                    key(first)
                )
            }
            LinkKind::Access => match &event.kind {
                TraceKind::ValueRead { key, value: Some(value), .. } => {
                    let value = names.keyed_value(key.as_str(), *value);
                    format!("{} read {value} from {node}", client())
                }
                TraceKind::WriteApplied { key, value, .. } => {
                    let value = names.keyed_value(key.as_str(), *value);
                    format!("{} stored {value} in {node}", client())
                }
                TraceKind::RowSelected { columns, .. } => {
                    format!("{} read {} from {node}", client(), quoted_row(columns.as_ref()))
                }
                TraceKind::RowModified { after: None, .. } => {
                    format!("{} deleted the row of {node}", client())
                }
                kind @ TraceKind::RowModified { .. } => {
                    format!(
                        "{} stored {} in {node}",
                        client(),
                        quoted_row(kind.stored_columns().as_ref())
                    )
                }
                _ => String::new(),
            },
            LinkKind::Rejection => match Code::of(&event.kind) {
                Code::NotClaimed => format!("{node} rejected {}'s unclaimed write", client()),
                _ => format!("{node} rejected {}'s write", client()),
            },
            LinkKind::Repeat => format!("{} sent the same request again", client()),
            LinkKind::SharedRead(other) => match &event.kind {
                TraceKind::ValueRead { key, .. } => {
                    format!("{other} and {} both read `{key}` before either changed it", client())
                }
                _ => format!("{other} and {} both read {node} before either changed it", client()),
            },
            LinkKind::ClockBack => format!("{}'s clock was set back", event.node.name()),
            LinkKind::Crash if event.node.is_client() => format!("{} crashed", event.node.name()),
            LinkKind::Crash if is_storage_loss(&event.kind) => {
                let before = log.snapshot_at(self.index);
                let balance = before.account(&event.node).and_then(|account| account.balance);
                let money =
                    balance.map(|it| format!(" with its {}", dollars(it))).unwrap_or_default();
                format!("{node} crashed and lost its storage{money}")
            }
            LinkKind::Crash => match logged_decision(log, self.index) {
                Some(decision) => {
                    format!("{node} crashed after logging {}", decision_name(decision))
                }
                None => format!("{node} crashed"),
            },
            LinkKind::Guess => guess_clause(log, names, self.index),
        }
    }
}

fn network_clause(log: &Playback, names: &Names, index: usize, mishap: Mishap) -> String {
    let request = log.trip(index).map_or("a request".to_owned(), |trip| {
        let (message, to) = (&trip.message, names.phrase(&trip.message.to));
        let noun = match &message.operation {
            Verb::Apply => "update",
            Verb::Select => "read",
            Verb::Modify => "write",
            Verb::Renew => "renewal",
            Verb::Confirm => "confirmation",
            Verb::Lock => "lock request",
            Verb::Acquire => "acquire request",
            Verb::Create | Verb::Count | Verb::Retrieve => "request",
            other => other.as_str(),
        };
        match message.client() {
            _ if message.is_rpc() => format!("the {} to {to}", message_name(&message.operation)),
            Some(client) => format!("{}'s {noun} to {to}", client.name()),
            None => format!("a request to {to}"),
        }
    });
    match (mishap, &log.at(index).kind) {
        (Mishap::Lost, _) => format!("{request} was lost"),
        (Mishap::Failed, _) => format!("{request} failed"),
        (Mishap::ResponseLost, _) => format!("the response to {request} was lost"),
        (Mishap::TimedOut, _) => format!("{request} timed out"),
        (Mishap::Late, _) if log.trip(index).is_some_and(|trip| trip.copy > 0) => {
            "the duplicate arrived late".to_owned()
        }
        (Mishap::Late, _) => format!("{request} arrived late"),
        (Mishap::Duplicated, _) => format!("the network duplicated {request}"),
        (
            _,
            TraceKind::RequestDelayed { delay_ms, .. } | TraceKind::MessageDelayed { delay_ms, .. },
        ) => format!("{request} was delayed by {}", round_span(*delay_ms)),
        (Mishap::Delayed, _) => format!("{request} was delayed"),
    }
}

fn guess_clause(log: &Playback, names: &Names, index: usize) -> String {
    let event = log.at(index);
    let participant = names.phrase(&event.node);
    let actor = if names.has_no_operator { "the added code" } else { "an operator" };
    let (clause, guess) = match &event.kind {
        TraceKind::HoldResolved { decision, .. } => {
            (format!("{actor} forced {} at {participant}", decision_name(*decision)), decision)
        }
        TraceKind::DecidedAlone { decision, .. } => {
            (format!("{participant} timed out and chose {}", decision_name(*decision)), decision)
        }
        _ => return String::new(),
    };
    match logged_decision(log, index).filter(|logged| logged != guess) {
        Some(logged) => format!("{clause} against the logged {}", decision_name(logged)),
        None => clause,
    }
}

/// The latest decision before `index` in that event's transaction.
fn logged_decision(log: &Playback, index: usize) -> Option<Decision> {
    let transaction = transaction_of(log.at(index))?;
    log.slice(0..index).rev().find_map(|other| match other.kind {
        TraceKind::DecisionRecorded { decision, .. }
            if transaction_of(other) == Some(transaction) =>
        {
            Some(decision)
        }
        _ => None,
    })
}

/// What the client's latest lock before `end` is called.
fn lock_noun(log: &Playback, client: &str, end: usize) -> &'static str {
    let latest = tenures(log, end).rfind(|it| holder(it) == client);
    if latest.is_some_and(|it| it.node.object_kind() == Some(ObjectKind::Server)) {
        "lock"
    } else {
        "lease"
    }
}
