//! The games behind the lessons' goals. A game offers moves, runs each as script commands in the
//! lesson's own lab, and judges the run by what the objects did.
//!
//! Invariant: every win leaves the script's state, as far as a later step shows it.

pub mod attack;
mod lab;
mod load;
mod plain_transfer;
mod puzzle;
mod race;
mod repairs;
mod retry;
#[cfg(test)]
mod tests;
mod two_phase;

use lessons::goal::Goal;
use lessons::runner::delivery::HeldMessage;
use protocol::control::OutboxAction;
use serde::{Deserialize, Serialize};

pub use lab::{Lab, LessonLab};

use crate::playback::Names;
use crate::program::Program;
use crate::stage;
use load::Load;
use plain_transfer::PlainTransfer;
use puzzle::Puzzle;
use race::Race;
use retry::Retry;
use two_phase::TwoPhase;

/// A move. It names nothing that is particular to one lab, so another lab can repeat it.
/// A tab saves it across reloads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Choice {
    /// Runs the next line of the client with this index.
    Run(usize),
    /// Pauses the holder until its lease expires.
    Expire,
    LoseRequest,
    LoseReply,
    /// Crashes the account with this index.
    Crash(usize),
    Restart,
    /// Makes the puzzle's move with this index.
    Puzzle(usize),
    /// Runs a round of work.
    Load {
        n_shops: usize,
        n_keys: usize,
    },
    /// Lets a timer fire: the coordinator's alarm, or a client's watchdog.
    Alarm,
    /// Acts on the held message that this script syntax selects.
    Message(OutboxAction, String),
}

impl Choice {
    fn message(action: OutboxAction, held: &HeldMessage) -> Self {
        let HeldMessage { from, operation, to, .. } = held;
        Self::Message(action, format!("{} {operation} to={}", from.name(), to.name()))
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Standing {
    #[default]
    Open,
    Missed,
    Won,
}

pub type Control = stage::Control<Choice>;

/// Runs the `next` line of the client with this index and name.
fn step(index: usize, client: &str, next: &str) -> Control {
    Control::running_line(client, false, Choice::Run(index)).with_detail(next)
}

/// What the learner sees of a game.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Board {
    pub standing: Standing,
    /// Where the run stands, or why it has missed. The lesson has the caption of a win.
    pub caption: String,
    pub(crate) controls: Vec<Control>,
    /// The messages that the learner can deliver or drop.
    pub(crate) held: Vec<HeldMessage>,
    /// The ID under which the lesson explains the miss.
    miss: Option<&'static str>,
    /// The ledger's label, for damage that no invariant detects.
    damage: Option<&'static str>,
}

impl Board {
    fn open(caption: impl Into<String>, controls: Vec<Control>) -> Self {
        Self { caption: caption.into(), controls, ..Self::default() }
    }

    fn missed(id: &'static str) -> Self {
        Self { standing: Standing::Missed, miss: Some(id), ..Self::default() }
    }

    fn won() -> Self {
        Self { standing: Standing::Won, ..Self::default() }
    }

    /// The controls, including those on the held messages.
    pub fn all_controls(&self, names: &Names) -> Vec<Control> {
        let on_messages = self.held.iter().flat_map(|held| {
            [OutboxAction::Deliver, OutboxAction::Drop]
                .map(|it| Control::on_message(it.into(), held, names, Choice::message(it, held)))
        });
        self.controls.iter().cloned().chain(on_messages).collect()
    }

