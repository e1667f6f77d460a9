//! Distinguishes a retried write from a different write with the same `write_id`, key and value.

use super::Write;
use crate::ids::Count;

/// Formats `lease if_version token seq`. It is stored, so the format must not change.
pub(super) fn of(write: &Write) -> String {
    let number = |number: Option<Count>| number.map_or("-".to_owned(), |n| n.to_string());
    format!("{} {} {} {}", write.lease, number(write.if_version), write.token, number(write.seq))
}

/// Whether `write` retries the write with the fingerprint `original`. Under another grant, a retry
/// has a different token, and its `seq` has restarted at 1. A retry may omit `if_version`.
pub(super) fn matches(original: &str, write: &Write) -> bool {
    let retry = of(write);
    let is_same = |field| original.split(' ').nth(field) == retry.split(' ').nth(field);
    let [same_lease, same_version, same_token, same_seq] = [0, 1, 2, 3].map(is_same);
    same_lease && (same_version || write.if_version.is_none()) && (same_seq || !same_token)
}
