//! Decides between the plan on a host's screen and the room's, while edits are on their way.
//!
//! Invariant: a host's edit replaces only a plan that this browser had seen when it was made. Any other
//! plan comes from another device, and the room is right.

use protocol::hash::fnv1a_64;
use serde::{Deserialize, Serialize};

/// Bounds the stored list while a host edits offline.
const REPLACED_MAX: usize = 1_000;

/// What to do about the room's plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// The room has the plan on screen.
    Settled,
    /// The room has not replied to the last change.
    Wait,
    Send,
    /// Show the room's plan. With `is_conflict`, that drops an edit.
    Adopt {
        is_conflict: bool,
    },
}

/// The browser stores this, so that an edit is sent even after a reload. Field names must not change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanSync {
    /// The hashes of the plans that the one on screen has replaced. Empty unless an edit is unconfirmed.
    replaced: Vec<u32>,
    /// The version that the change in flight replaces.
    #[serde(skip)]
    sent_for: Option<u32>,
}

fn hash(plan: &str) -> u32 {
    fnv1a_64(plan.bytes()) as u32
}

impl PlanSync {
    pub fn has_unconfirmed_edit(&self) -> bool {
        !self.replaced.is_empty()
    }

    /// Notes that an edit has replaced `plan` on screen.
    pub fn replace(&mut self, plan: &str) {
        if self.replaced.len() == REPLACED_MAX {
            // The first one is the room's.
            self.replaced.remove(1);
        }
        self.replaced.push(hash(plan));
    }

    /// A change in flight may have been lost with the old connection.
    pub fn reconnect(&mut self) {
        self.sent_for = None;
    }

    /// After [`Decision::Send`], the caller must send `on_screen` in place of this `version`.
    pub fn decide(&mut self, on_screen: &str, in_room: &str, version: u32) -> Decision {
        if self.sent_for == Some(version) {
            return Decision::Wait;
        }
        if on_screen != in_room && self.replaced.contains(&hash(in_room)) {
            self.sent_for = Some(version);
            return Decision::Send;
        }
        let is_conflict = std::mem::take(self).has_unconfirmed_edit();
        if on_screen == in_room { Decision::Settled } else { Decision::Adopt { is_conflict } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after_edits(plans: &[&str]) -> PlanSync {
        let mut sync = PlanSync::default();
        plans.iter().for_each(|plan| sync.replace(plan));
        sync
    }

    #[test]
    fn edits_during_a_round_trip_are_sent_after_it() {
        let mut sync = after_edits(&["a"]);
        assert_eq!(sync.decide("b", "a", 1), Decision::Send);
        sync.replace("b");
        assert_eq!(
            sync.decide("a", "a", 1),
            Decision::Wait,
            "an undo is not settled by the old plan"
        );
        assert_eq!(sync.decide("a", "b", 2), Decision::Send);
        assert_eq!(sync.decide("a", "a", 3), Decision::Settled);
        assert!(!sync.has_unconfirmed_edit());
    }

    #[test]
    fn an_edit_is_sent_again_after_a_reconnect_or_a_reload() {
        let mut sync = after_edits(&["a", "b"]);
        assert_eq!(sync.decide("c", "a", 1), Decision::Send);
        let stored = serde_json::to_string(&sync).unwrap();
        assert_eq!(stored, r#"{"replaced":[2248273036,2248274341]}"#);
        sync.reconnect();
        assert_eq!(sync.decide("c", "a", 1), Decision::Send);
        let mut reloaded: PlanSync = serde_json::from_str(&stored).unwrap();
        assert_eq!(reloaded.decide("c", "b", 2), Decision::Send);
    }

    #[test]
    fn another_devices_plan_is_never_replaced() {
        assert_eq!(after_edits(&["a"]).decide("b", "x", 2), Decision::Adopt { is_conflict: true });
        assert_eq!(after_edits(&[]).decide("b", "a", 2), Decision::Adopt { is_conflict: false });
    }
}
