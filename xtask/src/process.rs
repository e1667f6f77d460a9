//! Child processes, each in its own process group.
//!
//! Invariant: no child outlives xtask, unless xtask gets SIGKILL. Wrangler and Node spawn the
//! runtime as a grandchild, so the whole group is terminated on exit, error, Ctrl-C and SIGTERM.

use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, ExitStatus};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

/// Process groups that are running now.
static LIVE: Mutex<Vec<Pid>> = Mutex::new(Vec::new());

static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// The time between SIGTERM and SIGKILL.
const GRACE: Duration = Duration::from_secs(5);

/// A child process and its descendants.
pub(crate) struct Group {
    child: Child,
    pid: Pid,
}

impl Group {
    pub(crate) fn spawn(command: &mut Command) -> io::Result<Self> {
        let child = command.process_group(0).spawn()?;
        let pid = Pid::from_raw(child.id().cast_signed());
        live().push(pid);
        Ok(Self { child, pid })
    }

    pub(crate) fn child(&mut self) -> &mut Child {
        &mut self.child
    }

    /// The exit status, if the child has exited.
    pub(crate) fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        self.child.try_wait()
    }

    /// Sends SIGTERM, waits, then sends SIGKILL.
    pub(crate) fn end(&mut self) {
        signal(self.pid, Signal::SIGTERM);
        let signaled_at = Instant::now();
        while signaled_at.elapsed() < GRACE {
            if !matches!(self.child.try_wait(), Ok(None)) {
                break;
            }
            sleep(Duration::from_millis(20));
        }
        // Descendants may still be running even if the child has exited.
        signal(self.pid, Signal::SIGKILL);
        _ = self.child.wait();
        live().retain(|pid| *pid != self.pid);
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        self.end();
    }
}

/// Installs a handler that terminates all groups on Ctrl-C or SIGTERM, then exits.
pub(crate) fn end_children_on_interrupt() {
    let installed = ctrlc::set_handler(|| {
        INTERRUPTED.store(true, Ordering::SeqCst);
        let groups: Vec<Pid> = live().clone();
        for pid in &groups {
            signal(*pid, Signal::SIGTERM);
        }
        let signaled_at = Instant::now();
        let is_running = |pid: &Pid| killpg(*pid, None).is_ok();
        while signaled_at.elapsed() < GRACE && groups.iter().any(is_running) {
            sleep(Duration::from_millis(20));
        }
        for pid in &groups {
            signal(*pid, Signal::SIGKILL);
        }
        // The conventional exit code for SIGINT.
        std::process::exit(130);
    });
    if let Err(error) = installed {
        eprintln!("warning: Ctrl-C will not end the processes we start: {error}");
    }
}

/// Blocks forever after an interrupt, so that a terminated child is not reported as a failure while
/// the signal handler cleans up.
pub(crate) fn stop_here_if_interrupted() {
    while INTERRUPTED.load(Ordering::SeqCst) {
        sleep(Duration::from_secs(1));
    }
}

fn live() -> std::sync::MutexGuard<'static, Vec<Pid>> {
    LIVE.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
}

/// Ignores errors, because the group may already have exited.
fn signal(pid: Pid, signal: Signal) {
    _ = killpg(pid, signal);
}
