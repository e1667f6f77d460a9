//! Tracks the space that a diagram has.

use leptos::html::Figure;
use leptos::prelude::*;

use super::inspection::Inspection;
use crate::browser::screen::watch_size;

/// Context that gives a still its width and height, in pixels. A still has no controls.
#[derive(Clone, Copy)]
pub(crate) struct StillSize(pub(crate) f64, pub(crate) f64);

/// Tracks the size of the figure's drawing area, in pixels.
pub(crate) fn size_of(figure: NodeRef<Figure>) -> RwSignal<(f64, f64)> {
    let StillSize(width, height) = use_context().unwrap_or(StillSize(728.0, 480.0));
    let size = RwSignal::new((width, height));
    Effect::new(move |_| {
        let Some(figure) = figure.get() else { return };
        let Ok(Some(area)) = figure.query_selector(".stage-room") else { return };
        watch_size(&area, move |width, height| {
            if width > 0.0
                && size.try_get_untracked().is_some_and(|current| current != (width, height))
            {
                size.set((width, height));
            }
        });
    });
    size
}

/// An open panel can leave less than the diagram's fixed area. The figure then scrolls to its cards,
/// unless the reader has opened the panel from a row.
pub(super) fn keep_present_in_view(figure: NodeRef<Figure>, inspection: Inspection) {
    Effect::new(move |_| {
        let Some(figure) = figure.get() else { return };
        watch_size(&figure.clone(), move |_, _| match figure.query_selector("[aria-current]") {
            Ok(Some(row)) => {
                let hidden = row.get_bounding_client_rect().bottom()
                    - figure.get_bounding_client_rect().bottom();
                figure.set_scroll_top(figure.scroll_top() + hidden.max(0.0).ceil() as i32);
            }
            _ if inspection.is_active() => {}
            _ => figure.set_scroll_top(figure.scroll_height()),
        });
    });
}
