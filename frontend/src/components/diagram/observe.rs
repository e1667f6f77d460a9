//! Tracks the space that a diagram has.

use leptos::html::Figure;
use leptos::prelude::*;

use crate::browser::screen::watch_size;

/// Context that gives a still its width and height, in pixels. Without a height, it has every row of
/// its run. A still has no controls.
#[derive(Clone, Copy)]
pub(crate) struct StillSize(pub(crate) f64, pub(crate) Option<f64>);

/// Tracks the size of the figure's drawing area, in pixels.
pub(crate) fn size_of(figure: NodeRef<Figure>) -> RwSignal<(f64, f64)> {
    let StillSize(width, height) = use_context().unwrap_or(StillSize(728.0, None));
    let size = RwSignal::new((width, height.unwrap_or(480.0)));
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
