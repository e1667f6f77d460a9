//! Distinguishes a retried write from a different write with the same `write_id` and key.

use super::Write;
use crate::ids::Count;

/// Formats `lease if_version token seq`, followed by the operation if there is one. It is stored,
/// so the format must not change.
pub(super) fn of(write: &Write) -> String {
    let number = |number: Option<Count>| number.map_or("-".to_owned(), |n| n.to_string());
    let (if_version, seq) = (number(write.if_version), number(write.seq));
    let operation = write.operation.as_ref().map(|operation| format!(" {}", operation.as_str()));
    format!("{} {if_version} {} {seq}{}", write.lease, write.token, operation.unwrap_or_default())
}

/// Only the last field, the operation, can contain spaces.
fn fields(fingerprint: &str) -> [Option<&str>; 5] {
    let mut fields = fingerprint.splitn(5, ' ');
    std::array::from_fn(|_| fields.next())
}

/// The `if_version` of the write with this fingerprint.
pub(super) fn if_version(fingerprint: &str) -> Option<Count> {
    let [_, if_version, ..] = fields(fingerprint);
    if_version?.parse::<u64>().ok()?.try_into().ok()
}

/// Whether `write` retries the write with the fingerprint `original`. Under another grant, a retry
/// has a different token, and its `seq` has restarted at 1. A retry may omit `if_version`. A retry
/// of an operation may have been recomputed, so it needs only the same lease and operation.
pub(super) fn matches(original: &str, write: &Write) -> bool {
    let retry = of(write);
    let (original, retry) = (fields(original), fields(&retry));
    let [same_lease, same_version, same_token, same_seq, same_operation] =
        std::array::from_fn(|field| original[field] == retry[field]);
    let same_terms = (same_version || write.if_version.is_none()) && (same_seq || !same_token);
    same_lease && same_operation && (write.operation.is_some() || same_terms)
}
