//! Runs JavaScript tests with `node --test`, adding a machine-readable reporter.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use serde::Deserialize;

use crate::install;
use crate::progress;
use crate::project::PROFILE_VARIABLE;
use crate::report::{Failure, Report, Timing};
use crate::test::context::Context;

/// These files start first, so that a stage does not end with one of them running alone.
const SLOWEST: &[&str] = &[
    "workshop.spec.mjs",
    "rest.test.mjs",
    "trial.test.mjs",
    "network.test.mjs",
    "interleavings.test.mjs",
];

/// The reason that `sweep.mjs` gives for a test that is not part of this run's tiers.
const WEEKLY: &str = "weekly";

/// The tests in one folder.
pub(super) struct NodeTests<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) folder: &'a str,
    /// The file name suffix.
    pub(super) ending: &'a str,
    /// Further environment variables.
    pub(super) env: &'a [(&'a str, &'a OsStr)],
}

/// One line of output from `reporter.mjs`.
#[derive(Deserialize)]
struct TestResult {
    name: String,
    #[serde(default)]
    file: String,
    passed: bool,
    message: String,
    /// Why the test did not run.
    skipped: Option<String>,
    duration_ms: u64,
}

/// Selects tests by their titles.
#[derive(Clone, Copy)]
enum Titles<'a> {
    All,
    Containing(&'a str),
    Only(&'a [Listed<'a>]),
    Except(&'a [Listed<'a>]),
}

/// A test's file name and its title.
pub(super) type Listed<'a> = (&'a str, &'a str);

impl Titles<'_> {
    /// The options for `node --test`.
    fn options(self) -> Vec<String> {
        let any_of = |tests: &[Listed<'_>]| {
            let titles: Vec<_> = tests.iter().map(|(_, title)| escape(title)).collect();
            format!("^({})$", titles.join("|"))
        };
        // A file with no matching test still starts its server or browser but skips teardown, so it
        // would hang.
        let only = |pattern: String| {
            vec!["--test-force-exit".to_owned(), format!("--test-name-pattern={pattern}")]
        };
        match self {
            Self::All => Vec::new(),
            Self::Containing(text) => only(escape(text)),
            Self::Only(tests) => only(any_of(tests)),
            Self::Except(tests) => vec![format!("--test-skip-pattern={}", any_of(tests))],
        }
    }
}

