//! Keeps the rows still while the reader looks at one, or scrolls through the history.

use frontend_core::layout::grid::{Grid, Key, Reading};
use frontend_core::playback::{Playback, Snapshot};
use frontend_core::sequence;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use crate::browser::focus::focus_in_place;
use crate::components::playback_bar::NEXT_BUTTON;

/// What the reader is inspecting, if anything. The diagram follows the log otherwise.
#[derive(Clone, Copy)]
pub(super) struct Inspection {
    state: RwSignal<Option<State>>,
    latest: Signal<Snapshot>,
}

#[derive(Clone)]
struct State {
    snapshot: Snapshot,
    /// The row whose request is open.
    row: Option<Key>,
    reading: Reading,
}

impl Inspection {
    /// An inspection ends when the reader goes back, opens another step, resends a request, or uses a
    /// control outside the diagram and the dock.
    pub(super) fn new(latest: Signal<Snapshot>) -> Self {
        let own = Self { state: RwSignal::new(None), latest };
        Effect::new(move |_| {
            let listeners = ["pointerdown", "click", "input"].map(|name| {
                window_event_listener_untyped(name, move |event| {
                    if is_on_other_control(&event) {
                        own.follow();
                    }
                })
            });
            on_cleanup(move || listeners.into_iter().for_each(WindowListenerHandle::remove));
        });
        Effect::new(move |_| {
            latest.track();
            if untrack(|| own.state.read().is_some() && own.snapshot().is_none()) {
                own.follow();
            }
        });
        own
    }

    /// The snapshot that the reader is inspecting.
    pub(super) fn snapshot(self) -> Option<Snapshot> {
        let state = self.state.read();
        let (kept, latest) = (&state.as_ref()?.snapshot, self.latest.read());
        let is_same_step = kept.emphasis.step_start == latest.emphasis.step_start
            && kept.resent_at == latest.resent_at;
        (is_same_step && kept.cursor <= latest.cursor).then(|| kept.clone())
    }

    pub(super) fn reading(self) -> Reading {
        self.state.read().as_ref().map(|state| state.reading.clone()).unwrap_or_default()
    }

    /// The first event of the row whose request is open.
    pub(super) fn opened_event(self) -> Option<usize> {
        let state = self.state.read();
        state.as_ref().filter(|it| it.row.is_some())?.reading.revealed.first().copied()
    }

    pub(super) fn is_active(self) -> bool {
        self.state.try_read_untracked().is_some_and(|state| state.is_some())
    }

    pub(super) fn is_row(self, key: Key) -> bool {
        self.state.read().as_ref().is_some_and(|state| state.row == Some(key))
    }

    fn change(self, change: impl FnOnce(&mut State)) {
        let snapshot = self.latest.get_untracked();
        let begun = State { snapshot, row: None, reading: Reading::default() };
        self.state.update(|state| change(state.get_or_insert(begun)));
    }

    /// Stops following the log.
    pub(super) fn hold(self) {
        self.change(|_| {});
    }

    /// Ends a [`Self::hold`], unless the reader has opened a row or scrolled since.
    pub(super) fn release(self) {
        let is_only_held = |it: &State| it.row.is_none() && it.reading == Reading::default();
        if self.state.try_read_untracked().is_some_and(|it| it.as_ref().is_some_and(is_only_held)) {
            self.follow();
        }
    }

    /// Keeps the first row of these events in view.
    pub(super) fn reveal(self, events: Vec<usize>) {
        self.change(|state| state.reading.revealed = events);
    }

    /// Shows the rows of these events in full, also if the dock takes some of the height.
    pub(super) fn open(self, events: Vec<usize>, row: Option<Key>) {
        self.change(|state| {
            state.row = row;
            state.reading.opened.extend(&events);
            state.reading.revealed = events;
        });
    }

    pub(super) fn mark(self, events: Vec<usize>) {
        self.follow();
        if !events.is_empty() {
            self.reveal(events.clone());
            self.change(|state| state.reading.marked = events);
        }
    }

    /// At the top, a long log gets more rows. At the bottom, a reader who has only scrolled follows
    /// the log again.
    pub(super) fn scroll_to(self, n_back: usize, grid: Memo<Grid>) {
        let needs_more = grid.with_untracked(|grid| grid.is_cut && n_back >= grid.resting_slot);
        let Reading { opened, marked, .. } = untrack(|| self.reading());
        if n_back == 0 && opened.is_empty() && marked.is_empty() {
            return self.follow();
        }
        self.change(|State { reading, .. }| {
            reading.n_back = n_back;
            reading.n_extensions += usize::from(needs_more);
            reading.revealed.clear();
        });
    }

    pub(super) fn follow(self) {
        if self.is_active() {
            self.state.set(None);
        }
    }

    /// Offers the way back to the present, if the reader has left it.
    pub(super) fn follow_button(self, playback: Signal<Playback>, grid: Memo<Grid>) -> AnyView {
        let label = Memo::new(move |_| {
            let (cursor, has_left) = self.state.with(|state| {
                state.as_ref().map(|it| {
                    (it.snapshot.cursor, it.row.is_none() && it.reading != Reading::default())
                })
            })?;
            let (log, latest) = (playback.read_untracked(), self.latest.read());
            let start = cursor.max(sequence::window_start(&log, &latest, 1)).min(latest.cursor);
            let rows = sequence::rows(&log, &latest, start);
            let new = rows.iter().filter(|row| row.born >= cursor);
            match new.map(|row| row.n_times).sum() {
                _ if start > cursor => Some("Many new events".to_owned()),
                0 => (has_left || grid.read().n_back() > 0).then(|| "Latest".to_owned()),
                1 => Some("1 new event".to_owned()),
                n @ 2_usize.. => Some(format!("{n} new events")),
            }
        });
        let on_click = move |_| {
            self.follow();
            focus_in_place(NEXT_BUTTON);
        };
        view! {
            <button class="stage-follow" type="button" hidden=move || label.read().is_none() on:click=on_click>
                {move || label.get()}
            </button>
        }
        .into_any()
    }
}

/// The path of an event still has the ancestors of a button that its own handler has removed.
fn is_on_other_control(event: &web_sys::Event) -> bool {
    let path = event.composed_path();
    let is_in = |selector: &str| {
        let mut elements = path.iter().filter_map(|it| it.dyn_into::<web_sys::Element>().ok());
        elements.any(|element| element.matches(selector).unwrap_or_default())
    };
    is_in(".state-card")
        || event.type_() == "click" && is_in("[data-act]")
        || is_in("button, input") && !is_in(".stage-canvas, .stakes, .dock")
}
