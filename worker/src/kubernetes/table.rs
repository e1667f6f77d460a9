//! The `Table` representation that `kubectl get leases` prints.

use protocol::apiserver::Lease;
use serde_json::{Value as Json, json};

use super::lease_object::object;
use crate::runtime::clock::now_ms;

pub(super) fn of(version: u64, leases: &[Lease]) -> Json {
    let column = |name: &str| json!({ "name": name, "type": "string", "format": "", "description": "", "priority": 0 });
    let row = |lease: &Lease| {
        json!({
            "cells": [lease.name, lease.holder().unwrap_or_default(), age(lease.made_at_ms)],
            "object": {
                "kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1",
                "metadata": object(lease)["metadata"],
            },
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
