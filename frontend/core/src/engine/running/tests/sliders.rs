//! Changes the TTL and the length of a pause.

use test_support::sweep;

use super::Page;
use super::stories::lost_update;
use crate::engine::running::{Design, Guard, Player, Press, Settings};
use crate::playback::Tone;

#[test]
fn sweep_a_pause_loses_a_deposit_exactly_if_it_reaches_the_ttl_of_an_unguarded_lock() {
    let durations = [1, 2, 29, 30, 31, Settings::TTL_MAX_S];
    let designs = Design::all().filter(|design| design.has_lock());
    for (design, ttl_s) in sweep::cases(designs.flat_map(|it| durations.map(|ttl_s| (it, ttl_s)))) {
        let is_guarded = matches!(
            design,
            Design::Deposits { guard: Guard::Fencing | Guard::CompareAndSwap, .. }
        );
        let mut page = Page::open(design);
        for pause_s in durations.into_iter().chain([Settings::PAUSE_MAX_S]) {
            let expected = match pause_s < ttl_s {
                _ if is_guarded => Tone::Protection,
                true => Tone::Warning,
                false => Tone::Harm,
            };
            assert_eq!(
                page.drag(ttl_s, pause_s).report().tone,
                expected,
                "{}",
                page.run.system().record
            );
        }
    }
}

#[test]
fn a_slider_repeats_the_learners_own_pause_even_after_a_reload() {
    let mut page = Page::open(Design::LOCK);
    page.click("Pause B before it writes").drag(30, 50).says("A's $5 debit is lost");
    page.drag(60, 50).says("B's 50 s pause ended within the 60 s TTL");
    Page::start(&page.run.system().record, Player::default())
        .drag(50, 50)
        .says("A's $5 debit is lost");
}

#[test]
fn a_longer_ttl_survives_the_same_pause_and_offers_the_one_that_defeats_it() {
    let mut page = lost_update();
    page.click("Try a longer TTL")
        .says("only by luck")
        .says("40 s pause ended within the 60 s TTL");
    page.click("Show a pause of 70 s").says("is lost");
    page.drag(30, Settings::PAUSE_MAX_S);
    assert!(page.report().offers.iter().all(|offer| offer.label != "Try a longer TTL"));
}

#[test]
fn a_new_run_keeps_the_durations_and_a_short_pause_ends_by_itself() {
    let mut page = Page::open(Design::LOCK);
    page.drag(10, 9)
        .click("Pause B before it reads")
        .says("B's 9 s pause ended within the 10 s TTL");
    page.click("Show a pause of 20 s").says("is lost");
}

#[test]
fn step_after_a_drag_keeps_its_durations() {
    let mut page = Page::open(Design::LOCK);
    page.drag(10, 20).press(Press::Step(crate::engine::running::Actor::A));
    assert_eq!(page.settle().run.system().record.to_string(), "2.lock.100.-5.20.10.20.A.end");
}
