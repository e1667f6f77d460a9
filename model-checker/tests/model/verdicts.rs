//! Assertions for the lease and fence models: either all invariants hold, or exactly the expected
//! ones are violated.

use std::collections::BTreeSet;

use protocol::fence::FenceRules;
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules};

use model_checker::Property as _;
use model_checker::lease::client::Plan;
use model_checker::lease::property::LeaseProperty;
use model_checker::lease::system::LeaseStateSpace;

use crate::checker::{explore, print_on_failure, shortest_counterexample};

/// Returns the repaired rules with `rule` turned off. An empty name turns nothing off.
pub fn repaired_without<R: Rules>(rule: &str) -> R {
    let mut rules = R::repaired();
    if !rule.is_empty() {
        rules.set(rule, &RuleValue::Switch(false)).expect("a rule of this machine");
    }
    rules
}

/// Builds a model of `plan` under the repaired rules.
pub fn repaired(plan: Plan) -> LeaseStateSpace {
    LeaseStateSpace { plan, lease: LeaseRules::repaired(), fence: FenceRules::repaired() }
}

/// Builds a model of `plan` under the paper's rules. The paper's client sends no claims.
pub fn published(plan: Plan) -> LeaseStateSpace {
    let plan = Plan { claims: false, ..plan };
    LeaseStateSpace {
        lease: LeaseRules::published(),
        fence: FenceRules::published(),
        ..repaired(plan)
    }
}

/// Explores every state. Returns the violated invariants, the witnessed reachability properties and
/// the number of states.
pub fn verdict(model: LeaseStateSpace) -> (Vec<LeaseProperty>, Vec<LeaseProperty>, usize) {
    let (found, n_states) = explore(model);
    let (violated, witnessed) = found.into_iter().partition(|property| property.is_always());
    (violated, witnessed, n_states)
}

/// Asserts that all invariants hold, exactly `reachable` is witnessed, and the state count matches.
pub fn assert_safe(model: LeaseStateSpace, reachable: &[LeaseProperty], n_states: usize) {
    let (violated, witnessed, n_explored) = verdict(model);
    let witnessed: BTreeSet<_> = witnessed.into_iter().collect();
    print_on_failure(&format!("clean: {n_explored} states"));
    assert_eq!(violated, [], "all invariants must hold");
    assert_eq!(witnessed, reachable.iter().copied().collect(), "reachable properties");
    assert_eq!(n_explored, n_states, "the number of states");
}

/// Asserts that exactly these invariants are violated.
pub fn assert_violations(model: LeaseStateSpace, violated: &[LeaseProperty]) {
    let (found, ..) = verdict(model);
    let actual: BTreeSet<_> = found.into_iter().collect();
    assert_eq!(actual, violated.iter().copied().collect(), "violated invariants");
}

/// Asserts that exactly these invariants are violated, and that `schedule` is the shortest
/// counterexample to the first of them.
pub fn assert_counterexample(model: LeaseStateSpace, violated: &[LeaseProperty], schedule: &str) {
    assert_violations(model, violated);
    let trace = shortest_schedule(model, violated[0]).expect("a counterexample");
    let n_steps = trace.matches('\n').count() + 1;
    print_on_failure(&format!("{}: {n_steps} steps\n{trace}", violated[0].label()));
    assert_eq!(trace, unindented(schedule), "the shortest schedule");
}

/// Returns the shortest counterexample to `property`, one action per line.
pub fn shortest_schedule(model: LeaseStateSpace, property: LeaseProperty) -> Option<String> {
    Some(shortest_counterexample(model, property)?.join("\n"))
}

fn unindented(text: &str) -> String {
    text.trim().lines().map(str::trim).collect::<Vec<_>>().join("\n")
}
