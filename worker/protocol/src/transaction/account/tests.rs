//! Tests a single participant, one message at a time.

use std::assert_matches;

use super::*;
use crate::fence::Claim;
use crate::table::Tabled as _;

struct Harness {
    account: Account,
    now_ms: u64,
}

fn txn() -> Name {
    "t".try_into().expect("a name")
}

impl Harness {
    fn new(rules: TwoPhaseRules, balance: i64) -> Self {
        let record = AccountRecord { balance: Some(balance), ..AccountRecord::default() };
        Self { account: Account::restore(Some(record), rules), now_ms: 1_000 }
    }

    fn step(
        &mut self,
        input: AccountInput,
    ) -> Vec<Effect<AccountRecord, AccountReply, AccountInput>> {
        let before = self.account.record().clone();
        let mut effects = Effects::<Account>::new();
        self.account.step(self.now_ms, input, &mut effects);
        let persists = matches!(effects.first(), Some(Effect::Persist(_)));
        assert_eq!(persists, before != *self.account.record(), "a change is persisted first");
        effects
    }

    /// Delivers a message from the coordinator. Returns the response, if any.
    fn deliver(&mut self, message: Message) -> Option<Message> {
        let effects = self.step(AccountInput::Received(txn(), message));
        effects.into_iter().find_map(|effect| match effect {
            Effect::Send { message, .. } => Some(message),
            _ => None,
        })
    }

    fn prepare(&mut self, delta: i64, fence: u64) -> Vote {
        self.prepare_leg(0, delta, fence)
    }

    fn prepare_leg(&mut self, leg: u64, delta: i64, fence: u64) -> Vote {
        match self.deliver(Message::Prepare {
            leg,
            delta,
            fence,
            attempt: 7,
            under: None,
            termination: None,
        }) {
            Some(Message::Vote { leg: voted_leg, fence: voted_fence, attempt: 7, vote }) => {
                assert_eq!((voted_leg, voted_fence), (leg, fence));
                vote
            }
            other => panic!("no vote: {other:?}"),
        }
    }

    fn decide(&mut self, decision: Decision, fence: u64) -> Answer {
        let message = match decision {
            Commit => Message::Commit { fence, attempt: 8 },
            Abort => Message::Abort { fence, attempt: 8 },
        };
        match self.deliver(message) {
            Some(Message::Ack { decision: acked, attempt: 8, answer }) if acked == decision => {
                answer
            }
            other => panic!("no ACK: {other:?}"),
        }
    }

    fn resolve(&mut self, decision: Decision) -> AccountReply {
        let reason = Reason::try_from("the bank called".to_owned()).expect("a reason");
        let resolve = ResolveHold { transaction: txn(), decision, reason };
        let effects = self.step(AccountInput::Resolve(resolve));
        let reply = effects.into_iter().find_map(|effect| match effect {
            Effect::Reply(reply) => Some(reply),
            _ => None,
        });
        reply.expect("a reply")
    }

    fn balance(&self) -> i64 {
        self.account.record().balance.expect("an open account")
    }

    fn hold(&self) -> &Hold {
        &self.account.record().holds[&txn()]
    }
}

use crate::rules::Rules;
use Answer::{Aborted, Already, Applied, Committed, Stale, Unknown};
use Decision::{Abort, Commit};

fn repaired() -> TwoPhaseRules {
    TwoPhaseRules::repaired()
}

fn published() -> TwoPhaseRules {
    TwoPhaseRules::published()
}

#[test]
fn response_to_a_decision_depends_on_hold_state_and_epoch() {
    // The hold's state, the decision, its epoch (the hold's is 5), the response and the balance.
    let cases = [
        ("none", Commit, 5, Unknown, 100),
        ("none", Abort, 5, Unknown, 100),
        ("prepared", Commit, 5, Applied, 70),
        ("prepared", Commit, 6, Applied, 70),
        ("prepared", Commit, 4, Stale, 100),
        ("prepared", Abort, 5, Applied, 100),
        ("prepared", Abort, 4, Stale, 100),
        ("committed", Commit, 5, Already, 70),
        ("committed", Commit, 4, Already, 70),
        ("committed", Abort, 6, Committed, 70),
        ("committed", Abort, 4, Stale, 70),
        ("aborted", Commit, 6, Aborted, 100),
        ("aborted", Abort, 5, Already, 100),
        ("aborted", Abort, 4, Stale, 100),
    ];
    for (hold, decision, fence, answer, balance) in cases {
        for rules in [published(), repaired()] {
            let mut harness = Harness::new(rules, 100);
            if hold != "none" {
                assert_eq!(harness.prepare(-30, 5), Vote::Yes);
            }
            match hold {
                "committed" => assert_eq!(harness.decide(Commit, 5), Applied),
                "aborted" => assert_eq!(harness.decide(Abort, 5), Applied),
                _ => {}
            }
            let found = (harness.decide(decision, fence), harness.balance());
            assert_eq!(found, (answer, balance), "{hold} {decision} {fence}");
        }
    }
}

