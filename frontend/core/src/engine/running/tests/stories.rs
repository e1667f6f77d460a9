//! The questions that an engineer brings, each answered in a few clicks.

use strum::IntoEnumIterator as _;

use super::Page;
use crate::diagram::layout::grid::tests::all_rows;
use crate::diagram::layout::grid::{Entry, Grid, View};
use crate::engine::recipe::Recipe;
use crate::engine::running::function::Function;
use crate::engine::running::guarantee::Guarantee;
use crate::engine::running::scene::Rating;
use crate::engine::running::{Actor, Design, Gap, Guard, Move, Player, Press, Record, Run};
use crate::playback::Tone;

/// The home page's diagram in a window of 1366×680.
const LAPTOP: (f64, f64) = (804.0, 500.0);
const FENCING: Design = Design::Deposits { guard: Guard::Fencing, has_keys: false };

impl Page {
    /// Also checks that a laptop shows the story from the row before its first fault.
    #[track_caller]
    pub(super) fn says(&mut self, expected: &str) -> &mut Self {
        let report = self.report();
        let text = [report.headline.clone(), report.text(), report.details()].join(" ");
        assert!(text.contains(expected), "{}: {text}", self.run.system().record);
        let (log, snapshot) = self.diagram();
        let view = View { width: LAPTOP.0, height: LAPTOP.1, ..View::default() };
        let grid = Grid::new(&log, &snapshot, view);
        let rows: Vec<_> = grid.entries.iter().map(|entry| entry.text.as_str()).collect();
        let all = all_rows(&log, &snapshot);
        let is_fault = |row: &Entry| row.group.as_ref().is_some_and(|it| it.tone == Tone::Fault);
        let n_optional = all.iter().position(is_fault).unwrap_or(0).saturating_sub(1);
        assert!(grid.above().iter().all(|row| row.key < all[n_optional].key), "{rows:#?}");
        self
    }
}

pub(super) fn lost_update() -> Page {
    let mut page = Page::open(Design::LOCK);
    page.click("Pause A before it writes").says("B has finished a deposit");
    page.click("Resume A").says("B's $20 is lost: $95 instead of $115");
    page
}

#[test]
fn a_fenced_replay_draws_the_claim_that_raises_the_fence() {
    let mut page = lost_update();
    page.click("Fix it with a fencing token");
    let (log, snapshot) = page.diagram();
    let grid =
        Grid::new(&log, &snapshot, View { width: LAPTOP.0, height: 340.0, ..View::default() });
    assert!(grid.first_slot > 0 && !grid.visible().iter().any(|row| row.is_summary));
}

#[test]
fn either_client_can_lose_the_others_deposit() {
    lost_update().click("Pause B before it writes").click("Resume B").says("A's $5 debit is lost");
}

#[test]
fn the_verdict_names_the_stale_writer_although_another_lock_expired_later() {
    let mut page = Page::open(Design::LOCK);
    page.click("Pause A before it writes").click("Pause B before it writes").click("Resume A");
    assert!(
        page.report().text().starts_with("A paused, its lease expired"),
        "{}",
        page.report().text()
    );
}

#[test]
fn a_pause_before_the_read_is_only_lucky() {
    let mut page = Page::open(Design::LOCK);
    page.click("Pause A before it reads").click("Resume A").says("only by luck");
    assert_eq!(
        page.report().rating,
        Some((Function::of(Guard::Lock, false).listed_at(1), Rating::Lucky))
    );
    page.click("Show the unlucky run").says("A paused, its lease expired");
    page.click("Pause A before it releases").click("Resume A").says("is safe, provided that");
}

#[test]
fn a_replay_stops_where_its_fix_takes_effect() {
    let mut page = Page::open(Design::LOCK);
    page.click("Pause A before it reads").click("Resume A").click("Show the unlucky run");
    page.click("Fix it with a fencing token").says("rejects A's stale claim");
    page.click("Let A retry").says("The ledger rejected A, which started over");
}

#[test]
fn a_design_has_a_guarantee_exactly_if_no_gap_does_harm() {
    let harmful: [&[usize]; 6] = [&[1, 2], &[1, 2], &[3], &[], &[], &[]];
    for (guard, expected) in Guard::iter().zip(harmful) {
        let design = Design::Deposits { guard, has_keys: false };
        let gaps = (0..Function::of(guard, false).operations.len())
            .filter(|&before| design.unlucky_moves(Gap { actor: Actor::B, before }).is_some());
        assert_eq!(gaps.collect::<Vec<_>>(), expected, "{guard:?}");
        assert_eq!(Guarantee::of(guard).is_some(), expected.is_empty(), "{guard:?}");
    }
}

