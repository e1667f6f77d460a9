//! The card that says where a run stands or how it has ended, and offers what to do next.

use frontend_core::stage::{Place, Report};
use leptos::prelude::*;

use super::Stage;
use super::button::buttons;
use crate::components::inline_code::with_code;

/// A page has one report of its run.
pub(crate) const REPORT_ID: &str = "report";

/// `more` is what only this page adds, such as a countdown or its links.
pub(crate) fn report(stage: Stage, more: AnyView) -> AnyView {
    let prompt = move || Some(stage.report.read().prompt).filter(|it| !it.is_empty());
    view! {
        <section class="report plays" id=REPORT_ID aria-label="Outcome" tabindex="-1" data-tone=move || stage.report.read().tone.class()>
            <div role="status">{move || status(stage.report.get())}</div>
            <div class="choices">{choices(stage, Place::Text)}</div>
            <div class="choices">
                {move || prompt().map(|it| view! { <b>{it}</b> })}
                {choices(stage, Place::Prompt)}
            </div>
            {details(stage)}
            {more}
        </section>
    }
    .into_any()
}

pub(crate) fn choices(stage: Stage, place: Place) -> AnyView {
    buttons(stage, Memo::new(move |_| stage.controls_at(|it| *it == place)))
}

/// Each result starts with its details closed.
fn details(stage: Stage) -> AnyView {
    let controls = Memo::new(move |_| stage.controls_at(|it| *it == Place::Details));
    let headline = Memo::new(move |_| {
        let report = stage.report.read();
        let has_any = !report.details.is_empty() || report.link.is_some();
        (has_any || !controls.read().is_empty()).then(|| report.headline.clone())
    });
    let text = move || {
        let Report { details, link, .. } = stage.report.get();
        let link = link.map(|(text, url)| view! { " " <a href=url>{text}</a> "." });
        view! { <p>{details} {link}</p> }
    };
    let content = move || {
        view! {
            <details class="report-details">
                <summary>"Details"</summary>
                {text}
                <div class="choices">{buttons(stage, controls)}</div>
            </details>
        }
    };
    view! { <For each=move || headline.get() key=Clone::clone children=move |_| content() /> }
        .into_any()
}

fn status(Report { eyebrow, before, headline, text, next, html, note, .. }: Report) -> AnyView {
    let now = before.is_some().then(|| view! { <span>"Now: "</span> });
    view! {
        {(!eyebrow.is_empty()).then(|| view! { <p class="eyebrow">{eyebrow}</p> })}
        {before.map(|before| view! { <p class="report-before"><span>"Before: "</span>{before}</p> })}
        {(!headline.is_empty()).then(|| view! { <h2 class="serif">{now}{headline}</h2> })}
        {(!text.is_empty()).then(|| view! { <p class="report-text">{with_code(&text)}</p> })}
        {(!next.is_empty()).then(|| view! { <p class="report-next">{next}</p> })}
        {(!html.is_empty()).then(|| view! { <div class="text" inner_html=html></div> })}
        {(!note.is_empty()).then(|| view! { <p class="report-note">{note}</p> })}
    }
    .into_any()
}
