//! Runs `cargo test` and parses its output.
//!
//! Tests are split into stages by file name: `model*`, `golden*`, `dependencies`, and the rest. All
//! stages share one compilation.

use std::fs;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::fingerprint;
use crate::project::Project;
use crate::report::{Failure, Report, Timing};
use crate::setup::postgres;
use crate::test::context::{Context, Tier};

/// Name prefixes of the test files that have their own stage.
const STAGE_PREFIXES: &[&str] = &["model", "golden", "dependencies"];

/// The crates to search for integration tests and documentation examples.
const CRATES: &[&str] = &[
    "frontend",
    "frontend/site",
    "lessons",
    "worker",
    "worker/protocol",
    "model-checker",
    "xtask",
];

pub(super) fn unit(context: &Context<'_>) -> Result<Report> {
    let mut command = unit_tests(context)?;
    command.env("POSTGRES_BIN", postgres::ensure(context.project)?);
    run(context, "unit tests", command)
}

pub(super) fn gate(context: &Context<'_>) -> Result<Report> {
    run(context, "dependency gate", named(context, "dependencies")?)
}

pub(super) fn golden(context: &Context<'_>) -> Result<Report> {
    run(context, "golden tests", named(context, "golden")?)
}

pub(super) fn model(context: &Context<'_>) -> Result<Report> {
    run(context, "model tests", named(context, "model")?)
}

pub(super) fn docs(context: &Context<'_>) -> Result<Report> {
    let mut report = Report::default();
    if context.includes(Tier::Quick) {
        report += run(context, "documentation tests", doc_tests(context)?)?;
    }
    if context.includes(Tier::Extended) && context.filter.is_none() {
        report += context.check("rustdoc", &mut rustdoc(context))?;
    }
    Ok(report)
}

fn run(context: &Context<'_>, label: &str, mut command: Command) -> Result<Report> {
    if let Some(filter) = context.filter {
        command.args(["--", filter]);
    }
    context.run_tests(label, &mut command, read)
}

/// All tests without a stage of their own.
fn unit_tests(context: &Context<'_>) -> Result<Command> {
    let mut command = cargo_test(context);
    // Skip the front end's binaries, which are thin wrappers. Testing them would compile its
    // library a second time, the slowest step of the run.
    command.args(["--lib", "--bin", "xtask"]);
    for file in files(context.project)? {
        if !STAGE_PREFIXES.iter().any(|start| file.starts_with(start)) {
            command.args(["--test", &file]);
        }
    }
    Ok(command)
}

/// The test files whose name starts with `start`.
fn named(context: &Context<'_>, start: &str) -> Result<Command> {
    let mut command = cargo_test(context);
    for file in files(context.project)?.iter().filter(|file| file.starts_with(start)) {
        command.args(["--test", file]);
    }
    Ok(command)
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
    command.env("RUSTDOCFLAGS", "--deny warnings");
    command
}

/// The names of all integration tests.
fn files(project: &Project) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for folder in CRATES {
        let tests = project.path(folder).join("tests");
        for file in fingerprint::files_below(&tests)? {
            // Files in subfolders are modules, not test targets.
            if file.parent() == Some(&tests)
                && file.extension().is_some_and(|extension| extension == "rs")
                && let Some(name) = file.file_stem()
            {
                names.push(name.to_string_lossy().into_owned());
            }
        }
    }
    Ok(names)
}

fn cargo_test(context: &Context<'_>) -> Command {
    let mut command = context.cargo();
    command.args(["test", "--workspace", "--no-fail-fast"]);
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

    #[test]
    fn documentation_examples_are_found_in_every_library() {
        let project = Project::at(&Path::new(env!("CARGO_MANIFEST_DIR")).join(".."));
        let packages = packages_with_examples(&project).unwrap();
        for name in ["lessons", "search"] {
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
