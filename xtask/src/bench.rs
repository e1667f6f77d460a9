//! `cargo xtask bench`: times what users wait for, and compares the release build with its peers.
//!
//! The requests' baseline is the paper's TypeScript. All targets use the same runtime and are
//! interleaved in each round, because only ratios within a run are meaningful on a busy machine.
//!
//! A *turn* is one timed run of one target, and a *round* gives each target one turn.
//!
//! It prints tables, and asserts no time, because timing assertions are flaky.

mod labs;
mod load;
mod models;
mod operations;
mod room;
mod search;
mod servers;
mod table;
mod transfers;
mod waits;

use std::time::Duration;

use anyhow::{Context as _, Result};
use clap::builder::RangedU64ValueParser;

use crate::bench::load::{Measurement, Target};
use crate::bench::servers::{Assets, Servers};
use crate::build;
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

/// The benchmarks that have their own tables.
const WAITS: &str = "waits";
const ROOM: &str = "room";
const SEARCH: &str = "search";
const MODELS: &str = "models";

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
    /// Measure only this group
    #[arg(long, value_name = "GROUP", value_parser = all_groups())]
    only: Option<String>,
    /// Seed for the inputs of the waits [default: random]
    #[arg(long, value_name = "N")]
    seed: Option<u32>,
}

fn all_groups() -> Vec<&'static str> {
    [&[WAITS, ROOM, SEARCH, MODELS], &GROUPS[..]].concat()
}

pub(crate) fn run(project: &Project, options: &Options) -> Result<()> {
    if options.only.as_deref() != Some(SEARCH) {
        build::build(project, Profile::Release)?;
    }
    for group in
        all_groups().into_iter().filter(|it| options.only.as_ref().is_none_or(|only| only == it))
    {
        match group {
            WAITS => waits::run(project, options.seed),
            ROOM => room::run(project, &[200, 1000]),
            SEARCH => search::run(project, options.n_rounds),
            MODELS => models::run(project, options.n_rounds),
            _ => measure_group(project, group, options),
        }?;
    }
    Ok(())
}

/// Measures one group on fresh servers and prints its table.
fn measure_group(project: &Project, group: &str, options: &Options) -> Result<()> {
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
    table::print(&table::rows(&targets, &measured));
    Ok(())
}
