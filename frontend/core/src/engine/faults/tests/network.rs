//! Compares verdicts with the truth, while requests are delayed, duplicated and retried.
//!
//! Each update's amount is another power of four. The digits of a balance therefore say how often it
//! contains each update, without any reasoning about who read what.

use std::collections::BTreeSet;

use protocol::invariant::Invariant;
use protocol::trace::{TraceEvent, TraceKind, Verb};
use script::parse;
use test_support::sweep;

use super::claims::Claims;
use super::run::Run;
use crate::analysis::explain::caption;
use crate::playback::{Playback, Tone};
use crate::testing::test_logs::random;

const N_UPDATES: u32 = 6;
const OPENING_BALANCE: i64 = 10_000;

struct Workload {
    script: String,
    /// 1 for deposits, and -1 for debits.
    sign: i64,
    /// The update of each write, in the order in which they are sent.
    writes: Vec<u32>,
    /// The client of each update.
    owners: Vec<&'static str>,
    /// Whether an update can be computed again from a new read, under its idempotency key.
    redoes: bool,
}

impl Workload {
    fn new(seed: u64) -> Self {
        let next = random(seed);
        let pick = |choices: &[&'static str]| choices[next() as usize % choices.len()];
        let rules =
            pick(&["remember_write_ids=off", "remember_write_ids=off atomic_write=off", ""]);
        let (sign, redoes) =
            (if pick(&["+", "-"]) == "+" { 1 } else { -1 }, seed.is_multiple_of(3));
        let mut script = format!(
            "clients A B\nresource ledger\nrules ledger repaired guard=none {rules}\n\
             A write ledger balance={OPENING_BALANCE}\nstep run \"Run\"\n"
        );
        let (mut writes, mut owners) = (Vec::new(), Vec::new());
        for update in 0..N_UPDATES {
            let client = pick(&["A", "B"]);
            let mut lines =
                vec!["READ", pick(&["", "wait 400ms", "wait 400ms\ndrop reply to @\nREAD"])];
            lines.push(pick(&[
                "WRITE",
                "duplicate request from @\nWRITE",
                "duplicate ledger write from=@ times=1\nWRITE",
                "drop reply to @\nWRITE\nwait 300ms\nWRITE",
                "delay request from @ 500ms\nstart WRITE",
                "delay request from @ 900ms\nstart WRITE\nWRITE",
                "delay ledger write 700ms from=@ times=1\nstart WRITE\nwait 50ms",
                "delay reply to @ 200ms\nstart READ\nwait 50ms\nWRITE\nwait 300ms",
            ]));
            lines.extend(redoes.then(|| pick(&["", "READ\nWRITE"])));
            let (lines, amount) = (lines.join("\n") + "\n", sign * 4_i64.pow(update));
            let key = if redoes || pick(&["", "key"]) == "key" {
                format!(" id=k{update}")
            } else {
                String::new()
            };
            writes.extend(lines.matches("WRITE").map(|_| update));
            owners.push(client);
            let write = format!("@ write ledger balance=@.balance{amount:+}{key}");
            script += &lines
                .replace("READ", "@ read ledger balance")
                .replace("WRITE", &write)
                .replace('@', client);
        }
        Self { script: script + "wait 3s", sign, writes, owners, redoes }
    }

    /// How often `balance` contains `update`.
    fn count(&self, balance: i64, update: u32) -> i64 {
        (balance - OPENING_BALANCE) * self.sign / 4_i64.pow(update) % 4
    }

    /// Checks what the page says about the write at `index`, and returns which case it is.
    fn check(&self, log: &Playback, index: usize, [old, new, expected]: [i64; 3]) -> &'static str {
        let caption = caption::of_events(log, log.names(), index..index + 1).unwrap_or_default();
        let place = format!("${old} to ${new}: {caption}\n{}", self.script);
        let counts =
            || (0..N_UPDATES).map(|update| (self.count(old, update), self.count(new, update)));
        let is_lost = counts().any(|(old, new)| old > 0 && new == 0);
        let verdict = log.verdict_on(index..index + 1);
        let is_reported = verdict.findings().any(|it| it.invariant == Invariant::NoLostUpdate);
        // Erasing one of two versions of an update violates the invariant too.
        assert!(is_reported == is_lost || is_reported && self.redoes, "{place}");
        let surplus: i64 = log.imbalances(index + 1).iter().map(|(_, surplus)| surplus).sum();
        assert_eq!(surplus, new - expected, "{place}");
        let is_doubled = counts().any(|(old, new)| new > old.max(1));
        let is_red = log.damage_at(index).iter().any(|(_, shown)| shown.tone == Tone::Harm);
        assert!(is_red == is_lost || is_red && is_doubled, "{place}");
        assert_eq!(is_red, caption.contains("should be"), "{place}");
        let mut claims = Claims::of(&caption);
        claims.check_sum(surplus);
        for pattern in ["writes $", "write of $"] {
            claims.check(pattern, |it| it.number(0) == new);
        }
        claims.check("the response to _ write to the ledger was lost", |it| {
            let is_own = |event: &TraceEvent| event.node.name().eq_ignore_ascii_case(it.name(0));
            log.slice(0..index).any(|it| is_own(it) && it.kind.tag() == "reply_dropped")
        });
        claims.check("loses no money", |_| !is_lost);
        claims.check("should be $", |it| it.number(0) == expected);
        claims.check("$ is correct", |it| (it.number(0), new) == (expected, expected));
        for pattern in ["so _ $ is lost", "so _ $ debit is lost"] {
            claims.check(pattern, |it| {
                let update = it.number(1).ilog(4);
                self.count(new, update) == 0
                    && self.owners[update as usize].eq_ignore_ascii_case(it.name(0))
            });
        }
        claims
            .check("ignores idempotency keys", |_| self.script.contains("remember_write_ids=off"));
        assert_eq!(claims.problems(), [""; 0], "{place}");
        match (is_lost, is_red) {
            (true, _) => "lost",
            (_, true) => "doubled",
            _ if old == new => "copied",
            _ => "clean",
        }
    }
}

