//! Transfers that compete for the money of the first account.

use lessons::lesson::{Map, Place};
use protocol::ids::ObjectKind;

use super::{MapState, Tally, Tile, objects, transfers};
use crate::playback::{Snapshot, Tone};
use crate::wording::dollars;

pub(super) fn state(map: &Map, snapshot: &Snapshot) -> MapState {
    let mut map_state = transfers::state(map, snapshot);
    let Some(payer) = objects(map, ObjectKind::Account).next() else { return map_state };
    let Some((balance, promised)) = funds(payer, snapshot) else { return map_state };
    let (tone, headline) = match balance - promised {
        _ if balance < 0 => (Tone::Harm, format!("Overdrawn by {}", dollars(-balance))),
        free @ ..0 => (Tone::Warning, format!("{} too much promised", dollars(-free))),
        free => (Tone::Plain, format!("{} left to promise", dollars(free))),
    };
    let state = format!("balance {}, promised {}", dollars(balance), dollars(promised));
    for tile in map_state.tiles.iter_mut().filter(|tile| tile.place == *payer) {
        *tile = Tile::new(payer, tone, &state);
    }
    MapState { tally: Tally::new(tone, headline, ""), ..map_state }
}

/// The account's balance, and the sum of the debits on which it has voted yes.
fn funds(place: &Place, snapshot: &Snapshot) -> Option<(i64, i64)> {
    let account = snapshot.account(&place.node)?;
    Some((account.balance?, account.reserved()))
}
