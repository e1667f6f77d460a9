//! The moments at which time changes what a job does, or what a rule finds. A
//! [`Lookahead`] derives them from the comparisons with the clock.

use function::{Lookahead, START_MS};
use protocol::invariant::{Condition, RuleTerm, StatedRule};
use protocol::trace::ObjectRecord;

use super::rules::{Stored, Values};
use super::{Code, Interpreter, JobRun};

/// The longest time that a run can take: 100 years.
pub(crate) const DURATION_MAX_MS: u64 = 36_500 * 86_400_000;

/// The moments after `now_ms` at which a comparison flips, in order. `clients` are those whose jobs have
/// not ended, and `rules` are the script's own. Times are in ms of held time since the run began.
pub(crate) fn deadlines_ms(
    clients: &[(Interpreter<'_>, &JobRun)],
    rules: &[StatedRule],
    values: Values<'_>,
    now_ms: u64,
) -> Vec<u64> {
    let code = clients.first().map(|(interpreter, _)| interpreter.code);
    let Some(code) = code.filter(|it| it.model.program.reads_clock()) else { return Vec::new() };
    let functions = Vec::from_iter(clients.iter().map(|(it, _)| it.declared.function));
    let mut stored = Stored { code, values };
    let mut lookahead =
        Lookahead::new(&code.model, &functions, &mut stored, START_MS + now_ms.cast_signed());
    for process in clients.iter().filter_map(|(_, run)| run.process()) {
        lookahead.follow(process.clone());
    }
    let term = |sign: i64, RuleTerm { factor, field, .. }: &RuleTerm| match field {
        None => (sign * factor, None),
        Some(field @ (node, key)) => match code.nodes.iter().position(|own| own == node) {
            Some(object) if code.field(object, key.as_str()).is_some() => {
                (sign * factor, Some((object, key.as_str().into())))
            }
            // No job changes it.
            _ => (sign * factor.saturating_mul(values(field).map_or(0, |it| it.number())), None),
        },
    };
    for Condition { left, comparison, right, .. } in rules.iter().flat_map(StatedRule::comparisons)
    {
        let terms = left.iter().map(|it| term(1, it)).chain(right.iter().map(|it| term(-1, it)));
        lookahead
            .compare_sum(&Vec::from_iter(terms), &|order| comparison.compare(order as i128, 0));
    }
    let moments_ms = lookahead.moments_ms().into_iter().map(|at| (at - START_MS).unsigned_abs());
    moments_ms.filter(|at_ms| *at_ms <= DURATION_MAX_MS).collect()
}

/// When a stored value next changes by itself, because a payment settles or a cache's key expires.
pub(crate) fn next_change_ms(record: &ObjectRecord) -> Option<u64> {
    match record {
        ObjectRecord::Provider(provider) => provider.next_settlement_ms(),
        ObjectRecord::Cache(cache) => cache.next_expiry_ms(),
        _ => None,
    }
}

/// See [`Code::longest_ttl_ms`].
pub(super) fn longest_ttl_ms(code: &Code) -> u64 {
    let functions = Vec::from_iter(code.model.clients.iter().map(|client| client.function));
    let mut stored = Stored { code, values: &|_| None };
    Lookahead::new(&code.model, &functions, &mut stored, START_MS).longest_ttl_ms()
}
