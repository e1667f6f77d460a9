//! A second drawing with every row of the run, which exists only while it is printed or exported.

use std::cell::Cell;

use frontend_core::layout::grid::Grid;
use frontend_core::playback::{Playback, Snapshot};
use leptos::ev::{afterprint, beforeprint};
use leptos::prelude::*;

use super::drawing;

/// In pixels. It does not depend on the window, so a phone exports what a laptop does.
const WIDTH: f64 = 880.0;

thread_local! {
    static N_EXPORTS: ArcRwSignal<usize> = ArcRwSignal::new(0);
    static OF_LAB: Cell<Option<(Signal<Playback>, Memo<Snapshot>)>> = const { Cell::new(None) };
}

/// Tells the text exports what the diagram of the page's lab shows.
pub(super) fn set_on_screen(playback: Signal<Playback>, snapshot: Memo<Snapshot>) {
    OF_LAB.set(Some((playback, snapshot)));
}

/// `None` if the page does not show its lab as a diagram.
pub(crate) fn on_screen() -> Option<(Signal<Playback>, Memo<Snapshot>)> {
    OF_LAB.get().filter(|(_, snapshot)| snapshot.try_read_untracked().is_some())
}

/// Runs `export` while each diagram on the page has its `.stage-whole`.
pub(crate) async fn while_drawn<T>(export: impl Future<Output = T>) -> T {
    N_EXPORTS.with(|n| *n.write() += 1);
    gloo_timers::future::TimeoutFuture::new(0).await;
    let result = export.await;
    N_EXPORTS.with(|n| *n.write() -= 1);
    result
}

pub(super) fn on_demand(playback: Signal<Playback>, snapshot: Memo<Snapshot>) -> AnyView {
    let is_printing = RwSignal::new(false);
    let listeners = [
        window_event_listener(beforeprint, move |_| is_printing.set(true)),
        window_event_listener(afterprint, move |_| is_printing.set(false)),
    ];
    on_cleanup(move || listeners.into_iter().for_each(WindowListenerHandle::remove));
    let whole = move || {
        let snapshot = Memo::new(move |_| snapshot.get_untracked());
        let grid =
            Memo::new(move |_| Grid::whole(&playback.read_untracked(), &snapshot.read(), WIDTH));
        view! { <div class="stage-whole">{drawing::svg(grid, snapshot, None, None)}</div> }
    };
    (move || (is_printing.get() || N_EXPORTS.with(Get::get) > 0).then(whole)).into_any()
}
