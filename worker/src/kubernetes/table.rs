//! The `Table` representation that `kubectl get leases` prints.

use protocol::apiserver::Lease;
use serde_json::{Value as Json, json};

use super::lease_object::object;
use super::options::Query;
use super::status::Status;
use crate::runtime::clock::now_ms;

/// How much of its Lease each row includes.
#[derive(Clone, Copy)]
pub(super) enum IncludeObject {
    None,
    Metadata,
    Object,
}

impl IncludeObject {
    pub(super) fn parse(query: &Query) -> Result<Self, Status> {
        match query.get("includeObject") {
            Some("None") => Ok(Self::None),
            Some("Metadata") | None => Ok(Self::Metadata),
            Some("Object") => Ok(Self::Object),
            Some(value) => Err(Status::bad_request(format!(
                "invalid includeObject {value:?}: use None, Metadata or Object"
            ))),
        }
    }
}

pub(super) fn of(version: u64, leases: &[Lease], include: IncludeObject) -> Json {
    let column = |name: &str| json!({ "name": name, "type": "string", "format": "", "description": "", "priority": 0 });
    let row = |lease: &Lease| {
        let object = match include {
            IncludeObject::None => Json::Null,
            IncludeObject::Metadata => json!({
                "kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1",
                "metadata": object(lease)["metadata"],
            }),
            IncludeObject::Object => object(lease),
        };
        json!({
            "cells": [lease.name, lease.holder().unwrap_or_default(), age(lease.made_at_ms)],
            "object": object,
        })
    };
    json!({
        "kind": "Table", "apiVersion": "meta.k8s.io/v1",
        "metadata": { "resourceVersion": version.to_string() },
        "columnDefinitions": [column("Name"), column("Holder"), column("Age")],
        "rows": leases.iter().map(row).collect::<Vec<_>>(),
    })
}

fn age(since_ms: u64) -> String {
    match now_ms().saturating_sub(since_ms) / 1_000 {
        seconds @ ..120 => format!("{seconds}s"),
        seconds @ ..7_200 => format!("{}m", seconds / 60),
        seconds => format!("{}h", seconds / 3_600),
    }
}
