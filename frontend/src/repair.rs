//! A repair that the user writes: an editor with suggested edits, and its verdict above a run.
//!
//! Everything here but [`Judged`] needs the compiler, so a page reaches it through that chunk.

mod attempt;
mod card;
mod figure;
pub(crate) mod live;

use frontend_core::simulation::Preview;
use frontend_core::workbench::repair::Verdict;
use leptos::prelude::*;

pub(crate) use card::card;
pub(crate) use figure::figure;

/// What the editor and the stage tell each other. A context of their page.
#[derive(Clone, Copy)]
pub(crate) struct Judged {
    /// `None` until the learner has changed the function, so the page's own diagram stays until then.
    pub(crate) verdict: RwSignal<Option<Verdict>>,
    /// What the search has found for the unchanged function.
    starter: RwSignal<Option<Verdict>>,
    /// The latest run, which stays on the stage, dimmed, while the code has none.
    run: RwSignal<Option<Preview>>,
    /// Whether the verdict is on the page. Its code may load after the first one is known.
    has_figure: RwSignal<bool>,
    /// The line of the file that sent the request which is selected in the diagram.
    selected_line: RwSignal<Option<usize>>,
}

impl Judged {
    pub(crate) fn provide() -> Self {
        let judged = Self {
            verdict: RwSignal::new(None),
            starter: RwSignal::new(None),
            run: RwSignal::new(None),
            has_figure: RwSignal::new(false),
            selected_line: RwSignal::new(None),
        };
        provide_context(judged);
        judged
    }
}

/// What a page does with its repair.
#[derive(Clone)]
pub(crate) struct Host {
    /// The name under which the browser keeps the user's code.
    pub(crate) slug: String,
    pub(crate) is_finished: Signal<bool>,
    /// Takes the option that a verdict counts as.
    pub(crate) on_answer: Callback<usize>,
    /// Takes an option that changes a server, if the page shows those itself.
    pub(crate) on_server_fix: Option<Callback<usize>>,
}
