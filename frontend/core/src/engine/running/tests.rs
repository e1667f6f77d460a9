//! Plays the running systems through their controls, in the simulator.

mod cards;
mod oracle;
mod presses;
mod records;
mod rows;
mod sliders;
mod storage_loss;
mod stories;
mod suggestions;
mod table;
mod trail;
mod walks;

use std::rc::Rc;

use protocol::rules::Preset;
use script::driver::Driver as _;
use script::sim_driver::{SimDriver, block_on};

use super::scene::{Choice, Control, Report, Venue};
use super::{Design, Player, Press, Record, Run, Settings, Suggestion, Topic};
use crate::engine::stage;
use crate::playback::{Playback, Snapshot};
use crate::testing::test_logs::START_MS;

/// What the page does, on a virtual clock.
struct Page {
    player: Player,
    run: Run<SimDriver>,
    driver: Rc<SimDriver>,
}

impl Page {
    fn open(design: Design) -> Self {
        Self::start(&Record::new(design), Player::default())
    }

    /// After the ledger has rejected a stale token.
    fn fenced() -> Self {
        let mut page = Self::open(Topic::Fencing.start().design);
        page.click("Show me");
        page
    }

    fn after(record: &str) -> Self {
        Self::start(&record.parse().unwrap(), Player::default())
    }

    /// The log, and what the diagram shows at its end.
    fn diagram(&self) -> (Playback, Snapshot) {
        let log = self.run.playback();
        let snapshot = self.run.system().record.design.snapshot(&log, log.len());
        (log, snapshot)
    }

    fn start(record: &Record, player: Player) -> Self {
        let driver = Rc::new(SimDriver::new(START_MS, Preset::Repaired).with_latency_ms(150));
        let run = block_on(Run::start(record, Rc::clone(&driver))).unwrap();
        Self { player, run, driver }
    }

    fn press(&mut self, press: Press) {
        if let Some(record) = self.player.press(press, self.run.system()) {
            *self = Self::start(&record, self.player.clone());
        }
    }

    /// Moves the sliders, if the system has any.
    fn drag(&mut self, ttl_s: u64, pause_s: u64) -> &mut Self {
        let system = self.run.system();
        let settings = Settings { ttl_s, pause_s, ..system.record.settings };
        if system.record.design.has_lock() {
            let run = self.player.preview(settings, system).unwrap();
            assert!(
                run.system().model().has_verdict(),
                "{} after {}",
                run.system().record,
                system.record
            );
            *self = Self::start(&run.system().record, self.player.clone());
            oracle::check(self);
        }
        self
    }

    /// Makes the next move, and returns whether there was one.
    fn beat(&mut self) -> bool {
        let Some(next) = self.player.next(self.run.system()) else { return false };
        let result = block_on(self.run.perform(next));
        result.unwrap_or_else(|error| panic!("{}, {next:?}: {error}", self.run.system().record));
        self.player.finish(next, self.run.system());
        true
    }

    /// Lets time pass without a move.
    fn wait(&mut self, ms: u64) {
        let mut sleep = std::pin::pin!(self.driver.sleep(ms));
        let context = &mut std::task::Context::from_waker(std::task::Waker::noop());
        while sleep.as_mut().poll(context).is_pending() {
            self.driver.idle();
        }
        block_on(self.run.catch_up()).unwrap();
    }

    fn report(&self) -> Report {
        self.run.system().view().report(&self.player)
    }

    fn suggestion(&self) -> Suggestion {
        match self.player.is_moving() {
            true => Suggestion::default(),
            false => self.run.system().suggest(&self.player),
        }
    }

    fn on_stage(&self, venue: Venue<'_>) -> stage::Scene<Choice> {
        let system = self.run.system();
        system.on_stage((&system.view(), Some(&self.suggestion())), &self.player, venue, "")
    }

    /// The suggestion and the report's offers, the cards' controls, and the gaps.
    fn controls(&self) -> [Vec<Control>; 3] {
        let view = self.run.system().view();
        let cards = view.cards.into_iter().filter(|it| it.is_enabled);
        let offers = self.suggestion().control.into_iter().chain(self.report().offers);
        [offers.collect(), cards.collect(), view.gaps]
    }

    /// The control whose label starts with `label`.
    fn control(&self, label: &str) -> Control {
        self.controls().concat().into_iter().find(|it| it.label.starts_with(label)).expect(label)
    }

    /// Presses a control, and lets the system run until it stops.
    fn click(&mut self, label: &str) -> &mut Self {
        self.press(self.control(label).press);
        self.settle()
    }

    fn settle(&mut self) -> &mut Self {
        while self.beat() {
            oracle::check(self);
        }
        self
    }
}
