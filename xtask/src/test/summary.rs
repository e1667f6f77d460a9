//! The table of stages that ends a test run.

use std::time::Duration;

use crate::project::Priority;
use crate::test::schedule::Finished;

/// `compilation` is that of xtask itself, which `total` includes.
pub(super) fn table(compilation: Duration, stages: &[Finished], total: Duration) -> String {
    let row = |name: &str, took: Duration, note: &str| {
        format!("{name:<10}{:>7.1}  {note}", took.as_secs_f64() / 60.0).trim_end().to_owned()
    };
    let mut rows = vec!["stage     minutes".to_owned(), row("xtask", compilation, "compilation")];
    for Finished { name, priority, report, took } in stages {
        let lane = match priority {
            Priority::Normal => "",
            Priority::Idle => " (in the background)",
        };
        rows.push(row(name, *took, &format!("{report}{lane}")));
    }
    rows.push(row("total", total, ""));
    rows.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::Report;

    #[test]
    fn each_stage_has_its_minutes_and_its_result() {
        let seconds = Duration::from_secs;
        let stage =
            |name, priority, report, n| Finished { name, priority, report, took: seconds(n) };
        let stages = [
            stage("browser", Priority::Normal, Report::failed("a", "b"), 750),
            stage("unit", Priority::Idle, Report { passed: 9, ..Report::default() }, 6),
        ];
        assert_eq!(
            table(seconds(90), &stages, seconds(846)).lines().collect::<Vec<_>>(),
            [
                "stage     minutes",
                "xtask         1.5  compilation",
                "browser      12.5  0 passed, 1 failed",
                "unit          0.1  9 passed, 0 failed (in the background)",
                "total        14.1",
            ]
        );
    }
}
