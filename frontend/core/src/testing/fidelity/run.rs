//! Every story that the course tells, and its simulated runs.

use std::rc::Rc;

use lessons::lesson::{Lesson, StepFocus};
use script::driver::Driver as _;
use script::parse;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};
use script::{Command, Line, ObjectCommand, Script};

use super::recorder::Recorder;
use crate::engine::command;
use crate::engine::goal::LessonLab;
use crate::playback::{Playback, Snapshot};
use crate::testing::test_logs::{COURSE, START_MS};

/// One variant of a lesson, of a talk or of a lesson's attempts.
pub(crate) struct Story {
    pub(super) slug: String,
    pub(super) variant: String,
    pub(super) script: Script,
    /// Its focus has only this variant's steps.
    pub(super) lesson: Lesson,
}

impl Story {
    pub(super) fn new(slug: &str, variant: &str, script: &Script, lesson: &Lesson) -> Self {
        let mut lesson = lesson.clone();
        lesson.focus.retain(|step| step.variant == variant);
        Self { slug: slug.to_owned(), variant: variant.to_owned(), script: script.clone(), lesson }
    }

    pub(super) fn name(&self) -> String {
        format!("{} {}", self.slug, self.variant)
    }

    pub(super) fn run(&self, n_steps: usize) -> Run<'_> {
        let lab = SimDriver::new(START_MS, self.script.preset(&self.variant));
        let driver = Rc::new(Recorder::new(lab));
        let mut runner = Runner::new(self.script.clone(), &self.variant, Rc::clone(&driver));
        block_on(runner.ensure_set_up()).unwrap();
        for _ in 0..n_steps {
            assert!(block_on(runner.run_step()).unwrap().unwrap().is_as_expected());
            block_on(runner.idle(200)).unwrap();
        }
        Run { story: self, runner, driver }
    }

    pub(super) fn run_to_end(&self) -> Run<'_> {
        self.run(self.lesson.focus.len())
    }
}

pub(super) fn is_rule(line: &Line) -> bool {
    matches!(line.command, Command::Object(_, ObjectCommand::Rules(_)))
}

fn variants(slug: &str, script: &Script, lesson: &Lesson) -> Vec<Story> {
    script.variants.iter().map(|variant| Story::new(slug, &variant.id, script, lesson)).collect()
}

/// The lessons and their short versions.
pub(super) fn lessons() -> impl Iterator<Item = Story> {
    let all = COURSE.lessons.iter().chain(&COURSE.short_versions);
    all.flat_map(|lesson| variants(&lesson.entry.slug, &lesson.parse_script().unwrap(), lesson))
}

/// The scripted repairs and what-ifs.
pub(super) fn attempts() -> impl Iterator<Item = Story> {
    COURSE.lessons.clone().into_iter().flat_map(|mut lesson| {
        let Some(attempts) = lesson.attempts.clone() else { return Vec::new() };
        lesson.focus.clone_from(&attempts.steps);
        variants(&lesson.entry.slug, &parse(&attempts.script).unwrap(), &lesson)
    })
}

pub(crate) struct Run<'a> {
    pub(super) story: &'a Story,
    pub(crate) runner: Runner<Recorder>,
    pub(super) driver: Rc<Recorder>,
}

impl Run<'_> {
    pub(super) fn lab(&mut self) -> LessonLab<'_, Recorder> {
        LessonLab { runner: &mut self.runner, driver: &*self.driver }
    }

    /// Whether the objects store all of `fields`, as in `ledger.balance=95 ledger.mark=2`.
    pub(crate) fn has(&mut self, fields: &str) -> bool {
        fields.split_whitespace().all(|field| {
            let expectation = format!("expect {field}");
            block_on(command::perform(&mut self.runner, &expectation)).unwrap().1.checks[0].met
        })
    }

    pub(crate) fn log(&self) -> Playback {
        let mut log = Playback::for_script(&self.story.script, &self.story.variant);
        block_on(self.driver.log_after(0)).unwrap().into_iter().for_each(|event| log.push(event));
        log
    }

    /// What the page of `step` shows of the whole log.
    pub(crate) fn staged(&self, step: &StepFocus) -> (Playback, Snapshot) {
        let log = self.log();
        let mut snapshot = log.snapshot_at(log.len());
        log.stage(&mut snapshot, Some(&step.step), &self.story.lesson.focus);
        log.reword(&mut snapshot, &self.story.lesson.focus);
        (log, snapshot)
    }
}
