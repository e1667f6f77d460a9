//! Runs `cargo test` and parses its output.
//!
//! Cargo compiles a crate again for each profile and each set of features, so every stage uses one
//! of two [`Selection`]s.

use std::fs;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::fingerprint;
use crate::project::{Priority, Profile, Project};
use crate::report::{Failure, Report, Timing};
use crate::setup::{postgres, servers};
use crate::test::context::{Context, FULL_SWEEPS, Tier};

/// Packages that compile together.
struct Selection {
    /// The argument that chooses the profile.
    profile: &'static str,
    packages: &'static [&'static str],
}

/// Needs neither Leptos nor the optimizer, and reuses the libraries of `cargo xtask` itself.
const LIGHT: Selection = Selection {
    profile: "--profile=dev",
    packages: &[
        "checker",
        "lessons",
        "protocol",
        "room",
        "script",
        "site",
        "test-support",
        "xtask",
    ],
};

/// The views, the Worker and the model checker, on optimized state machines.
const HEAVY: Selection = Selection {
    profile: "--profile=test",
    packages: &["fencepost-worker", "frontend", "model-checker"],
};

/// Apart from the others, because the parser's features would make cargo compile them all again.
const COMPILER: Selection = Selection { profile: "--profile=dev", packages: &["function", "sql"] };

/// Joins [`HEAVY`] in the extended tier, and [`LIGHT`] for a quick run on the development build.
const CORE: &str = "frontend-core";

/// Triples the crate's compile time, and makes its sweeps 2.6 times as fast. That pays for the full
/// sweeps, but not for a sample.
const OPTIMIZED_CORE: [&str; 2] = [
    "--config=profile.test.package.frontend-core.opt-level=2",
    "--config=profile.test.package.frontend-core.debug-assertions=false",
];

/// The integration tests of the `unit` stage. The others have their own stages.
const UNIT_TESTS: [&str; 5] = ["course", "naive", "reference", "scripts", "simulation"];

/// The crates to search for documentation examples. Those of [`COMPILER`] run with its tests.
const CRATES: &[&str] = &[
    "frontend",
    "frontend/core",
    "frontend/site",
    "lessons",
    "lessons/script",
    "worker",
    "worker/protocol",
    "worker/room",
    "model-checker",
    "xtask",
    "xtask/test-support",
];

impl Selection {
    /// A command that runs these integration tests.
    fn command(&self, context: &Context<'_>, tests: &[&str]) -> Command {
        let mut command = context.cargo();
        command.args(["test", "--no-fail-fast", self.profile]);
        command.args(self.packages.iter().flat_map(|package| ["--package", package]));
        command.args(tests.iter().flat_map(|test| ["--test", test]));
        command
    }
}

/// [`LIGHT`], optimized in the weekly tier, whose full sweeps take longer than the extra compilation.
fn light(context: &Context<'_>) -> Selection {
    if context.includes(Tier::Weekly) {
        Selection { profile: HEAVY.profile, ..LIGHT }
    } else {
        LIGHT
    }
}

pub(super) fn unit(context: &Context<'_>) -> Result<Report> {
    let mut report = Report::default();
    let is_extended = context.includes(Tier::Extended);
    if context.includes(Tier::Quick) {
        let mut command = light(context).command(context, &UNIT_TESTS);
        // CI selects the release build, and its extended tier runs all of the core's tests.
        if !is_extended && context.profile == Profile::Dev {
            command.args(["--package", CORE]);
        }
        report += run(context, "unit tests", command.args(["--lib", "--bin", "xtask"]))?;
    }
    if is_extended {
        report += run(context, "front end and Worker tests", &mut heavy_unit_tests(context))?;
        report += run(context, "compiler tests", &mut COMPILER.command(context, &[]))?;
        // These wait for PostgreSQL with a timeout, so they must not be starved.
        let normal = Context { priority: Priority::Normal, ..*context };
        let mut command = light(context).command(&normal, &["stores"]);
        command.env("POSTGRES_BIN", postgres::ensure(context.project)?);
        command.env("PATH", servers::ensure(context.project)?);
        report += run(context, "store tests", &mut command)?;
    }
    Ok(report)
}

