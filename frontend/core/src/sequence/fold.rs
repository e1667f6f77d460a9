//! Decides which rows fold when the history does not fit.
//!
//! Rows fold by their [`Class`], and oldest first within it. The latest row never folds, and neither
//! does a held message that can be delivered.

use std::collections::BTreeMap;

use super::relevance::{Class, Key, Present};
use super::{Part, Rank, Row};
use crate::playback::{Playback, Snapshot};

/// The room that a diagram has.
#[derive(Clone, Copy)]
pub struct Space {
    pub n_slots: usize,
    /// Whether the one slot for all folded rows is in use already.
    pub has_fold: bool,
    /// Whether there are more nodes than columns.
    pub is_crowded: bool,
}

/// For each row, whether it stays.
pub fn kept(
    log: &Playback,
    snapshot: &Snapshot,
    rows: &[Row<'_>],
    Space { n_slots, has_fold, is_crowded }: Space,
) -> Vec<bool> {
    let order = fold_order(&Present::new(log, snapshot, rows, is_crowded), snapshot, rows);
    let mut keys: Vec<_> = order.iter().flatten().copied().collect();
    keys.sort_unstable();
    let needed = |last_folded: Option<Key>| {
        order.iter().filter(|key| key.is_none() || **key > last_folded).count()
            + usize::from(has_fold || last_folded.is_some())
    };
    // The setup always folds.
    let setup = keys.iter().copied().rfind(|(class, _)| *class == Class::Setup);
    let last_folded = match needed(setup) <= n_slots {
        true => setup,
        false => keys
            .get(keys.partition_point(|key| needed(Some(*key)) > n_slots))
            .or(keys.last())
            .copied(),
    };
    order.iter().map(|key| key.is_none() || *key > last_folded).collect()
}

/// For each row that can fold, its key.
fn fold_order(present: &Present<'_>, snapshot: &Snapshot, rows: &[Row<'_>]) -> Vec<Option<Key>> {
    let mut keys: Vec<_> = rows.iter().map(|row| present.key_of(row)).collect();
    for unit in units(rows) {
        let shared = unit.iter().map(|position| keys[*position]).max();
        unit.iter().for_each(|position| keys[*position] = shared.unwrap_or(keys[*position]));
    }
    let last = keys.iter().rposition(|(class, _)| *class != Class::Setup);
    let can_fold =
        |position: usize| !is_deliverable(&rows[position], snapshot) && Some(position) != last;
    keys.into_iter().enumerate().map(|(position, key)| can_fold(position).then_some(key)).collect()
}

/// The positions of rows that make sense only together: the messages to or from all participants, a
/// late message and its departure, and a request and its rejection or lost response.
fn units(rows: &[Row<'_>]) -> impl Iterator<Item = Vec<usize>> {
    let mut units: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    let is_vote = |row: &&Row<'_>| row.arrow().is_some_and(|arrow| arrow.call.operation == "vote");
    for (position, row) in rows.iter().enumerate() {
        let Some(arrow) = row.arrow() else { continue };
        let departure = arrow.departure.or((arrow.part == Part::Departure).then_some(row.index));
        let first_vote =
            rows[..=position].iter().rev().take_while(is_vote).last().map(|first| first.index);
        let first = departure.or(first_vote);
        if arrow.broadcast().is_some() || first.is_some() {
            units.entry((arrow.broadcast(), first)).or_default().push(position);
        }
    }
    let responses = rows.iter().enumerate().filter_map(|(position, row)| {
        let response =
            row.arrow().filter(|it| it.part == Part::Response && row.rank == Rank::Key)?;
        let is_request = |other: &Row<'_>| {
            other
                .arrow()
                .is_some_and(|it| it.part == Part::Request && it.call.id == response.call.id)
        };
        Some(vec![rows[..position].iter().rposition(is_request)?, position])
    });
    responses.chain(units.into_values())
}

/// A held message cannot leave its sender's outbox while the sender is down.
pub(crate) fn is_deliverable(row: &Row<'_>, snapshot: &Snapshot) -> bool {
    row.held().is_some()
        && !snapshot.object(row.nodes()[0]).is_some_and(|sender| sender.host.is_down())
}
