//! Runs the script commands that the engines write as text.
//!
//! They use text, and not [`Command`] values, because a run exports the same lines as a script.

use script::driver::Driver;
use script::runner::{CommandReport, Runner};
use script::{Command, Declarations, parse_command};

pub(crate) fn parse(declarations: &Declarations, text: &str) -> Result<Command, String> {
    parse_command(declarations, text).map_err(|error| error.problem)
}

/// Parses and performs one command. Fails if its object rejects it as a control request.
pub(crate) async fn perform<D: Driver + 'static>(
    runner: &mut Runner<D>,
    text: &str,
) -> Result<(Command, CommandReport), String> {
    let command = parse(&runner.script().declarations, text)?;
    let report = runner.perform(command.clone()).await.map_err(|error| error.problem)?;
    report.accepted().map_err(|error| error.problem)?;
    Ok((command, report))
}
