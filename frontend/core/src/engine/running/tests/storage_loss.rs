//! The lock service loses its lock and its token counter.

use std::assert_matches;

use super::Page;
use crate::engine::running::scene::Venue;
use crate::engine::running::{Design, Entry, Fault};
use crate::playback::Tone;

const LOSE: &str = "Lose the lock service's storage";

#[test]
fn only_a_fix_that_needs_no_lock_survives_a_lost_lock() {
    for (fix, tone, reason) in [
        ("Try a watchdog", Tone::Harm, "it can't stop a write"),
        ("Try a check before writing", Tone::Warning, "its lock is gone"),
        (
            "Try a fencing token",
            Tone::Harm,
            "was granted the same token. Tokens must be as durable",
        ),
        ("Fix it with compare-and-swap", Tone::Protection, "version has changed"),
        ("Try one Durable Object", Tone::Protection, "landed once: $115"),
    ] {
        let mut page = Page::open(Design::LOCK);
        page.click(LOSE).says("a second client can get it too");
        page.click("Show the unlucky run").says("B's $20 is lost");
        assert_eq!(page.click(fix).says(reason).report().tone, tone, "{fix}");
    }
}

#[test]
fn after_the_counter_restarts_a_rejection_has_no_green_label() {
    let mut page = Page::fenced();
    let report = page.click(LOSE).report();
    assert!(report.text().contains("gave B token 1, but the ledger has"), "{}", report.text());
    assert_eq!(report.tone, Tone::Warning);
    let (log, design) = (page.run.playback(), page.run.system().record.design);
    assert_eq!(design.snapshot(&log, log.len()).emphasis.consequences, [], "no green label");
    let in_a_script = log.snapshot_at(log.len()).emphasis.consequences;
    assert!(in_a_script.iter().all(|it| it.node.name() != "ledger"), "{in_a_script:?}");
    page.click("Show the unlucky run").says("was granted the same token");
}

#[test]
fn a_storage_loss_that_takes_no_lock_gets_no_blame_in_the_table() {
    let entry = Page::after("1.lock.100.A.A.halt-A.expire.B.B.B.B.wipe.recover-A.A").report().entry;
    assert_matches!(entry, Some(Entry::Cell { fault: Fault::Pause, .. }));
}

#[test]
fn an_armed_fault_does_not_hide_a_release_that_freed_the_other_clients_lock() {
    let page = Page::after(
        "2.fencing.100.-5.20.30.40.A.B.A.A.halt-A.expire.B.wipe.B.B.B.B.recover-A.A.lose-B.B.A.B.end",
    );
    let report = page.on_stage(Venue::Home).report;
    assert!(report.text.starts_with("The restarted counter gave B token 1"), "{}", report.text);
    assert!(report.note.contains("A's late release freed B's lock"), "{}", report.note);
}

#[test]
fn a_stalled_run_names_a_leftover_lock_and_drops_the_hint_about_an_earlier_crash() {
    let page = Page::after(
        "2.fencing.100.-5.20.30.40.A.B.A.A.halt-A.expire.B.B.B.halt-lock.B.B.recover-A.A.\
         halt-ledger.B.A.end",
    );
    let report = page.on_stage(Venue::Home).report;
    assert!(report.text.contains("B's release didn't free the lock"), "{}", report.text);
    assert_eq!(report.note, "");
}
