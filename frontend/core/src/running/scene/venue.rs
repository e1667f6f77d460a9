//! Puts a scene on the stage of the home page or the sandbox, and chooses its next step.
//!
//! Invariant: a result has exactly one primary control.

use strum::IntoEnumIterator as _;

use super::{Report, Scene};
use crate::playback::Tone;
use crate::running::plan::Plan;
use crate::running::{Actor, Design, Entry, Fault, Move, Outcome, Player, Press, System, Tried};
use crate::stage::{self, Act, Place};

#[derive(Clone, Copy)]
pub enum Venue<'a> {
    /// Leads through the tabs to the course.
    Home,
    /// Leads through what is left to find.
    Sandbox(&'a Tried),
}

/// What a control does to the page.
#[derive(Clone, Debug, PartialEq)]
pub enum Choice {
    Press(Press),
    Course,
}

type Control = stage::Control<Choice>;

fn offer(label: impl Into<String>, press: Press) -> Control {
    Control::new(label, Choice::Press(press))
}

fn course() -> Control {
    Control::new("Start the course", Choice::Course)
}

impl System {
    /// Whether the page shows a sample round and its dare.
    pub fn is_opening(&self, player: &Player) -> bool {
        self.record.is_new() && player.is_untouched()
    }

    /// `scene` is the system's own. `coordinator` is the name of the one that the diagram shows, because
    /// each transfer has its own.
    pub fn on_stage(
        &self,
        scene: &Scene,
        player: &Player,
        venue: Venue<'_>,
        coordinator: &str,
    ) -> stage::Scene<Choice> {
        let mut report = scene.report(player);
        let awaited = report.awaited.filter(|_| !player.is_moving()).map(Press::Make);
        let own = scene.cards.iter().chain(&scene.gaps).chain(&report.offers).cloned();
        let own = own.map(|mut control| {
            control.is_pending = player.is_pending(&control.press);
            control.is_primary |= awaited.as_ref() == Some(&control.press);
            if control.place == Place::Card(Actor::Coordinator.id().to_owned()) {
                control.place = Place::Card(coordinator.to_owned());
            }
            control.map(Choice::Press)
        });
        let mut controls: Vec<_> = own.collect();
        if self.is_opening(player) {
            if let Venue::Home = venue {
                controls
                    .retain(|it| it.act != Some(Act::Step) && !matches!(it.place, Place::Menu(_)));
            }
            // The sandbox's table asks its own question, and suggests the first press.
            let has_table =
                matches!(venue, Venue::Sandbox(_)) && self.record.design != Design::Transfers;
            if has_table {
                report.headline = "Or inject a fault yourself".to_owned();
            }
            controls.insert(0, offer("Run", Press::Run).primary_if(!has_table));
        } else if !player.is_moving() {
            report.text += &scene.how_to_continue(&report);
            if scene.verdict.is_some() {
                self.lead_on(venue, &report, &mut controls);
            }
            if player.is_untouched() && !self.record.is_empty() {
                controls.push(offer("Replay", Press::Replay(Plan::repeating(self.continuation()))));
            }
        }
        let Report { tone, headline, text, link, prompt, .. } = report;
        // Once the run is healthy again, it has nothing to compare.
        let is_comparable = scene.show_me.is_none() || player.is_replaying();
        let before = player.before().filter(|_| is_comparable).map(str::to_owned);
        stage::Scene {
            listings: vec![scene.listing.clone()],
            report: stage::Report {
                before,
                link,
                prompt,
                ..stage::Report::new(tone, headline, text)
            },
            ..stage::Scene::of_controls(controls)
        }
    }

    /// Adds the way on from a result.
    fn lead_on(&self, venue: Venue<'_>, report: &Report, controls: &mut Vec<Control>) {
        let design = self.record.design;
        let is_fixed = || report.tone == Tone::Protection && design.holds(Fault::Pause);
        // The home page leaves a design's other weaknesses to the curious.
        if matches!(venue, Venue::Home) && design != Design::Transfers && is_fixed() {
            controls.iter_mut().for_each(|it| it.is_primary = false);
        }
        let show = |outcome| Entry::Outcome(outcome).press(self.record.settings);
        let next = match (design, venue) {
            (Design::Deposits { .. }, _) => {
                offer("Next: break two-phase commit", show(Outcome::InDoubt))
            }
            (_, Venue::Home) => course(),
            (_, Venue::Sandbox(tried)) => Outcome::iter()
                .find(|it| !tried.has(Entry::Outcome(*it)))
                .map_or_else(course, |next| {
                    let label = format!("Show {}", next.title().to_ascii_lowercase());
                    offer(label, show(next))
                }),
        };
        if !controls.iter().any(|it| it.is_primary) {
            controls.insert(0, next.primary_if(true));
        } else if next.press == Choice::Course {
            controls.push(next);
        }
    }
}

impl Scene {
    /// The sentence that ends the report of a stopped run, if it needs one.
    fn how_to_continue(&self, report: &Report) -> String {
        match report.awaited {
            Some(Move::Recover(actor)) => {
                let act = Act::toggling(actor.is_client(), true);
                format!(" Press {act} on {actor}'s card to continue.")
            }
            // Time is held, so waiting for a fault's effect would achieve nothing.
            None if self.show_me.is_none() && self.verdict.is_none() => {
                let is_paused = self.cards.iter().any(|it| it.act == Some(Act::Resume));
                let resume = if is_paused { ", or Resume to end the pause" } else { "" };
                format!(" Press Run or Step to continue{resume}.")
            }
            _ => String::new(),
        }
    }
}
