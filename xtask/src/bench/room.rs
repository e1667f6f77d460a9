//! A room full of people: how late they see what the driver does, beside an object that only passes
//! a kilobyte on.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use anyhow::{Context as _, Result, bail};
use serde::Deserialize;

use crate::bench::servers::Servers;
use crate::process::Group;
use crate::progress;
use crate::project::Project;

/// A workshop, and a lecture hall.
const SIZES: [&str; 2] = ["200", "1000"];

#[derive(Deserialize)]
struct Lateness {
    p50_ms: f64,
    p95_ms: f64,
}

#[derive(Deserialize)]
struct Measured {
    n_seats: u32,
    joined_ms: f64,
    floor: Lateness,
    room: Lateness,
    lab: Lateness,
}

/// Prints a line for each size.
pub(super) fn run(project: &Project, servers: &Servers) -> Result<()> {
    progress::line("a room: 200 attendees, then 1,000");
    let [ours, rival] = servers.addresses();
    let mut command = project.command("node");
    command.arg(project.path("xtask/bench/room.mjs")).args([ours, rival]).args(SIZES);
    command.stdin(Stdio::null()).stdout(Stdio::piped());
    let mut group = Group::spawn(&mut command).context("could not run node")?;
    let stdout = group.child().stdout.take().context("node has no output")?;
    println!(
        "\n{:<10} {:>10} {:>18} {:>18} {:>18} {:>7}",
        "seats", "joined, s", "no-op p50/p95 ms", "step p50/p95 ms", "lab p50/p95 ms", "ratio"
    );
    let mut n_lines = 0;
    for line in BufReader::new(stdout).lines() {
        let Measured { n_seats, joined_ms, floor, room, lab } = serde_json::from_str(&line?)?;
        let pair = |one: &Lateness| format!("{:.0} / {:.0}", one.p50_ms, one.p95_ms);
        println!(
            "{n_seats:<10} {:>10.1} {:>18} {:>18} {:>18} {:>7.2}",
            joined_ms / 1000.0,
            pair(&floor),
            pair(&room),
            pair(&lab),
            room.p95_ms / floor.p95_ms
        );
        n_lines += 1;
    }
    if n_lines < SIZES.len() {
        bail!("the room benchmark did not finish; see the output above");
    }
    println!("\nratio: a step's p95 relative to the no-op object's, in the same run.");
    Ok(())
}
