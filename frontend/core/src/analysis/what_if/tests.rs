mod released_links;

use lessons::scenarios::all_scenarios;
use protocol::object::rules as rules_of;
use protocol::rules::Preset;
use script::parse;
use script::sim_driver::block_on;
use strum::VariantArray as _;

use super::*;
use crate::analysis::explain::stake::{featured, stake, standings};
use crate::engine::recipe::Recipe;
use crate::kinds::rule_info;
use crate::testing::test_logs::COURSE;

fn advice_for(script: &Script, variant: &str) -> Option<Advice> {
    block_on(advice(script, variant, async || {}))
}

fn labels(advice: &Advice) -> Vec<&str> {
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
    assert_eq!(outcome(&simulate(&reverse.offers[0].1.script).unwrap()), fixed.before);
}

#[test]
fn clients_that_send_no_tokens_are_offered_compare_and_swap() {
    let text = STALE_WRITE.replace("+20", "+20 token=none").replace("-5", "-5 token=none");
    let text = text.replace("=100", "=100 token=none").replace("balance\n", "balance token=none\n");
    let advice = advice_for(&parse(&text).unwrap(), "").unwrap();
    assert_eq!(labels(&advice), ["Compare-and-swap"]);
    assert_eq!(advice.recipe, Some(Recipe::CompareAndSwap.url()));
    let fixed = simulate(&parse(&advice.offers[0].1.script.to_string()).unwrap()).unwrap();
    assert!(fixed.violations().is_empty());
}

#[test]
fn damage_that_no_replay_removes_gets_no_advice() {
    let two_holders = "clients A B\nserver redis\nstep s \"S\"\nA redlock ttl=30s\n\
        crash redis and lose storage\nrestart redis\nB redlock ttl=30s";
    let advice = advice_for(&parse(two_holders).unwrap(), "").unwrap();
    assert!(advice.offers.is_empty() && advice.recipe.is_none(), "{advice:?}");
    assert!(advice.text.contains("without `crash redis"), "{advice:?}");
}

#[test]
fn every_recipe_links_a_page_that_exists() {
    for url in Recipe::VARIANTS.iter().map(|recipe| recipe.url()) {
        assert!(COURSE.articles.iter().any(|article| article.slug == url[1..]), "{url}");
    }
}

#[test]
fn every_fix_for_a_lessons_damage_replays_without_any() {
    let mut offered = Vec::new();
    for lesson in &COURSE.lessons {
        let script = lesson.parse_script().unwrap();
        for variant in &script.variants {
            let offers = advice_for(&script, &variant.id).into_iter().flat_map(|it| it.offers);
            for (label, replay) in offers {
                let log = simulate(&parse(&replay.script.to_string()).unwrap()).unwrap();
                assert!(replay.before.tone != Tone::Harm || log.violations().is_empty(), "{label}");
                offered.push(format!("{} {}: {label}", lesson.entry.slug, variant.id));
            }
        }
    }
    for expected in [
        "the-lease forgotten: Persistent token counter",
        "the-fence per-key: One fence per lease",
        "half-a-step published: Atomic write",
        "two-accounts-one-decision no-tombstone: Tombstones for early ABORTs",
        "nobody-set-the-alarm published: Alarm before the vote",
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
fn the_examples_that_end_in_damage_have_a_fix() {
    for (title, fix) in [
        ("A paused holder, without", "Fencing tokens"),
        ("A clock", "Fencing tokens"),
        ("An overdraft", "Reservations"),
    ] {
        let script = all_scenarios().find(|it| it.title.starts_with(title)).unwrap();
        assert_eq!(labels(&advice_for(&script, "").unwrap()), [fix]);
    }
}

#[test]
fn a_keyless_write_after_a_lost_response_gets_a_warning_instead_of_a_tick() {
    let write = "A write ledger balance=A.balance+20 token=none";
    let (deposit, add) =
        (&*format!("A read ledger balance token=none\n{write}"), "A apply s n+=20");
    for (fault, first, second, is_suspect) in [
        ("drop reply to A", write, deposit, true),
        ("crash ledger at after_persist on write", write, deposit, true),
        ("drop reply to A", add, add, true),
        ("drop reply to A", write, write, false),
        ("drop request from A", write, deposit, false),
        ("", write, deposit, false),
    ] {
        let text = format!(
            "clients A\nresource ledger\nshard s\nrules s check_map_epoch=off\n\
             rules ledger guard=none fence_reads=off\nA write ledger balance=100 token=none\n\
             step s \"S\"\nA read ledger balance token=none\n{fault}\n{first}\n{second}"
        );
        let script = parse(&text).unwrap();
        let (log, featured) = (simulate(&script).unwrap(), featured(&[]));
        let snapshot = log.snapshot_at(log.len());
        let (tone, line) =
            stake(&standings(&log, &snapshot, &featured), &snapshot, &featured).unwrap();
        assert_eq!(tone == Tone::Warning && line.contains("idempotency key"), is_suspect, "{text}");
        let recipe = advice_for(&script, "").and_then(|advice| advice.recipe);
        // A key stops only a retry that repeats the same request.
        assert_eq!(
            recipe,
            (is_suspect && first == second).then(|| Recipe::IdempotencyKeys.url()),
            "{text}"
        );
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