#[test]
fn abort_of_an_unknown_transaction_leaves_a_tombstone() {
    for (on, vote) in [(true, Vote::No(NoVoteReason::AlreadyAborted)), (false, Vote::Yes)] {
        let mut harness = Harness::new(TwoPhaseRules { abort_tombstone: on, ..repaired() }, 100);
        assert_eq!(harness.decide(Abort, 1), Unknown);
        assert_eq!(harness.prepare(-30, 1), vote);
    }
}

#[test]
fn retried_prepare_must_match_the_original() {
    let mut harness = Harness::new(repaired(), 100);
    assert_eq!(harness.prepare(-50, 1), Vote::Yes);
    assert_eq!(harness.prepare(-50, 1), Vote::Yes, "a duplicate is idempotent");
    assert_eq!(harness.account.record().reserved(), 50);
    assert_eq!(harness.prepare(-90, 1), Vote::No(NoVoteReason::OtherLeg));
    assert_eq!(harness.prepare_leg(1, -50, 1), Vote::No(NoVoteReason::OtherLeg));
    harness.decide(Commit, 1);
    assert_eq!(harness.prepare(-50, 2), Vote::No(NoVoteReason::AlreadyCommitted));

    let mut harness = Harness::new(published(), 100);
    assert_eq!(harness.prepare(-50, 1), Vote::Yes);
    assert_eq!(harness.prepare(-90, 1), Vote::Yes, "P5: votes yes on a different delta");
    harness.decide(Commit, 1);
    assert_eq!(
        (harness.balance(), harness.prepare(-50, 2)),
        (50, Vote::Yes),
        "the original delta is applied"
    );
}

#[test]
fn stored_epoch_rises_with_each_prepare() {
    for (rules, fence, answer) in [(repaired(), 2, Stale), (published(), 1, Applied)] {
        let mut harness = Harness::new(rules, 100);
        harness.prepare(-50, 1);
        harness.prepare(-50, 2);
        assert_eq!(harness.hold().fence, fence);
        assert_eq!(harness.decide(Abort, 1), answer, "P2: an ABORT from the first epoch");
        assert_eq!(harness.prepare(-50, 0), Vote::No(NoVoteReason::StaleCoordinator));
    }
}

#[test]
fn votes_no_on_overdraft_overflow_or_unopened_account() {
    let mut harness = Harness::new(repaired(), 100);
    assert_eq!(harness.prepare(-101, 1), Vote::No(NoVoteReason::InsufficientFunds));
    assert_eq!(harness.hold().state, HoldState::Aborted, "a no vote is final");
    assert_eq!(harness.prepare(-101, 2), Vote::No(NoVoteReason::AlreadyAborted));
    let mut harness = Harness::new(repaired(), 100);
    assert_eq!(harness.prepare(-100, 1), Vote::Yes);
    let mut harness = Harness::new(repaired(), MAX_SAFE_INTEGER as i64);
    assert_eq!(harness.prepare(1, 1), Vote::No(NoVoteReason::Full), "the balance would overflow");
    let mut harness = Harness { account: Account::restore(None, repaired()), now_ms: 0 };
    assert_eq!(harness.prepare(1, 1), Vote::No(NoVoteReason::NotOpened));
    assert_eq!(*harness.account.record(), AccountRecord::default(), "nothing was written");
}

#[test]
fn overdrawn_account_accepts_credits_but_not_debits() {
    // The account was overdrawn under the paper's rules (P1), which were then repaired.
    let mut harness = Harness::new(repaired(), -60);
    assert_eq!(harness.prepare(-1, 1), Vote::No(NoVoteReason::InsufficientFunds));
    let mut harness = Harness::new(repaired(), -60);
    assert_eq!(harness.prepare(20, 1), Vote::Yes);
}

fn prepare(n: usize) -> AccountInput {
    let name = Name::try_from(format!("t{n}")).expect("a name");
    let (leg, delta, fence, attempt) = (0, -1, 1, 1);
    let prepare = Message::Prepare { leg, delta, fence, attempt, under: None, termination: None };
    AccountInput::Received(name, prepare)
}

#[test]
fn in_doubt_holds_are_bounded() {
    let mut harness = Harness::new(repaired(), 1_000);
    for n in 0..HOLDS_MAX {
        harness.step(prepare(n));
    }
    assert_eq!(harness.prepare(-1, 1), Vote::No(NoVoteReason::Full));
}

