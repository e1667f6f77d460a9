//! Presses any control at any point of every design.

use std::collections::BTreeSet;

use script::driver::Driver as _;
use test_support::sweep;

use super::{Page, oracle};
use crate::analysis::what_if;
use crate::diagram::sequence;
use crate::engine::running::scene::Rating;
use crate::engine::running::{Actor, Design, Move, Press, Record, Run, Settings, SystemView};
use crate::engine::stage::Place;
use crate::playback::Tone;
use crate::testing::stalls::Screen;
use crate::testing::test_logs::random;

const N_TURNS: usize = 70;
const WALKS_PER_DESIGN: u64 = 8;

impl Page {
    /// The record and its script repeat the run without its stalls, and the diagram agrees with the
    /// report.
    fn check_replays(&self) {
        let system = self.run.system();
        let record: Record = system.record.to_string().parse().unwrap();
        let replay = Run::simulate(&record).unwrap_or_else(|error| panic!("{record}: {error}"));
        assert_eq!(replay.system().record, system.record);
        assert_eq!(replay.system().view(), system.view(), "{record}");
        let continued = Run::simulate(&system.continuation()).unwrap().system().view();
        let position = |view: SystemView| (view.listing, view.verdict.map(|it| it.headline));
        assert_eq!(position(continued), position(system.view()), "{record}");

        self.check_link();

        let script = self.run.script();
        let scripted = what_if::simulate(&script).unwrap_or_else(|| panic!("{record}\n{script}"));
        let log = self.run.playback();
        assert_eq!(scripted.violations().len(), log.violations().len(), "{record}");

        let snapshot = record.design.snapshot(&log, log.len());
        if record.design != Design::Transfers {
            let (calm, now_ms) = (replay.playback(), self.driver.now_ms());
            let reloaded =
                Screen::new(&calm, &record.design.snapshot(&calm, calm.len()), calm.end_ms());
            assert_eq!(Screen::new(&log, &snapshot, now_ms), reloaded, "{record}");
            let has_lapse = system.view().notes.iter().any(|it| it.contains("expired"));
            assert!(!has_lapse || record.moves.contains(&Move::Halt(Actor::Ledger)), "{record}");
        }
        let rows = sequence::rows(&log, &snapshot, snapshot.emphasis.scenario_start);
        let is_red = rows.iter().any(|row| row.tone == Tone::Harm);
        match self.report().tone {
            Tone::Harm => assert!(is_red, "{record}"),
            Tone::Protection => assert!(!is_red && !snapshot.emphasis.has_harm(), "{record}"),
            _ => {}
        }
    }

    /// Run repeats exactly what the sliders have shown.
    fn check_drag(&mut self, ttl_s: u64, pause_s: u64) {
        if self.drag(ttl_s, pause_s).player.is_previewing() {
            let shown = &self.run.system().record;
            let mut live = Self::start(shown, self.player.clone());
            live.press(Press::Run);
            assert_eq!(live.settle().run.system().record, *shown);
        }
    }

    fn take_turn(&mut self, next: &impl Fn() -> u64) {
        let controls = self.controls();
        let pick = |kind: usize| {
            let control = controls[kind].get(next() as usize % controls[kind].len().max(1));
            control.map_or(Press::Run, |control| control.press.clone())
        };
        let is_moving = self.player.is_moving();
        let press = match next() % if is_moving { 52 } else { 13 } {
            0..=3 => pick(0),
            4..=7 => pick(1),
            8 | 9 => pick(2),
            10 if is_moving => Press::Stop,
            10 => Press::Run,
            11 => return self.wait(next() % 60_001),
            12 => return self.check_drag(1 + next() % Settings::TTL_MAX_S, 1 + next() % 90),
            _ => return,
        };
        if self.player.clone().press(press.clone(), self.run.system()).is_some() {
            self.check_replays();
        }
        self.press(press);
    }
}

#[test]
fn sweep_every_verdict_agrees_with_the_oracle_and_every_record_replays() {
    let mut tones = BTreeSet::new();
    // The transfers have one design, but as many states as several of the others.
    let designs = Design::all().chain([Design::Transfers; 4]);
    let walks = designs.flat_map(|design| (0..WALKS_PER_DESIGN).map(move |_| design));
    for (design, seed) in sweep::cases(walks.zip(1..)) {
        let (mut page, next) = (Page::open(design), random(seed));
        for _ in 0..N_TURNS {
            page.take_turn(&next);
            page.beat();
            oracle::check(&page);
            page.check_next_step();
            let report = page.report();
            tones.insert((design == Design::Transfers, report.tone.class()));
            if let Some((line, Rating::Harmful)) = report.rating {
                let place = Place::Gap { actor: "A".to_owned(), before: line };
                let control =
                    page.run.system().view().gaps.into_iter().find(|it| it.place == place);
                let Press::Toggle(gap) = control.unwrap().press else { panic!("not a gap") };
                let design = page.run.system().record.design;
                let found = design.unlucky_moves(gap);
                assert!(found.is_some(), "a safe gap did harm: {}", page.run.system().record);
            }
        }
        page.check_replays();
    }
    if sweep::is_full() {
        assert_eq!(tones.len(), 10, "each system must reach every kind of report: {tones:?}");
    }
}
