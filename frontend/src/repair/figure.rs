//! The verdict on a learner's code, above the run that shows it.

use frontend_core::simulation::Preview;
use frontend_core::stage::Scene;
use frontend_core::workbench::repair::{Standing, Verdict};
use gloo_timers::callback::Interval;
use leptos::prelude::*;

use super::Judged;
use crate::browser::screen::prefers_reduced_motion;
use crate::components::diagram::SelectedEvent;
use crate::components::preview;
use crate::components::stage::Stage;
use crate::components::stage::report::report;

/// How long a step of a failing run is on screen, unless the whole run would then take too long.
const STEP_MS: usize = 250;
const RUN_MS_MAX: usize = 2_500;

pub(crate) fn figure() -> Option<AnyView> {
    let Judged { verdict: own, starter, run, has_figure, selected_line } = use_context()?;
    let verdict = Signal::derive(move || {
        own.get().or_else(|| starter.get()).unwrap_or_else(Verdict::pending)
    });
    let scene =
        move || Scene::<()> { report: verdict.get().report, ..Scene::of_controls(Vec::new()) };
    let has_run = Memo::new(move |_| run.read().is_some());
    let is_stale = move || verdict.read().run.is_none();
    let selected = RwSignal::new(None);
    provide_context(SelectedEvent(selected));
    Effect::new(move |_| {
        selected_line.set(selected.get().and_then(|index| verdict.read().line_of(index)));
    });
    Effect::new(move |_| has_figure.set(true));
    on_cleanup(move || _ = (has_figure.try_set(false), selected_line.try_set(None)));
    let frame = animation(own);
    let diagram = move || {
        let first = has_run.get().then(|| run.get_untracked())??;
        let shown = move || frame.get().or_else(|| run.get()).unwrap_or_else(|| first.clone());
        Some(untrack(|| preview::diagram(Signal::derive(shown))))
    };
    let is_pending = move || (verdict.read().standing == Standing::Pending).to_string();
    let is_playing = move || frame.read().is_some().to_string();
    let view = view! {
        <div class="repair-verdict" data-testid="repair-verdict" aria-busy=is_pending>
            {report(Stage::new(scene, |()| {}), ().into_any())}
        </div>
        <div class="repair-run" inert=is_stale aria-busy=is_playing>{diagram}</div>
    };
    Some(view.into_any())
}

/// Plays each failing run once. `None` after its last step.
fn animation(verdict: RwSignal<Option<Verdict>>) -> RwSignal<Option<Preview>> {
    let frame = RwSignal::new(None);
    // Dropping the timer cancels it.
    Effect::new(move |_: Option<Option<Interval>>| {
        let verdict = verdict.read();
        let frames = verdict.iter().filter(|_| !prefers_reduced_motion()).flat_map(Verdict::frames);
        let mut frames = Vec::from_iter(frames).into_iter();
        let step_ms = STEP_MS.min(RUN_MS_MAX / frames.len().max(1));
        frame.set(frames.next());
        let advance = move || {
            if frame.try_with_untracked(Option::is_some) == Some(true) {
                frame.set(frames.next());
            }
        };
        frame.read_untracked().is_some().then(|| Interval::new(step_ms as u32, advance))
    });
    frame
}
