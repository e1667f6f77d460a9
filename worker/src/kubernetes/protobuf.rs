//! Decodes protobuf bodies, which `client-go` sends regardless of the server's preference. The
//! fields follow `generated.proto` in Kubernetes' `coordination/v1` and `meta/v1` packages.

use std::collections::BTreeMap;

use prost::Message;
use serde_json::{Value as Json, json};

use super::limits::{LIST_LENGTH_MAX, too_large};
use super::status::Status;
use super::time::micro_time;

#[cfg(test)]
mod tests;

/// The prefix of every Kubernetes protobuf message.
const MAGIC: &[u8] = b"k8s\0";

#[derive(Clone, PartialEq, Message)]
struct Envelope {
    #[prost(message, optional, tag = "1")]
    type_meta: Option<TypeMeta>,
    #[prost(bytes = "vec", tag = "2")]
    raw: Vec<u8>,
}

#[derive(Clone, PartialEq, Message)]
struct TypeMeta {
    #[prost(string, tag = "1")]
    api_version: String,
    #[prost(string, tag = "2")]
    kind: String,
}

#[derive(Clone, PartialEq, Message)]
struct Lease {
    #[prost(message, optional, tag = "1")]
    metadata: Option<ObjectMeta>,
    #[prost(message, optional, tag = "2")]
    spec: Option<LeaseSpec>,
}

#[derive(Clone, PartialEq, Message)]
struct ObjectMeta {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(string, tag = "2")]
    generate_name: String,
    #[prost(string, tag = "3")]
    namespace: String,
    #[prost(string, tag = "5")]
    uid: String,
    #[prost(string, tag = "6")]
    resource_version: String,
    #[prost(int64, tag = "7")]
    generation: i64,
    #[prost(message, optional, tag = "9")]
    deletion_timestamp: Option<Timestamp>,
    #[prost(int64, tag = "10")]
    deletion_grace_period_seconds: i64,
    #[prost(btree_map = "string, string", tag = "11")]
    labels: BTreeMap<String, String>,
    #[prost(btree_map = "string, string", tag = "12")]
    annotations: BTreeMap<String, String>,
    #[prost(message, repeated, tag = "13")]
    owner_references: Vec<OwnerReference>,
    #[prost(string, repeated, tag = "14")]
    finalizers: Vec<String>,
    #[prost(message, repeated, tag = "17")]
    managed_fields: Vec<ManagedFieldsEntry>,
}

#[derive(Clone, PartialEq, Message)]
struct OwnerReference {
    #[prost(string, tag = "1")]
    kind: String,
    #[prost(string, tag = "3")]
    name: String,
    #[prost(string, tag = "4")]
    uid: String,
    #[prost(string, tag = "5")]
    api_version: String,
    #[prost(bool, optional, tag = "6")]
    controller: Option<bool>,
    #[prost(bool, optional, tag = "7")]
    block_owner_deletion: Option<bool>,
}

#[derive(Clone, PartialEq, Message)]
struct ManagedFieldsEntry {
    #[prost(string, tag = "1")]
    manager: String,
    #[prost(string, tag = "2")]
    operation: String,
    #[prost(message, optional, tag = "4")]
    time: Option<Timestamp>,
    #[prost(message, optional, tag = "7")]
    fields_v1: Option<FieldsV1>,
}

#[derive(Clone, PartialEq, Message)]
struct FieldsV1 {
    #[prost(string, tag = "1")]
    json: String,
}

#[derive(Clone, PartialEq, Message)]
struct LeaseSpec {
    #[prost(string, optional, tag = "1")]
    holder_identity: Option<String>,
    #[prost(int32, optional, tag = "2")]
    lease_duration_seconds: Option<i32>,
    #[prost(message, optional, tag = "3")]
    acquire_time: Option<Timestamp>,
    #[prost(message, optional, tag = "4")]
    renew_time: Option<Timestamp>,
    #[prost(int32, optional, tag = "5")]
    lease_transitions: Option<i32>,
    #[prost(string, optional, tag = "6")]
    strategy: Option<String>,
    #[prost(string, optional, tag = "7")]
    preferred_holder: Option<String>,
}

/// A `Time` or `MicroTime`. An empty message is Go's zero time, which means unset.
#[derive(Clone, PartialEq, Message)]
struct Timestamp {
    #[prost(int64, optional, tag = "1")]
    seconds: Option<i64>,
    #[prost(int32, tag = "2")]
    nanos: i32,
}

#[derive(Clone, PartialEq, Message)]
struct DeleteOptions {
    #[prost(message, optional, tag = "2")]
    preconditions: Option<Preconditions>,
    #[prost(bool, optional, tag = "3")]
    orphan_dependents: Option<bool>,
    #[prost(string, optional, tag = "4")]
    propagation_policy: Option<String>,
    #[prost(string, repeated, tag = "5")]
    dry_run: Vec<String>,
}

