//! Keeps a search result in its history entry, so that it survives Back, Forward and reload.

use leptos::prelude::*;
use search::Plan;
use search::report::SearchRequest;
use serde::{Deserialize, Serialize};

use super::{Search, State};
use crate::browser::history;

#[derive(Serialize, Deserialize)]
struct Saved {
    #[serde(rename = "asked")]
    request: SearchRequest,
    state: State,
    #[serde(rename = "took_ms")]
    elapsed_ms: f64,
    is_replaying: bool,
}

impl Search {
    fn serialized(self) -> String {
        let saved = Saved {
            request: self.request(),
            state: self.state.get_untracked(),
            elapsed_ms: self.elapsed_ms.get_untracked(),
            is_replaying: self.is_replaying.get_untracked(),
        };
        serde_json::to_string(&saved).unwrap_or_default()
    }

    /// Saves the result of a search that has ended. A failure is not kept: reloading clears it.
    pub(super) fn save(self) {
        if !matches!(*self.state.read_untracked(), State::Failed(_)) {
            history::save(&self.serialized());
        }
    }

    /// Opens the replay in a new history entry.
    pub(super) fn open_replay(self) {
        self.save();
        self.is_replaying.set(true);
        history::push(&self.serialized(), Some("#replay"));
    }

    /// Restores the current entry's result, together with the settings that produced it.
    pub(super) fn restore(self) {
        let saved = history::state().and_then(|text| protocol::json::from_str::<Saved>(&text).ok());
        let Some(saved) = saved else { return };
        match saved.request.plan {
            Plan::Transfer(model) => self.transfer.set(model),
            Plan::Lease(model) => self.lease.set(model),
            Plan::Silence(model) => self.nonblocking.set(model),
        }
        if saved.request == self.request() {
            self.state.set(saved.state);
            self.elapsed_ms.set(saved.elapsed_ms);
            self.is_replaying.set(saved.is_replaying);
        }
    }
}
