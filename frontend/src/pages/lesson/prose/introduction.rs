//! The page before the first step: the lesson's introduction and its choice of variant.

use std::sync::Arc;

use frontend_core::stops::without_subtitle;
use leptos::prelude::*;
use lessons::lesson::Lesson;

use super::{is_attendee, selectable_variants};
use crate::browser::storage;
use crate::chunks::lazy_view;
use crate::pages::lesson::code::Code;
use crate::pages::lesson::paper;
use crate::pages::lesson::shortcut::Shortcut;
use crate::room::context::InRoom;
use crate::session::Session;

pub(super) fn introduction(session: Session, lesson: &Arc<Lesson>) -> AnyView {
    let entry = &lesson.entry;
    // A lesson with a set order offers the choice only after the learner has finished a variant.
    let offers_variants = lesson.then.is_none() && !entry.is_story()
        || !storage::finished(&entry.slug).is_empty()
        || *session.variant.read_untracked() != session.script().default_variant();
    let variants = offers_variants.then(|| {
        let lesson = Arc::clone(lesson);
        lazy_view!(
            panels,
            |session: Session, lesson: Arc<Lesson>| view! { <VariantSwitch session lesson /> }
        )
    });
    // A room has its own order, and a subtitle can give away the answer of its vote.
    let (place, title) = match use_context::<InRoom>() {
        Some(_) => (None, without_subtitle(&entry.title)),
        None => (Some(entry.place()), entry.title.as_str()),
    };
    let shortcut = Shortcut::of(session, lesson).map(Shortcut::view);
    view! {
        <div class="introduction">
            {place.map(|place| view! { <p class="eyebrow">{place}</p> })}
            <h1 class="serif">{title.to_owned()}</h1>
            <div class="text" inner_html=lesson.intro_html.clone()></div>
            {variants}
            {shortcut}
            {expect_context::<Code>().in_text()}
            <p class="small soft">
                // A story's reader has not met the papers. "Why?" and the takeaways cite them.
                {(!entry.is_story()).then(|| paper::citations(lesson))}
                {(!is_attendee()).then(|| view! {
                    <span class="key-hint">
                        "You can also start with the right arrow key. Press "
                        <kbd class="key">"?"</kbd>
                        " for all shortcuts."
                    </span>
                })}
            </p>
        </div>
    }
    .into_any()
}

/// Lets the learner choose a variant.
#[component]
fn VariantSwitch(session: Session, lesson: Arc<Lesson>) -> impl IntoView {
    let lesson = Arc::new(Lesson { variants: selectable_variants(&lesson), ..(*lesson).clone() });
    if lesson.variants.len() < 2 {
        return ().into_any();
    }
    let prose: Vec<_> =
        lesson.variants.iter().map(|variant| (variant.id.clone(), variant.html.clone())).collect();
    let description = move || {
        let variant = session.variant.get();
        prose
            .iter()
            .find(|(id, _)| *id == variant)
            .map(|(_, html)| html.clone())
            .unwrap_or_default()
    };
    let buttons = lesson.variants.iter().map(|variant| {
        let (id, chosen) = (variant.id.clone(), variant.id.clone());
        let choose = move |_| {
            if session.variant.get_untracked() != chosen {
                session.run_variant(&chosen);
            }
        };
        view! {
            <button
                type="button"
                aria-pressed=move || (session.variant.get() == id).to_string()
                on:click=choose
            >
                {variant.title.clone()}
            </button>
        }
    });
    let buttons = buttons.collect_view();
    view! {
        <div class="variants">
            <p class="eyebrow" id="variants-label">"Variant"</p>
            <div class="segments" role="group" aria-labelledby="variants-label">{buttons}</div>
            <div class="text small" inner_html=description></div>
        </div>
    }
    .into_any()
}
