//! The legs of a transfer: how much each account gains or loses.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::validate::{Delta, Id};

const MAX_LEGS: usize = 16;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Leg {
    pub account: Id,
    pub delta: Delta,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "Vec<Leg>")]
pub struct Legs(Vec<Leg>);

impl Legs {
    pub fn iter(&self) -> impl Iterator<Item = &Leg> {
        self.0.iter()
    }
}

// Legs are a set: a client that builds them from a hash map can retry with another order.
impl PartialEq for Legs {
    fn eq(&self, other: &Self) -> bool {
        self.0.len() == other.0.len() && self.iter().all(|leg| other.0.contains(leg))
    }
}

impl TryFrom<Vec<Leg>> for Legs {
    type Error = String;

    fn try_from(legs: Vec<Leg>) -> Result<Self, String> {
        if !(2..=MAX_LEGS).contains(&legs.len()) {
            return Err(format!("must be an array of 2 to {MAX_LEGS} entries."));
        }
        // One leg per account: a participant would take a second leg for a duplicate, and drop it.
        if legs.iter().map(|leg| leg.account.as_str()).collect::<BTreeSet<_>>().len() < legs.len() {
            return Err("must name each account only once.".into());
        }
        if legs.iter().map(|leg| leg.delta.get()).sum::<i64>() != 0 {
            return Err("must add up to zero.".into());
        }
        Ok(Self(legs))
    }
}
