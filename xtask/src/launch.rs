//! How long the user has waited for this command, including the compilation of xtask.
//!
//! `cargo run` replaces its own process with xtask (`exec`), so this process is as old as the
//! command.

use std::process::{self, Command};
use std::time::{Duration, Instant};

#[derive(Clone, Copy)]
pub(crate) struct Launch {
    /// The time before xtask started. It is zero if `ps` is missing.
    pub(crate) compilation: Duration,
    started_at: Instant,
}

impl Launch {
    /// Call this before any slow work.
    pub(crate) fn read() -> Self {
        Self { compilation: process_age().unwrap_or_default(), started_at: Instant::now() }
    }

    pub(crate) fn elapsed(self) -> Duration {
        self.compilation + self.started_at.elapsed()
    }
}

fn process_age() -> Option<Duration> {
    let pid = process::id().to_string();
    let output = Command::new("ps").args(["-o", "etime=", "-p", &pid]).output().ok()?;
    parse(&String::from_utf8_lossy(&output.stdout))
}

/// Parses `[hh:]mm:ss`.
fn parse(age: &str) -> Option<Duration> {
    let add = |seconds: u64, part: &str| Some(seconds * 60 + part.parse::<u64>().ok()?);
    age.trim().split(':').try_fold(0, add).map(Duration::from_secs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_age_is_parsed_as_ps_prints_it() {
        assert_eq!(parse("      01:45\n"), Some(Duration::from_secs(105)));
        assert_eq!(parse("01:00:02"), Some(Duration::from_secs(3602)));
        assert_eq!(parse(""), None);
    }
}
