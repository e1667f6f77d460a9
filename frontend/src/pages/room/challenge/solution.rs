//! A challenge on paper: its code, and a shortest solution as a list of moves and as a diagram.

use frontend_core::playback::Names;
use frontend_core::what_if::simulate;
use leptos::prelude::*;
use lessons::challenge::Challenge;
use model_checker::challenge::{Attempt, Request, Response, View};

use crate::components::inline_code::with_code;
use crate::components::stage;
use crate::pages::challenge::checker::Checker;
use crate::pages::challenge::scene::listings;
use crate::pages::challenge::staging::stage;
use crate::pages::room::key_diagram::{drawing_placeholder, still};

/// The code before the first move.
pub(in crate::pages::room) fn code(slug: &str) -> AnyView {
    Attempt::new(slug, None, &[])
        .ok()
        .map(|start| stage::code::all(listings(&start.view(), &Names::default())))
        .into_any()
}

#[derive(Clone, Copy)]
pub(in crate::pages::room) struct Solution {
    /// The won attempt, and its number of moves. It stays in place during the next search.
    found: Memo<Option<(View, usize)>>,
    checker: Checker,
}

impl Solution {
    /// Searches for the shortest win that starts with the moves in `played`.
    pub(in crate::pages::room) fn new(challenge: &Challenge, played: Signal<Vec<String>>) -> Self {
        let slug = StoredValue::new(challenge.summary.slug.clone());
        let request = Memo::new(move |_| {
            Some(Request::Advice { challenge: slug.get_value(), moves: played.get() })
        });
        let checker = Checker::new(challenge, request);
        let found = Memo::new(move |earlier: Option<&Option<(View, usize)>>| {
            let Some(Response::Advice(advice)) = checker.response(&request.get()?) else {
                return earlier?.clone();
            };
            let moves = [played.get(), advice.win.unwrap_or_default()].concat();
            Some((Attempt::new(&slug.read_value(), None, &moves).ok()?.view(), moves.len()))
        });
        Self { found, checker }
    }

    /// Marks the last of the moves that are `shown` on the projector.
    pub(super) fn moves(self, shown: Signal<Vec<String>>) -> AnyView {
        let item = move |(number, meaning): (usize, String)| {
            let current = move || (shown.read().len() == number).then_some("step");
            view! { <li aria-current=current>{with_code(&meaning)}</li> }
        };
        let list = move || match (self.found.get(), self.checker.failure.get()) {
            (Some((view, n_moves)), _) => {
                let moves =
                    view.replay.steps.into_iter().take(n_moves).map(|step| step.description);
                let items = (1..).zip(moves).map(item).collect_view();
                view! { <ol class="stop-list" data-testid="solution">{items}</ol> }.into_any()
            }
            (_, Some(problem)) => view! { <p role="alert">{problem}</p> }.into_any(),
            _ => view! { <p class="soft" aria-busy="true">"Searching for a solution…"</p> }
                .into_any(),
        };
        list.into_any()
    }

    pub(in crate::pages::room) fn diagram(self, challenge: &Challenge) -> AnyView {
        let cause = challenge.cause.clone();
        let diagram = move || {
            let Some((view, _)) = self.found.get() else {
                let is_searching = self.checker.failure.read().is_none();
                return is_searching.then(drawing_placeholder);
            };
            let log = simulate(&script::parse(&view.replay.script).ok()?)?;
            let last_step = view.replay.steps.len().checked_sub(1);
            let snapshot = stage(&log, log.snapshot_at(log.len()), &view, last_step);
            Some(still(log, snapshot, Some(cause.clone())))
        };
        diagram.into_any()
    }
}
