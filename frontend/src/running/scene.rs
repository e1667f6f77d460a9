//! Adds what only the page knows to the system's scene: its lab, and the learner's earlier runs.

use frontend_core::playback::{Snapshot, Tone};
use frontend_core::running::{Actor, Design, Press};
use frontend_core::stage::{Control, Place, Report, Scene};
use leptos::prelude::*;

use super::Running;
use crate::client::lab_view::Mode;
use crate::components::stage::Stage;

#[derive(Clone, PartialEq)]
enum PagePress {
    System(Press),
    BackToFixes,
}

pub(super) fn stage(running: Running, snapshot: Memo<Snapshot>) -> Stage {
    let coordinator = Memo::new(move |_| {
        let snapshot = snapshot.read();
        let drawn =
            snapshot.objects.iter().find(|it| Actor::of(&it.node) == Some(Actor::Coordinator));
        drawn.map(|it| it.node.name().to_owned()).unwrap_or_default()
    });
    // What the learner has found out, by design and line. The latest entry counts.
    let ratings = Memo::new(move |earlier: Option<&Vec<_>>| {
        let (scene, mut all) = (running.scene.read(), earlier.cloned().unwrap_or_default());
        let found = scene.verdict.as_ref().and_then(|it| Some((scene.design, it.rating?)));
        all.retain(|known| Some(*known) != found);
        all.extend(found);
        all
    });
    let scene = move || {
        let own = running.scene.read();
        let Scene { mut listings, controls, mut report, .. } =
            own.on_stage(&running.player.read(), &coordinator.read());
        let known = ratings.get().into_iter().rev().filter(|it| it.0 == own.design);
        for (_, (before, rating)) in known {
            let (tone, label) = rating.label();
            listings[0].lines[before].gap_note.get_or_insert_with(|| (tone, label.to_owned()));
        }
        let mut controls: Vec<_> =
            controls.into_iter().map(|it| it.map(PagePress::System)).collect();
        let has_survived = report.before.is_some()
            && matches!(report.tone, Tone::Protection | Tone::Warning)
            // A duplicate and a split transfer each have only one fix.
            && matches!(own.design, Design::Deposits { has_keys: false, .. });
        controls
            .extend(has_survived.then(|| Control::new("Try another fix", PagePress::BackToFixes)));
        report.note = note(running).unwrap_or_default();
        if running.lab_view.mode.get() == Mode::Starting {
            report = Report {
                before: report.before,
                ..Report::new(Tone::Plain, "", "Setting up a lab…")
            };
            controls.retain(|it| !matches!(it.place, Place::Text | Place::Prompt));
        }
        Scene { listings, report, ..Scene::of_controls(controls) }
    };
    Stage::new(scene, move |press| match press {
        PagePress::System(press) => running.press(press),
        PagePress::BackToFixes => running.back_to_fixes(),
    })
}

/// Explains what the page has done without being asked.
fn note(running: Running) -> Option<String> {
    let own = match running.lab_view.mode.get() {
        _ if running.player.read().is_unattended() => {
            "The run stopped by itself, so that it costs nothing while you're away. Press Run to continue."
        }
        _ if running.player.read().is_previewing() => {
            "Simulated in your browser. Press Run to repeat it live."
        }
        _ if let Some(note) = &running.scene.read().note => return Some(note.clone()),
        Mode::Ready => "Until your first press, the diagram shows a sample round.",
        Mode::Simulated if running.lab_view.driver().is_none() => {
            "Replayed in your browser. Your next move is live."
        }
        _ => return None,
    };
    Some(own.to_owned())
}
