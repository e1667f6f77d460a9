//! Tests the explanations of rejections that the simulator produces.

use protocol::lease::Renew;
use protocol::rules::Preset;

use super::*;
use crate::testing::test_logs::{
    TestLab, acquire, all_lessons, claim, label, lesson, paused_holder, play, token, write,
};

fn last_rejection(lab: &TestLab) -> Rejection {
    let log = Playback::from_events(Preset::Repaired, lab.world.log().to_vec());
    let found = (0..log.len()).rev().find_map(|index| rejection(&log, &Names::default(), index));
    found.expect("a rejection")
}

#[test]
fn stale_write_would_lose_an_update_without_the_guard() {
    let explained = last_rejection(&paused_holder("strict"));
    assert_eq!(explained.title, "Fenced by resource `ledger`");
    assert_eq!(explained.presented, ("token".to_owned(), "1".to_owned()));
    assert_eq!(explained.stored, ("high-water mark".to_owned(), "2".to_owned()));
    assert_eq!(explained.rule_info.name, "strict fencing");
    let counterfactual = explained.counterfactual.expect("a counterfactual");
    assert_eq!(
        counterfactual.sentence,
        "`balance = 120` would be overwritten with 95, losing the update made with token 2."
    );
    assert_eq!(counterfactual.setting, "guard = none");
    assert!(explained.decided_by.expect("a line").file.ends_with("fence.rs"));
}

#[test]
fn stale_claim_is_rejected_with_or_without_the_guard() {
    let mut lab = paused_holder("claimed");
    lab.call("A", "resource/ledger", claim(1));
    let counterfactual = last_rejection(&lab).counterfactual.expect("a counterfactual");
    assert!(counterfactual.still_rejected, "{counterfactual:?}");
    assert!(
        counterfactual.sentence.starts_with("The request would still fail. "),
        "{counterfactual:?}"
    );
}

#[test]
fn stale_renewal_would_get_a_fresh_token_without_the_rule() {
    let mut lab = paused_holder("strict");
    lab.world.advance(10_000);
    let renew = Renew {
        holder: label("A"),
        nonce: None,
        token: token(1),
        ttl_ms: 1000.try_into().expect("a ttl"),
        request_id: None,
    };
    lab.call("A", "lease/orders", protocol::object::Request::Renew(renew));
    let explained = last_rejection(&lab);
    assert_eq!((explained.rule.as_str(), explained.rule_info.case), ("renew_proves_grant", "B1"));
    let counterfactual = explained.counterfactual.expect("a counterfactual");
    assert!(counterfactual.sentence.contains("new token 3"), "{counterfactual:?}");
}

#[test]
fn built_in_check_has_no_counterfactual() {
    let mut lab = TestLab::new(Preset::Repaired);
    lab.rule("lease/orders", "fifo_queue", RuleValue::Switch(false));
    lab.call("A", "lease/orders", acquire("A", 2000));
    lab.call("B", "lease/orders", acquire("B", 2000));
    let explained = last_rejection(&lab);
    assert_eq!(explained.rule_info.name, "mutual exclusion");
    assert_eq!(explained.counterfactual, None);
}

#[test]
fn applied_write_is_not_a_rejection() {
    let mut lab = TestLab::new(Preset::Published);
    lab.call("A", "resource/ledger", write("balance", 1, 1));
    let log = Playback::from_events(Preset::Published, lab.world.log().to_vec());
    assert!((0..log.len()).all(|index| rejection(&log, &Names::default(), index).is_none()));
}

fn rejections(log: &Playback) -> Vec<Rejection> {
    (0..log.len()).filter_map(|index| rejection(log, &Names::default(), index)).collect()
}

