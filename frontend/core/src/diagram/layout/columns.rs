//! Chooses the diagram's columns: their order, and which nodes share one.

use protocol::ids::{NodeId, ObjectKind};

use super::metrics::Metrics;
use super::titles;
use crate::diagram::sequence::is_quorum_member;
use crate::playback::{Badge, Client, Object, Snapshot};

/// With more columns than this, the nodes that are not involved start to share.
const COMFORTABLE: usize = 5;
/// The greatest distance between the lifelines in a shared column.
const MEMBER_SPACING: f64 = 30.0;

/// One node, or several with a thin lifeline each.
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    pub nodes: Vec<NodeId>,
    /// It fits the column, and differs from every other title.
    pub title: String,
    /// Set if its only node is a client.
    pub badge: Option<Badge>,
    /// The middle.
    pub x: f64,
    pub width: f64,
}

impl Column {
    pub(crate) fn is_shared(&self) -> bool {
        self.nodes.len() > 1
    }

    /// Whether its nodes are outside the user's system.
    pub(crate) fn is_external(&self) -> bool {
        self.nodes.iter().all(|node| node.object_kind() == Some(ObjectKind::Provider))
    }

    /// The distance between its lifelines.
    pub fn spacing(&self) -> f64 {
        MEMBER_SPACING.min(self.width * 0.8 / self.nodes.len() as f64)
    }

    /// The position of a member's lifeline.
    pub(crate) fn x_of(&self, node: &NodeId) -> Option<f64> {
        let position = self.nodes.iter().position(|member| member == node)? as f64;
        Some(self.x + (position - (self.nodes.len() - 1) as f64 / 2.0) * self.spacing())
    }
}

/// The nodes that share a column even if there is room: a quorum, a host's objects, and idle nodes.
fn groups(snapshot: &Snapshot, drawn: &[&NodeId], n_max: usize) -> Vec<Vec<NodeId>> {
    let mut groups = ordered(snapshot, drawn, n_max.min(COMFORTABLE));
    let same_host = |a: &NodeId, b: &NodeId| {
        snapshot.host_groups.iter().any(|host| host.contains(a) && host.contains(b))
    };
    share(&mut groups, 0, |a, b| is_quorum_member(a) && is_same_kind(a, b) || same_host(a, b));
    let is_idle = |node: &NodeId| is_uninvolved(snapshot, node) && !drawn.contains(&node);
    share(&mut groups, n_max.min(COMFORTABLE), |a, b| {
        is_same_kind(a, b) && is_idle(a) && is_idle(b)
    });
    groups
}

/// Whether the open step leaves out the node, and the node has no column with the others on its host.
fn is_uninvolved(snapshot: &Snapshot, node: &NodeId) -> bool {
    !snapshot.emphasis.involved.contains(node)
        && !snapshot.host_groups.iter().any(|host| host.contains(node))
}

/// The columns that fill `width`. `drawn` are the nodes that a visible row touches.
pub(crate) fn arrange(
    snapshot: &Snapshot,
    drawn: &[&NodeId],
    metrics: Metrics,
    width: f64,
) -> Vec<Column> {
    let names = &snapshot.emphasis.names;
    let n_max = (width / metrics.column_min) as usize;
    let mut groups = at_most(n_max, snapshot, drawn);
    if groups.len() > COMFORTABLE && !titles::have_room(&groups, names, metrics, width) {
        groups = at_most(groups.len() - 1, snapshot, drawn);
    }
    let (titles, mut right) = (titles::fit(&groups, names, metrics, width), 0.0);
    let column = |(nodes, (title, width)): (Vec<NodeId>, (String, f64))| {
        let badge = match nodes.as_slice() {
            [NodeId::Client(name)] => names.badge(name.as_str()),
            _ => None,
        };
        right += width;
        Column { nodes, title, badge, x: right - width / 2.0, width }
    };
    groups.into_iter().zip(titles).map(column).collect()
}

