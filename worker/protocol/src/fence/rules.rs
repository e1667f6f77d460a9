//! Gets and sets the fence's rules by name. The `switches!` macro cannot generate this code,
//! because `guard` and `store` are not booleans.
//!
//! Invariant: every rule can be read and set, and `published` matches the paper.

use super::{FenceRules, Guard, Store};
use crate::rules::{BadRule, RuleValue, Rules};

impl Rules for FenceRules {
    fn published() -> Self {
        Self {
            guard: Guard::Strict,
            fence_per_lease: false,
            atomic_write: false,
            remember_write_ids: false,
            check_sequence: false,
            fence_reads: false,
            check_version: false,
            store: Store::Own,
            token_in_file: false,
            notice_lost_storage: false,
        }
    }

    fn repaired() -> Self {
        Self {
            guard: Guard::Claimed,
            fence_per_lease: true,
            atomic_write: true,
            remember_write_ids: true,
            check_sequence: true,
            fence_reads: true,
            check_version: true,
            store: Store::Own,
            token_in_file: true,
            notice_lost_storage: true,
        }
    }

    fn entries(&self) -> Vec<(&'static str, RuleValue)> {
        vec![
            ("guard", RuleValue::Choice(self.guard.as_str().to_owned())),
            ("fence_per_lease", RuleValue::Switch(self.fence_per_lease)),
            ("atomic_write", RuleValue::Switch(self.atomic_write)),
            ("remember_write_ids", RuleValue::Switch(self.remember_write_ids)),
            ("check_sequence", RuleValue::Switch(self.check_sequence)),
            ("fence_reads", RuleValue::Switch(self.fence_reads)),
            ("check_version", RuleValue::Switch(self.check_version)),
            ("store", RuleValue::Choice(self.store.as_str().to_owned())),
            ("token_in_file", RuleValue::Switch(self.token_in_file)),
            ("notice_lost_storage", RuleValue::Switch(self.notice_lost_storage)),
        ]
    }

    fn set(&mut self, rule: &str, value: &RuleValue) -> Result<(), BadRule> {
        let bad = |allowed: &str| BadRule { rule: rule.to_owned(), allowed: allowed.to_owned() };
        if rule == "guard" {
            let RuleValue::Choice(choice) = value else {
                return Err(bad("\"none\", \"at_least\", \"strict\" or \"claimed\""));
            };
            self.guard = choice.parse().map_err(|_| bad("none, at_least, strict or claimed"))?;
            return Ok(());
        }
        if rule == "store" {
            let RuleValue::Choice(choice) = value else {
                return Err(bad("\"own\", \"table\" or \"bucket\""));
            };
            self.store = choice.parse().map_err(|_| bad("own, table or bucket"))?;
            return Ok(());
        }
        let switch = match rule {
            "fence_per_lease" => &mut self.fence_per_lease,
            "atomic_write" => &mut self.atomic_write,
            "remember_write_ids" => &mut self.remember_write_ids,
            "check_sequence" => &mut self.check_sequence,
            "fence_reads" => &mut self.fence_reads,
            "check_version" => &mut self.check_version,
            "token_in_file" => &mut self.token_in_file,
            "notice_lost_storage" => &mut self.notice_lost_storage,
            _ => {
                let names = self.entries().into_iter().map(|(name, _)| name);
                return Err(bad(&names.collect::<Vec<_>>().join(", ")));
            }
        };
        let RuleValue::Switch(on) = value else { return Err(bad("true or false")) };
        *switch = *on;
        Ok(())
    }
}
