//! What the player has achieved in a challenge with their own moves.
//!
//! An attack is the player's own if they made each of its moves in this browser. A URL can't tell,
//! because a reload and a shared link look the same.

use leptos::prelude::*;

use crate::browser::storage::{self, Progress};

/// A challenge's saved progress counts these two steps.
const BROKEN: usize = 1;
const FIXED: usize = 2;
/// How many attacks stay recognizable, for other tabs and the Back button.
const ATTACKS_MAX: usize = 20;

#[derive(Clone, Copy)]
pub(super) struct Record {
    /// `None` for a presenter, whose moves are a demonstration and are not saved.
    slug: StoredValue<Option<String>>,
    /// The latest attacks, newest first.
    attacks: RwSignal<Vec<Vec<String>>>,
    /// The shortest win. It can be empty even if `reached` counts a win.
    pub(super) best: RwSignal<Vec<String>>,
    reached: RwSignal<usize>,
}

impl Record {
    pub(super) fn load(slug: Option<&str>) -> Self {
        let reached = slug.and_then(|slug| Some(storage::all_progress().get(slug)?.step));
        Self {
            slug: StoredValue::new(slug.map(str::to_owned)),
            attacks: RwSignal::new(slug.map(storage::attacks).unwrap_or_default()),
            best: RwSignal::new(slug.map(storage::best_win).unwrap_or_default()),
            reached: RwSignal::new(reached.unwrap_or(0)),
        }
    }

    pub(super) fn is_own(self, attack: &[String]) -> bool {
        self.slug.read_value().is_none()
            || self.best.read().starts_with(attack)
            || self.attacks.read().iter().any(|own| own.starts_with(attack))
    }

    pub(super) fn has_broken(self) -> bool {
        self.reached.get() >= BROKEN
    }

    pub(super) fn has_fixed(self) -> bool {
        self.reached.get() >= FIXED
    }

    /// Records the last move of `attack`, if the player made the earlier ones too.
    pub(super) fn add_move(self, attack: &[String], is_won: bool) {
        let Some(slug) = self.slug.get_value() else { return };
        if !attack.split_last().is_some_and(|(_, earlier)| self.is_own(earlier)) {
            return;
        }
        let add = |attacks: &mut Vec<Vec<String>>| {
            attacks.retain(|other| !attack.starts_with(other));
            attacks.insert(0, attack.to_vec());
            attacks.truncate(ATTACKS_MAX);
        };
        // Storage may be blocked, or may have another tab's attacks.
        self.attacks.update(add);
        storage::update_attacks(&slug, add);
        if is_won {
            self.best.set(storage::save_win(&slug, attack.to_vec()));
            self.reach(BROKEN);
        }
    }

    /// Records that the player chose the right fix after `attack`.
    pub(super) fn add_fix(self, attack: &[String]) {
        if self.has_broken() && self.is_own(attack) {
            self.reach(FIXED);
        }
    }

    fn reach(self, step: usize) {
        let Some(slug) = self.slug.get_value() else { return };
        storage::save_progress(&slug, Progress { step, of: FIXED }, None);
        self.reached.update(|reached| *reached = step.max(*reached));
    }
}
