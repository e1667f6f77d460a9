//! Progress lines for slow steps.
//!
//! A step's output goes to `.fencepost/logs/` and is printed only on failure. On a terminal, the
//! line shows a live timer. Otherwise a line is printed after one second, then every 20 seconds,
//! and on completion.

use std::fs::{self, File};
use std::io::{self, IsTerminal as _, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};

use crate::process::{self, Group};
use crate::project::Project;

/// The timeout for each step. A background step can spend most of a test run waiting for the CPU.
const LIMIT: Duration = Duration::from_hours(2);
const FIRST_AFTER: Duration = Duration::from_secs(1);
const REPORT_INTERVAL: Duration = Duration::from_secs(20);
/// How much of a failed step's output is printed.
const LINES_SHOWN_MAX: usize = 250;

/// The number of running steps. Concurrent steps must not overwrite each other's line.
static RUNNING: AtomicUsize = AtomicUsize::new(0);
static SCREEN: Mutex<()> = Mutex::new(());

/// A step's result.
pub(crate) struct Outcome {
    pub(crate) success: bool,
    pub(crate) output: String,
    log: PathBuf,
}

/// Runs a step that must succeed, and returns what it printed.
pub(crate) fn run(project: &Project, label: &str, command: &mut Command) -> Result<String> {
    let outcome = attempt_and_show(project, label, command)?;
    if !outcome.success {
        bail!("{label} failed; the full output is in {}", outcome.log.display());
    }
    Ok(outcome.output)
}

/// Runs a step that may fail, and prints its output if it does.
pub(crate) fn attempt_and_show(
    project: &Project,
    label: &str,
    command: &mut Command,
) -> Result<Outcome> {
    let outcome = attempt(project, label, command)?;
    if !outcome.success {
        show_output(&outcome);
    }
    Ok(outcome)
}

/// Runs a step that may fail, without printing its output.
pub(crate) fn attempt(project: &Project, label: &str, command: &mut Command) -> Result<Outcome> {
    let log = log_path(project, label)?;
    let file = File::create(&log).with_context(|| format!("cannot write {}", log.display()))?;
    let errors = file.try_clone()?;
    command.stdout(Stdio::from(file)).stderr(Stdio::from(errors));

    let started_at = Instant::now();
    let mut group = Group::spawn(command)
        .with_context(|| format!("{label}: cannot run {}", command.get_program().display()))?;
    RUNNING.fetch_add(1, Ordering::SeqCst);
    let mut reported_at = started_at;
    let mut has_reported = false;
    let status = loop {
        if let Some(status) = group.try_wait()? {
            break Some(status);
        }
        if started_at.elapsed() > LIMIT {
            break None;
        }
        if rewrites_lines() {
            if reported_at.elapsed() > Duration::from_millis(250) {
                reported_at = Instant::now();
                rewrite(&format!(
                    "  … {label}  {}  {}",
                    seconds(started_at.elapsed()),
                    last_line(&log)
                ));
            }
        } else if !has_reported && started_at.elapsed() > FIRST_AFTER {
            has_reported = true;
            line(&format!("  … {label}"));
        } else if reported_at.elapsed() > REPORT_INTERVAL {
            reported_at = Instant::now();
            line(&format!("  … {label}: {} so far", seconds(started_at.elapsed())));
        }
        sleep(Duration::from_millis(25));
    };
    RUNNING.fetch_sub(1, Ordering::SeqCst);
    drop(group);
    process::stop_here_if_interrupted();

    let success = status.is_some_and(|status| status.success());
    let mark = if success { '✓' } else { '✗' };
    line(&format!("  {mark} {label}  {}", seconds(started_at.elapsed())));
    let mut output = String::from_utf8_lossy(&fs::read(&log)?).into_owned();
    if status.is_none() {
        output.push_str("\nended by xtask: it took longer than two hours\n");
    }
    Ok(Outcome { success, output, log })
}

/// Reports a skipped step.
pub(crate) fn unchanged(label: &str) {
    line(&format!("  · {label}: unchanged"));
}

/// Clears the progress line and prints `text`.
pub(crate) fn line(text: &str) {
    let _screen = SCREEN.lock();
    if io::stdout().is_terminal() {
        print!("\r\x1b[2K");
    }
    println!("{text}");
    _ = io::stdout().flush();
}

/// Prints the tail of a failed step's output.
fn show_output(outcome: &Outcome) {
    let lines: Vec<&str> = outcome.output.lines().collect();
    let skipped = lines.len().saturating_sub(LINES_SHOWN_MAX);
    if skipped > 0 {
        line(&format!("    ({skipped} lines before this in {})", outcome.log.display()));
    }
    for text in &lines[skipped..] {
        line(&format!("    {text}"));
    }
}

pub(crate) fn seconds(elapsed: Duration) -> String {
    let n_seconds = elapsed.as_secs();
    if n_seconds < 60 {
        format!("{:.1} s", elapsed.as_secs_f64())
    } else {
        format!("{} min {:02} s", n_seconds / 60, n_seconds % 60)
    }
}

pub(crate) fn log_path(project: &Project, label: &str) -> Result<PathBuf> {
    let folder = project.scratch("logs");
    fs::create_dir_all(&folder).with_context(|| format!("cannot create {}", folder.display()))?;
    let name: String =
        label.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' }).collect();
    Ok(folder.join(format!("{name}.log")))
}

fn rewrites_lines() -> bool {
    io::stdout().is_terminal() && RUNNING.load(Ordering::SeqCst) == 1
}

fn rewrite(text: &str) {
    let _screen = SCREEN.lock();
    // Truncate to fit 80 columns, because a wrapped line cannot be erased.
    let short: String = text.chars().take(78).collect();
    print!("\r\x1b[2K{short}");
    _ = io::stdout().flush();
}

/// The last line that the step has printed, read from the end of its log.
fn last_line(log: &Path) -> String {
    let read_tail = || -> io::Result<String> {
        let mut file = File::open(log)?;
        let length = file.metadata()?.len();
        file.seek(SeekFrom::Start(length.saturating_sub(400)))?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    };
    let tail = read_tail().unwrap_or_default();
    tail.lines().map(str::trim).rfind(|text| !text.is_empty()).unwrap_or_default().to_owned()
}
