//! Content negotiation: a response is JSON, as either Leases or a `Table`.

use core::cmp::Reverse;

use protocol::apiserver::Lease;
use serde_json::Value as Json;

use super::options::Query;
use super::status::Status;
use super::table::IncludeObject;
use super::{lease_object, table};
use crate::http::fields;

/// The media ranges that include JSON, most specific first.
const JSON_RANGES: [&str; 3] = ["application/json", "application/*", "*/*"];

#[derive(Clone, Copy)]
pub(super) enum Format {
    Plain,
    Table(IncludeObject),
}

impl Format {
    /// Picks the format that an `Accept` header prefers. Only a read can return a table.
    pub(super) fn negotiate(accept: &str, query: &Query, is_read: bool) -> Result<Self, Status> {
        let ranges = fields::split(accept, ',');
        let plain = preference(&ranges, None);
        if is_read && preference(&ranges, Some("Table")) > plain {
            IncludeObject::parse(query).map(Self::Table)
        } else if plain.is_some() || ranges.is_empty() {
            Ok(Self::Plain)
        } else {
            Err(Status::not_acceptable())
        }
    }

    pub(super) fn one(self, lease: &Lease) -> Json {
        match self {
            Self::Plain => lease_object::object(lease),
            Self::Table(_) => self.list(lease.version, std::slice::from_ref(lease)),
        }
    }

    pub(super) fn list(self, version: u64, leases: &[Lease]) -> Json {
        match self {
            Self::Plain => lease_object::list(version, leases),
            Self::Table(include) => table::of(version, leases, include),
        }
    }
}

/// Ranks JSON with this `as` parameter by its weight, then by its position. The most specific range
/// decides (RFC 9110, 12.5.1). Returns `None` if the client does not accept it.
fn preference(ranges: &[&str], kind: Option<&str>) -> Option<(u64, Reverse<usize>)> {
    let (position, range) = JSON_RANGES.iter().find_map(|json| {
        ranges.iter().enumerate().find(|(_, range)| {
            fields::media_type(range) == *json && fields::parameter(range, "as").as_deref() == kind
        })
    })?;
    let weight = fields::weight(range);
    (weight > 0).then_some((weight, Reverse(position)))
}
