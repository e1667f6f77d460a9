//! Decides when each stage runs.
//!
//! Clippy, the test compilation and the release build each have long single-threaded steps, so the
//! release build starts beside the first stages. Tests on workerd often wait for timers. The
//! background stages fill that idle time, at the lowest CPU priority.

use std::panic::resume_unwind;
use std::thread;
use std::time::Instant;

use crate::progress;
use crate::project::{Priority, Profile};
use crate::report::Report;
use crate::test::context::Context;
use crate::test::stages::{Phase, Stage};

pub(super) struct Finished {
    pub(super) name: &'static str,
    pub(super) report: Report,
    pub(super) took: String,
}

pub(super) fn in_order(context: &Context<'_>, stages: &[&Stage]) -> Vec<Finished> {
    stages.iter().map(|stage| run_stage(context, stage)).collect()
}

pub(super) fn overlapped(context: &Context<'_>, stages: &[&Stage]) -> Vec<Finished> {
    let run_phase = |context: &Context<'_>, phase: Phase| -> Vec<Finished> {
        let stages = stages.iter().filter(|stage| stage.phase == phase);
        stages.map(|stage| run_stage(context, stage)).collect()
    };
    thread::scope(|scope| {
        // A development build would only wait for the first stages' lock on cargo's `debug` folder.
        if context.profile == Profile::Release {
            // The stages that need the build report its error.
            scope.spawn(|| context.ensure_build());
        }
        let mut finished = run_phase(context, Phase::First);
        let idle = Context { priority: Priority::Idle, ..*context };
        let background = scope.spawn(move || run_phase(&idle, Phase::Background));
        finished.extend(run_phase(context, Phase::Foreground));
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
    let took = progress::seconds(started_at.elapsed());
    progress::line(&format!("{name}: {report} in {took}"));
    Finished { name, report, took }
}
