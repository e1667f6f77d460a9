//! Checks the diagram of the model checker's counterexamples, at the end of each step.

use model_checker::lease::model::{LeaseBounds, LeaseModel, Workload};
use model_checker::nonblocking::{NonblockingBounds, NonblockingModel, Protocol};
use model_checker::report::{Replayable, Report, advance, explorer};
use model_checker::{ExtraRequest, TransferBounds, TransferModel};
use protocol::fence::FenceRules;
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules};
use protocol::transaction::TwoPhaseRules;
use script::parse;
use test_support::sweep;

use super::check;
use crate::analysis::what_if::simulate;

/// Gives up on a design that has no short counterexample.
const STATES_MAX: usize = 10_000;

/// The paper's rules, and then the repaired ones without each switch in turn.
fn weakened<R: Rules>() -> impl Iterator<Item = R> {
    let without = |(rule, _): (_, RuleValue)| {
        let mut rules = R::repaired();
        rules.set(rule, &RuleValue::Switch(false)).ok().map(|()| rules)
    };
    [R::published()].into_iter().chain(R::repaired().entries().into_iter().filter_map(without))
}

fn check_all<M: Replayable>(models: impl IntoIterator<Item = M>) {
    let mut n_checked = 0;
    for model in sweep::cases(models) {
        let Report::Broken(found) = advance(&mut explorer(model, None), &model, STATES_MAX) else {
            continue;
        };
        let Some(replay) = found.replay else { continue };
        let script = parse(&replay.script).unwrap();
        let log = simulate(&script).expect(&replay.script);
        assert!(script.declarations.objects.iter().all(|node| log.names().role(node).is_some()));
        let ends = log.steps().iter().skip(1).map(|next| next.start).chain([log.len()]);
        for (step, end) in log.steps().iter().zip(ends) {
            let mut snapshot = log.snapshot_at(end);
            log.stage(&mut snapshot, Some(&step.id), &[]);
            check(&log, &snapshot, &format!("{} of {}", step.id, replay.script));
        }
        n_checked += 1;
    }
    assert!(n_checked > 0);
}

#[test]
fn sweep_two_phase_commit() {
    check_all(weakened::<TwoPhaseRules>().map(|rules| TransferModel {
        rules,
        n_accounts: 2,
        votes_no: false,
        extra_request: ExtraRequest::Nothing,
        bounds: TransferBounds {
            runs: 2,
            crashes: 1,
            alarms: 1,
            failures: 1,
            ..TransferBounds::default()
        },
    }));
}

#[test]
fn sweep_leases_and_fences() {
    use Workload::*;
    let leases = weakened().map(|lease| (lease, FenceRules::repaired()));
    let fences = weakened().map(|fence| (LeaseRules::repaired(), fence));
    let bounds = LeaseBounds { ticks: 2, clock_jumps: 0, retries: 1, crashes: 0, losses: 0 };
    check_all(leases.chain(fences).flat_map(|(lease, fence)| {
        let bounds = LeaseBounds { clock_jumps: u8::from(!lease.monotonic_clock), ..bounds };
        [Write, Renew, Twins, Queue, TwoKeys].map(|workload| LeaseModel {
            lease,
            fence,
            workload,
            claims: true,
            bounds,
        })
    }));
}

#[test]
fn sweep_nonblocking_commit() {
    check_all([Protocol::ThreePhase, Protocol::Paxos].map(|protocol| NonblockingModel {
        protocol,
        keep_promise: false,
        notice_lost_storage: false,
        is_timely: false,
        bounds: NonblockingBounds { timeouts: 2, ..NonblockingBounds::default() },
    }));
}
