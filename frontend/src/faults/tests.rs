use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::*;
use lessons::driver::Driver as _;
use lessons::focus::Focus;
use lessons::runner::Runner;
use lessons::scenarios::{READY_SCENARIOS, all_scenarios};
use lessons::script::{Script, parse};
use lessons::sim_driver::{SimDriver, block_on};
use protocol::hash::fnv1a_64;
use protocol::trace::{TraceEvent, TraceKind};

use super::*;
use crate::explain::summary::summarize;
use crate::playback::Playback;
use crate::session::steps::Press;
use crate::session::{Mode, Session, empty_playback};
use crate::test_logs::{COURSE, START_MS};

/// A seeded sequence of numbers.
fn random(seed: u64) -> impl Fn() -> u64 {
    let count = Cell::new(0_u64);
    move || {
        count.set(count.get() + 1);
        fnv1a_64(count.get().to_le_bytes().into_iter().chain(seed.to_le_bytes())) >> 32
    }
}

/// A simulated run with seeded latencies.
struct Run {
    driver: Rc<SimDriver>,
    runner: Runner<SimDriver>,
    log: Playback,
}

impl Run {
    fn at(script: &Script, variant: &str, n_steps: usize, seed: u64) -> Self {
        let next = random(seed);
        Self::with_latency(script, variant, n_steps, move || 2 + next() % 20)
    }

    fn with_latency(
        script: &Script,
        variant: &str,
        n_steps: usize,
        latency_ms: impl Fn() -> u64 + 'static,
    ) -> Self {
        let driver =
            Rc::new(SimDriver::new(START_MS, script.preset(variant)).with_jitter(latency_ms));
        let mut runner = Runner::with_variant(script.clone(), variant, Rc::clone(&driver));
        block_on(runner.ensure_set_up()).unwrap();
        for _ in 0..n_steps {
            assert!(block_on(runner.run_step()).unwrap().unwrap().is_as_expected());
        }
        let mut run = Self { driver, runner, log: empty_playback(script, variant) };
        run.read_log();
        run
    }

    fn read_log(&mut self) {
        for event in &self.driver.world().log()[self.log.len()..] {
            self.log.push(event.clone());
        }
    }

