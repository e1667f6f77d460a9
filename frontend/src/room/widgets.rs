//! Small views that room screens share.

use gloo_timers::callback::Interval;
use leptos::prelude::*;

use super::connection::RoomConnection;

pub(crate) fn button(label: &str, on_click: impl Fn() + 'static) -> AnyView {
    let label = label.to_owned();
    view! { <button class="button" type="button" on:click=move |_| on_click()>{label}</button> }
        .into_any()
}

pub(crate) fn alert(problem: RwSignal<Option<String>>) -> AnyView {
    (move || problem.get().map(|text| view! { <p class="room-error" role="alert">{text}</p> }))
        .into_any()
}

pub(crate) fn failed_load(problem: String, retry: impl Fn() + 'static) -> AnyView {
    view! { <div class="room-actions"><p role="alert">{problem}</p> {button("Try again", retry)}</div> }.into_any()
}

/// The course's own HTML.
pub(crate) fn prose(html: &str) -> AnyView {
    view! { <div class="text" inner_html=html.to_owned()></div> }.into_any()
}

/// A presenter's text, with its line breaks.
pub(crate) fn plain_text(text: &str) -> AnyView {
    view! { <p class="slide-text">{text.to_owned()}</p> }.into_any()
}

/// A presenter's text inside one of our sentences. Right-to-left text is isolated, so that it keeps
/// its own word order.
pub(crate) fn quoted(text: &str) -> String {
    let is_right_to_left = |c| matches!(c, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fefc}');
    match text.contains(is_right_to_left) {
        true => format!("“\u{2068}{text}\u{2069}”"),
        false => format!("“{text}”"),
    }
}

/// The room's time in Unix milliseconds, updated every second until the calling view is disposed of.
pub(crate) fn ticking_clock(connection: RoomConnection) -> ReadSignal<u64> {
    let (now_ms, set_now_ms) = signal(connection.now_ms());
    StoredValue::new_local(Interval::new(1_000, move || set_now_ms.set(connection.now_ms())));
    now_ms
}

/// `4:05`
pub(crate) fn minutes_and_seconds(ms: u64) -> String {
    format!("{}:{:02}", ms / 60_000, ms / 1_000 % 60)
}
