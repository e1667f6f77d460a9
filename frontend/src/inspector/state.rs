//! The reactive state that the inspectors share.
//!
//! Invariant: the lab's ID is a credential, so the inspectors display [`LAB_PLACEHOLDER`] instead.
//! The ID appears only in a copied `curl` command, and rooms do not offer that command.

use frontend_core::playback::RESENDER;
use frontend_core::requests::calls::Calls;
use frontend_core::requests::rows::{Row, rows};
use leptos::prelude::*;

use super::element_ids::DETAILS_ID;
use crate::browser::focus::{focus, when_painted};
use crate::browser::scroll::after_paint;
use crate::client::lab_view::{LabView, Mode};
use crate::room::context::InRoom;
use crate::session::{Recorder, Session};

pub(super) const LAB_PLACEHOLDER: &str = "{lab}";

/// The length of a lab's read-only ID.
const READ_ONLY_ID_LENGTH: usize = 64;

/// What the page can know about its lab, and do to it.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Access {
    Starting,
    /// Full access to the live lab with this ID.
    Owner(String),
    ReadOnly,
    Simulated,
    Recording,
}

#[derive(Clone, Copy)]
pub(super) struct Inspector {
    pub(super) lab_view: LabView,
    pub(super) access: Memo<Access>,
    pub(super) is_in_room: bool,
    pub(super) is_at_goal: Signal<bool>,
    /// The lab's generation and its calls.
    calls: Memo<(u32, Calls)>,
    pub(super) rows: Memo<Vec<Row>>,
    /// The key of the open call.
    pub(super) selected: RwSignal<Option<String>>,
    /// The key of the call being edited, and the editor's text. It survives a change of tab.
    pub(super) draft: RwSignal<Option<(String, String)>>,
    pub(super) on_seek: Callback<usize>,
    /// The session that records resent requests in its script.
    pub(super) recorder: Option<Session>,
    /// How many resent requests there were before the one that the user is waiting for.
    n_resent_before: StoredValue<Option<usize>>,
}

fn resent(rows: &[Row]) -> impl Iterator<Item = &Row> {
    rows.iter().filter(|row| row.call.from.as_ref().is_some_and(|from| from.name() == RESENDER))
}

impl Inspector {
    fn new(LazyInspector { lab_view, on_seek, is_at_goal, selected, .. }: LazyInspector) -> Self {
        let access = Memo::new(move |_| match lab_view.mode.get() {
            Mode::Ready | Mode::Starting => Access::Starting,
            Mode::Live(lab) if lab.len() == READ_ONLY_ID_LENGTH => Access::ReadOnly,
            Mode::Live(lab) => Access::Owner(lab),
            Mode::Preview | Mode::Simulated if lab_view.driver().is_some() => Access::Simulated,
            Mode::Preview | Mode::Simulated | Mode::Recorded => Access::Recording,
        });
        let calls = Memo::new_owning(move |previous: Option<(u32, Calls)>| {
            let previous = previous.filter(|(generation, _)| lab_view.is_current(*generation));
            let (_, mut calls) = previous.unwrap_or_default();
            calls.update(&lab_view.playback.read());
            ((lab_view.generation(), calls), true)
        });
        let rows = Memo::new(move |_| {
            let is_live = matches!(lab_view.mode.get(), Mode::Live(_));
            calls.with(|(_, calls)| match lab_view.driver() {
                Some(driver) => rows(calls, &driver.traffic().read(), is_live),
                None => rows(calls, &[], is_live),
            })
        });
        let draft = RwSignal::new(None);
        Effect::new(move |_| is_at_goal.get().then(|| draft.set(None)));
        // A new lab reuses the IDs of RPCs.
        Effect::watch(move || lab_view.mode.track(), move |(), _, _| selected.set(None), false);
        let is_in_room = use_context::<InRoom>().is_some();
        let recorder = use_context::<Recorder>().map(|Recorder(session)| session);
        let n_resent_before = StoredValue::new(None);
        Effect::new(move |_| {
            let rows = rows.read();
            if let Some(row) = n_resent_before.get_value().and_then(|n| resent(&rows).nth(n)) {
                n_resent_before.set_value(None);
                let key = row.call.key.clone();
                // After the change of lab above, which can happen at the same moment.
                after_paint(move || {
                    selected.try_set(Some(key));
                    when_painted(|| focus(DETAILS_ID));
                });
            }
        });
        Self {
            lab_view,
            access,
            is_in_room,
            is_at_goal,
            calls,
            rows,
            selected,
            draft,
            on_seek,
            recorder,
            n_resent_before,
        }
    }

    /// Opens the next resent request once it is in the log, which may be a new lab's.
    pub(super) fn select_next_resent(self) {
        self.n_resent_before.set_value(Some(resent(&self.rows.read_untracked()).count()));
    }

    /// Selects the call that a request or response ID belongs to.
    pub(super) fn select_message(self, id: &str) {
        let key = self.calls.with_untracked(|(_, calls)| Some(calls.by_id(id)?.key.clone()));
        self.selected.set(key);
    }

    pub(super) fn redact(self, text: &str) -> String {
        match self.access.get_untracked() {
            Access::Owner(lab) => text.replace(&lab, LAB_PLACEHOLDER),
            _ => text.to_owned(),
        }
    }
}

/// Creates the inspector on first use, so that its code stays in the `panels` chunk.
#[derive(Clone, Copy)]
pub(super) struct LazyInspector {
    lab_view: LabView,
    on_seek: Callback<usize>,
    is_at_goal: Signal<bool>,
    /// The key of the open call.
    pub(super) selected: RwSignal<Option<String>>,
    /// Owns the inspector, which must outlive the tab that first uses it.
    owner: StoredValue<Owner>,
    created: StoredValue<Option<Inspector>>,
}

impl LazyInspector {
    pub(super) fn new(
        lab_view: LabView,
        on_seek: Callback<usize>,
        is_at_goal: Signal<bool>,
    ) -> Self {
        Self {
            lab_view,
            on_seek,
            is_at_goal,
            selected: RwSignal::new(None),
            owner: StoredValue::new(Owner::new()),
            created: StoredValue::new(None),
        }
    }

    /// Returns `None` once the dock has been removed.
    pub(super) fn get(self) -> Option<Inspector> {
        let owner = self.owner.try_get_value()?;
        if self.created.get_value().is_none() {
            self.created.set_value(Some(owner.with(|| Inspector::new(self))));
        }
        self.created.get_value()
    }
}
