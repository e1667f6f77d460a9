//! Words a cause. Each clause states what the log shows, and none guesses what a client meant.

use protocol::ids::ObjectKind;
use protocol::trace::{JobTurn, TraceKind};
use protocol::transaction::Decision;

use super::locks::{holder, tenures};
use super::phrases::Voice;
use super::requests::next_step;
use super::{Cause, Link, LinkKind, LockEnd, Mishap};
use crate::playback::trip::Trip;
use crate::playback::verdict::transaction_of;
use crate::playback::{Code, Names, Playback, is_storage_loss};
use crate::wording::{capitalize, decision_name, dollars, key_or_draft, list, literal, round_span};

/// A sentence that has more events ends where the subject changes. A text that has only faults is one
/// sentence, with the latest of a longer chain.
const PREDICATES_MAX: usize = 4;

/// How much of a cause a text has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Length {
    /// The faults, for a text that says itself what the clients did.
    Faults,
    /// The faults and the first flaw.
    Caption,
    Whole,
}

impl Length {
    pub(super) fn n_flaws(self) -> usize {
        match self {
            Self::Faults => 0,
            Self::Caption => 1,
            Self::Whole => 3,
        }
    }
}

/// What one subject did, in a row.
struct Clause {
    subject: String,
    predicates: Vec<String>,
}

impl Cause {
    /// The faults as one sentence, with names in backticks. `None` if the log shows none.
    pub(crate) fn sentence(&self, log: &Playback, names: &Names) -> Option<String> {
        self.text(Length::Faults, log, names)
    }

    /// The events in their order. `None` if there are none.
    pub(crate) fn text(&self, length: Length, log: &Playback, names: &Names) -> Option<String> {
        let mut clauses = clauses(&self.links(length), Voice { log, names });
        let mut sentences: Vec<&[Clause]> = Vec::new();
        if length == Length::Faults {
            clauses.drain(..clauses.len().saturating_sub(PREDICATES_MAX));
            sentences.push(&clauses);
        } else {
            let (mut start, mut n_predicates) = (0, 0);
            for (position, clause) in clauses.iter().enumerate() {
                n_predicates += clause.predicates.len();
                if n_predicates > PREDICATES_MAX && position > start {
                    sentences.push(&clauses[start..position]);
                    (start, n_predicates) = (position, clause.predicates.len());
                }
            }
            sentences.push(&clauses[start..]);
        }
        let sentences = sentences.into_iter().map(|it| sentence(it, names));
        (!clauses.is_empty()).then(|| Vec::from_iter(sentences).join(" "))
    }
}

fn clauses(links: &[&Link], voice: Voice<'_>) -> Vec<Clause> {
    let (log, mut said) = (voice.log, Vec::<(&Link, String, String)>::new());
    let is_same_trip = |one: &Link, other: &Link| {
        log.trip(one.index).is_some()
            && log.trip(one.index).map(Trip::key) == log.trip(other.index).map(Trip::key)
    };
    for link in links {
        let (mut subject, mut predicate) = link.words(voice);
        let previous = said.last().filter(|it| is_same_trip(it.0, link)).map(|it| &it.0.kind);
        match (&link.kind, previous) {
            (LinkKind::GiveUp, _)
                if said.last().is_some_and(|it| matches!(it.0.kind, LinkKind::Skip(_))) =>
            {
                continue;
            }
            // The update's own clause says that it was sent.
            (LinkKind::Resend { .. }, _)
                if links.iter().any(|it| it.is_access() && is_same_trip(it, link)) =>
            {
                continue;
            }
            (LinkKind::Network(Mishap::ResponseLost), Some(LinkKind::Update)) => {
                (subject, predicate) = (voice.client(link.index), "got no response".to_owned())
            }
            (LinkKind::Network(Mishap::Late), Some(LinkKind::Network(_))) => {
                predicate.insert_str(0, "then ")
            }
            (LinkKind::Update, _)
                if said.iter().any(|it| it.1 == subject && it.2.starts_with(&predicate)) =>
            {
                predicate += " again"
            }
            // A quorum's servers each have the same event.
            _ if !link.is_access() => said.retain(|it| (&it.1, &it.2) != (&subject, &predicate)),
            _ => {}
        }
        said.push((link, subject, predicate));
    }
    let mut clauses: Vec<Clause> = Vec::new();
    for (_, subject, predicate) in said {
        match clauses.last_mut().filter(|last| last.subject == subject) {
            Some(last) => last.predicates.push(predicate),
            None => clauses.push(Clause { subject, predicates: vec![predicate] }),
        }
    }
    clauses
}