#[derive(Clone, PartialEq, Message)]
struct Preconditions {
    #[prost(string, optional, tag = "1")]
    uid: Option<String>,
    #[prost(string, optional, tag = "2")]
    resource_version: Option<String>,
}

/// Decodes a Lease into its JSON form.
pub(super) fn lease(body: &[u8]) -> Result<Json, Status> {
    let (type_meta, Lease { metadata, spec }) = decode(body, "Lease")?;
    let spec = spec.unwrap_or_default();
    Ok(json!({
        "kind": type_meta.kind,
        "apiVersion": type_meta.api_version,
        "metadata": object_meta(metadata.unwrap_or_default())?,
        "spec": {
            "holderIdentity": spec.holder_identity,
            "leaseDurationSeconds": spec.lease_duration_seconds,
            "acquireTime": timestamp("spec.acquireTime", spec.acquire_time)?,
            "renewTime": timestamp("spec.renewTime", spec.renew_time)?,
            "leaseTransitions": spec.lease_transitions,
            "strategy": spec.strategy,
            "preferredHolder": spec.preferred_holder,
        },
    }))
}

/// Decodes `DeleteOptions` into their JSON form.
pub(super) fn delete_options(body: &[u8]) -> Result<Json, Status> {
    let (_, options) = decode::<DeleteOptions>(body, "DeleteOptions")?;
    let Preconditions { uid, resource_version } = options.preconditions.unwrap_or_default();
    Ok(json!({
        "preconditions": { "uid": uid, "resourceVersion": resource_version },
        "orphanDependents": options.orphan_dependents,
        "propagationPolicy": options.propagation_policy,
        "dryRun": options.dry_run,
    }))
}

fn decode<T: Message + Default>(body: &[u8], kind: &str) -> Result<(TypeMeta, T), Status> {
    let invalid = || Status::bad_request(format!("invalid protobuf: send a {kind} message"));
    let body = body.strip_prefix(MAGIC).ok_or_else(|| {
        Status::bad_request("invalid protobuf: start the body with the prefix k8s\\0")
    })?;
    let Envelope { type_meta, raw } = Envelope::decode(body).map_err(|_| invalid())?;
    let type_meta = type_meta.unwrap_or_default();
    if !["", kind].contains(&type_meta.kind.as_str()) {
        return Err(invalid());
    }
    Ok((type_meta, T::decode(&*raw).map_err(|_| invalid())?))
}

fn object_meta(metadata: ObjectMeta) -> Result<Json, Status> {
    // An empty item takes two bytes here, but hundreds as JSON.
    if metadata.owner_references.len().max(metadata.managed_fields.len()) > LIST_LENGTH_MAX {
        return Err(too_large());
    }
    let owners = metadata.owner_references.iter().map(|owner| {
        json!({
            "apiVersion": owner.api_version, "kind": owner.kind, "name": owner.name,
            "uid": owner.uid, "controller": owner.controller,
            "blockOwnerDeletion": owner.block_owner_deletion,
        })
    });
    let managed_fields = metadata.managed_fields.into_iter().map(managed_fields_entry);
    Ok(json!({
        "name": metadata.name,
        "generateName": metadata.generate_name,
        "namespace": metadata.namespace,
        "uid": metadata.uid,
        "resourceVersion": metadata.resource_version,
        "generation": metadata.generation,
        "deletionTimestamp": timestamp("metadata.deletionTimestamp", metadata.deletion_timestamp)?,
        "deletionGracePeriodSeconds": metadata.deletion_grace_period_seconds,
        "labels": metadata.labels,
        "annotations": metadata.annotations,
        "ownerReferences": owners.collect::<Json>(),
        "finalizers": metadata.finalizers,
        "managedFields": managed_fields.collect::<Result<Json, _>>()?,
    }))
}

fn managed_fields_entry(entry: ManagedFieldsEntry) -> Result<Json, Status> {
    if entry == ManagedFieldsEntry::default() {
        return Ok(json!({}));
    }
    let fields = entry.fields_v1.map(|fields| serde_json::from_str::<Json>(&fields.json));
    Ok(json!({
        "manager": entry.manager,
        "operation": entry.operation,
        "time": timestamp("metadata.managedFields.time", entry.time)?,
        "fieldsV1": fields.transpose().map_err(Status::bad_json)?,
    }))
}

fn timestamp(field: &str, time: Option<Timestamp>) -> Result<Option<String>, Status> {
    let Some(time) = time.filter(|time| *time != Timestamp::default()) else { return Ok(None) };
    let (seconds, nanos) = (time.seconds.unwrap_or(0), time.nanos);
    let text = u32::try_from(nanos).ok().and_then(|nanos| micro_time(seconds, nanos));
    text.map(Some).ok_or_else(|| {
        Status::bad_request(format!(
            "{field} is out of range (seconds: {seconds}, nanos: {nanos}): use Unix seconds in \
             the years 0 to 9999, and 0 to 999999999 nanos"
        ))
    })
}
