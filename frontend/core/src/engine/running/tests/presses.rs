//! Presses that come faster than the lab responds.

use super::Page;
use crate::engine::running::scene::Venue;
use crate::engine::running::{Actor, Design, Move, Press};

#[test]
fn queued_steps_and_faults_happen_in_the_order_of_their_presses() {
    for (design, actor) in [(Design::LOCK, Actor::A), (Design::Transfers, Actor::Coordinator)] {
        let step = Move::Run(actor);
        let moves = [step, step, Move::Halt(actor), Move::Recover(actor), step];
        let mut page = Page::open(design);
        for next in moves {
            page.press(if next == step { Press::Step(actor) } else { Press::Make(next) });
        }
        assert_eq!(page.settle().run.system().record.moves, moves);
    }
}

#[test]
fn a_restart_during_the_countdown_does_not_wait_for_the_timeout() {
    let record = "1.transfer.100.tx.tx.tx.tx.halt-bob";
    let mut page = Page::after(record);
    page.press(Press::Step(Actor::Coordinator));
    assert_eq!(page.player.next(page.run.system()), Some(Move::TimeOut));
    page.press(Press::Make(Move::Recover(Actor::Bob)));
    assert_eq!(page.player.next(page.run.system()), Some(Move::Recover(Actor::Bob)));
}

#[test]
fn a_crash_before_the_decision_also_comes_before_an_abort() {
    // A vote times out, a PREPARE fails, and a restart finds no decision.
    for moves in ["tx.tx.tx.tx.halt-bob", "cut-alice", "cut-bob", "tx.tx.halt-tx.recover-tx"] {
        let mut page = Page::after(&format!("2.transfer.100.{moves}.end"));
        page.click("Crash the coordinator before the decision").says("its log has no decision");
    }
}

#[test]
fn a_gap_that_the_run_has_passed_is_announced_beside_the_result() {
    let mut page = Page::open(Design::Transfers);
    page.click("Partition Alice").click("Crash Bob before the votes").says("The decision is ABORT");
    let note = page.on_stage(Venue::Home).report.note;
    assert_eq!(note, "Coming up, when the run next gets there: Crash Bob before the votes.");
}

#[test]
fn a_fault_that_starts_a_new_run_says_so_until_the_next_press() {
    let says_so = |page: &Page| page.on_stage(Venue::Home).report.note.contains("a new run");
    let mut page = Page::open(Design::LOCK);
    assert!(!says_so(page.click("Drop the response to A's next write")));
    assert!(says_so(page.click("Pause B before it writes")));
    assert!(!says_so(page.click("Crash the ledger")));
}

#[test]
fn a_run_passes_a_harmless_result_on_its_way_to_a_selected_gap() {
    let mut page = Page::open(Design::Transfers);
    page.click("Partition Alice").click("Crash Bob before the votes").click("Heal Alice");
    assert!(page.run.system().model().conditions().is_halted(Actor::Bob));
}
