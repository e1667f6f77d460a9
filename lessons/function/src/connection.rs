//! What a process knows of the connection that each of its transactions has.
//!
//! A database hands out a connection's number again once that has closed. So a process forgets the
//! number in every value that has it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{Process, Value};

/// The state of a transaction's connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Connection {
    /// The database knows it by this number.
    Open(u32),
    /// A request has timed out, so the driver has closed it. Every later statement fails in the same way.
    Lost,
    /// The transaction has committed or rolled back.
    Released,
}

impl Process {
    /// The number of each connection that is open.
    pub fn connections(&self) -> impl Iterator<Item = u32> {
        // The code of `sql.begin` keeps its transaction in a variable until that ends.
        self.stack.iter().filter_map(|value| match value {
            Value::Transaction(_, Connection::Open(number)) => Some(*number),
            _ => None,
        })
    }

    /// Gives the connection with this number its next state.
    pub fn close(&mut self, number: u32, next: Connection) {
        self.stack.iter_mut().for_each(|value| close(value, number, next));
    }
}

fn close(value: &mut Value, number: u32, next: Connection) {
    match value {
        Value::Transaction(_, own) if *own == Connection::Open(number) => *own = next,
        Value::Array(items) => {
            Arc::make_mut(items).iter_mut().for_each(|it| close(it, number, next))
        }
        Value::Record(fields) => {
            Arc::make_mut(fields).values_mut().for_each(|it| close(it, number, next));
        }
        _ => {}
    }
}
