//! Tries every single fault in each scenario, then the directed pairs of faults.

use crate::contract::Contract;
use crate::fault::Schedule;
use crate::monitor::Violation;
use crate::runtime::{Report, Runtime};
use crate::scenario::Faults;
use crate::scheduler::{Run, Runner, Stop};
use crate::shrink::shrink;
use crate::trace::{Failure, abridge};

/// Returns the final report.
pub(crate) async fn search(runtime: &Runtime, contract: &Contract) -> Report {
    run_cases(runtime, contract).await.err().unwrap_or(Report::Survived)
}

async fn run_cases(runtime: &Runtime, contract: &Contract) -> Result<(), Report> {
    let mut second_round = Vec::new();
    for scenario in &contract.scenarios {
        let runner = Runner { runtime, contract, scenario };
        let pairs = run_case(runner, scenario.title.to_owned(), vec![Schedule::default()]).await?;
        if scenario.faults == Faults::Pairs {
            second_round.push((runner, pairs));
        }
    }
    for (runner, pairs) in second_round {
        run_case(runner, format!("{}, with two faults", runner.scenario.title), pairs).await?;
    }
    Ok(())
}

/// Runs the schedules, adding each single fault that a fault-free run makes possible. Returns the
/// two-fault schedules that it discovered.
async fn run_case(
    runner: Runner<'_>,
    case: String,
    mut schedules: Vec<Schedule>,
) -> Result<Vec<Schedule>, Report> {
    let mut pairs = Vec::new();
    let mut done = 0;
    while let Some(schedule) = schedules.get(done).cloned() {
        let total = schedules.len();
        runner.runtime.report(Report::Progress { case: case.clone(), done, total }).await;
        let run = runner.run(&schedule).await;
        match &run.result {
            Ok(()) => done += 1,
            Err(Stop::Invalid(reason)) => return Err(Report::Invalid { reason: reason.clone() }),
            Err(Stop::Violated(violation)) => {
                return Err(explain(runner, case, schedule, &run, violation).await);
            }
        }
        for fault in &run.possible_faults {
            match schedule.faults.as_slice() {
                [] => schedules.push(schedule.with(fault)),
                [first] if first.kind.pairs_with(fault.kind) => pairs.push(schedule.with(fault)),
                _ => {}
            }
        }
    }
    runner.runtime.report(Report::CasePassed { case, schedules: done }).await;
    Ok(pairs)
}

/// Shrinks a failing schedule, then replays it to confirm the failure and record storage.
async fn explain(
    runner: Runner<'_>,
    case: String,
    schedule: Schedule,
    run: &Run,
    violation: &Violation,
) -> Report {
    runner.runtime.report(Report::Shrinking).await;
    let schedule = shrink(runner, schedule, run).await;
    let Run { result, mut events, .. } = runner.record(&schedule).await;
    let Err(Stop::Violated(Violation { invariant, detail })) = result else {
        let reason = format!(
            "A violation did not recur when its schedule was replayed. {}: {} \
             Check whether your code keeps state on `globalThis`.",
            violation.invariant, violation.detail
        );
        return Report::Inconclusive { case, reason };
    };
    abridge(&mut events);
    Report::Failed { case, failure: Failure { invariant, violation: detail, events } }
}
