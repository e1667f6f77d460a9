//! Brings a run's result into view, where the window is too small for the whole widget.

use leptos::prelude::*;

use super::Running;
use crate::browser::scroll;
use crate::components::stage::view::{Subject, show};

/// Shows the result of a link, and of each run that the learner is still watching.
pub(super) fn follow(running: Running) {
    // The value says whether the run was opened instead of played.
    let result = Memo::new(move |_| {
        let player = running.player.read();
        let is_opened = player.is_untouched() && !running.is_opening();
        // The page must not move under a slider.
        let is_still = !player.is_moving() && !player.is_previewing();
        (is_opened || is_still && running.system_view.read().verdict.is_some()).then_some(is_opened)
    });
    Effect::new(move |_| {
        // A suggestion makes the report taller.
        running.suggestion.track();
        if result.get().is_some_and(|is_opened| is_opened || is_watching()) {
            show(Subject::Report);
        }
    });
}

fn is_watching() -> bool {
    let find = |selector| document().query_selector(selector).ok().flatten();
    [".running-bar", ".stage-cards"].into_iter().filter_map(find).any(|it| scroll::is_visible(&it))
}
