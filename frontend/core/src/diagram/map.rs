//! What a map says at a cursor. A lesson places the boxes, and each subject's module reads their
//! states and their links from the log. [`crate::diagram::layout::picture`] draws the result.

mod agreement;
pub mod crashes;
mod funds;
mod partition;
mod quorum;
mod recovery;
#[cfg(test)]
mod tests;
mod transfers;

use std::fmt;

use lessons::lesson::{Map, Place, Subject};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;

use crate::playback::{Badge, Playback, Snapshot, Tone};

#[derive(Debug, Default)]
pub(crate) struct MapState {
    pub(crate) tiles: Vec<Tile>,
    pub(crate) links: Vec<Link>,
    /// The ends of the links that the run has yet to use.
    pub(crate) idle_links: Vec<[NodeId; 2]>,
    pub(crate) regions: Vec<Region>,
    /// The boxes whose dependencies form a cycle.
    pub(crate) cycle: Vec<NodeId>,
    /// The sender and the recipient of the message at the cursor.
    pub(crate) message: Option<(NodeId, NodeId)>,
    pub(crate) tally: Tally,
}

/// A box, with its node's state.
#[derive(Debug)]
pub(crate) struct Tile {
    pub(crate) place: Place,
    pub(crate) lines: Vec<String>,
    pub(crate) tone: Tone,
    /// The client whose color it has.
    pub(crate) client: Option<Badge>,
}

#[derive(Debug)]
pub(crate) struct Link {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    /// Completes a sentence between the two boxes' titles.
    pub(crate) verb: &'static str,
    /// Whether it is drawn as an arrow, with its verb.
    pub(crate) is_dependency: bool,
    pub(crate) is_cut: bool,
    pub(crate) tone: Tone,
    pub(crate) client: Option<Badge>,
}

/// An outline around some boxes.
#[derive(Debug)]
pub(crate) struct Region {
    pub(crate) title: Option<String>,
    pub(crate) members: Vec<NodeId>,
    pub(crate) tone: Tone,
    pub(crate) client: Option<Badge>,
}

/// The result below a picture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    pub(crate) tone: Tone,
    pub(crate) headline: String,
    pub(crate) detail: String,
}

impl MapState {
    pub(crate) fn new(map: &Map, log: &Playback, staged: &Snapshot) -> Self {
        // A map keeps the nodes that the step's scenario leaves out.
        let mut snapshot = log.snapshot_at(staged.cursor);
        snapshot.emphasis.clone_from(&staged.emphasis);
        let mut map_state = match map.subject {
            Subject::Transfers => transfers::state(map, &snapshot),
            Subject::Funds => funds::state(map, &snapshot),
            Subject::Agreement => agreement::state(map, log, &snapshot),
            Subject::Recovery => recovery::state(map, log, &snapshot).unwrap_or_default(),
            Subject::Quorum => quorum::state(map, log, &snapshot),
            Subject::Partition => partition::state(map, log, &snapshot),
        };
        for tile in map_state.tiles.iter_mut().filter(|tile| tile.place.node.is_client()) {
            tile.client = snapshot.emphasis.names.badge(tile.place.node.name());
        }
        for tile in map_state.tiles.iter_mut().filter(|tile| is_down(&snapshot, &tile.place.node)) {
            // A stored lock still counts toward its holder's quorum.
            let stored = tile.client.map(|badge| format!("{}'s lock", badge.letter));
            *tile = Tile::new(&tile.place, Tone::Fault, "down");
            tile.lines.extend(stored.filter(|_| map.subject == Subject::Quorum));
        }
        let crashes = || {
            log.slice(0..staged.cursor).filter(|it| matches!(it.kind, TraceKind::Crashed { .. }))
        };
        for frame in &map.frames {
            if staged.emphasis.hides_frames && crashes().all(|it| !frame.members.contains(&it.node))
            {
                continue;
            }
            let (tone, state) = match frame.members.iter().all(|node| is_down(&snapshot, node)) {
                true => (Tone::Fault, ": down"),
                false => (Tone::Plain, ""),
            };
            let (title, members) = (Some(frame.title.clone() + state), frame.members.clone());
            map_state.regions.push(Region { title, members, tone, client: None });
        }
        map_state.message = staged.spotlight.as_ref().and_then(|event| match &event.kind {
            TraceKind::RequestSent { to, .. } => Some((event.node.clone(), to.clone())),
            TraceKind::MessageDelivered { from, .. } => Some((from.clone(), event.node.clone())),
            _ => None,
        });
        map_state
    }

    /// Everything but the tally, for a screen reader.
    pub(crate) fn sentences(&self) -> Vec<String> {
        let tiles =
            self.tiles.iter().map(|it| format!("{}: {}", it.place.title, it.lines.join(", ")));
        let regions = self.regions.iter().filter_map(|region| {
            let members: Vec<_> = region.members.iter().map(|node| self.title(node)).collect();
            Some(format!("{} ({})", region.title.as_ref()?, members.join(", ")))
        });
        tiles.chain(regions).chain(self.links.iter().map(|link| self.sentence(link))).collect()
    }

    pub(crate) fn sentence(&self, link: &Link) -> String {
        let prefix = if link.is_dependency && link.is_cut { "No longer: " } else { "" };
        format!("{prefix}{} {} {}", self.title(&link.from), link.verb, self.title(&link.to))
    }

    fn title(&self, node: &NodeId) -> &str {
        self.tiles.iter().find(|it| it.place.node == *node).map_or("", |it| &it.place.title)
    }
}

impl Tile {
    fn new(place: &Place, tone: Tone, state: impl Into<String>) -> Self {
        Self { place: place.clone(), lines: vec![state.into()], tone, client: None }
    }
}

impl Link {
    fn new(from: &Place, verb: &'static str, to: &Place, tone: Tone) -> Self {
        let (from, to) = (from.node.clone(), to.node.clone());
        Self { from, to, verb, is_dependency: false, is_cut: false, tone, client: None }
    }

    fn unreachable(from: &Place, to: &Place) -> Self {
        Self { is_cut: true, ..Self::new(from, "can't reach", to, Tone::Fault) }
    }
}

impl Tally {
    pub(crate) fn new(tone: Tone, headline: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { tone, headline: headline.into(), detail: detail.into() }
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.detail.is_empty() { "" } else { ". " };
        write!(f, "{}{separator}{}.", self.headline, self.detail)
    }
}

fn clients(map: &Map) -> impl Iterator<Item = &Place> {
    map.places.iter().filter(|place| place.node.is_client())
}

fn objects(map: &Map, kind: ObjectKind) -> impl Iterator<Item = &Place> {
    map.places.iter().filter(move |place| place.node.object_kind() == Some(kind))
}

fn is_down(snapshot: &Snapshot, node: &NodeId) -> bool {
    snapshot.object(node).is_some_and(|object| object.host.is_down())
}
