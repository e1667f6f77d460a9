//! Describes what Next does in a lesson or a scenario.

use frontend_core::session::machine::Press;
use frontend_core::session::outline::{Page, Part, step_heading};
use leptos::prelude::*;
use room::plan::Content;

use crate::room::advance::Advance;
use crate::room::context::InRoom;
use crate::room::projection::{FINISH_EFFECT, FINISH_LABEL};
use crate::room::widgets::quoted;
use crate::session::Session;

/// The button's label, and the end of the sentence "The next press …".
pub(super) fn describe(room: InRoom, session: Session) -> (&'static str, String) {
    let connection = room.connection;
    let stop = connection.workshop.get().stop;
    let is_scenario = stop.is_some_and(|stop| matches!(stop.content, Content::Scenario(_)));
    let label = if session.step.get() == 0 { "Start" } else { "Next" };
    let open = |step: usize| match is_scenario && step > session.n_steps() {
        true => ("Next stop", Advance::NextStop.effect(connection)),
        false => (label, opening(session, step)),
    };
    let (label, effect) = match session.next_press() {
        Press::Show(step) | Press::Open(step) | Press::Restore(step) => return open(step),
        Press::Ask | Press::Answer => match Advance::at_vote(connection) {
            Some(Advance::Reveal) => {
                (Advance::Reveal.label(), "runs the step and shows the answer")
            }
            vote => {
                // Until the room has opened the vote, a press cannot close it.
                let advance = vote.unwrap_or(Advance::Ignore { is_open: true });
                return (advance.label(), advance.effect(connection));
            }
        },
        Press::Wait | Press::Skip => (FINISH_LABEL, FINISH_EFFECT),
        Press::Run if session.awaits_manual_delivery(session.step.get()) => {
            (label, "releases the held message and plays this step")
        }
        Press::Run => (label, "plays this step"),
        Press::Continue | Press::Stop if is_scenario => return open(usize::MAX),
        Press::Continue if room.has_other_stops() => {
            return ("Continue", Advance::NextStop.effect(connection));
        }
        Press::Continue => ("Continue", "leaves this lesson"),
        Press::Retry | Press::Stop => (label, "continues in a new lab, because this one failed"),
    };
    (label, effect.to_owned())
}

fn part_two(session: Session) -> Option<String> {
    let (outline, script) = (session.outline()?, session.script());
    let variant = outline.variant(Part::Two);
    let step = script.steps_of(variant).nth(outline.n_shared)?;
    let action = if step.prediction(variant).is_some() { "opens a vote on" } else { "plays" };
    let heading = step_heading(Some(&outline), &script, variant, step);
    Some(format!("starts the story again, and {action} {}", quoted(&heading)))
}

fn opening(session: Session, step: usize) -> String {
    let (script, variant) = (session.script(), session.variant.get());
    let title = quoted(script.steps_of(&variant).nth(step - 1).map_or("", |step| &step.title));
    match Page::at(session.outline().as_ref(), &variant, step, session.n_steps()) {
        Page::Step if step > session.n_steps() => part_two(session).unwrap_or_default(),
        Page::Takeaways => "shows the takeaways".to_owned(),
        _ if session.waits_for_answer(step) => format!("opens a vote on {title}"),
        _ if session.awaits_manual_delivery(step) => format!("sets up {title}"),
        Page::Introduction | Page::Step => format!("plays {title}"),
    }
}
