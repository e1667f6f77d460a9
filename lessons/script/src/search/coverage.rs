//! Judges states by the script's rules, and records which rules and lines the runs have exercised.

use protocol::invariant::{Field, StatedRule};

use super::clients::{LineResult, LineRun};
use super::system::{State, System};
use super::{CLIENTS_MAX, Caveat};

/// For each client, a bit for each line of its job.
#[derive(Default)]
pub(super) struct Lines {
    ran: [u32; CLIENTS_MAX],
    succeeded: [u32; CLIENTS_MAX],
}

impl Extend<LineRun> for Lines {
    fn extend<T: IntoIterator<Item = LineRun>>(&mut self, runs: T) {
        for LineRun { client, line, result, exit } in runs {
            let exit = exit.map_or(0, |exit| 1 << exit);
            self.ran[client] |= 1 << line | exit;
            self.succeeded[client] |= u32::from(result == LineResult::Succeeded) << line | exit;
        }
    }
}

#[derive(Default)]
pub(super) struct Coverage {
    /// The lines within the bound on attempts.
    pub(super) searched: Lines,
    /// The lines in fair runs.
    pub(super) finished: Lines,
    /// The clients that were idle at the end of some run.
    pub(super) ends_idle: [bool; CLIENTS_MAX],
    /// A bit for each rule that was due while its condition was true.
    applied: u32,
    /// A bit for each rule that compares a value which some run has changed.
    changed: u32,
}

impl Coverage {
    /// The position of the first rule that is broken. A rule for the end counts if the run `is_over`.
    pub(super) fn judge(
        &mut self,
        system: &System<'_>,
        state: &State,
        is_over: bool,
    ) -> Option<usize> {
        let value_in = |state: &State, (object, key): &Field| {
            system.value(state, (object.name(), key.as_str()))
        };
        let value = |field: &Field| value_in(state, field);
        let has_changed = |rule: &StatedRule| {
            let mut fields = rule.left.iter().chain(&rule.right).filter_map(|it| it.field.as_ref());
            fields.any(|field| value(field) != value_in(&system.first, field))
        };
        for (position, rule) in system.script.rules.iter().enumerate() {
            let bit = 1 << position;
            if self.changed & bit == 0 && has_changed(rule) {
                self.changed |= bit;
            }
            if (is_over || !rule.is_at_end) && rule.applies(value) {
                self.applied |= bit;
                if !rule.holds(value) {
                    return Some(position);
                }
            }
        }
        None
    }

    /// What no run has exercised.
    pub(super) fn caveats(&self, system: &System<'_>) -> Vec<Caveat> {
        let mut all = Vec::new();
        for (position, rule) in system.script.rules.iter().enumerate() {
            if self.applied & 1 << position == 0 {
                all.push(Caveat::RuleNeverApplied(rule.title.clone()));
            } else if self.changed & 1 << position == 0 {
                all.push(Caveat::RuleNeverChanged(rule.title.clone()));
            }
        }
        let interpreters = &system.clients.interpreters;
        for job in &system.script.jobs {
            let own = || (0..interpreters.len()).filter(|it| interpreters[*it].job == job);
            for (index, line) in job.lines.iter().enumerate().filter(|_| own().count() > 0) {
                let has = |bits: [u32; CLIENTS_MAX]| own().any(|it| bits[it] & 1 << index != 0);
                all.push(match (has(self.searched.ran), has(self.finished.ran)) {
                    _ if has(self.searched.succeeded) => continue,
                    _ if has(self.finished.succeeded) => Caveat::LineBeyondBound(line.number),
                    (false, false) => Caveat::LineNeverRan(line.number),
                    _ => Caveat::RequestNeverSucceeded(line.number),
                });
            }
        }
        let idle = (0..system.n_clients()).filter(|client| self.ends_idle[*client]);
        all.extend(idle.map(|client| Caveat::EndsIdle(system.name(client).to_owned())));
        all.sort_by_key(|caveat| !caveat.is_inconclusive());
        all
    }
}
