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

/// The first two examples: a lease with a ledger, and a transfer.
pub const READY_SCENARIOS: &[&str] = &[SCENARIOS[0], include_str!("../scenes/transfer.txt")];

/// The examples that [`SCENARIOS`] has no room for: its length is part of its public type.
const MORE_SCENARIOS: [&str; 2] =
    [include_str!("../scenes/clock-jump.txt"), include_str!("../scenes/overdraft.txt")];

/// Every example, in menu order.
pub fn all_scenarios() -> impl Iterator<Item = &'static str> {
    let [_, others @ .., empty] = &SCENARIOS;
    READY_SCENARIOS.iter().chain(others).chain(&MORE_SCENARIOS).chain([empty]).copied()
}

/// [`all_scenarios`] as the site runs them.
pub fn timed_scenarios() -> impl Iterator<Item = TimedScript> {
    all_scenarios().map(|text| parse_timed(text).expect("a test parses it").with_leases_held())
}

// Deprecated aliases of released names.

#[deprecated(note = "renamed to `SCENARIOS`")]
pub use self::SCENARIOS as SCENES;

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use crate::runner::Runner;
    use crate::script::parse;
    use crate::sim_driver::{SimDriver, block_on};

    /// The lesson on claims teaches that a read does not move the high-water mark.
    #[test]
    fn the_first_example_can_lose_an_update_without_a_claim() {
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
