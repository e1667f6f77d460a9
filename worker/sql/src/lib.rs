//! A model of how PostgreSQL runs concurrent statements at `READ COMMITTED`.
//!
//! It has only the SQL that a race needs: statements on one small table, constraints, and locks. A
//! [`Database`] is plain data without a clock or I/O, so that a search can copy and compare it.
//!
//! Read it in this order:
//!
//! 1. [`Schema`] and [`Statement`], which are SQL after parsing.
//! 2. [`Database`], with its transactions, and [`Database::execute`].
//! 3. `parse`, behind the feature `parser`, which rejects all other SQL.
//!
//! Invariant: whatever parses has the results, the waits and the errors that it has in PostgreSQL. A
//! [`Plan`] makes the choices that PostgreSQL leaves open.
#![deny(missing_docs)]
#![forbid(unsafe_code)]

mod database;
mod datum;
mod deadlines;
mod error;
mod expression;
#[cfg(feature = "parser")]
pub mod parse;
mod schema;
mod statement;

pub use database::{
    ChangeKind, Choices, Connection, Database, Executed, Halt, Plan, ROWS_MAX, ResultSet, Row,
    RowChange, RowId, Transaction,
};
pub use datum::{Datum, Type};
pub use error::{Error, state};
pub use expression::{Aggregate, Expression, Operator};
pub use schema::{Column, Schema, Setup, Table, View};
pub use statement::{Action, Assignment, Locking, OnConflict, Order, Output, Query, Statement};
