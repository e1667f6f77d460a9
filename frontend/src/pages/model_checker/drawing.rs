//! Simulates a counterexample, and draws all of its rows.

use frontend_core::what_if::simulate;
use leptos::prelude::*;
use script::parse;

use crate::components::diagram::Diagram;
use crate::components::diagram::observe::StillSize;

pub(super) fn diagram(script: &str) -> AnyView {
    let Some(log) = parse(script).ok().and_then(|script| simulate(&script)) else {
        return view! { <p role="alert">"This schedule could not be simulated."</p> }.into_any();
    };
    let mut snapshot = log.snapshot_at(log.len());
    // The model has no setup, and its script holds messages only to order them.
    snapshot.emphasis.scenario_start = log.steps().first().map_or(0, |step| step.start);
    snapshot.emphasis.is_paced = true;
    // Only the lease model has a clock.
    if !snapshot.holds_time() {
        snapshot.hide_timers();
    }
    let (playback, snapshot) = (Signal::stored(log), Signal::stored(snapshot));
    // The width is only a first guess, until the diagram has measured itself.
    provide_context(StillSize(760.0, None));
    view! { <div class="break-diagram"><Diagram playback snapshot /></div> }.into_any()
}
