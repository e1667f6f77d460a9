//! What the page shows beside the diagram: the code, the cards' controls and the report.

pub(super) mod deposits;
mod transfers;

use super::record::MOVES_MAX;
use super::system::State;
use super::{Actor, Design, Gap, Move, Player, Press, System};
use crate::playback::Tone;
use crate::stage::{self, Act, Listing, Place};
use crate::wording::capitalize;

/// How long the coordinator waits for a missing vote.
pub const VOTE_TIMEOUT_S: u64 = protocol::transaction::VOTE_WITHIN_MS / 1_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    pub design: Design,
    pub dare: &'static str,
    pub description: String,
    pub(super) listing: Listing,
    /// The controls on the cards, and in their menus.
    pub(super) cards: Vec<Control>,
    pub(super) gaps: Vec<Control>,
    /// What is going on, for as long as the run does not stop at a verdict.
    pub(super) activity: Report,
    /// A gap that shows the problem, while no fault has been injected.
    pub(super) hint: Option<Gap>,
    pub verdict: Option<Report>,
    /// Explains what the run could be mistaken to show.
    pub note: Option<String>,
}

pub type Control = stage::Control<Press>;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    pub tone: Tone,
    pub headline: String,
    pub text: String,
    /// Where to read more: the link's text, and its URL.
    pub link: Option<(&'static str, &'static str)>,
    /// Finishes the work that a safeguard has interrupted.
    pub continuation: Option<Control>,
    /// The move on a card for which the run is waiting.
    pub awaited: Option<Move>,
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

impl Rating {
    pub fn label(self) -> (Tone, &'static str) {
        match self {
            Self::Safe => (Tone::Protection, "safe"),
            Self::Lucky => (Tone::Warning, "lucky"),
            Self::Harmful => (Tone::Harm, "loses money"),
        }
    }
}

impl Scene {
    /// `coordinator` is the name of the one that the diagram shows, because each transfer has its own.
    pub fn on_stage(&self, player: &Player, coordinator: &str) -> stage::Scene<Press> {
        let Report {
            tone, headline, mut text, link, continuation, awaited, prompt, offers, ..
        } = self.report(player);
        let is_only = offers.len() == 1
            && continuation.is_none()
            && awaited.is_none()
            && self.verdict.is_some();
        let offers = offers.into_iter().map(|it| Control {
            place: Place::Prompt,
            is_primary: it.is_primary || is_only,
            ..it
        });
        let continuation = continuation.map(|it| it.primary_if(true));
        let mut controls: Vec<_> = self
            .cards
            .iter()
            .chain(&self.gaps)
            .cloned()
            .chain(continuation)
            .chain(offers)
            .collect();
        for control in &mut controls {
            control.is_pending = player.is_pending(&control.press);
            if awaited.map(Press::Make).as_ref() == Some(&control.press) && !player.is_moving() {
                control.is_primary = true;
            }
            if control.place == Place::Card(Actor::Coordinator.id().to_owned()) {
                control.place = Place::Card(coordinator.to_owned());
            }
        }
        if let Some(Move::Recover(actor)) = awaited.filter(|_| !player.is_moving()) {
            text += &format!(
                " Press {} on {actor}'s card to continue.",
                Act::toggling(actor.is_client(), true)
            );
        }
        // Time is held, so waiting for a fault's effect would achieve nothing.
        if tone == Tone::Fault && awaited.is_none() && self.verdict.is_none() && !player.is_moving()
        {
            text += match self.cards.iter().any(|it| it.act == Some(Act::Resume)) {
                true => " Press Run or Step to continue, or Resume to end the pause.",
                false => " Press Run or Step to continue.",
            };
        }
        let before = player.before().map(str::to_owned);
        let report =
            stage::Report { before, link, prompt, ..stage::Report::new(tone, headline, text) };
        stage::Scene {
            listings: vec![self.listing.clone()],
            controls,
            has_manual_delivery: false,
            report,
        }
    }

    /// What to tell the learner now.
    pub(super) fn report(&self, player: &Player) -> Report {
        if let Some(verdict) = self.verdict.as_ref().filter(|_| !player.is_moving()) {
            return verdict.clone();
        }
        let mut report = self.activity.clone();
        match (self.gaps.iter().find(|gap| player.is_pending(&gap.press)), self.hint) {
            (_, hint) if player.is_replaying() => {
                report.offers.clear();
                if hint.is_some() {
                    report.text = "This run injects its faults by itself.".to_owned();
                }
            }
            (Some(gap), Some(_)) => report.text = format!("Coming up: {}.", gap.label),
            (None, Some(hint)) => {
                report.offers = vec![Control::new("Show me", Press::Toggle(hint))];
            }
            (_, None) => {}
        }
        report
    }
}

impl Control {
    /// Makes a move that begins or ends a fault.
    pub(super) fn of(fault: Move) -> Self {
        let label = match fault {
            Move::LoseResponse(actor) if actor.is_client() => {
                format!("Drop the response to {actor}'s next write")
            }
            Move::LoseResponse(actor) => format!("Drop {actor}'s next response"),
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
        let act = Act::toggling(gap.actor.is_client(), false);
        Self::in_gap(act, &gap.actor.to_string(), gap.before, place, Press::Toggle(gap))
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
        if self.is_over() {
            scene.cards.clear();
        }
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

    /// The controls on an actor's card, and in its menu. An actor that runs code has a `next` line.
    fn card(&self, actor: Actor, next: Option<&str>) -> Vec<Control> {
        let on_card = |act, press| Control::on_card(act, actor.id(), &actor.to_string(), press);
        let step = next.map(|next| {
            on_card(Act::Step, Press::Step(actor))
                .with_detail(next)
                .enabled_if(self.step_of(actor).is_some())
        });
        let is_halted = self.model().conditions().is_halted(actor);
        let fault = if is_halted { Move::Recover(actor) } else { Move::Halt(actor) };
        let toggle = on_card(Act::toggling(actor.is_client(), is_halted), Press::Make(fault));
        let more = [Move::LoseResponse, Move::Partition, Move::Heal, Move::GiveUp];
        let loss = (actor == Actor::Lock).then_some(Move::LoseStorage);
        let more = self.controls(more.map(|fault| fault(actor)).into_iter().chain(loss));
        let menu =
            more.into_iter().map(|it| Control { place: Place::Menu(actor.id().to_owned()), ..it });
        step.into_iter().chain([toggle]).chain(menu).collect()
    }

    /// Adds the ways to end the faults in effect. Resume and Restart are on their cards.
    fn with_repairs(&self, mut report: Report) -> Report {
        let (on_cards, others): (Vec<_>, Vec<_>) =
            self.model().conditions().repairs().partition(|it| matches!(it, Move::Recover(_)));
        report.offers.splice(..0, self.controls(others));
        Report { awaited: on_cards.last().copied(), ..report }
    }

    fn controls(&self, faults: impl IntoIterator<Item = Move>) -> Vec<Control> {
        faults.into_iter().filter(|fault| self.allows(*fault)).map(Control::of).collect()
    }
}
