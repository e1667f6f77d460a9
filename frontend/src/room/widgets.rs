//! Small views that room screens share.

use leptos::prelude::*;

pub(crate) fn button(label: &str, on_click: impl Fn() + 'static) -> AnyView {
    let label = label.to_owned();
    view! { <button class="button" type="button" on:click=move |_| on_click()>{label}</button> }
        .into_any()
}

pub(crate) fn alert(problem: RwSignal<Option<String>>) -> AnyView {
    (move || problem.get().map(|text| view! { <p class="room-error" role="alert">{text}</p> }))
        .into_any()
}

/// The course's own HTML.
pub(crate) fn prose(html: &str) -> AnyView {
    view! { <div class="text" inner_html=html.to_owned()></div> }.into_any()
}

/// `1 attendee`, `23 attendees`.
pub(crate) fn count(n: usize, noun: &str) -> String {
    format!("{n} {noun}{}", if n == 1 { "" } else { "s" })
}
