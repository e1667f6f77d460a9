//! Each result has a next step, and the last one leads to the course.

use strum::IntoEnumIterator as _;

use super::Page;
use crate::running::scene::{Choice, Venue};
use crate::running::{Design, Entry, Outcome, Player, Topic, Tried};
use crate::stage::{Act, Control, Place};

impl Page {
    fn staged(&self, venue: Venue<'_>) -> Vec<Control<Choice>> {
        self.on_stage(venue).controls
    }

    pub(super) fn check_next_step(&self) {
        if !self.player.is_moving() && self.run.system().scene().verdict.is_some() {
            for venue in [Venue::Home, Venue::Sandbox(&Tried::default())] {
                let n_primary = self.staged(venue).iter().filter(|it| it.is_primary).count();
                assert_eq!(n_primary, 1, "{}", self.run.system().record);
            }
        }
    }

    /// A link to the run offers Replay, which makes the same moves.
    pub(super) fn check_link(&self) {
        let mut page = Self::start(&self.run.system().record, Player::default());
        let expected = page.run.system().continuation();
        let replay = page.staged(Venue::Home).into_iter().find(|it| it.label == "Replay");
        let Some(Choice::Press(press)) = replay.map(|it| it.press) else {
            return assert!(expected.is_empty());
        };
        page.press(press);
        while page.player.is_replaying() && page.beat() {}
        assert_eq!(page.run.system().record, expected);
    }
}

/// Presses Show me and then the primary control, and returns the headlines up to the course.
fn follow(is_home: bool) -> (Vec<String>, Tried) {
    let (mut page, mut tried, mut headlines) =
        (Page::open(Design::LOCK), Tried::default(), Vec::new());
    page.click("Show me");
    while headlines.len() < 20 {
        headlines.push(page.report().headline);
        page.report().entry.into_iter().for_each(|entry| tried.add(entry));
        let venue = if is_home { Venue::Home } else { Venue::Sandbox(&tried) };
        match page.staged(venue).into_iter().find(|it| it.is_primary).unwrap().press {
            Choice::Press(press) => page.press(press),
            Choice::Course => return (headlines, tried),
        }
        page.settle();
    }
    panic!("the trail does not end: {headlines:#?}");
}

#[test]
fn the_home_page_leads_through_its_three_results_to_the_course() {
    let expected = [
        "B's $20 is lost: $95 instead of $115.",
        "The ledger rejects A's stale write.",
        "$30 is stuck in doubt.",
        "Alice paid Bob $30.",
    ];
    assert_eq!(follow(true).0, expected);
}

#[test]
fn the_sandbox_leads_through_every_fault_and_every_outcome() {
    let (headlines, tried) = follow(false);
    assert_eq!(headlines[3], "The ledger recognizes A's retry.");
    assert_eq!(headlines[5], "The ledger rejects A's outdated write.");
    assert!(Outcome::iter().all(|it| tried.has(Entry::Outcome(it))));
}

#[test]
fn each_tab_opens_without_tools_and_reaches_its_result_in_one_press() {
    for (topic, result) in Topic::iter().zip(["is lost", "stale write", "stuck in doubt"]) {
        let mut page = Page::open(topic.start().design);
        let controls = page.staged(Venue::Home);
        let offers =
            controls.iter().filter(|it| it.act.is_none()).map(|it| (&*it.label, &it.place));
        assert!(offers.eq([("Run", &Place::Text), ("Show me", &Place::Text)]));
        assert!(controls.iter().all(|it| it.act != Some(Act::Step)));
        assert!(page.click("Show me").says(result).run.system().record.moves.len() <= 13);
    }
}
