//! The sandbox's examples. Each is a script that sets up a situation to explore.

use crate::script::{TimedScript, parse_timed};

/// The scenarios' scripts, in menu order.
pub const SCENARIOS: [&str; 7] = [
    include_str!("../scenes/two-clients.txt"),
    include_str!("../scenes/paused-holder.txt"),
    include_str!("../scenes/no-fence.txt"),
    include_str!("../scenes/lost-reply.txt"),
    include_str!("../scenes/two-transfers.txt"),
    include_str!("../scenes/two-electors.txt"),
    include_str!("../scenes/empty.txt"),
];

/// The two examples that have objects but no steps: a lease with a ledger, and a transfer.
pub const READY_SCENARIOS: &[&str] = &[SCENARIOS[0], include_str!("../scenes/transfer.txt")];

/// The start of a new scenario, which has clients but no objects.
const NEW_SCENARIO: &str = SCENARIOS[6];

/// Every example's script and description. [`SCENARIOS`] cannot grow, because its length is part of
/// its public type.
const EXAMPLES: &[(&str, &str)] = &[
    (
        include_str!("../scenes/deposit.txt"),
        "Two clients take turns, as the script says. Choose a fault to add it, or edit a request \
         and select Run all.",
    ),
    (SCENARIOS[2], "A's lease expires during a pause, so its late write erases B's deposit."),
    (SCENARIOS[1], "B has taken over. Select Resume on A's card, and the fence rejects A's write."),
    (
        SCENARIOS[3],
        "A sends a write twice, and its idempotency key makes the ledger apply it once.",
    ),
    (
        include_str!("../scenes/clock-jump.txt"),
        "A checks its lease against its own clock before it writes, and still erases B's deposit.",
    ),
    (SCENARIOS[5], "A is the leader. Choose a fault to make two clients believe that they lead."),
    (
        READY_SCENARIOS[1],
        "Alice and Bob have $100 each. Choose a fault to run a two-phase commit that goes wrong.",
    ),
    (
        SCENARIOS[4],
        "Alice can afford only one of two payments. Deliver the messages in the diagram, in any order.",
    ),
    (
        include_str!("../scenes/overdraft.txt"),
        "Alice spends money that she has promised to a transfer, which then commits.",
    ),
    (SCENARIOS[0], "Two clients, a lock service and a fenced ledger. You write the steps."),
    (NEW_SCENARIO, "Only two clients. You add the Durable Objects and the steps."),
];

/// Every example, in menu order.
pub fn all_scenarios() -> impl Iterator<Item = &'static str> {
    EXAMPLES.iter().map(|(text, _)| *text)
}

/// [`all_scenarios`] as the site runs them.
pub fn timed_scenarios() -> impl Iterator<Item = TimedScript> {
    all_scenarios().map(timed)
}

/// The one of [`timed_scenarios`] that starts a new scenario.
pub fn new_scenario() -> TimedScript {
    timed(NEW_SCENARIO)
}

fn timed(text: &str) -> TimedScript {
    parse_timed(text).expect("a test parses it").with_leases_held()
}

/// [`timed_scenarios`], each with what it shows or what to do next.
pub fn described_scenarios() -> impl Iterator<Item = (TimedScript, &'static str)> {
    timed_scenarios().zip(EXAMPLES.iter().map(|(_, description)| *description))
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use crate::runner::Runner;
    use crate::script::parse;
    use crate::sim_driver::{SimDriver, block_on};

    /// The lesson on claims teaches that a read does not move the high-water mark.
    #[test]
    fn the_lease_example_can_lose_an_update_without_a_claim() {
        let steps = r#"step lose "Lose"
            A acquire orders ttl=1s
            A read ledger balance
            wait until orders expires
            B acquire orders ttl=1h
            B read ledger balance
            A write ledger balance=95
              -> applied
            B write ledger balance=120
              -> applied
            expect broken no_lost_update"#;
        let script = parse(&format!("{}{steps}", SCENARIOS[0])).expect("a script");
        let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
        let steps = block_on(Runner::new(script, driver).run_to_end()).expect("the script runs");
        let unmet = steps.iter().flat_map(|step| step.checks()).find(|check| !check.met);
        assert!(unmet.is_none(), "{unmet:?}");
    }

    #[test]
    fn scenarios_round_trip_and_pass_their_assertions() {
        for text in all_scenarios() {
            let script = parse(text).expect(text);
            assert_eq!(script.to_string(), text, "the scenario must be in canonical format");
            let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
            let steps = block_on(Runner::new(script, driver).run_to_end()).expect(text);
            let unmet = steps.iter().flat_map(|step| step.checks()).find(|check| !check.met);
            assert!(unmet.is_none(), "{unmet:?} in {text}");
        }
    }
}
