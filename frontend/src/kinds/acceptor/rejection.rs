//! Why an acceptor says no, and what it would have done without the rule.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::acceptor::{Acceptor, AcceptorInput};
use protocol::transaction::message::Message;

use crate::kinds::fact::{Fact, fact};
use crate::kinds::rerun::Rerun;
use crate::kinds::rule_info::Meaning;
use crate::playback::{Object, Snapshot};

/// What came, and what the acceptor knew.
pub(crate) fn facts(_: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    let TraceKind::BallotRefused { ballot, promised, .. } = event else { return None };
    Some((fact("ballot", ballot), fact("promised ballot", promised)))
}

/// What would have happened with the rule off. The votes are not in the event, so it is asked for
/// a promise.
pub(crate) fn rerun(rerun: &Rerun<'_>, event: &TraceEvent, _: &Snapshot) -> Option<Vec<TraceKind>> {
    let TraceKind::BallotRefused { transaction, ballot, .. } = &event.kind else { return None };
    let (from, ballot) = (NodeId::Object(ObjectKind::Transaction, transaction.clone()), *ballot);
    let question = Message::Ballot { transaction: None, ballot };
    rerun.events::<Acceptor>(AcceptorInput::Received(from, question))
}

/// Its sentence says it all.
pub(crate) fn consequence(_: &Object, _: &TraceKind) -> Option<String> {
    None
}

/// The rule of an acceptor.
pub(crate) fn meaning(rule: &str, _: &str) -> Option<Meaning> {
    let (name, sentence, case) = match rule {
        "keep_promise" => (
            "ballot promises",
            "After promising a ballot, an acceptor rejects all lower ballots.",
            "–",
        ),
        "notice_lost_storage" => (
            "storage loss detection",
            "An acceptor that has lost its storage stops voting. Another acceptor must \
             replace it.",
            "FC-28",
        ),
        _ => return None,
    };
    Some(Meaning { name, sentence, paper: "2PC paper §1", case })
}
