//! Checks the facts in a report against the stored state, and against books that are kept from the log
//! alone. `reports.txt` has the wording.

use protocol::ids::ObjectKind;
use protocol::sim::World;
use protocol::trace::{ObjectRecord, TraceEvent, TraceKind, sender_of};

use super::Page;
use crate::engine::running::moves::object;
use crate::engine::running::{Design, Guard, Record};
use crate::playback::{Code, Tone};
use crate::testing::golden;

/// A report that has these words needs an event with one of these tags, from the actor whose name comes
/// before them if that is a client.
const EVIDENCE: [(&str, &str); 12] = [
    (" paused,", "client_paused"),
    (" is paused", "client_paused"),
    (" acquired the lease", "lease_granted"),
    (" was granted the same token", "lease_granted"),
    (" retried", "reply_dropped reply_failed"),
    (" lease expired", "lease_expired"),
    (" crashed and", "crashed"),
    (" crashed after logging", "crashed"),
    (" is down", "crashed"),
    (" operator forced", "hold_resolved"),
    (" ledger rejects", "write_refused claim_refused"),
    (" ledger recognize", "write_repeated operation_repeated"),
];

/// A client, and how many of its deposits had been acknowledged before this one.
type Deposit = (usize, usize);

#[derive(Default)]
struct Books {
    /// The deposits in the stored balance.
    stored: Vec<Deposit>,
    applied: Vec<Deposit>,
    /// The deposits in each balance that each client has read.
    reads: [Vec<Vec<Deposit>>; 2],
    n_acknowledged: [usize; 2],
    is_updating: [bool; 2],
    last_writer: usize,
}

impl Books {
    fn observe(&mut self, event: &TraceEvent) {
        use TraceKind::*;
        let sender = event.request.as_ref().and_then(sender_of);
        let Some(client) =
            sender.and_then(|it| ["A", "B"].iter().position(|own| *own == it.as_str()))
        else {
            return;
        };
        match &event.kind {
            RequestSent { operation, .. } => {
                self.is_updating[client] = matches!(operation.as_str(), "write" | "apply")
            }
            ValueRead { .. } => self.reads[client].push(self.stored.clone()),
            WriteApplied { .. } | OperationApplied { .. } => {
                let deposit = (client, self.n_acknowledged[client]);
                self.stored = self.reads[client].last().unwrap_or(&self.stored).clone();
                self.stored.push(deposit);
                self.applied.extend((!self.applied.contains(&deposit)).then_some(deposit));
                self.last_writer = client;
            }
            ReplyReceived { .. }
                if self.is_updating[client] && Code::of(&event.kind).is_success() =>
            {
                self.n_acknowledged[client] += 1;
            }
            _ => {}
        }
    }

    /// The applied deposits whose count in the balance satisfies `is_wrong`.
    fn miscounted(&self, is_wrong: fn(usize) -> bool) -> Vec<Deposit> {
        let count = |deposit| self.stored.iter().filter(|other| **other == deposit).count();
        self.applied.iter().copied().filter(|it| is_wrong(count(*it))).collect()
    }
}

pub(super) fn check(page: &Page) {
    let (report, system, world) = (page.report(), page.run.system(), page.driver.world());
    let (record, text) = (&system.record, text_of(page));
    assert!(!system.has_diverged, "{record}");
    let run = &world.log()[world.log().iter().position(|it| it.kind.step().is_some()).unwrap()..];
    let amounts = match record.design {
        Design::Deposits { .. } => {
            check_deposits(&world, run, record, (report.tone, &report.headline, &text))
        }
        Design::Transfers => check_transfers(&world, record, (report.tone, &report.headline)),
    };
    for amount in numbers_after("$", &text) {
        assert!(amounts.iter().any(|it| it.abs() == amount), "${amount} in {record}: {text}");
    }
    for token in numbers_after("token ", &text) {
        let is_grant = |it: &TraceEvent| matches!(it.kind, TraceKind::LeaseGranted { token: own, .. } if own.get() == token as u64);
        assert!(run.iter().any(is_grant), "token {token} in {record}: {text}");
    }
    for (words, tags) in EVIDENCE {
        for (at, _) in text.match_indices(words) {
            let client = text[..at].rsplit(' ').next().filter(|it| ["A", "B"].contains(it));
            let is_evidence = |it: &TraceEvent| {
                let actor = it
                    .request
                    .as_ref()
                    .and_then(sender_of)
                    .map_or(it.node.name().to_owned(), String::from);
                tags.split(' ').any(|tag| it.kind.tag() == tag)
                    && client.is_none_or(|it| it == actor)
            };
            assert!(run.iter().any(is_evidence), "“{words}” in {record}: {text}");
        }
    }
}

fn text_of(page: &Page) -> String {
    let report = page.report();
    [report.headline.clone(), report.text(), report.details()].join(" ").trim().to_owned()
}

fn numbers_after(prefix: &str, text: &str) -> Vec<i64> {
    let digits = |rest: &str| rest.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok();
    text.split(prefix).skip(1).filter_map(digits).collect()
}

