//! Validates the values in a decoded Lease. Each error becomes a 422.

use protocol::apiserver::LEASE_NAME_LENGTH_MAX;
use serde_json::Value as Json;

use super::json::{entries, items, text};

const LABEL_LENGTH_MAX: usize = 63;
const LABEL_SYNTAX: &str = "must be at most 63 alphanumeric characters, '-', '_' or '.', and must \
                            start and end with an alphanumeric character";
const UNSUPPORTED_METADATA: [&str; 4] =
    ["finalizers", "generation", "deletionTimestamp", "deletionGracePeriodSeconds"];

pub(super) fn validate(lease: &Json) -> Result<(), String> {
    let metadata = &lease["metadata"];
    validate_name(text(&metadata["name"]))?;
    if let Some(field) = UNSUPPORTED_METADATA.iter().find(|field| !metadata[field].is_null()) {
        return Err(format!("metadata.{field}: Forbidden: not supported by a lab; remove it"));
    }
    for (key, value) in entries(&metadata["labels"]) {
        if !is_label_key(key) || !is_label_value(text(value)) {
            return Err(format!("metadata.labels: Invalid value: {key:?}={value}: {LABEL_SYNTAX}"));
        }
    }
    for (key, _) in entries(&metadata["annotations"]) {
        if !is_label_key(&key.to_ascii_lowercase()) {
            return Err(format!("metadata.annotations: Invalid value: {key:?}: {LABEL_SYNTAX}"));
        }
    }
    validate_owners(items(&metadata["ownerReferences"]))?;
    for (field, min, message) in [
        ("leaseDurationSeconds", 1, "must be greater than 0"),
        ("leaseTransitions", 0, "must be greater than or equal to 0"),
    ] {
        if let Some(number) = lease["spec"][field].as_i64().filter(|number| *number < min) {
            return Err(format!("spec.{field}: Invalid value: {number}: {message}"));
        }
    }
    Ok(())
}

fn validate_name(name: &str) -> Result<(), String> {
    if name.is_empty() {
        return Err("metadata.name: Required value: name or generateName is required".to_owned());
    }
    if !is_subdomain(name) {
        return Err(format!(
            "metadata.name: Invalid value: {name:?}: a lowercase RFC 1123 subdomain must consist \
             of at most {LEASE_NAME_LENGTH_MAX} lower case alphanumeric characters, '-' or '.', \
             and must start and end with an alphanumeric character"
        ));
    }
    Ok(())
}

fn validate_owners(owners: &[Json]) -> Result<(), String> {
    for field in ["apiVersion", "kind", "name", "uid"] {
        if owners.iter().any(|owner| text(&owner[field]).is_empty()) {
            return Err(format!("metadata.ownerReferences.{field}: Required value"));
        }
    }
    if owners.iter().filter(|owner| owner["controller"] == true).count() > 1 {
        return Err("metadata.ownerReferences: Invalid value: Only one reference can have \
                    Controller set to true"
            .to_owned());
    }
    Ok(())
}

/// Whether `key` is a name with an optional DNS prefix, such as `example.com/app`.
pub(super) fn is_label_key(key: &str) -> bool {
    let name = key.split_once('/').filter(|(prefix, _)| is_subdomain(prefix));
    let name = name.map_or(key, |(_, name)| name);
    !name.is_empty() && is_label_value(name)
}

pub(super) fn is_label_value(value: &str) -> bool {
    value.is_empty() || (value.len() <= LABEL_LENGTH_MAX && is_word(value, b"-_."))
}

fn is_subdomain(name: &str) -> bool {
    name.len() <= LEASE_NAME_LENGTH_MAX
        && !name.bytes().any(|byte| byte.is_ascii_uppercase())
        && name.split('.').all(|part| is_word(part, b"-"))
}

/// Whether `word` is alphanumeric, with `separators` allowed except at its ends.
fn is_word(word: &str, separators: &[u8]) -> bool {
    let bytes = word.as_bytes();
    [bytes.first(), bytes.last()].iter().all(|end| end.is_some_and(u8::is_ascii_alphanumeric))
        && bytes.iter().all(|byte| byte.is_ascii_alphanumeric() || separators.contains(byte))
}
