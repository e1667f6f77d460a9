//! Runs entries of the list of faults in the simulator, and reads what the page would show.

use std::rc::Rc;

use lessons::lesson::Lesson;
use protocol::invariant::Invariant;
use script::driver::Driver as _;
use script::runner::Runner;
use script::runner::experiment;
use script::sim_driver::{SimDriver, block_on};
use script::{Script, parse_command};

use super::outcomes;
use crate::analysis::explain::{self, caption};
use crate::diagram::layout::grid::tests::{assert_in_order, check, visible_rows};
use crate::engine::faults::{Experiment, FaultList, Lab, WAIT_MAX_MS, list};
use crate::engine::job::places;
use crate::playback::{Playback, Snapshot};
use crate::testing::test_logs::{START_MS, random};

/// A simulated run with seeded latencies.
pub(super) struct Run {
    pub(super) driver: Rc<SimDriver>,
    pub(super) runner: Runner<SimDriver>,
    pub(super) log: Playback,
}

/// What the page shows after an experiment.
pub(super) struct Screen {
    pub(super) snapshot: Snapshot,
    pub(super) caption: String,
    /// The rows that a laptop shows.
    pub(super) rows: Vec<String>,
    /// The violated invariants that are not marked as earlier.
    pub(super) violated: Vec<Invariant>,
}

impl Run {
    pub(super) fn at(script: &Script, variant: &str, n_steps: usize, seed: u64) -> Self {
        let next = random(seed);
        Self::with_latency(script, variant, n_steps, move || 2 + next() % 20)
    }

    pub(super) fn with_latency(
        script: &Script,
        variant: &str,
        n_steps: usize,
        latency_ms: impl Fn() -> u64 + 'static,
    ) -> Self {
        let driver =
            Rc::new(SimDriver::new(START_MS, script.preset(variant)).with_jitter(latency_ms));
        let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
        block_on(runner.ensure_set_up()).unwrap();
        for _ in 0..n_steps {
            assert!(block_on(runner.run_step()).unwrap().unwrap().is_as_expected());
        }
        let mut run = Self { driver, runner, log: Playback::for_script(script, variant) };
        run.read_log();
        run
    }

    pub(super) fn read_log(&mut self) {
        for event in &self.driver.world().log()[self.log.len()..] {
            self.log.push(event.clone());
        }
    }

    pub(super) fn entries(&self, lesson: &Lesson, step: Option<&str>) -> Vec<Experiment> {
        let (script, variant) = (self.runner.script(), self.runner.variant());
        let FaultList { follow_ups, faults } =
            list(&Lab::new(&self.log, script, variant, lesson, step, self.driver.now_ms()));
        let entries = [follow_ups, faults].concat();
        assert!(entries.len() <= 6);
        for entry in &entries {
            assert_eq!(
                entries.iter().filter(|other| other.title == entry.title).count(),
                1,
                "{entry:?}"
            );
        }
        entries
    }

    /// Whether the script has jobs, and each client has reached the end of its own.
    pub(super) fn has_finished_jobs(&self) -> bool {
        let (script, variant) = (self.runner.script(), self.runner.variant());
        let all = places(script, variant, &self.log, self.log.len());
        !all.is_empty() && all.iter().all(|place| place.next.is_none())
    }

    /// Runs an entry, and checks that it does what it says, in time, with a result to draw.
    pub(super) fn try_entry(&mut self, entry: &Experiment) -> Result<(), String> {
        let (start, began_ms) = (self.log.len(), self.driver.now_ms());
        let problem = |problem: &str| format!("{}: {problem}", entry.title);
        block_on(entry.clone().run(&mut self.runner))
            .map_err(|error| problem(&error.to_string()))?;
        self.read_log();
        if self.driver.now_ms() - began_ms > WAIT_MAX_MS {
            return Err(problem("too slow"));
        }
        outcomes::check(entry, self.log.names(), self.driver.world().log(), start)
            .map_err(problem)?;
        let screen = self.screen(&Lesson::default(), None).ok_or(problem("nothing to draw"))?;
        check(&self.log, &screen.snapshot, &entry.title);
        Ok(())
    }

    pub(super) fn screen(&self, lesson: &Lesson, step: Option<&str>) -> Option<Screen> {
        let (_, events) = self.log.experiment_at(self.log.len())?;
        let mut snapshot = self.log.snapshot_at(events.end);
        self.log.stage(&mut snapshot, step, &lesson.focus_of(self.runner.variant()));
        let caption = caption::of_staged(&self.log, &snapshot.emphasis, events.clone())?;
        explain::stake::tests::check(&self.log, &snapshot, &caption);
        explain::why::tests::check(&self.log, &snapshot, &caption);
        let verdict = self.log.verdict_on(snapshot.emphasis.verdict_start..events.end);
        let violated = verdict.findings().map(|finding| finding.invariant);
        Some(Screen {
            rows: visible_rows(&self.log, &snapshot),
            snapshot,
            caption,
            violated: violated.collect(),
        })
    }

    /// Runs a command as the "All controls" panel does.
    pub(super) fn enter(&mut self, command: &str) {
        let command = parse_command(&self.runner.script().declarations, command).unwrap();
        block_on(self.runner.run_experiment(None, "", &mut experiment::once(command))).unwrap();
        self.read_log();
    }

    pub(super) fn entry(&self, title: &str) -> Option<Experiment> {
        let mut entries = self.entries(&Lesson::default(), None).into_iter();
        entries.find(|entry| entry.title.starts_with(title))
    }

    /// Runs the entry whose title starts with `title`.
    pub(super) fn choose(&mut self, title: &str) -> Screen {
        self.choose_at(&Lesson::default(), None, title)
    }

    /// Like [`Self::choose`], on the page of a lesson's step.
    pub(super) fn choose_at(&mut self, lesson: &Lesson, step: Option<&str>, title: &str) -> Screen {
        let entry = self.entries(lesson, step).into_iter().find(|it| it.title.starts_with(title));
        self.try_entry(&entry.expect(title)).unwrap();
        self.screen(lesson, step).unwrap()
    }
}

impl Screen {
    /// Checks that some rows start with `expected`, in this order.
    #[track_caller]
    pub(super) fn draws(self, expected: &[&str]) -> Self {
        assert_in_order(&self.rows, expected);
        self
    }

    #[track_caller]
    pub(super) fn says(self, expected: &str) -> Self {
        assert!(self.text().contains(expected), "{}", self.text());
        self
    }

    /// The caption, and each label in brackets.
    pub(super) fn text(&self) -> String {
        let shown = self.snapshot.emphasis.shown();
        let labels = shown.map(|shown| format!(" [{}: {}]", shown.node.name(), shown.label));
        self.caption.clone() + &labels.collect::<String>()
    }
}
