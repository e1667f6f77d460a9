//! Keeps the rows still while the reader looks at one, or at the history behind the fold.

use frontend_core::layout::grid::{Key, View};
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
    size: RwSignal<(f64, f64)>,
}

#[derive(Clone)]
struct State {
    snapshot: Snapshot,
    /// The drawing's height, which it keeps when the dock opens.
    height: f64,
    row: Option<Key>,
    n_opened: usize,
    first_slot: Option<usize>,
}

impl Inspection {
    /// An inspection ends when the reader goes back, opens another step, or acts outside the diagram
    /// and the dock.
    pub(super) fn new(latest: Signal<Snapshot>, size: RwSignal<(f64, f64)>) -> Self {
        let own = Self { state: RwSignal::new(None), latest, size };
        Effect::new(move |_| {
            let listener = window_event_listener(leptos::ev::pointerdown, move |event| {
                let target =
                    event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
                let is_control = |target: &web_sys::Element| {
                    let is_in = |selector: &str| matches!(target.closest(selector), Ok(Some(_)));
                    is_in("button, input") && !is_in(".stage-events, .stage-follow, .dock")
                };
                if target.as_ref().is_some_and(is_control) {
                    own.follow();
                }
            });
            on_cleanup(move || listener.remove());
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
        let is_same_step = kept.emphasis.step_start == latest.emphasis.step_start;
        (is_same_step && kept.cursor <= latest.cursor).then(|| kept.clone())
    }

    /// The part of the history that the reader has asked for.
    pub(super) fn history(self) -> View {
        let asked = |state: &State| View {
            n_opened: state.n_opened,
            first_slot: state.first_slot,
            ..View::default()
        };
        self.state.read().as_ref().map(asked).unwrap_or_default()
    }

    pub(super) fn frame_style(self) -> Option<String> {
        Some(format!("--drawing-min:{}px", self.state.read().as_ref()?.height))
    }

    pub(super) fn is_active(self) -> bool {
        self.state.try_read_untracked().is_some_and(|state| state.is_some())
    }

    pub(super) fn is_row(self, key: Key) -> bool {
        self.state.read().as_ref().is_some_and(|state| state.row == Some(key))
    }

    fn change(self, change: impl FnOnce(&mut State)) {
        let (snapshot, (_, height)) = (self.latest.get_untracked(), self.size.get_untracked());
        let begun = State { snapshot, height, row: None, n_opened: 0, first_slot: None };
        self.state.update(|state| change(state.get_or_insert(begun)));
    }

    /// Stops following, and marks `row` if there is one.
    pub(super) fn inspect(self, row: Option<Key>) {
        self.change(|state| state.row = row.or(state.row));
    }

    pub(super) fn scroll_to(self, slot: usize) {
        self.change(|state| state.first_slot = Some(slot));
    }

    /// Shows the folded rows from their start.
    pub(super) fn open_fold(self) {
        self.change(|state| (state.n_opened, state.first_slot) = (state.n_opened + 1, Some(0)));
    }

    pub(super) fn follow(self) {
        if self.is_active() {
            self.state.set(None);
        }
    }

    /// Offers the way back to the present, if the reader has left it.
    pub(super) fn follow_button(
        self,
        playback: Signal<Playback>,
        latest: Signal<Snapshot>,
    ) -> AnyView {
        let label = Memo::new(move |_| {
            let (cursor, has_left) = self.state.with(|state| {
                state
                    .as_ref()
                    .map(|it| (it.snapshot.cursor, it.n_opened > 0 || it.first_slot.is_some()))
            })?;
            let (log, latest) = (playback.read_untracked(), latest.read());
            let start = cursor.max(sequence::window_start(&log, &latest, 1)).min(latest.cursor);
            let rows = sequence::rows(&log, &latest, start);
            let new = rows.iter().filter(|row| row.born >= cursor);
            match new.map(|row| row.n_times).sum() {
                _ if start > cursor => Some("Many new events".to_owned()),
                0 => has_left.then(|| "Latest".to_owned()),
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
