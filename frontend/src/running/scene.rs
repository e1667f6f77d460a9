//! Adds what only the page knows to the system's scene: its lab, and the learner's earlier runs.

use frontend_core::playback::{Snapshot, Tone};
use frontend_core::running::scene::{Choice, Venue};
use frontend_core::running::{Actor, Topic, Tried};
use frontend_core::stage::{Place, Report, Scene};
use leptos::prelude::*;
use lessons::catalog::PATH_START;

use super::Running;
use crate::browser::{history, scroll};
use crate::client::lab_view::Mode;
use crate::components::stage::Stage;
use crate::components::stage::view::{Subject, show};

/// Only the sandbox keeps what has been `tried`.
pub(super) fn stage(
    running: Running,
    snapshot: Memo<Snapshot>,
    tried: Option<Memo<Tried>>,
) -> Stage {
    let coordinator = Memo::new(move |_| {
        let snapshot = snapshot.read();
        let drawn =
            snapshot.objects.iter().find(|it| Actor::of(&it.node) == Some(Actor::Coordinator));
        drawn.map(|it| it.node.name().to_owned()).unwrap_or_default()
    });
    // What the learner has found out, by design and line. The latest entry counts.
    let ratings = Memo::new(move |earlier: Option<&Vec<_>>| {
        let (view, mut all) = (running.system_view.read(), earlier.cloned().unwrap_or_default());
        let found = view.verdict.as_ref().and_then(|it| Some((view.design, it.rating?)));
        all.retain(|known| Some(*known) != found);
        all.extend(found);
        all
    });
    let scene = move || {
        let (system, tried) = (running.system.read(), tried.map(|it| it.get()));
        let venue = tried.as_ref().map_or(Venue::Home, Venue::Sandbox);
        let own = running.system_view.read();
        let Scene { mut listings, mut controls, mut report, .. } = system.on_stage(
            (&own, running.suggestion.read().as_ref()),
            &running.player.read(),
            venue,
            &coordinator.read(),
        );
        let known =
            ratings.get().into_iter().rev().filter(|it| own.shows_ratings && it.0 == own.design);
        for (_, (before, rating)) in known {
            let (tone, label) = rating.label();
            listings[0].lines[before].gap_note.get_or_insert_with(|| (tone, label.to_owned()));
        }
        // The sandbox has its own link, and a coordinator's listing is no function.
        let has_edit = tried.is_none() && Topic::of(own.design) != Topic::TwoPhaseCommit;
        listings[0].edit_url = has_edit.then(|| running.edit_url());
        report.note = note(running, report.note);
        if let Some(text) = delay(running) {
            report = Report { before: report.before, ..Report::new(Tone::Plain, "", text) };
            controls.retain(|it| it.act.is_some() || matches!(it.place, Place::Menu(_)));
        }
        Scene { listings, report, ..Scene::of_controls(controls) }
    };
    Stage::new(scene, move |choice| match choice {
        Choice::Press(press) => running.press(press),
        Choice::Open(topic) => {
            running.switch_to(&topic.start());
            // In one frame with the scroll below, or the page would jump up and then down.
            scroll::after_paint(scroll::scroll_up);
            show(Subject::Report);
        }
        Choice::Course => history::go_to(&format!("/lessons/{PATH_START}")),
    })
}

/// What the learner is waiting for.
fn delay(running: Running) -> Option<&'static str> {
    match running.request.read().is_some() {
        true => Some("Waiting for the simulator to load…"),
        false => (running.lab_view.mode.get() == Mode::Starting).then_some("Setting up a lab…"),
    }
}

/// Explains what the page has done without being asked, or else keeps the `scene_note`.
fn note(running: Running, scene_note: String) -> String {
    let own = match running.lab_view.mode.get() {
        _ if running.player.read().is_unattended() => {
            "The run stopped by itself, so that it costs nothing while you're away. Press Run to continue."
        }
        _ if running.player.read().is_previewing() => {
            "Simulated in your browser. Press Run to repeat it live."
        }
        _ if running.lacks_simulator() && running.system_view.read().verdict.is_some() => {
            "This result has no suggestion, because the simulator didn't load. Your next move tries again."
        }
        Mode::Simulated if scene_note.is_empty() && running.lab_view.driver().is_none() => {
            "Simulated in your browser. Your next move is live."
        }
        _ => return scene_note,
    };
    own.to_owned()
}
