//! Transfers between accounts: which are stuck, and how much money they have frozen.

use lessons::lesson::{Map, Place};
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::transaction::account::{Hold, HoldState};
use protocol::transaction::coordinator::Phase;

use super::{Link, MapState, Tally, Tile, objects};
use crate::playback::{Snapshot, State, Tone};
use crate::wording::{decision_name, dollars};

/// One account's part in one transfer.
struct Leg<'a> {
    coordinator: &'a Place,
    account: &'a Place,
    hold: &'a Hold,
    /// Whether it is in doubt, and can't get the decision until a node restarts or a partition heals.
    is_stuck: bool,
}

pub(super) fn state(map: &Map, snapshot: &Snapshot) -> MapState {
    let legs = legs(map, snapshot);
    let tile = |place: &Place| match place.node.object_kind() {
        Some(ObjectKind::Account) => account(place, &legs, snapshot),
        _ => coordinator(place, snapshot),
    };
    let link = |leg: &Leg<'_>| match leg.hold.state {
        _ if leg.is_stuck => Link::unreachable(leg.account, leg.coordinator),
        HoldState::Prepared => Link::new(leg.account, "waits for", leg.coordinator, Tone::Plain),
        HoldState::Aborted => {
            Link::new(leg.account, "has aborted with", leg.coordinator, Tone::Earlier)
        }
        HoldState::Committed => {
            Link::new(leg.account, "has the decision of", leg.coordinator, Tone::Protection)
        }
    };
    MapState {
        tiles: map.places.iter().map(tile).collect(),
        links: legs.iter().map(link).collect(),
        idle_links: idle_links(map, &legs),
        tally: tally(&legs),
        ..MapState::default()
    }
}

/// A map puts each coordinator next to its two accounts, so those are its links until it has its own.
fn idle_links(map: &Map, legs: &[Leg<'_>]) -> Vec<[NodeId; 2]> {
    let mut links = Vec::new();
    for coordinator in objects(map, ObjectKind::Transaction) {
        let (column, row) = coordinator.cell;
        let mut accounts: Vec<_> = objects(map, ObjectKind::Account).collect();
        accounts.sort_by_key(|it| it.cell.0.abs_diff(column) + it.cell.1.abs_diff(row));
        let is_idle = |account: &&Place| {
            legs.iter().all(|leg| (leg.coordinator, leg.account) != (coordinator, account))
        };
        let idle = accounts.into_iter().take(2).filter(is_idle);
        links.extend(idle.map(|account| [account.node.clone(), coordinator.node.clone()]));
    }
    links
}

pub(super) fn is_every_transfer_stuck(map: &Map, snapshot: &Snapshot) -> bool {
    let legs = legs(map, snapshot);
    let is_stuck = |own| legs.iter().any(|leg| leg.coordinator == own && leg.is_stuck);
    objects(map, ObjectKind::Transaction).all(is_stuck)
}

fn legs<'a>(map: &'a Map, snapshot: &'a Snapshot) -> Vec<Leg<'a>> {
    let hold =
        |account: &Place, transfer: &Name| snapshot.account(&account.node)?.holds.get(transfer);
    let is_cut_off = |node| snapshot.object(node).is_some_and(|it| it.host.is_cut_off());
    let mut legs = Vec::new();
    for coordinator in &map.places {
        let NodeId::Object(ObjectKind::Transaction, name) = &coordinator.node else { continue };
        for account in objects(map, ObjectKind::Account) {
            let Some(hold) = hold(account, name) else { continue };
            let is_stuck = hold.state == HoldState::Prepared
                && [coordinator, account].iter().any(|it| is_cut_off(&it.node));
            legs.push(Leg { coordinator, account, hold, is_stuck });
        }
    }
    legs
}

fn account(place: &Place, legs: &[Leg<'_>], snapshot: &Snapshot) -> Tile {
    let mut own = legs.iter().filter(|leg| leg.account == place);
    let Some(leg) = own.rfind(|leg| leg.hold.state != HoldState::Aborted) else {
        let balance = snapshot.account(&place.node).and_then(|it| it.balance);
        return Tile::new(place, Tone::Plain, balance.map_or("new account".to_owned(), dollars));
    };
    let amount = dollars(leg.hold.delta.abs());
    let (tone, state) = match (leg.hold.state, leg.hold.delta < 0, leg.is_stuck) {
        (HoldState::Committed, true, _) => (Tone::Protection, format!("paid {amount}")),
        (HoldState::Committed, false, _) => (Tone::Protection, format!("received {amount}")),
        (_, true, true) => (Tone::Warning, format!("{amount} frozen")),
        (_, false, true) => (Tone::Warning, format!("waits for {amount}")),
        (_, true, false) => (Tone::Plain, format!("{amount} reserved")),
        (_, false, false) => (Tone::Plain, format!("expects {amount}")),
    };
    Tile::new(place, tone, state)
}

pub(super) fn coordinator(place: &Place, snapshot: &Snapshot) -> Tile {
    let phase = match snapshot.object(&place.node).map(|object| &object.state) {
        Some(State::Transaction(transaction)) => transaction.phase,
        _ => Phase::None,
    };
    match phase.decision() {
        _ if phase == Phase::DoneAbort => Tile::new(place, Tone::Plain, "aborted"),
        _ if phase.is_over() => Tile::new(place, Tone::Protection, "done"),
        Some(it) => Tile::new(place, Tone::Plain, format!("logged {}", decision_name(it))),
        None if phase == Phase::Precommit => Tile::new(place, Tone::Plain, "sends PRECOMMIT"),
        None if phase == Phase::None => Tile::new(place, Tone::Plain, "not started"),
        None => Tile::new(place, Tone::Plain, "collects votes"),
    }
}

fn tally(legs: &[Leg<'_>]) -> Tally {
    let transfers: Vec<_> = legs.chunk_by(|a, b| a.coordinator == b.coordinator).collect();
    let is_stuck = |legs: &&&[Leg<'_>]| legs.iter().any(|leg| leg.is_stuck);
    let is_open = |legs: &&&[Leg<'_>]| legs.iter().any(|it| it.hold.state == HoldState::Prepared);
    let stuck: Vec<_> = transfers.iter().filter(is_stuck).collect();
    let open: Vec<_> = transfers.iter().filter(is_open).collect();
    // Both legs of a transfer have the same amount, and either can be the one that still waits.
    let sum = |all: &[&&[Leg<'_>]]| dollars(all.iter().map(|legs| legs[0].hold.delta.abs()).sum());
    let (tone, n, state, detail) = match (stuck.len(), open.len()) {
        _ if transfers.is_empty() => return Tally::new(Tone::Plain, "No transfers yet", ""),
        (0, 0) => (Tone::Protection, transfers.len(), "done", "$0 frozen".to_owned()),
        (0, n_open) => (Tone::Plain, n_open, "in progress", format!("{} reserved", sum(&open))),
        (n_stuck, _) => (Tone::Warning, n_stuck, "stuck", format!("{} frozen", sum(&stuck))),
    };
    let headline = match transfers.len() {
        1 => format!("1 transfer {state}"),
        n_all => format!("{n} of {n_all} transfers {state}"),
    };
    Tally::new(tone, headline, detail)
}
