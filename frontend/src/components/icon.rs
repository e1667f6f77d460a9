//! Inline SVG icons with a uniform stroke width.

use leptos::prelude::*;

/// A decorative 16×16 icon. Its control must have visible text or an accessible label.
#[component]
pub(crate) fn Icon(
    /// The icon's name. An unknown name renders an empty icon.
    name: &'static str,
) -> impl IntoView {
    let d = match name {
        "back" => "M10.5 3 5 8l5.5 5",
        "first" => "M4 3v10M12.5 3 7 8l5.5 5",
        "next" => "M5.5 3 11 8l-5.5 5",
        "play" => "M4.5 2.8v10.4L13 8z",
        "pause" => "M5 3v10M11 3v10",
        "again" => "M13 8a5 5 0 1 1-1.6-3.7M13 2v3.2H9.8",
        "undo" => "M5.5 3 2.5 6l3 3M2.5 6h7.3a3.5 3.5 0 0 1 0 7H7",
        "bolt" => "M9 1.8 3.5 9H8l-1 5.2L12.5 7H8z",
        "close" => "m4 4 8 8M12 4l-8 8",
        "check" => "m3 8.5 3.2 3L13 4.5",
        "cross" => "m4 4 8 8M12 4l-8 8",
        "arrow" => "M2.5 8h11M9 3.5 13.5 8 9 12.5",
        "key" => "M1.8 4.2h12.4v7.6H1.8zM4 6.6h.2M6.6 6.6h.2M9.2 6.6h.2M11.8 6.6h.2M4.4 9.4h7.2",
        "present" => "M2 3h12v7.5H2zM8 10.5v2.5M5.5 13.5h5",
        "compare" => "M2 3.5h5v9H2zM9 3.5h5v9H9z",
        "share" => "M8 9.5V2M5 4.8 8 1.8l3 3M4 7.5H2.8v6.2h10.4V7.5H12",
        "lock" => "M4 7.2h8v6H4zM5.6 7V5a2.4 2.4 0 0 1 4.8 0v2",
        "search" => "M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M10.4 10.4 13.5 13.5",
        _ => "",
    };
    view! {
        <svg
            class="icon"
            width="16"
            height="16"
            viewBox="0 0 16 16"
            fill="none"
            stroke="currentColor"
            stroke-width="1.6"
            stroke-linecap="round"
            stroke-linejoin="round"
            aria-hidden="true"
        >
            <path d=d></path>
        </svg>
    }
}