#[test]
fn archived_holds_still_deduplicate_messages() {
    let mut harness = Harness::new(repaired(), 1_000);
    let mut archive = SortedMap::<String, String>::new();
    let mut deliver = |harness: &mut Harness, input: AccountInput| {
        let entry = harness.account.archive_key(&input).and_then(|key| archive.get(&key));
        if let Some(entry) = entry {
            harness.account.load_archived(entry);
        }
        let mut answer = None;
        for effect in harness.step(input) {
            match effect {
                Effect::Archive { key, entry } => drop(archive.insert(key, entry)),
                Effect::Send { message, .. } => answer = Some(message),
                _ => {}
            }
        }
        answer
    };
    let commit = |n: usize| {
        let AccountInput::Received(name, _) = prepare(n) else { unreachable!() };
        AccountInput::Received(name, Message::Commit { fence: 1, attempt: 1 })
    };
    for n in 0..200 {
        deliver(&mut harness, prepare(n));
        deliver(&mut harness, commit(n));
    }
    assert_eq!(harness.account.record().balance, Some(800));
    assert_eq!(harness.account.record().holds.len(), COMPLETED_MAX);
    // Duplicates find the archived hold, so the debit is not applied twice.
    let vote = deliver(&mut harness, prepare(3));
    let expected = Vote::No(NoVoteReason::AlreadyCommitted);
    assert_matches!(vote, Some(Message::Vote { vote, .. }) if vote == expected);
    let ack = deliver(&mut harness, commit(3));
    assert_matches!(ack, Some(Message::Ack { answer: Already, .. }));
    assert_eq!(harness.account.record().balance, Some(800));
}

#[test]
fn heuristic_decision_is_final_and_a_mismatch_is_recorded() {
    let mut harness = Harness::new(repaired(), 100);
    assert_eq!(harness.resolve(Commit), AccountReply::Unknown);
    harness.prepare(-30, 1);
    assert_eq!(harness.resolve(Commit), AccountReply::Resolved { balance: 70 });
    assert_eq!(harness.resolve(Commit), AccountReply::Already { balance: 70 });
    assert_eq!(harness.resolve(Abort), AccountReply::Conflict { decision: Commit });
    assert_eq!(harness.decide(Commit, 1), Already);
    assert!(
        !harness.hold().heuristic.as_ref().expect("a heuristic decision").mixed,
        "the decisions match"
    );
    assert_eq!(harness.decide(Abort, 1), Committed);
    assert!(harness.hold().heuristic.as_ref().expect("a heuristic decision").mixed);
    let mut harness = Harness::new(repaired(), 100);
    harness.prepare(-30, 1);
    assert_eq!(harness.resolve(Abort), AccountReply::Resolved { balance: 100 });
    assert_eq!(harness.resolve(Commit), AccountReply::Conflict { decision: Abort });
}

#[test]
fn in_doubt_participant_inquires_with_backoff() {
    let mut harness = Harness::new(repaired(), 100);
    harness.prepare(-30, 1);
    let mut delays = Vec::new();
    for _ in 0..7 {
        let at_ms = harness.account.next_deadline().expect("an inquiry is scheduled");
        delays.push(at_ms - harness.now_ms);
        harness.now_ms = at_ms;
        let effects = harness.step(AccountInput::Tick);
        let inquires = effects.iter().any(|effect| {
            matches!(effect, Effect::Send { message: Message::Inquire { fence: 1 }, .. })
        });
        assert!(inquires, "{effects:?}");
    }
    assert_eq!(delays, [2_000, 8_000, 32_000, 60_000, 60_000, 60_000, 60_000]);
    assert_eq!(harness.deliver(Message::Status { decision: None, fence: 1, is_lost: false }), None);
    assert_eq!(harness.hold().state, HoldState::Prepared, "no unilateral decision");
    let ack = harness.deliver(Message::Status { decision: Some(Commit), fence: 1, is_lost: false });
    assert_matches!(ack, Some(Message::Ack { answer: Applied, .. }));
    assert_eq!((harness.balance(), harness.account.next_deadline()), (70, None));

    let mut harness = Harness::new(published(), 100);
    harness.prepare(-30, 1);
    assert_eq!(harness.account.next_deadline(), None, "P8: the paper's participant never inquires");
}

#[test]
fn forgotten_hold_is_kept_for_the_retention_period() {
    let mut harness = Harness::new(repaired(), 100);
    harness.prepare(-30, 1);
    harness.deliver(Message::Forget);
    assert_eq!(harness.hold().forget_at_ms, None, "an in-doubt hold ignores FORGET");
    harness.decide(Commit, 1);
    harness.deliver(Message::Forget);
    let at_ms = harness.account.next_deadline().expect("cleanup is scheduled");
    assert_eq!(at_ms, 1_000 + RETENTION_MS);
    harness.now_ms = at_ms;
    harness.step(AccountInput::Tick);
    assert!(harness.account.record().holds.is_empty());
}

