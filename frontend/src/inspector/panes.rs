//! The contents of the dock's tabs. They are in the `panels` chunk.

use frontend_core::playback::Snapshot;
use leptos::prelude::*;
use protocol::ids::NodeId;

use super::objects::Objects;
use super::request_list::Requests;
use super::state::LazyInspector;
use crate::client::lab_view::LabView;
use crate::components::source::Source;
use crate::components::transcript::Transcript;

/// For how many events the Source tab keeps showing a decision.
const DECISION_LOOKBACK: usize = 12;

#[derive(Clone, Copy)]
pub(super) struct PaneInputs {
    pub(super) lab_view: LabView,
    pub(super) snapshot: Memo<Snapshot>,
    pub(super) inspector: LazyInspector,
    /// Limits the Objects tab to one object.
    pub(super) object: RwSignal<Option<NodeId>>,
    /// Moves the cursor.
    pub(super) on_seek: Callback<usize>,
}

/// Renders the tab with this ID.
pub(super) fn content(id: &str, inputs: PaneInputs) -> AnyView {
    let PaneInputs { lab_view, snapshot, inspector, object, on_seek } = inputs;
    let LabView { playback, cursor, .. } = lab_view;
    match id {
        "requests" => inspector.get().map(|inspector| view! { <Requests inspector /> }).into_any(),
        "tables" => inspector
            .get()
            .map(|inspector| view! { <Objects inspector snapshot selected=object /> })
            .into_any(),
        "source" => {
            let decided_by = Memo::new(move |_| {
                playback.with(|log| {
                    let recent = (0..cursor.get()).rev().take(DECISION_LOOKBACK);
                    recent
                        .filter_map(|index| log.event(index))
                        .find_map(|event| event.decided_by.clone())
                })
            });
            view! { <Source decided_by /> }.into_any()
        }
        _ => view! { <Transcript playback cursor on_seek /> }.into_any(),
    }
}
