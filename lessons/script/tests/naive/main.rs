//! A second opinion on the search: a naive checker runs the same models in Node.
//!
//! That checker, `check.mjs`, follows docs/jobs.md and shares no code with the search. The two must
//! agree on one of three verdicts:
//!
//! - **Broken,** and with how few faults. The runs and the broken rules may differ.
//! - **Stuck,** and with how few faults: no run with that many breaks a rule, but after one, the jobs can't
//!   all end without a further fault. The naive checker takes no state with a deadline ahead for stuck.
//! - **Holds:** neither. That includes the search's inconclusive results, because the naive checker
//!   does not track which rules and lines a run has tested.
//!
//! The naive checker drops a run once a client has used up its attempts, so only the search can tell
//! whether that client is stuck. It also has no notion of an idle client, so it can't finish a model
//! that polls, or a large one. The search must then break no rule with a number of faults that the
//! naive checker has finished. Each test limits how many of its models may end that way.

mod generate;
mod scramble;
mod spell;

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::Range;
use std::path::Path;
use std::process::{Command, Stdio};

use function::calls::Kind;
use generate::Model;
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng as _};
use script::search::{Progress, Search, Status};
use serde::{Deserialize, Serialize};
use strum::VariantArray as _;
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

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Case {
    name: String,
    source: String,
    faults_max: u8,
    /// The fields to list in [`Opinion::outcomes`], each with its object's position.
    fields: &'static [(usize, &'static str)],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Verdict {
    Broken,
    Stuck,
    Holds,
    Unfinished,
}

/// What the naive checker has found.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Opinion {
    verdict: Verdict,
    /// The faults in the failing run, or else in the runs that it has got to.
    n_faults: u8,
    /// If the rules hold, the fewest faults with which a client has used up its attempts.
    n_faults_at_bound: Option<u8>,
    /// The kind of each fault in the failing run.
    causes: Vec<String>,
    /// The calls that some run has made, such as `row.read`.
    calls: BTreeSet<String>,
    /// If the rules hold, the values that the case's fields can end with, and with how few faults.
    #[serde(default)]
    outcomes: Vec<(Vec<i64>, u8)>,
}

fn search(source: &str, faults_max: u8) -> Progress {
    let script = script::parse(&format!("model\n{source}\nend model\n"))
        .unwrap_or_else(|error| panic!("{error:?}\n{source}"));
    Search::new(&script, "")
        .and_then(|search| search.with_faults_max(faults_max).advance(usize::MAX))
        .unwrap_or_else(|error| panic!("{error}\n{source}"))
}

fn check_in_node(cases: &[Case]) -> Vec<Opinion> {
    let checker = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/naive/check.mjs");
    let mut node = Command::new("node");
    node.arg(checker).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut node = node.spawn().expect("Node is installed");
    let written = serde_json::to_writer(node.stdin.take().unwrap(), cases);
    let output = node.wait_with_output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    written.unwrap();
    serde_json::from_slice(&output.stdout).unwrap()
}

fn agree(found: &Progress, opinion: &Opinion) -> bool {
    match (opinion.verdict, found.status) {
        (Verdict::Broken, Status::Broken) | (Verdict::Stuck, Status::Stuck) => {
            found.n_faults == opinion.n_faults
        }
        (Verdict::Unfinished, Status::Broken) => found.n_faults >= opinion.n_faults,
        (Verdict::Broken, Status::Stuck) if found.n_faults >= opinion.n_faults => false,
        (Verdict::Holds | Verdict::Broken, Status::Stuck) => {
            opinion.n_faults_at_bound.is_some_and(|n_faults| n_faults <= found.n_faults)
        }
        (Verdict::Unfinished, Status::Stuck)
        | (Verdict::Holds | Verdict::Unfinished, Status::Holds | Status::Inconclusive) => true,
        _ => false,
    }
}

