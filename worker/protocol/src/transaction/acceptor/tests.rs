use super::*;
use crate::rules::Rules as _;
use crate::table::Tabled as _;
use crate::transaction::message::NoVoteReason;

fn name(text: &str) -> Name {
    text.try_into().expect("a name")
}

fn node(kind: ObjectKind, text: &str) -> NodeId {
    NodeId::Object(kind, name(text))
}

struct Harness(Acceptor);

impl Harness {
    fn new(rules: AcceptorRules) -> Self {
        Self(Acceptor::restore(None, rules))
    }

    /// Delivers a message. Returns the messages sent in response, with their recipients.
    fn deliver(&mut self, from: &NodeId, message: Message) -> Vec<(NodeId, Message)> {
        let mut effects = Effects::<Acceptor>::new();
        let input = Acceptor::received(from, message).expect("any sender is accepted");
        self.0.step(0, input, &mut effects);
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send { to, message } => Some((to, message)),
            _ => None,
        });
        sent.collect()
    }
}

fn accept(txn: &str, ballot: u64, vote: Vote) -> Message {
    Message::Accept { transaction: Some(name(txn)), ballot, votes: [(name("a"), vote)].into() }
}

fn ballot(txn: &str, ballot: u64) -> Message {
    Message::Ballot { transaction: Some(name(txn)), ballot }
}

#[test]
fn vote_is_stored_and_reported_to_the_coordinator() {
    let mut harness = Harness::new(AcceptorRules::repaired());
    let account = node(ObjectKind::Account, "a");
    let sent = harness.deliver(&account, accept("t", 0, Vote::Yes));
    let (to, message) = &sent[0];
    assert_eq!((to, message.operation()), (&node(ObjectKind::Transaction, "t"), "accepted"));
    let sent = harness.deliver(&account, ballot("t", 18));
    let Message::Promise { votes, .. } = &sent[0].1 else { panic!("{sent:?}") };
    assert_eq!((&sent[0].0, votes[&name("a")].vote), (&account, Vote::Yes));
}

#[test]
fn lower_ballots_are_rejected_unless_the_rule_is_off() {
    for keeps_promise in [true, false] {
        let mut harness = Harness::new(AcceptorRules {
            keep_promise: keeps_promise,
            ..AcceptorRules::repaired()
        });
        let account = node(ObjectKind::Account, "a");
        harness.deliver(&account, ballot("t", 35));
        assert_eq!(harness.deliver(&account, accept("t", 18, Vote::Yes)).is_empty(), keeps_promise);
        let response = harness.deliver(&account, ballot("t", 18)).remove(0).1;
        assert_eq!(response.operation(), if keeps_promise { "outvoted" } else { "promise" });
    }
}

#[test]
fn record_round_trips_and_archived_promises_still_hold() {
    let mut harness = Harness::new(AcceptorRules::repaired());
    let account = node(ObjectKind::Account, "a");
    harness.deliver(&account, accept("t", 0, Vote::No(NoVoteReason::InsufficientFunds)));
    harness.deliver(&account, ballot("t", 18));
    for n in 1..2 * TRANSACTIONS_MAX {
        assert_eq!(harness.deliver(&account, accept(&format!("t{n}"), 0, Vote::Yes)).len(), 1);
    }
    let record = harness.0.record().clone();
    assert_eq!(record.transactions.len(), TRANSACTIONS_MAX);
    assert_eq!(AcceptorRecord::from_rows(&record.to_rows()), Some(record));
    // The promise for an archived transaction still holds.
    let late = AcceptorInput::Received(account, accept("t", 0, Vote::Yes));
    assert_eq!(harness.0.archive_key(&late).as_deref(), Some("t"));
    harness.0.load_archived(r#"["t",{"ballot":18,"votes":{}}]"#);
    let mut effects = Effects::<Acceptor>::new();
    harness.0.step(0, late, &mut effects);
    let is_rejection = |effect: &Effect<_, _, _>| {
        matches!(effect, Effect::Log(TraceKind::BallotRefused { promised: 18, .. }, _))
    };
    assert!(effects.iter().any(is_rejection), "{effects:?}");
}

#[test]
fn fc28_acceptor_stays_silent_after_storage_loss() {
    for is_noticed in [true, false] {
        let rules = AcceptorRules { notice_lost_storage: is_noticed, ..AcceptorRules::repaired() };
        let record = Acceptor::after_loss(rules, 1);
        let rows = record.to_rows();
        assert_eq!(AcceptorRecord::from_rows(&rows).expect("a record"), record);
        let mut harness = Harness(Acceptor::restore(Some(record), rules));
        let account = node(ObjectKind::Account, "a");
        assert_eq!(harness.deliver(&account, ballot("t", 18)).is_empty(), is_noticed);
        assert_eq!(harness.deliver(&account, accept("u", 0, Vote::Yes)).is_empty(), is_noticed);
    }
}
