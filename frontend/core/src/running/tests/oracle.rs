//! Checks a report against the stored state, and against books that are kept from the log alone.

use std::collections::BTreeMap;

use protocol::ids::ObjectKind;
use protocol::sim::World;
use protocol::trace::{ObjectRecord, TraceKind, sender_of};
use protocol::transaction::Decision;

use super::Page;
use crate::playback::Tone;
use crate::running::moves::object;
use crate::running::scene::Report;
use crate::running::{Design, Record};

/// A client, and how many of its deposits had been acknowledged before this one.
type Deposit = (String, usize);

pub(super) fn check(page: &Page) {
    let (report, record) = (page.report(), &page.run.system().record);
    assert!(!page.run.system().has_diverged, "{record}");
    let claims = match record.design {
        Design::Deposits { .. } => deposits(&page.driver.world(), record, &report),
        Design::Transfers => transfers(&page.driver.world(), &report),
    };
    let text = format!("{} {}", report.headline, report.text);
    for (phrase, is_true) in claims {
        assert!(is_true || !text.contains(phrase), "“{phrase}” is false in {record}: {text}");
    }
}

fn worth(deposits: &[Deposit]) -> i64 {
    deposits.iter().map(|(client, _)| if client == "A" { 5 } else { 20 }).sum()
}

/// Each phrase that a report may contain, and whether it is true. The empty phrase is in all of them.
fn deposits(world: &World, record: &Record, report: &Report) -> Vec<(&'static str, bool)> {
    let (mut stored, mut applied) = (Vec::<Deposit>::new(), Vec::<Deposit>::new());
    let (mut reads, mut n_acknowledged) = (BTreeMap::new(), BTreeMap::<String, usize>::new());
    let mut last = "";
    for event in world.log().iter().skip_while(|event| event.kind.step().is_none()) {
        let Some(client) = event.request.as_ref().and_then(sender_of) else { continue };
        let count = n_acknowledged.entry(client.to_string()).or_default();
        match &event.kind {
            TraceKind::ValueRead { .. } => drop(reads.insert(client, stored.clone())),
            TraceKind::WriteApplied { .. } | TraceKind::OperationApplied { .. } => {
                let deposit = (client.to_string(), *count);
                stored = reads.remove(&client).unwrap_or(stored);
                stored.push(deposit.clone());
                applied.extend((!applied.contains(&deposit)).then_some(deposit));
            }
            TraceKind::ReplyReceived { outcome, .. } => {
                *count += usize::from(outcome == "applied" || outcome == "duplicate");
            }
            _ => {}
        }
        last = if event.node.is_client() { last } else { event.kind.tag() };
    }
    let ledger = |kind| world.record(&object(kind, "ledger"));
    let balance = match ledger(ObjectKind::Resource).or(ledger(ObjectKind::Shard)) {
        Some(ObjectRecord::Resource(ledger)) => ledger.values["balance"].value,
        Some(ObjectRecord::Shard(ledger)) => ledger.state["balance"],
        other => panic!("{other:?}"),
    };
    assert_eq!(balance, record.balance + worth(&stored), "{record}");
    let expected = record.balance + worth(&applied);
    let count = |deposit: &Deposit| stored.iter().filter(|other| *other == deposit).count();
    let lost: Vec<_> = applied.iter().filter(|it| count(it) == 0).cloned().collect();
    let twice: Vec<_> = applied.iter().filter(|it| count(it) > 1).cloned().collect();
    let says = |text: String| report.headline.contains(&text) || report.text.contains(&text);
    let names = |all: &[Deposit], verb: &str| {
        all.iter().all(|(client, _)| says(format!("{client}'s ${} {verb}", worth(all))))
    };
    let is_damaged = !lost.is_empty() || !twice.is_empty();
    let has_expired = |client: &str| {
        let mut kinds = world.log().iter().map(|event| &event.kind);
        kinds.any(
            |it| matches!(it, TraceKind::LeaseExpired { holder, .. } if holder.as_str() == client),
        )
    };
    vec![
        ("", is_damaged == (report.tone == Tone::Harm)),
        ("", names(&lost, "is lost") && names(&twice, "landed twice")),
        (" is lost", !lost.is_empty()),
        ("landed twice", !twice.is_empty()),
        ("instead of", says(format!("${balance} instead of ${expected}"))),
        ("landed once", says(format!("once: ${balance}."))),
        ("balance is now", says(format!("now ${balance},"))),
        ("balance stays", says(format!("at ${balance} "))),
        ("A kept going", has_expired("A")),
        ("B kept going", has_expired("B")),
        ("A went on without", has_expired("A")),
        ("B went on without", has_expired("B")),
        ("A's lock expired", has_expired("A")),
        ("B's lock expired", has_expired("B")),
        ("stale write", last == "write_refused"),
        ("outdated write", last == "write_refused"),
        ("stale claim", last == "claim_refused"),
        ("lock is gone", last == "renewal_refused"),
        ("recognizes", last.ends_with("_repeated")),
    ]
}

