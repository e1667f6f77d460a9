use lessons::lesson::Lesson;
use lessons::scenarios::all_scenarios;
use script::search::{Search, Status};
use script::{parse, with_steps};

use super::*;
use crate::analysis::explain::caption;
use crate::diagram::layout::grid::tests::check;
use crate::engine::faults::{self, Experiment, Lab};
use crate::engine::simulation::{START_MS, Simulation};
use crate::engine::stage::Place;
use crate::testing::golden;
use crate::testing::test_logs::play;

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
    let lines = listing(&script, "", &log, &latest).unwrap().lines;
    let marked = Vec::from_iter(lines.iter().map(|it| (it.markers.len(), it.gap_note.is_some())));
    assert_eq!(
        marked[..6],
        [(0, false), (1, false), (0, false), (0, false), (0, false), (1, true)]
    );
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
    assert!(caption.starts_with("worker-1 paused, its lock expired"), "{caption}");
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

/// The explanation of each failing run in the search's own tests, and the report of each other search.
#[test]
fn the_modeled_reports_are_explained() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../lessons/script/tests/verdicts");
    let mut text = String::new();
    for path in test_support::files(folder, "txt") {
        let source = std::fs::read_to_string(&path).unwrap();
        let script = parse(&source).unwrap();
        let explanation = if source.starts_with("# Broken") {
            let log = play(script, "");
            (0..=log.len()).for_each(|cursor| check(&log, &log.snapshot_at(cursor), &source));
            caption::of_events(&log, log.names(), log.latest_step_start(log.len())..log.len())
                .unwrap()
        } else {
            let progress = Search::new(&script, "").unwrap().advance(usize::MAX).unwrap();
            let report = report::of_search(&script, "", &progress);
            // The bounds have their own test.
            let caveats = report.text.split("The search tried").next().unwrap();
            format!("{} {caveats}", report.headline).trim_end().to_owned()
        };
        text += &format!("{}\n  {explanation}\n", path.file_stem().unwrap().display());
    }
    golden::assert_current("src/engine/job/explanations.txt", &text);
}

#[test]
fn a_report_says_holds_only_with_its_bounds() {
    let text = all_scenarios().next().unwrap().to_string();
    let fixed = with_steps(&text, "").replace("charge(49)", "charge(49, { key: 'k' })")
        + "faults pause crash\n";
    let script = parse(&fixed).unwrap();
    let mut progress = Search::new(&script, "").unwrap().advance(usize::MAX).unwrap();
    let report = report::of_search(&script, "", &progress);
    assert_eq!(
        (report.tone, report.headline.as_str()),
        (Tone::Protection, "The rule holds, within these bounds.")
    );
    assert!(
        report.text.contains("3 faults in a run: pauses and crashes.")
            && report.text.contains("left out lost or late messages"),
        "{}",
        report.text
    );
    use Status::*;
    for status in [Searching, Broken, Stuck, Inconclusive, Incomplete] {
        progress.status = status;
        let report = report::of_search(&script, "", &progress);
        assert!(report.tone != Tone::Protection && !report.headline.contains("hold"));
    }
}
