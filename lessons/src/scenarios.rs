//! The sandbox's examples: models of bugs with their fixes, and scripts that set up a situation to explore.

use script::{Script, parse};

/// A lease with a ledger, and no steps.
pub const LEASE: &str = include_str!("../scenes/two-clients.txt");
/// Two accounts and a transaction, and no steps.
pub const TRANSFER: &str = include_str!("../scenes/transfer.txt");
/// A paused client whose lease another client has taken over.
pub const PAUSED_HOLDER: &str = include_str!("../scenes/paused-holder.txt");
/// Two transfers from one account, with their messages held.
pub const TWO_TRANSFERS: &str = include_str!("../scenes/two-transfers.txt");
/// A leader election between two clients.
pub const TWO_ELECTORS: &str = include_str!("../scenes/two-electors.txt");
/// The model that a new scenario starts with.
pub const STARTER: &str = include_str!("../scenes/models/starter.ts");

/// A model of a bug. Its first two lines are comments, with its title and what it does.
pub struct Example {
    /// The model.
    pub broken: &'static str,
    /// The same, changed so that its rules hold.
    pub fixed: &'static str,
}

macro_rules! examples {
    ($($name:literal),*) => {
        [$(Example {
            broken: include_str!(concat!("../scenes/models/", $name, ".ts")),
            fixed: include_str!(concat!("../scenes/models/", $name, ".fixed.ts")),
        }),*]
    };
}

/// In menu order. The sandbox opens on the first.
pub const MODELS: [Example; 7] = examples!(
    "job-ran-twice",
    "oversold",
    "lost-webhook",
    "redelivered",
    "stale-cache",
    "stale-leader",
    "stuck-flag"
);

/// Every example's script and description, in menu order.
const EXAMPLES: &[(&str, &str)] = &[
    (
        include_str!("../scenes/job-ran-twice.txt"),
        "Two workers run one billing job, and charge the invoice twice. Change the job, and let the \
         search try to break it.",
    ),
    (
        include_str!("../scenes/deposit.txt"),
        "Two clients take turns, as the script says. Choose a fault to add it, or edit a request.",
    ),
    (
        include_str!("../scenes/no-fence.txt"),
        "A's lease expires during a pause, so its late write erases B's deposit.",
    ),
    (
        PAUSED_HOLDER,
        "B has taken over. Select Resume on A's card, and the fence rejects A's write.",
    ),
    (
        include_str!("../scenes/lost-reply.txt"),
        "A sends a write twice, and its idempotency key makes the ledger apply it once.",
    ),
    (
        include_str!("../scenes/clock-jump.txt"),
        "A checks its lease against its own clock before it writes, and still erases B's deposit.",
    ),
    (TWO_ELECTORS, "A is the leader. Choose a fault to make two clients believe that they lead."),
    (
        TRANSFER,
        "Alice and Bob have $100 each. Choose a fault to run a two-phase commit that goes wrong.",
    ),
    (
        TWO_TRANSFERS,
        "Alice can afford only one of two payments. Deliver the messages in the diagram, in any order.",
    ),
    (
        include_str!("../scenes/overdraft.txt"),
        "Alice spends money that she has promised to a transfer, which then commits.",
    ),
    (LEASE, "Two clients, a lock service and a fenced ledger. You write the steps."),
];

/// Every example, with what it shows or what to do next.
pub fn described_scenarios() -> impl Iterator<Item = (Script, &'static str)> {
    EXAMPLES.iter().map(|(text, description)| (example(text), *description))
}

/// Every example, in menu order.
pub fn all_scenarios() -> impl Iterator<Item = Script> {
    described_scenarios().map(|(script, _)| script)
}

fn example(text: &str) -> Script {
    parse(text).expect("a test parses it")
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::*;
    use script::runner::Runner;
    use script::sim_driver::{SimDriver, block_on};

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
        let script = parse(&format!("{}{steps}", LEASE)).expect("a script");
        let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
        let steps =
            block_on(Runner::new(script, "", driver).run_to_end()).expect("the script runs");
        let unmet = steps.iter().flat_map(|step| step.checks()).find(|check| !check.met);
        assert!(unmet.is_none(), "{unmet:?}");
    }

    #[test]
    fn scenarios_round_trip_and_pass_their_assertions() {
        for &(text, _) in EXAMPLES {
            let script = parse(text).expect(text);
            assert_eq!(script.to_string(), text, "the scenario must be in canonical format");
            let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
            let steps = block_on(Runner::new(script, "", driver).run_to_end()).expect(text);
            let unmet = steps.iter().flat_map(|step| step.checks()).find(|check| !check.met);
            assert!(unmet.is_none(), "{unmet:?} in {text}");
        }
    }
}
