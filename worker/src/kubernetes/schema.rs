//! Checks the field types of a JSON Lease, and normalizes it as the real server's decoder does.

use serde_json::{Map, Value as Json, json};

use super::time::{normalize_micro_time, normalize_time};
use Type::{Boolean, FieldSet, Int32, List, MicroTime, StringMap, Struct, Text, Time};

enum Type {
    Text,
    Boolean,
    Int32,
    Time,
    MicroTime,
    StringMap,
    FieldSet,
    List(&'static Self),
    Struct(&'static [(&'static str, Self)]),
}

const LEASE: Type =
    Struct(&[("apiVersion", Text), ("kind", Text), ("metadata", METADATA), ("spec", SPEC)]);

const METADATA: Type = Struct(&[
    ("name", Text),
    ("generateName", Text),
    ("namespace", Text),
    ("selfLink", Text),
    ("uid", Text),
    ("resourceVersion", Text),
    ("generation", Int32),
    ("creationTimestamp", Time),
    ("deletionTimestamp", Time),
    ("deletionGracePeriodSeconds", Int32),
    ("labels", StringMap),
    ("annotations", StringMap),
    ("ownerReferences", List(&OWNER_REFERENCE)),
    ("finalizers", List(&Text)),
    ("managedFields", List(&MANAGED_FIELDS_ENTRY)),
]);

const OWNER_REFERENCE: Type = Struct(&[
    ("apiVersion", Text),
    ("kind", Text),
    ("name", Text),
    ("uid", Text),
    ("controller", Boolean),
    ("blockOwnerDeletion", Boolean),
]);

const MANAGED_FIELDS_ENTRY: Type = Struct(&[
    ("manager", Text),
    ("operation", Text),
    ("apiVersion", Text),
    ("time", Time),
    ("fieldsType", Text),
    ("fieldsV1", FieldSet),
    ("subresource", Text),
]);

const SPEC: Type = Struct(&[
    ("holderIdentity", Text),
    ("leaseDurationSeconds", Int32),
    ("acquireTime", MicroTime),
    ("renewTime", MicroTime),
    ("leaseTransitions", Int32),
    ("strategy", Text),
    ("preferredHolder", Text),
]);

/// Returns the Lease without null and unknown fields, and a message for each unknown field.
/// `metadata` and `spec` are always objects, and `metadata` has no empty values.
pub(super) fn decode(lease: &Json) -> Result<(Json, Vec<String>), String> {
    let mut unknown = Vec::new();
    let mut lease = LEASE.decode(lease, "", &mut unknown)?;
    for field in ["metadata", "spec"] {
        if lease[field].is_null() {
            lease[field] = json!({});
        }
    }
    let empty = [json!(""), json!(0), json!([]), json!({})];
    if let Some(metadata) = lease["metadata"].as_object_mut() {
        metadata.retain(|_, value| !empty.contains(value));
    }
    Ok((lease, unknown))
}

impl Type {
    fn decode(&self, value: &Json, path: &str, unknown: &mut Vec<String>) -> Result<Json, String> {
        let decoded = match (self, value) {
            (Text, Json::String(_)) | (Boolean, Json::Bool(_)) | (FieldSet, Json::Object(_)) => {
                Some(value.clone())
            }
            (Int32, _) => value.as_i64().and_then(|n| i32::try_from(n).ok()).map(Json::from),
            (Time, Json::String(text)) => normalize_time(text).map(Json::from),
            (MicroTime, Json::String(text)) => normalize_micro_time(text).map(Json::from),
            (StringMap, Json::Object(map)) => {
                map.values().all(Json::is_string).then(|| value.clone())
            }
            (List(item), Json::Array(items)) => {
                let decode = |(at, value)| item.decode(value, &format!("{path}[{at}]"), unknown);
                Some(items.iter().enumerate().map(decode).collect::<Result<_, _>>()?)
            }
            (Struct(fields), Json::Object(given)) => {
                let mut known = Map::new();
                for (name, value) in given {
                    let path =
                        if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                    match fields.iter().find(|(field, _)| field == name) {
                        None => unknown.push(format!("unknown field {path:?}")),
                        Some(_) if value.is_null() => {}
                        Some((_, kind)) => {
                            known.insert(name.clone(), kind.decode(value, &path, unknown)?);
                        }
                    }
                }
                Some(known.into())
            }
            _ => None,
        };
        let path = if path.is_empty() { "the body" } else { path };
        decoded.ok_or_else(|| format!("{path} is {:.80}: use {}", value.to_string(), self.name()))
    }

    fn name(&self) -> &'static str {
        match self {
            Text => "a string",
            Boolean => "true or false",
            Int32 => "a 32-bit integer",
            Time => "a time such as 2026-12-21T10:00:00Z",
            MicroTime => "a time such as 2026-12-21T10:00:00.000000Z",
            StringMap => "an object with string values",
            List(_) => "an array",
            FieldSet | Struct(_) => "an object",
        }
    }
}
