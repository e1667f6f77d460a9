//! A page's own title and controls, below the static site header.

use leptos::prelude::*;

#[component]
pub(crate) fn Toolbar(
    /// The breadcrumb, on the left.
    #[prop(optional, into)]
    crumb: Option<AnyView>,
    /// The controls, on the right.
    children: Children,
) -> impl IntoView {
    view! {
        <section class="toolbar" aria-label="Page controls">
            {crumb}
            {children()}
        </section>
    }
}
