//! Decides whether a fault happens at a point.

use crate::fault::{Fault, FaultKind, Point};
use crate::scenario::Faults;
use crate::scheduler::Scheduler;
use crate::time::MAX_DELAY;

/// The faults at a timer or a commit that a request is awaiting.
pub(super) const PAUSES: &[FaultKind] = &[FaultKind::Delay, FaultKind::TimeOut];
/// Every race inside the Durable Object needs such a pause, so random schedules favor them.
const PAUSE_ODDS: usize = 3;

impl Scheduler<'_> {
    /// Returns the fault that the schedule places at this point, or records the possible ones.
    pub(super) fn fault_at(&mut self, point: Point, kinds: &[FaultKind]) -> Option<Fault> {
        if !self.allows_faults {
            return None;
        }
        let count = self.occurrences.entry(point.clone()).or_default();
        *count += 1;
        let occurrence = *count;
        let is_allowed = |&kind: &FaultKind| match kind {
            // A second outage could extend the first beyond the contract's limit.
            FaultKind::Outage => self.outage.is_none(),
            _ => !matches!(self.runner.scenario.faults, Faults::OutageOf(_)),
        };
        let kinds: Vec<_> = kinds.iter().copied().filter(is_allowed).collect();
        let here = |kind| Fault { kind, point: point.clone(), occurrence, duration: None };
        let possible: Vec<_> = kinds.iter().copied().map(here).collect();

        let planned = self.schedule.faults.iter().find(|fault| {
            fault.point == point && fault.occurrence == occurrence && kinds.contains(&fault.kind)
        });
        let Some(fault) =
            planned.cloned().or_else(|| self.random_fault(&possible, kinds == PAUSES))
        else {
            self.run.possible_faults.extend(possible);
            return None;
        };
        self.run.possible_faults.clear();
        self.run.injected_faults.push(fault.clone());
        self.monitor.note_fault();
        self.restart_deadline(self.now);
        Some(fault)
    }

    fn random_fault(&mut self, possible: &[Fault], is_pause: bool) -> Option<Fault> {
        let faults = self.random_faults.as_mut()?;
        let has_room = self.run.injected_faults.len() < faults.limit && !possible.is_empty();
        let odds = if is_pause { PAUSE_ODDS } else { faults.odds };
        (has_room && faults.random.one_in(odds)).then(|| {
            let duration = Some(faults.random.duration(0, MAX_DELAY));
            // The timeout lets even a single client make more calls during the pause.
            let choices = if is_pause { &possible[1..] } else { possible };
            Fault { duration, ..faults.random.pick(choices) }
        })
    }
}
