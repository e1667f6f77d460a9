//! A dialog in which a presenter types the fix that the audience calls out, or a learner that for a code
//! review. It changes nothing in the room or the lesson.

use std::sync::Arc;

use frontend_core::workbench::repair::Repair;
use leptos::prelude::*;
use leptos::tachys::reactive_graph::OwnedView;
use lessons::catalog::short::full_slug;
use lessons::lesson::Lesson;
use protocol::hash::fnv1a_64;

use super::{Host, Judged, card, figure};
use crate::chunks::lazy_view;
use crate::compiler;
use crate::components::keys::Dialog;

const TITLE: &str = "Type a fix";

/// The code that is on the projector.
#[derive(Clone, PartialEq)]
pub(crate) enum Source {
    /// The editor of the question with this ID.
    Lesson(Arc<Lesson>, String),
    /// The text of a scenario that has a model.
    Scenario(String),
}

/// The button that opens the dialog, while there is a `source`.
pub(crate) fn button(source: Signal<Option<Source>>) -> AnyView {
    let open = RwSignal::new(false);
    let content = move || {
        let source = source.get().filter(|_| open.get())?;
        let text = if let Source::Scenario(text) = &source { text.clone() } else { String::new() };
        Some(compiler::before_text(&text, move || {
            let source = source.clone();
            lazy_view!(compiler, |source: Source| workbench(source))
        }))
    };
    Effect::watch(move || source.track(), move |(), _, _| open.set(false), false);
    view! {
        <Show when=move || source.read().is_some()>
            <button class="button small" type="button" on:click=move |_| open.set(true)>{TITLE}</button>
            <Dialog title=TITLE open wide=true>{content}</Dialog>
        </Show>
    }
    .into_any()
}

fn workbench(source: Source) -> Option<AnyView> {
    compiler::install();
    let (slug, repair) = match source {
        Source::Lesson(lesson, question) => {
            (full_slug(&lesson.entry.slug).to_owned(), Repair::of_lesson(lesson, &question)?)
        }
        Source::Scenario(text) => {
            (format!("scenario-{:x}", fnv1a_64(text.bytes())), Repair::of_scenario(&text)?)
        }
    };
    // This context hides that of the page behind the dialog.
    let owner = Owner::new();
    let view = owner.with(|| {
        Judged::provide();
        let (is_finished, on_answer) = (Signal::stored(false), Callback::new(|_| {}));
        let card = card(repair, Host { slug, is_finished, on_answer, on_server_fix: None });
        view! { <div class="live-fix">{card} <section class="figure judged" aria-label="Simulated run of the fix">{figure()}</section></div> }
    });
    Some(OwnedView::new_with_owner(view, owner).into_any())
}