fn sentence(clauses: &[Clause], names: &Names) -> String {
    let mut parts = Vec::new();
    for (position, Clause { subject, predicates }) in clauses.iter().enumerate() {
        // After "A acquired B's lock", "its" could be either's.
        let owner = clauses[..position]
            .last()
            .filter(|it| it.predicates.iter().all(|it| !it.contains("'s ")));
        let rest = owner.and_then(|it| subject.strip_prefix(&format!("{}'s ", it.subject)));
        let subject = rest.map_or_else(|| subject.clone(), |rest| format!("its {rest}"));
        parts.push(format!("{subject} {}", list(predicates)));
    }
    let last = parts.pop().unwrap_or_default();
    let chain = if parts.is_empty() { last } else { format!("{}, and {last}", parts.join(", ")) };
    // A client's name keeps its case.
    let starts_with_client =
        chain.split([' ', '\'']).next().is_some_and(|it| names.badge(it).is_some());
    (if starts_with_client { chain } else { capitalize(&chain) }) + "."
}

impl Link {
    /// Its subject and its predicate.
    pub(super) fn words(&self, voice: Voice<'_>) -> (String, String) {
        let (Voice { log, names }, index) = (voice, self.index);
        let (event, said) = (log.at(index), |subject: &str, predicate: &str| {
            (subject.to_owned(), predicate.to_owned())
        });
        let (node, client) = (names.phrase(&event.node), voice.client(index));
        match &self.kind {
            LinkKind::Read(column) => voice.access(index, column.as_ref()),
            LinkKind::Update => voice.access(index, None),
            LinkKind::Skip(line) => (client, skip(voice, index, *line)),
            LinkKind::Loop(line) => {
                (client, format!("stayed in its loop{}", voice.on_line(&event.node, Some(*line))))
            }
            LinkKind::StartOver => said(&client, "started over"),
            LinkKind::GiveUp => said(&client, "gave up"),
            LinkKind::Pause => said(&client, "paused"),
            LinkKind::Wait(ms) => (round_span(*ms), "passed".to_owned()),
            LinkKind::LockLost(holder, how) => {
                let noun = lock_noun(log, holder, index);
                let lock = format!("{holder}'s {noun}");
                match how {
                    LockEnd::Expired => said(&lock, "expired"),
                    LockEnd::ClockJump => (
                        format!("the clock of {node}"),
                        format!("jumped past the expiry of {lock}"),
                    ),
                    LockEnd::Forgotten => (node, format!("crashed and forgot {lock}")),
                    LockEnd::Deleted => said(&lock, "was deleted"),
                    LockEnd::ReleasedEarly => said(holder, &format!("released its {noun}")),
                    LockEnd::Released => (client, format!("released {lock}")),
                }
            }
            LinkKind::Takeover(holder) => {
                said(holder, &format!("acquired the {}", lock_noun(log, holder, index + 1)))
            }
            LinkKind::TokenReuse(holder) => said(holder, "was granted the same token"),
            LinkKind::Network(mishap) => network(voice, index, *mishap),
            LinkKind::Resend { is_retry } => {
                said(&client, if *is_retry { "retried" } else { "sent another" })
            }
            LinkKind::KeyExpired => {
                let key = if let TraceKind::KeyForgotten { idempotency_key } = &event.kind {
                    Some(idempotency_key)
                } else {
                    None
                };
                (node, format!("forgot {} after 24 h", key_or_draft(key, None).unwrap_or_default()))
            }
            LinkKind::ClockBack => (format!("{client}'s clock"), "was set back".to_owned()),
            LinkKind::Crash if event.node.is_client() => {
                let last =
                    log.previous(index, |kind| matches!(kind, TraceKind::RequestSent { .. }));
                // In a loop, the next line can be the last one.
                let line = next_step(log, &event.node, index)
                    .filter(|next| {
                        last.and_then(|at| voice.basis(at)).is_none_or(|it| it.1.line != next.line)
                    })
                    .and_then(|next| names.line_number(&event.node, next.line));
                (
                    client,
                    line.map_or("crashed".to_owned(), |line| format!("crashed before line {line}")),
                )
            }
            LinkKind::Crash if is_storage_loss(&event.kind) => {
                let before = log.snapshot_at(index);
                let balance = before.account(&event.node).and_then(|account| account.balance);
                let money =
                    balance.map(|it| format!(" with its {}", dollars(it))).unwrap_or_default();
                (node, format!("crashed and lost its storage{money}"))
            }
            LinkKind::Crash => match logged_decision(log, index) {
                Some(decision) => {
                    (node, format!("crashed after logging {}", decision_name(decision)))
                }
                None => said(&node, "crashed"),
            },
            LinkKind::Guess => guess(log, names, index),
        }
    }
}

