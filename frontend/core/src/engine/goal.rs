//! The games behind the lessons' goals. A game offers moves, runs each as script commands in the
//! lesson's own lab, and judges the run by what the objects did.
//!
//! Invariant: every win leaves the script's state, as far as a later step shows it.

mod job;
mod lab;
mod load;
mod plain_transfer;
mod puzzle;
#[cfg(test)]
pub(crate) mod tests;
mod two_phase;

use lessons::lesson::Goal;
use protocol::control::OutboxAction;
use script::runner::delivery::HeldMessage;
use serde::{Deserialize, Serialize};

pub use lab::{Lab, LessonLab};

use crate::engine::stage;
use crate::playback::Names;
use job::JobGame;
use load::Load;
use plain_transfer::PlainTransfer;
use puzzle::Puzzle;
use two_phase::TwoPhase;

/// The `@status` before the first move.
const START: &str = "start";

/// A move. It names nothing that is particular to one lab, so another lab can repeat it.
/// A tab saves it across reloads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Choice {
    /// Runs the next line of the client with this index.
    Run(usize),
    /// Pauses the holder until its lease expires, or lets so much time pass that a key does.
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
    /// Lets the coordinator's alarm fire.
    Alarm,
    /// Delivers every held message, and then the responses to them.
    DeliverAll,
    /// Acts on the held message that this script syntax selects.
    Message(OutboxAction, String),
}

/// The script syntax that selects a held message.
fn selector(HeldMessage { from, operation, to, .. }: &HeldMessage) -> String {
    format!("{} {operation} to={}", from.name(), to.name())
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
    /// What to try after this miss.
    pub hint: Option<String>,
    /// The ID of the lesson's `@status`, if the game has no caption of its own for this state.
    status: Option<&'static str>,
    /// The ID of the lesson's `@miss`.
    miss: Option<&'static str>,
}

impl Board {
    fn open(caption: impl Into<String>, controls: Vec<Control>) -> Self {
        Self { caption: caption.into(), controls, ..Self::default() }
    }

    fn at(status: &'static str, controls: Vec<Control>) -> Self {
        Self { status: Some(status), controls, ..Self::default() }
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
                .map(|it| {
                    Control::on_message(
                        it.into(),
                        held,
                        &self.held,
                        names,
                        Choice::Message(it, selector(held)),
                    )
                })
                .map(|control| control.primary_if(false))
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
    /// The source of its words.
    goal: Goal,
}

enum Kind {
    PlainTransfer(PlainTransfer),
    TwoPhase(TwoPhase),
    Puzzle(Puzzle),
    Load(Load),
    Job(Box<JobGame>),
}

impl Game {
    /// The game of a goal, before its first move.
    pub fn new(goal: &Goal) -> Option<Self> {
        let kind = match goal.id.as_str() {
            "lose-transfer" => Kind::PlainTransfer(PlainTransfer::default()),
            "phase-one" => Kind::TwoPhase(TwoPhase::new(two_phase::Phase::One)),
            "phase-two" => Kind::TwoPhase(TwoPhase::new(two_phase::Phase::Two)),
            "serve-rush" => Kind::Load(Load::new()),
            id if let Some(puzzle) = Puzzle::new(id) => Kind::Puzzle(puzzle),
            _ => Kind::Job(JobGame::new(goal)?.into()),
        };
        Some(Self { kind, goal: goal.clone() })
    }

    pub fn board(&self) -> Board {
        let mut board = match &self.kind {
            Kind::PlainTransfer(game) => game.board(),
            Kind::TwoPhase(game) => game.board(),
            Kind::Puzzle(game) => game.board(&self.goal.moves),
            Kind::Load(game) => game.board(),
            Kind::Job(game) => game.board(),
        };
        let Goal { statuses, misses, miss_hints, hint, .. } = &self.goal;
        let text = |texts: &[(String, String)], id: Option<&str>| {
            texts.iter().find(|it| Some(it.0.as_str()) == id).map(|it| it.1.clone())
        };
        if let Some(caption) = text(statuses, board.status).or(text(misses, board.miss)) {
            board.caption = caption;
        }
        if board.standing == Standing::Missed {
            board.hint = text(miss_hints, board.miss).or(hint.clone());
        }
        board
    }

    /// Returns false if the move is no longer possible, which happens when presses queue up.
    pub async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<bool, String> {
        if !self.board().choices().contains(choice) {
            return Ok(false);
        }
        match &mut self.kind {
            Kind::PlainTransfer(game) => game.play(choice, lab).await,
            Kind::TwoPhase(game) => game.play(choice, lab).await,
            Kind::Puzzle(game) => game.play(choice, lab).await,
            Kind::Load(game) => game.play(choice, lab).await,
            Kind::Job(game) => game.play(choice, lab).await,
        }?;
        Ok(true)
    }
}
