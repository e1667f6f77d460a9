//! The faults that a paused, crashed or partitioned node keeps out of the list.

use protocol::ids::NodeId;

use super::lab::has_lasting_fault;
use super::{ENTRIES_MAX, Experiment, Lab, new_faults};
use crate::wording::{capitalize, list};

/// An entry that the list would have if some faults ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unavailable {
    pub title: String,
    /// Names those faults, and how to end them.
    pub reason: String,
}

/// A node's fault that is in effect.
struct Obstacle<'a> {
    node: &'a NodeId,
    /// As in `A is paused`.
    state: String,
    /// As in `resume A`.
    remedy: String,
}

/// `listed` are the faults that the lab offers now.
pub fn unavailable(lab: &Lab<'_>, listed: &[Experiment]) -> Vec<Unavailable> {
    let obstacles = obstacles(lab);
    let without = |ended: &[&Obstacle<'_>]| {
        let nodes: Vec<_> = ended.iter().map(|it| it.node).collect();
        new_faults(&lab.without_faults_of(&nodes), ENTRIES_MAX)
    };
    let all: Vec<_> = obstacles.iter().collect();
    let healthy = if all.is_empty() { Vec::new() } else { without(&all) };
    let explain = |entry: &Experiment| {
        let restores =
            |ended: &[&Obstacle<'_>]| without(ended).iter().any(|it| it.title == entry.title);
        let needed = all.chunks(1).find(|one| restores(one)).unwrap_or(&all);
        let states: Vec<_> = needed.iter().map(|it| it.state.clone()).collect();
        let remedies: Vec<_> = needed.iter().map(|it| it.remedy.clone()).collect();
        let reason = format!(
            "Not available while {}. {} first.",
            list(&states),
            capitalize(&list(&remedies))
        );
        Unavailable { title: entry.title.clone(), reason }
    };
    healthy.iter().filter(|entry| is_missing(entry, &healthy, listed)).map(explain).collect()
}

/// A card keeps its own button, and the list may have the same fault for another node.
fn is_missing(entry: &Experiment, healthy: &[Experiment], listed: &[Experiment]) -> bool {
    let n_alike = |all: &[Experiment]| all.iter().filter(|it| it.promise == entry.promise).count();
    !entry.is_on_card
        && listed.iter().all(|it| it.title != entry.title)
        && n_alike(listed) < n_alike(healthy)
}

fn obstacles<'a>(lab: &'a Lab<'_>) -> Vec<Obstacle<'a>> {
    let paused = lab.clients().filter(|client| client.is_paused()).map(|client| {
        let name = client.node.name();
        (&client.node, format!("{name} is paused"), format!("resume {name}"))
    });
    let broken = lab.shown().filter_map(|object| {
        let (node, name) = (&object.node, lab.name(&object.node));
        if object.host.is_down() {
            return Some((node, format!("{name} is down"), format!("restart {name}")));
        }
        let state = format!("{name} has a network fault");
        has_lasting_fault(object).then(|| (node, state, format!("heal {name}")))
    });
    paused.chain(broken).map(|(node, state, remedy)| Obstacle { node, state, remedy }).collect()
}
