//! Converts between Kubernetes Lease JSON and the protocol's types.

use std::collections::BTreeMap;

use protocol::apiserver::{LEASE_NAME_LENGTH_MAX, Lease, LeaseSpec, PutLease};
use protocol::ids::{Count, Label};
use serde::Deserialize as _;
use serde_json::{Map, Value as Json, json};
use wasm_bindgen::JsValue;
use worker::js_sys::Date;

use super::status::Status;

const KIND: &str = "Lease";
const API_VERSION: &str = "coordination.k8s.io/v1";
/// The known fields of `spec`. Others are dropped, as the real server does.
const SPEC_FIELDS: [&str; 7] = [
    "holderIdentity",
    "leaseDurationSeconds",
    "acquireTime",
    "renewTime",
    "leaseTransitions",
    "strategy",
    "preferredHolder",
];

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
    let made_at = format_time(i64::try_from(lease.made_at_ms / 1_000).unwrap_or(0), 0);
    let mut metadata = json!({
        "name": lease.name,
        "namespace": lease.namespace,
        // Unique within the lab, and stable for the Lease's lifetime.
        "uid": format!("00000000-0000-4000-8000-{:012x}", lease.made_version),
        "resourceVersion": lease.version.to_string(),
        "creationTimestamp": made_at.replace(".000000", ""),
    });
    for (name, map) in [("labels", &lease.labels), ("annotations", &lease.annotations)] {
        if !map.is_empty() {
            metadata[name] = json!(map);
        }
    }
    json!({ "metadata": metadata, "spec": lease.spec })
}

/// Parses a create or update, with the real server's checks in the same order.
pub(super) fn parse_put(
    object: &Json,
    namespace: &str,
    name: Option<&str>,
) -> Result<PutLease, Status> {
    // The path implies both fields, so they are optional.
    for (field, ours) in [("kind", KIND), ("apiVersion", API_VERSION)] {
        if let Some(given) =
            object[field].as_str().filter(|given| !given.is_empty() && *given != ours)
        {
            return Err(Status::bad_request(format!(
                "the object provided is unrecognized (must be of type Lease): {field} is {given:?}"
            )));
        }
    }
    if !object.is_object() {
        return Err(Status::bad_request(
            "the object provided is unrecognized (must be of type Lease)",
        ));
    }
    let metadata = &object["metadata"];
    let text = |name: &str| metadata[name].as_str().filter(|text| !text.is_empty());
    let spec = spec(&object["spec"], text("name").or(name).unwrap_or_default())?;
    let given = text("name").unwrap_or_default();
    if let Some(name) = name.filter(|name| *name != given) {
        return Err(Status::bad_request(format!(
            "the name of the object ({given}) does not match the name on the URL ({name})"
        )));
    }
    if text("namespace").is_some_and(|given| given != namespace) {
        return Err(Status::bad_request(
            "the namespace of the provided object does not match the namespace sent on the request",
        ));
    }
    check_name(given)?;
    let map = |name: &str| {
        let map = BTreeMap::<String, String>::deserialize(&metadata[name]);
        if metadata[name].is_null() { Ok(BTreeMap::new()) } else { map }
    };
    let bad = |bad: serde_json::Error| Status::bad_request(format!("metadata: {bad}"));
    Ok(PutLease {
        namespace: namespace.to_owned(),
        name: given.to_owned(),
        version: text("resourceVersion").map(version).transpose()?.filter(|one| one.get() > 0),
        spec: Box::new(spec),
        labels: map("labels").map_err(bad)?,
        annotations: map("annotations").map_err(bad)?,
    })
}

pub(super) fn version(text: &str) -> Result<Count, Status> {
    let version = text.parse::<u64>().ok().and_then(|number| Count::try_from(number).ok());
    version.ok_or_else(|| {
        Status::bad_request(format!(
            "invalid resourceVersion {text:?}: use the value from your last read of the Lease"
        ))
    })
}

