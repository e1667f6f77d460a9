//! The sandbox's table agrees with its runs.

use strum::IntoEnumIterator as _;

use super::Page;
use super::stories::lost_update;
use crate::engine::running::scene::Report;
use crate::engine::running::{Design, Entry, Fault, Guard, Outcome, Settings, Tried};
use crate::playback::Tone;

fn select(entry: Entry, settings: Settings) -> Report {
    let mut page = Page::open(Design::LOCK);
    page.press(entry.press(settings));
    assert!(page.player.is_pending(&entry.press(page.run.system().record.settings)));
    let report = page.settle().report();
    let is_pause = matches!(entry, Entry::Cell { fault: Fault::Pause, .. });
    assert_eq!(page.run.system().view().shows_ratings, is_pause);
    assert_eq!(report.entry, Some(entry), "{}", page.run.system().record);
    report
}

#[test]
fn a_cell_does_harm_exactly_if_the_search_breaks_its_design() {
    // A cell has to outlast the TTL that the learner has chosen.
    let settings = Settings { ttl_s: Settings::TTL_MAX_S, pause_s: 1, ..Settings::COURSE };
    for design in Design::all() {
        let Design::Deposits { guard, has_keys } = design else { continue };
        for fault in Fault::iter() {
            let cell = Entry::Cell { guard, has_keys, fault };
            let expected = if design.holds(fault) { Tone::Protection } else { Tone::Harm };
            assert_eq!(select(cell, settings).tone, expected, "{cell:?}");
        }
    }
}

#[test]
fn keys_decide_their_own_column_and_no_other() {
    for (guard, fault) in Guard::iter().flat_map(|it| Fault::iter().map(move |fault| (it, fault))) {
        let [plain, keyed] =
            [false, true].map(|has_keys| Design::Deposits { guard, has_keys }.holds(fault));
        assert_eq!(plain != keyed, fault == Fault::LostResponse, "{guard:?} {fault:?}");
    }
}

#[test]
fn every_outcome_has_a_run() {
    Outcome::iter().for_each(|it| _ = select(Entry::Outcome(it), Settings::COURSE));
}

#[test]
fn the_learners_own_run_fills_its_cell_unless_it_was_lucky() {
    let mut page = lost_update();
    let cell = Entry::Cell { guard: Guard::Lock, has_keys: false, fault: Fault::Pause };
    assert_eq!(page.report().entry, Some(cell));
    let lucky = page.click("Pause A before it releases").click("Resume A").report();
    assert_eq!((lucky.entry, lucky.tone), (None, Tone::Warning));
}

#[test]
fn a_saved_table_opens_whole() {
    let mut expected = Tried::default();
    Outcome::iter().for_each(|it| expected.add(Entry::Outcome(it)));
    for (guard, fault) in
        [Guard::Lock, Guard::Fencing, Guard::OneObject].into_iter().zip(Fault::iter())
    {
        expected.add(Entry::Cell { guard, has_keys: true, fault });
    }
    assert_eq!(serde_json::from_str::<Tried>(include_str!("tried-1.json")).unwrap(), expected);
}
