//! JSON Patch (RFC 6902), JSON merge patch (RFC 7386) and strategic merge patch.

use serde_json::{Value as Json, json};

use super::json::{entries, items, text};
use super::limits::check_size;
use super::status::Status;

pub(super) fn json(mut lease: Json, patch: &Json) -> Result<Json, Status> {
    let operations = patch.as_array();
    let operations = operations
        .ok_or_else(|| Status::bad_request("invalid JSON Patch: send an array of operations"))?;
    for (index, operation) in operations.iter().enumerate() {
        let failed = |cause: String| {
            Status::unprocessable(format!("JSON Patch operation {index} failed: {cause}"))
        };
        let mut operation = operation.clone();
        // Unlike RFC 6902, Kubernetes treats a missing field as null in `test` and `replace`.
        if is_missing_field(&lease, text(&operation["path"])) {
            match text(&operation["op"]) {
                "test" if operation["value"].is_null() => continue,
                "replace" => operation["op"] = "add".into(),
                _ => {}
            }
        }
        let operation = serde_json::from_value(operation).map_err(|bad| failed(bad.to_string()))?;
        json_patch::patch(&mut lease, &[operation])
            .map_err(|bad| failed(format!("{}: {}", bad.path, bad.kind)))?;
        // Each `copy` can double the Lease.
        check_size(&lease)?;
    }
    Ok(lease)
}

fn is_missing_field(lease: &Json, path: &str) -> bool {
    let parent = path.rsplit_once('/').and_then(|(parent, _)| lease.pointer(parent));
    parent.is_some_and(Json::is_object) && lease.pointer(path).is_none()
}

pub(super) fn merge(mut lease: Json, patch: &Json) -> Result<Json, Status> {
    if !patch.is_object() {
        return Err(Status::bad_request("invalid merge patch: send a JSON object"));
    }
    json_patch::merge(&mut lease, patch);
    Ok(lease)
}

/// Like [`merge`], but merges `ownerReferences` by `uid`.
pub(super) fn strategic(lease: Json, patch: &Json) -> Result<Json, Status> {
    if let Some(directive) = find_directive(patch) {
        return Err(Status::bad_request(format!(
            "the patch directive {directive:?} is not supported: use a merge patch or JSON Patch"
        )));
    }
    let mut existing = items(&lease["metadata"]["ownerReferences"]).to_vec();
    let mut lease = merge(lease, patch)?;
    if let Some(patches) = patch["metadata"]["ownerReferences"].as_array() {
        let mut added = Vec::new();
        for patch in patches {
            match existing.iter_mut().find(|owner| owner["uid"] == patch["uid"]) {
                Some(owner) => json_patch::merge(owner, patch),
                None => added.push(patch.clone()),
            }
        }
        lease["metadata"]["ownerReferences"] = json!([added, existing].concat());
    }
    Ok(lease)
}

fn find_directive(patch: &Json) -> Option<&String> {
    entries(patch)
        .find_map(
            |(key, value)| if key.starts_with('$') { Some(key) } else { find_directive(value) },
        )
        .or_else(|| items(patch).iter().find_map(find_directive))
}
