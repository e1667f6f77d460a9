//! The sliders for the lock's TTL, and for the length of its holder's pause.

use frontend_core::running::Settings;
use leptos::prelude::*;

use super::Running;
use crate::components::seconds_slider::seconds_slider;

pub(super) fn sliders(running: Running) -> AnyView {
    let settings = move || running.record.read().settings;
    let slider = |label, max_s, mark, field: fn(&mut Settings) -> &mut u64| {
        let on_input = Callback::new(move |(seconds, continues)| {
            let mut settings = untrack(settings);
            *field(&mut settings) = seconds;
            running.preview(settings, continues);
        });
        seconds_slider(
            label,
            max_s,
            Signal::derive(move || *field(&mut settings())),
            mark,
            on_input,
        )
    };
    let ttl_s = Signal::derive(move || settings().ttl_s);
    view! {
        <div class="running-sliders plays" hidden=move || !running.record.read().design.has_lock()>
            {slider("Lock TTL", Settings::TTL_MAX_S, None, |it| &mut it.ttl_s)}
            {slider("Holder pauses for", Settings::PAUSE_MAX_S, Some(ttl_s), |it| &mut it.pause_s)}
        </div>
    }
    .into_any()
}
