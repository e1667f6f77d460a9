//! A counterexample names the disabled rules that it depends on, and no others.

use model_checker::lease::model::{LeaseModel, Workload};
use model_checker::nonblocking::{NonblockingBounds, NonblockingModel, Protocol};
use model_checker::report::{Replayable, Report, advance, explorer};
use model_checker::{ExtraRequest, TransferBounds, TransferModel};
use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;
use protocol::rules::Rules as _;
use protocol::transaction::TwoPhaseRules;

use super::lease::repaired_model;

fn relevant_rules<M: Replayable>(model: M, invariant: &str) -> Vec<String> {
    match advance(&mut explorer(model, Some(invariant)), &model, usize::MAX) {
        Report::Broken(found) => found.relevant_rules.expect("the rules are computed"),
        report => panic!("{report:?}"),
    }
}

#[test]
fn each_violation_of_the_papers_2pc_has_its_own_cause() {
    let paper = TransferModel {
        rules: TwoPhaseRules::published(),
        n_accounts: 2,
        votes_no: false,
        extra_request: ExtraRequest::Nothing,
        bounds: TransferBounds { runs: 2, crashes: 1, failures: 1, ..TransferBounds::default() },
    };
    assert_eq!(relevant_rules(paper, "stability"), ["write_once_decision"]);
    // A failed call forces an abort, and the crash falls between that decision and its alarm.
    assert_eq!(
        relevant_rules(paper, "termination"),
        ["alarm_with_preparing", "atomic_phase_and_alarm"]
    );
    let report = advance(&mut explorer(paper, Some("termination")), &paper, usize::MAX);
    let Report::Broken(found) = report else { panic!("{report:?}") };
    assert!(found.steps.iter().any(|step| step.ends_with("crashes between two writes")));
    let rules = TwoPhaseRules { atomic_phase_and_alarm: true, ..paper.rules };
    assert_eq!(
        relevant_rules(TransferModel { rules, ..paper }, "termination"),
        ["alarm_with_preparing"]
    );
}

#[test]
fn lease_rules_and_the_guard_are_both_considered() {
    let paper = LeaseModel { lease: LeaseRules::published(), ..repaired_model(Workload::Write) };
    assert_eq!(
        relevant_rules(paper, "one grant per request"),
        ["holder_has_nonce", "remember_requests"]
    );
    let fence = FenceRules { guard: Guard::None, check_version: false, ..FenceRules::repaired() };
    assert_eq!(
        relevant_rules(LeaseModel { fence, ..repaired_model(Workload::Write) }, "no stale writes"),
        ["guard"]
    );
}

#[test]
fn no_rule_saves_3pc_from_late_messages() {
    let late = NonblockingModel {
        protocol: Protocol::ThreePhase,
        keep_promise: false,
        notice_lost_storage: false,
        is_timely: false,
        bounds: NonblockingBounds { timeouts: 2, ..NonblockingBounds::default() },
    };
    assert!(relevant_rules(late, "agreement").is_empty());
}
