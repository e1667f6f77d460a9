//! Decodes a protobuf Lease, which `client-go` sends regardless of the server's preference. The
//! fields follow `k8s.io/api/coordination/v1/generated.proto`.

use std::collections::BTreeMap;

use prost::Message;
use serde_json::{Value as Json, json};

use super::lease_object::format_time;
use super::status::Status;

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
    #[prost(string, tag = "3")]
    namespace: String,
    #[prost(string, tag = "6")]
    resource_version: String,
    #[prost(btree_map = "string, string", tag = "11")]
    labels: BTreeMap<String, String>,
    #[prost(btree_map = "string, string", tag = "12")]
    annotations: BTreeMap<String, String>,
}

#[derive(Clone, PartialEq, Message)]
struct LeaseSpec {
    #[prost(string, optional, tag = "1")]
    holder_identity: Option<String>,
    #[prost(int32, optional, tag = "2")]
    lease_duration_seconds: Option<i32>,
    #[prost(message, optional, tag = "3")]
    acquire_time: Option<MicroTime>,
    #[prost(message, optional, tag = "4")]
    renew_time: Option<MicroTime>,
    #[prost(int32, optional, tag = "5")]
    lease_transitions: Option<i32>,
    #[prost(string, optional, tag = "6")]
    strategy: Option<String>,
    #[prost(string, optional, tag = "7")]
    preferred_holder: Option<String>,
}

#[derive(Clone, PartialEq, Message)]
struct MicroTime {
    #[prost(int64, tag = "1")]
    seconds: i64,
    #[prost(int32, tag = "2")]
    nanos: i32,
}

/// Decodes a Lease into its JSON form.
pub(super) fn lease(body: &[u8]) -> Result<Json, Status> {
    let broken = |_| Status::bad_request("invalid protobuf: send a coordination.k8s.io/v1 Lease");
    let body = body.strip_prefix(MAGIC);
    let body = body.ok_or_else(|| {
        Status::bad_request("invalid protobuf: start the body with the prefix k8s\\0")
    })?;
    let Envelope { type_meta, raw } = Envelope::decode(body).map_err(broken)?;
    let Lease { metadata, spec } = Lease::decode(&*raw).map_err(broken)?;
    let (type_meta, metadata) = (type_meta.unwrap_or_default(), metadata.unwrap_or_default());
    let spec = spec.unwrap_or_default();
    let time = |time: Option<MicroTime>| {
        time.map(|time| format_time(time.seconds, i64::from(time.nanos) / 1_000))
    };
    Ok(json!({
        "kind": type_meta.kind,
        "apiVersion": type_meta.api_version,
        "metadata": {
            "name": metadata.name,
            "namespace": metadata.namespace,
            "resourceVersion": metadata.resource_version,
            "labels": metadata.labels,
            "annotations": metadata.annotations,
        },
        "spec": {
            "holderIdentity": spec.holder_identity,
            "leaseDurationSeconds": spec.lease_duration_seconds,
            "acquireTime": time(spec.acquire_time),
            "renewTime": time(spec.renew_time),
            "leaseTransitions": spec.lease_transitions,
            "strategy": spec.strategy,
            "preferredHolder": spec.preferred_holder,
        },
    }))
}