#[test]
fn spending_reserved_funds_would_overdraw_without_the_rule() {
    let log = lesson("the-coordinator-dies", "before");
    let all = rejections(&log);
    let no_vote = all
        .iter()
        .find(|card| card.title == "Participant `alice` votes no")
        .expect("alice votes no");
    assert_eq!(no_vote.presented, ("PREPARE".to_owned(), "-$80 for tx-2".to_owned()));
    assert_eq!(no_vote.stored, ("available".to_owned(), "$70".to_owned()));
    assert_eq!((no_vote.rule.as_str(), no_vote.rule_info.case), ("reserve_holds", "P1"));
    let counterfactual = no_vote.counterfactual.as_ref().expect("a counterfactual");
    assert_eq!(counterfactual.setting, "reserve_holds = off");
    assert_eq!(
        counterfactual.sentence,
        "Participant `alice` would vote yes, although $30 of its $100 is already reserved. \
         If every prepared transaction commits, the account is overdrawn by $10."
    );
}

#[test]
fn every_rejection_in_the_lessons_is_explained() {
    for (name, log) in all_lessons() {
        for index in 0..log.len() {
            let Some(event) = log.event(index) else { continue };
            if event.kind.rejection().is_some() {
                let explained = rejection(&log, &Names::default(), index);
                let explained = explained.unwrap_or_else(|| panic!("{name}: {event:?}"));
                assert_ne!(explained.rule_info.name, "a fixed rule", "{name}: {event:?}");
            }
        }
    }
}

#[test]
fn a_lost_log_card_says_what_the_rule_prevents() {
    let all = rejections(&lesson("the-coordinator-dies", "lost-log"));
    let card = all.iter().find(|card| card.rule == "notice_lost_log").expect("a rejection");
    let counterfactual = card.counterfactual.as_ref().expect("a rerun");
    assert!(counterfactual.sentence.contains("as if it were new"), "{counterfactual:?}");
}

#[test]
fn a_participant_without_loss_detection_would_vote_yes() {
    let script = r#"clients A
lease payday
account alice bob
transaction rent
A open alice balance=100
A open bob balance=100
step lost "Lost"
  A acquire payday ttl=1min
  crash alice and lose storage
  A open alice balance=100
  A run rent alice-30 bob+30 lease=payday
"#;
    let all = rejections(&play(script::parse(script).expect("a script"), ""));
    let card = all.iter().find(|card| card.rule == "notice_lost_storage").expect("a rejection");
    let counterfactual = card.counterfactual.as_ref().expect("a rerun");
    assert!(counterfactual.sentence.contains("votes yes"), "{counterfactual:?}");
}

#[test]
fn turning_a_rule_off_never_repeats_its_own_rejection() {
    let mut repeated = Vec::new();
    for (name, log) in all_lessons() {
        // Claims are checked under every guard setting.
        for card in rejections(&log).into_iter().filter(|card| card.rule != "guard") {
            let original = narration::sentence_with_code(
                log.event(card.index).expect("an event"),
                &Names::default(),
            );
            if card
                .counterfactual
                .is_some_and(|counterfactual| counterfactual.sentence.ends_with(&original))
            {
                repeated.push(format!("{name}, {}: {original}", card.rule));
            }
        }
    }
    assert!(repeated.is_empty(), "{repeated:#?}");
}

#[test]
fn a_rejection_shows_the_numbers_of_its_own_check() {
    for (write, expected) in [
        ("A write ledger balance=3 seq=1", ["sequence number 1", "expected 3"]),
        ("A write ledger balance=3 seq=7", ["sequence number 7", "expected 3"]),
        ("A write ledger balance=3 if=read", ["based on version 1", "stored version 2"]),
    ] {
        let text = format!(
            "clients A\nlease lock\nresource ledger\nA acquire lock ttl=1h\nA claim ledger\n\
             A write ledger balance=1 seq=1\nA read ledger balance\n\
             A write ledger balance=2 seq=2\n{write}"
        );
        let log = play(script::parse(&text).unwrap(), "");
        let shown =
            (0..log.len()).find_map(|index| rejection(&log, log.names(), index)).expect(write);
        let facts =
            [shown.presented, shown.stored].map(|(label, value)| format!("{label} {value}"));
        assert_eq!(facts, expected);
    }
}
