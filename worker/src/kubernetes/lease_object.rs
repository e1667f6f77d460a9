//! Converts between Kubernetes Lease JSON and the protocol's types.

use std::collections::BTreeMap;

use protocol::apiserver::{Lease, PutLease};
use protocol::ids::Count;
use serde_json::{Value as Json, json};

use super::json::{entries, items, text};
use super::status::Status;
use super::time;

pub(super) const KIND: &str = "Lease";
pub(super) const API_VERSION: &str = "coordination.k8s.io/v1";

/// The annotation that stores, as JSON, the metadata that the state machine has no fields for. It
/// is not a valid Kubernetes key, so it cannot collide with a client's annotation.
const EXTRA: &str = "$metadata";
const EXTRA_FIELDS: [&str; 3] = ["generateName", "ownerReferences", "managedFields"];
/// The field of [`EXTRA`] behind [`labels_version`].
const LABELS_VERSION: &str = "labelsVersion";

/// A standalone Lease, with `kind` and `apiVersion`.
pub(super) fn object(lease: &Lease) -> Json {
    let mut object = in_list(lease);
    object["kind"] = KIND.into();
    object["apiVersion"] = API_VERSION.into();
    object
}

pub(super) fn list(version: u64, leases: &[Lease]) -> Json {
    json!({
        "kind": "LeaseList", "apiVersion": API_VERSION,
        "metadata": { "resourceVersion": version.to_string() },
        "items": leases.iter().map(in_list).collect::<Vec<_>>(),
    })
}

fn in_list(lease: &Lease) -> Json {
    let mut metadata = json!({
        "name": lease.name,
        "namespace": lease.namespace,
        "uid": uid(lease),
        "creationTimestamp": time::from_ms(lease.made_at_ms),
    });
    // A dry run of a create has no version.
    if lease.version > 0 {
        metadata["resourceVersion"] = lease.version.to_string().into();
    }
    for (field, map) in [("labels", &lease.labels), ("annotations", &lease.annotations)] {
        for (key, value) in map.iter().filter(|(key, _)| *key != EXTRA) {
            metadata[field][key] = value.as_str().into();
        }
    }
    copy_extra_fields(&extra(lease), &mut metadata);
    json!({ "metadata": metadata, "spec": lease.spec })
}

/// Unique within the lab, and stable for the Lease's lifetime.
pub(super) fn uid(lease: &Lease) -> String {
    format!("00000000-0000-4000-8000-{:012x}", lease.made_version)
}

/// The version of the last update that changed the labels, or 0 if none has.
pub(super) fn labels_version(lease: &Lease) -> u64 {
    extra(lease)[LABELS_VERSION].as_u64().unwrap_or(0)
}

fn extra(lease: &Lease) -> Json {
    lease
        .annotations
        .get(EXTRA)
        .and_then(|json| serde_json::from_str(json).ok())
        .unwrap_or_default()
}

fn copy_extra_fields(from: &Json, to: &mut Json) {
    for field in EXTRA_FIELDS {
        if from[field].is_string() || !items(&from[field]).is_empty() {
            to[field] = from[field].clone();
        }
    }
}

/// Converts a validated Lease into a write that would replace `old` at `next_version`.
pub(super) fn to_put(
    object: &Json,
    old: Option<&Lease>,
    next_version: u64,
) -> Result<PutLease, Status> {
    let metadata = &object["metadata"];
    let map = |field: &str| -> BTreeMap<String, String> {
        entries(&metadata[field]).map(|(key, value)| (key.clone(), text(value).into())).collect()
    };
    let (labels, mut annotations) = (map("labels"), map("annotations"));
    let mut extra = Json::Null;
    copy_extra_fields(metadata, &mut extra);
    let relabeled =
        old.map_or(0, |old| if old.labels == labels { labels_version(old) } else { next_version });
    if relabeled > 0 {
        extra[LABELS_VERSION] = relabeled.into();
    }
    if !extra.is_null() {
        annotations.insert(EXTRA.to_owned(), extra.to_string());
    }
    Ok(PutLease {
        namespace: text(&metadata["namespace"]).to_owned(),
        name: text(&metadata["name"]).to_owned(),
        version: based_on(object)?,
        spec: serde_json::from_value(object["spec"].clone()).map_err(Status::bad_json)?,
        labels,
        annotations,
    })
}

/// The version that a decoded Lease is based on. Kubernetes treats "0" as unset.
pub(super) fn based_on(object: &Json) -> Result<Option<Count>, Status> {
    let given = object["metadata"]["resourceVersion"].as_str();
    Ok(given.map(version).transpose()?.filter(|version| version.get() > 0))
}

pub(super) fn version(text: &str) -> Result<Count, Status> {
    let version = text.parse::<u64>().ok().and_then(|number| Count::try_from(number).ok());
    version.ok_or_else(|| {
        Status::bad_request(format!(
            "invalid resourceVersion {text:?}: use the value from your last read of the Lease"
        ))
    })
}
