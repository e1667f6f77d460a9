//! Chooses the diagram's columns: their order, and which nodes share one.

use protocol::ids::{NodeId, ObjectKind};

use super::measure;
use super::shape::first_fit;
use crate::playback::{Object, Snapshot};
use crate::sequence::is_quorum_member;
use crate::wording::{heading, role};

/// With more columns than this, the nodes that are not involved start to share.
const COMFORTABLE: usize = 5;
/// The greatest distance between the lifelines in a shared column.
const MEMBER_SPACING: f64 = 26.0;

/// One node, or several with a thin lifeline each.
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    pub nodes: Vec<NodeId>,
    /// The middle.
    pub x: f64,
    pub width: f64,
}

impl Column {
    pub fn is_shared(&self) -> bool {
        self.nodes.len() > 1
    }

    /// The distance between its lifelines.
    pub fn spacing(&self) -> f64 {
        MEMBER_SPACING.min(self.width * 0.7 / self.nodes.len() as f64)
    }

    /// The position of a member's lifeline.
    pub fn x_of(&self, node: &NodeId) -> Option<f64> {
        let position = self.nodes.iter().position(|member| member == node)? as f64;
        Some(self.x + (position - (self.nodes.len() - 1) as f64 / 2.0) * self.spacing())
    }

    /// The title of its card. The column's own title has the role.
    pub fn name(&self, size: f64, width: f64) -> String {
        let [long, short] = self.titles();
        match self.is_shared() {
            true => first_fit(&[&long, &short], size, width),
            false => first_fit(&[&short, self.nodes[0].name()], size, width),
        }
    }

    /// Its title, and a shorter one.
    fn titles(&self) -> [String; 2] {
        let (first, n) = (&self.nodes[0], self.nodes.len());
        let is_mixed = self.nodes.iter().any(|node| node.object_kind() != first.object_kind());
        let (long, short) = match first.object_kind() {
            _ if n == 1 => {
                // An API server's name is that of its Lease, which is on its card.
                let needs_role = matches!(first.object_kind(), None | Some(ObjectKind::Apiserver));
                return [
                    heading(first),
                    if needs_role { heading(first) } else { first.name().to_owned() },
                ];
            }
            _ if is_mixed => ("other node", "other"),
            None => ("client", "client"),
            Some(ObjectKind::Server) => ("lock server", "server"),
            Some(ObjectKind::Transaction) => ("coordinator", "transfer"),
            Some(kind) => (role(kind), kind.as_str()),
        };
        [format!("{n} {long}s"), format!("{n} {short}s")]
    }
}

/// A title for each column that fits `width`. Either all of them name their role, or none.
pub fn titles(columns: &[Column], size: f64, width: f64) -> Vec<String> {
    let titles: Vec<_> = columns.iter().map(Column::titles).collect();
    let has_room = titles.iter().all(|[long, _]| measure::sans(long, size) <= width);
    let fitted =
        |(column, [long, short]): (&Column, &[String; 2])| match has_room || column.is_shared() {
            true => first_fit(&[long, short], size, width),
            false => first_fit(&[short, column.nodes[0].name()], size, width),
        };
    columns.iter().zip(&titles).map(fitted).collect()
}

/// At most `n_max` columns that fill `width`. `drawn` are the nodes that a visible row touches.
pub fn arrange(snapshot: &Snapshot, drawn: &[&NodeId], n_max: usize, width: f64) -> Vec<Column> {
    let mut groups = ordered(snapshot, drawn, n_max.min(COMFORTABLE));
    let same_host = |a: &NodeId, b: &NodeId| {
        snapshot.host_groups.iter().any(|host| host.contains(a) && host.contains(b))
    };
    share(&mut groups, 0, |a, b| is_quorum_member(a) && is_same_kind(a, b) || same_host(a, b));
    let involved = &snapshot.emphasis.involved;
    let is_idle = |node: &NodeId| !involved.contains(node) && !drawn.contains(&node);
    let is_uninvolved = |node: &NodeId| !involved.contains(node);
    let is_hosted = |node: &NodeId| snapshot.host_groups.iter().any(|host| host.contains(node));
    let both = |a: &NodeId, b: &NodeId, matches: &dyn Fn(&NodeId) -> bool| {
        is_same_kind(a, b) && [a, b].iter().all(|node| matches(node) && !is_hosted(node))
    };
    share(&mut groups, n_max.min(COMFORTABLE), |a, b| both(a, b, &is_idle));
    share(&mut groups, n_max, |a, b| both(a, b, &is_uninvolved));
    for kind in [Some(ObjectKind::Transaction), Some(ObjectKind::Account), None] {
        share(&mut groups, n_max, |a, b| a.object_kind() == kind && is_same_kind(a, b));
    }
    share(&mut groups, n_max, is_same_kind);
    share(&mut groups, n_max, |a, b| is_idle(a) && is_idle(b));
    while groups.len() > n_max.max(1) {
        let (last, n) = (groups.pop().unwrap_or_default(), groups.len());
        groups[n - 1].extend(last);
    }
    let width = width / groups.len() as f64;
    let column = |(position, nodes): (usize, Vec<NodeId>)| Column {
        nodes,
        x: (position as f64 + 0.5) * width,
        width,
    };
    groups.into_iter().enumerate().map(column).collect()
}

fn is_same_kind(a: &NodeId, b: &NodeId) -> bool {
    a.object_kind() == b.object_kind()
}

/// If there are more than `n_max` groups, joins all whose first members belong together.
fn share(
    groups: &mut Vec<Vec<NodeId>>,
    n_max: usize,
    belong_together: impl Fn(&NodeId, &NodeId) -> bool,
) {
    if groups.len() <= n_max {
        return;
    }
    for group in std::mem::take(groups) {
        match groups.iter_mut().find(|other| belong_together(&other[0], &group[0])) {
            Some(other) => other.extend(group),
            None => groups.push(group),
        }
    }
}

/// A group for each node, from left to right. Rivals are on opposite sides of what they compete for:
/// clients around the objects, and coordinators around their participants.
fn ordered(snapshot: &Snapshot, drawn: &[&NodeId], n_comfortable: usize) -> Vec<Vec<NodeId>> {
    use ObjectKind::*;
    let emphasis = &snapshot.emphasis;
    let objects =
        snapshot.objects.iter().filter(|object| !emphasis.upcoming.contains(&object.node));
    let is_crowded = snapshot.clients.len() + objects.clone().count() > n_comfortable;
    // A finished coordinator gives up its column once its rows have folded.
    let has_left = |object: &Object| {
        is_crowded
            && object.is_finished()
            && !drawn.contains(&&object.node)
            && emphasis.consequence(&object.node).is_none()
    };
    let mut nodes = Vec::new();
    let mut has_coordinator = false;
    for object in objects.filter(|object| !has_left(object)) {
        let place = match object.kind {
            Lease | Server | Apiserver => 1,
            Resource | Shard => 2,
            Transaction if std::mem::replace(&mut has_coordinator, true) => 6,
            Transaction => 3,
            Account => 4,
            Acceptor => 5,
        };
        nodes.push((place, &object.node));
    }
    let n_left = snapshot.clients.len().div_ceil(2);
    let clients = snapshot.clients.iter().enumerate();
    nodes.extend(
        clients.map(|(position, client)| (if position < n_left { 0 } else { 7 }, &client.node)),
    );
    nodes.sort_by_key(|(place, _)| *place);
    nodes.into_iter().map(|(_, node)| vec![node.clone()]).collect()
}
