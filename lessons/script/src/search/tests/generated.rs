//! Compares the search with the runner, on generated jobs.

use std::fmt::Write as _;

use protocol::hash::fnv1a_32;
use test_support::sweep;

use super::*;
use crate::JobFault;

const HEADER: &str = "clients A B\nserver redis\nlease leader\nresource db cache\nshard sums\nprovider api\n\
    A write db n=0 token=none\nA apply sums n=0\n";
const LOCKS: [(&str, &str); 5] = [
    ("", ""),
    ("lock redis ttl=30s\n", "finally unlock redis\n"),
    ("lock redis ttl=30s or stop\n", "unlock redis\n"),
    ("acquire leader ttl=30s\n", "finally release leader or retry\n"),
    ("acquire leader ttl=30s watchdog\n", "finally release leader\n"),
];
const LINES: [&str; 20] = [
    "stop if n>0",
    "stop if n>0",
    "write db n=n+1",
    "write db n=n+1 if=read",
    "write db n=n+1 if=read or stop",
    "write db n=1 id=me or resend",
    "apply sums n+=1 id=me",
    "apply sums n+=1 or continue",
    "charge api amount=1 id=k",
    "charge api amount=1 id=random or resend",
    "charge api amount=1 if n=0 or stop",
    "create api amount=1\nconfirm api draft=draft",
    "sleep 20s",
    "read db n",
    "copy = read cache m\nwrite cache m=n if=read or continue",
    "copy = read cache m",
    "retry if n>0",
    "sleep 5s if n=1\nretry if n=1",
    "count api\nstop if count>0",
    "read db until\nretry if until>now\nwrite db until=now+40 if=read",
];
const FAULTS: [&str; 4] = [
    "pause lost-message crash key-expiry",
    "lost-message crash",
    "pause duplicate",
    "crash outage lost-lock",
];
const RULES: [&str; 6] = [
    "api.charges <= 1",
    "api.charges <= 2",
    "db.n <= 1",
    "sums.n <= 2",
    "db.n >= sums.n at end",
    "api.charges >= 1 if db.n > 0 at end",
];

/// A generated job can be too large, and then its search need not take long.
pub(super) const BYTES_MAX: usize = 10_000_000;

/// Picks a number below its argument.
pub(super) fn picker(seed: u64) -> impl FnMut(usize) -> usize {
    let mut n_picks = 0_u64;
    move |n| {
        n_picks += 1;
        (fnv1a_32(format!("{n_picks} {seed} {n_picks}").into_bytes()) >> 8) as usize % n
    }
}

fn generate(pick: &mut impl FnMut(usize) -> usize) -> String {
    let (lock, unlock) = LOCKS[pick(LOCKS.len())];
    let body = Vec::from_iter((0..2 + pick(3)).map(|_| LINES[pick(LINES.len())])).join("\n");
    let (rule, policy) = (RULES[pick(RULES.len())], ["", "", "on failure stop\n"][pick(3)]);
    let faults = FAULTS[pick(FAULTS.len())];
    format!(
        "{HEADER}rule R {rule}\nfaults {faults}\njob work\n{policy}{lock}read db n\n{body}\n{unlock}"
    )
}

pub(super) fn searchable(pick: &mut impl FnMut(usize) -> usize) -> String {
    loop {
        let text = generate(pick);
        let script = parse(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        // The rule may be about a provider that the job doesn't call.
        if Search::new(&script, "").is_ok() {
            return text;
        }
    }
}

/// A run with at most three of the script's faults, after which both clients get the time to finish.
fn random_steps(text: &str, pick: &mut impl FnMut(usize) -> usize) -> String {
    use JobFault::*;
    let script = parse(text).unwrap();
    let (mut steps, mut n_faults, mut held) = ("step s S\n".to_owned(), 0, Vec::new());
    let pause = |duration: &str| format!("pause A\npause B\nwait {duration}\nresume A\nresume B\n");
    for _ in 0..pick(16) {
        let (client, object) = (["A", "B"][pick(2)], ["db", "api", "sums"][pick(3)]);
        let (kinds, commands): (&[JobFault], _) = match pick(20) {
            0 => (&[LostMessage], format!("drop reply to {client}\n")),
            1 => (&[LostMessage], format!("drop request from {client}\n")),
            2 | 3 => (&[LostMessage], format!("hold request from {client}\n")),
            4 | 5 => (&[Duplicate], format!("hold duplicate from {client}\n")),
            6 => (&[Crash], format!("crash {client}\n")),
            7 => (&[Crash], format!("crash {client} after next\n")),
            8 => (&[Pause], pause("30s")),
            9 => (&[Pause, KeyExpiry], pause("1d")),
            10 => (
                &[LostLock],
                "crash leader and lose storage and stay down\nrestart leader\n".into(),
            ),
            11 => (
                &[Outage],
                format!("crash {object} and stay down\nA next\nB next\nrestart {object}\n"),
            ),
            _ => (&[], String::new()),
        };
        if n_faults + kinds.len() <= usize::from(FAULTS_MAX)
            && kinds.iter().all(|it| script.faults.contains(it))
        {
            n_faults += kinds.len();
            held.extend(commands.starts_with("hold").then_some(client));
            _ = writeln!(steps, "{commands}{client} next");
        }
    }
    for _ in 0..4 {
        steps += "A continue\n";
        // A client whose job had ended has sent nothing to hold.
        let delivered = held.pop().map(|client| format!("{steps}deliver request from {client}\n"));
        steps = delivered.filter(|steps| run(text, steps).is_ok()).unwrap_or(steps);
        steps += "B continue\nwait 30s\n";
    }
    steps
}

#[test]
fn sweep_each_failing_run_replays_and_no_random_run_breaks_a_job_that_holds() {
    let (mut n_broken, mut n_holding) = (0, 0);
    for seed in sweep::cases(0..600) {
        let mut pick = picker(seed);
        let text = searchable(&mut pick);
        match verdict_within(&text, BYTES_MAX).status {
            Status::Broken => n_broken += 1,
            Status::Incomplete => {}
            _ => {
                n_holding += 1;
                for _ in 0..10 {
                    let steps = random_steps(&text, &mut pick);
                    assert_eq!(
                        broken_rules(&text, &steps),
                        [""; 0],
                        "seed {seed}:\n{text}\n{steps}"
                    );
                }
            }
        }
    }
    assert!(n_broken >= 5 && n_holding >= 5, "{n_broken} broken, {n_holding} holding");
}
