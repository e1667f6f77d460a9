//! What the page shows beside the diagram: the code, the cards' controls and the report.

mod deposits;
mod report;
mod transfers;
mod venue;

use super::record::MOVES_MAX;
use super::system::State;
use super::{Actor, Design, Gap, Move, Player, Press, System, Topic};
use crate::engine::stage::{self, Act, Listing, Place};
use crate::playback::Tone;
use crate::wording::capitalize;
pub(super) use report::Need;
pub use report::Report;
pub use venue::{Choice, Venue};

/// How long the coordinator waits for a missing vote.
pub const VOTE_TIMEOUT_S: u64 = protocol::transaction::VOTE_WITHIN_MS / 1_000;

#[derive(Clone, Debug, PartialEq)]
pub struct SystemView {
    pub design: Design,
    pub(super) listing: Listing,
    /// The controls on the cards, and in their menus.
    pub(super) cards: Vec<Control>,
    pub(super) gaps: Vec<Control>,
    /// What is going on, for as long as the run does not stop at a verdict.
    pub(super) activity: Report,
    /// It is set while no fault has been injected.
    pub(super) prompt_choices: Option<PromptChoices>,
    /// Whether the gaps' ratings apply to this run. They are about a pause, and no other fault.
    pub shows_ratings: bool,
    pub verdict: Option<Report>,
    /// They explain what the run could be mistaken to show.
    pub(super) notes: Vec<String>,
}

/// The two answers to a tab's question.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PromptChoices {
    /// Where the tab's obvious fault strikes. The learner makes the moves that follow it.
    gap: Gap,
    show_me: Press,
}

pub type Control = stage::Control<Press>;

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

fn coming_loss(actor: Actor) -> String {
    match actor.is_client() {
        true => format!("The response to {actor}'s next write will be lost."),
        false => format!("{actor}'s next response will be lost."),
    }
}

impl SystemView {
    /// What to tell the learner now.
    pub(super) fn report(&self, player: &Player) -> Report {
        if let Some(verdict) = self.verdict.as_ref().filter(|_| !player.is_moving()) {
            return verdict.clone();
        }
        let mut report = self.activity.clone();
        match (self.gaps.iter().find(|gap| player.is_pending(&gap.press)), &self.prompt_choices) {
            (_, prompt_choices) if player.is_replaying() => {
                report.offers.clear();
                if prompt_choices.is_some() {
                    report.causes =
                        vec!["Watch the diagram: this run injects its own faults.".to_owned()];
                }
            }
            (Some(gap), Some(_)) => report.causes = vec![format!("Coming up: {}.", gap.label)],
            (None, Some(PromptChoices { gap, show_me })) => {
                let topic = Topic::of(self.design);
                report.headline = topic.prompt_choices().to_owned();
                report.offers = vec![
                    Control::new(topic.fault(), Press::Toggle(*gap)).primary_if(true),
                    Control::new("Show me", show_me.clone()),
                ];
            }
            (_, None) => {}
        }
        report
    }

    /// What the learner has asked for, and the report doesn't show.
    pub(super) fn notes(&self, player: &Player) -> String {
        let restart = "This is a new run from the opening balance. Undo returns to the last one.";
        let restart = player.has_started_over().then(|| restart.to_owned());
        let is_announced = self.prompt_choices.is_some() && self.verdict.is_none();
        let gaps = self.gaps.iter().filter(|gap| !is_announced && player.is_pending(&gap.press));
        let gaps =
            gaps.map(|gap| format!("Coming up, when the run next gets there: {}.", gap.label));
        restart.into_iter().chain(gaps).chain(self.notes.clone()).collect::<Vec<_>>().join(" ")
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
            Move::GiveUp(actor) => format!("Let {actor} give up (unsafe)"),
            Move::Recover(actor) => format!("{} {actor}", Act::toggling(actor.is_client(), true)),
            Move::LoseStorage => "Lose the lock service's storage".to_owned(),
            other => capitalize(&other.id()),
        };
        Self::new(label, Press::Make(fault))
    }

    /// The gap is above the listing's `line`. `place` names it, as in `before the write`.
    pub(super) fn at(gap: Gap, line: usize, place: &str) -> Self {
        let act = Act::toggling(gap.actor.is_client(), false);
        Self::in_gap(act, &gap.actor.to_string(), line, place, Press::Toggle(gap))
    }
}

impl System {
    pub fn view(&self) -> SystemView {
        let mut view = match &self.state {
            State::Deposits(deposits) => deposits.view(self),
            State::Transfers(transfers) => transfers.view(self),
        };
        if self.is_over() {
            view.cards.clear();
        }
        for fault in self.model().conditions().all().iter().filter(|_| !self.is_over()) {
            if let Move::LoseResponse(actor) = *fault {
                // A result keeps its shape, and an armed fault is not one of its causes.
                match view.verdict.is_some() || !view.activity.headline.is_empty() {
                    true => view.notes.push(coming_loss(actor)),
                    false => view.activity = view.activity.announce(&coming_loss(actor)),
                }
            }
        }
        if self.has_diverged {
            let text =
                "The diagram shows its effect, but the code here no longer explains this run.";
            let headline = "A request from outside changed the lab.";
            view.verdict = Some(Report::new(Tone::Warning, headline).because(text));
        } else if self.is_full() && !self.model().is_damaged() {
            let text = format!("A run has at most {MOVES_MAX} moves.");
            view.verdict = Some(Report::new(Tone::Plain, "This run is full.").because(text));
        }
        view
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
        let menu = more.into_iter().map(|it| it.placed(Place::Menu(actor.id().to_owned())));
        step.into_iter().chain([toggle]).chain(menu).collect()
    }

    fn controls(&self, faults: impl IntoIterator<Item = Move>) -> Vec<Control> {
        faults.into_iter().filter(|fault| self.allows(*fault)).map(Control::of).collect()
    }
}