/// Requires both checkers to agree on every case, and returns the naive checker's opinions.
#[expect(clippy::print_stdout, reason = "`--nocapture` shows what the cases cover")]
fn assert_agreement(cases: &[Case]) -> Vec<Opinion> {
    let opinions = check_in_node(cases);
    assert_eq!(opinions.len(), cases.len());
    let (mut disagreements, mut tally) = (Vec::new(), BTreeMap::new());
    for (Case { name, source, faults_max, .. }, opinion) in cases.iter().zip(&opinions) {
        let Opinion { verdict, n_faults, causes, .. } = opinion;
        *tally.entry((verdict, n_faults)).or_insert(0) += 1;
        let found = search(source, *faults_max);
        if !agree(&found, opinion) {
            disagreements.push(format!(
                "{name}: Node has {verdict:?} with {n_faults} {causes:?}, the search {:?} with {}\n{source}\n{}",
                found.status, found.n_faults, found.steps
            ));
        }
    }
    println!("Cases by verdict and faults: {tally:?}");
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n\n"));
    opinions
}

fn n_unfinished(opinions: &[Opinion]) -> usize {
    opinions.iter().filter(|it| it.verdict == Verdict::Unfinished).count()
}

fn seeded(seeds: Range<u64>, model: fn(&mut Random) -> Model) -> Vec<Case> {
    Vec::from_iter(sweep::cases(seeds).map(|seed| {
        let Model { template, faults_max } = model(&mut Random::new(seed));
        Case {
            name: format!("seed {seed}"),
            source: spell::plainly(&template),
            faults_max,
            fields: &[],
        }
    }))
}

#[test]
fn sweep_generated_models_get_the_same_verdict_in_node() {
    let cases = seeded(0..1_300, generate::model);
    let opinions = assert_agreement(&cases);

    // Agreement says little unless the models use every feature, and end in every way.
    // A database and a cache have a better oracle, in `tests/stores`.
    for kind in Kind::VARIANTS.iter().filter(|it| !matches!(it, Kind::Database | Kind::Cache)) {
        for call in kind.calls() {
            let call = format!("{}.{}", <&str>::from(kind), call.name);
            assert!(opinions.iter().any(|it| it.calls.contains(&call)), "no run calls {call}");
        }
    }
    let features =
        ["sleep(", "Date.now()", "watchdog", "randomUUID", "assert(", "atEnd", "when:", "retry:"];
    for feature in features.into_iter().chain(["B: job", "B: () =>", "C: job", "C: () =>"]) {
        let mut all = cases.iter().zip(&opinions);
        let is_used = all
            .any(|(case, it)| it.verdict != Verdict::Unfinished && case.source.contains(feature));
        assert!(is_used, "no finished model has `{feature}`");
    }
    let broken = Vec::from_iter(opinions.iter().filter(|it| it.verdict == Verdict::Broken));
    for fault in generate::FAULTS.into_iter().chain(["deadline"]) {
        let is_cause = broken.iter().any(|it| it.causes.iter().any(|cause| cause == fault));
        assert!(is_cause, "no failure is caused by {fault}");
    }
    for n_faults in 0..=2 {
        let is_match = |it: &&Opinion| (it.verdict, it.n_faults) == (Verdict::Broken, n_faults);
        let n = opinions.iter().filter(is_match).count();
        assert!(n * 25 >= opinions.len(), "only {n} models break with {n_faults} faults");
    }
    let n_holding = opinions.iter().filter(|it| it.verdict == Verdict::Holds).count();
    assert!(n_holding * 5 >= opinions.len(), "only {n_holding} models hold");
    assert!(
        n_unfinished(&opinions) * 20 <= opinions.len(),
        "{} unfinished",
        n_unfinished(&opinions)
    );
}

