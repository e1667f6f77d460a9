//! Runs JavaScript tests with `node --test`, adding a machine-readable reporter.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, bail};
use serde::Deserialize;

use crate::progress;
use crate::project::{Profile, Project};
use crate::report::{Failure, Report};

/// These files start first, so that a stage does not end with one of them running alone.
const SLOWEST: &[&str] = &["geometry.spec.mjs", "workshop.spec.mjs", "rest.test.mjs"];

/// The tests in one folder.
pub(crate) struct NodeTests<'a> {
    pub(crate) project: &'a Project,
    pub(crate) profile: Profile,
    pub(crate) folder: &'a str,
    /// The file name suffix.
    pub(crate) ending: &'a str,
}

/// One line of output from `reporter.mjs`.
#[derive(Deserialize)]
struct TestResult {
    name: String,
    file: Option<String>,
    passed: bool,
    message: String,
    /// Why the test did not run.
    skipped: Option<String>,
}

impl NodeTests<'_> {
    /// Runs all tests, or those whose names contain `filter`.
    pub(crate) fn run(
        &self,
        label: &str,
        filter: Option<&str>,
        prepare: impl FnOnce(&mut Command),
    ) -> Result<Report> {
        let pattern = filter.map(escape);
        self.start(label, pattern, &self.files()?, prepare)
    }

    /// Reruns one test and returns whether it passed.
    pub(crate) fn run_alone(
        &self,
        failure: &Failure,
        prepare: impl FnOnce(&mut Command),
    ) -> Result<bool> {
        let Failure { name, file, .. } = failure;
        let label = format!("rerun: {name}");
        let files = file.as_ref().map_or_else(|| self.files(), |file| Ok(vec![file.into()]))?;
        // A file that fails to load is reported as a test named after the file.
        let is_file = file.as_ref().is_some_and(|file| file.ends_with(name.as_str()));
        let pattern = (!is_file).then(|| format!("^{}$", escape(name)));
        let report = self.start(&label, pattern, &files, prepare)?;
        Ok(report.failures.is_empty() && report.passed > 0)
    }

    fn start(
        &self,
        label: &str,
        pattern: Option<String>,
        files: &[PathBuf],
        prepare: impl FnOnce(&mut Command),
    ) -> Result<Report> {
        let lines = self.project.scratch("logs/node-tests.jsonl");
        // Clear the previous run's results.
        fs::create_dir_all(self.project.scratch("logs"))?;
        fs::write(&lines, "")?;
        let mut command = self.project.command("node");
        command
            .env("FENCEPOST_PROFILE", self.profile.name())
            .args(["--test", &format!("--test-concurrency={}", self.concurrency())])
            .args(["--test-reporter=spec", "--test-reporter-destination=stdout"])
            .arg(format!(
                "--test-reporter={}",
                self.project.path("xtask/src/test/reporter.mjs").display()
            ))
            .arg(format!("--test-reporter-destination={}", lines.display()));
        if let Some(pattern) = pattern {
            // A file with no matching test still starts its server or browser but skips teardown,
            // so it would hang.
            command.arg("--test-force-exit").arg(format!("--test-name-pattern={pattern}"));
        }
        // Node sorts its arguments, and an absolute path sorts before a relative one.
        for file in files {
            let relative = file.strip_prefix(self.project.path("")).unwrap_or(file);
            let is_slow = SLOWEST.iter().any(|name| file.ends_with(name));
            command.arg(if is_slow { file.as_path() } else { relative });
        }
        prepare(&mut command);
        let outcome = progress::attempt(self.project, label, &mut command)?;
        if !outcome.success {
            progress::show_output(&outcome);
        }
        let report = read(&fs::read_to_string(&lines)?)?;
        Ok(report.or_failed(label, outcome.success, &outcome.output))
    }

    /// How many files run at once. Tests often wait for timers, and a browser also for playback.
    fn concurrency(&self) -> usize {
        if self.ending == ".spec.mjs" { 4 } else { 3 }
    }

    fn files(&self) -> Result<Vec<PathBuf>> {
        let path = self.project.path(self.folder);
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
        let TestResult { name, file, passed, message, skipped } = serde_json::from_str(line)
            .with_context(|| format!("reporter.mjs wrote a line that is no test: {line}"))?;
        if let Some(reason) = skipped {
            report.skipped.push(format!("{name} ({reason})"));
        } else if passed {
            // A file with no matching test is reported as a pass. Do not count it.
            let is_file = file.as_ref().is_some_and(|file| file.ends_with(name.as_str()));
            report.passed += u32::from(!is_file);
        } else {
            report.failures.push(Failure { name, file, message });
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
        let line = r#"{"name":"a","passed":true,"message":"","skipped":"no Firefox"}"#;
        let report = read(line).unwrap().retried(|_| false);
        assert_eq!(report.to_string(), "0 passed, 0 failed, 1 skipped");
        assert_eq!(report.recap("browser"), "skipped: browser: a (no Firefox)\n");
    }

    #[test]
    fn reporter_output_parses_into_a_report() {
        let lines = r#"{"name":"a","file":"/x/a.test.mjs","passed":true,"message":""}
{"name":"x/none.test.mjs","file":"/x/none.test.mjs","passed":true,"message":""}
{"name":"b","file":"/x/a.test.mjs","passed":false,"message":"1 is not 2"}"#;
        let report = read(lines).unwrap();
        assert_eq!(report.to_string(), "1 passed, 1 failed");
        assert_eq!(report.failures[0].file.as_deref(), Some("/x/a.test.mjs"));
        assert!(read("not JSON").is_err());
    }

    #[test]
    fn regex_metacharacters_are_escaped() {
        assert_eq!(escape("a (b) c/d?"), r"a \(b\) c\/d\?");
        assert_eq!(escape("plain"), "plain");
    }
}
