//! Runs each client's JavaScript against the responses that the client got, and compares the
//! requests. `tests/listings/replay.mjs` does that in Node.js. The listing of a variant's own model is the
//! code that runs, so it needs no such test.

use std::io::Write as _;
use std::process::{Command, Stdio};

use lessons::catalog::short::full_slug;
use lessons::lesson::StepFocus;
use protocol::trace::TraceKind;
use serde_json::{Value, json};

use super::exemptions::{self, assert_exempt};
use super::plays::GOALS;
use super::run::{Run, Story, attempts, lessons};
use crate::engine::job::is_model_of;

/// What the clients did, and the code on screen at the time. `open` is the step at which the learner
/// has taken over, and can leave a client anywhere in its code.
pub(super) fn transcript(name: &str, run: &Run<'_>, open: Option<&StepFocus>) -> Value {
    let (log, mut step, mut events) = (run.log(), None, Vec::new());
    let Story { lesson, script, variant, .. } = run.story;
    let running = lesson.listings.iter().filter(|it| is_model_of(it, script, variant));
    let running = Vec::from_iter(running.map(|it| &it.id));
    for (index, event) in log.events().enumerate() {
        if let Some(id) = event.kind.step() {
            step = run.story.lesson.focus.iter().find(|step| step.step == id).or(open);
        }
        if event.node.is_client() {
            let (body, reply) = run.driver.exchange(event);
            let mut own = log.events().filter(|other| other.request == event.request);
            let is_received = own.any(|it| matches!(it.kind, TraceKind::ReplyReceived { .. }));
            let mut fields = json!(event.kind);
            fields["client"] = event.node.name().into();
            fields["time"] = (log.time_ms(index) - log.time_ms(0)).into();
            fields["step"] = json!(step.map(|step| &step.step));
            let shown = step.into_iter().flat_map(|step| &step.listings);
            fields["shown"] = json!(Vec::from_iter(shown.filter(|id| !running.contains(id))));
            (fields["body"], fields["reply"]) = (body, json!(is_received.then_some(reply)));
            events.push(fields);
        }
    }
    let slug = full_slug(&run.story.slug);
    json!({ "name": name, "slug": slug, "isPlayed": open.is_some(), "events": events })
}

pub(super) fn deviations(transcripts: &[Value]) -> Vec<String> {
    let mut node = Command::new("node")
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/listings/replay.mjs"))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("Node.js is on the PATH");
    node.stdin.take().unwrap().write_all(&serde_json::to_vec(transcripts).unwrap()).unwrap();
    serde_json::from_slice(&node.wait_with_output().unwrap().stdout).unwrap()
}

#[test]
fn every_lesson_attempt_and_play_runs_the_code_that_it_shows() {
    let stories = lessons().chain(attempts());
    let mut all: Vec<_> =
        stories.map(|it| transcript(&it.name(), &it.run_to_end(), None)).collect();
    for goal in GOALS.iter().filter(|goal| !goal.step().listings.is_empty()) {
        let runs = goal.plays.iter().map(|play| goal.replay(play));
        all.extend(runs.map(|run| transcript(&goal.story.name(), &run, Some(goal.step()))));
    }
    assert_exempt(deviations(&all), exemptions::LISTINGS);
}

#[test]
fn a_planted_deviation_is_found() {
    for (variant, old, new, expected) in [
        ("a-first-fenced", "ttl=30s", "ttl=20s", "ttl_ms 20000"),
        ("a-first-fenced", "A.balance-5", "A.balance-6", "value 94"),
        ("a-first-claimed", "  A claim ledger", "", "read instead of claim"),
        ("swap", " if=read", "", "if_version"),
        ("half-transfer-3", "App release job-lock", "wait 1ms", "stops before its release"),
        ("elapsed-3", " by=stopwatch", "", "renews at"),
    ] {
        let mut story = attempts().find(|story| story.variant == variant).unwrap();
        let text = story.script.to_string().replace(old, new);
        story.script = script::parse(&text).unwrap();
        let mut run = story.run(0);
        script::sim_driver::block_on(run.runner.run_to_end()).unwrap();
        let found = deviations(&[transcript("", &run, None)]);
        assert!(found.iter().any(|it| it.contains(expected)), "{expected}: {found:#?}");
    }
}
