//! Plays every goal in the simulator, and judges each run by the objects' stored state.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lessons::focus::Focus;
use lessons::runner::Runner;
use lessons::script::parse_command;
use lessons::sim_driver::{SimDriver, block_on};

use super::*;
use crate::layout::grid::tests::all_rows;
use crate::layout::grid::{Grid, Reading, View};
use crate::layout::picture::tests::check_picture;
use crate::playback::{Playback, Snapshot};
use crate::queue::latest_round;
use crate::session::plan::Plan;
use crate::test_logs::{played_lessons, random};

const N_WALKS: u64 = 150;

/// Each goal, the state that reaches it, the rest of the script's state, and its number of kinds of miss.
const GOALS: [(&str, &str, &str, usize); 22] = [
    ("lose-deposit", "ledger.balance=95", "job-lock.token=3 job-lock.holder=nothing", 4),
    (
        "beat-fence",
        "ledger.balance=70",
        "job-lock.token=2 job-lock.holder=nothing ledger.mark=2",
        3,
    ),
    ("pay-twice", "ledger.balance=140", "job-lock.token=2 job-lock.holder=nothing", 5),
    ("pay-once", "ledger.balance=120", "job-lock.token=2 job-lock.holder=nothing", 5),
    ("lose-transfer", "payer.alice_balance=70 payee.bob_balance=100", "", 3),
    ("phase-one", "tx-1.phase=commit", "alice.available=70 bob.balance=100", 1),
    ("phase-two", "tx-1.phase=done_commit", "alice.balance=70 bob.balance=130", 0),
    ("freeze-money", "tx-1.phase=commit bob.available=100", "alice.available=70", 3),
    ("two-holders", "three.value=B-2", "one.value=A-1 five.value=B-2", 3),
    ("cut-cycle", "gateway.route=1", "deploy-lock.token=4 deploy-lock.holder=nothing", 2),
    ("same-token", "ledger.mark=1", "ledger.balance=120", 2),
    ("stop-watchdog", "job-lock.holder=B", "job-lock.token=2", 2),
    ("lose-sales", "shard-a.sold=13", "shard-b.total=13", 2),
    ("split-decision", "alice.balance=70 bob.tx-1=aborted", "", 4),
    ("reach-majority", "bob.balance=130", "alice.balance=70", 0),
    ("match-etag", "prices.ticket=15 job-lock.token=2", "", 2),
    ("overdraw", "alice.balance=-60", "bob.balance=180 carol.balance=180", 1),
    ("escape-recovery", "alice.tx-1=prepared", "tx-1.phase=preparing", 2),
    ("freeze-all", "alice.tx-1=prepared erin.tx-3=prepared", "", 1),
    ("pass-fence", "ledger.price=95", "ledger.mark=3", 2),
    ("split-wallet", "shard-1.balance=110", "shard-5.balance=20", 3),
    ("serve-rush", "", "", 0),
];

struct Run {
    runner: Runner<SimDriver>,
    driver: Rc<SimDriver>,
}

impl Run {
    fn before(plan: &Plan, goal: &str) -> Self {
        let script = (*plan.script).clone();
        let (variant, _) = plan.script.find_step("", goal).unwrap();
        let driver = Rc::new(SimDriver::new(1_000_000, script.preset(variant)));
        let mut runner = Runner::timed(script, variant, Rc::clone(&driver));
        while runner.next_step().unwrap().id != goal {
            block_on(runner.run_step()).unwrap();
        }
        Self { runner, driver }
    }

    /// Makes random moves, up to a minute apart. A few ordinary ones come first, to reach late lines.
    fn play(&mut self, goal: &str, seed: u64) -> (Board, Vec<Choice>) {
        let (mut game, next, mut moves) = (Game::new(goal).unwrap(), random(seed), Vec::new());
        block_on(self.runner.enter_next_step()).unwrap();
        let mut lab = Lab { runner: &mut self.runner, driver: &*self.driver };
        while game.board().standing == Standing::Open {
            let choices = game.board().choices();
            assert!(!choices.is_empty() && moves.len() < 200, "{goal} is stuck: {moves:?}");
            let is_first = (moves.len() as u64) < seed % 6;
            let choice = &choices[if is_first { 0 } else { next() as usize % choices.len() }];
            moves.push(choice.clone());
            block_on(lab.runner.idle(next() % 2 * 60_000)).unwrap();
            block_on(game.play(choice, &mut lab)).unwrap_or_else(|it| panic!("{it}: {moves:?}"));
            assert!(game.board().caption.chars().count() <= 110, "{}", game.board().caption);
        }
        (game.board(), moves)
    }

    fn has(&mut self, fields: &str) -> bool {
        fields.split_whitespace().all(|field| {
            let command = parse_command(&self.runner.script().cast, &format!("expect {field}"));
            block_on(self.runner.perform(command.unwrap())).unwrap().checks[0].met
        })
    }

