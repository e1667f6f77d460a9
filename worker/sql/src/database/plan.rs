//! What PostgreSQL leaves open about a statement: the order of its rows, and what happens between them.
//!
//! By default, a statement visits its rows in the order of their primary keys, and runs to its end unless it
//! meets a lock. A search tries each other [`Plan`] that can change a result.

use serde::{Deserialize, Serialize};

use super::execution::snapshot;
use super::insert::is_target;
use super::{Database, Transaction};
use crate::{Action, Datum, Error, Expression, Locking, Statement};

/// How one statement departs from the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlPlan"))]
pub struct Plan {
    /// It visits this many of its rows last instead of first, as far as its `ORDER BY` allows.
    pub rotation: u8,
    /// It stalls after this many rows, with their locks, and goes on when its client sends it again.
    pub stall: Option<u8>,
}

/// The values of each field of a [`Plan`] that are worth trying.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    /// Between them, they put each row first, and each pair of rows in both orders.
    pub rotations: Vec<u8>,
    /// The stalls.
    pub stalls: Vec<u8>,
}

impl Plan {
    /// Whether it changes nothing.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl Database {
    /// The choices for a statement that is about to begin. `all` has every statement that a client may send.
    ///
    /// # Errors
    /// Fails if the statement would.
    pub fn choices<'a>(
        &self,
        (client, number): (&str, Option<u32>),
        (statement, parameters): (&Statement, &[Datum]),
        mut all: impl Iterator<Item = &'a Statement>,
        now_ms: i64,
    ) -> Result<Choices, Error> {
        let mut own = self.transactions.iter().filter(|it| it.connection.client == client);
        let has_begun = own.clone().any(|it| it.waiting.is_some());
        let implicit = Transaction::new(Default::default(), now_ms);
        let own = number.map_or(Some(&implicit), |number| own.find(|it| it.is(client, number)));
        let (Some(own), Some(_), false) = (own, &statement.table, has_begun) else {
            return Ok(Choices::default());
        };
        let table = self.table_of(statement)?.1;
        let rows = |rotation| snapshot(self, own, statement, parameters, rotation);
        let (n_rows, rotations) = if let Action::Insert { rows, .. } = &statement.action {
            (rows.len(), Vec::new())
        } else {
            let usual = rows(0)?;
            let others = (1..).take(usual.len().saturating_sub(1));
            let differs =
                |it: &u8| !statement.is_aggregate() && rows(*it).is_ok_and(|it| it != usual);
            (usual.len(), others.filter(differs).collect())
        };
        if n_rows == 0 || matches!(statement.action, Action::Select { locking: None, .. }) {
            return Ok(Choices { rotations, stalls: Vec::new() });
        }
        // Before the first row, a statement has already taken its snapshot, its time or its serial number,
        // or has checked for a conflict.
        let has_other_index = matches!(&statement.action, Action::Insert { on_conflict: Some(it), .. }
            if table.keys().any(|key| !is_target(key, &it.key)));
        let is_now = |it: &Expression| *it == Expression::Now;
        let draws = matches!(statement.action, Action::Insert { .. })
            && table.columns.iter().any(|it| it.is_serial);
        let can_go_stale = statement.visits_several(table)
            || has_other_index
            || number.is_none()
                && (draws || statement.expressions().iter().any(|it| it.has(&is_now)));
        // After the last row, only a statement that doesn't wait can tell that the commit is yet to come.
        let is_probe = |other: &Statement| {
            matches!(other.action, Action::Select { locking: Some(it), .. } if it != Locking::Wait)
                && other.table == statement.table
        };
        let is_probed = number.is_none() && all.any(is_probe);
        let stalls = (0..).take(n_rows + usize::from(is_probed)).skip(usize::from(!can_go_stale));
        Ok(Choices { rotations, stalls: stalls.collect() })
    }
}
