//! The diagram's rows agree with the report and the sliders.

use super::Page;
use crate::diagram::sequence::{self, labels};
use crate::engine::running::{Design, Guard, Press};
use crate::playback::Tone;

/// The tone and the text of each row whose text contains `part`.
fn rows(page: &Page, part: &str) -> Vec<(Tone, String)> {
    let (log, snapshot) = page.diagram();
    let rows = sequence::rows(&log, &snapshot, snapshot.emphasis.scenario_start);
    let all = rows.iter().enumerate().map(|(position, row)| {
        let label = labels::label(&rows, position, &snapshot);
        (row.tone, labels::with_names(row, &label, &snapshot.emphasis.names))
    });
    all.filter(|(_, text)| text.contains(part)).collect()
}

fn shown(guard: Guard) -> Page {
    let mut page = Page::open(Design::Deposits { guard, has_keys: false });
    page.click("Show me");
    page
}

#[test]
fn an_operator_forces_the_abort_and_leaves_after_that_transfer() {
    let n_clients = |page: &Page| {
        let log = page.run.playback();
        Design::Transfers.snapshot(&log, log.len()).clients.len()
    };
    let mut page = Page::open(Design::Transfers);
    page.click("Crash the coordinator before the decision").click("Let Alice give up");
    assert!(rows(&page, "force ABORT")[0].1.starts_with("Operator to Alice"));
    assert_eq!(n_clients(&page), 2);
    page.click("Restart the coordinator").press(Press::Run);
    assert_eq!(n_clients(page.settle()), 1);
}

#[test]
fn a_watchdog_changes_neither_the_pause_nor_the_ttl() {
    let page = shown(Guard::Watchdog);
    assert_eq!(rows(&page, "resumes")[0].1, "A: resumes after 40 s");
    let renewed = "2.watchdog.100.-5.20.30.40.A.A.renew-A.halt-A.expire.end";
    let (_, expiry) = &rows(&Page::after(renewed), "expires")[0];
    assert!(expiry.ends_with("A's lease expires"), "{expiry}");
}

#[test]
fn a_check_has_the_name_that_the_report_uses() {
    assert!(rows(&shown(Guard::Check), "renew")[0].1.contains("check"));
}

#[test]
fn the_rejection_of_a_rightful_holder_is_a_warning() {
    let record = "2.fencing.100.-5.20.30.40.A.A.A.A.A.B.B.wipe.A.A.end";
    assert_eq!(rows(&Page::after(record), "rejected")[0].0, Tone::Warning);
}

#[test]
fn a_no_vote_is_drawn_when_it_arrives() {
    let page = Page::after("1.transfer.100.tx.tx.tx.tx.tx.halt-tx.spend-bob");
    let votes: Vec<_> = rows(&page, "to Coordinator 2").into_iter().map(|(_, it)| it).collect();
    assert!(
        votes[1].ends_with("YES") && votes[2].ends_with("NO: only $100 available"),
        "{votes:?}"
    );
}

#[test]
fn the_summary_of_an_unfinished_transfer_hides_no_commit() {
    let log = Page::after("1.transfer.100.tx.tx.tx.tx.tx.tx.halt-tx").run.playback();
    let snapshot = Design::Transfers.snapshot(&log, log.len());
    let rows = sequence::rows(&log, &snapshot, snapshot.emphasis.scenario_start);
    let next = &rows[sequence::summary::all(&rows, &snapshot)[0].rows.end];
    assert_eq!(next.arrow().map(|it| it.call.operation.as_str()), Some("commit"));
}

#[test]
fn a_lost_rejection_does_not_look_like_an_applied_write() {
    let page = Page::after("1.fencing.100.A.A.A.halt-A.expire.B.B.lose-A.recover-A.A");
    assert_eq!(rows(&page, "rejection is lost").len(), 1);
}

#[test]
fn healing_one_of_two_partitions_draws_one_heal() {
    let page = Page::after("2.lock.100.-5.20.30.40.cut-A.A.B.B.B.B.cut-B.B.heal-B.B.A.end");
    assert_eq!(rows(&page, "partitioned from").len(), 2);
    assert_eq!(rows(&page, "partition heals").len(), 1);
}
