//! Plays each story about a lease with stalls and reloads, and compares it with a run that has none.
//!
//! The running system's walks do the same with [`Screen`].

mod driver;

use std::rc::Rc;

use lessons::scenarios::all_scenarios;
use model_checker::challenge::SLUGS;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;
use script::driver::Driver as _;
use script::runner::Runner;
use script::sim_driver::block_on;
use script::{Command, Script, parse};

use crate::analysis::explain::caption;
use crate::diagram::sequence;
use crate::engine::faults;
use crate::engine::goal::{self, Game, Standing};
use crate::engine::job::controller::TTL_MS;
use crate::kinds;
use crate::kinds::card::{Card, Moment};
use crate::playback::{Playback, Snapshot};
use crate::testing::test_logs::{COURSE, play, played_lessons, random, shortest_win};
use driver::StallingDriver;
use test_support::sweep;

/// The scripts with a lease that stay on real time, by the start of their names.
const REAL: [(&str, &str); 1] = [("what-is-a-durable-object", "its subject is a real alarm")];

/// What a learner can read. Transactions run on real time, so only their verdicts are included.
#[derive(Debug, PartialEq)]
pub(crate) struct Screen {
    rows: Vec<String>,
    cards: Vec<Card>,
    caption: Option<String>,
    verdicts: Vec<String>,
}

impl Screen {
    pub(crate) fn new(log: &Playback, snapshot: &Snapshot, now_ms: u64) -> Self {
        let is_real = |node: &NodeId| {
            matches!(node.object_kind(), Some(ObjectKind::Transaction | ObjectKind::Account))
        };
        let mut rows = sequence::rows(log, snapshot, 0);
        rows.retain(|row| !row.nodes().into_iter().any(is_real));
        let described = rows.iter().enumerate().map(|(position, row)| {
            let label = sequence::labels::label(&rows, position, snapshot);
            format!("{:?} {label} {:?} {:?}", row.nodes(), row.tone, row.took_ms)
        });
        let clients = snapshot.clients.iter().map(|client| &client.node);
        let nodes = clients.chain(snapshot.objects.iter().map(|object| &object.node));
        let moment = Moment { snapshot, now_ms, is_running: true };
        let step = log.steps().last().map_or(0, |step| step.start)..log.len();
        let has_transaction = log.slice(step.clone()).any(|event| is_real(&event.node));
        Self {
            rows: described.collect(),
            cards: nodes.filter(|it| !is_real(it)).map(|it| kinds::card(it, moment, &[])).collect(),
            caption: caption::of_events(log, log.names(), step).filter(|_| !has_transaction),
            verdicts: log.violations().iter().map(|violation| violation.sentence.clone()).collect(),
        }
    }
}

struct Page {
    driver: Rc<StallingDriver>,
    runner: Runner<StallingDriver>,
}

impl Page {
    fn open(script: &Script, variant: &str, n_steps: usize, seed: u64) -> Self {
        let driver = Rc::new(StallingDriver::new(script.preset(variant), seed));
        let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
        block_on(runner.ensure_set_up()).unwrap();
        for _ in 0..n_steps {
            assert!(block_on(runner.run_step()).unwrap().unwrap().is_as_expected(), "{script}");
        }
        Self { driver, runner }
    }

    /// A reload loses a fault that is set for the next request, on any time.
    fn maybe_reload(&mut self) {
        if self.driver.flip_coin() && !self.runner.clients().any(|client| client.has_fault()) {
            let (script, log) =
                (self.runner.script().clone(), self.driver.inner.world().log().to_vec());
            self.runner = Runner::restore(script, Rc::clone(&self.driver), &log);
        }
    }

    fn log(&mut self) -> Playback {
        // The messages between objects arrive.
        block_on(self.runner.idle(200)).unwrap();
        let mut log = Playback::for_script(self.runner.script(), self.runner.variant());
        self.driver.inner.world().log().iter().for_each(|event| log.push(event.clone()));
        log
    }

    fn screen(&mut self) -> Screen {
        let log = self.log();
        Screen::new(&log, &log.snapshot_at(log.len()), self.driver.now_ms())
    }
}

/// Compares what `play` sees with the seed 0, and with seeds that stall.
fn assert_unchanged<T: PartialEq + std::fmt::Debug>(name: &str, play: impl Fn(u64) -> Vec<T>) {
    let calm = play(0);
    for seed in sweep::cases(1..=3) {
        let stalled = play(seed);
        for index in 0..calm.len().max(stalled.len()) {
            assert_eq!(stalled.get(index), calm.get(index), "{name}, seed {seed}");
        }
    }
}

fn scripts() -> Vec<(String, Script)> {
    let mut all: Vec<_> = all_scenarios().map(|it| (it.title.clone(), it)).collect();
    let experiment = parse(include_str!("../../../../lessons/experiments/late-payday.txt"));
    all.push(("late-payday".to_owned(), experiment.unwrap()));
    for lesson in COURSE.lessons.iter().chain(&COURSE.short_versions) {
        all.push((lesson.entry.slug.clone(), lesson.parse_script().unwrap()));
    }
    for lesson in &COURSE.lessons {
        let name = format!("{}, attempts", lesson.entry.slug);
        all.extend(lesson.attempts.as_ref().map(|it| (name, parse(&it.script).unwrap())));
    }
    all
}

