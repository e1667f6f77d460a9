//! A titled listing, in which lessons and challenges mark the lines that are about to run.

use frontend_core::playback::Badge;
use leptos::prelude::*;

/// `lines` are list items. One that has `aria-current` is highlighted, in the color of the card's
/// `client` if it has one.
pub(crate) fn code_card(
    title: String,
    client: Option<Badge>,
    status: AnyView,
    lines: AnyView,
) -> AnyView {
    view! {
        <div class="code-card" role="group" aria-label=title.clone() data-client=client.map(|it| it.color)>
            <p class="code-card-head"><b>{title.clone()}</b> {status}</p>
            <ol class="code-card-lines mono">{lines}</ol>
        </div>
    }
    .into_any()
}