/// Includes every case of the core's sweeps, because a false caption can show in only one of them.
fn heavy_unit_tests(context: &Context<'_>) -> Command {
    let mut command = HEAVY.command(context, &[]);
    command.args(OPTIMIZED_CORE).args(["--package", CORE, "--lib"]).envs([FULL_SWEEPS]);
    command
}

pub(super) fn gate(context: &Context<'_>) -> Result<Report> {
    run(context, "dependency gate", &mut light(context).command(context, &["dependencies"]))
}

pub(super) fn golden(context: &Context<'_>) -> Result<Report> {
    run(context, "golden tests", &mut light(context).command(context, &["golden"]))
}

pub(super) fn model(context: &Context<'_>) -> Result<Report> {
    run(context, "model tests", &mut HEAVY.command(context, &["model"]))
}

pub(super) fn docs(context: &Context<'_>) -> Result<Report> {
    let mut report = run(context, "documentation tests", &mut doc_tests(context)?)?;
    if context.filter.is_none() {
        report += context.check("rustdoc", &mut rustdoc(context))?;
    }
    Ok(report)
}

fn run(context: &Context<'_>, label: &str, command: &mut Command) -> Result<Report> {
    if let Some(filter) = context.filter {
        command.args(["--", filter]);
    }
    context.run_tests(label, command, read)
}

/// The documentation examples.
///
/// Selecting xtask and its profile reuses the crates that `cargo xtask` has compiled, whereas
/// `--workspace` would compile the front end again.
fn doc_tests(context: &Context<'_>) -> Result<Command> {
    let mut command = context.cargo();
    command.args(["test", "--profile", "dev", "--doc", "--package", "xtask"]);
    for package in packages_with_examples(context.project)? {
        command.args(["--package", &package]);
    }
    Ok(command)
}

/// The packages that have a code block in a doc comment.
fn packages_with_examples(project: &Project) -> Result<Vec<String>> {
    let is_fence = |line: &str| matches!(line.trim(), "//! ```" | "/// ```");
    let mut packages = Vec::new();
    for folder in CRATES.iter().map(|folder| project.path(folder)) {
        let sources = fingerprint::files_below(&folder.join("src"))?;
        if sources.iter().flat_map(fs::read_to_string).any(|text| text.lines().any(is_fence)) {
            let manifest = fs::read_to_string(folder.join("Cargo.toml"))?;
            let name = manifest.lines().find_map(|line| line.strip_prefix("name = "));
            packages.push(name.context("a manifest has no package name")?.replace('"', ""));
        }
    }
    Ok(packages)
}

/// Builds the documentation of all items, so that a broken link in any doc comment fails.
fn rustdoc(context: &Context<'_>) -> Command {
    let mut command = context.cargo();
    command.args(["doc", "--workspace", "--no-deps", "--document-private-items", "--keep-going"]);
    // Examples enable the features of the tests' dependencies, so this reuses clippy's crates. The
    // front end's binaries are only entry points, and would check its library once more.
    command.args(["--lib", "--examples", "--bin", "xtask"]);
    command.env("RUSTDOCFLAGS", "--deny warnings");
    command
}

/// Parses the output of `cargo test`.
fn read(output: &str) -> Report {
    let mut report = Report::default();
    let mut lines = output.lines().peekable();
    let mut executable = "";
    while let Some(line) = lines.next() {
        if let Some(name) = executable_name(line) {
            executable = name;
        } else if let Some(counts) = line.strip_prefix("test result: ") {
            let words: Vec<&str> = counts.split([' ', ';']).collect();
            let passed = words.windows(2).find(|pair| pair[1] == "passed");
            report.passed += passed.and_then(|pair| pair[0].parse().ok()).unwrap_or(0);
            let seconds = words.last().and_then(|time| time.strip_suffix('s')?.parse().ok());
            report.timings.extend(seconds.map(|seconds| Timing {
                name: format!("cargo test: {executable}"),
                duration: Duration::from_secs_f64(seconds),
            }));
        } else if let Some(name) =
            line.strip_prefix("---- ").and_then(|rest| rest.strip_suffix(" stdout ----"))
        {
            let mut message = Vec::new();
            while let Some(line) = lines.next_if(|line| !is_end_of_message(line)) {
                message.push(line);
            }
            let (name, message) = (name.to_owned(), message.join("\n"));
            report.failures.push(Failure { name, message });
        }
    }
    report
}

