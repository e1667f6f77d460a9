//! The coordinator's code and the controls, and what the transfer is doing.

mod facts;
mod report;

use crate::engine::running::scene::{Control, PromptChoices, Report, SystemView};
use crate::engine::running::transfers::progress::Message;
use crate::engine::running::transfers::{AMOUNT, Action, Line, Transfers};
use crate::engine::running::{Actor, Design, Entry, Gap, Move, Outcome, System};
use crate::engine::stage::{self, Listing, Marker};
use crate::playback::Tone;
use crate::wording::{decision_name, dollars};

/// The code of each [`Line`], and the gap above it.
const CODE: [(&str, &str); 6] = [
    ("log PREPARING", ""),
    ("send PREPARE to both", "before PREPARE"),
    ("wait for both votes", "before the votes"),
    ("log COMMIT or ABORT, tell App", "before the decision"),
    ("tell Alice", "after the decision"),
    ("tell Bob", "after Alice is told"),
];

/// Each [`Line`] in a word or two, for the Step button.
const STEPS: [&str; 6] = ["begin", "prepare", "collect", "decide", "tell Alice", "tell Bob"];

fn gaps(actor: Actor) -> impl Iterator<Item = Control> {
    (1..CODE.len()).map(move |before| Control::at(Gap { actor, before }, before, CODE[before].1))
}

fn listing(next: Line, is_down: bool) -> Listing {
    let mut lines = CODE.map(|(code, _)| stage::Line::of_pseudocode(code));
    lines[next as usize].markers.push(Marker::unnamed());
    lines[next as usize].gap_note = is_down.then(|| (Tone::Fault, "crashed here".to_owned()));
    let footnote = "COMMIT needs two yes votes. After a timeout, or a restart without a decision: \
     ABORT. A decision is resent until its ACK.";
    Listing { footnote: footnote.to_owned(), ..Listing::new("The coordinator", lines.into()) }
}

impl Transfers {
    pub(in crate::engine::running) fn view(&self, system: &System) -> SystemView {
        let is_healthy = self.conditions.is_clear() && !self.transfer.is_disturbed;
        SystemView {
            design: Design::Transfers,
            listing: listing(self.line(), self.conditions.is_halted(Actor::Coordinator)),
            gaps: gaps(Actor::Coordinator).chain(gaps(Actor::Bob)).collect(),
            cards: [
                system.card(Actor::Alice, None),
                system.card(Actor::Coordinator, Some(STEPS[self.line() as usize])),
                system.card(Actor::Bob, None),
            ]
            .concat(),
            activity: self.activity(system),
            prompt_choices: is_healthy.then(|| PromptChoices {
                gap: Gap { actor: Actor::Coordinator, before: Line::TellAlice as usize },
                show_me: Entry::Outcome(Outcome::InDoubt).press(system.record.settings),
            }),
            shows_ratings: false,
            verdict: self.stop_reason.map(|reason| self.report(reason, system)),
            notes: Vec::from_iter((is_healthy && self.transfer.number > 1).then(|| {
                format!(
                    "This is transfer {}. Alice and Bob take turns paying.",
                    self.transfer.number
                )
            })),
        }
    }

    fn activity(&self, system: &System) -> Report {
        let headline = match self.conditions.repairs().last() {
            Some(Move::Recover(actor)) => format!("{actor} is down."),
            Some(Move::Heal(actor)) => format!("{actor} is cut off."),
            _ if system.record.is_empty() => {
                let text =
                    "Crash the coordinator after it decides, and before it tells Alice and Bob.";
                return Report::new(Tone::Plain, "").because(text);
            }
            _ => return Report::new(Tone::Plain, "").because(self.next_step()),
        };
        Report::new(Tone::Fault, headline).because(self.next_step())
    }

    fn next_step(&self) -> String {
        let text = match (self.action(), self.transfer.decision) {
            _ if self.is_coordinator_down() => "Its log survives, but it can't send or receive.",
            (Some(Action::Begin), _) => {
                let payer = self.upcoming().payer();
                return format!("Next, {payer} pays {} {}.", payer.peer(), dollars(AMOUNT));
            }
            (_, Some(decision)) => {
                let decision = decision_name(decision);
                return format!(
                    "The log says {decision}, and each participant must acknowledge it."
                );
            }
            (Some(Action::Deliver(Message::Prepare, _)), _) => {
                "The coordinator asks each participant to prepare."
            }
            (Some(Action::Alarm), _) => "The coordinator finds no decision in its log.",
            (Some(_), _) => "A yes vote is a promise to wait for the decision.",
            (None, _) => "A vote is missing, so the coordinator waits for its timeout.",
        };
        text.to_owned()
    }
}