    fn staged(&self, focus: &Focus, goal: &str) -> (Playback, Snapshot) {
        let variant = self.runner.variant();
        let mut log = Playback::for_script(self.runner.timed_script(), variant);
        self.driver.world().log().iter().for_each(|event| log.push(event.clone()));
        let mut snapshot = log.snapshot_at(log.len());
        log.stage(&mut snapshot, Some(goal), &focus.steps_of(variant));
        let step = focus.steps.iter().find(|step| step.step == goal).unwrap();
        snapshot.emphasis.show_scripted_damage(step);
        (log, snapshot)
    }
}

fn lessons_by_goal() -> BTreeMap<String, (Plan, Focus)> {
    let mut all = BTreeMap::new();
    for lesson in played_lessons() {
        all.extend(lesson.0.goals.iter().map(|goal| (goal.id.clone(), lesson.clone())));
    }
    assert_eq!(all.len(), GOALS.len());
    all
}

#[test]
fn the_script_reaches_each_goal_in_rows_that_fit() {
    let lessons = lessons_by_goal();
    for (goal, reached, rest, _) in GOALS {
        let (plan, focus) = &lessons[goal];
        let mut run = Run::before(plan, goal);
        assert!(block_on(run.runner.run_step()).unwrap().unwrap().is_as_expected());
        assert!(run.has(reached) && run.has(rest), "{goal}");
        let (log, snapshot) = run.staged(focus, goal);
        // The diagram beside the code, in a 1366×680 window.
        let view =
            View { width: 593.0, height: 521.0, has_controls: false, reading: Reading::default() };
        let grid = Grid::new(&log, &snapshot, view);
        assert!(
            snapshot.emphasis.picture.is_some() || grid.above().iter().all(|row| !row.is_in_step),
            "{goal}"
        );
    }
}

#[test]
fn a_run_wins_exactly_if_it_reaches_the_goal_and_the_lesson_continues_from_it() {
    let lessons = lessons_by_goal();
    for (goal, reached, rest, n_misses) in GOALS {
        let mut captions = BTreeSet::new();
        for seed in 0..N_WALKS {
            let mut run = Run::before(&lessons[goal].0, goal);
            let (board, moves) = run.play(goal, seed);
            let log = run.driver.world().log().to_vec();
            // A rejected purchase also leaves $70.
            let has_event = |tag| log.iter().any(|event| event.kind.tag() == tag);
            let last_client = log.iter().rfind(|event| event.node.is_client());
            let is_reached = run.has(reached)
                && last_client.is_some_and(|it| it.node.name() != "Ops")
                && !has_event("write_refused")
                && has_event("write_repeated") == (goal == "pay-once");
            assert_eq!(board.standing == Standing::Won, is_reached, "{goal}: {moves:?}");
            if board.caption.starts_with("No harm") {
                let balances = match goal {
                    "lose-deposit" => "ledger.balance=115",
                    "beat-fence" => "ledger.balance=10",
                    "pay-twice" | "pay-once" => "ledger.balance=120",
                    _ if run.has("payer.alice_balance=70") => "payee.bob_balance=130",
                    _ => "payer.alice_balance=100 payee.bob_balance=100",
                };
                assert!(run.has(balances), "{goal}: {moves:?}");
            }
            let (playback, snapshot) = run.staged(&lessons[goal].1, goal);
            check_picture(&playback, &snapshot, &format!("{goal}: {moves:?}"));
            if goal == "serve-rush" {
                let round = latest_round(&playback, &snapshot);
                assert!(round.len() == 6 && round.iter().all(|it| it.is_done && it.end_ms < 1_100));
            }
            if is_reached {
                assert!(run.has(rest), "{goal}: {moves:?}");
                let later = block_on(run.runner.run_to_end()).unwrap();
                assert!(later.iter().all(|step| step.is_as_expected()), "{goal}: {moves:?}");
            }
            captions.insert(board.caption);
        }
        assert_eq!(captions.len(), n_misses + 1, "{goal}: {captions:#?}");
    }
}

#[test]
fn a_game_runs_the_function_that_its_step_shows() {
    for (goal, (plan, focus)) in lessons_by_goal() {
        let (variant, index) = plan.script.find_step("", &goal).unwrap();
        let shown =
            focus.listings_at(variant, index + 1).into_iter().next().and_then(Program::of_listing);
        match Game::new(&goal).unwrap().0 {
            Kind::Race(game) => assert_eq!(Some(game.calls[0].program()), shown.as_ref()),
            Kind::Retry(game) => assert_eq!(Some(game.call.program()), shown.as_ref()),
            _ => {}
        }
    }
}

#[test]
fn a_goal_about_a_clock_shows_its_jump() {
    let lessons = lessons_by_goal();
    for goal in ["two-holders", "stop-watchdog"] {
        let mut run = Run::before(&lessons[goal].0, goal);
        block_on(run.runner.run_step()).unwrap();
        let (log, snapshot) = run.staged(&lessons[goal].1, goal);
        assert!(all_rows(&log, &snapshot).iter().any(|row| row.text.contains("clock is set")));
    }
}