    /// Every move that is possible now.
    pub(crate) fn choices(&self) -> Vec<Choice> {
        let all = self.all_controls(&Names::default()).into_iter();
        all.filter(|it| it.is_enabled).map(|it| it.press).collect()
    }
}

pub struct Game {
    kind: Kind,
    /// The lesson's [`Goal::misses`].
    misses: Vec<(String, String)>,
}

enum Kind {
    Race(Box<Race>),
    Retry(Box<Retry>),
    PlainTransfer(PlainTransfer),
    TwoPhase(TwoPhase),
    Puzzle(Puzzle),
    Load(Load),
}

impl From<Race> for Kind {
    fn from(game: Race) -> Self {
        Self::Race(game.into())
    }
}

impl From<Retry> for Kind {
    fn from(game: Retry) -> Self {
        Self::Retry(game.into())
    }
}

impl Game {
    /// The game of a goal, before its first move.
    pub fn new(goal: &Goal) -> Option<Self> {
        let kind = match goal.id.as_str() {
            "lose-deposit" => repairs::deposit(&Program::locking()).into(),
            "beat-fence" => repairs::purchases(&repairs::with_token()).into(),
            "pay-twice" => Retry::new(Program::locking().fenced()).into(),
            "lose-transfer" => Kind::PlainTransfer(PlainTransfer::default()),
            "phase-one" => Kind::TwoPhase(TwoPhase::new(two_phase::Phase::One)),
            "phase-two" => Kind::TwoPhase(TwoPhase::new(two_phase::Phase::Two)),
            "freeze-money" => Kind::Puzzle(Puzzle::new(puzzle::crash_point::RULES)),
            "two-holders" => Kind::Puzzle(Puzzle::new(puzzle::redlock::RULES)),
            "same-token" => Kind::Puzzle(Puzzle::new(puzzle::failover::RULES)),
            "stop-watchdog" => Kind::Puzzle(Puzzle::new(puzzle::watchdog::RULES)),
            "lose-sales" => Kind::Puzzle(Puzzle::new(puzzle::offline::RULES)),
            "split-decision" => Kind::Puzzle(Puzzle::new(puzzle::three_phase::RULES)),
            "reach-majority" => Kind::Puzzle(Puzzle::new(puzzle::paxos::RULES)),
            "match-etag" => Kind::Puzzle(Puzzle::new(puzzle::bucket::RULES)),
            "overdraw" => Kind::Puzzle(Puzzle::new(puzzle::overdraft::RULES)),
            "escape-recovery" => Kind::Puzzle(Puzzle::new(puzzle::alarm::RULES)),
            "pass-fence" => Kind::Puzzle(Puzzle::new(puzzle::audit::RULES)),
            "split-wallet" => Kind::Puzzle(Puzzle::new(puzzle::reshard::RULES)),
            "cut-cycle" => Kind::Puzzle(Puzzle::new(puzzle::cycle::RULES)),
            "freeze-all" => Kind::Puzzle(Puzzle::new(puzzle::outage::RULES)),
            "serve-rush" => Kind::Load(Load::new()),
            id => repairs::find(id)?.0,
        };
        Some(Self { kind, misses: goal.misses.clone() })
    }

    pub fn board(&self) -> Board {
        let mut board = match &self.kind {
            Kind::Race(game) => game.board(),
            Kind::Retry(game) => game.board(),
            Kind::PlainTransfer(game) => game.board(),
            Kind::TwoPhase(game) => game.board(),
            Kind::Puzzle(game) => game.board(),
            Kind::Load(game) => game.board(),
        };
        if let Some((_, text)) = self.misses.iter().find(|(id, _)| board.miss == Some(id)) {
            board.caption.clone_from(text);
        }
        board
    }

    /// Returns false if the move is no longer possible, which happens when presses queue up.
    pub async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<bool, String> {
        if !self.board().choices().contains(choice) {
            return Ok(false);
        }
        match &mut self.kind {
            Kind::Race(game) => game.play(choice, lab).await,
            Kind::Retry(game) => game.play(choice, lab).await,
            Kind::PlainTransfer(game) => game.play(choice, lab).await,
            Kind::TwoPhase(game) => game.play(choice, lab).await,
            Kind::Puzzle(game) => game.play(choice, lab).await,
            Kind::Load(game) => game.play(choice, lab).await,
        }?;
        Ok(true)
    }
}
