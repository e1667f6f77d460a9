//! The card that says how a run ended, and offers to replay it with a change.

use frontend_core::playback::Tone;
use frontend_core::what_if::rules::Replay;
use frontend_core::what_if::{Advice, Outcome};
use leptos::prelude::*;

use crate::browser::focus::focus_in_place;
use crate::browser::scroll;

const CARD: &str = "advice";

/// What the card shows.
#[derive(Clone, PartialEq)]
pub(super) struct Report {
    /// The outcome of the run that this one replays.
    pub(super) before: Option<Outcome>,
    pub(super) outcome: Option<Outcome>,
    pub(super) advice: Option<Advice>,
}

/// `on_choose` is called with the change that the user picks.
pub(super) fn card(report: Memo<Report>, on_choose: Callback<Replay>) -> AnyView {
    let line = |prefix: Option<&'static str>, outcome: Outcome| {
        let icon = match outcome.tone {
            Tone::Harm => "✕ ",
            Tone::Protection => "✓ ",
            _ => "",
        };
        view! {
            <p class="outcome" data-tone=outcome.tone.class()>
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
    let button = move |(label, change): (String, Replay)| {
        let on_click = move |event: web_sys::MouseEvent| {
            // The second click of a double click can land on the next offer.
            if event.detail() < 2 {
                // This button will not be in the next card.
                focus_in_place(CARD);
                on_choose.run(change.clone());
                // On a phone the diagram is above the script.
                scroll::page_to("stage");
            }
        };
        view! { <button class="button" type="button" on:click=on_click>{label}</button> }
    };
    let advice = move || {
        let Advice { text, recipe, offers } = report.get().advice?;
        let link = recipe.map(|url| view! { " " <a href=url>"See the recipe"</a> "." });
        Some(view! {
            {(!text.is_empty()).then(|| view! { <p>{text} {link}</p> })}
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
