//! What the search finds about a transfer, done to a whole lab.

use crate::draw::Draw;
use crate::playing::{must_play, play};
use crate::schedules::{search, walk};
use protocol::rules::{RuleValue, Rules};
use protocol::transaction::TwoPhaseRules;
use search::{Action, Also, Bounds, Claim, Transfer};
use search::{replay::Unplayable, transfer::schedule::replay};

/// What the page begins with.
const USUAL: Bounds = Bounds {
    runs: 2,
    crashes: 1,
    rings: 1,
    failures: 1,
    losses: 0,
    duplicates: 0,
    inquiries: 0,
    disks: 0,
};

fn without(rule: &str) -> TwoPhaseRules {
    let mut rules = TwoPhaseRules::repaired();
    rules.set(rule, &RuleValue::Switch(false)).unwrap();
    rules
}

fn plan(rules: TwoPhaseRules) -> Transfer {
    Transfer { rules, n_accounts: 2, says_no: false, also: Also::Nothing, bounds: USUAL }
}

#[track_caller]
fn check_broken(plan: Transfer, claims: &[Claim], n_steps: usize, n_states: usize) {
    let (found, n_seen) = search(plan);
    let (broken, schedule) = found.expect("something breaks");
    let script = replay(&plan, &broken, &schedule).expect("it can be replayed").script;
    assert_eq!((&broken[..], schedule.len(), n_seen), (claims, n_steps, n_states), "{script}");
    must_play(&script);
}

#[test]
fn each_rule_that_carries_safety_is_broken_and_replayed() {
    use Claim::{Agreement, NobodyStuck, NothingLeft, Stability, Validity};
    check_broken(plan(without("write_once_decision")), &[Stability], 6, 1_903);
    check_broken(plan(without("alarm_with_preparing")), &[NobodyStuck], 5, 119);
    let both = [Agreement, Validity];
    check_broken(plan(without("alarm_records_abort_first")), &both, 7, 2_276);
    check_broken(plan(without("abort_tombstone")), &[NothingLeft], 7, 6_178);
    check_broken(plan(TwoPhaseRules::published()), &[NobodyStuck], 5, 281);
    let bounds = Bounds { runs: 1, disks: 1, inquiries: 1, ..Bounds::default() };
    let lost = Transfer { bounds, ..plan(without("notice_lost_log")) };
    check_broken(lost, &[Agreement], 9, 353);
}

/// The rules of which one transfer with honest callers shows nothing.
#[test]
fn the_rules_about_legs_and_money_are_broken_and_replayed() {
    let also = |also, rules| Transfer { also, ..plan(rules) };
    let bounds = Bounds { runs: 1, ..Bounds::default() };
    let plain = |one: Transfer| Transfer { bounds, ..one };
    check_broken(
        plain(also(Also::SecondTransfer, without("reserve_holds"))),
        &[Claim::NoOverdraft],
        12,
        288,
    );
    check_broken(
        plain(also(Also::OtherLegs, without("compare_legs"))),
        &[Claim::ToldOfItsOwnLegs],
        6,
        36,
    );
    let mut rules = without("reject_duplicate_legs");
    rules.set("compare_legs", &RuleValue::Switch(false)).unwrap();
    check_broken(plain(also(Also::TwiceNamed, rules)), &[Claim::MoneyConserved], 10, 55);
    for clean in [Also::SecondTransfer, Also::OtherLegs, Also::TwiceNamed] {
        assert_eq!(search(plain(also(clean, TwoPhaseRules::repaired()))).0, None, "{clean:?}");
    }
    // With the other rule on, the second of the two legs is refused: nothing is lost.
    let alone = plain(also(Also::TwiceNamed, without("reject_duplicate_legs")));
    assert_eq!(search(alone).0, None);
}

#[test]
fn with_every_rule_on_nothing_is_found_and_every_state_is_seen() {
    assert_eq!(search(plan(TwoPhaseRules::repaired())), (None, 298_310));
}

/// Schedules of every kind of step, drawn at random: real or not, each object ends as the
/// search says.
#[test]
fn any_schedule_can_be_replayed() {
    let (mut n_played, mut n_unplayable, mut problems) = (0, 0, Vec::new());
    let mut kinds = [0; 12];
    for seed in 0..400 {
        let mut draw = Draw::new(seed);
        let mut rules = TwoPhaseRules::repaired();
        for (rule, _) in TwoPhaseRules::repaired().entries() {
            if draw.chance(20) {
                rules.set(rule, &RuleValue::Switch(false)).unwrap();
            }
        }
        let bounds = Bounds {
            runs: 2,
            crashes: 2,
            rings: 2,
            failures: 2,
            losses: 1,
            duplicates: 2,
            inquiries: 1,
            disks: 1,
        };
        let n_accounts = 2 + draw.below(2) as u8;
        let also = [Also::Nothing, Also::OtherLegs, Also::SecondTransfer, Also::TwiceNamed];
        let also = also[draw.below(4) as usize];
        let plan = Transfer { rules, n_accounts, says_no: draw.chance(20), also, bounds };
        let schedule = walk(&plan, 16, &mut draw);
        schedule.iter().for_each(|action| kinds[kind(action)] += 1);
        match replay(&plan, &[], &schedule) {
            Ok(found) => {
                n_played += 1;
                if let Err(problem) = play(&found.script) {
                    problems.push(format!("seed {seed}: {problem}\n{}", found.script));
                }
            }
            Err(Unplayable::BetweenTwoWrites) => n_unplayable += 1,
            Err(why) => panic!("seed {seed}: {why}"),
        }
    }
    let n_problems = problems.len();
    assert!(problems.is_empty(), "{n_problems} of {n_played}:\n{}", problems[0]);
    assert!(n_played > 300, "{n_played} played, {n_unplayable} not");
    assert!(kinds.iter().all(|n| *n > 0), "every kind of step: {kinds:?}");
}

fn kind(action: &Action) -> usize {
    match action {
        Action::Run(_) => 0,
        Action::Arrive(_) => 1,
        Action::Fail(_, false) => 2,
        Action::Fail(_, true) => 3,
        Action::Lose(_) => 4,
        Action::Duplicate(_) => 5,
        Action::Ring(_) => 6,
        Action::Inquire(_) => 7,
        Action::Land(_) => 8,
        Action::Crash(_) => 9,
        Action::LoseLog(_) => 10,
        Action::LoseAccount(_) => 11,
    }
}