#[test]
fn each_transaction_touches_its_own_hold_only() {
    let mut harness = Harness::new(repaired(), 100);
    harness.prepare(-30, 1);
    let other = Name::try_from("other").expect("a name");
    harness.step(AccountInput::Received(other.clone(), Message::Abort { fence: 9, attempt: 1 }));
    harness.step(AccountInput::Received(other, Message::Commit { fence: 9, attempt: 1 }));
    assert_eq!((harness.hold().state, harness.balance()), (HoldState::Prepared, 100), "FC-19");
}

#[test]
fn record_round_trips_through_rows() {
    use crate::table::Tabled;
    let mut harness = Harness::new(repaired(), 100);
    harness.prepare(-30, 3);
    harness.step(AccountInput::Undelivered(txn()));
    let in_doubt = harness.account.record().clone();
    harness.resolve(Abort);
    harness.decide(Commit, 3);
    harness.deliver(Message::Forget);
    for record in [AccountRecord::default(), in_doubt, harness.account.record().clone()] {
        assert_eq!(AccountRecord::from_rows(&record.to_rows()), Some(record));
    }
    assert_eq!(AccountRecord::from_rows(&[Vec::new(), Vec::new()]), None);
}

#[test]
fn prepare_with_an_unsafe_integer_is_invalid() {
    let prepare = |delta, fence| Message::Prepare {
        leg: 0,
        delta,
        fence,
        attempt: 1,
        under: None,
        termination: None,
    };
    assert!(is_safe(&prepare(-5, 1)) && is_safe(&Message::Forget));
    assert!(!is_safe(&prepare(MAX_SAFE_INTEGER as i64 + 1, 1)));
    assert!(!is_safe(&prepare(5, MAX_SAFE_INTEGER + 1)));
}

fn claim(token: u64, after_loss: Option<u64>) -> AccountInput {
    let number = |n: u64| n.try_into().expect("a small number");
    let lease = "orders".try_into().expect("a name");
    let token = token.try_into().expect("a token");
    AccountInput::Claim(Claim { lease, token, after_loss: after_loss.map(number) })
}

fn reply(effects: Vec<Effect<AccountRecord, AccountReply, AccountInput>>) -> AccountReply {
    let reply = effects.into_iter().find_map(|effect| match effect {
        Effect::Reply(reply) => Some(reply),
        _ => None,
    });
    reply.expect("a response")
}

/// The participant's vote on a PREPARE that presents this fencing token.
fn vote_under(harness: &mut Harness, token: u64) -> Vote {
    let lease = "orders".try_into().expect("a name");
    let under = Some(Grant { lease, token: token.try_into().expect("a token") });
    let prepare =
        Message::Prepare { leg: 0, delta: -10, fence: 1, attempt: 7, under, termination: None };
    match harness.deliver(prepare) {
        Some(Message::Vote { vote, .. }) => vote,
        other => panic!("no vote: {other:?}"),
    }
}

#[test]
fn fc31_claim_fences_off_older_grants() {
    let mut harness = Harness::new(TwoPhaseRules::repaired(), 100);
    let two: crate::ids::FencingToken = 2.try_into().expect("a token");
    assert_eq!(reply(harness.step(claim(2, None))), AccountReply::Claimed { token: two });
    assert_eq!(vote_under(&mut harness, 1), Vote::No(NoVoteReason::Fenced));
    assert_matches!(reply(harness.step(claim(1, None))), AccountReply::Fenced { .. });
    assert_eq!(vote_under(&mut harness, 2), Vote::Yes);
}

#[test]
fn fc28_storage_loss_withholds_state_reports_and_requires_a_claim() {
    let rules = TwoPhaseRules::repaired();
    let record = Account::after_loss(rules, 1);
    let mut harness = Harness { account: Account::restore(Some(record), rules), now_ms: 1_000 };
    let request = Message::StateRequest { transaction: Some(txn()) };
    let other = NodeId::Object(ObjectKind::Account, "b".try_into().expect("a name"));
    let effects = harness.step(AccountInput::Message(other, request));
    assert!(!effects.iter().any(|effect| matches!(effect, Effect::Send { .. })), "{effects:?}");
    // The high-water marks are lost too.
    assert_eq!(vote_under(&mut harness, 3), Vote::No(NoVoteReason::StorageLost));
    assert_eq!(reply(harness.step(claim(3, None))), AccountReply::StorageLost { n_losses: 1 });
    assert_matches!(reply(harness.step(claim(4, Some(1)))), AccountReply::Claimed { .. });
    assert_eq!(vote_under(&mut harness, 3), Vote::No(NoVoteReason::Fenced));
    let record = harness.account.record();
    assert_eq!(AccountRecord::from_rows(&record.to_rows()).as_ref(), Some(record));
}
