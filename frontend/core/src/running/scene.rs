//! What the page shows beside the diagram: the code, the cards' controls and the report.

pub(super) mod deposits;
mod transfers;

use super::record::MOVES_MAX;
use super::system::State;
use super::{Actor, Design, Gap, Move, Player, Press, System};
use crate::playback::Tone;
use crate::wording::capitalize;

/// How long the coordinator waits for a missing vote.
pub const VOTE_TIMEOUT_S: u64 = protocol::transaction::VOTE_WITHIN_MS / 1_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    pub design: Design,
    pub dare: &'static str,
    pub description: String,
    pub listing: Listing,
    /// Each actor that is at a line, with the line's index.
    pub markers: Vec<(Actor, usize)>,
    pub cards: Vec<Card>,
    /// What is going on, for as long as the run does not stop at a verdict.
    pub(super) activity: Report,
    /// A gap that shows the problem, while no fault has been injected.
    pub(super) hint: Option<Control>,
    pub verdict: Option<Report>,
    /// Explains what the run could be mistaken to show.
    pub note: Option<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Listing {
    pub title: String,
    /// The heading of the gaps' buttons.
    pub action: &'static str,
    pub lines: Vec<CodeLine>,
    pub footnote: &'static str,
}

#[derive(Clone, Debug, PartialEq)]
pub struct CodeLine {
    pub code: String,
    /// Whether a fix has added or changed it.
    pub is_fix: bool,
    /// The buttons in the gap above it.
    pub gaps: Vec<(Actor, Control)>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    pub actor: Actor,
    /// Pause, Resume, Crash or Restart.
    pub verb: &'static str,
    pub main: Control,
    pub more: Vec<Control>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Control {
    pub label: String,
    pub press: Press,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    pub tone: Tone,
    pub headline: String,
    pub text: String,
    /// Where to read more: the link's text, and its URL.
    pub link: Option<(&'static str, &'static str)>,
    /// Finishes the work that a safeguard has interrupted.
    pub continuation: Option<Control>,
    /// Introduces the offers.
    pub prompt: &'static str,
    pub offers: Vec<Control>,
    /// What this run has shown about a gap, with the index of the line below it.
    pub rating: Option<(usize, Rating)>,
}

/// What a pause in one gap can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rating {
    /// No interleaving does harm.
    Safe,
    /// This run did no harm, but another does.
    Lucky,
    Harmful,
}

impl Scene {
    /// What to tell the learner now.
    pub fn report(&self, player: &Player) -> Report {
        if let Some(verdict) = self.verdict.as_ref().filter(|_| !player.is_moving()) {
            return verdict.clone();
        }
        let mut report = self.activity.clone();
        let mut gaps = self.listing.lines.iter().flat_map(|line| &line.gaps);
        match (gaps.find(|(_, gap)| player.is_pending(&gap.press)), &self.hint) {
            (_, hint) if player.is_replaying() => {
                report.offers.clear();
                if hint.is_some() {
                    report.text = "This run injects its faults by itself.".to_owned();
                }
            }
            (Some((_, gap)), Some(_)) => report.text = format!("Coming up: {}.", gap.label),
            (None, Some(hint)) => {
                (report.prompt, report.offers) = ("Just want to watch?", vec![hint.clone()]);
            }
            (_, None) => {}
        }
        report
    }
}

impl Control {
    pub(super) fn new(label: impl Into<String>, press: Press) -> Self {
        Self { label: label.into(), press }
    }

    /// Makes a move that begins or ends a fault.
    pub(super) fn of(fault: Move) -> Self {
        let label = match fault {
            Move::Halt(actor) | Move::Recover(actor) => format!("{} {actor}", verb(fault)),
            Move::LoseResponse(actor) if actor.is_client() => {
                format!("Lose the response to {actor}'s next write")
            }
            Move::LoseResponse(actor) => format!("Lose {actor}'s next response"),
            Move::Partition(actor) => format!("Partition {actor}"),
            Move::Heal(actor) => format!("Heal {actor}'s partition"),
            Move::GiveUp(actor) => format!("Let {actor} give up"),
            Move::LoseStorage => "Lose the lock service's storage".to_owned(),
            other => capitalize(&other.id()),
        };
        Self::new(label, Press::Make(fault))
    }

    /// `place` names the gap, as in `before the write`.
    pub(super) fn at(gap: Gap, place: &str) -> Self {
        let halt = Self::of(Move::Halt(gap.actor)).label;
        Self::new(format!("{halt} {place}"), Press::Toggle(gap))
    }
}

fn verb(fault: Move) -> &'static str {
    match fault {
        Move::Halt(actor) if actor.is_client() => "Pause",
        Move::Halt(_) => "Crash",
        Move::Recover(actor) if actor.is_client() => "Resume",
        _ => "Restart",
    }
}

impl Report {
    pub(super) fn new(tone: Tone, headline: impl Into<String>, text: impl Into<String>) -> Self {
        Self { tone, headline: capitalize(&headline.into()), text: text.into(), ..Self::default() }
    }
}

impl System {
    pub fn scene(&self) -> Scene {
        let mut scene = match &self.state {
            State::Deposits(deposits) => deposits.scene(self),
            State::Transfers(transfers) => transfers.scene(self),
        };
        if self.has_diverged {
            let text =
                "The diagram shows its effect, but the code here no longer explains this run.";
            let headline = "A request from outside changed the lab.";
            scene.verdict = Some(Report::new(Tone::Warning, headline, text));
        } else if self.is_full() && !self.model().is_damaged() {
            let text = format!("A run has at most {MOVES_MAX} moves.");
            scene.verdict = Some(Report::new(Tone::Plain, "This run is full.", text));
        }
        scene
    }

    /// The controls of an actor. Once the run is over, they act on the next one.
    pub(super) fn card(&self, actor: Actor) -> Card {
        if self.is_over() {
            return Self::at_start_of(&self.record).card(actor);
        }
        let is_halted = self.model().conditions().is_halted(actor);
        let main = if is_halted { Move::Recover(actor) } else { Move::Halt(actor) };
        let more = [Move::LoseResponse, Move::Partition, Move::Heal, Move::GiveUp];
        let loss = (actor == Actor::Lock).then_some(Move::LoseStorage);
        let more = self.controls(more.map(|fault| fault(actor)).into_iter().chain(loss));
        Card { actor, verb: verb(main), main: Control::of(main), more }
    }

    /// The controls that end the faults in effect.
    pub(super) fn repairs(&self) -> Vec<Control> {
        self.controls(self.model().conditions().repairs())
    }

    fn controls(&self, faults: impl IntoIterator<Item = Move>) -> Vec<Control> {
        faults.into_iter().filter(|fault| self.allows(*fault)).map(Control::of).collect()
    }
}
