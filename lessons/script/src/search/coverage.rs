//! Judges states by the rules, and records which rules and lines the runs have exercised.

use function::opaque::{REVEALED, is_draft};
use function::{Site, SiteKind};
use protocol::invariant::{Field, StatedRule};
use rustc_hash::FxHashMap;

use super::clients::{LineResult, LineRun, Stretch};
use super::objects::Id;
use super::system::{State, System};
use super::{CLIENTS_MAX, Caveat, OBJECTS_MAX};
use crate::job::Values;

/// For each [`Stretch`], whether a run has had it.
#[derive(Default)]
pub(super) struct Lines(Vec<bool>);

impl Extend<LineRun> for Lines {
    fn extend<T: IntoIterator<Item = LineRun>>(&mut self, runs: T) {
        for LineRun { stretch, .. } in runs {
            self.0.resize(self.0.len().max(stretch + 1), false);
            self.0[stretch] = true;
        }
    }
}

impl Lines {
    /// `None` if no run has got to the site, or else whether one has succeeded there.
    fn success(&self, site: &Site, all: &[Stretch]) -> Option<bool> {
        let own = all.iter().zip(&self.0).filter(|(_, has_run)| **has_run);
        let results =
            own.filter_map(|(Stretch { call, result, passed }, _)| match *call == site.span {
                true => Some(*result == LineResult::Succeeded),
                false => passed.contains(&site.span).then_some(true),
            });
        results.max()
    }
}

/// A bit for each rule, in one state of the objects.
#[derive(Clone, Copy, Default)]
struct Findings {
    applies: u32,
    is_broken: u32,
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
    /// By the objects' states, and whether the run is over.
    findings: FxHashMap<([Id; OBJECTS_MAX], bool), Findings>,
}

impl Coverage {
    /// The position of the first rule that is broken. A rule for the end counts if the run `is_over`.
    pub(super) fn judge(
        &mut self,
        system: &System<'_>,
        state: &State,
        is_over: bool,
    ) -> Result<Option<usize>, String> {
        let findings = match self.findings.get(&(state.objects, is_over)) {
            Some(known) => *known,
            None => self.evaluate(system, state, is_over)?,
        };
        self.applied |= findings.applies;
        let mut jobs = (0..system.n_clients()).map(|client| system.job(state, client).1);
        let failed = jobs.find_map(|job| job.failed_assertion());
        let is_broken = |(position, rule): &(usize, &&StatedRule)| {
            findings.is_broken & 1 << position != 0 || failed == Some(&rule.title)
        };
        Ok(system.rules.iter().enumerate().find(is_broken).map(|(position, _)| position))
    }

    fn evaluate(
        &mut self,
        system: &System<'_>,
        state: &State,
        is_over: bool,
    ) -> Result<Findings, String> {
        let values = |field: &Field| system.value(state, field);
        let mut findings = Findings::default();
        for (position, rule) in system.rules.iter().enumerate() {
            let bit = 1 << position;
            if self.changed & bit == 0 && has_changed(system, rule, &values) {
                self.changed |= bit;
            }
            let number = |field: &Field| values(field).map_or(0, |it| it.number());
            let holds = match rule.code {
                _ if rule.is_at_end && !is_over => None,
                Some(_) => system.code.check(&rule.title, &values)?,
                None if rule.fields().iter().any(|it| is_draft(number(it))) => {
                    return Err(REVEALED.to_owned());
                }
                None => rule.applies(number).then(|| rule.holds(number)),
            };
            findings.applies |= u32::from(holds.is_some()) << position;
            findings.is_broken |= u32::from(holds == Some(false)) << position;
        }
        self.findings.insert((state.objects, is_over), findings);
        Ok(findings)
    }

    /// What no run has exercised.
    pub(super) fn caveats(&self, system: &System<'_>) -> Vec<Caveat> {
        let (mut all, stretches) = (Vec::new(), &system.clients.stretches);
        let mut checked = Vec::new();
        for site in system.code.sites() {
            let line = system.code.number_of(site.span);
            let results = [&self.searched, &self.finished].map(|it| it.success(site, stretches));
            all.push(match (&site.kind, results) {
                (SiteKind::Assertion(title), [Some(_), _]) => {
                    checked.push(&**title);
                    continue;
                }
                (_, [Some(true), _]) => continue,
                (_, [_, Some(true)]) => Caveat::LineBeyondBound(line),
                (SiteKind::Exit(_), _) => Caveat::ExitNeverTaken(line),
                (_, [None, None]) => Caveat::LineNeverRan(line),
                _ => Caveat::RequestNeverSucceeded(line),
            });
        }
        all.dedup();
        for (position, rule) in system.rules.iter().enumerate().rev() {
            if checked.contains(&rule.title.as_str()) {
                continue;
            } else if self.applied & 1 << position == 0 {
                all.insert(0, Caveat::RuleNeverApplied(rule.title.clone()));
            } else if self.changed & 1 << position == 0 {
                all.insert(0, Caveat::RuleNeverChanged(rule.title.clone()));
            }
        }
        let clients = 0..system.n_clients();
        let idle = clients.clone().filter(|client| {
            clients
                .clone()
                .any(|it| self.ends_idle[it] && system.renamer.are_interchangeable(it, *client))
        });
        all.extend(idle.map(|client| Caveat::EndsIdle(system.name(client).to_owned())));
        all.sort_by_key(|caveat| !caveat.is_inconclusive());
        all
    }
}

/// Whether a value that the rule compares differs from that in the first state.
fn has_changed(system: &System<'_>, rule: &StatedRule, values: Values<'_>) -> bool {
    let terms = rule.left.iter().chain(&rule.right).filter_map(|term| term.field.clone());
    // A key that has no value counts as 0.
    let is_same = |field: &Field| match (values(field), system.value(&system.first, field)) {
        (Some(value), None) | (None, Some(value)) => value == protocol::fence::Column::Number(0),
        (now, first) => now == first,
    };
    !terms.chain(system.code.checked_fields(&rule.title)).all(|field| is_same(&field))
}
