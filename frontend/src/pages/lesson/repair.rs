//! A repair that the learner writes: an editor in the text's column, and its verdict on the stage.

mod attempt;
mod card;
mod figure;

use frontend_core::simulation::Preview;
use frontend_core::workbench::repair::Verdict;
use leptos::prelude::*;

use crate::chunks::lazy_view;
use crate::compiler;
use crate::session::Session;

/// What the editor and the stage tell each other. A context of the lesson page.
#[derive(Clone, Copy)]
pub(super) struct Judged {
    /// `None` until the learner has changed the function, so the step's own diagram stays until then.
    pub(super) verdict: RwSignal<Option<Verdict>>,
    /// The latest run, which stays on the stage, dimmed, while the code has none.
    run: RwSignal<Option<Preview>>,
    /// The line of the file that sent the request which is selected in the diagram.
    selected_line: RwSignal<Option<usize>>,
}

impl Judged {
    pub(super) fn provide() -> Self {
        let judged = Self {
            verdict: RwSignal::new(None),
            run: RwSignal::new(None),
            selected_line: RwSignal::new(None),
        };
        provide_context(judged);
        judged
    }
}

pub(super) fn card(session: Session, question: String) -> AnyView {
    let content = lazy_view!(compiler, |session: Session, question: String| {
        compiler::install();
        card::view(session, &question)
    });
    view! { <div id=super::next::QUESTION class="repair-place" tabindex="-1">{content}</div> }
        .into_any()
}

pub(super) fn figure() -> AnyView {
    let content = lazy_view!(compiler, || figure::view());
    view! { <section class="figure attempt judged" id="stage" aria-label="Simulated run of the fix">{content}</section> }
        .into_any()
}
