//! Checks attendees' wins by replaying them, and counts those that are real.

use std::collections::BTreeMap;

use frontend_core::wording::count;
use leptos::prelude::*;
use model_checker::challenge::Attempt;
use room::name_of;
use room::presentation::Win;

use crate::room::connection::RoomConnection;

fn moves(win: &Win) -> Vec<String> {
    win.move_ids().map(str::to_owned).collect()
}

/// The number of moves, or `None` if they are illegal or do not reach the goal.
pub(in crate::pages::room) fn score(win: &Win) -> Option<usize> {
    let moves = moves(win);
    let attempt = Attempt::new(win.challenge.as_str(), None, &moves).ok()?;
    attempt.view().is_won.then_some(moves.len())
}

/// A win that has been checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Winner {
    pub(super) name: String,
    pub(super) moves: Vec<String>,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Standings {
    /// The shortest attack first. Among equals, the first to arrive.
    pub(super) winners: Vec<Winner>,
    pub(super) n_players: usize,
}

impl Standings {
    pub(super) fn track(connection: RoomConnection, slug: String) -> Memo<Self> {
        let is_real = StoredValue::new(BTreeMap::new());
        Memo::new(move |_| {
            let (wins, mut is_real) = (connection.wins.read(), is_real.write_value());
            let own = wins.iter().filter(|win| win.challenge.as_str() == slug);
            let checked =
                own.filter(|win| *is_real.entry(win.seq).or_insert_with(|| score(win).is_some()));
            let mut winners: Vec<_> = checked
                .map(|win| Winner { name: name_of(win.attendee), moves: moves(win) })
                .collect();
            winners.sort_by_key(|winner| winner.moves.len());
            // A winner may have disconnected.
            Self { n_players: connection.n_attendees().max(winners.len()), winners }
        })
    }

    /// The best winner whose attack starts with the moves that the projector has `played`.
    pub(super) fn replayed(&self, played: &[String]) -> Option<&Winner> {
        self.winners.iter().find(|winner| winner.moves.starts_with(played))
    }

    pub(super) fn tally(&self) -> String {
        format!("{} of {} have solved it", self.winners.len(), self.n_players)
    }

    /// `12 of 40 have solved it · best: 7 moves, by Otter`.
    pub(super) fn summary(&self) -> String {
        let best = |Winner { name, moves }: &Winner| {
            format!(" · best: {}, by {name}", count(moves.len(), "move"))
        };
        self.tally() + &self.winners.first().map(best).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use model_checker::challenge::{MOVES_MAX, SLUGS};
    use room::presentation::MOVES_BYTES_MAX;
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
