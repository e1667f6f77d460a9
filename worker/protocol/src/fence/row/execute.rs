//! Executes a statement on a resource's row.
//!
//! Invariant: a statement takes one step and reads none of the resource's rules. A rejected
//! statement changes nothing.

use core::mem::discriminant;

use super::{Change, Column, Columns, Filter, Modify, RowStatement, Select};
use crate::fence::{Events, FenceReply, FencedResource, token};
use crate::ids::{Label, Value};
use crate::invariant::Comparison;
use crate::trace::{DecidedBy, TraceKind, decided};

struct Rejection {
    reply: FenceReply,
    /// The first filter that is false.
    filter: Option<Box<Filter>>,
    decided_by: Option<DecidedBy>,
}

impl From<FenceReply> for Rejection {
    fn from(reply: FenceReply) -> Self {
        Self { reply, filter: None, decided_by: decided!("row_statement") }
    }
}

fn invalid(reason: String) -> Rejection {
    FenceReply::Invalid { reason }.into()
}

impl FencedResource {
    pub(in crate::fence) fn select(&self, select: Select, events: &mut Events) -> FenceReply {
        let statement = Box::new(RowStatement::from(select));
        if let Err(rejection) = self.check_claim(&statement) {
            return self.reject(statement, rejection, events);
        }
        let columns = self.record.row.clone();
        events.push((TraceKind::RowSelected { statement, columns: columns.clone() }, None));
        FenceReply::Selected { columns }
    }

    pub(in crate::fence) fn modify(&mut self, modify: Modify, events: &mut Events) -> FenceReply {
        let result = changed(self.record.row.as_ref(), &modify);
        let statement = Box::new(RowStatement::from(modify));
        match self.check_claim(&statement).and(result) {
            Ok(after) => {
                let before = core::mem::replace(&mut self.record.row, after.clone());
                let kind = TraceKind::RowModified { statement, before, after: after.clone() };
                events.push((kind, decided!("row_statement")));
                FenceReply::Modified { columns: after }
            }
            Err(rejection) => self.reject(statement, rejection, events),
        }
    }

    /// The fencing check: a token must equal that of its lease's latest claim.
    fn check_claim(&self, statement: &RowStatement) -> Result<(), Rejection> {
        let Some(presented) = statement.token else { return Ok(()) };
        let mark = statement.lease.as_ref().map(|lease| self.mark(&format!("lease/{lease}")));
        let mark = mark.unwrap_or_default();
        let claimed = token(mark.claimed);
        // Token 0 means "unclaimed" and is never granted.
        let reply = if presented == claimed && mark.claimed > 0 {
            return Ok(());
        } else if presented < claimed {
            FenceReply::Fenced { presented, high_water_mark: token(mark.high_water_mark) }
        } else {
            FenceReply::NotClaimed { presented, claimed }
        };
        Err(Rejection { reply, filter: None, decided_by: decided!("row_fence") })
    }

    fn reject(
        &self,
        statement: Box<RowStatement>,
        Rejection { reply, filter, decided_by }: Rejection,
        events: &mut Events,
    ) -> FenceReply {
        let (fence, reason) = match &reply {
            FenceReply::Fenced { high_water_mark: fence, .. }
            | FenceReply::NotClaimed { claimed: fence, .. } => (Some(*fence), None),
            FenceReply::Invalid { reason } => (None, Some(reason.clone())),
            _ => (None, None),
        };
        let (outcome, columns) = (<&str>::from(&reply).into(), self.record.row.clone());
        let filter = filter.map(|it| *it);
        let kind = TraceKind::RowRejected { statement, outcome, filter, fence, reason, columns };
        events.push((kind, decided_by));
        reply
    }
}

/// The row after the statement. As in SQL, an unknown column or a type error is reported even if a
/// filter is false, but an overflow only if the change is computed.
fn changed(row: Option<&Columns>, modify: &Modify) -> Result<Option<Columns>, Rejection> {
    if let Some(reason) = modify.problem() {
        return Err(invalid(reason));
    }
    let Modify { change, filters, .. } = modify;
    let row = match (change, row) {
        (Change::Insert(columns), None) => return Ok(Some(columns.clone())),
        (Change::Insert(_), Some(_)) => return Err(FenceReply::Exists.into()),
        (_, None) => return Err(FenceReply::NotFound.into()),
        (_, Some(row)) => row,
    };
    let (mut after, mut overflow) = (row.clone(), None);
    for (name, operand) in change.operands() {
        let value = match (change, column(row, name)?, operand) {
            (Change::Set(_), _, value) => value,
            (_, Column::Null, _) => Column::Null,
            (_, Column::Number(value), Column::Number(amount)) => {
                let sum = value.saturating_add(amount);
                overflow = overflow.or(Value::try_from(sum).err().map(|error| (name, error)));
                Column::Number(sum)
            }
            (_, value, _) => {
                return Err(invalid(format!("column `{name}` is {value}: add only to a number")));
            }
        };
        after.insert(name.clone(), value);
    }
    let mut failed = None;
    for filter in filters {
        if !holds(filter, column(row, &filter.column)?)? {
            failed.get_or_insert_with(|| Box::new(filter.clone()));
        }
    }
    if failed.is_some() {
        return Err(Rejection { filter: failed, ..FenceReply::Unmatched.into() });
    }
    match overflow {
        Some((name, error)) => Err(invalid(format!("column `{name}`: {error}"))),
        None => Ok((*change != Change::Delete).then_some(after)),
    }
}

fn column<'a>(row: &'a Columns, name: &Label) -> Result<&'a Column, Rejection> {
    row.get(name).ok_or_else(|| invalid(format!("the row has no column `{name}`: check the name")))
}

fn holds(filter: &Filter, stored: &Column) -> Result<bool, Rejection> {
    let Filter { column, comparison, value } = filter;
    if !matches!(comparison, Comparison::Equal | Comparison::Unequal) {
        if *stored == Column::Null || *value == Column::Null {
            return Ok(false);
        }
        if discriminant(stored) != discriminant(value) {
            return Err(invalid(format!(
                "column `{column}` is {stored}, which has no order with {value}: compare values \
                 of one type"
            )));
        }
    }
    Ok(comparison.compare(stored.cmp(value) as i128, 0))
}
