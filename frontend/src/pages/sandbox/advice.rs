//! The card that says how a run ended, and offers to replay it with a change.

use frontend_core::what_if::{Advice, Outcome};
use leptos::prelude::*;

use crate::browser::focus::focus_in_place;
use crate::browser::screen::narrow_screen;
use crate::browser::scroll;

const CARD: &str = "advice";

/// What the card shows.
#[derive(Clone, PartialEq)]
pub(super) struct Report<T> {
    /// The outcome of the run that this one replays.
    pub(super) before: Option<Outcome>,
    pub(super) outcome: Option<Outcome>,
    pub(super) advice: Option<Advice<T>>,
}

/// `on_choose` is called with the change that the user picks.
pub(super) fn card<T: Clone + PartialEq + Send + Sync + 'static>(
    report: Memo<Report<T>>,
    on_choose: Callback<T>,
) -> AnyView {
    let narrow = narrow_screen();
    let line = |prefix: Option<&'static str>, outcome: Outcome| {
        let (tone, icon) =
            if outcome.is_damaged { ("harm", "✕ ") } else { ("protection", "✓ ") };
        view! {
            <p class="outcome" data-tone=tone>
                {prefix.map(|prefix| view! { <span>{prefix}</span> })}
                <b><span aria-hidden="true">{icon}</span>{outcome.text}</b>
            </p>
        }
    };
    let outcomes = move || {
        let Report { before, outcome, .. } = report.get();
        let prefix = before.is_some().then_some("Now ");
        (before.map(|it| line(Some("Before "), it)), outcome.map(|it| line(prefix, it)))
    };
    let button = move |(label, change): (String, T)| {
        let on_click = move |event: web_sys::MouseEvent| {
            // The second click of a double click can land on the next offer.
            if event.detail() < 2 {
                // This button will not be in the next card.
                focus_in_place(CARD);
                on_choose.run(change.clone());
                // On a phone, this leaves the most room for the diagram above the card.
                if let Some(card) = scroll::by_id(CARD).filter(|_| narrow.get_untracked()) {
                    scroll::after_paint(move || card.scroll_into_view_with_bool(false));
                }
            }
        };
        view! { <button class="button" type="button" on:click=on_click>{label}</button> }
    };
    let advice = move || {
        let Advice { warning, text, recipe, offers } = report.get().advice?;
        let link = recipe.map(|url| view! { " " <a href=url>"See the recipe"</a> "." });
        Some(view! {
            {(!text.is_empty()).then(|| view! { <p>{warning.map(|warning| view! { <strong>{warning}</strong> " " })} {text} {link}</p> })}
            <div class="offers">{offers.into_iter().map(button).collect_view()}</div>
        })
    };
    let is_empty = move || report.with(|it| it.outcome.is_none() && it.advice.is_none());
    view! {
        <section class="advice" id=CARD data-testid="advice" aria-label="Outcome" tabindex="-1" hidden=is_empty>
            <div role="status">{outcomes}</div>
            {advice}
        </section>
    }
    .into_any()
}
