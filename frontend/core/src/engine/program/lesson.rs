//! Reads a program from the code that a lesson shows.

use lessons::lesson::{Argument, Listing};

use super::{Line, Program};

impl Program {
    /// `None` unless the listing is a client's function that updates a balance.
    pub fn of_listing(listing: &Listing) -> Option<Self> {
        let mut program = Self { fails_with_release: true, ..Self::default() };
        for shown in &listing.lines {
            let Some(operation) = &shown.operation else { continue };
            let line = Line::sending(operation)?;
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
    /// The line that sends the operation with this wire name.
    pub(crate) fn sending(operation: &str) -> Option<Self> {
        Some(match operation {
            "acquire" | "lock" => Self::Acquire,
            "claim" => Self::Claim,
            "read" => Self::Read,
            "renew" => Self::Renew,
            "write" => Self::Write,
            "apply" => Self::Add,
            "release" | "unlock" => Self::Release,
            _ => return None,
        })
    }
}
