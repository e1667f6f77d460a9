//! Decides when each stage runs.
//!
//! The release build has long single-threaded steps, and tests on a server often wait for timers.
//! The background stages fill that idle time, at the lowest CPU priority.

use std::panic::resume_unwind;
use std::thread;
use std::time::{Duration, Instant};

use crate::progress;
use crate::project::Priority;
use crate::report::Report;
use crate::test::context::Context;
use crate::test::stages::{Lane, Stage};

pub(super) struct Finished {
    pub(super) name: &'static str,
    pub(super) priority: Priority,
    pub(super) report: Report,
    pub(super) took: Duration,
}

pub(super) fn in_order(context: &Context<'_>, stages: &[&Stage]) -> Vec<Finished> {
    stages.iter().map(|stage| run_stage(context, stage)).collect()
}

pub(super) fn overlapped(context: &Context<'_>, stages: &[&Stage]) -> Vec<Finished> {
    let (background, foreground): (Vec<_>, Vec<_>) =
        stages.iter().partition(|stage| stage.lane == Lane::Background);
    let idle = Context { priority: Priority::Idle, ..*context };
    thread::scope(|scope| {
        let background = scope.spawn(|| in_order(&idle, &background));
        let mut finished = in_order(context, &foreground);
        finished.extend(background.join().unwrap_or_else(|panic| resume_unwind(panic)));
        finished
    })
}

fn run_stage(context: &Context<'_>, stage: &Stage) -> Finished {
    let name = stage.name;
    progress::line(&format!("\n{name}: {}", stage.description));
    let started_at = Instant::now();
    let report = (stage.run)(context).unwrap_or_else(|error| {
        progress::line(&format!("    {error:#}"));
        Report::failed(name, &format!("{error:#}"))
    });
    let took = started_at.elapsed();
    progress::line(&format!("{name}: {report} in {}", progress::seconds(took)));
    Finished { name, priority: context.priority, report, took }
}
