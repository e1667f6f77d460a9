//! A run as a short text, such as `2.lock.100.-5.20.30.40.A.B.A.halt-A.end`.
//!
//! Its fields are the format's version, the design, the opening balance, the [`Settings`] unless it is
//! a transfer, and the moves. `end` shows that nothing was cut off, and any text may follow it.
//!
//! Invariant: a record from any release replays to the same outcome in every later one.

use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;

use super::{Design, Move, Settings, design};
use crate::links::upgrade;

const END: &str = ".end";
const INCOMPLETE: &str = "This link is incomplete: the end of its run is missing. Ask the sender \
                          for the whole link.";
/// Keeps a replay quick, and a link short.
pub(super) const MOVES_MAX: usize = 300;
const BALANCE_MAX: i64 = 1_000_000;
pub(super) const OPENING_BALANCE: i64 = 100;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    pub design: Design,
    pub settings: Settings,
    /// The ledger's opening balance, or Alice's.
    pub(super) balance: i64,
    pub(super) moves: Vec<Move>,
}

impl Record {
    pub fn new(design: Design) -> Self {
        Self { design, settings: Settings::COURSE, balance: OPENING_BALANCE, moves: Vec::new() }
    }

    /// A new run with the same design and settings.
    pub fn restarted(&self) -> Self {
        Self { settings: self.settings, ..Self::new(self.design) }
    }

    /// Whether it is a new run, before which the page shows a sample round.
    pub fn is_new(&self) -> bool {
        *self == self.restarted()
    }

    /// Whether nothing has happened yet.
    pub fn is_empty(&self) -> bool {
        self.moves.is_empty()
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "2.{}.{}", self.design.id(), self.balance)?;
        if self.design != Design::Transfers {
            let Settings { amounts: [a, b], ttl_s, pause_s } = self.settings;
            write!(f, ".{a}.{b}.{ttl_s}.{pause_s}")?;
        }
        self.moves.iter().try_for_each(|done| write!(f, ".{}", done.id()))?;
        f.write_str(END)
    }
}

impl FromStr for Record {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = upgrade::run(text);
        let body = match text.split_once('.').unwrap_or((&text, "")) {
            ("2" | "", rest) => rest.split_once(END).ok_or(INCOMPLETE)?.0,
            (version, _) => return Err(unknown("format", version)),
        };
        let mut fields = body.split('.');
        let mut field = || fields.next().unwrap_or_default();
        let name = field();
        let design = Design::all().find(|it| it.id() == name).ok_or(unknown("design", name))?;
        let (balance, settings) = match design {
            Design::Transfers => (number("balance", field(), 0..=design::TOTAL)?, Settings::COURSE),
            Design::Deposits { .. } => (
                number("balance", field(), -BALANCE_MAX..=BALANCE_MAX)?,
                settings([(); 4].map(|()| field()))?,
            ),
        };
        if fields.clone().nth(MOVES_MAX).is_some() {
            return Err(format!("This run has more than {MOVES_MAX} moves. Start a new one."));
        }
        let named = |id| Move::with_id(id).ok_or_else(|| unknown("move", id));
        Ok(Self { design, settings, balance, moves: fields.map(named).collect::<Result<_, _>>()? })
    }
}

fn settings([a, b, ttl, pause]: [&str; 4]) -> Result<Settings, String> {
    let mut known = [Settings::COURSE.amounts, upgrade::VERSION_1_AMOUNTS].into_iter();
    let amounts = known.find(|amounts| amounts.map(|it| it.to_string()) == [a, b]);
    Ok(Settings {
        amounts: amounts.ok_or_else(|| unknown("amounts", &format!("{a}.{b}")))?,
        ttl_s: number("TTL", ttl, 1..=Settings::TTL_MAX_S)?,
        pause_s: number("pause", pause, 1..=Settings::PAUSE_MAX_S)?,
    })
}

fn number<T: FromStr + Ord>(what: &str, text: &str, range: RangeInclusive<T>) -> Result<T, String> {
    text.parse().ok().filter(|value| range.contains(value)).ok_or_else(|| unknown(what, text))
}

fn unknown(what: &str, value: &str) -> String {
    format!(
        "This run has the unknown {what} “{value:.40}”. Ask the sender for the whole link, and open \
         it on the site that made it."
    )
}
