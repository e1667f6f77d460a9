//! Chooses when another figure takes the place of the lab's diagram.

use frontend_core::session::outline::Page;
use leptos::prelude::*;
use lessons::focus::Focus;
use lessons::lesson::{Lesson, Prediction};
use lessons::talk::{Comparison, Takeaway, WhatIf};

use super::{attack, attempt, crash_maps, pause_slider, repaired, takeaway, two_runs, what_if};
use crate::room::context::{InRoom, Role};
use crate::session::Session;

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Aside {
    /// The repair with this variant of the attempts' script.
    Repair(String),
    /// An attack on the repair that is this option of a question.
    Attack(Prediction, usize),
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
        lesson: &Lesson,
        focus: Focus,
        tray: RwSignal<bool>,
    ) -> Memo<Option<Self>> {
        let room = use_context::<InRoom>();
        let questions: Vec<_> = lesson.steps.iter().flat_map(|it| it.predictions.clone()).collect();
        Memo::new(move |_| {
            if let Some(shown) = room.and_then(|room| what_if::shown(room, &focus)) {
                return Some(Self::WhatIf(shown));
            }
            let step = session.step.get();
            if tray.get() && !session.is_at_goal() {
                return None;
            }
            let is_on_script = !session.is_off_script();
            let working = session.working_repair().filter(|_| is_on_script);
            if let Some(option) = session.shown_repair().or(working) {
                let id = session.question(step)?;
                if session.attack().is_some() {
                    return Some(Self::Attack(
                        questions.iter().find(|it| it.id == id)?.clone(),
                        option,
                    ));
                }
                let run = attempt::variant(&focus, &id, option);
                return run.map(Self::Repair).or(working.map(|_| Self::Repaired(step)));
            }
            if session.page() == Page::Takeaways && is_on_script {
                let Takeaway { runs, heading, .. } = focus.takeaway.clone()?;
                return Some(Self::Comparison(runs, heading));
            }
            let open = focus.step(&session.variant.read(), step).filter(|_| is_on_script)?;
            if open.shows_pause_slider && room.is_none() {
                return Some(Self::PauseSlider);
            }
            if open.shows_two_runs && room.is_some_and(|it| it.role != Role::Solo) {
                let title = session.script().steps_of(&open.variant).nth(step - 1)?.title.clone();
                return Some(Self::Comparison(Comparison::InDoubt, title));
            }
            let maps = open.shows_crash_maps.then_some(Self::CrashMaps);
            let designs = open.shows_designs.then_some(Self::Designs);
            maps.or(designs).or(open.shows_two_runs.then_some(Self::TwoRuns))
        })
    }

    pub(super) fn is_simulated(&self) -> bool {
        !matches!(self, Self::Repaired(_))
    }

    pub(super) fn view(self, session: Session, focus: Focus) -> AnyView {
        match self {
            Self::Repair(variant) => attempt::repair(focus, &variant).into_any(),
            Self::Attack(question, option) => attack::figure(session, focus, question, option),
            Self::PauseSlider => pause_slider::figure(),
            Self::Repaired(step) => repaired::figure(session, &focus, step),
            Self::CrashMaps => crash_maps::figure((*session.script()).clone(), focus),
            Self::Designs => focus.designs.map(crash_maps::scripted).into_any(),
            Self::WhatIf(shown) => what_if::screen(focus, shown).into_any(),
            Self::Comparison(runs, heading) => {
                takeaway::figure(runs, heading, (*session.script()).clone(), focus)
            }
            Self::TwoRuns => two_runs::figure(),
        }
    }
}