#[test]
fn a_watchdog_renews_the_lock_until_its_process_pauses() {
    let mut page = lost_update();
    page.click("Try a watchdog").says("it pauses with its process");
    assert!(page.run.system().record.moves.contains(&Move::Renew(Actor::A)));
    assert_eq!(page.player.before(), Some("B's $20 is lost: $95 instead of $115."));
}

#[test]
fn a_check_survives_the_same_pause_and_offers_the_one_that_defeats_it() {
    let mut page = lost_update();
    page.click("Try a check before writing")
        .says("its lock is gone")
        .says("a pause that comes before it");
    assert_eq!(page.report().tone, Tone::Warning);
    page.click("Pause A after its check").says("The check had passed before that");
}

#[test]
fn a_sound_fix_still_needs_keys_for_its_retries() {
    for (fix, verdict) in [
        ("Fix it with a fencing token", "token 2, so A's token 1 is too old"),
        ("Try compare-and-swap", "version has changed"),
        ("Try one Durable Object", "Every update landed once: $115"),
    ] {
        let mut page = lost_update();
        page.click(fix).says(verdict).says("Retries are still unsafe");
        page.click("Show a lost response").says("A's $5 debit landed twice");
        page.click("Resend with an idempotency key")
            .says("recognizes A's retry")
            .says("Use both fixes");
        assert_eq!(page.report().link.unwrap().1, Recipe::IdempotencyKeys.url());
    }
}

#[test]
fn a_client_whose_stale_token_is_rejected_starts_over() {
    let mut page = Page::fenced();
    page.says("rejects A's stale write");
    assert_eq!(page.click("Let A retry").report().headline, "Every update landed once: $115.");
}

#[test]
fn stepping_slowly_spends_none_of_the_ttl() {
    let mut page = Page::open(Design::LOCK);
    for client in "ABAAABBBB".chars() {
        page.click(&format!("Step {client}")).wait(60_000);
        assert!(page.run.system().view().verdict.is_none());
    }
    assert!(!page.run.playback().events().any(|event| event.kind.tag() == "lease_expired"));
}

#[test]
fn an_expiry_in_the_middle_of_a_saved_call_counts_as_a_pause() {
    let mut page = Page::start(&"1.lock.100.A.expire".parse().unwrap(), Player::default());
    assert!(page.run.system().view().notes[0].contains("the same effect as a pause"));
    page.press(Press::Run);
    let log = page.settle().says("only by luck").run.playback();
    assert_eq!(Design::LOCK.snapshot(&log, log.len()).emphasis.consequences, [], "no green label");
}

#[test]
fn a_press_comes_before_the_next_request_and_counts_once() {
    let mut page = Page::open(Design::LOCK);
    page.press(Press::Run);
    page.beat();
    let pause = Press::Make(Move::Halt(Actor::B));
    (0..3).for_each(|_| page.press(pause.clone()));
    assert!(page.player.is_pending(&pause));
    assert_eq!(
        page.settle().run.system().record.to_string(),
        "2.lock.100.-5.20.30.40.A.halt-B.A.A.A.end"
    );
}

#[test]
fn a_new_lab_finishes_what_was_pressed_wherever_the_old_one_failed() {
    for (label, verdict) in [("Show me", "is lost"), ("Pause A before it writes", "finished")] {
        for n_moves in 0..8 {
            let mut page = Page::open(Design::LOCK);
            page.press(page.control(label).press);
            (0..n_moves).for_each(|_| assert!(page.beat()));
            page.player.next(page.run.system());
            let start = page.run.system().continuation();
            Page::start(&start, page.player).settle().says(verdict);
        }
    }
}

#[test]
fn an_outage_that_happens_to_stop_a_stale_write_is_no_safeguard() {
    let mut page = Page::open(Design::LOCK);
    page.click("Pause A before it writes").click("Crash the ledger").click("Resume A");
    assert_eq!(page.click("Restart the ledger").report().headline, "No harm, but only by luck.");
}

#[test]
fn arming_a_lost_response_lets_no_client_run_during_a_pause() {
    let mut page = Page::open(Design::LOCK);
    page.click("Pause A before it writes").click("Drop the response to A");
    page.click("Resume A").says("B's $20 is lost");
}

#[test]
fn money_in_doubt_cannot_be_spent_until_the_coordinator_restarts() {
    let mut page = Page::open(Design::Transfers);
    page.click("Crash the coordinator after the decision").says("$30 is stuck in doubt");
    page.click("Let Bob spend $110").says("only $100 is available");
    page.click("Restart the coordinator").says("Alice paid Bob $30");
    page.click("Crash the coordinator before the decision");
    page.click("Let Alice spend $80").says("only $70 is available");
}

