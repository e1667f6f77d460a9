//! The verdict on a learner's code, above the run that shows it.

use frontend_core::stage::Scene;
use frontend_core::workbench::repair::Verdict;
use leptos::prelude::*;

use super::Judged;
use crate::components::diagram::SelectedEvent;
use crate::components::stage::Stage;
use crate::components::stage::report::report;
use crate::pages::lesson::preview;

pub(super) fn view() -> Option<AnyView> {
    let Judged { verdict, run, selected_line } = use_context()?;
    let scene = move || Scene::<()> {
        report: verdict.read().as_ref().map(|it| it.report.clone()).unwrap_or_default(),
        ..Scene::of_controls(Vec::new())
    };
    let has_run = Memo::new(move |_| run.read().is_some());
    let is_stale = move || verdict.read().as_ref().is_none_or(|it| it.run.is_none());
    let selected = RwSignal::new(None);
    provide_context(SelectedEvent(selected));
    Effect::new(move |_| {
        selected_line.set(selected.get().and_then(|index| verdict.read().as_ref()?.line_of(index)));
    });
    on_cleanup(move || _ = selected_line.try_set(None));
    let diagram = move || {
        let first = has_run.get().then(|| run.get_untracked())??;
        Some(untrack(|| {
            preview::diagram(Signal::derive(move || run.get().unwrap_or_else(|| first.clone())))
        }))
    };
    let is_pending = move || verdict.read().as_ref().is_some_and(Verdict::is_pending).to_string();
    let view = view! {
        <div class="repair-verdict" data-testid="repair-verdict" aria-busy=is_pending>
            {report(Stage::new(scene, |()| {}), ().into_any())}
        </div>
        <div class="repair-run" inert=is_stale>{diagram}</div>
    };
    Some(view.into_any())
}