/// Returns the amounts that the report may name.
fn check_deposits(
    world: &World,
    run: &[TraceEvent],
    record: &Record,
    (tone, headline, text): (Tone, &str, &str),
) -> Vec<i64> {
    let Design::Deposits { guard, has_keys } = record.design else { unreachable!() };
    let (mut books, amounts) = (Books::default(), record.settings.amounts);
    run.iter().for_each(|event| books.observe(event));
    let worth = |deposits: &[Deposit]| {
        record.balance + deposits.iter().map(|it| amounts[it.0]).sum::<i64>()
    };
    let ledger = |kind| world.record(&object(kind, "ledger"));
    let balance = match ledger(ObjectKind::Resource).or(ledger(ObjectKind::Shard)) {
        Some(ObjectRecord::Resource(ledger)) => ledger.values["balance"].value,
        Some(ObjectRecord::Shard(ledger)) => ledger.state["balance"],
        other => panic!("{other:?}"),
    };
    assert_eq!(balance, worth(&books.stored), "{record}");
    let (lost, twice, expected) =
        (books.miscounted(|n| n == 0), books.miscounted(|n| n > 1), worth(&books.applied));
    assert_eq!(lost.is_empty() && twice.is_empty(), tone != Tone::Harm, "{record}");
    if tone == Tone::Harm {
        let victims = lost.first().into_iter().chain(twice.first());
        let totals = [balance, expected].into_iter().filter(|_| balance != expected);
        let named = victims.clone().map(|it| amounts[it.0]).chain(totals).map(i64::abs);
        assert_eq!(numbers_after("$", headline), Vec::from_iter(named), "{record}: {headline}");
        assert!(
            victims.into_iter().all(|it| headline.contains(["A's", "B's"][it.0])),
            "{record}: {headline}"
        );
        assert_eq!(
            [headline.contains(" lost"), headline.contains(" twice")],
            [&lost, &twice].map(|it| !it.is_empty())
        );
        let read = books.reads[books.last_writer].last().map(|it| worth(it).abs());
        assert!(
            numbers_after("outdated read of $", text).into_iter().all(|it| Some(it) == read),
            "{record}: {text}"
        );
    }
    let has = |tag: &str| run.iter().any(|it| it.kind.tag() == tag);
    let has_lost_storage =
        run.iter().any(|it| matches!(it.kind, TraceKind::Crashed { storage: Some(_), .. }));
    let is_guarded = match guard {
        Guard::Fencing => !has_lost_storage,
        _ => {
            matches!(guard, Guard::CompareAndSwap | Guard::OneObject)
                || has_keys && has("reply_dropped")
        }
    };
    assert!(tone != Tone::Protection || is_guarded, "a lucky run is called safe: {record}");
    let reads = books.reads.iter().flatten().map(|it| worth(it));
    reads.chain(amounts).chain([record.balance, balance, expected]).collect()
}

/// Returns the amounts that the report may name.
fn check_transfers(world: &World, record: &Record, (tone, headline): (Tone, &str)) -> Vec<i64> {
    let [alice, bob] = ["alice", "bob"].map(|name| {
        let record = world.record(&object(ObjectKind::Account, name));
        let Some(ObjectRecord::Account(account)) = record else { panic!("{record:?}") };
        (account.balance.unwrap(), account.in_doubt().count() > 0)
    });
    let is_main = |event: &&TraceEvent| event.node.name().starts_with("tx-");
    let coordinator = world.log().iter().rfind(is_main).map(|event| &event.node);
    let events = || world.log().iter().skip_while(|event| Some(&event.node) != coordinator);
    let is_commit = events().filter(is_main).any(|it| {
        matches!(it.kind, TraceKind::DecisionRecorded { decision, .. } if decision.as_str() == "commit")
    });
    let n_committed = events().filter(|it| it.kind.tag() == "hold_committed").count();
    let (total, is_in_doubt) = (alice.0 + bob.0, alice.1 || bob.1);
    assert_eq!(is_commit && !is_in_doubt && n_committed < 2, tone == Tone::Harm, "{record}");
    assert!(tone != Tone::Protection || total == 200 && !is_in_doubt, "{record}");
    assert!(!headline.contains("in doubt") || is_in_doubt, "{record}");
    if tone == Tone::Harm && total != 200 {
        assert_eq!(numbers_after("$", headline), [(total - 200).abs(), total, 200], "{record}");
        assert_eq!(headline.contains("created"), total > 200, "{record}");
    }
    let refusals = events().filter_map(|event| match event.kind {
        TraceKind::PrepareRefused { available, delta, .. } => Some([available, delta]),
        _ => None,
    });
    refusals.flatten().chain([30, 200, total]).collect()
}

/// Each run in the file is followed by its report. Between them, the runs have every sentence that the
/// seeded walks reach. `UPDATE_GOLDEN=1` rewrites the reports.
#[test]
fn each_recorded_run_has_its_report() {
    let report = |record: &str| {
        let page = Page::after(record);
        check(&page);
        format!("{record}\n  {}\n", text_of(&page))
    };
    let records = include_str!("reports.txt").lines().filter(|line| !line.starts_with(' '));
    golden::assert_current(
        "src/engine/running/tests/reports.txt",
        &String::from_iter(records.map(report)),
    );
}
