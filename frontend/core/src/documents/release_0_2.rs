//! Presents what release 0.2 stored as version 0 of today's documents.
//!
//! Nothing is copied, so a browser whose storage is full still opens every scenario.

use serde::{Deserialize, Serialize};

use super::library::key_of;
use super::{DocumentId, Kind, NotSaved, Storage, Version};

/// A list of [`Scenario`].
const SCENARIOS: &str = "scenes";
/// The plan of `/room/talk`.
const TALK_PLAN: &str = "talk-plan";
const TALK_PLAN_KEY: &str = "document.plan.talk.0";

#[derive(Serialize, Deserialize)]
struct Scenario {
    /// The creation time in Unix milliseconds.
    id: u64,
    script: String,
}

impl Scenario {
    fn key(&self) -> String {
        key_of(&DocumentId { kind: Kind::Scenario, name: self.id.to_string() }, 0)
    }
}

pub(super) struct WithRelease02<'a>(pub(super) &'a dyn Storage);

impl WithRelease02<'_> {
    fn scenarios(&self) -> Vec<Scenario> {
        self.0
            .get(SCENARIOS)
            .and_then(|json| protocol::json::from_str(&json).ok())
            .unwrap_or_default()
    }
}

impl Storage for WithRelease02<'_> {
    fn keys(&self) -> Vec<String> {
        let mut keys = self.0.keys();
        keys.extend(self.scenarios().iter().map(Scenario::key));
        keys.extend(self.0.get(TALK_PLAN).map(|_| TALK_PLAN_KEY.to_owned()));
        keys
    }

    fn get(&self, key: &str) -> Option<String> {
        let (text, at_ms) = match key {
            TALK_PLAN_KEY => (self.0.get(TALK_PLAN)?, 0),
            _ if key.ends_with(".0") => {
                let scenario = self.scenarios().into_iter().find(|it| it.key() == key)?;
                (scenario.script, scenario.id)
            }
            _ => return self.0.get(key),
        };
        serde_json::to_string(&Version { text, at_ms, is_draft: false }).ok()
    }

    fn set(&self, key: &str, value: &str) -> Result<(), NotSaved> {
        self.0.set(key, value)
    }

    fn remove(&self, key: &str) {
        match key {
            TALK_PLAN_KEY => self.0.remove(TALK_PLAN),
            _ if key.ends_with(".0") => {
                let mut scenarios = self.scenarios();
                scenarios.retain(|scenario| scenario.key() != key);
                // A shorter value fits even in a full storage.
                _ = serde_json::to_string(&scenarios).map(|json| self.0.set(SCENARIOS, &json));
            }
            _ => self.0.remove(key),
        }
    }
}