/// One rule notices a lost run only if no other run breaks it. So this test asks the search about
/// every outcome that the naive checker reaches, and then whether there is any other.
#[test]
fn sweep_scrambled_models_have_the_same_outcomes_in_node() {
    let mut cases = seeded(0..650, scramble::model);
    for case in &mut cases {
        case.source.truncate(case.source.rfind("rule(").unwrap());
        case.fields = &[(0, "n"), (1, "charges")];
    }
    let opinions = check_in_node(&cases);
    let mut n_outcomes = [0; 3];
    for (Case { name, source, faults_max, .. }, opinion) in cases.iter().zip(&opinions) {
        if opinion.verdict == Verdict::Unfinished {
            continue;
        }
        assert_eq!(opinion.verdict, Verdict::Holds, "{name}\n{source}");
        let ask = |condition: String| {
            let source = format!("{source}rule(\"Totals\", () => {condition}, {{ atEnd: true }});");
            let found = search(&source, *faults_max);
            let context = format!("{name}\n{source}\n{}", found.steps);
            (found, context)
        };
        let is =
            |totals: &[i64]| format!("(db.n === {} && api.charges === {})", totals[0], totals[1]);
        for (totals, n_faults) in &opinion.outcomes {
            let (found, context) = ask(format!("!{}", is(totals)));
            assert_eq!((found.status, found.n_faults), (Status::Broken, *n_faults), "{context}");
            n_outcomes[usize::from(*n_faults)] += 1;
        }
        let (found, context) =
            ask(Vec::from_iter(opinion.outcomes.iter().map(|it| is(&it.0))).join(" || "));
        assert_matches!(found.status, Status::Holds | Status::Inconclusive, "{context}");
    }
    assert!(n_outcomes.iter().all(|n| n * 2 >= cases.len()), "{n_outcomes:?}");
    assert!(n_unfinished(&opinions) * 20 <= cases.len(), "{} unfinished", n_unfinished(&opinions));
}

/// A lesson's model may leave its rule to the lesson's script. Those models all adjust a balance, so
/// the rule here is that every adjustment counts once.
fn with_rule(source: String) -> String {
    if source.contains("rule(") {
        return source;
    }
    let amounts = source.split("=> adjust(").skip(1).map(|it| it.split_once(')').unwrap().0);
    let sum: i64 = amounts.map(|it| it.parse::<i64>().unwrap()).sum();
    let declaration = source.lines().find(|it| it.contains("({ balance: 0 }")).expect("a balance");
    let object = declaration.split(' ').nth(1).unwrap();
    let source = source.replacen("import {", "import { rule,", 1);
    format!(
        "{source}rule(\"Each counts once\", () => {object}.balance === {sum}, {{ atEnd: true }});"
    )
}

#[test]
fn sweep_written_models_get_the_same_verdict_in_node() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut sources = Vec::new();
    for lesson in test_support::entries(&root.join("../course")) {
        // The naive checker can't change an object's rules, as a lesson can for its models.
        if lesson.join("models").is_dir()
            && !fs::read_to_string(lesson.join("text.md")).unwrap().contains("@script rules")
        {
            for path in test_support::files(lesson.join("models"), "ts") {
                let source = fs::read_to_string(&path).unwrap();
                // Nor does it have SQL. `tests/stores` or `recipes/reviews.test.mjs` runs each
                // of those listings on PostgreSQL.
                if !source.contains("database(") {
                    sources.push((with_rule(source), path));
                }
            }
        }
    }
    for path in test_support::files(root.join("tests/verdicts"), "txt") {
        if path.file_name().unwrap().to_string_lossy().starts_with("model-") {
            let text = fs::read_to_string(&path).unwrap();
            let model = text.split_once("\nmodel\n").unwrap().1.split_once("end model").unwrap().0;
            sources.push((model.to_owned(), path));
        }
    }
    assert!(sources.len() >= 39, "only {} models", sources.len());
    let cases = Vec::from_iter(sweep::cases(sources).map(|(source, path)| Case {
        name: path.display().to_string(),
        source,
        faults_max: 2,
        fields: &[],
    }));
    let opinions = assert_agreement(&cases);
    // The sample has only a few models, which change whenever the course gains one.
    let n_allowed = if sweep::is_full() { cases.len() / 4 } else { cases.len() - 1 };
    assert!(n_unfinished(&opinions) <= n_allowed, "{} unfinished", n_unfinished(&opinions));
}

#[test]
fn sweep_names_and_spellings_do_not_change_a_verdict() {
    for seed in sweep::cases(0..780) {
        let mut random = Random::new(seed);
        let model = if seed % 3 == 0 { scramble::model } else { generate::model };
        let Model { template, faults_max } = model(&mut random);
        let sources = [spell::plainly(&template), spell::randomly(&template, &mut random)];
        let [plain, renamed] = sources.each_ref().map(|source| {
            let found = search(source, faults_max);
            (found.status, found.n_faults)
        });
        assert_eq!(plain, renamed, "seed {seed}\n{}", sources.join("\n\n"));
    }
}
