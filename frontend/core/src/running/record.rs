//! A run as a short text, such as `1.lock.100.A.B.A.halt-A`: the format's version, the design, the
//! opening balance and the moves.
//!
//! Invariant: a record from any release replays to the same outcome in every later one.

use std::fmt;
use std::str::FromStr;

use super::{Design, Move, transfers};

const VERSION: &str = "1";
/// Keeps a replay quick, and a link short.
pub(super) const MOVES_MAX: usize = 300;
const BALANCE_MAX: i64 = 1_000_000;
pub(super) const OPENING_BALANCE: i64 = 100;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    pub design: Design,
    /// The ledger's opening balance, or Alice's.
    pub(super) balance: i64,
    pub(super) moves: Vec<Move>,
}

impl Record {
    pub fn new(design: Design) -> Self {
        Self { design, balance: OPENING_BALANCE, moves: Vec::new() }
    }

    /// Whether nothing has happened yet.
    pub fn is_empty(&self) -> bool {
        self.moves.is_empty()
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{VERSION}.{}.{}", self.design.id(), self.balance)?;
        self.moves.iter().try_for_each(|done| write!(f, ".{}", done.id()))
    }
}

impl FromStr for Record {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let unknown = |what: &str, value: &str| {
            format!(
                "This run has the unknown {what} “{value:.40}”. Ask the sender for the whole link, \
                 and open it on the site that made it."
            )
        };
        let mut parts = text.split('.');
        let [version, design, balance] = [(); 3].map(|()| parts.next().unwrap_or_default());
        if version != VERSION {
            return Err(unknown("format", version));
        }
        let design = Design::all().find(|it| it.id() == design).ok_or(unknown("design", design))?;
        let most = if design == Design::Transfers { transfers::TOTAL } else { BALANCE_MAX };
        let amount = balance.parse().ok().filter(|amount| (0..=most).contains(amount));
        let balance = amount.ok_or(unknown("balance", balance))?;
        if parts.clone().nth(MOVES_MAX).is_some() {
            return Err(format!("This run has more than {MOVES_MAX} moves. Start a new one."));
        }
        let named = |id| Move::all().find(|it| it.id() == id).ok_or_else(|| unknown("move", id));
        Ok(Self { design, balance, moves: parts.map(named).collect::<Result<_, _>>()? })
    }
}
