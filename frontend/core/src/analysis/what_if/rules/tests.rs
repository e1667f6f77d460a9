mod counterexamples;
mod every_rule;

use script::parse;
use script::sim_driver::block_on;

use super::*;
use crate::analysis::what_if::advice;

/// Recovery aborts Alice without logging it, and then Bob's late vote commits.
const LATE_VOTE: &str = "clients A\naccount alice bob\ntransaction tx-1\n\
    rules tx-1 alarm_records_abort_first=off\nA open alice balance=100\nA open bob balance=100\n\
    step race \"Race\"\ndelivery manual\nstart A run tx-1 alice-30 bob+30 within=10min\n\
    deliver tx-1 prepare to=alice\ndeliver tx-1 prepare to=bob\ndeliver alice vote\n\
    alarm tx-1 fire\ndeliver tx-1 abort to=alice\ndrop waiting tx-1 abort to=bob\ndeliver bob vote\n";

/// Each offer's label, with the log of its script as the page would load it.
fn offers(text: &str) -> Vec<(String, Playback)> {
    let advice = block_on(advice(&parse(text).unwrap(), "", async || {})).expect(text);
    let run = |replay: Replay| simulate(&parse(&replay.script.to_string()).unwrap()).unwrap();
    advice.offers.into_iter().map(|(label, replay)| (label, run(replay))).collect()
}

#[test]
fn a_fix_that_prevents_an_awaited_message_is_offered() {
    for ending in [
        "delivery auto\nwait 2s",
        "deliver tx-1 commit to=bob",
        "step hand-1 \"Deliver\"\ndeliver tx-1 commit to=bob",
        "deliver tx-1 commit to=bob\ndeliver bob ack\nfinish A",
        "drop waiting tx-1 commit to=alice\ndeliver tx-1 commit to=bob",
        "delivery auto\nwait until bob.tx-1=committed",
    ] {
        let [(label, log)] = &offers(&format!("{LATE_VOTE}{ending}"))[..] else {
            panic!("{ending}")
        };
        assert_eq!(label, "Log ABORT first");
        assert!(log.violations().is_empty(), "{ending}");
        assert_eq!(log.snapshot_at(log.len()).money().unwrap().total(), 200, "{ending}");
    }
}

#[test]
fn an_opening_balance_without_a_token_does_not_hide_the_fence() {
    let setup = "time held\nclients A B\nlease lock\nresource ledger\nrules ledger guard=none\n\
        A write ledger balance=100\n";
    let story = "A acquire lock ttl=30s\nA read ledger balance\npause A\nwait until lock expires\n\
        B acquire lock ttl=30s\nB read ledger balance\nB write ledger balance=B.balance+20\n\
        resume A\nA write ledger balance=A.balance+5";
    for step in ["step one \"One\"\n", ""] {
        let offers = offers(&format!("{setup}{step}{story}"));
        assert_eq!(offers[0].0, "Fencing tokens");
        assert!(offers[0].1.violations().is_empty());
    }
}

#[test]
fn a_write_that_overtakes_its_predecessor_is_damage_that_the_sequence_check_fixes() {
    for script in include_str!("tests/every_rule.txt").split("\n---\n").take(2) {
        let log = simulate(&parse(script).unwrap()).unwrap();
        assert_eq!(outcome(&log).text, "Older write applied last");
        crate::analysis::explain::stake::tests::check(&log, &log.snapshot_at(log.len()), script);
        assert_eq!(Vec::from_iter(offers(script).into_iter().map(|it| it.0)), ["Sequence check"]);
    }
}

#[test]
fn a_safeguard_can_be_turned_off_although_the_script_awaits_its_effect() {
    let offers = offers(
        "clients A\nlease job\nresource ledger\nstep s \"S\"\nA acquire job ttl=1h\nA claim ledger\n\
         A write ledger balance=1\nA write ledger balance=2 token=0\nwait until ledger.balance=1",
    );
    assert!(!offers[0].1.violations().is_empty());
}

#[test]
fn an_adapted_replay_is_judged_after_its_held_messages_arrive() {
    let script = parse(&LATE_VOTE.replace("deliver bob vote", "deliver bob ack")).unwrap();
    let (replay, judged) = Baseline { script: script.clone(), log: Playback::default() }
        .replay(script, &[], Start::Setup)
        .unwrap();
    assert!(simulate(&replay.script).unwrap().violations().is_empty());
    assert!(!judged.violations().is_empty());
}

#[test]
fn a_replay_keeps_only_the_job_of_its_variant() {
    let text = "variant plain \"Plain\"\nvariant locked \"Locked\"\nclients A\nlease lock\n\
        resource ledger\n[plain] job work\n  write ledger n=1\n\
        [locked] job work\n  acquire lock ttl=30s\n  write ledger n=1\n";
    let script = without_assertions(&parse(text).unwrap(), "locked");
    let verbs = script.job_requests(script.default_variant()).map(|request| request.verb);
    assert_eq!(Vec::from_iter(verbs), ["acquire", "write"]);
}
