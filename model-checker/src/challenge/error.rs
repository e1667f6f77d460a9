//! Why an attempt can't be opened. The values come from links, so messages shorten them.

use core::fmt;

use serde::{Deserialize, Serialize};

use super::MOVES_MAX;

/// The most characters of a value that a message repeats.
const QUOTED_MAX: usize = 40;

/// An invalid challenge, fix or list of moves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Error {
    /// No challenge has this slug.
    UnknownChallenge(String),
    /// The challenge has no fix with this ID.
    UnknownFix(String),
    /// The challenge's TypeScript did not load, for this reason.
    Model(String),
    /// The number of moves exceeds [`MOVES_MAX`].
    TooManyMoves(usize),
    /// A move is unknown, or not enabled at its position.
    IllegalMove {
        /// The move's position, from 0. The moves before it are playable.
        index: usize,
        /// The move's ID.
        id: String,
    },
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnknownChallenge(slug) => {
                write!(f, "There is no challenge named {}. Choose one from the list.", quoted(slug))
            }
            Self::UnknownFix(id) => {
                write!(f, "This challenge has no fix named {}. Choose another fix.", quoted(id))
            }
            Self::Model(problem) => write!(f, "This challenge's code can't run: {problem}."),
            Self::TooManyMoves(n_moves) => write!(
                f,
                "This attempt has {n_moves} moves, and the limit is {MOVES_MAX}. Start over."
            ),
            Self::IllegalMove { index, id } => write!(
                f,
                "Move {} ({}) isn't available at that point. Check the link, or start over.",
                index + 1,
                quoted(id)
            ),
        }
    }
}

impl std::error::Error for Error {}

fn quoted(value: &str) -> String {
    match value.char_indices().nth(QUOTED_MAX) {
        Some((end, _)) => format!("\"{}…\"", &value[..end]),
        None => format!("\"{value}\""),
    }
}
