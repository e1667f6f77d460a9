use lessons::scenarios::all_scenarios;
use lessons::script::parse;
use lessons::sim_driver::block_on;
use protocol::object::rules as rules_of;
use protocol::rules::Preset;

use super::rules::{self, Replay};
use super::*;
use crate::kinds::rule_info;
use crate::test_logs::COURSE;

fn advice_for(script: &Script, variant: &str) -> Option<Advice<Replay>> {
    block_on(rules::advice(script, variant, async || {}))
}

fn labels(advice: &Advice<Replay>) -> Vec<&str> {
    advice.offers.iter().map(|(label, _)| label.as_str()).collect()
}

const STALE_WRITE: &str = "clients A B\nlease orders\nresource ledger\n\
    rules ledger guard=none fence_reads=off\nstep one \"One\"\nA acquire orders ttl=1s\n\
    A write ledger balance=100\nA read ledger balance\nwait until orders expires\n\
    B acquire orders ttl=1h\nB read ledger balance\nB write ledger balance=B.balance+20\n\
    A write ledger balance=A.balance-5\n-> applied\nexpect broken no_lost_update";

#[test]
fn a_rule_that_rejects_valid_requests_is_not_offered() {
    // These clients never claim, so a fence that needs claims would reject all of their writes.
    let advice = advice_for(&parse(STALE_WRITE).unwrap(), "").unwrap();
    assert_eq!(labels(&advice), ["Fencing tokens"]);
    let fixed = &advice.offers[0].1;
    assert_eq!(fixed.before.text, "B's $20 is lost");

    let reverse = advice_for(&parse(&fixed.script.to_string()).unwrap(), "").unwrap();
    assert_eq!(labels(&reverse), ["Replay without fencing tokens"]);
    assert_eq!(rules::outcome(&simulate(&reverse.offers[0].1.script).unwrap()), fixed.before);
}

#[test]
fn no_rule_helps_clients_that_send_no_tokens() {
    let advice = advice_for(&Ready::default().script().unwrap(), "").unwrap();
    assert!(advice.offers.is_empty() && advice.text.starts_with("No single rule"), "{advice:?}");
}

#[test]
fn every_fix_for_a_lessons_damage_replays_without_any() {
    let mut offered = Vec::new();
    for lesson in &COURSE.lessons {
        let script = parse(&lesson.script).unwrap();
        for variant in &script.variants {
            let offers = advice_for(&script, &variant.id).into_iter().flat_map(|it| it.offers);
            for (label, replay) in offers {
                let log = simulate(&parse(&replay.script.to_string()).unwrap()).unwrap();
                assert!(!replay.before.is_damaged || log.violations().is_empty(), "{label}");
                offered.push(format!("{} {}: {label}", lesson.entry.slug, variant.id));
            }
        }
    }
    for expected in [
        "the-lease forgotten: Persistent token counter",
        "the-fence per-key: One fence per lease",
        "half-a-step published: Atomic write",
        "two-accounts-one-decision no-tombstone: Tombstone",
        "nobody-set-the-alarm published: Alarm with PREPARING",
        "lost-replies keys: Replay without idempotency keys",
    ] {
        assert!(offered.iter().any(|one| one == expected), "{expected}\n{offered:#?}");
    }
}

#[test]
fn a_script_that_waits_forever_is_given_up() {
    let text = "clients A\naccount a b\ntransaction t\nA open a balance=9\nA open b balance=9\n\
                step s \"S\"\ndrop t commit\nA run t a-1 b+1\ndrop t status\nwait 1000h";
    assert!(simulate(&parse(text).unwrap()).is_none());
}

#[test]
fn only_a_generated_script_gets_sliders() {
    let edited = Ready::default().script().unwrap().to_string().replace("balance-5", "balance-6");
    let out_of_range =
        Ready::default().script().unwrap().to_string().replace("ttl=30s", "ttl=0.5s");
    for text in all_scenarios().map(str::to_owned).chain([edited, out_of_range]) {
        assert_eq!(Ready::recognize(&parse(&text).unwrap()), None, "{text}");
    }
}

#[test]
fn every_rule_has_a_plain_name() {
    for kind in protocol::ids::ObjectKind::ALL {
        let unknown = rule_info(kind, "", None).name;
        for (rule, value) in rules_of(kind, Preset::Repaired) {
            let name = rule_info(kind, rule, Some(&value)).name;
            assert!(name != unknown && !name.contains('_'), "{rule}: {name}");
        }
    }
}