fn transfers(world: &World, report: &Report) -> Vec<(&'static str, bool)> {
    let [alice, bob] = ["alice", "bob"].map(|name| {
        let record = world.record(&object(ObjectKind::Account, name));
        let Some(ObjectRecord::Account(account)) = record else { panic!("{record:?}") };
        (account.balance.unwrap(), account.in_doubt().count() > 0)
    });
    let is_main = |event: &&protocol::trace::TraceEvent| event.node.name().starts_with("tx-");
    let coordinator = world.log().iter().rfind(is_main).map(|event| &event.node);
    let events = || world.log().iter().skip_while(|event| Some(&event.node) != coordinator);
    let has = |node: &str, tag: &str| {
        events().any(|event| event.node.name().starts_with(node) && event.kind.tag() == tag)
    };
    let decision = events().filter(is_main).find_map(|event| match event.kind {
        TraceKind::DecisionRecorded { decision, .. } => Some(decision),
        _ => None,
    });
    let committed = events().filter_map(|event| match event.kind {
        TraceKind::HoldCommitted { delta, .. } => Some((event.node.name(), delta)),
        _ => None,
    });
    let committed: BTreeMap<_, _> = committed.collect();
    let paid = |delta: i64| committed == BTreeMap::from([("alice", delta), ("bob", -delta)]);
    let (total, is_in_doubt) = (alice.0 + bob.0, alice.1 || bob.1);
    let (is_commit, is_abort) =
        (decision == Some(Decision::Commit), decision == Some(Decision::Abort));
    let is_split = is_commit && !is_in_doubt && committed.len() < 2;
    let refusal = events().filter_map(|event| match event.kind {
        TraceKind::PrepareRefused { available, delta, .. } => Some((available, -delta)),
        _ => None,
    });
    let states_refusal = refusal.last().is_some_and(|(available, amount)| {
        report.headline.contains(&format!("${amount}."))
            && report.text.contains(&format!("only ${available} "))
    });
    vec![
        ("", is_split == (report.tone == Tone::Harm)),
        ("", report.tone != Tone::Protection || total == 200 && !is_in_doubt),
        ("$30 was created: the total is $230", total == 230),
        ("$30 was lost: the total is $170", total == 170),
        ("never happened", committed.is_empty()),
        ("is stuck in doubt", is_in_doubt && has("tx", "crashed")),
        ("No money is stuck", !is_in_doubt),
        ("Alice voted yes", alice.1),
        ("Bob voted yes", bob.1),
        ("Alice and Bob voted yes", alice.1 && bob.1),
        ("Alice paid Bob", paid(-30)),
        ("Bob paid Alice", paid(30)),
        ("no money moved", is_abort && committed.is_empty()),
        ("is COMMIT", is_commit),
        ("says COMMIT", is_commit),
        ("is ABORT", is_abort),
        ("says ABORT", is_abort),
        ("aborted too", is_abort && has("", "hold_resolved")),
        ("restarted without", has("tx", "restarted")),
        ("at the timeout", has("tx", "alarm_fired")),
        ("A PREPARE failed", has("tx", "message_failed")),
        ("Alice had stored", has("alice", "restarted")),
        ("Bob had stored", has("bob", "restarted")),
        ("can't spend", states_refusal),
    ]
}
