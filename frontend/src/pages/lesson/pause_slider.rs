//! A simulated run that follows a slider for the length of A's pause.

use frontend_core::running::pause::{self, TTL_S};
use leptos::prelude::*;

use crate::chunks::lazy_view;
use crate::components::preview;
use crate::components::seconds_slider::seconds_slider;

pub(super) fn figure() -> AnyView {
    view! {
        <section class="figure pause-slider" id="stage" aria-label="Simulated pause">
            {lazy_view!(simulator, || content())}
        </section>
    }
    .into_any()
}

fn content() -> AnyView {
    // It starts below the TTL, so that the learner causes the loss.
    let pause_s = RwSignal::new(TTL_S * 2 / 3);
    let on_input = Callback::new(move |(seconds, _)| pause_s.set(seconds));
    let slider = seconds_slider(
        "Drag to change A's pause:",
        2 * TTL_S,
        pause_s.into(),
        Some(TTL_S.into()),
        on_input,
    );
    (slider, preview::diagram(Signal::derive(move || pause::preview(pause_s.get())))).into_any()
}
