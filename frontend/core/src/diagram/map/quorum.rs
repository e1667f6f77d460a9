//! Redlock: the servers that each client counts on, and whose lock each server really has.

use lessons::lesson::{Map, Place};
use protocol::ids::ObjectKind;
use protocol::trace::{TraceEvent, TraceKind, Verb};

use super::{Link, MapState, Region, Tally, Tile, clients, objects};
use crate::kinds::{self, card::Moment};
use crate::playback::{Badge, Playback, Snapshot, Tone};
use crate::wording::clock_offset_label;

pub(super) fn state(map: &Map, log: &Playback, snapshot: &Snapshot) -> MapState {
    let events: Vec<_> = log.slice(0..snapshot.cursor).collect();
    let servers: Vec<_> = objects(map, ObjectKind::Server).collect();
    let (mut map_state, mut holders) = (MapState::default(), Vec::new());
    for place in clients(map) {
        let client = snapshot.emphasis.names.badge(place.node.name());
        let mut links: Vec<_> =
            servers.iter().filter_map(|it| response(place, it, &events)).collect();
        let has_asked = !links.is_empty();
        links.retain(|link| !link.is_cut || is_cut_off(link, snapshot));
        let granted =
            links.iter().filter(|link| link.tone == Tone::Held).map(|link| link.to.clone());
        let count = format!("{} of {}", granted.clone().count(), servers.len());
        let state = snapshot.client(&place.node);
        let mut tile = if state.is_some_and(|state| state.majority.is_some()) {
            let members = granted.chain([place.node.clone()]).collect();
            map_state.regions.push(Region { title: None, members, tone: Tone::Held, client });
            holders.push(place.node.name());
            Tile::new(place, Tone::Held, format!("{count}: “I have the lock”"))
        } else if !has_asked {
            Tile::new(place, Tone::Plain, "no lock")
        } else {
            Tile::new(place, Tone::Plain, format!("got only {count}"))
        };
        tile.lines.extend(state.filter(|it| it.is_paused()).map(|_| "paused".to_owned()));
        map_state.tiles.push(tile);
        let unasked = servers.iter().filter(|it| links.iter().all(|link| link.to != it.node));
        map_state.idle_links.extend(unasked.map(|it| [place.node.clone(), it.node.clone()]));
        map_state.links.extend(links.into_iter().map(|link| Link { client, ..link }));
    }
    let n_locked_by = |client| {
        let badge = snapshot.emphasis.names.badge(client);
        servers.iter().filter(|place| holder(place, snapshot) == badge).count()
    };
    let quorum = servers.len() / 2 + 1;
    let rule = format!("A quorum is {quorum} of {} servers", servers.len());
    map_state.tally = match holders[..] {
        [] => Tally::new(Tone::Plain, "No holder", rule),
        [holder] if n_locked_by(holder) < quorum => {
            let n_locked = n_locked_by(holder);
            let fact = format!(
                "Its lock is on {n_locked} of {} servers, and a quorum is {quorum}",
                servers.len()
            );
            Tally::new(
                Tone::Warning,
                format!("{holder} only believes that it holds the lock"),
                fact,
            )
        }
        [holder] => Tally::new(Tone::Plain, format!("One holder: {holder}"), rule),
        _ => {
            let headline = format!("{} both act as the holder", holders.join(" and "));
            Tally::new(Tone::Harm, headline, "Each has counted a quorum")
        }
    };
    map_state.tiles.extend(servers.iter().map(|place| server(place, snapshot)));
    map_state
}

/// What came of the client's latest request for this server's lock.
fn response(client: &Place, server: &Place, events: &[&TraceEvent]) -> Option<Link> {
    let sent = events.iter().rfind(|event| {
        let TraceKind::RequestSent { to, operation, .. } = &event.kind else { return false };
        event.node == client.node && *to == server.node && operation == Verb::Lock
    })?;
    events.iter().filter(|event| event.request == sent.request).find_map(|event| match event.kind {
        TraceKind::Locked { .. } => Some(Link::new(client, "got a lock from", server, Tone::Held)),
        TraceKind::LockRefused { .. } => {
            Some(Link::new(client, "was rejected by", server, Tone::Earlier))
        }
        TraceKind::ReplyFailed { .. } => Some(Link::unreachable(client, server)),
        _ => None,
    })
}

/// Whether the server is still down, or partitioned from the client.
fn is_cut_off(Link { from, to, .. }: &Link, snapshot: &Snapshot) -> bool {
    snapshot.object(to).is_some_and(|it| it.host.is_down() || it.host.is_partitioned_from(from))
}

/// The client whose lock the server has stored. A crash does not take it away.
fn holder(server: &Place, snapshot: &Snapshot) -> Option<Badge> {
    let moment = Moment { snapshot, now_ms: snapshot.at_ms, is_running: false };
    kinds::server::diagram::card(snapshot.object(&server.node)?, moment).holder
}

fn server(place: &Place, snapshot: &Snapshot) -> Tile {
    let host = snapshot.object(&place.node).map(|object| &object.host);
    let mut tile = match holder(place, snapshot) {
        client @ Some(badge) => {
            Tile { client, ..Tile::new(place, Tone::Held, format!("{}'s lock", badge.letter)) }
        }
        None => Tile::new(place, Tone::Plain, "free"),
    };
    let offset_ms = host.map(|host| host.clock_offset_ms).filter(|ms| *ms != 0);
    tile.lines.extend(offset_ms.map(clock_offset_label));
    tile.lines.extend(host.filter(|it| it.incarnation > 1).map(|_| "restarted".to_owned()));
    tile
}
