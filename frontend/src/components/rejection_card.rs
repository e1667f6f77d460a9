//! The rejection card: what was presented, what was known, which rule decided, and what
//! the same machine would have done without it.

use leptos::prelude::*;

use crate::components::case_link::CaseLink;
use crate::components::inline_code::with_code;
use crate::explain::Rejection;
use crate::wording::capital;

/// Why a request was refused, and what would have happened without the rule.
#[component]
pub fn RejectionCard(
    /// The refusal.
    rejection: Rejection,
    /// The reader wants to see the line that decided.
    #[prop(into, optional)]
    on_source: Option<Callback<()>>,
) -> impl IntoView {
    let Rejection { title, presented, known, meaning, without, decided_by, .. } = rejection;
    let place = decided_by.map(|decided_by| {
        let file = decided_by.file.rsplit('/').next().unwrap_or(&decided_by.file).to_owned();
        format!("{file}:{}", decided_by.line)
    });
    view! {
        <section class="rejection" aria-label="Rejection">
            <h3>{with_code(&title)}</h3>
            <p class="rejection-facts">
                <span class="fact">{presented.0}<b class="tok stale mono">{presented.1}</b></span>
                <span class="fact-against" aria-hidden="true">"vs."</span>
                <span class="fact">{known.0}<b class="tok mono">{known.1}</b></span>
            </p>
            <p><b>{capital(meaning.name)}</b>". "{meaning.sentence}</p>
            <dl>
                {without.map(|without| view! {
                    <dt>"Without it"</dt>
                    <dd>{with_code(&without.sentence)}" "<code class="rejection-setting">{without.setting}</code></dd>
                })}
                <dt>"Paper"</dt>
                <dd>{meaning.paper}" "<CaseLink case=meaning.case /></dd>
                {place.map(|place| view! {
                    <dt>"Decided in"</dt>
                    <dd>{match on_source {
                        Some(on_source) => view! {
                            <button type="button" class="link-button mono" on:click=move |_| on_source.run(())>{place}</button>
                        }.into_any(),
                        None => view! { <span class="mono">{place}</span> }.into_any(),
                    }}</dd>
                })}
            </dl>
        </section>
    }
}
