//! Chooses the schedules to run. The search is deterministic: it has fixed seeds, and it measures
//! its work in turns, not in time.

use std::collections::BTreeMap;

use crate::contract::Contract;
use crate::fault::{Fault, FaultKind, RandomFaults, Schedule};
use crate::monitor::Violation;
use crate::random::Random;
use crate::runtime::{Report, Runtime};
use crate::scenario::{Faults, Scenario};
use crate::scheduler::{Run, Runner, Stop};
use crate::shrink::shrink;
use crate::time::{MINUTE, Millis};
use crate::trace::{Failure, abridge};

/// Outlasts the runtime's retries of an alarm, in fewer turns than the longest outage.
const SHORT_OUTAGE: Millis = 5 * MINUTE;
const MAX_RANDOM_FAULTS: usize = 4;

/// How much to do after every single fault has been tried.
#[derive(Clone, Copy)]
pub(crate) struct Effort {
    /// For the pairs of faults that do not interrupt a recovery, in each scenario that gets pairs.
    pub(crate) pair_turns: usize,
    pub(crate) random_turns: usize,
    /// A class that keeps all its state in one value must still fit the limit of 2 MB.
    pub(crate) bulk_ids: usize,
}

impl Effort {
    pub(crate) const NORMAL: Self = Self { pair_turns: 2000, random_turns: 4000, bulk_ids: 2100 };
    pub(crate) const THOROUGH: Self =
        Self { pair_turns: 40_000, random_turns: 60_000, bulk_ids: 5100 };
}

/// Returns the final report.
pub(crate) async fn search(runtime: &Runtime, contract: &Contract, effort: Effort) -> Report {
    Search { runtime, contract, effort }.run_cases().await.err().unwrap_or(Report::Survived)
}

/// Each method returns an error if the search has reached its final report.
struct Search<'a> {
    runtime: &'a Runtime,
    contract: &'a Contract,
    effort: Effort,
}