#[test]
fn giving_up_is_a_guess() {
    let mut page = Page::open(Design::Transfers);
    page.click("Crash the coordinator before the decision").says("never returns");
    page.click("Let Alice give up").click("Restart the coordinator").says("only by luck");
    page.click("Show the unlucky run").says("$30 was created: the total is $230");
    page.click("Fix it by waiting").says("Alice paid Bob $30");
}

#[test]
fn a_missing_vote_aborts_the_transfer_while_the_participant_is_still_down() {
    let mut page = Page::open(Design::Transfers);
    page.click("Crash Bob before the votes").says("ABORT").says("missing at the timeout");
    page.click("Restart Bob").says("no money moved");
}

#[test]
fn a_participant_that_crashes_after_both_votes_commits_when_it_restarts() {
    let mut page = Page::open(Design::Transfers);
    for gap in ["Crash Bob before the decision", "Crash Bob after the decision"] {
        page.click(gap).says("The decision is COMMIT");
        page.click("Restart Bob").says("committed after the restart");
    }
}

#[test]
fn every_design_has_a_healthy_round() {
    for design in Design::all() {
        let run = Run::healthy_round(&Record::new(design));
        assert!(run.playback().violations().is_empty() && run.system().view().verdict.is_none());
    }
}

#[test]
fn an_undisturbed_run_stops_between_rounds_after_two_more() {
    for design in Design::all() {
        let mut page = Page::open(design);
        for n_rounds in [2, 4] {
            page.press(Press::Run);
            let balance = page.settle().run.system().model().balance_at_rest();
            let gain = if design == Design::Transfers { 0 } else { 15 };
            assert_eq!(balance, Some(100 + gain * n_rounds), "{design:?}");
            assert!(page.player.is_unattended());
        }
    }
}

#[test]
fn steps_alone_lose_a_deposit_and_each_quick_press_counts() {
    let mut page = Page::open(Design::LOCK);
    (0..2).for_each(|_| page.press(page.control("Step A").press));
    page.settle().press(Press::Make(Move::Halt(Actor::A)));
    page.settle();
    // B's first acquire is rejected, and the pause elapses before its second.
    (0..4).for_each(|_| _ = page.click("Step B"));
    page.click("Resume A").click("Step A").says("B's $20 is lost");
}

#[test]
fn a_report_names_the_fault_that_still_matters() {
    for (design, presses, expected) in [
        (
            Design::LOCK,
            "Pause A before it reads; Partition A; Resume A",
            "A still can't reach the lock service. A wrote without the lock",
        ),
        (
            FENCING,
            "Pause A before it writes; Partition B; Crash the lock service; Resume A; \
             Restart the lock service; Heal B's partition",
            "B's acquire failed during its partition",
        ),
        (
            FENCING,
            "Pause A before it claims; Drop the response to A's next write; Resume A",
            "is too old. The response to A's next write will be lost.",
        ),
        (
            FENCING,
            "Pause A before it writes; Lose the lock service's storage; Resume A; Let A retry",
            "The ledger happened to have seen token 2, so it rejected A's token 1.",
        ),
    ] {
        let mut page = Page::open(design);
        let report = presses.split("; ").fold(&mut page, Page::click).report();
        assert!(report.text().contains(expected), "{presses}: {}", report.text());
    }
}

#[test]
fn a_stale_write_that_passes_the_fence_is_explained() {
    let mut page = Page::open(FENCING);
    page.click("Pause A before it claims").click("Pause B before it writes").click("Resume A");
    let text = page.click("Resume B").report().text();
    assert!(text.starts_with("B wrote after losing its lock"), "{text}");
}

#[test]
fn a_restart_between_two_transfers_stops_after_the_next_one() {
    let mut page = Page::open(Design::Transfers);
    page.click("Partition Bob").click("Crash Alice").click("Heal Bob's").says("no money moved");
    let report = page.click("Restart Alice").report();
    assert_eq!(report.headline, "Alice paid Bob $30.");
    assert!(report.text().starts_with("This is a new transfer"), "{}", report.text());
}

#[test]
fn a_cause_that_is_too_long_for_its_pause_still_names_the_client() {
    let record = "2.lock.100.-5.20.30.40.B.halt-B.A.expire.A.A.A.A.lose-B.wipe.A.A.A.A.recover-B.\
                  B.A.B.A.B.A.B.A.B.B.B.end";
    let text = Page::after(record).report().text();
    assert!(text.starts_with("B's lease expired, A acquired the lease, the response"), "{text}");
}

#[test]
fn a_rejected_claim_is_not_called_another_write() {
    let record = "2.fencing.100.-5.20.30.40.A.A.A.halt-A.B.lose-B.expire.B.B.wipe.B.B.B.B.B.end";
    let report = Page::after(record).report();
    let text = [report.headline.clone(), report.text(), report.details()].join(" ");
    assert!(text.contains("claim") && !text.contains("sent another"), "{text}");
}
