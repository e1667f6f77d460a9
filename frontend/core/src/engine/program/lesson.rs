//! Reads a program from the code that a lesson shows.

use lessons::lesson::{Argument, Listing};

use protocol::trace::Verb;

use super::{Line, Program};

impl Program {
    /// `None` unless the listing is a client's function that updates a balance.
    pub fn of_listing(listing: &Listing) -> Option<Self> {
        let mut program = Self { fails_with_release: true, ..Self::default() };
        for shown in &listing.lines {
            let Some(operation) = &shown.operation else { continue };
            let line = Line::sending(&operation.as_str().into())?;
            program.lines.push(line);
            if line.updates() {
                program.sends_token = shown.arguments.contains(&Argument::Token);
                program.sends_version = shown.arguments.contains(&Argument::Version);
                program.sends_key = shown.arguments.contains(&Argument::Key);
            }
        }
        program.lines.iter().any(|line| line.updates()).then_some(program)
    }
}

impl Line {
    /// The line that sends this operation.
    pub(crate) fn sending(operation: &Verb) -> Option<Self> {
        Some(match operation {
            Verb::Acquire | Verb::Lock => Self::Acquire,
            Verb::Claim => Self::Claim,
            Verb::Read => Self::Read,
            Verb::Renew => Self::Renew,
            Verb::Write => Self::Write,
            Verb::Apply => Self::Add,
            Verb::Release | Verb::Unlock => Self::Release,
            _ => return None,
        })
    }
}
