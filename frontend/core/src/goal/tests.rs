//! Plays every goal in the simulator, and judges each run by the objects' stored state.

use std::collections::BTreeSet;

use lessons::picture::Picture;
use lessons::sim_driver::block_on;

use super::{Game, Standing};
use crate::fidelity::plays::{self, PlayedGoal};
use crate::layout::grid::tests::all_rows;
use crate::layout::grid::{Grid, Hosting, View};
use crate::layout::picture::Drawing;
use crate::layout::picture::tests::check_picture;
use crate::map::crashes::is_total_outage;
use crate::queue::latest_round;
use crate::stage::Place;
use crate::test_logs::COURSE;

/// Each goal, the state that reaches it, and the rest of the script's state.
const GOALS: [(&str, &str, &str); 21] = [
    ("lose-deposit", "ledger.balance=95", "job-lock.token=3 job-lock.holder=nothing"),
    ("beat-fence", "ledger.balance=70", "job-lock.token=2 job-lock.holder=nothing ledger.mark=2"),
    ("pay-twice", "ledger.balance=140", "job-lock.token=2 job-lock.holder=nothing"),
    ("lose-transfer", "payer.alice_balance=70 payee.bob_balance=100", ""),
    ("phase-one", "tx-1.phase=commit", "alice.available=70 bob.balance=100"),
    ("phase-two", "tx-1.phase=done_commit", "alice.balance=70 bob.balance=130"),
    ("freeze-money", "tx-1.phase=commit bob.available=100", "alice.available=70"),
    ("two-holders", "three.value=B-2", "one.value=A-1 five.value=B-2"),
    ("cut-cycle", "gateway.route=1", "deploy-lock.token=4 deploy-lock.holder=nothing"),
    ("same-token", "ledger.mark=1", "ledger.balance=120"),
    ("stop-watchdog", "job-lock.holder=B", "job-lock.token=2"),
    ("lose-sales", "shard-a.sold=13", "shard-b.total=13"),
    ("split-decision", "alice.balance=70 bob.tx-1=aborted", ""),
    ("reach-majority", "bob.balance=130", "alice.balance=70"),
    ("match-etag", "prices.ticket=15 job-lock.token=2", ""),
    ("overdraw", "alice.balance=-60", "bob.balance=180 carol.balance=180"),
    ("escape-recovery", "alice.tx-1=prepared", "tx-1.phase=preparing"),
    ("freeze-all", "alice.tx-1=prepared erin.tx-3=prepared", ""),
    ("pass-fence", "ledger.price=95", "ledger.mark=3"),
    ("split-wallet", "shard-1.balance=110", "shard-5.balance=20"),
    ("serve-rush", "", ""),
];

fn played(id: &str) -> &'static PlayedGoal {
    assert_eq!(plays::GOALS.len(), GOALS.len());
    plays::GOALS.iter().find(|played| played.goal.id == id).unwrap()
}

#[test]
fn the_script_reaches_each_goal_in_rows_that_fit() {
    for (goal, reached, rest) in GOALS {
        let mut run = played(goal).scripted();
        assert!(run.has(reached) && run.has(rest), "{goal}");
        let (log, mut snapshot) = run.staged(played(goal).step());
        snapshot.emphasis.show_scripted_damage(played(goal).step());
        // The diagram in a 1366×680 window.
        let hosting = Some(Hosting { is_simulated: false, has_own_clients: true });
        let view = View { width: 860.0, height: 520.0, hosting, ..View::default() };
        let grid = Grid::new(&log, &snapshot, view);
        assert!(
            snapshot.emphasis.picture.is_some() || grid.above().iter().all(|row| !row.is_in_step),
            "{goal}"
        );
    }
}