#[test]
fn sweep_every_write_is_judged_correctly_under_delays_and_duplicates() {
    let mut cases = BTreeSet::new();
    for seed in sweep::cases(0..520) {
        let workload = Workload::new(seed);
        let log = Run::at(&parse(&workload.script).unwrap(), "", 1, seed).log;
        let (mut requests, mut amounts, mut old) = (Vec::new(), BTreeSet::new(), OPENING_BALANCE);
        for (index, event) in log.events().enumerate().skip(log.step("run").unwrap().start) {
            match &event.kind {
                TraceKind::RequestSent { operation, .. } if operation == Verb::Write => {
                    requests.push(&event.request);
                }
                TraceKind::WriteApplied { value, .. } => {
                    let nth = requests.iter().position(|id| **id == event.request).unwrap();
                    amounts.insert(workload.sign * 4_i64.pow(workload.writes[nth]));
                    let expected = OPENING_BALANCE + amounts.iter().sum::<i64>();
                    cases.insert(workload.check(&log, index, [old, *value, expected]));
                    old = *value;
                }
                _ => {}
            }
        }
    }
    assert_eq!(cases, BTreeSet::from(["clean", "copied", "doubled", "lost"]));
}

#[test]
fn a_delayed_write_erases_a_deposit_that_its_client_has_read_since() {
    let fenced = "lease orders\nA acquire orders ttl=1h\nA claim ledger";
    for (setup, depositor) in [("rules ledger guard=none", "B"), (fenced, "A")] {
        let script = format!(
            "clients A B\nresource ledger\n{setup}\nstep run \"Run\"\nA write ledger balance=100\n\
             A read ledger balance\ndelay request from A 2s\nstart A write ledger balance=95\n\
             A write ledger balance=95\n{depositor} read ledger balance\n\
             {depositor} write ledger balance=115\nA read ledger balance\nwait 3s"
        );
        let log = Run::at(&parse(&script).unwrap(), "", 1, 1).log;
        let expected = format!(
            "A's write to the ledger was delayed by 2 s. Client A's write of $95 lands late, so \
             {depositor}'s $20 is lost. The balance should be $115."
        );
        assert_eq!(caption::of_events(&log, log.names(), 0..log.len()), Some(expected));
    }
}
