//! The invariants that a script names.

use protocol::invariant::Invariant;

use super::{Command, Expectation, Script};

impl Expectation {
    /// The invariant that this assertion names, if any.
    pub fn invariant(&self) -> Option<Invariant> {
        match self {
            Self::Broken(invariant) | Self::Holds(invariant) => Some(*invariant),
            _ => None,
        }
    }
}

impl Script {
    /// The invariants that the variant's assertions name.
    pub fn named_invariants(&self, variant: &str) -> Vec<Invariant> {
        let lines = self.setup.iter().chain(self.steps_of(variant).flat_map(|step| &step.lines));
        let named = lines.filter(|line| line.only.includes(variant)).filter_map(|line| {
            let Command::Expect(expectation) = &line.command else { return None };
            expectation.invariant()
        });
        named.collect()
    }
}
