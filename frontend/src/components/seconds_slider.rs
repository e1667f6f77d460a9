//! A slider for a duration.

use leptos::prelude::*;

/// It runs from 1 to `max_s`, with a mark at `ttl_s`. `on_input` also learns whether a drag continues.
pub(crate) fn seconds_slider(
    label: &'static str,
    max_s: u64,
    value_s: Signal<u64>,
    ttl_s: Option<Signal<u64>>,
    on_input: Callback<(u64, bool)>,
) -> AnyView {
    let seconds = move || value_s.get().to_string();
    let text = move || format!("{} s", seconds());
    let is_dragging = StoredValue::new(false);
    let on_input = move |event| {
        let Ok(seconds) = event_target_value(&event).parse() else { return };
        on_input.run((seconds, is_dragging.get_value()));
        is_dragging.set_value(true);
    };
    let mark = ttl_s.map(|ttl_s| {
        let position = move || format!("--at:{:.3}", (ttl_s.get() - 1) as f64 / (max_s - 1) as f64);
        view! { <i aria-hidden="true" style=position>"TTL"</i> }
    });
    view! {
        <label class="seconds-slider">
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
            {mark}
        </label>
    }
    .into_any()
}