fn skip(voice: Voice<'_>, index: usize, line: usize) -> String {
    let event = voice.log.at(index);
    let place = voice.on_line(&event.node, Some(line));
    match &event.kind {
        TraceKind::JobMoved { state, .. } if state.assertions.iter().any(|(_, holds)| !holds) => {
            format!("failed its assertion{place}")
        }
        TraceKind::JobMoved { turn: JobTurn::Stops, condition: Some(condition), .. }
            if place.is_empty() =>
        {
            format!("exited early because `{}`", literal(condition))
        }
        TraceKind::JobMoved { turn: JobTurn::Stops, .. } => format!("exited early{place}"),
        TraceKind::JobMoved { condition: Some(_), .. } => format!("skipped the rest{place}"),
        _ => format!("skipped work because of the condition{place}"),
    }
}

fn network(voice: Voice<'_>, index: usize, mishap: Mishap) -> (String, String) {
    let request = voice.request(index);
    let predicate = match (mishap, &voice.log.at(index).kind) {
        (Mishap::Lost, _) => "was lost".to_owned(),
        (Mishap::Failed, TraceKind::ReplyFailed { from, reason: Code::Down })
            if voice.names.has_model() =>
        {
            format!("failed because {} was down", voice.names.phrase(from))
        }
        (Mishap::Failed, _) => "failed".to_owned(),
        (Mishap::ResponseLost, _) => {
            return (format!("the response to {request}"), "was lost".to_owned());
        }
        (Mishap::TimedOut, _) => "timed out".to_owned(),
        (Mishap::Late, _) => return (voice.actor(index), "arrived late".to_owned()),
        (Mishap::Duplicated, _) => {
            return ("the network".to_owned(), format!("duplicated {request}"));
        }
        (
            _,
            TraceKind::RequestDelayed { delay_ms, .. } | TraceKind::MessageDelayed { delay_ms, .. },
        ) => {
            format!("was delayed by {}", round_span(*delay_ms))
        }
        (Mishap::Delayed, _) => "was delayed".to_owned(),
    };
    (request, predicate)
}

fn guess(log: &Playback, names: &Names, index: usize) -> (String, String) {
    let event = log.at(index);
    let participant = names.phrase(&event.node);
    let actor = if names.has_no_operator { "the added code" } else { "an operator" };
    let (subject, predicate, guess) = match &event.kind {
        TraceKind::HoldResolved { decision, .. } => (
            actor.to_owned(),
            format!("forced {} at {participant}", decision_name(*decision)),
            decision,
        ),
        TraceKind::DecidedAlone { decision, .. } => {
            (participant, format!("timed out and chose {}", decision_name(*decision)), decision)
        }
        _ => return Default::default(),
    };
    match logged_decision(log, index).filter(|logged| logged != guess) {
        Some(logged) => {
            (subject, format!("{predicate} against the logged {}", decision_name(logged)))
        }
        None => (subject, predicate),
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
pub(super) fn lock_noun(log: &Playback, client: &str, end: usize) -> &'static str {
    let latest = tenures(log, end).rfind(|it| holder(it) == client);
    if latest.is_some_and(|it| it.node.object_kind() == Some(ObjectKind::Server)) {
        "lock"
    } else {
        "lease"
    }
}