fn check_name(name: &str) -> Result<(), Status> {
    if name.is_empty() {
        let what = "metadata.name: Required value: name or generateName is required";
        return Err(Status::invalid(name, what));
    }
    if name.len() > LEASE_NAME_LENGTH_MAX {
        let what = format!(
            "metadata.name: Invalid value: {name:?}: must be no more than {LEASE_NAME_LENGTH_MAX} characters"
        );
        return Err(Status::invalid(name, &what));
    }
    let is_inner = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let is_part = |part: &str| {
        let ends = [part.bytes().next(), part.bytes().last()];
        ends.into_iter().all(|end| end.is_some_and(is_inner))
            && part.bytes().all(|byte| is_inner(byte) || byte == b'-')
    };
    if name.split('.').all(is_part) {
        return Ok(());
    }
    let what = format!(
        "metadata.name: Invalid value: {name:?}: a lowercase RFC 1123 subdomain must consist of lower \
         case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character"
    );
    Err(Status::invalid(name, &what))
}

fn spec(given: &Json, name: &str) -> Result<LeaseSpec, Status> {
    let unreadable = |what: String| {
        Status::bad_request(format!("Lease in version \"v1\" cannot be handled as a Lease: {what}"))
    };
    let mut known: Map<String, Json> = given.as_object().cloned().unwrap_or_default();
    known.retain(|field, value| SPEC_FIELDS.contains(&&**field) && !value.is_null());
    for (field, least, message) in [
        ("leaseDurationSeconds", 1, "must be greater than 0"),
        ("leaseTransitions", 0, "must be greater than or equal to 0"),
    ] {
        if let Some(number) = known.get(field).and_then(Json::as_i64).filter(|one| *one < least) {
            let what = format!("spec.{field}: Invalid value: {number}: {message}");
            return Err(Status::invalid(name, &what));
        }
    }
    for field in ["acquireTime", "renewTime"] {
        if let Some(time) = known.get_mut(field) {
            let utc = time.as_str().and_then(normalize_time);
            *time = utc
                .ok_or_else(|| unreadable(format!("parsing time {time} in spec.{field}")))?
                .into();
        }
    }
    serde_json::from_value(Json::Object(known)).map_err(|bad| unreadable(bad.to_string()))
}

/// Normalizes a timestamp to UTC with microseconds, as Kubernetes does. Some clients cannot parse
/// any other form.
fn normalize_time(text: &str) -> Option<String> {
    let (whole, rest) = text.split_at_checked(19)?;
    let (micros, zone) = rest.strip_prefix('.')?.split_at_checked(6)?;
    let ms = Date::parse(&format!("{whole}{zone}"));
    (ms.is_finite() && !zone.is_empty())
        .then(|| format_time((ms / 1_000.0) as i64, micros.parse().unwrap_or(0)))
}

/// Formats a `MicroTime`, for example `2026-12-21T10:00:00.123456Z`.
pub(super) fn format_time(seconds: i64, micros: i64) -> String {
    let date = Date::new(&JsValue::from_f64(seconds as f64 * 1_000.0));
    let text = String::from(date.to_iso_string());
    format!("{}.{micros:06}Z", text.split('.').next().unwrap_or_default())
}

/// Applies a JSON merge patch (RFC 7386), in which null removes a field.
pub(super) fn merge(target: &mut Json, patch: &Json) {
    let Json::Object(patch) = patch else {
        *target = patch.clone();
        return;
    };
    if !target.is_object() {
        *target = json!({});
    }
    for (name, value) in patch {
        if value.is_null() {
            target.as_object_mut().map(|target| target.remove(name));
        } else {
            merge(&mut target[name], value);
        }
    }
}

/// Shortens a client's identity to a label for the log.
pub(super) fn label(text: &str) -> Option<String> {
    Label::short_for(text).map(String::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_changes_what_it_names() {
        let mut lease = json!({ "spec": { "holderIdentity": "a", "leaseTransitions": 2 } });
        merge(&mut lease, &json!({ "spec": { "holderIdentity": null, "renewTime": "x" } }));
        assert_eq!(lease, json!({ "spec": { "leaseTransitions": 2, "renewTime": "x" } }));
    }
}
