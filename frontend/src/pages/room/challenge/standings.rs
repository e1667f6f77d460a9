//! Checks attendees' wins by replaying them, and counts those that are real.

use std::collections::BTreeMap;

use leptos::prelude::*;
use protocol::room::name_of;
use protocol::room::presentation::Win;
use search::challenge::Attempt;

use crate::room::connection::RoomConnection;
use crate::room::widgets::count;

/// The number of moves, or `None` if they are illegal or do not reach the goal.
pub(in crate::pages::room) fn score(win: &Win) -> Option<usize> {
    let moves: Vec<_> = win.move_ids().map(str::to_owned).collect();
    let attempt = Attempt::new(win.challenge.as_str(), None, &moves).ok()?;
    attempt.view().is_won.then_some(moves.len())
}

/// `12 of 40 have solved it · best: 7 moves, by Otter`. The first to reach a score keeps it.
pub(super) fn standings(connection: RoomConnection, slug: String) -> Memo<String> {
    let replayed = StoredValue::new(BTreeMap::new());
    Memo::new(move |_| {
        let (wins, mut replayed) = (connection.wins.read(), replayed.write_value());
        let scores = wins.iter().filter(|win| win.challenge.as_str() == slug).filter_map(|win| {
            Some(((*replayed.entry(win.seq).or_insert_with(|| score(win)))?, win.attendee))
        });
        let scores: Vec<_> = scores.collect();
        // A winner may have disconnected.
        let n_players = connection.n_attendees().max(scores.len());
        let solved = format!("{} of {n_players} have solved it", scores.len());
        match scores.into_iter().min_by_key(|(n_moves, _)| *n_moves) {
            Some((n_moves, attendee)) => {
                format!("{solved} · best: {}, by {}", count(n_moves, "move"), name_of(attendee))
            }
            None => solved,
        }
    })
}

#[cfg(test)]
mod tests {
    use protocol::room::presentation::MOVES_BYTES_MAX;
    use search::challenge::{MOVES_MAX, SLUGS};
    use serde_json::json;

    use super::*;

    fn score_of(challenge: &str, moves: &[String]) -> Option<usize> {
        let win =
            json!({ "seq": 1, "attendee": 2, "challenge": challenge, "moves": moves.join(".") });
        score(&serde_json::from_value(win).unwrap())
    }

    #[test]
    fn only_moves_that_reach_the_goal_have_a_score() {
        for slug in SLUGS {
            let win = Attempt::new(slug, None, &[]).unwrap().advice().win.unwrap();
            assert_eq!(score_of(slug, &win), Some(win.len()), "{slug}");
            assert_eq!(score_of(slug, &win[..win.len() - 1]), None, "{slug}");
            assert_eq!(score_of(slug, &[]), None, "{slug}");
            assert_eq!(score_of("the-fence", &win), None);
            let longest = win.iter().map(String::len).max().unwrap();
            assert!((longest + 1) * MOVES_MAX <= MOVES_BYTES_MAX, "{slug}: {longest}");
        }
    }
}
