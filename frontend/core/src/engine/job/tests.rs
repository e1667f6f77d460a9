use lessons::lesson::Lesson;
use lessons::scenarios::all_scenarios;

use super::*;
use crate::analysis::explain::caption;
use crate::engine::faults::{self, Experiment, Lab};
use crate::engine::simulation::{START_MS, Simulation};
use crate::engine::stage::Place;

/// The first example's job, before any step.
fn billing() -> Simulation {
    let script = Script { steps: Vec::new(), ..all_scenarios().next().unwrap() };
    let mut simulation = Simulation::new(script, START_MS);
    let set_up = simulation.run(async |runner| {
        runner.start_recording();
        runner.ensure_set_up().await
    });
    set_up.unwrap();
    simulation
}

fn plan<T>(simulation: &Simulation, plan: impl FnOnce(&Lab<'_>) -> T) -> T {
    plan(&Lab::new(
        &simulation.playback(),
        simulation.script(),
        "",
        &Lesson::default(),
        None,
        START_MS,
    ))
}

/// Runs an experiment, and returns its caption.
fn run(simulation: &mut Simulation, experiment: Experiment) -> String {
    simulation.run(async |runner| experiment.run(runner).await).unwrap();
    let log = simulation.playback();
    caption::of_events(&log, log.names(), log.latest_step_start(log.len())..log.len()).unwrap()
}

fn choose(simulation: &mut Simulation, title: &str) -> String {
    let list = plan(simulation, faults::list);
    let all = Vec::from_iter(list.follow_ups.into_iter().chain(list.faults));
    let titles = Vec::from_iter(all.iter().map(|it| it.title.clone()));
    let entry = all.into_iter().find(|it| it.title == title);
    run(simulation, entry.unwrap_or_else(|| panic!("{title} is not among {titles:?}")))
}

#[test]
fn a_pause_in_a_gap_outlasts_the_lock_and_marks_its_line() {
    let mut lab = billing();
    let client = Label::try_from("worker-1").unwrap();
    let pause = plan(&lab, |lab| faults::pause_before(lab, &client, 11)).unwrap();
    run(&mut lab, pause);
    let (log, script) = (lab.playback(), lab.script().clone());
    let latest = log.snapshot_at(log.len());
    let markers = crate::workbench::gutter::markers(&script, "", &log, &latest);
    let marked = Vec::from_iter(markers.iter().map(|it| (it.line, it.is_paused)));
    assert_eq!(marked, [(15, true), (11, false)]);
    let enabled = controls(&script, "", &log, &latest).into_iter().filter(|it| it.is_enabled);
    let cards = enabled.filter(|it| matches!(it.place, Place::Card(_))).map(|it| it.name());
    assert_eq!(Vec::from_iter(cards), ["Step worker-2: lock"]);

    choose(&mut lab, "Run the rest of worker-2's job");
    choose(&mut lab, "Resume worker-1");
    let n_sent = |log: &Playback| {
        log.events()
            .filter(|it| {
                it.node.name() == "worker-1" && matches!(it.kind, TraceKind::RequestSent { .. })
            })
            .count()
    };
    assert_eq!(n_sent(&lab.playback()), n_sent(&log), "a resume sends nothing");
    let caption = choose(&mut lab, "Run the rest of worker-1's job");
    assert!(caption.contains("and paused, and its lock expired"), "{caption}");
    assert!(caption.contains("`stripe.charged` is $98"), "{caption}");
}

#[test]
fn a_lost_response_and_a_crash_strike_the_jobs_next_line() {
    let cases: [(usize, &[&str]); 2] = [
        (12, &["Lose the response to worker-1's charge request"]),
        (13, &["Crash worker-1 in its job", "Wait until the locks expire"]),
    ];
    for (line, titles) in cases {
        let mut lab = billing();
        let command = format!("worker-1 continue to {line}");
        let command = script::parse_command(&lab.script().declarations, &command).unwrap();
        lab.run(async |runner| runner.perform(command).await.map(drop)).unwrap();
        titles.iter().for_each(|title| _ = choose(&mut lab, title));
        let caption = choose(&mut lab, "Run the rest of worker-1's job");
        assert!(caption.contains("`stripe.charged` is $98"), "{caption}");
    }
}

#[test]
fn a_request_that_times_out_can_be_delivered_after_every_job_has_ended() {
    let mut lab = billing();
    let command = script::parse_command(&lab.script().declarations, "worker-1 continue to 12");
    lab.run(async |runner| runner.perform(command.unwrap()).await.map(drop)).unwrap();
    choose(&mut lab, "Hold worker-1's charge request until it times out");
    choose(&mut lab, "Run the rest of worker-1's job");
    choose(&mut lab, "Run the rest of worker-2's job");
    let caption = choose(&mut lab, "Deliver worker-1's held request");
    assert!(caption.contains("timed out") && caption.contains("arrived late"), "{caption}");
    assert!(caption.contains("`stripe.charged` is $98"), "{caption}");
    assert_eq!(plan(&lab, faults::list).follow_ups, []);
}
