//! A page shows the violation of the model checker's counterexample, and offers the rule as its fix.

use model_checker::lease::model::{LeaseBounds, LeaseModel, Workload};
use model_checker::report::{Replayable, Report, advance, explorer};
use model_checker::{ExtraRequest, TransferBounds, TransferModel};
use protocol::fence::FenceRules;
use protocol::ids::ObjectKind;
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules as _};
use protocol::transaction::TwoPhaseRules;
use script::sim_driver::block_on;

use crate::analysis::what_if::{advice, outcome, simulate};
use crate::kinds::rule_info;
use crate::playback::Tone;
use crate::wording::capitalize;

const OFF: RuleValue = RuleValue::Switch(false);

/// Checks the page for the first counterexample of a model that lacks `rule`. Returns its headline.
fn headline<M: Replayable>(model: M, kind: ObjectKind, rule: &str) -> String {
    let Report::Broken(found) = advance(&mut explorer(model, None), &model, usize::MAX) else {
        panic!("{rule} has no counterexample");
    };
    let text = found.replay.expect(rule).script;
    let script = script::parse(&text).unwrap();
    let log = simulate(&script).expect(&text);
    for log in [&log, &log.prefix(log.len())] {
        let shown: Vec<_> = log.violations().iter().map(|it| it.invariant.label()).collect();
        assert!(found.violated.iter().all(|it| shown.contains(&it.as_str())), "{shown:?}\n{text}");
    }
    let fix = capitalize(rule_info(kind, rule, Some(&RuleValue::Switch(true))).name);
    let advice = block_on(advice(&script, "", async || {})).expect(&text);
    assert!(advice.offers.iter().any(|(label, _)| *label == fix), "{}\n{text}", advice.text);
    let outcome = outcome(&log);
    assert_eq!(outcome.tone, Tone::Harm, "{text}");
    outcome.text
}

#[test]
fn lease_counterexamples_show_their_damage_and_offer_their_rule() {
    let mut headlines = Vec::new();
    let expected = [
        ("renew_proves_grant", "B's $20 is lost"),
        ("holder_has_nonce", "Two holders"),
        ("remember_requests", "One request granted twice"),
        ("check_not_after", "Granted after the deadline"),
        ("fifo_queue", "Granted out of turn"),
        ("check_waiter_deadline", "Granted after the deadline"),
        ("monotonic_clock", "Two holders"),
        ("keep_token", "Token 1 issued again"),
        ("keep_lock_delay", "Granted during the lock delay"),
        ("notice_lost_storage", "Token 1 issued again"),
        ("fence_per_lease", "Stale read served"),
        ("atomic_write", "Write accepted, value lost"),
        ("remember_write_ids", "Applied, but its retry rejected"),
        ("check_sequence", "Applied out of sequence"),
        ("fence_reads", "Stale read served"),
        ("check_version", "A's $10 is lost"),
    ];
    for (rule, _) in expected {
        let mut model = LeaseModel {
            lease: LeaseRules::repaired(),
            fence: FenceRules::repaired(),
            workload: Workload::Write,
            claims: true,
            bounds: LeaseBounds { ticks: 2, clock_jumps: 0, retries: 1, crashes: 0, losses: 0 },
        };
        let kind = match model.lease.set(rule, &OFF) {
            Ok(()) => ObjectKind::Lease,
            Err(_) => model.fence.set(rule, &OFF).map(|()| ObjectKind::Resource).unwrap(),
        };
        model.exercise(rule);
        headlines.push((rule, headline(model, kind, rule)));
    }
    assert_eq!(headlines, expected.map(|(rule, text)| (rule, text.to_owned())));
}

#[test]
fn transfer_counterexamples_show_their_damage_and_offer_their_rule() {
    for (rule, losses, expected) in [
        ("compare_legs", 0, "Told of a different transfer"),
        ("alarm_with_preparing", 1, "No alarm, no recovery"),
    ] {
        let mut model = TransferModel {
            rules: TwoPhaseRules::repaired(),
            n_accounts: 2,
            votes_no: false,
            extra_request: ExtraRequest::Nothing,
            bounds: TransferBounds { runs: 1, losses, ..TransferBounds::default() },
        };
        model.rules.set(rule, &OFF).unwrap();
        model.exercise(rule);
        assert_eq!(headline(model, ObjectKind::Transaction, rule), expected);
    }
}
