//! Follows a run's result: brings it into view on a small screen, and tells the course of a win.

use leptos::prelude::*;

use super::Running;
use crate::browser::{scroll, storage};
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

/// The first lesson doesn't ask for a lost update that the visitor has caused here. A replay, a link and a
/// slider cause one for them.
pub(super) fn remember_win(running: Running) {
    Effect::new(move |was_helped: Option<bool>| {
        let player = running.player.read();
        let is_helped = was_helped == Some(true)
            || player.is_replaying()
            || player.is_previewing()
            || player.is_untouched();
        if running.system_view.read().verdict.is_some() && !is_helped {
            let log = running.lab_view.playback.read();
            if log.verdict_on(0..log.len()).lost_updates().next().is_some() {
                storage::set_has_lost_update();
            }
        }
        is_helped && !running.is_opening()
    });
}

fn is_watching() -> bool {
    let find = |selector| document().query_selector(selector).ok().flatten();
    [".running-bar", ".stage-cards"].into_iter().filter_map(find).any(|it| scroll::is_visible(&it))
}
