//! Broadcast latency from the presenter to attendees, compared with an object that only relays
//! 1 kB.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use anyhow::{Context as _, Result, bail};
use serde::Deserialize;

use crate::bench::servers::{Assets, Servers};
use crate::process::Group;
use crate::project::Project;

#[derive(Deserialize)]
struct Latency {
    p50_ms: f64,
    p95_ms: f64,
}

#[derive(Deserialize)]
struct Measurement {
    n_seats: u32,
    joined_ms: f64,
    #[serde(rename = "floor")]
    relay: Latency,
    room: Latency,
    lab: Latency,
    /// Step latency while 40 more attendees download the page.
    loading: Latency,
}

/// Prints a line for each number of attendees in `sizes`.
pub(super) fn run(project: &Project, sizes: &[u32]) -> Result<()> {
    let servers = Servers::start(project, Assets::Served)?;
    let [ours, baseline] = servers.addresses();
    let mut command = project.command("node");
    command.arg(project.path("xtask/bench/room.mjs")).args([ours, baseline]);
    command.args(sizes.iter().map(u32::to_string));
    command.stdin(Stdio::null()).stdout(Stdio::piped());
    let mut group = Group::spawn(&mut command).context("could not run node")?;
    let stdout = group.child().stdout.take().context("node has no output")?;
    println!(
        "\n{:<10} {:>10} {:>18} {:>18} {:>18} {:>18} {:>7}",
        "attendees",
        "joined, s",
        "no-op p50/p95 ms",
        "step p50/p95 ms",
        "lab p50/p95 ms",
        "step, 40 loading",
        "ratio"
    );
    let mut n_lines = 0;
    for line in BufReader::new(stdout).lines() {
        let Measurement { n_seats, joined_ms, relay, room, lab, loading } =
            serde_json::from_str(&line?)?;
        let pair = |latency: &Latency| format!("{:.0} / {:.0}", latency.p50_ms, latency.p95_ms);
        println!(
            "{n_seats:<10} {:>10.1} {:>18} {:>18} {:>18} {:>18} {:>7.2}",
            joined_ms / 1000.0,
            pair(&relay),
            pair(&room),
            pair(&lab),
            pair(&loading),
            room.p95_ms / relay.p95_ms
        );
        n_lines += 1;
    }
    if n_lines < sizes.len() {
        bail!("the room benchmark did not finish; see the output above");
    }
    println!("\nratio: a step's p95 relative to the no-op object's, in the same run.");
    Ok(())
}