impl NodeTests<'_> {
    /// Runs all tests, or those whose names contain `filter`.
    pub(super) fn run(&self, label: &str, filter: Option<&str>) -> Result<Report> {
        self.run_files(label, filter, |_| true)
    }

    /// Like [`Self::run`], in the files whose names `is_wanted` accepts.
    pub(super) fn run_files(
        &self,
        label: &str,
        filter: Option<&str>,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<Report> {
        let mut files = self.files()?;
        files.retain(|file| is_wanted(&file.file_name().unwrap_or_default().to_string_lossy()));
        self.start(label, filter.map_or(Titles::All, Titles::Containing), &files)
    }

    /// Runs all tests but these.
    pub(super) fn run_unlisted(&self, label: &str, tests: &[Listed<'_>]) -> Result<Report> {
        self.start(label, Titles::Except(tests), &self.files()?)
    }

    /// Runs exactly these tests.
    pub(super) fn run_listed(&self, label: &str, tests: &[Listed<'_>]) -> Result<Report> {
        let folder = self.context.project.path(self.folder);
        let mut files: Vec<_> = tests.iter().map(|(file, _)| folder.join(file)).collect();
        files.dedup();
        let report = self.start(label, Titles::Only(tests), &files)?;
        let is_complete = report.passed as usize == tests.len();
        Ok(report.or_failed(label, is_complete, "a listed test did not run: check its title"))
    }

    fn start(&self, label: &str, titles: Titles<'_>, files: &[PathBuf]) -> Result<Report> {
        let Context { project, profile, .. } = *self.context;
        let lines = progress::log_path(project, label)?.with_extension("jsonl");
        // Clear the previous run's results.
        fs::write(&lines, "")?;
        // worker/server.mjs fills this folder, and an earlier run may have read another config.
        let configs = project.scratch("config-cache");
        install::remove(&configs)?;
        fs::create_dir_all(&configs)?;
        let mut command = self.context.node();
        command
            .env("FENCEPOST_CONFIG_CACHE", configs)
            .env(PROFILE_VARIABLE, profile.name())
            .envs(self.env.iter().copied())
            .args(["--test", &format!("--test-concurrency={}", self.concurrency())])
            .args(["--test-reporter=spec", "--test-reporter-destination=stdout"])
            .arg(format!(
                "--test-reporter={}",
                project.path("xtask/src/test/reporter.mjs").display()
            ))
            .arg(format!("--test-reporter-destination={}", lines.display()))
            .args(titles.options());
        // Node sorts its arguments, and an absolute path sorts before a relative one.
        for file in files {
            let relative = file.strip_prefix(project.path("")).unwrap_or(file);
            let is_slow = SLOWEST.iter().any(|name| file.ends_with(name));
            command.arg(if is_slow { file.as_path() } else { relative });
        }
        let outcome = progress::attempt_and_show(project, label, &mut command)?;
        let report = read(&fs::read_to_string(&lines)?)?;
        Ok(report.or_failed(label, outcome.success, &outcome.output))
    }

    /// How many files run at once. Tests often wait for timers, and a browser also for playback.
    fn concurrency(&self) -> usize {
        if self.ending == ".spec.mjs" { 4 } else { 3 }
    }

    fn files(&self) -> Result<Vec<PathBuf>> {
        let path = self.context.project.path(self.folder);
        let entries =
            fs::read_dir(&path).with_context(|| format!("there is no {}", self.folder))?;
        let mut files: Vec<PathBuf> = Vec::new();
        for entry in entries {
            let file = entry?.path();
            if file.to_string_lossy().ends_with(self.ending) {
                files.push(file);
            }
        }
        if files.is_empty() {
            bail!("there is no {}/*{}", self.folder, self.ending);
        }
        files.sort();
        Ok(files)
    }
}

fn read(lines: &str) -> Result<Report> {
    let mut report = Report::default();
    for line in lines.lines() {
        let TestResult { name, file, passed, message, skipped, duration_ms } =
            serde_json::from_str(line)
                .with_context(|| format!("reporter.mjs wrote a line that is no test: {line}"))?;
        if let Some(reason) = skipped {
            if reason != WEEKLY {
                report.skipped.push(format!("{name} ({reason})"));
            }
            continue;
        }
        // A file with no matching test is reported as a pass. Do not count it.
        if passed && file.ends_with(&name) {
            continue;
        }
        let file = Path::new(&file).file_name().unwrap_or_default().display();
        let duration = Duration::from_millis(duration_ms);
        report.timings.push(Timing { name: format!("{file}: {name}"), duration });
        if passed {
            report.passed += 1;
        } else {
            report.failures.push(Failure { name, message });
        }
    }
    Ok(report)
}

/// Escapes text for use in a regular expression.
fn escape(text: &str) -> String {
    let is_special = |c: char| r"\^$.*+?()[]{}|/".contains(c);
    text.chars().flat_map(|c| is_special(c).then_some('\\').into_iter().chain([c])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skipped_test_is_reported_with_its_reason() {
        let line =
            r#"{"name":"a","passed":true,"message":"","skipped":"no Firefox","duration_ms":0}"#;
        let report = read(line).unwrap();
        assert_eq!(report.to_string(), "0 passed, 0 failed, 1 skipped");
        assert_eq!(report.recap("browser"), "skipped: browser: a (no Firefox)\n");
    }

    #[test]
    fn a_weekly_test_is_not_reported_as_skipped() {
        let line = r#"{"name":"a","passed":true,"message":"","skipped":"weekly","duration_ms":0}"#;
        assert_eq!(read(line).unwrap(), Report::default());
    }

    #[test]
    fn reporter_output_parses_into_a_report() {
        let lines = r#"{"name":"a","file":"/x/a.test.mjs","passed":true,"message":"","duration_ms":5}
{"name":"x/none.test.mjs","file":"/x/none.test.mjs","passed":true,"message":"","duration_ms":9}
{"name":"b","file":"/x/a.test.mjs","passed":false,"message":"1 is not 2","duration_ms":7}"#;
        let report = read(lines).unwrap();
        assert_eq!(report.to_string(), "1 passed, 1 failed");
        assert_eq!(report.failures[0].message, "1 is not 2");
        let names: Vec<_> = report.slowest().iter().map(|timing| &timing.name).collect();
        assert_eq!(names, ["a.test.mjs: b", "a.test.mjs: a"]);
        assert!(read("not JSON").is_err());
    }

    #[test]
    fn regex_metacharacters_are_escaped() {
        assert_eq!(escape("a (b) c/d?"), r"a \(b\) c\/d\?");
        assert_eq!(escape("plain"), "plain");
    }
}
