//! The faults that a paused, crashed or partitioned node keeps out of the list.

use protocol::ids::NodeId;
use protocol::trace::ExperimentKind;

use super::lab::has_lasting_fault;
use super::{ENTRIES_MAX, Experiment, Lab, new_faults};
use crate::engine::subset;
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

/// Identifies an entry across lists, in which it may have another node as its target.
#[derive(Clone, Copy)]
struct Place {
    experiment_kind: Option<ExperimentKind>,
    /// Its position among the entries with that promise.
    nth: usize,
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
    let explain = |place: Place| {
        let needed = subset::minimal(&all, |ended| find(&without(ended), place).is_some());
        let states: Vec<_> = needed.iter().map(|it| it.state.clone()).collect();
        let remedies: Vec<_> = needed.iter().map(|it| it.remedy.clone()).collect();
        let (states, remedies) = (list(&states), capitalize(&list(&remedies)));
        let title = find(&without(&needed), place)?.title.clone();
        let reason = format!("Not available while {states}. {remedies} first.");
        // Without any obstacle, only the list's length keeps an entry out.
        let is_news = !needed.is_empty() && listed.iter().all(|it| it.title != title);
        is_news.then_some(Unavailable { title, reason })
    };
    let places =
        healthy.iter().enumerate().filter(|(_, it)| !it.is_on_card).map(|(index, entry)| {
            let nth = healthy[..index]
                .iter()
                .filter(|it| it.experiment_kind == entry.experiment_kind)
                .count();
            Place { experiment_kind: entry.experiment_kind, nth }
        });
    places.filter(|place| find(listed, *place).is_none()).filter_map(explain).collect()
}

fn find(entries: &[Experiment], Place { experiment_kind, nth }: Place) -> Option<&Experiment> {
    entries.iter().filter(|it| it.experiment_kind == experiment_kind).nth(nth)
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
