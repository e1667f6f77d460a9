//! Finds the moments at which time changes what a statement does.
//!
//! The parser lets a timestamp be compared only with `now()` and constant intervals. So each comparison
//! is linear in the time, and flips at one moment for each row.

use crate::expression::Scope;
use crate::{Database, Datum, Expression, Operator, Statement};

impl Statement {
    /// Whether the time can change what it does.
    pub fn reads_clock(&self) -> bool {
        !self.time_comparisons().is_empty()
    }

    fn time_comparisons(&self) -> Vec<&Expression> {
        let (mut open, mut found) = (self.expressions(), Vec::new());
        while let Some(expression) = open.pop() {
            use Operator::{AtMost, Less};
            match expression {
                Expression::Apply(Less | AtMost, _)
                    if expression.has(&|it| *it == Expression::Now) =>
                {
                    found.push(expression);
                }
                _ => open.extend(expression.operands()),
            }
        }
        found
    }
}

impl Database {
    /// The moments after `now_ms` at which one of a statement's comparisons flips for some row, whether
    /// or not that row is committed.
    pub fn deadlines_ms(&self, statement: &Statement, now_ms: i64) -> Vec<i64> {
        let found = statement.table.as_ref().and_then(|name| self.schema.table(name).ok());
        let Some((position, table)) = found else { return Vec::new() };
        let mut all = Vec::new();
        for comparison in statement.time_comparisons() {
            let flips = self.versions(position).filter_map(|row| {
                flip_ms(comparison, Scope { table: Some(table), row, now_ms, ..Scope::default() })
            });
            all.extend(flips);
        }
        all
    }
}

fn flip_ms(comparison: &Expression, scope: Scope<'_>) -> Option<i64> {
    let at = |now_ms, expression| Scope { now_ms, ..scope }.evaluate(expression).ok();
    let difference = Expression::Apply(Operator::Subtract, comparison.operands().to_vec());
    let (Datum::Integer(now), Datum::Integer(next)) =
        (at(scope.now_ms, &difference)?, at(scope.now_ms + 1, &difference)?)
    else {
        return None;
    };
    let equal_ms = scope.now_ms - now.checked_div(next - now)?;
    (equal_ms..=equal_ms + 1)
        .find(|ms| *ms > scope.now_ms && at(*ms, comparison) != at(ms - 1, comparison))
}