#[test]
fn every_script_with_a_lease_is_held_or_has_a_reason() {
    let replay = |slug| parse(&shortest_win(slug).0.replay.script).unwrap();
    let challenges = SLUGS.map(|slug| (format!("challenge {slug}"), replay(slug)));
    for (name, script) in scripts().into_iter().chain(challenges) {
        let reason = REAL.iter().find(|(prefix, _)| name.starts_with(prefix));
        if script
            .declarations
            .leases()
            .chain(script.declarations.of_kind(ObjectKind::Server))
            .next()
            .is_some()
        {
            assert_eq!(script.holds_time, reason.is_none(), "{name}: {reason:?}");
        }
    }
}

#[test]
fn every_held_lock_has_the_same_ttl_unless_its_story_is_about_another() {
    for (name, script) in scripts().into_iter().filter(|(_, script)| script.holds_time) {
        for variant in script.variants.iter().map(|variant| variant.id.as_str()) {
            let expected_ms = match variant {
                "stale-write-1" => 300_000,
                "distant" => 1_000,
                _ => TTL_MS,
            };
            for event in play(script.clone(), variant).events() {
                if let TraceKind::LeaseGranted { ttl_ms, .. } | TraceKind::Locked { ttl_ms, .. } =
                    event.kind
                {
                    assert_eq!(ttl_ms, expected_ms, "{name} [{variant}]");
                }
            }
        }
    }
}

#[test]
fn the_same_stalls_do_change_a_script_on_real_time() {
    let text =
        "clients A\nlease orders\nstep one \"One\"\nA acquire orders ttl=30s\nA release orders";
    let screen = |seed| Page::open(&parse(text).unwrap(), "", 1, seed).screen();
    assert_ne!(screen(1), screen(0));
}

#[test]
fn sweep_stalls_and_reloads_change_no_script() {
    for (name, script) in scripts().into_iter().filter(|(_, script)| script.holds_time) {
        let others = script.variants.iter().skip(1).map(|variant| variant.id.as_str());
        for variant in others.chain([script.default_variant()]) {
            assert_unchanged(&format!("{name} [{variant}]"), |seed| {
                let (mut page, mut screens) = (Page::open(&script, variant, 0, seed), Vec::new());
                while let Some(step) = block_on(page.runner.enter_next_step()).unwrap() {
                    // A reload would also lose a request in flight.
                    let mut n_in_flight = 0;
                    for line in step.lines.into_iter().filter(|it| it.only.includes(variant)) {
                        n_in_flight +=
                            i32::from(matches!(line.command, Command::Client { start: true, .. }));
                        n_in_flight -= i32::from(matches!(line.command, Command::Finish(_)));
                        let report = block_on(page.runner.perform(line.command)).unwrap();
                        assert!(report.checks.iter().all(|it| it.met), "{name}: {report:?}");
                        if n_in_flight == 0 {
                            page.maybe_reload();
                        }
                    }
                    screens.push(page.screen());
                }
                screens
            });
        }
    }
}

#[test]
fn sweep_stalls_and_reloads_change_no_goal() {
    for (plan, _) in played_lessons().into_iter().filter(|(plan, _)| plan.script.holds_time) {
        for (goal, walk) in
            plan.goals.iter().flat_map(|it| sweep::cases(0..16).map(move |walk| (it, walk)))
        {
            let (variant, n_steps) = plan.script.find_step("", &goal.id).unwrap();
            assert_unchanged(&format!("{}, walk {walk}", goal.id), |seed| {
                let mut page = Page::open(&plan.script, variant, n_steps, seed);
                let (mut game, next, mut screens) =
                    (Game::new(goal).unwrap(), random(walk), Vec::new());
                block_on(page.runner.enter_next_step()).unwrap();
                while game.board().standing == Standing::Open {
                    let choices = game.board().choices();
                    let mut lab =
                        goal::LessonLab { runner: &mut page.runner, driver: &*page.driver };
                    block_on(game.play(&choices[next() as usize % choices.len()], &mut lab))
                        .unwrap();
                    screens.push((game.board().caption, page.screen()));
                    page.maybe_reload();
                }
                screens
            });
        }
    }
}

#[test]
fn sweep_stalls_and_reloads_change_no_fault() {
    let lessons = COURSE.lessons.iter();
    let steps = lessons.flat_map(|lesson| lesson.focus.iter().map(move |it| (lesson, it)));
    for (lesson, step) in sweep::cases(steps) {
        let script = lesson.parse_script().unwrap();
        if !script.holds_time
            || step.nodes.iter().all(|it| it.object_kind() != Some(ObjectKind::Resource))
        {
            continue;
        }
        let (variant, index) = script.find_step(&step.variant, &step.step).unwrap();
        assert_unchanged(&format!("{} [{variant}] {}", lesson.entry.slug, step.step), |seed| {
            let run_entry = |nth| {
                let mut page = Page::open(&script, variant, index + 1, seed);
                page.maybe_reload();
                let (log, now_ms) = (page.log(), page.driver.now_ms());
                let lab =
                    faults::Lab::new(&log, &script, variant, lesson, Some(&step.step), now_ms);
                let list = faults::list(&lab);
                let entry = list.follow_ups.into_iter().chain(list.faults).nth(nth)?;
                block_on(entry.clone().run(&mut page.runner)).unwrap();
                Some((entry.description, page.screen()))
            };
            (0..).map_while(run_entry).collect()
        });
    }
}
