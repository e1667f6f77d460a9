//! Two simulated runs side by side, each with its result in large type.

use frontend_core::takeaway;
use frontend_core::two_runs::Run;
use leptos::prelude::*;
use lessons::lesson::{Comparison, Lesson};
use script::Script;
use std::sync::Arc;

use super::two_runs::shade;
use crate::chunks::lazy_view;
use crate::components::diagram::Diagram;
use crate::components::picture;
use crate::components::stake::punchline;

pub(super) fn figure(
    runs: Comparison,
    heading: String,
    script: Script,
    lesson: Arc<Lesson>,
) -> AnyView {
    view! {
        <section class="figure takeaway" id="stage" aria-label="Two simulated runs">
            <h2 class="presented serif">{heading}</h2>
            {sides(runs, script, lesson)}
        </section>
    }
    .into_any()
}

pub(in crate::pages) fn sides(runs: Comparison, script: Script, lesson: Arc<Lesson>) -> AnyView {
    lazy_view!(simulator, |runs: Comparison, script: Script, lesson: Arc<Lesson>| simulate(
        &runs, &script, &lesson
    ))
}

fn simulate(runs: &Comparison, script: &Script, lesson: &Lesson) -> AnyView {
    match takeaway::runs(runs, script, lesson) {
        Some(both) => both
            .into_iter()
            .map(|run| side(run, *runs == Comparison::InDoubt))
            .collect_view()
            .into_any(),
        None => view! { <p role="alert">"These runs could not be simulated."</p> }.into_any(),
    }
}

fn side(Run { title, log, snapshot, result: (tone, result) }: Run, is_shaded: bool) -> AnyView {
    let (playback, snapshot) = (Signal::stored(log), Signal::stored(snapshot));
    view! {
        <div class="takeaway-side">
            <Diagram playback snapshot picture=picture::plain() caption=Signal::stored(Some(title))>
                {is_shaded.then(shade)}
            </Diagram>
            {(!result.is_empty()).then(|| punchline(tone, result))}
        </div>
    }
    .into_any()
}
