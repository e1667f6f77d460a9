//! Without each rule, some script shows damage that the rule prevents. Otherwise a page could tick every
//! invariant beside a run that the rule exists to stop.

use lessons::scenarios::all_scenarios;
use script::parse;

use super::super::*;
use crate::testing::test_logs::COURSE;

/// Runs for the rules that no lesson or example depends on.
const SCRIPTS: &str = include_str!("every_rule.txt");

/// The rules without such a run, and why there is none.
const WITHOUT_DAMAGE: &[(&str, &str)] = &[
    ("lease remember_requests", "Progress: a lost grant blocks the lease until it expires."),
    ("lease check_not_after", "Progress: so does a grant to a client that has given up."),
    ("lease fifo_queue", "Fairness."),
    ("lease check_waiter_deadline", "Progress: so does a grant to a waiter that has left."),
    ("lease monotonic_clock", "Progress: a clock that jumps back extends a lease."),
    ("lease keep_lock_delay", "It only makes a stale write less likely. The fence stops it."),
    ("resource store", "It says where the values are, and is no safeguard."),
    ("transaction typed_acks", "It reports damage that an operator has already done."),
    ("transaction ask_coordinator", "Progress: the coordinator resends its decision anyway."),
    ("apiserver check_version", "No script can split `elect` between its read and its update."),
];

fn scripts() -> Vec<Script> {
    let lessons = COURSE.lessons.iter().map(|lesson| lesson.parse_script().unwrap());
    let own = SCRIPTS.split("\n---\n").map(|text| parse(text).expect(text));
    let variants = |script: Script| {
        let ids = script.variants.iter().map(|variant| variant.id.as_str());
        let ids = ids.chain(script.variants.is_empty().then_some(""));
        ids.map(|id| without_assertions(&script, id)).collect::<Vec<_>>()
    };
    own.chain(all_scenarios()).chain(lessons).flat_map(variants).collect()
}

/// Whether the page calls the run harmful without the rule, for a reason that the rule removes.
fn shows_damage(script: &Script, kind: ObjectKind, rule: &'static str, on: &RuleValue) -> bool {
    let baseline = Baseline { script: script.clone(), log: Playback::default() };
    let run = |value: &RuleValue| {
        let change = Change { kind, rule, value: value.clone() };
        Some(baseline.replay(baseline.script.clone(), &[change], Start::Setup)?.1)
    };
    let off = match on {
        RuleValue::Switch(_) => RuleValue::Switch(false),
        RuleValue::Choice(_) => RuleValue::Choice("none".to_owned()),
    };
    let uses_kind =
        script.declarations.objects.iter().any(|it| it.object_kind().map(family) == Some(kind));
    let harmful =
        uses_kind.then(|| run(&off)).flatten().filter(|log| outcome(log).tone == Tone::Harm);
    let violated =
        |log: &Playback| BTreeSet::from_iter(log.violations().iter().map(|it| it.invariant));
    harmful.is_some_and(|off| run(on).is_some_and(|on| !violated(&off).is_subset(&violated(&on))))
}

#[test]
fn every_rule_prevents_damage_that_the_page_shows_or_has_another_purpose() {
    let (scripts, mut found) = (scripts(), Vec::new());
    for kind in ObjectKind::ALL.into_iter().filter(|kind| family(*kind) == *kind) {
        for (rule, on) in rules(kind, Preset::Repaired) {
            if !scripts.iter().any(|script| shows_damage(script, kind, rule, &on)) {
                found.push(format!("{} {rule}", kind.as_str()));
            }
        }
    }
    assert_eq!(found, Vec::from_iter(WITHOUT_DAMAGE.iter().map(|(rule, _)| *rule)));
}