/// The nodes of each of at most `n_max` columns.
fn at_most(n_max: usize, snapshot: &Snapshot, drawn: &[&NodeId]) -> Vec<Vec<NodeId>> {
    let mut groups = groups(snapshot, drawn, n_max);
    // A client that only asks for transfers gives up its column before the objects share one.
    if groups.len() > n_max && snapshot.money().is_some() {
        let is_spare =
            |client: &&Client| client.beliefs.is_empty() && !drawn.contains(&&client.node);
        let spare: Vec<_> = snapshot.clients.iter().filter(is_spare).map(|it| &it.node).collect();
        groups.retain(|group| !group.iter().all(|node| spare.contains(&node)));
    }
    let is_uninvolved = |node: &NodeId| is_uninvolved(snapshot, node);
    let is_idle = |node: &NodeId| is_uninvolved(node) && !drawn.contains(&node);
    share(&mut groups, n_max, |a, b| is_same_kind(a, b) && is_uninvolved(a) && is_uninvolved(b));
    for kind in [Some(ObjectKind::Transaction), Some(ObjectKind::Account), None] {
        share(&mut groups, n_max, |a, b| a.object_kind() == kind && is_same_kind(a, b));
    }
    share(&mut groups, n_max, is_same_kind);
    share(&mut groups, n_max, |a, b| is_idle(a) && is_idle(b));
    while groups.len() > n_max.max(1) {
        let (last, n) = (groups.pop().unwrap_or_default(), groups.len());
        groups[n - 1].extend(last);
    }
    groups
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

/// The `drawn` nodes from left to right, each once.
pub(crate) fn in_order(snapshot: &Snapshot, drawn: &[&NodeId]) -> Vec<NodeId> {
    let (all, mut nodes) = (ordered(snapshot, drawn, usize::MAX).concat(), Vec::new());
    for node in all.iter().filter(|node| drawn.contains(node)).chain(drawn.iter().copied()) {
        if !nodes.contains(node) {
            nodes.push(node.clone());
        }
    }
    nodes
}

/// A group for each node, from left to right. Clients are on opposite sides of the objects that they
/// compete for.
fn ordered(snapshot: &Snapshot, drawn: &[&NodeId], n_comfortable: usize) -> Vec<Vec<NodeId>> {
    use ObjectKind::*;
    let emphasis = &snapshot.emphasis;
    let objects =
        snapshot.objects.iter().filter(|object| !emphasis.upcoming.contains(&object.node));
    let is_crowded = snapshot.clients.len() + objects.clone().count() > n_comfortable;
    // A finished coordinator gives up its column once its rows are out of view.
    let has_successor = drawn.iter().any(|node| node.object_kind() == Some(Transaction));
    let has_left = |object: &Object| {
        (is_crowded || has_successor)
            && object.is_finished()
            && !drawn.contains(&&object.node)
            && emphasis.consequence(&object.node).is_none()
    };
    let mut nodes = Vec::new();
    for object in objects.filter(|object| !has_left(object)) {
        let place = match object.kind {
            Lease | Server | Apiserver | Cache => (1, 0),
            Resource | Shard | Database => (2, 0),
            Transaction | Account | Acceptor => (3, place_in_transfers(object, snapshot)),
            Provider => (3, usize::MAX),
        };
        nodes.push((place, &object.node));
    }
    // A client that joins from outside, such as the inspector, must not move the others.
    let n_own = snapshot.clients.iter().filter(|client| !client.is_untraced).count();
    let n_left = if n_own > 0 { n_own } else { snapshot.clients.len() }.div_ceil(2);
    let clients = snapshot.clients.iter().enumerate();
    nodes.extend(
        clients
            .map(|(position, client)| ((if position < n_left { 0 } else { 4 }, 0), &client.node)),
    );
    nodes.sort_by_key(|(place, _)| *place);
    nodes.into_iter().map(|(_, node)| vec![node.clone()]).collect()
}

/// Puts each coordinator between two accounts, so that its messages cross no participant's bar. What
/// serves all accounts is in their middle. The order depends only on the declared nodes, because a column must
/// not move when its transfer starts.
fn place_in_transfers(object: &Object, snapshot: &Snapshot) -> usize {
    let of_kind = |kind| snapshot.objects.iter().filter(move |other| other.kind == kind);
    let n_accounts = of_kind(ObjectKind::Account).filter(|it| snapshot.shows(&it.node)).count();
    let nth = of_kind(object.kind).take_while(|other| other.node != object.node).count();
    let is_hosted = snapshot.host_groups.iter().any(|host| host.contains(&object.node));
    // The account to its left, and its place after that account.
    let (account, offset) = match object.kind {
        ObjectKind::Account => (nth, 0),
        ObjectKind::Transaction if !is_hosted => ((2 * nth).min(n_accounts.saturating_sub(2)), 1),
        _ => (n_accounts.saturating_sub(1) / 2, 2),
    };
    3 * account + offset
}
