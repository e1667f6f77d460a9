//! What the search finds about a lease, done to a whole lab.

use crate::draw::Draw;
use crate::playing::{must_play, play};
use crate::schedules::{search, walk};
use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules};
use search::Claims as _;
use search::lease::model::{Contest, Story, Times};
use search::lease::schedule::replay;
use search::replay::Unplayable;
use search::report::{Found, Report, advance, explorer};

const STORIES: [Story; 8] = [
    Story::Write,
    Story::Renew,
    Story::Queue,
    Story::Return,
    Story::LockDelay,
    Story::TwoKeys,
    Story::OwnKeys,
    Story::ReadFirst,
];

pub fn contest(story: Story) -> Contest {
    Contest {
        lease: LeaseRules::repaired(),
        fence: FenceRules::repaired(),
        story,
        claims: true,
        times: Times { ticks: 2, steps_back: 0, resends: 1, crashes: 0, losses: 0 },
    }
}

fn without<R: Rules>(rule: &str) -> R {
    let mut rules = R::repaired();
    rules.set(rule, &RuleValue::Switch(false)).unwrap();
    rules
}

/// Searches, replays, and compares what is broken.
#[track_caller]
fn check_broken(contest: Contest, expected: &str) {
    let (claims, schedule) = search(contest).0.expect("something breaks");
    let words: Vec<_> = claims.iter().map(|claim| claim.words()).collect();
    assert_eq!(words.join(", "), expected);
    let script = replay(&contest, &claims, &schedule).expect("it can be replayed").script;
    must_play(&script);
}

#[test]
fn each_rule_is_broken_and_replayed() {
    let lease = |rule, story| Contest { lease: without(rule), ..contest(story) };
    let fence = |rule, story| Contest { fence: without(rule), ..contest(story) };
    check_broken(lease("renew_proves_grant", Story::Renew), "no lost updates");
    check_broken(lease("remember_requests", Story::Write), "one grant per request");
    check_broken(lease("check_not_after", Story::Queue), "no late grant");
    check_broken(lease("fifo_queue", Story::Return), "first come, first served");
    check_broken(lease("keep_lock_delay", Story::LockDelay), "lock delay respected");
    check_broken(lease("keep_token", Story::Renew), "monotonic tokens");
    check_broken(fence("fence_per_lease", Story::OwnKeys), "no stale reads");
    check_broken(fence("check_sequence", Story::TwoKeys), "writes in sequence");
    check_broken(fence("fence_reads", Story::Write), "no stale reads");
    check_broken(fence("check_version", Story::ReadFirst), "no lost updates");
    let times = Times { losses: 1, ..contest(Story::Write).times };
    check_broken(
        Contest { times, ..lease("notice_lost_storage", Story::Write) },
        "monotonic tokens",
    );
    check_broken(Contest { times, ..fence("notice_lost_storage", Story::Write) }, "no stale reads");
    let mut open = contest(Story::Write);
    open.fence.guard = Guard::None;
    check_broken(open, "no stale writes");
}

/// As the page is told it: with the words and the steps of the replay.
fn found(contest: Contest, promise: Option<&str>) -> Found {
    let mut explorer = explorer(contest, promise);
    loop {
        match advance(&mut explorer, &contest, 10_000) {
            Report::Searching(_) => {}
            Report::Broken(found) => return found,
            report => panic!("{report:?}"),
        }
    }
}

#[test]
fn one_promise_can_be_asked_for() {
    let published = Contest {
        lease: LeaseRules::published(),
        fence: FenceRules { atomic_write: true, ..FenceRules::published() },
        claims: false,
        ..contest(Story::Write)
    };
    let first = found(published, None);
    assert_eq!(first.claims, ["one grant per request"]);
    assert_eq!(first.steps, ["A requests the lease", "Retry: A requests the lease"]);
    let lost = found(published, Some("no lost updates"));
    assert_eq!(lost.claims, ["no lost updates"]);
    assert_eq!(found(published, Some("no lost update")), lost, "the stable name also works");
    for one in [first, lost] {
        let replay = one.replay.expect("it can be replayed");
        let titles: Vec<_> = replay.steps.into_iter().map(|step| step.title).collect();
        assert_eq!(titles, one.steps);
        must_play(&replay.script);
    }
}

/// Schedules of every kind of step, drawn at random: each object ends as the search says.
#[test]
fn any_schedule_can_be_replayed() {
    let (mut n_played, mut problems) = (0, Vec::new());
    for seed in 0..400 {
        let mut draw = Draw::new(seed);
        let mut contest = contest(STORIES[draw.below(8) as usize]);
        for (rule, value) in contest.lease.entries() {
            if value == RuleValue::Switch(true) && draw.chance(15) {
                contest.lease.set(rule, &RuleValue::Switch(false)).unwrap();
            }
        }
        for (rule, value) in contest.fence.entries() {
            if value == RuleValue::Switch(true) && rule != "token_in_file" && draw.chance(15) {
                contest.fence.set(rule, &RuleValue::Switch(false)).unwrap();
            }
        }
        contest.times = Times { ticks: 3, steps_back: 1, resends: 2, crashes: 1, losses: 1 };
        let schedule = walk(&contest, 24, &mut draw);
        match replay(&contest, &[], &schedule) {
            Ok(found) => {
                n_played += 1;
                if let Err(problem) = play(&found.script) {
                    problems.push(format!("seed {seed}: {problem}\n{}", found.script));
                }
            }
            Err(Unplayable::BetweenTwoWrites) => {}
            Err(why) => panic!("seed {seed}: {why}"),
        }
    }
    let n_problems = problems.len();
    assert!(problems.is_empty(), "{n_problems} of {n_played}:\n{}", problems[0]);
    assert!(n_played > 250, "{n_played} played");
}
