//! PostgreSQL and Redis are the oracle: a model's file runs on them in Node, and then in the simulator.

mod generate;
mod replay;

use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};

use function::calls::Kind;
use generate::Random;
use replay::Step;
use script::parse;
use serde_json::{Value as Json, json};
use test_support::sweep;

/// Runs each source in a seeded order on both, and returns the real runs' steps.
fn assert_same_on_real_stores(cases: &[(u64, String)]) -> Vec<Step> {
    let script = |source: &str| parse(source).unwrap_or_else(|error| panic!("{error}\n{source}"));
    let input = cases.iter().map(|(seed, source)| {
        let (script, mut random) = (script(source), Random::new(*seed));
        let sql = &script.code("").unwrap().model.sql;
        let choice = |_| {
            let action = ["crash", "expire"].get(random.below(30)).unwrap_or(&"next");
            json!({ "action": action, "client": random.below(6) })
        };
        let tables = Vec::from_iter(sql.setup.schema.tables.iter().map(|it| &it.name));
        json!({ "source": source, "tables": tables, "views": sql.views, "choices": Json::from_iter((0..40).map(choice)) })
    });
    let input = Json::from_iter(input).to_string();
    let mut node = Command::new("node");
    node.arg("--no-warnings")
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stores/record.mjs"));
    let mut node =
        node.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("Node is installed");
    node.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = node.wait_with_output().unwrap();
    assert!(output.status.success());
    let runs: Vec<Vec<Step>> = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(runs.len(), cases.len());
    let differences =
        Vec::from_iter(cases.iter().zip(&runs).filter_map(|((seed, source), steps)| {
            Some(format!(
                "seed {seed}, {}\n{source}",
                replay::compare(&script(source), steps).err()?
            ))
        }));
    assert!(differences.is_empty(), "{} differ:\n{}", differences.len(), differences.join("\n"));
    runs.into_iter().flatten().collect()
}

#[test]
fn sweep_generated_models_do_the_same_on_postgresql_and_redis() {
    let model = |seed| (seed, generate::model(&mut Random::new(seed)));
    let steps = assert_same_on_real_stores(&Vec::from_iter(sweep::cases(0..2_600).map(model)));

    // Agreement says little unless the runs wait, and meet every error.
    assert!(steps.iter().filter(|step| step.is_blocked()).count() >= 50);
    let results = Vec::from_iter(steps.iter().flat_map(|step| step.results.values()));
    for code in ["22003", "23502", "23505", "23514", "25P02", "40P01", "55P03", "invalid"] {
        assert!(results.iter().any(|it| it["error"] == code), "no run fails with {code}");
    }
}

#[test]
fn the_shipped_models_do_the_same_on_postgresql_and_redis() {
    let lessons = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let files = ["scenes/models", "course/do-you-need-a-lock/models"]
        .map(|it| test_support::files(lessons.join(it), "ts"));
    let has_only_stores = |source: &String| {
        let script = parse(source).unwrap();
        script
            .code("")
            .unwrap()
            .model
            .objects
            .iter()
            .all(|it| matches!(it.kind, Kind::Database | Kind::Cache))
    };
    let sources = files
        .iter()
        .flatten()
        .map(|it| std::fs::read_to_string(it).unwrap())
        .filter(has_only_stores);
    let sources = Vec::from_iter(sources);
    assert!(sources.len() >= 7);
    assert_same_on_real_stores(&Vec::from_iter(
        (0..).zip(sources.iter().cycle().take(5 * sources.len()).cloned()),
    ));
}
