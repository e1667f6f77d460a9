//! What the search finds about a silent coordinator, done to a whole lab.

use crate::draw::Draw;
use crate::playing::{must_play, play};
use crate::schedules::{search, walk};
use search::nonblocking::schedule::replay;
use search::nonblocking::{Protocol, Silence, Times};

const USUAL: Times =
    Times { crashes: 1, rings: 0, alone: 2, account_crashes: 0, losses: 0, disks: 0 };

fn plan(protocol: Protocol) -> Silence {
    Silence {
        protocol,
        keep_promise: true,
        notice_lost_storage: true,
        is_timely: true,
        times: USUAL,
    }
}

/// Searches, replays, and compares what is broken.
#[track_caller]
fn check_broken(plan: Silence, expected: &str) {
    let (claims, schedule) = search(plan).0.expect("something breaks");
    let words: Vec<_> = claims.iter().map(|claim| claim.words()).collect();
    assert_eq!(words.join(", "), expected);
    let script = replay(&plan, &claims, &schedule).expect("it can be replayed").script;
    must_play(&script);
}

#[test]
fn what_breaks_is_replayed() {
    let three_phase = plan(Protocol::ThreePhase);
    check_broken(Silence { is_timely: false, ..three_phase }, "agreement, money conserved");
    let times = Times { losses: 1, ..USUAL };
    check_broken(Silence { times, ..three_phase }, "agreement, money conserved");
    let times = Times { crashes: 0, alone: 1, ..USUAL };
    let paxos = Silence { keep_promise: false, is_timely: false, times, ..plan(Protocol::Paxos) };
    check_broken(paxos, "agreement");
    let times = Times { disks: 1, ..times };
    let forgetful = Silence { keep_promise: true, notice_lost_storage: false, times, ..paxos };
    check_broken(forgetful, "agreement");
}

/// Schedules of every kind of step, drawn at random: each object ends as the search says.
#[test]
fn any_schedule_can_be_replayed() {
    let mut problems = Vec::new();
    for seed in 0..400 {
        let mut draw = Draw::new(seed);
        let protocol = if draw.chance(50) { Protocol::Paxos } else { Protocol::ThreePhase };
        let times =
            Times { crashes: 2, rings: 2, alone: 2, account_crashes: 2, losses: 2, disks: 2 };
        let keep_promise = !draw.chance(30);
        let (notice_lost_storage, is_timely) = (!draw.chance(30), draw.chance(30));
        let plan = Silence { protocol, keep_promise, notice_lost_storage, is_timely, times };
        let found = replay(&plan, &[], &walk(&plan, 30, &mut draw)).expect("it can be replayed");
        if let Err(problem) = play(&found.script) {
            problems.push(format!("seed {seed}: {problem}\n{}", found.script));
        }
    }
    let n_problems = problems.len();
    assert!(problems.is_empty(), "{n_problems} of 400:\n{}", problems[0]);
}
