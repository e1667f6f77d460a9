//! Decides what is in view after a press, on every page that has a stage.
//!
//! The stylesheet keeps the parts clear of headers, bars and sheets, with scroll margins.

use std::cell::Cell;

use leptos::prelude::*;
use web_sys::Element;

use crate::browser::scroll;

const ROWS: &str = "#stage .stage-room:has(> .stage-end)";
/// Where the cards rest. They stick to the window's edge, so they can't mark that place themselves.
const ROWS_END: &str = "#stage .stage-end";
const MARKED_ROW: &str = "#stage .event.marked";
const REPORT: &str = "#report";
const TITLE: &str = "#main h1";
const GAPS: &str = "#main .code-card:has(.code-gap > *)";

thread_local! {
    /// A run that plays when its page opens must not scroll that page.
    static HAS_PRESSED: Cell<bool> = const { Cell::new(false) };
}

#[derive(Clone, Copy)]
pub(crate) enum Subject {
    /// The latest rows and the cards, with as many earlier rows as fit.
    Run,
    /// The code in whose gaps a game's first move is made, below as much of its task as fits.
    Gaps,
    /// A finished run, and as much of its explanation as fits.
    Story,
    /// A report that asks for a press, and as much of its run as fits.
    Report,
    /// The verdict on a suggested edit, below as much of that edit as fits.
    Verdict,
}

/// Scrolls as little as possible. Where the parts don't all fit, the later ones win.
pub(crate) fn show(subject: Subject) {
    HAS_PRESSED.set(true);
    let parts: &[_] = match subject {
        Subject::Run => &[ROWS, ROWS_END, MARKED_ROW],
        Subject::Gaps => &[ROWS, ROWS_END, TITLE, GAPS],
        Subject::Story => &[REPORT, ROWS, ROWS_END],
        Subject::Report => &[ROWS, REPORT],
        Subject::Verdict => &[".repair-verdict", ".repair > .choices", ".repair-verdict h2"],
    };
    scroll::after_paint(move || parts.iter().copied().for_each(reveal));
}

/// Keeps the latest row in view when the `canvas` has grown by this many pixels, unless the reader had
/// scrolled away from it.
pub(crate) fn follow_growth(canvas: &Element, growth: f64) {
    let Some(room) = canvas.closest(ROWS).ok().flatten() else { return };
    let former_end = room.get_bounding_client_rect().bottom() - growth;
    let window_height = window().inner_height().ok().and_then(|it| it.as_f64()).unwrap_or(0.0);
    if HAS_PRESSED.get() && (0.0..=window_height).contains(&former_end) {
        reveal(ROWS_END);
    }
}

fn reveal(selector: &str) {
    document().query_selector(selector).ok().flatten().inspect(scroll::reveal_now);
}
