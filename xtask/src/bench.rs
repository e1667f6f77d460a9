//! `cargo xtask bench`: compares the release build with a no-op object and a baseline.
//!
//! The baseline is the paper's TypeScript. All targets use the same runtime and are interleaved in
//! each round, because only ratios within a run are meaningful on a busy machine.
//!
//! A *turn* is one timed run of one target, and a *round* gives each target one turn.
//!
//! Prints a table and writes JSON. It asserts nothing, because timing assertions are flaky.

mod labs;
mod load;
mod operations;
mod room;
mod search;
mod servers;
mod table;
mod transfers;

use std::fs;
use std::time::Duration;

use anyhow::{Context as _, Result};
use clap::builder::RangedU64ValueParser;
use serde_json::json;

use crate::bench::load::{Measurement, Target};
use crate::bench::servers::{Assets, Servers};
use crate::bench::table::Row;
use crate::build;
use crate::build::sizes;
use crate::progress;
use crate::project::{Profile, Project};

/// The number of closed-loop clients. Each has its own object.
const N_CLIENTS: usize = 8;

/// Untimed load, so that the runtime compiles the hot code first.
const WARM_UP: Duration = Duration::from_secs(2);
/// The warm-up before each turn of a target that restarts the servers.
const WARM_UP_AFTER_RESTART: Duration = Duration::from_secs(1);

/// The table's groups. `floor` compares a read with the no-op object.
const GROUPS: [&str; 5] = ["floor", "acquire", "write", "transfer-2", "transfer-5"];

/// The room benchmark, which runs separately.
const ROOM: &str = "room";

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Number of rounds
    #[arg(long = "rounds", value_name = "N", default_value_t = 3)]
    #[arg(value_parser = RangedU64ValueParser::<usize>::new().range(1..))]
    n_rounds: usize,
    /// Seconds per target in each round
    #[arg(long = "seconds", value_name = "N", default_value_t = 1)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    seconds_per_turn: u64,
    /// Measure only this group, without sizes and the model checker
    #[arg(long, value_name = "GROUP", value_parser = [&GROUPS[..], &[ROOM]].concat())]
    only: Option<String>,
}

pub(crate) fn run(project: &Project, options: &Options) -> Result<()> {
    build::build(project, Profile::Release)?;
    match options.only.as_deref() {
        Some(ROOM) => room::run(project, &[200, 1000]),
        Some(group) => measure_group(project, group, options).map(drop),
        None => {
            let mut rows = Vec::new();
            for group in GROUPS {
                rows.extend(measure_group(project, group, options)?);
            }
            room::run(project, &[200])?;
            report(project, &rows, options)
        }
    }
}

/// Measures one group on fresh servers and prints its table.
fn measure_group(project: &Project, group: &str, options: &Options) -> Result<Vec<Row>> {
    let start = || -> Result<(Servers, Vec<Target>)> {
        let servers = Servers::start(project, Assets::Omitted)?;
        let targets = servers.targets(group, N_CLIENTS)?;
        Ok((servers, targets))
    };
    let (mut servers, mut targets) = start()?;
    let mut measured: Vec<Vec<Measurement>> = targets.iter().map(|_| Vec::new()).collect();
    for round in 1..=options.n_rounds {
        progress::line(&format!("{group}: round {round} of {}", options.n_rounds));
        for (index, results) in measured.iter_mut().enumerate() {
            let target = &targets[index];
            if target.needs_restart {
                load::drive(target, WARM_UP_AFTER_RESTART).with_context(|| target.name)?;
            } else if round == 1 {
                load::drive(target, WARM_UP).with_context(|| target.name)?;
            }
            let duration = Duration::from_secs(options.seconds_per_turn);
            results.push(load::drive(target, duration).with_context(|| target.name)?);
            if target.needs_restart {
                drop(servers);
                (servers, targets) = start()?;
            }
        }
    }
    let rows = table::rows(&targets, &measured);
    table::print(&rows);
    Ok(rows)
}

/// Adds the sizes and the model checker's speed, and writes everything as JSON.
fn report(project: &Project, rows: &[Row], options: &Options) -> Result<()> {
    let sizes = sizes::measure(project)?;
    println!(
        "\nsizes: worker {} kB gzip, first load of the page {} kB gzip",
        sizes.worker_gzip_bytes / 1000,
        sizes.first_load_gzip_bytes / 1000
    );
    let search = search::report(project)?;
    let file = project.scratch("bench.json");
    let document = json!({
        "n_clients": N_CLIENTS,
        "n_rounds": options.n_rounds,
        "seconds_per_turn": options.seconds_per_turn,
        "rows": rows.iter().map(Row::to_json).collect::<Vec<_>>(),
        "search": search,
        "sizes": {
            "worker_gzip_bytes": sizes.worker_gzip_bytes,
            "first_load_gzip_bytes": sizes.first_load_gzip_bytes,
            "parts": sizes.parts,
        },
    });
    fs::write(&file, serde_json::to_string_pretty(&document)?)?;
    println!("written to .fencepost/bench.json");
    Ok(())
}