/// The test executable that this line announces, as in `Running tests/a.rs (target/deps/a-1f)`.
fn executable_name(line: &str) -> Option<&str> {
    let line = line.trim_start();
    if line.starts_with("Doc-tests ") {
        return Some(line);
    }
    let (_, file) = line.strip_prefix("Running ")?.rsplit_once('/')?;
    Some(file.rsplit_once('-')?.0)
}

/// Whether this line ends a failure message.
fn is_end_of_message(line: &str) -> bool {
    let ends = ["---- ", "failures:", "note: run with", "stack backtrace:", "test result: "];
    ends.iter().any(|end| line.starts_with(end))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn cargo_output(command: &mut Command) -> String {
        let output = command.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }

    #[test]
    fn every_package_and_integration_test_belongs_to_a_stage() {
        let args = ["metadata", "--no-deps", "--format-version=1"];
        let metadata = cargo_output(Command::new(env!("CARGO")).args(args));
        let metadata: serde_json::Value = serde_json::from_str(&metadata).unwrap();
        // The `examples` stage tests the reference Worker, on workerd.
        let packages =
            [LIGHT.packages, HEAVY.packages, COMPILER.packages, &[CORE, "coordination"]].concat();
        let tests =
            [&UNIT_TESTS[..], &["dependencies", "golden", "isolation", "model", "node", "stores"]]
                .concat();
        for package in metadata["packages"].as_array().unwrap() {
            assert!(packages.iter().any(|name| package["name"] == *name), "{}", package["name"]);
            let targets = package["targets"].as_array().unwrap();
            for target in targets.iter().filter(|target| target["kind"][0] == "test") {
                assert!(tests.iter().any(|name| target["name"] == *name), "{target}");
            }
        }
    }

    #[test]
    fn the_quick_tier_compiles_neither_leptos_nor_browser_bindings() {
        let mut command = Command::new(env!("CARGO"));
        command.args(["tree", "--prefix=none"]);
        command
            .args(LIGHT.packages.iter().chain(&[CORE]).flat_map(|package| ["--package", package]));
        for line in cargo_output(&mut command).lines() {
            assert!(!line.starts_with("leptos") && !line.starts_with("wasm-bindgen"), "{line}");
        }
    }

    #[test]
    fn documentation_examples_are_found_in_every_library() {
        let project = Project::at(&Path::new(env!("CARGO_MANIFEST_DIR")).join(".."));
        let packages = packages_with_examples(&project).unwrap();
        for name in ["script", "model-checker"] {
            assert!(packages.iter().any(|package| package == name), "{name}: {packages:?}");
        }
    }

    #[test]
    fn reads_counts_messages_and_durations() {
        let output = "\
Running unittests src/lib.rs (target/debug/deps/lessons-a7a7)
running 3 tests
test a ... ok

test result: ok. 4 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out; finished in 1.50s

running 2 tests
test fence::b ... FAILED

failures:

---- fence::b stdout ----

thread 'fence::b' (7) panicked at src/fence.rs:3:5:
assertion `left == right` failed
  left: 1
 right: 2
note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace

---- c stdout ----
Error: \"no\"


failures:
    fence::b
    c

test result: FAILED. 2 passed; 2 failed; 0 ignored; 0 measured; 0 filtered out
";
        let report = read(output);
        assert_eq!(report.to_string(), "6 passed, 2 failed");
        let duration = Duration::from_millis(1500);
        assert_eq!(report.timings, [Timing { name: "cargo test: lessons".into(), duration }]);
        assert_eq!(report.failures[0].name, "fence::b");
        assert!(report.failures[0].message.ends_with("  left: 1\n right: 2"));
        assert_eq!(report.failures[1].message.trim(), "Error: \"no\"");
    }
}
