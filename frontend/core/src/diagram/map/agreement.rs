//! One transfer that must finish without its coordinator: what each node knows, and whom it reaches.

use lessons::lesson::{Map, Place};
use protocol::control::FaultAction;
use protocol::ids::ObjectKind;
use protocol::transaction::acceptor::Acceptor;
use protocol::transaction::account::HoldState;
use protocol::transaction::message::Vote;

use super::{Link, MapState, Tally, Tile, objects, transfers};
use crate::playback::trip::Fate;
use crate::playback::{Playback, Snapshot, Tone};
use crate::wording::dollars;

pub(super) fn state(map: &Map, log: &Playback, snapshot: &Snapshot) -> MapState {
    let tally = tally(map, snapshot);
    let tile = |place: &Place| match place.node.object_kind() {
        Some(ObjectKind::Account) => account(place, tally.tone == Tone::Harm, snapshot),
        Some(ObjectKind::Acceptor) => acceptor(place, snapshot),
        _ => transfers::coordinator(place, snapshot),
    };
    // With acceptors, the accounts depend on nothing else.
    let mut peers: Vec<_> = objects(map, ObjectKind::Acceptor).collect();
    if peers.is_empty() {
        peers.extend(&map.places);
    }
    let mut links = Vec::new();
    for own in objects(map, ObjectKind::Account) {
        peers.retain(|peer| *peer != own);
        links.extend(peers.iter().map(|peer| link(own, peer, log, snapshot)));
    }
    MapState { tiles: map.places.iter().map(tile).collect(), links, tally, ..MapState::default() }
}

/// A link is cut if one of its ends is down, partitioned or set to drop messages to the other,
/// or if it lost the account's last message.
fn link(own: &Place, peer: &Place, log: &Playback, snapshot: &Snapshot) -> Link {
    let mut hosts = [own, peer].into_iter().filter_map(|it| Some(&snapshot.object(&it.node)?.host));
    let last = (0..snapshot.cursor).filter_map(|index| log.trip(index)).rfind(|trip| {
        let is_own = trip.message.from.as_ref() == Some(&own.node) && trip.message.to == peer.node;
        is_own && trip.fate != Fate::InTransit
    });
    let mut faults = snapshot.object(&own.node).into_iter().flat_map(|it| &it.host.faults);
    let is_cut = hosts.any(|host| host.is_cut_off())
        || faults.any(|it| {
            it.action == FaultAction::Drop
                && it.to.as_ref().is_some_and(|to| to.as_str() == peer.node.name())
        })
        || last.is_some_and(|trip| matches!(trip.fate, Fate::Lost(..)));
    if is_cut { Link::unreachable(own, peer) } else { Link::new(own, "reaches", peer, Tone::Plain) }
}

fn account(place: &Place, is_split: bool, snapshot: &Snapshot) -> Tile {
    let record = snapshot.account(&place.node);
    let balance = record.and_then(|it| it.balance).map_or("new account".to_owned(), dollars);
    let Some(hold) = record.and_then(|it| it.holds.values().next()) else {
        return Tile::new(place, Tone::Plain, balance);
    };
    let decided = if is_split { Tone::Harm } else { Tone::Protection };
    let mut tile = match hold.state {
        HoldState::Prepared if hold.is_precommitted => {
            Tile::new(place, Tone::Warning, "has PRECOMMIT")
        }
        HoldState::Prepared => Tile::new(place, Tone::Warning, "voted yes"),
        HoldState::Committed => Tile::new(place, decided, format!("commits: {balance}")),
        HoldState::Aborted => Tile::new(place, decided, format!("aborts: {balance}")),
    };
    if is_split {
        let knowledge = if hold.is_precommitted { "had" } else { "no" };
        tile.lines.insert(0, format!("{knowledge} PRECOMMIT"));
    }
    tile
}

fn acceptor(place: &Place, snapshot: &Snapshot) -> Tile {
    let record = snapshot.object(&place.node).and_then(|it| it.record_of::<Acceptor>());
    let entries = record.into_iter().flat_map(|it| it.transactions.values());
    let votes = entries.flat_map(|entry| entry.votes.values());
    let votes: Vec<_> = votes.map(|it| if it.vote == Vote::Yes { "yes" } else { "no" }).collect();
    match votes.is_empty() {
        true => Tile::new(place, Tone::Plain, "empty"),
        false => Tile::new(place, Tone::Held, format!("stores {}", votes.join(", "))),
    }
}

fn tally(map: &Map, snapshot: &Snapshot) -> Tally {
    let records =
        objects(map, ObjectKind::Account).filter_map(|place| snapshot.account(&place.node));
    let holds: Vec<_> = records.flat_map(|record| record.holds.values()).collect();
    let with = |state| holds.iter().filter(move |hold| hold.state == state);
    let surplus: i64 = with(HoldState::Committed).map(|hold| hold.delta).sum();
    match (with(HoldState::Prepared).count(), surplus) {
        _ if holds.is_empty() => Tally::new(Tone::Plain, "No transfer yet", ""),
        (0, 0) => Tally::new(Tone::Protection, "Both accounts agree", "No money is lost"),
        (0, _) => {
            let detail = format!("The total is off by {}", dollars(surplus.abs()));
            Tally::new(Tone::Harm, "The accounts disagree", detail)
        }
        (1, _) => Tally::new(Tone::Warning, "One account is in doubt", ""),
        _ => Tally::new(Tone::Warning, "Both accounts are in doubt", ""),
    }
}
