//! Chooses when another figure takes the place of the lab's diagram.

use std::sync::Arc;

use frontend_core::session::outline::Page;
use leptos::prelude::*;
use lessons::lesson::{Comparison, Lesson, Replacement, Takeaway, WhatIf};

use super::{attempt, crash_maps, pause_slider, repair, repaired, takeaway, two_runs, what_if};
use crate::repair::Judged;
use crate::room::context::{InRoom, Role};
use crate::session::Session;

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Aside {
    /// The repair with this variant of the attempts' script.
    Repair(String),
    /// The verdict on the code in a repair's editor.
    Verdict,
    PauseSlider,
    /// The right repair, which the step after this one runs.
    Repaired(usize),
    WhatIf(WhatIf),
    TwoRuns,
    /// Two runs for an audience, which has no buttons, and their heading.
    Comparison(Comparison, String),
    CrashMaps,
    Designs,
}

impl Aside {
    /// A fault applies to the lab, so the open `tray` and an experiment bring its diagram back.
    pub(super) fn track(
        session: Session,
        lesson: Arc<Lesson>,
        tray: RwSignal<bool>,
        is_presenting: RwSignal<bool>,
    ) -> Memo<Option<Self>> {
        let room = use_context::<InRoom>();
        let judged = Judged::provide();
        Memo::new(move |_| {
            if let Some(shown) = room.and_then(|room| what_if::shown(room, &lesson)) {
                return Some(Self::WhatIf(shown));
            }
            let step = session.step.get();
            if tray.get() && !session.is_at_goal() {
                return None;
            }
            let is_on_script = !session.is_off_script();
            let has_editor = session.has_editor();
            if has_editor && is_on_script && judged.verdict.read().is_some() {
                return Some(Self::Verdict);
            }
            let working = session.working_repair().filter(|_| is_on_script);
            if let Some(option) = session.shown_repair().or(working).filter(|_| !has_editor) {
                let id = session.question(step)?;
                let run = lesson.attempt(&id, option).map(|it| it.variant.clone());
                return run.map(Self::Repair).or(working.map(|_| Self::Repaired(step)));
            }
            if session.page() == Page::Takeaways && is_on_script {
                return match lesson.takeaway.clone() {
                    Some(Takeaway { runs, heading, .. }) => Some(Self::Comparison(runs, heading)),
                    // A projector has room for either the takeaways' text or a run.
                    None if room.is_some() || is_presenting.get() => None,
                    None => final_repair(session, &lesson).map(Self::Repair),
                };
            }
            let open = lesson.focus_at(&session.variant.read(), step).filter(|_| is_on_script)?;
            match open.replacement? {
                Replacement::PauseSlider => room.is_none().then_some(Self::PauseSlider),
                Replacement::TwoRuns if room.is_some_and(|it| it.role != Role::Solo) => {
                    let title =
                        session.script().steps_of(&open.variant).nth(step - 1)?.title.clone();
                    Some(Self::Comparison(Comparison::InDoubt, title))
                }
                Replacement::TwoRuns => Some(Self::TwoRuns),
                Replacement::CrashMaps => Some(Self::CrashMaps),
                Replacement::Designs => Some(Self::Designs),
                Replacement::Slide => None,
            }
        })
    }

    pub(super) fn is_simulated(&self) -> bool {
        !matches!(self, Self::Repaired(_))
    }

    pub(super) fn view(self, session: Session, lesson: Arc<Lesson>) -> AnyView {
        match self {
            Self::Repair(variant) => attempt::repair(lesson, &variant).into_any(),
            Self::Verdict => repair::figure(),
            Self::PauseSlider => pause_slider::figure(),
            Self::Repaired(step) => repaired::figure(session, &lesson, step),
            Self::CrashMaps => crash_maps::figure((*session.script()).clone(), lesson),
            Self::Designs => lesson.designs.clone().map(crash_maps::scripted).into_any(),
            Self::WhatIf(shown) => what_if::screen(lesson, shown).into_any(),
            Self::Comparison(runs, heading) => {
                takeaway::figure(runs, heading, (*session.script()).clone(), lesson)
            }
            Self::TwoRuns => two_runs::figure(),
        }
    }
}

/// The run of the right answer, if the lesson ends with a repair. Its lab still has the failure.
fn final_repair(session: Session, lesson: &Lesson) -> Option<String> {
    let id = session.question(session.n_steps())?;
    let right = lesson.question(&id)?.1.right()?;
    Some(lesson.attempt(&id, right)?.variant.clone())
}