#[test]
fn a_run_wins_exactly_if_it_reaches_the_goal_and_the_lesson_continues_from_it() {
    for (goal, reached, rest) in GOALS {
        let (played, mut misses) = (played(goal), BTreeSet::new());
        for play @ plays::Play { moves, board } in &played.plays {
            let mut run = played.replay(play);
            let (log, mut snapshot) = run.staged(played.step());
            // A rejected purchase also leaves $70.
            let has_event = |tag| log.events().any(|event| event.kind.tag() == tag);
            let last_client = log.events().rfind(|event| event.node.is_client());
            let is_reached = run.has(reached)
                && last_client.is_some_and(|it| it.node.name() != "Ops")
                && !has_event("write_refused")
                && (goal != "match-etag"
                    || log.events().filter(|it| it.kind.tag() == "write_applied").count() > 2);
            assert_eq!(board.standing == Standing::Won, is_reached, "{goal}: {moves:?}");
            if board.caption.starts_with("No harm") {
                let balances = match goal {
                    "lose-deposit" => "ledger.balance=115",
                    "beat-fence" => "ledger.balance=10",
                    "pay-twice" => "ledger.balance=120",
                    _ if run.has("payer.alice_balance=70") => "payee.bob_balance=130",
                    _ => "payer.alice_balance=100 payee.bob_balance=100",
                };
                assert!(run.has(balances), "{goal}: {moves:?}");
            }
            if let ("freeze-all", Some(Picture::Map(map))) = (goal, &played.step().picture) {
                assert_eq!(is_total_outage(map, &log), is_reached, "{moves:?}");
            }
            snapshot.emphasis.show_scripted_damage(played.step());
            check_picture(&log, &snapshot, &format!("{goal}: {moves:?}"));
            if goal == "serve-rush" {
                let round = latest_round(&log, &snapshot);
                assert!(round.len() == 6 && round.iter().all(|it| it.is_done && it.end_ms < 1_100));
            }
            if is_reached {
                assert!(run.has(rest), "{goal}: {moves:?}");
                let later = block_on(run.runner.run_to_end()).unwrap();
                assert!(later.iter().all(|step| step.is_as_expected()), "{goal}: {moves:?}");
            }
            misses.extend(board.miss);
        }
        assert!(played.plays.iter().any(|play| play.board.standing == Standing::Won), "{goal}");
        assert_eq!(misses, played.goal.misses.iter().map(|(id, _)| &**id).collect(), "{goal}");
    }
}

#[test]
fn a_goal_about_a_clock_shows_its_jump() {
    for goal in ["two-holders", "stop-watchdog"] {
        let (log, snapshot) = played(goal).scripted().staged(played(goal).step());
        assert!(all_rows(&log, &snapshot).iter().any(|row| row.text.contains("clock is set")));
    }
}

#[test]
fn every_control_is_on_something_that_its_step_draws() {
    let mut gaps = Vec::new();
    for played in GOALS.map(|(goal, ..)| played(goal)) {
        let (log, snapshot) = played.begin().0.staged(played.step());
        let grid =
            Grid::new(&log, &snapshot, View { width: 390.0, height: 320.0, ..View::default() });
        let map = played
            .step()
            .picture
            .as_ref()
            .map(|it| Drawing::new(it, &log, &snapshot, (390.0, 320.0)));
        for control in Game::new(&played.goal).unwrap().board().controls {
            let is_drawn = match (&control.place, &map) {
                (Place::Card(name), Some(map)) => map.boxes.iter().any(|it| it.node.name() == name),
                (Place::Card(name), None) => {
                    grid.columns.iter().any(|it| it.nodes.iter().map(|it| it.name()).eq([name]))
                }
                (Place::Dependency(name), Some(map)) => {
                    map.dependencies.iter().any(|it| it.node.name() == name)
                }
                (Place::Gap { before, .. }, _) => {
                    let focus =
                        COURSE.focus.iter().find(|it| it.goals.contains(&played.goal)).unwrap();
                    let code = focus
                        .listings
                        .iter()
                        .find(|it| it.id == played.step().listings[0])
                        .unwrap();
                    gaps.extend(code.lines[..*before].last().map(|line| line.html.clone()));
                    true
                }
                (place, _) => *place == Place::Text,
            };
            assert!(is_drawn, "{}: {}", played.goal.id, control.label);
        }
    }
    // A gap is a line's number, so an edit of its listing could move it.
    let above = [
        "wait for the votes",
        "ABORT",
        "resend",
        "on transfer",
        "collect",
        "send the",
        "write(",
        "AUDIT",
        "}",
    ];
    assert_eq!(gaps.len(), above.len());
    gaps.iter().zip(above).for_each(|(line, text)| assert!(line.contains(text), "{line}"));
}
