//! Keeps a search result in its history entry, so that it survives Back, Forward and reload.

use leptos::prelude::*;
use model_checker::ModelChoice;
use model_checker::report::SearchRequest;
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

impl Saved {
    fn read(text: &str) -> Option<Self> {
        let mut saved: serde_json::Value = serde_json::from_str(text).ok()?;
        // Release 0.2 stored the rules beside the counterexample.
        if let Some(broken) = saved.get_mut("state")?.get_mut("Broken")
            && let Some(rules) = broken.as_object_mut()?.remove("relevant_rules")
        {
            broken.get_mut("found")?.as_object_mut()?.insert("relevant_rules".to_owned(), rules);
        }
        protocol::json::from_value(&saved).ok()
    }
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
        let Some(saved) = history::state().and_then(|text| Saved::read(&text)) else { return };
        match saved.request.plan {
            ModelChoice::Transfer(model) => self.transfer.set(model),
            ModelChoice::Lease(model) => self.lease.set(model),
            ModelChoice::Nonblocking(model) => self.nonblocking.set(model),
        }
        if saved.request == self.request() {
            self.state.set(saved.state);
            self.elapsed_ms.set(saved.elapsed_ms);
            self.is_replaying.set(saved.is_replaying);
        }
    }
}

#[cfg(test)]
mod tests {
    use model_checker::explorer::Progress;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_result_of_release_0_2_keeps_its_cause() {
        let request = SearchRequest {
            plan: ModelChoice::Transfer(model_checker::TransferModel::default()),
            invariant: None,
        };
        let found = json!({
            "progress": Progress::default(), "claims": [], "meanings": [], "steps": [],
            "replay": null, "why_not": null,
        });
        let state = json!({ "Broken": { "found": found, "relevant_rules": ["abort_tombstone"] } });
        let old =
            json!({ "asked": request, "state": state, "took_ms": 1.0, "is_replaying": false });
        let saved = Saved::read(&old.to_string()).unwrap();
        let State::Broken { counterexample } = &saved.state else { panic!("{:?}", saved.state) };
        assert_eq!(counterexample.relevant_rules, Some(vec!["abort_tombstone".to_owned()]));
        let again = Saved::read(&serde_json::to_string(&saved).unwrap()).unwrap();
        assert_eq!(again.state, saved.state);
    }
}
