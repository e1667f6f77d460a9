//! The state of a diagram at rest: its [`Summary`], and the cause that the reader has selected.
//!
//! The code that derives, lays out and lists a summary is in the `panels` chunk. Until that has
//! loaded, the diagram shows the latest event.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::causes;
use super::messages::PlaceMarks;
use crate::browser::network::saves_data;
use crate::chunks::load;
use crate::playback::Playback;
use crate::playback::summary::{Scope, Summary};
use crate::{explain, layout};

#[derive(Clone, Copy)]
pub(super) struct Explainer {
    summarize: fn(&Playback, &Scope) -> Option<Summary>,
    pub(super) place: PlaceMarks,
    pub(super) list: fn(causes::Inputs) -> AnyView,
}

fn explainer() -> Explainer {
    Explainer {
        summarize: explain::summary::summarize,
        place: layout::marks::place,
        list: causes::list,
    }
}

/// Gives a diagram its picture at rest.
#[derive(Clone, Copy)]
pub struct Resting {
    pub(super) explainer: RwSignal<Option<Explainer>>,
    pub(super) is_loading: RwSignal<bool>,
    pub(super) summary: Memo<Option<Summary>>,
    pub(super) cursor: Signal<usize>,
    /// Moves the cursor to a selected cause. Without it, the causes are plain text.
    pub(super) on_seek: Option<Callback<usize>>,
}

impl Resting {
    /// Summarizes `scope` whenever it is set. The code loads once `is_needed_soon` is true, or,
    /// for a user who saves data, with the first rejection or violation.
    pub(crate) fn new(
        playback: RwSignal<Playback>,
        cursor: Signal<usize>,
        scope: Memo<Option<Scope>>,
        is_needed_soon: Signal<bool>,
    ) -> Self {
        let (loaded, is_loading) = (RwSignal::new(None::<Explainer>), RwSignal::new(false));
        Effect::new(move |_| {
            // After a failed download, the next scope tries again.
            let events = scope.read().as_ref().map(|scope| scope.events.clone());
            let is_needed = match saves_data() {
                true => events.is_some_and(|mut events| {
                    events.any(|index| playback.read_untracked().is_decisive(index))
                }),
                false => is_needed_soon.get() || events.is_some(),
            };
            if is_needed && loaded.read_untracked().is_none() && !is_loading.get_untracked() {
                is_loading.set(true);
                spawn_local(async move {
                    let explainer = load!(panels, explainer => fn() -> Explainer).await;
                    loaded.try_set(explainer.ok().map(|explainer| explainer()));
                    is_loading.try_set(false);
                });
            }
        });
        // New events do not change a summary, but a new log does.
        let last_event_at = Memo::new(move |_| {
            let end = scope.read().as_ref().map_or(0, |scope| scope.events.end);
            playback.read().event(end.saturating_sub(1)).map_or(0, |event| event.at_ms as usize)
        });
        let summary = Memo::new(move |_| {
            last_event_at.track();
            let (scope, explainer) = (scope.get()?, loaded.get()?);
            (explainer.summarize)(&playback.read_untracked(), &scope)
        });
        Self { explainer: loaded, is_loading, summary, cursor, on_seek: None }
    }

    /// Makes the causes selectable.
    pub(crate) fn with_seek(self, on_seek: impl Fn(usize) + Send + Sync + 'static) -> Self {
        Self { on_seek: Some(Callback::new(on_seek)), ..self }
    }
}