impl Search<'_> {
    async fn run_cases(&self) -> Result<(), Report> {
        let mut second_round = Vec::new();
        for scenario in &self.contract.scenarios {
            second_round.push((scenario, self.try_single_faults(scenario).await?));
        }
        for (scenario, pairs) in second_round {
            if scenario.faults == Faults::Pairs {
                self.try_pairs(scenario, pairs).await?;
            }
        }
        self.try_random_schedules().await?;
        if let Some(bulk) = self.contract.bulk {
            self.try_single_faults(&bulk(self.effort.bulk_ids)).await?;
        }
        Ok(())
    }

    /// Runs a scenario without faults, then with each possible fault. A schedule that leaves time to
    /// hibernate runs again with hibernation. Returns the possible pairs of faults.
    async fn try_single_faults(&self, scenario: &Scenario) -> Result<Vec<[Fault; 2]>, Report> {
        let case = scenario.title;
        let mut schedules = vec![Schedule::default()];
        let mut pairs = Vec::new();
        let mut done = 0;
        while let Some(schedule) = schedules.get(done).cloned() {
            self.progress(case, done, schedules.len()).await;
            let run = self.judge(case, scenario, &schedule).await?;
            done += 1;
            if schedule.hibernates {
                continue;
            }
            for fault in run.possible_faults {
                match schedule.faults.first() {
                    None => schedules.push(Schedule { faults: vec![fault], ..Schedule::default() }),
                    Some(first) if scenario.faults == Faults::Pairs => {
                        pairs.push([first.clone(), fault])
                    }
                    Some(_) => {}
                }
            }
            if run.could_hibernate {
                schedules.push(Schedule { hibernates: true, ..schedule });
            }
        }
        self.passed(case, done).await;
        Ok(pairs)
    }

    /// Tries every pair that interrupts a recovery, then as many others as the effort allows.
    async fn try_pairs(&self, scenario: &Scenario, pairs: Vec<[Fault; 2]>) -> Result<(), Report> {
        let case = format!("{}, with two faults", scenario.title);
        let (mut turns, mut done) = (0, 0);
        let (required, others): (Vec<_>, Vec<_>) = most_varied_first(pairs)
            .into_iter()
            .partition(|[first, second]| first.kind.is_interrupted_by(second.kind));
        let required_count = required.len();
        for pair in required.into_iter().chain(others) {
            if turns >= self.effort.pair_turns {
                break;
            }
            let percent = 50 * done.min(required_count) / required_count.max(1)
                + 50 * turns / self.effort.pair_turns;
            self.progress(&case, percent, 100).await;
            let faults = pair.map(|fault| Fault {
                duration: (fault.kind == FaultKind::Outage).then_some(SHORT_OUTAGE),
                ..fault
            });
            let schedule = Schedule { faults: faults.into(), ..Schedule::default() };
            let run = self.judge(&case, scenario, &schedule).await?;
            turns += if done < required_count { 0 } else { run.turns };
            done += 1;
        }
        self.passed(&case, done).await;
        Ok(())
    }

    async fn try_random_schedules(&self) -> Result<(), Report> {
        let case = "random workloads with random faults";
        let (mut turns, mut done) = (0, 0);
        while turns < self.effort.random_turns {
            self.progress(case, 100 * turns / self.effort.random_turns, 100).await;
            let mut random = Random::new(done as u64);
            let scenario = (self.contract.generate)(&mut random);
            let Faults::Random(odds) = scenario.faults else { unreachable!("it is generated") };
            let schedule = Schedule {
                hibernates: random.one_in(2),
                random_faults: Some(RandomFaults { random, odds, limit: MAX_RANDOM_FAULTS }),
                ..Schedule::default()
            };
            turns += self.judge(case, &scenario, &schedule).await?.turns.max(1);
            done += 1;
        }
        self.passed(case, done).await;
        Ok(())
    }

    async fn judge(
        &self,
        case: &str,
        scenario: &Scenario,
        schedule: &Schedule,
    ) -> Result<Run, Report> {
        let runner = Runner { runtime: self.runtime, contract: self.contract, scenario };
        let run = runner.run(schedule).await;
        match &run.result {
            Ok(()) | Err(Stop::Abandoned) => Ok(run),
            Err(Stop::Invalid(reason)) => Err(Report::Invalid { reason: reason.clone() }),
            Err(Stop::Violated(violation)) => {
                let faults = run.injected_faults.clone();
                let schedule = Schedule { faults, random_faults: None, ..schedule.clone() };
                Err(explain(runner, case.to_owned(), schedule, &run, violation).await)
            }
        }
    }

    async fn progress(&self, case: &str, done: usize, total: usize) {
        self.runtime.report(Report::Progress { case: case.to_owned(), done, total }).await;
    }

    async fn passed(&self, case: &str, schedules: usize) {
        self.runtime.report(Report::CasePassed { case: case.to_owned(), schedules }).await;
    }
}

/// Orders pairs so that any prefix covers as many combinations as it can. Two pairs are alike if
/// they differ only in the participant or the attempt that their faults hit.
fn most_varied_first(mut pairs: Vec<[Fault; 2]>) -> Vec<[Fault; 2]> {
    Random::new(0).shuffle(&mut pairs);
    let (mut alike, mut similar) = (BTreeMap::new(), BTreeMap::new());
    let mut ranked = Vec::new();
    for [first, second] in pairs {
        let kinds = (first.kind, second.kind, second.point.class.clone());
        let round = count(&mut alike, (kinds.clone(), first.point.class.clone()));
        ranked.push(((round, count(&mut similar, (round, kinds))), [first, second]));
    }
    ranked.sort_by_key(|&(rank, _)| rank);
    ranked.into_iter().map(|(_, pair)| pair).collect()
}

/// Counts one more occurrence of `key`, and returns the total.
fn count<Key: Ord>(counts: &mut BTreeMap<Key, u32>, key: Key) -> u32 {
    *counts.entry(key).and_modify(|count| *count += 1).or_insert(1)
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
             Check whether your code uses SQL's `random()`, or keeps state on a built-in object.",
            violation.invariant, violation.detail
        );
        return Report::Inconclusive { case, reason };
    };
    abridge(&mut events);
    Report::Failed { case, failure: Failure { invariant, violation: detail, events } }
}
