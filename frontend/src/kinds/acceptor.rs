//! An acceptor: what the page says of it.

use protocol::trace::TraceKind;
use protocol::transaction::acceptor::Acceptor;
use protocol::transaction::message::{Vote, Votes};

use super::menu_action::ByHand;
use super::scenario::Scenario;
use super::verdict::Verdict;
use crate::playback::Object;
use crate::wording::capital;

pub(super) mod rejection;

/// `alice yes, bob no`
fn vote_words(votes: &Votes) -> String {
    let word = |vote: &Vote| if *vote == Vote::Yes { "yes" } else { "no" };
    let words: Vec<_> = votes.iter().map(|(name, vote)| format!("{name} {}", word(vote))).collect();
    words.join(", ")
}

/// What happened at an acceptor, as a sentence; `here` is the acceptor in the middle of one.
pub(super) fn sentence(here: &str, _: Option<&str>, event: &TraceKind) -> Option<String> {
    let here = capital(here);
    let text = match event {
        TraceKind::VotesAccepted { transaction, ballot: 0, votes } => {
            format!("{here} accepts a vote on transaction `{transaction}`: {}.", vote_words(votes))
        }
        TraceKind::VotesAccepted { transaction, ballot, votes } => format!(
            "{here} accepts the votes on transaction `{transaction}` in ballot {ballot}: {}.",
            vote_words(votes)
        ),
        TraceKind::BallotPromised { transaction, ballot } => format!(
            "{here} reports its votes on transaction `{transaction}` and promises to reject \
             ballots below {ballot}."
        ),
        TraceKind::BallotRefused { transaction, ballot: 0, promised } => format!(
            "{here} rejects a late vote on transaction `{transaction}`: it has already \
             promised ballot {promised}."
        ),
        TraceKind::BallotRefused { transaction, ballot, promised } => format!(
            "{here} rejects ballot {ballot} on transaction `{transaction}`: it has promised \
             ballot {promised}."
        ),
        _ => return None,
    };
    Some(text)
}

/// The same in two or three words.
pub(super) fn caption(event: &TraceKind) -> Option<String> {
    let text = match event {
        TraceKind::VotesAccepted { .. } => "accepted",
        TraceKind::BallotPromised { .. } => "promised",
        TraceKind::BallotRefused { .. } => "rejected",
        _ => return None,
    };
    Some(text.to_owned())
}

/// What it decided, beside it on the stage.
pub(super) fn verdict(_: &Object, event: &TraceKind) -> Option<Verdict> {
    Some(match event {
        TraceKind::VotesAccepted { .. } => Verdict::good("accepted"),
        TraceKind::BallotPromised { ballot, .. } => Verdict::soft(format!("promised {ballot}")),
        TraceKind::BallotRefused { promised, .. } => {
            Verdict::bad(format!("rejected: promised {promised}"))
        }
        _ => return None,
    })
}

/// How it stands, for who cannot see it.
pub(super) fn state(object: &Object, _: u64) -> String {
    let lines = kept(object).map(|(txn, votes)| format!("{txn}: {votes}"));
    let lines: Vec<_> = lines.collect();
    if lines.is_empty() {
        "no votes accepted".to_owned()
    } else {
        format!("accepted {}", lines.join("; "))
    }
}

/// The votes that it keeps, by transaction.
fn kept(object: &Object) -> impl Iterator<Item = (String, String)> + '_ {
    let record = object.record_of::<Acceptor>().into_iter();
    record.flat_map(|record| &record.transactions).map(|(txn, kept)| {
        let votes = kept.votes.iter().map(|(name, one)| (name.clone(), one.vote)).collect();
        (txn.to_string(), vote_words(&votes))
    })
}

/// A client has nothing to ask of it: accounts and coordinators do.
pub(super) fn by_hand(_: &str, _: &str, _: &Scenario) -> Vec<ByHand> {
    Vec::new()
}
