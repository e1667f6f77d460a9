//! Where a lesson shows a repair that the learner writes: in the text's column, and on the stage.

use std::sync::Arc;

use frontend_core::workbench::repair::Repair;
use leptos::prelude::*;
use lessons::catalog::short::full_slug;
use lessons::lesson::Lesson;

use crate::chunks::lazy_view;
use crate::compiler;
use crate::repair::live::{self, Source};
use crate::repair::{self, Host};
use crate::session::Session;

pub(super) fn card(session: Session, question: String) -> AnyView {
    let content =
        lazy_view!(compiler, |session: Session, question: String| editor(session, &question));
    view! { <div id=super::next::QUESTION class="repair-place" tabindex="-1">{content}</div> }
        .into_any()
}

fn editor(session: Session, question: &str) -> Option<AnyView> {
    compiler::install();
    let lesson = use_context::<Arc<Lesson>>()?;
    let host = Host {
        slug: full_slug(&lesson.entry.slug).to_owned(),
        is_finished: Memo::new(move |_| session.working_repair().is_some()).into(),
        on_answer: Callback::new(move |option| session.answer(option)),
        on_server_fix: None,
    };
    repair::card(Repair::of_lesson(lesson, question)?, host)
}

pub(super) fn figure() -> AnyView {
    let content = lazy_view!(compiler, || repair::figure());
    view! { <section class="figure attempt judged" id="stage" aria-label="Simulated run of the fix">{content}</section> }
        .into_any()
}

/// A room votes on the options, but its presenter can also try other code.
pub(super) fn live_button(session: Session, lesson: Arc<Lesson>) -> AnyView {
    let source = Memo::new(move |_| {
        let question = session.question(session.step.get())?;
        lesson.editor(&question).map(|_| Source::Lesson(Arc::clone(&lesson), question))
    });
    live::button(source.into())
}
