//! Puts a [`SystemView`] on the stage of the home page or the sandbox, and chooses its next step.
//!
//! Invariant: a result has one primary control once its suggestion has been tried, and at most one
//! other below its text.

use strum::IntoEnumIterator as _;

use super::{Need, Report, SystemView};
use crate::engine::running::plan::Plan;
use crate::engine::running::{
    Actor, Design, Entry, Fault, Outcome, Player, Press, Suggestion, System, Topic, Tried,
};
use crate::engine::stage::{self, Act, Place};
use crate::playback::Tone;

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
    /// Opens a tab on its own prompt.
    Open(Topic),
    Course,
}

type Control = stage::Control<Choice>;

/// The home page only raises these questions.
const FENCING_QUESTIONS: &str =
    "Why does a client claim the ledger before it reads, and where should its token come from?";
const FENCING_LESSON: (&str, &str) = ("Lesson 2 answers both", "/lessons/before-the-first-write");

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

    /// `view` is the system's own, and `suggestion` is `None` until the simulator has tried it.
    /// `coordinator` is the name of the one that the diagram shows, because each transfer has its own.
    pub fn on_stage(
        &self,
        (view, suggestion): (&SystemView, Option<&Suggestion>),
        player: &Player,
        venue: Venue<'_>,
        coordinator: &str,
    ) -> stage::Scene<Choice> {
        let mut report = view.report(player);
        let is_result = view.verdict.is_some() && !player.is_moving();
        let topic = Topic::of(self.record.design);
        if is_result && matches!((venue, topic), (Venue::Home, Topic::Fencing)) {
            report = Report { remedy: None, link: Some(FENCING_LESSON), ..report }
                .noting([FENCING_QUESTIONS]);
        }
        // The tab's fault is one press away, so Show me would only repeat it.
        if matches!(venue, Venue::Home) && view.prompt_choices.is_some() && !is_result {
            report.offers.retain(|it| !matches!(it.press, Press::Replay(_)));
        }
        let tried = suggestion.filter(|_| is_result).cloned().unwrap_or_default();
        let mut own: Vec<_> = view.cards.iter().chain(&view.gaps).cloned().collect();
        if let Some(control) = tried.control {
            match own.iter_mut().find(|it| tried.is_on_card && it.press == control.press) {
                Some(on_card) => on_card.is_primary = true,
                // The next tab lets the learner try that fix by hand.
                None if matches!(venue, Venue::Home) && replays_next_tab(&control.press, topic) => {
                    own.push(control.primary_if(false).placed(Place::Details));
                }
                None => own.push(control),
            }
        }
        let staged = own.into_iter().chain(report.offers.clone()).map(|mut control| {
            control.is_pending = player.is_pending(&control.press);
            if control.place == Place::Card(Actor::Coordinator.id().to_owned()) {
                control.place = Place::Card(coordinator.to_owned());
            }
            control.map(Choice::Press)
        });
        let (mut controls, mut next) = (staged.collect::<Vec<_>>(), tried.text);
        if self.is_opening(player) {
            if let Venue::Home = venue {
                controls
                    .retain(|it| it.act != Some(Act::Step) && !matches!(it.place, Place::Menu(_)));
            }
            // The sandbox's table asks its own question, and suggests the first press.
            if matches!(venue, Venue::Sandbox(_)) && topic != Topic::TwoPhaseCommit {
                report.headline = "Or inject a fault yourself".to_owned();
                controls.iter_mut().for_each(|it| it.is_primary = false);
            }
        } else if !player.is_moving() {
            if player.is_untouched() && !self.record.is_empty() {
                let plan = Plan::repeating(self.continuation());
                controls.insert(0, offer("Replay", Press::Replay(plan)));
            }
            let awaits_primary = matches!(report.need, Some(Need::Repair(_) | Need::Fix(_)));
            if !is_result {
                next = view.how_to_continue();
            } else if suggestion.is_some() || !awaits_primary {
                self.lead_on(venue, &report, &mut controls);
            }
            fold_away(&mut controls);
        }
        // Once the run is healthy again, it has nothing to compare.
        let is_comparable = view.prompt_choices.is_none() || player.is_replaying();
        stage::Scene {
            listings: vec![view.listing.clone()],
            report: stage::Report {
                before: player.before().filter(|_| is_comparable).map(str::to_owned),
                next,
                details: report.details(),
                link: report.link,
                note: view.notes(player),
                ..stage::Report::new(report.tone, &report.headline, report.text())
            },
            ..stage::Scene::of_controls(controls)
        }
    }

    /// Adds the way on from a result that has no primary control.
    fn lead_on(&self, venue: Venue<'_>, report: &Report, controls: &mut Vec<Control>) {
        let design = self.record.design;
        let is_fixed = || report.tone == Tone::Protection && design.holds(Fault::Pause);
        // The home page leaves a design's other weaknesses to the curious.
        if matches!(venue, Venue::Home) && design != Design::Transfers && is_fixed() {
            controls.iter_mut().for_each(|it| it.is_primary = false);
        }
        if controls.iter().any(|it| it.is_primary) {
            return;
        }
        let show = |outcome| Entry::Outcome(outcome).press(self.record.settings);
        let open = |label, topic| Control::new(label, Choice::Open(topic));
        let next = match (Topic::of(design), venue) {
            (topic, _) if self.is_over() && !self.model().is_damaged() => open("Start over", topic),
            (Topic::Lease, Venue::Home) => open("Next: try a fencing token", Topic::Fencing),
            (Topic::Lease | Topic::Fencing, _) => {
                open("Next: break two-phase commit", Topic::TwoPhaseCommit)
            }
            (_, Venue::Home) => course(),
            (_, Venue::Sandbox(tried)) => Outcome::iter()
                .find(|it| !tried.has(Entry::Outcome(*it)))
                .map_or_else(course, |next| {
                    let label = format!("Show {}", next.title().to_ascii_lowercase());
                    offer(label, show(next))
                }),
        };
        controls.push(next.primary_if(true));
    }
}

fn replays_next_tab(press: &Press, topic: Topic) -> bool {
    let fencing = Topic::Fencing.start().design;
    topic == Topic::Lease && matches!(press, Press::Replay(plan) if plan.design == fencing)
}

/// Leaves the primary control and one other below the text, and moves the rest to the details.
fn fold_away(controls: &mut [Control]) {
    controls.sort_by_key(|it| !(it.place == Place::Text && it.is_primary));
    let others = controls.iter_mut().filter(|it| it.place == Place::Text && !it.is_primary);
    others.skip(1).for_each(|control| control.place = Place::Details);
}

impl SystemView {
    /// What to say if the learner has stopped a run that has faults. Time is held, so waiting for their
    /// effect would achieve nothing.
    fn how_to_continue(&self) -> String {
        let is_paused = self.cards.iter().any(|it| it.act == Some(Act::Resume));
        let resume = if is_paused { ", or Resume to end the pause" } else { "" };
        match self.prompt_choices {
            None => format!("Press Run or Step to continue{resume}."),
            Some(_) => String::new(),
        }
    }
}
