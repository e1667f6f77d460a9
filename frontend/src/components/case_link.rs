//! Links to a case, and to the sources that it cites.

use leptos::prelude::*;

/// Links to the case that a rule addresses, if there is one.
#[component]
pub(crate) fn CaseLink(
    /// The case number, or `–` if the rule has none.
    case: &'static str,
) -> impl IntoView {
    (case != "–").then(|| view! { <a href=format!("/claims#{case}")>"Why this rule exists"</a> })
}

/// Renders a citation, with a link for each source that has a known URL.
pub(crate) fn citation(text: &str) -> AnyView {
    let parts = lessons::papers::citation::split(text).into_iter().map(|(part, url)| match url {
        Some(url) => view! { <a href=url rel="external">{part.to_owned()}</a> }.into_any(),
        None => part.to_owned().into_any(),
    });
    parts.collect_view().into_any()
}
