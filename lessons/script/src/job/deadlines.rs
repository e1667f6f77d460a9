//! Derives the moments at which time changes what a job does, from its comparisons with the clock.
//!
//! A deadline can be spelled in many ways: `now+5min`, `now+300`, a stored TTL, or a timestamp that
//! went through a store. So this evaluates each comparison as a linear function of the clock, for
//! every value that its variables have or can read, and solves for the moment at which it flips.

use std::collections::BTreeSet;

use protocol::invariant::{Comparison, Condition, RuleTerm, StatedRule};
use protocol::trace::JobState;

use super::{Interpreter, ME, NOW};
use crate::{ClientCommand, Job, Script, Term, Value};

/// The longest time that a run can take: 100 years.
pub(crate) const DURATION_MAX_MS: u64 = 36_500 * 86_400_000;

/// The value of `now`, this long after the run began.
pub(super) fn clock_at(now_ms: u64) -> i64 {
    (now_ms / 1_000).cast_signed() + 1
}

/// The names of an object and of its key.
type Key<'a> = (&'a str, &'a str);

/// `rate * now + offset`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Linear {
    rate: i128,
    offset: i128,
}

/// The values that an expression can have.
type Forms = BTreeSet<Linear>;

fn constant(number: i64) -> Linear {
    Linear { rate: 0, offset: number.into() }
}

/// Every sum of one form from each term, times that term's factor.
fn sums(terms: impl Iterator<Item = (i64, Forms)>) -> Forms {
    terms.fold(Forms::from([Linear::default()]), |sums, (factor, forms)| {
        let add = |sum: &Linear, form: &Linear| Linear {
            rate: sum.rate + i128::from(factor) * form.rate,
            offset: sum.offset + i128::from(factor) * form.offset,
        };
        sums.iter().flat_map(|sum| forms.iter().map(|form| add(sum, form))).collect()
    })
}

/// A run's state, as far as it decides the deadlines.
pub(crate) struct Deadlines<'a> {
    /// The clients whose jobs have not ended.
    pub(crate) clients: &'a [(Interpreter<'a>, &'a JobState)],
    pub(crate) rules: &'a [StatedRule],
    /// A key's value, or 0 if it has none.
    pub(crate) stored: &'a dyn Fn(Key<'_>) -> i64,
}

impl<'a> Deadlines<'a> {
    /// The moments after `now_ms` at which a comparison flips, in order. Times are in ms of held
    /// time since the run began.
    pub(crate) fn after(&self, now_ms: u64) -> Vec<u64> {
        let mut moments_ms = BTreeSet::new();
        for client in self.clients {
            for it in client.0.job.lines.iter().filter_map(|line| line.condition.as_ref()) {
                let sides = [(1, &it.left), (-1, &it.right)];
                let sides = sides.map(|(sign, sum)| (sign, self.sum(*client, sum, &[])));
                moments_ms.extend(flips_ms(&sums(sides.into_iter()), it.comparison));
            }
        }
        for Condition { left, comparison, right, .. } in
            self.rules.iter().flat_map(StatedRule::comparisons)
        {
            let terms = left.iter().map(|it| (1, it)).chain(right.iter().map(|it| (-1, it)));
            let terms = terms.map(|(sign, term)| (sign * term.factor, self.rule_term(term)));
            moments_ms.extend(flips_ms(&sums(terms), comparison));
        }
        moments_ms
            .into_iter()
            .filter(|at_ms| (now_ms + 1..=DURATION_MAX_MS).contains(at_ms))
            .collect()
    }

    fn rule_term(&self, term: &RuleTerm) -> Forms {
        match &term.field {
            Some((object, key)) => self.key((object.name(), key.as_str()), &[]),
            None => Forms::from([constant(1)]),
        }
    }

    /// `path` has the keys whose values are being derived, which ends a cycle such as `n=n+1`.
    fn sum(&self, client: (Interpreter<'a>, &JobState), sum: &Value, path: &[Key<'_>]) -> Forms {
        sums(sum.terms.iter().map(|(is_negative, term)| {
            let forms = match term {
                Term::Variable(name) => self.variable(client, name.as_str(), path),
                Term::Number(number) | Term::Name(_, number) | Term::Seconds(number) => {
                    Forms::from([constant(*number)])
                }
                Term::Token(_) | Term::Read(..) => Forms::new(),
            };
            (if *is_negative { -1 } else { 1 }, forms)
        }))
    }

    /// What the variable holds, and what a read can put into it.
    fn variable(
        &self,
        (interpreter, state): (Interpreter<'a>, &JobState),
        name: &str,
        path: &[Key<'_>],
    ) -> Forms {
        let held = state.variables.iter().filter(|(own, _)| own.as_str() == name);
        let mut forms = Forms::from_iter(held.map(|(_, value)| constant(*value)));
        for request in interpreter.job.requests() {
            if let ClientCommand::Read { resource, key, .. } = &request.command
                && request.variable.as_ref().is_some_and(|own| own.as_str() == name)
            {
                forms.extend(self.key((resource.as_str(), key.as_str()), path));
            }
        }
        forms.extend(match name {
            NOW => Some(Linear { rate: 1, offset: 0 }),
            ME => Some(constant(interpreter.number)),
            _ => forms.is_empty().then(Linear::default),
        });
        forms
    }

    /// What the key holds, and each timestamp that a job can write to it.
    fn key(&self, key: Key<'_>, path: &[Key<'_>]) -> Forms {
        let stored = constant((self.stored)(key));
        let (mut forms, longer) = (Forms::from([stored]), [path, &[key]].concat());
        for client in self.clients.iter().filter(|_| !path.contains(&key)) {
            for command in client.0.job.requests().map(|request| &request.command) {
                let Some((object, own, Some(sum))) = command.update() else { continue };
                if (object.as_str(), own.as_str()) == key {
                    let is_addition = matches!(command, ClientCommand::Apply { add: true, .. });
                    let base = Forms::from([if is_addition { stored } else { Linear::default() }]);
                    let written =
                        sums([(1, base), (1, self.sum(*client, sum, &longer))].into_iter());
                    forms.extend(written.into_iter().filter(|form| form.rate != 0));
                }
            }
        }
        forms
    }
}

/// The moments at which the comparison of each form with 0 changes its result.
fn flips_ms(forms: &Forms, comparison: Comparison) -> impl Iterator<Item = u64> {
    let timed = forms.iter().filter(|form| form.rate != 0);
    timed.flat_map(move |&Linear { rate, offset }| {
        let holds = move |now: i128| comparison.compare(rate * now + offset, 0);
        let root = -offset / rate;
        let flips = (root..=root + 1).filter(move |now| holds(*now) != holds(now - 1));
        flips.filter_map(|now| u64::try_from((now - 1) * 1_000).ok())
    })
}

impl Job {
    fn reads_clock(&self) -> bool {
        self.lines.iter().any(|line| {
            let mut command = line.request().map(|request| request.command.clone());
            let sent = command.iter_mut().flat_map(ClientCommand::values_mut).map(|it| &*it);
            let compared = line.condition.iter().flat_map(|it| [&it.left, &it.right]);
            let mut terms = sent.chain(compared).flat_map(|sum| &sum.terms);
            terms.any(|(_, term)| matches!(term, Term::Variable(name) if name.as_str() == NOW))
        })
    }
}

impl Script {
    /// Whether a job of `variant` uses `now`. If none does, there are no deadlines.
    pub fn reads_clock(&self, variant: &str) -> bool {
        self.jobs_of(variant).any(Job::reads_clock)
    }
}
