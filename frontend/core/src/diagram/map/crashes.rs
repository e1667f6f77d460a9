//! Simulates the same crashes in each of a lesson's designs.

use lessons::lesson::Map;
use protocol::ids::NodeId;
use script::Script;

use super::transfers;
use crate::engine::command;
use crate::engine::simulation::{START_MS, Simulation, SimulationError};
use crate::playback::Playback;

/// The objects that fail together with `node`, which is one of them.
fn failure_domain(map: &Map, node: &NodeId) -> Vec<NodeId> {
    let frame = map.frames.iter().find(|frame| frame.members.contains(node));
    frame.map_or_else(|| vec![node.clone()], |frame| frame.members.clone())
}

/// Runs a variant's first step, which leaves its decisions held. Then crashes the failure domain of
/// each of `crashed`, and lets every object that is still up send its messages.
pub fn run(
    script: &Script,
    variant: &str,
    map: &Map,
    crashed: &[NodeId],
) -> Result<Playback, SimulationError> {
    let mut simulation = Simulation::of_variant(script.clone(), variant.to_owned(), START_MS);
    simulation.run(async |runner| runner.run_step().await)?;
    let is_down = |node: &NodeId| failure_domain(map, node).iter().any(|it| crashed.contains(it));
    let down = map.places.iter().filter(|place| is_down(&place.node));
    let crashes = down.map(|place| format!("crash {} at now and stay down", place.node.name()));
    let deliveries = ["delivery auto", "wait 300ms"].map(String::from);
    for line in crashes.chain(deliveries) {
        simulation.run(async |runner| command::perform(runner, &line).await)?;
    }
    Ok(simulation.playback())
}

/// Runs a variant's first step, and if it `has_crashed`, the script's own crashes that follow.
pub fn run_scripted(
    script: &Script,
    variant: &str,
    has_crashed: bool,
) -> Result<Playback, SimulationError> {
    let mut simulation = Simulation::of_variant(script.clone(), variant.to_owned(), START_MS);
    simulation.run(async |runner| runner.run_step().await)?;
    if has_crashed {
        simulation.run_to_end()?;
    }
    Ok(simulation.playback())
}

/// Whether a [`run`] ends with every transfer stuck.
pub fn is_total_outage(map: &Map, log: &Playback) -> bool {
    transfers::is_every_transfer_stuck(map, &log.snapshot_at(log.len()))
}