    fn entries(&self, focus: &Focus, step: Option<&str>) -> Vec<Experiment> {
        let (script, variant) = (self.runner.script(), self.runner.variant());
        let FaultList { follow_ups, faults } =
            list(&Lab::new(&self.log, script, variant, focus, step, self.driver.now_ms()));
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

    /// Runs an entry, and checks that it does what it says, in time, with a result to draw.
    fn try_entry(&mut self, entry: &Experiment) -> Result<(), String> {
        let (start, began_ms) = (self.log.len(), self.driver.now_ms());
        let problem =
            |problem: &str| Err(format!("{}: {problem}: {:?}", entry.title, entry.commands));
        if let Err(error) = block_on(entry.clone().run(&mut self.runner)) {
            return problem(&error.to_string());
        }
        self.read_log();
        if self.driver.now_ms() - began_ms > WAIT_MAX_MS {
            return problem("too slow");
        }
        if !keeps_promise(&entry.title, &self.driver.world().log()[start..]) {
            return problem("the fault did not happen");
        }
        match summarize(&self.log, &(start..self.log.len()).into()) {
            Some(_) => Ok(()),
            // A lock server has no room for a note, so only the caption says this.
            None if entry.title.starts_with("Heal the partition at server") => Ok(()),
            None => problem("nothing to draw"),
        }
    }

    /// Runs the entry whose title starts with `title`, and returns its caption and labels.
    fn choose(&mut self, title: &str) -> String {
        let (entries, start) = (self.entries(&Focus::default(), None), self.log.len());
        self.try_entry(entries.iter().find(|entry| entry.title.starts_with(title)).expect(title))
            .unwrap();
        let summary = summarize(&self.log, &(start..self.log.len()).into()).unwrap();
        let shown = self.log.snapshot_at(self.log.len()).emphasis.consequences;
        let labels = shown.iter().map(|shown| format!(" [{}: {}]", shown.node.name(), shown.label));
        summary.caption + &labels.collect::<String>()
    }
}

fn keeps_promise(title: &str, events: &[TraceEvent]) -> bool {
    let has_in_order = |tags: &[&str]| {
        let mut found = events.iter().map(|event| event.kind.tag());
        tags.iter().all(|tags| found.any(|tag| tags.split('|').any(|wanted| wanted == tag)))
    };
    let moves_clock = events.iter().any(|event| matches!(event.kind, TraceKind::ClockSet { .. }));
    let expected: &[&str] = match title.split(' ').next().unwrap() {
        "Jump" => return moves_clock,
        "Pause" => &["client_paused", "belief_gained"],
        "Write" => &["write_applied|write_refused"],
        "Transfer" | "Try" => &["prepared|prepare_refused"],
        "Lose" => &["reply_dropped", "reply_received"],
        "Crash" if title.ends_with("is told") => &["hold_committed", "crashed"],
        "Crash" if title.contains("the coordinator") => &["prepared", "prepared", "crashed"],
        "Crash" => &["crashed"],
        "Partition" => &["prepared", "prepared", "message_failed"],
        "Restart" => &["restarted"],
        "Resume" => &["client_resumed"],
        "Heal" => &["faults_set"],
        "Let" => &["alarm_fired"],
        "Delete" => &["belief_gained"],
        _ => panic!("no check for {title}"),
    };
    has_in_order(expected) && !moves_clock
}

/// Returns from the experiments in `log` as the page does, and finishes the lesson.
fn return_and_finish(
    script: &Script,
    variant: &str,
    step: usize,
    log: Playback,
    step_end: usize,
    seed: u64,
) {
    let plan = Owner::new().with(|| {
        let session = Session::new("", script.clone());
        session.variant.set(variant.to_owned());
        session.mode.set(Mode::Simulated);
        session.playback.set(log);
        session.step.set(step);
        untrack(|| {
            assert_eq!(session.next_press(), Press::Restore(step + 1));
            // The step's last messages may still arrive before the experiment begins.
            let (log, end) = (session.playback.read(), session.end_of_step(step));
            assert!(end >= step_end && log.experiment_at(end).is_none());
            assert!(log.experiment_at(end + 1).is_some(), "grading sees only the step's events");
            session.replay_plan(session.return_step(), true)
        })
    });
    let rest = block_on(Run::at(script, variant, plan.up_to, seed).runner.run_to_end()).unwrap();
    assert_eq!(step + rest.len(), script.steps_of(variant).count());
    assert!(rest.iter().all(|report| report.is_as_expected()));
}

#[test]
fn every_lesson_survives_every_entry_at_every_step() {
    let (mut problems, mut n_tried, next) = (Vec::new(), 0, random(65));
    for (lesson, focus) in COURSE.lessons.iter().zip(&COURSE.focus) {
        let script = parse(&lesson.script).unwrap();
        for variant in script.variants.iter().map(|variant| variant.id.as_str()) {
            let steps: Vec<_> = script.steps_of(variant).map(|step| step.id.as_str()).collect();
            for n_run in 0..=steps.len() {
                let (place, seed) = (format!("{} {variant} {n_run}", lesson.entry.slug), next());
                let before = Run::at(&script, variant, n_run, seed);
                let mut tried = Vec::new();
                // While a question is open, the diagram already shows the next step's objects.
                for open in [steps[..n_run].last(), steps.get(n_run).or(steps.last())]
                    .map(Option::<&&str>::copied)
                {
                    let entries = before.entries(focus, open);
                    assert!(!entries.is_empty(), "{place}");
                    for entry in entries {
                        if tried.contains(&entry) {
                            continue;
                        }
                        let mut run = Run::at(&script, variant, n_run, seed);
                        let result = run.try_entry(&entry).and_then(|()| {
                            let later = run.entries(focus, open);
                            let result = run.try_entry(&later[next() as usize % later.len()]);
                            result.map_err(|problem| format!("after {}: {problem}", entry.title))
                        });
                        problems.extend(result.err().map(|problem| format!("{place}: {problem}")));
                        return_and_finish(
                            &script,
                            variant,
                            n_run,
                            run.log,
                            before.log.len(),
                            next(),
                        );
                        tried.push(entry);
                    }
                }
                n_tried += tried.len();
            }
        }
    }
    assert!(problems.is_empty(), "{} of {n_tried}:\n{}", problems.len(), problems.join("\n"));
    assert!(n_tried > 1_000, "{n_tried}");
}

#[test]
fn random_experiments_in_each_example_record_a_script_that_replays() {
    let effects = |log: &Playback| {
        let count = |tag| log.events().filter(|event| event.kind.tag() == tag).count();
        ["lease_granted", "write_applied", "write_refused", "hold_committed", "crashed"].map(count)
    };
    for text in all_scenarios() {
        for seed in 0..12 {
            let (script, next) = (parse(text).unwrap(), random(seed));
            let mut run = Run::at(&script, "", script.steps.len(), seed);
            run.runner.start_recording();
            for _ in 0..6 {
                let entries = run.entries(&Focus::default(), None);
                let Some(entry) = entries.get(next() as usize % entries.len().max(1)) else {
                    break;
                };
                run.try_entry(entry)
                    .unwrap_or_else(|problem| panic!("{problem}\n{}", run.runner.script()));
            }
            let recorded = parse(&run.runner.script().to_string()).unwrap();
            let replay = Run::at(&recorded, "", recorded.steps.len(), seed);
            assert_eq!(effects(&replay.log), effects(&run.log), "{recorded}");
        }
    }
}

#[test]
fn a_slow_connection_does_not_lengthen_an_experiments_ttl() {
    let mut run = Run::with_latency(&parse(READY_SCENARIOS[0]).unwrap(), "", 0, || 190);
    run.choose("Lose a response");
    run.choose("Pause A");
    assert!(
        run.log
            .events()
            .any(|event| matches!(event.kind, TraceKind::LeaseGranted { ttl_ms: 1_000, .. }))
    );
}

#[test]
fn the_ready_scenarios_state_each_result() {
    let complete = "delivers the COMMIT in its log. The transfer is complete.";
    let both_stuck = "Alice and Bob voted yes, and can't commit or abort alone.";
    let bob_stuck = ". Bob voted yes, and can't commit or abort alone. [bob: $30 stuck in doubt]";
    let check = |scenario: usize, choices: &[(&str, &str)]| {
        let mut run = Run::at(&parse(READY_SCENARIOS[scenario]).unwrap(), "", 0, 1);
        for (title, expected) in choices {
            let result = run.choose(title);
            assert!(result.contains(expected), "{title}: {result}");
        }
        assert_eq!(run.log.violations(), []);
    };
    check(
        0,
        &[
            ("Pause A", "with token 2. A is paused, and doesn't know that it has lost the lease."),
            ("Write with a stale", "[ledger: stale write blocked: $120 is safe]"),
            ("Lose", "[ledger: retry not applied twice]"),
            ("Crash", "its storage survives"),
            ("Restart", "restarts from storage"),
            ("Write with a stale", "with token 3 is rejected"),
        ],
    );
    check(
        1,
        &[
            ("Crash the coordinator before it decides", both_stuck),
            ("Try to spend", "[alice: can't spend money in doubt]"),
            ("Restart", "had logged no decision, and now decides ABORT. No money moves."),
        ],
    );
    check(1, &[("Crash the coordinator before it tells", both_stuck), ("Restart", complete)]);
    check(1, &[("Crash the coordinator before Bob", bob_stuck), ("Restart", complete)]);
    check(
        1,
        &[
            ("Crash the coordinator before it tells", both_stuck),
            ("Crash the coordinator before Bob", ". Bob voted yes"),
        ],
    );
    check(1, &[("Partition Bob", bob_stuck), ("Heal", complete)]);
}

#[test]
fn reading_while_a_participant_is_in_doubt_records_no_wait() {
    for (fault, recovery, first_line) in [
        ("Crash the coordinator before it tells", "Restart", "restart tx-1"),
        ("Partition Bob", "Heal", "heal bob"),
    ] {
        let mut run = Run::at(&parse(READY_SCENARIOS[1]).unwrap(), "", 0, 1);
        run.runner.start_recording();
        run.choose(fault);
        while run.driver.now_ms() < START_MS + 30_000 {
            assert!(run.driver.idle(), "the participant keeps asking");
        }
        run.read_log();
        run.choose(recovery);
        assert_eq!(run.runner.script().steps[1].lines[0].command.to_string(), first_line);
    }
}
