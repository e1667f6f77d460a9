//! The sliders for the lock's TTL, and for the length of its holder's pause.

use frontend_core::running::Settings;
use leptos::prelude::*;

use super::Running;

pub(super) fn sliders(running: Running) -> AnyView {
    let ttl_position = move || {
        let ttl_s = running.record.read().settings.ttl_s;
        format!("--at:{:.3}", (ttl_s - 1) as f64 / (Settings::PAUSE_MAX_S - 1) as f64)
    };
    view! {
        <div class="running-sliders plays" hidden=move || !running.record.read().design.has_lock()>
            <label>{slider(running, "Lock TTL", Settings::TTL_MAX_S, |it| &mut it.ttl_s)}</label>
            <label>
                {slider(running, "Holder pauses for", Settings::PAUSE_MAX_S, |it| &mut it.pause_s)}
                <i aria-hidden="true" style=ttl_position>"TTL"</i>
            </label>
        </div>
    }
    .into_any()
}

fn slider(
    running: Running,
    label: &'static str,
    max_s: u64,
    field: fn(&mut Settings) -> &mut u64,
) -> AnyView {
    let settings = move || running.record.read().settings;
    let seconds = move || field(&mut settings()).to_string();
    let text = move || format!("{} s", seconds());
    let is_dragging = StoredValue::new(false);
    let on_input = move |event| {
        let Ok(seconds) = event_target_value(&event).parse() else { return };
        let mut settings = untrack(settings);
        *field(&mut settings) = seconds;
        running.preview(settings, is_dragging.get_value());
        is_dragging.set_value(true);
    };
    view! {
        <span aria-hidden="true">{label} " " <b>{text}</b></span>
        <input
            type="range"
            min="1"
            max=max_s.to_string()
            value=seconds
            prop:value=seconds
            aria-label=label
            aria-valuetext=text
            on:input=on_input
            on:pointerdown=move |_| is_dragging.set_value(false)
            on:change=move |_| is_dragging.set_value(false)
        />
    }
    .into_any()
}
