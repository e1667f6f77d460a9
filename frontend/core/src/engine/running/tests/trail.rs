//! Each result has a next step, and the last one leads to the course.

use lessons::manifest::PATH;
use strum::IntoEnumIterator as _;

use super::Page;
use crate::engine::running::scene::{Choice, Venue};
use crate::engine::running::{Design, Entry, Outcome, Player, Topic, Tried};
use crate::engine::stage::{Act, Control, Place};

impl Page {
    fn staged(&self, venue: Venue<'_>) -> Vec<Control<Choice>> {
        self.on_stage(venue).controls
    }

    pub(super) fn check_next_step(&self) {
        if !self.player.is_moving() && self.run.system().view().verdict.is_some() {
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

/// Presses the primary control until it leads to the course. Returns each label with the headline that
/// follows it.
fn follow(mut page: Page, is_home: bool) -> (Vec<[String; 2]>, Tried) {
    let (mut tried, mut trail) = (Tried::default(), Vec::new());
    while trail.len() < 20 {
        page.report().entry.into_iter().for_each(|entry| tried.add(entry));
        let venue = if is_home { Venue::Home } else { Venue::Sandbox(&tried) };
        let primary = page.staged(venue).into_iter().find(|it| it.is_primary).unwrap();
        match primary.press {
            Choice::Press(press) => page.press(press),
            Choice::Open(topic) => page = Page::open(topic.start().design),
            Choice::Course => return (trail, tried),
        }
        assert!(!is_home || !page.player.is_replaying(), "{} plays by itself", primary.label);
        trail.push([primary.label, page.settle().report().headline]);
    }
    panic!("the trail does not end: {trail:#?}");
}

#[test]
fn the_home_page_has_the_learner_commit_all_three_faults() {
    let expected = [
        ["Pause a client", "B has finished a deposit."],
        ["Resume A", "B's $20 is lost: $95 instead of $115."],
        ["Next: try a fencing token", "Can you sneak in a stale token?"],
        ["Pause a client", "B has finished a deposit."],
        ["Send A's stale token", "The ledger rejects A's stale write."],
        ["Next: break two-phase commit", "Can you freeze the money?"],
        ["Crash the coordinator mid-transfer", "$30 is stuck in doubt."],
        ["Restart the coordinator", "Alice paid Bob $30."],
    ];
    assert_eq!(follow(Page::open(Design::LOCK), true).0, expected);
}

#[test]
fn the_sandbox_leads_through_every_fault_and_every_outcome() {
    let (trail, tried) = follow(super::stories::lost_update(), false);
    assert_eq!(trail[2][1], "The ledger recognizes A's retry.");
    assert_eq!(trail[4][1], "The ledger rejects A's outdated write.");
    assert!(Outcome::iter().all(|it| tried.has(Entry::Outcome(it))));
}

#[test]
fn each_tab_opens_with_one_offer_and_the_sandbox_shows_its_result_in_one_press() {
    for (topic, result) in Topic::iter().zip(["is lost", "stale write", "stuck in doubt"]) {
        let mut page = Page::open(topic.start().design);
        let controls = page.staged(Venue::Home);
        let offers =
            controls.iter().filter(|it| it.act.is_none()).map(|it| (&*it.label, &it.place));
        assert!(offers.eq([(topic.fault(), &Place::Text)]));
        assert!(controls.iter().all(|it| it.act != Some(Act::Step)));
        assert!(page.click("Show me").says(result).run.system().record.moves.len() <= 13);
    }
}

#[test]
fn only_the_sandbox_says_where_tokens_should_come_from() {
    let mut page = Page::fenced();
    page.click("Lose the lock service's storage").click("Show the unlucky run");
    let [home, sandbox] =
        [Venue::Home, Venue::Sandbox(&Tried::default())].map(|it| page.on_stage(it).report);
    assert!(sandbox.text.contains("own row"), "{sandbox:?}");
    assert!(!format!("{home:?}").contains("own row"), "{home:?}");
    assert_eq!(home.link.unwrap().1, format!("/lessons/{}", PATH[1].slug()), "lesson 2");
}
