//! Content negotiation: a response is JSON, as either Leases or a `Table`.

use protocol::apiserver::Lease;
use serde_json::Value as Json;

use super::options::Query;
use super::status::Status;
use super::table::IncludeObject;
use super::{lease_object, table};

#[derive(Clone, Copy)]
pub(super) enum Format {
    Plain,
    Table(IncludeObject),
}

impl Format {
    /// Picks the first supported media type in an `Accept` header. Only a read can return a table.
    pub(super) fn negotiate(accept: &str, query: &Query, is_read: bool) -> Result<Self, Status> {
        for range in accept.split(',') {
            let mut parts = range.split(';').map(str::trim);
            if !matches!(parts.next(), Some("" | "*/*" | "application/*" | "application/json")) {
                continue;
            }
            match parts.find_map(|part| part.strip_prefix("as=")) {
                None => return Ok(Self::Plain),
                Some("Table") if is_read => return IncludeObject::parse(query).map(Self::Table),
                Some(_) => {}
            }
        }
        Err(Status::not_acceptable())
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
