//! Node is the oracle: from the same responses, a model makes the same requests there as in our
//! interpreter, and ends in the same way.

mod generate;
mod mutate;
mod record;

use std::path::Path;
use std::process::Command;
use std::{env, fs, process};

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng as _};
use record::Run;
use serde_json::{Value as Json, json};
use test_support::sweep;

struct Random(SplitMix64);

impl Random {
    fn new(seed: u64) -> Self {
        Self(SplitMix64::seed_from_u64(seed))
    }

    fn below(&mut self, n: usize) -> usize {
        (self.0.next_u64() % n as u64) as usize
    }

    fn pick<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }
}

/// Runs each source in Node with the responses of our run, and compares the two.
fn assert_same_in_node(name: &str, cases: &[(String, Run)]) {
    let folder = env::temp_dir().join(format!("fencepost-{name}-{}", process::id()));
    fs::create_dir_all(&folder).unwrap();
    let input =
        cases.iter().map(|(source, run)| json!({ "source": source, "responses": run.responses }));
    fs::write(folder.join("cases.json"), Json::from_iter(input).to_string()).unwrap();
    let oracle = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/node/oracle.mjs");
    let output = Command::new("node").arg(oracle).arg(&folder).output().expect("Node is installed");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let results: Vec<Vec<Json>> = serde_json::from_slice(&output.stdout).unwrap();
    fs::remove_dir_all(&folder).unwrap();
    assert_eq!(results.len(), cases.len());
    for ((source, run), theirs) in cases.iter().zip(results) {
        assert_eq!(Json::from(run.events.clone()), Json::from(theirs), "\n{source}");
    }
}

#[test]
fn sweep_generated_models_do_the_same_in_node() {
    let mut cases = Vec::new();
    for seed in sweep::cases(0..6_500) {
        let mut random = Random::new(seed);
        let source = generate::model(&mut random);
        let model = function::compile(&source).unwrap_or_else(|errors| {
            let (line, column) = errors[0].span.position(&source);
            panic!("seed {seed}, {line}:{column}: {}\n{source}", errors[0])
        });
        cases.push((source, record::run(&model, &mut random)));
    }
    // The comparison says little unless most runs get to an end, and do so in every way.
    let n_ending = |tag| {
        cases.iter().filter(|(_, run)| run.events.iter().any(|it| it.get(tag).is_some())).count()
    };
    let counts = ["returned", "threw", "assertion"].map(n_ending);
    assert!(
        counts.iter().all(|n| *n >= 5) && counts.iter().sum::<usize>() * 10 > cases.len() * 8,
        "{counts:?}"
    );
    assert_same_in_node("generated", &cases);
}

#[test]
fn sweep_a_mutated_model_is_rejected_or_does_the_same_in_node() {
    let (mut cases, mut n_rejected) = (Vec::new(), 0);
    for seed in sweep::cases(0..26_000) {
        let mut random = Random::new(seed);
        let source = mutate::mutate(&generate::model(&mut random), &mut random);
        match function::compile(&source) {
            Ok(model) if model.clients.is_empty() => {}
            Ok(model) => cases.push((source, record::run(&model, &mut random))),
            Err(errors) => {
                n_rejected += 1;
                assert!(!errors.is_empty() && errors.is_sorted());
                errors.iter().for_each(|error| _ = error.span.position(&source));
            }
        }
    }
    // Node would never leave a loop without a request.
    cases.retain(|(_, run)| !run.is_endless);
    assert!(cases.len() >= 100 && n_rejected >= 100, "{} and {n_rejected}", cases.len());
    assert_same_in_node("mutated", &cases);
}
