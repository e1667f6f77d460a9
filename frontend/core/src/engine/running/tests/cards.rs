//! A card shows the present, and agrees with the report.

use super::Page;
use crate::engine::running::scene::Venue;
use crate::engine::running::{Actor, Design, Move, Press};
use crate::kinds::{self, card::Moment};
use crate::testing::test_logs::node;

/// The card's value and its details.
fn card(page: &Page, id: &str) -> String {
    let snapshot = &page.diagram().1;
    let card =
        kinds::card(&node(id), Moment { snapshot, now_ms: snapshot.at_ms, is_running: false }, &[]);
    card.details.iter().fold(card.value, |all, detail| format!("{all}, {}", detail.text))
}

fn in_doubt() -> Page {
    let mut page = Page::open(Design::Transfers);
    page.click("Crash the coordinator after the decision");
    page
}

#[test]
fn the_largest_word_is_the_crash_or_the_doubt() {
    assert_eq!(card(&in_doubt(), "transaction/tx-1"), "down, on disk: COMMIT, 0 of 2 ACKs");
    assert_eq!(card(&in_doubt(), "account/alice"), "in doubt, $30 frozen, $70 of $100 available");
}

#[test]
fn each_participant_that_gives_up_is_marked() {
    let mut page = in_doubt();
    page.click("Let Alice give up").click("Let Bob give up");
    for account in ["account/alice", "account/bob"] {
        assert_eq!(card(&page, account), "$100, aborted alone");
    }
}

#[test]
fn a_payment_is_blocked_only_until_the_doubt_ends() {
    let mut page = in_doubt();
    assert!(card(page.click("Let Bob spend"), "account/bob").contains("can't spend"));
    page.click("Let Alice give up").click("Restart the coordinator");
    assert_eq!(card(&page, "account/bob"), "$130");
}

#[test]
fn a_client_forgets_its_read_even_if_its_release_fails() {
    let page = Page::after("1.lock.100.A.halt-A.B.expire.B.B.expire.cut-B.B.B.halt-B");
    assert!(!card(&page, "client/B").contains("remembers"));
}

#[test]
fn after_a_loss_the_ledger_shows_it_and_no_card_has_controls() {
    let page = Page::after("2.lock.100.-5.20.30.40.A.A.halt-A.expire.B.B.B.halt-B.recover-A.A.end");
    assert_eq!(card(&page, "resource/ledger"), "$95, should be $115, $20 lost");
    assert!(page.run.system().view().cards.is_empty());
}

#[test]
fn the_listing_marks_the_gap_where_an_actor_has_stopped() {
    let notes = |page: &Page| {
        let lines = page.run.system().view().listing.lines.into_iter().enumerate();
        lines.filter_map(|(index, it)| Some((index, it.gap_note?.1))).collect::<Vec<_>>()
    };
    assert_eq!(notes(&in_doubt()), [(4, "crashed here".to_owned())]);
    assert_eq!(notes(&Page::after("1.lock.100.A.A.halt-A")), [(4, "A paused here".to_owned())]);
    assert_eq!(notes(&Page::after("1.lock.100.A.A.halt-A.recover-A")), []);
}

#[test]
fn a_pause_in_a_stopped_run_says_how_to_continue() {
    let mut page = Page::open(Design::LOCK);
    page.click("Step A").click("Step A").press(Press::Make(Move::Halt(Actor::A)));
    page.settle();
    let next = page.on_stage(Venue::Home).report.next;
    assert_eq!(next, "Press Run or Step to continue, or Resume to end the pause.");
}

#[test]
fn a_holder_that_the_fence_has_rejected_knows_of_its_grant() {
    let page = Page::after("2.fencing.100.-5.20.30.40.A.A.A.A.A.B.B.wipe.A.A.end");
    assert_eq!(card(&page, "client/A"), "backs off, still the lease's holder");
}

#[test]
fn a_crashed_participant_shows_its_hold_and_the_report_awaits_the_coordinator() {
    let page = Page::after("2.transfer.100.tx.tx.tx.tx.undecided.tx.spend-alice.halt-alice.end");
    assert!(card(&page, "account/alice").starts_with("down, on disk: $100, -$30"));
    assert_eq!(page.suggestion().control.unwrap().label, "Restart the coordinator");
}

#[test]
fn an_armed_fault_is_named_beside_another_fault() {
    let note = |page: &Page| page.run.system().view().notes.join(" ");
    let paused = Page::after("1.lock.100.A.halt-A.halt-B.lose-B");
    assert_eq!(note(&paused), "The response to B's next write will be lost.");
    assert_eq!(note(in_doubt().click("Drop Bob's next")), "Bob's next response will be lost.");
}

#[test]
fn a_participant_that_gives_up_after_a_blocked_payment_is_marked() {
    let page = Page::after("2.transfer.100.tx.tx.tx.tx.undecided.tx.spend-alice.quit-alice.end");
    assert_eq!(card(&page, "account/alice"), "$100, aborted alone");
}

#[test]
fn a_partition_names_the_client_that_it_cuts_off() {
    assert_eq!(card(&Page::after("1.lock.100.cut-A"), "lease/lock"), "free, partitioned from A");
}

#[test]
fn a_crashed_lock_service_has_its_holder_on_disk() {
    let card = card(&Page::after("1.lock.100.A.halt-lock"), "lease/lock");
    assert!(card.starts_with("down, on disk: held by A"), "{card}");
}

#[test]
fn a_stale_client_with_the_holders_token_is_not_called_the_holder() {
    let page = Page::after("1.fencing.100.A.A.A.halt-A.expire.B.B.B.B.B.wipe.B.recover-A.A");
    assert!(!card(&page, "resource/ledger").contains("holder"));
}

#[test]
fn a_finished_run_points_to_no_menu() {
    let crashed = "1.lock.100.A.A.halt-A.expire.B.B.B.halt-lock";
    let note = |record: &str| Page::after(record).run.system().view().notes.join(" ");
    assert!(note(crashed).contains("menu"));
    assert!(!note(&format!("{crashed}.recover-A.A")).contains("menu"));
}

#[test]
fn the_report_awaits_the_participant_that_has_not_acknowledged() {
    let page = Page::after("1.transfer.100.tx.tx.tx.tx.tx.halt-bob.tx.tx.halt-alice");
    assert_eq!(page.suggestion().control.unwrap().label, "Restart Bob");
}

#[test]
fn a_screen_reader_gets_no_token_that_the_cards_hide() {
    let page = Page::after("1.lock.100.A.A.A");
    let snapshot = page.diagram().1;
    let describe = |id| kinds::describe_state(snapshot.object(&node(id)).unwrap(), &snapshot);
    assert_eq!(["lease/lock", "resource/ledger"].map(describe), ["held by A", "balance is 105"]);
}

#[test]
fn a_screen_reader_gets_the_count_of_votes_that_the_card_shows() {
    let (_, snapshot) = Page::after("2.transfer.100.lose-bob.tx.tx.tx.tx.tx.end").diagram();
    let coordinator = snapshot.object(&node("transaction/tx-1")).unwrap();
    assert_eq!(kinds::describe_state(coordinator, &snapshot), "preparing, 1 of 2 votes");
}
