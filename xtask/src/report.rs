//! Test results: the pass count, each failure with its message, and the durations.
//!
//! Invariant: a failed run reports at least one failure. The final recap is self-contained, because
//! CI logs are often truncated to their tail.

use std::cmp::Reverse;
use std::fmt;
use std::ops::AddAssign;
use std::time::Duration;

/// How much of a message the recap shows.
const LINES_SHOWN_MAX: usize = 8;
/// Further failures are listed by name only.
const FAILURES_SHOWN_MAX: usize = 12;
/// How many tests the list of the slowest shows.
const SLOWEST_SHOWN: usize = 10;

/// A test that failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(crate) name: String,
    pub(crate) message: String,
}

/// How long a test took. Stable Rust times only whole test executables, so each counts as one.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Timing {
    pub(crate) name: String,
    pub(crate) duration: Duration,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Report {
    pub(crate) passed: u32,
    pub(crate) failures: Vec<Failure>,
    /// Tests that could not run here, each with the reason.
    pub(crate) skipped: Vec<String>,
    pub(crate) timings: Vec<Timing>,
}

impl Report {
    /// A report for a single pass/fail check.
    pub(crate) fn of_check(name: &str, success: bool, output: &str) -> Self {
        if success {
            return Self { passed: 1, ..Self::default() };
        }
        Self::failed(name, &error_excerpt(output, LINES_SHOWN_MAX))
    }

    pub(crate) fn failed(name: &str, message: &str) -> Self {
        let (name, message) = (name.to_owned(), message.to_owned());
        Self { failures: vec![Failure { name, message }], ..Self::default() }
    }

    /// Adds a failure if the run failed without naming a test, as after a compile error or a crash.
    pub(crate) fn or_failed(mut self, name: &str, success: bool, output: &str) -> Self {
        if !success && self.failures.is_empty() {
            self += Self::of_check(name, false, output);
        }
        self
    }

    /// Formats a stage's skipped and failed tests for the final recap.
    pub(crate) fn recap(&self, stage: &str) -> String {
        let mut text = String::new();
        for skipped in &self.skipped {
            text += &format!("skipped: {stage}: {skipped}\n");
        }
        for (nth, Failure { name, message }) in self.failures.iter().enumerate() {
            text += &format!("failed: {stage}: {name}\n");
            if nth < FAILURES_SHOWN_MAX {
                let lines = message.lines().filter(|line| !line.trim().is_empty());
                for line in lines.take(LINES_SHOWN_MAX) {
                    text += &format!("    {line}\n");
                }
            }
        }
        text
    }

    /// The slowest tests, in descending order.
    pub(crate) fn slowest(&self) -> Vec<&Timing> {
        let mut timings: Vec<&Timing> = self.timings.iter().collect();
        timings.sort_by_key(|timing| Reverse(timing.duration));
        timings.truncate(SLOWEST_SHOWN);
        timings
    }
}

impl AddAssign for Report {
    fn add_assign(&mut self, other: Self) {
        self.passed += other.passed;
        self.failures.extend(other.failures);
        self.skipped.extend(other.skipped);
        self.timings.extend(other.timings);
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} passed, {} failed", self.passed, self.failures.len())?;
        if !self.skipped.is_empty() {
            write!(f, ", {} skipped", self.skipped.len())?;
        }
        Ok(())
    }
}

/// Extracts `n_lines` starting at the first error, or the last lines if there is none.
pub(crate) fn error_excerpt(output: &str, n_lines: usize) -> String {
    let lines: Vec<&str> = output.lines().filter(|line| !line.trim().is_empty()).collect();
    let is_error = |line: &&str| {
        let line = line.trim_start();
        // Node begins with the error's class, as in `TypeError: …`.
        let class = line.split([' ', ':']).next().unwrap_or_default();
        class.ends_with("Error")
            || ["error", "npm error", "Diff in"].iter().any(|start| line.starts_with(start))
    };
    let from = lines.iter().position(is_error);
    let from = from.unwrap_or_else(|| lines.len().saturating_sub(n_lines));
    let end = lines.len().min(from + n_lines);
    lines[from..end].join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_run_reports_at_least_one_failure() {
        let report = Report { passed: 3, ..Report::default() }.or_failed("unit", false, "killed");
        assert_eq!(report.to_string(), "3 passed, 1 failed");
        assert_eq!(report.recap("unit"), "failed: unit: unit\n    killed\n");
        let report = Report::default().or_failed("unit", true, "");
        assert_eq!(report.to_string(), "0 passed, 0 failed");
    }

    #[test]
    fn the_recap_lists_each_failure_with_its_message() {
        let mut report = Report { passed: 1, ..Report::default() };
        report += Report::failed("slow", "too late");
        report += Report::failed("wrong", "1 is not 2");
        assert_eq!(report.to_string(), "1 passed, 2 failed");
        assert_eq!(
            report.recap("worker"),
            "failed: worker: slow\n    too late\nfailed: worker: wrong\n    1 is not 2\n"
        );
    }

    #[test]
    fn the_recap_only_names_the_last_of_many_failures() {
        let mut report = Report::default();
        for n in 0..20 {
            report += Report::failed(&format!("t{n}"), "broken");
        }
        let recap = report.recap("unit");
        assert_eq!(recap.matches("failed: ").count(), 20);
        assert_eq!(recap.matches("broken").count(), FAILURES_SHOWN_MAX);
    }

    #[test]
    fn the_ten_slowest_tests_come_from_every_stage() {
        let mut report = Report::default();
        for stage in [[1, 12, 3, 10, 5, 8], [7, 6, 9, 4, 11, 2]] {
            let timing = |n: u64| Timing { name: n.to_string(), duration: Duration::from_secs(n) };
            report += Report { timings: stage.map(timing).into(), ..Report::default() };
        }
        let names: Vec<_> = report.slowest().iter().map(|timing| timing.name.as_str()).collect();
        assert_eq!(names.join(" "), "12 11 10 9 8 7 6 5 4 3");
    }

    #[test]
    fn an_excerpt_shows_the_first_error_or_the_last_lines() {
        assert_eq!(
            error_excerpt("Compiling a\nerror: no b\n\n --> c\nd", 2),
            "error: no b\n --> c"
        );
        assert_eq!(
            error_excerpt("  throw it\n\nTypeError [X]: no b\n  at c\nd", 1),
            "TypeError [X]: no b"
        );
        assert_eq!(error_excerpt("a\nb\nc\n", 2), "b\nc");
        assert_eq!(error_excerpt("", 2), "");
    }
}
