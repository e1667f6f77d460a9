//! Explains a rejection: the value in the request, the value that the object had stored, the rule
//! that compared them, and what the state machine would have done without that rule.

use frontend_core::explain::Rejection;
use frontend_core::wording::capitalize;
use leptos::prelude::*;

use crate::components::case_link::CaseLink;
use crate::components::inline_code::with_code;

/// Shows why a request was rejected, and what would have happened without the rule.
#[component]
pub fn RejectionCard(
    rejection: Rejection,
    /// How many requests the same rule rejected, this one included.
    n_alike: usize,
    /// Opens the source code that rejected the request.
    #[prop(into)]
    on_source: Callback<()>,
) -> impl IntoView {
    let Rejection {
        title,
        presented,
        stored: known,
        rule_info: meaning,
        counterfactual: without,
        decided_by,
        ..
    } = rejection;
    view! {
        <section class="rejection" aria-label="Rejection">
            <h3>{with_code(&title)}</h3>
            <p class="rejection-facts">
                <span class="fact">{presented.0}<b class="tok presented mono">{presented.1}</b></span>
                <span class="fact-against" aria-hidden="true">"vs."</span>
                <span class="fact">{known.0}<b class="tok mono">{known.1}</b></span>
            </p>
            <p><b>{capitalize(meaning.name)}</b>". "{meaning.sentence}</p>
            {(n_alike > 1).then(|| view! { <p class="soft">{format!("This rule rejected {n_alike} requests in this step.")}</p> })}
            <dl>
                {without.map(|without| view! {
                    <dt>"Without it"</dt>
                    <dd title=format!("Replayed with {}", without.setting)>{with_code(&without.sentence)}</dd>
                })}
                <dt>"Paper"</dt>
                <dd>{meaning.paper}" "<CaseLink case=meaning.case /></dd>
            </dl>
            {decided_by.map(|_| view! {
                <button type="button" class="link-button" on:click=move |_| on_source.run(())>
                    "Show the code that decided"
                </button>
            })}
        </section>
    }
}
