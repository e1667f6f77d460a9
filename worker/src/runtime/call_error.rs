//! Classifies the errors that the runtime throws when a call to a Durable Object fails.
//!
//! The runtime flags every reset the same way, whether a crash was injected or a new release was
//! deployed. Only the abort reason tells them apart. Callers on other releases match these reasons
//! too, so their text must not change.

use wasm_bindgen::JsValue;
use worker::Error;
use worker::js_sys::Reflect;

use crate::runtime::clock::now_ms;

/// The abort reason for an injected crash.
pub(crate) const INJECTED: &str = "an injected crash";
/// The abort reason after a failed storage write.
pub(crate) const WRITE_FAILED: &str = "a write failed";
/// The abort reason after a write found no space. It contains [`SQLITE_FULL`].
pub(crate) const WRITE_NO_SPACE: &str = "a write failed: SQLITE_FULL";
/// The abort reason after a write exceeded the daily quota. It contains [`FREE_TIER`].
pub(crate) const WRITE_OVER_QUOTA: &str =
    "a write failed: the Durable Objects free tier is used up";
/// The abort reason after a write hit the spending limit. It contains [`SPENDING_CAP`].
pub(crate) const WRITE_OVER_SPENDING_CAP: &str =
    "a write failed: exceeded the spending cap for Durable Objects";

/// See <https://developers.cloudflare.com/durable-objects/platform/spend-management/>.
const SPENDING_CAP: &str = "spending cap for Durable Objects";
/// The daily quota error is undocumented, but every known version contains this text.
/// "free tier" alone would also match D1's separate quota.
const FREE_TIER: &str = "Durable Objects free tier";
const SQLITE_FULL: &str = "SQLITE_FULL";
/// Failures of the storage itself, as opposed to errors in a statement.
const STORAGE_FAILURES: [&str; 5] =
    [WRITE_FAILED, "SQLITE_IOERR", "SQLITE_CANTOPEN", "SQLITE_READONLY", "SQLITE_CORRUPT"];
/// The runtime logs the cause of its own failures, including a full disk, and throws only this.
const UNDISCLOSED: &str = "internal error; reference";
/// Limits of the whole account, which call for backoff. They are matched by text because their flags are
/// undocumented. See <https://developers.cloudflare.com/durable-objects/observability/troubleshooting/>.
const ACCOUNT_LIMITS: [&str; 2] = [LOOKUP_LIMIT, "too many concurrent"];
const LOOKUP_LIMIT: &str = "generating too much load";
/// For a few seconds after a deploy, an object may run a release that lacks the RPC method.
const MISSING_METHOD: &str = "does not implement the method";
const DAY_MS: u64 = 86_400_000;

/// Why a Durable Object did not respond.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallError {
    /// An injected crash aborted it.
    Crashed,
    /// A reset with no known cause, a limit of the account, or a lost connection.
    Interrupted,
    /// It has more requests than it can handle. A retry would add to them.
    Overloaded,
    /// The Cloudflare account has reached its daily quota.
    DailyQuota,
    /// The Cloudflare account has reached its spending limit.
    SpendingLimit,
    /// The disk or the database is full.
    StorageFull,
    /// Storage failed for another reason.
    StorageFailed,
    /// Any other error, which is treated as a bug.
    Failed,
}

impl From<&Error> for CallError {
    fn from(error: &Error) -> Self {
        if is_over_quota(error) {
            return Self::DailyQuota;
        }
        if error.to_string().contains(INJECTED) {
            return Self::Crashed;
        }
        let flags = ["durableObjectReset", "retryable"];
        let text = error.to_string();
        if text.contains(SPENDING_CAP) {
            return Self::SpendingLimit;
        }
        if text.contains(SQLITE_FULL) {
            return Self::StorageFull;
        }
        if STORAGE_FAILURES.iter().any(|phrase| text.contains(phrase)) {
            return Self::StorageFailed;
        }
        if ACCOUNT_LIMITS.iter().any(|phrase| text.contains(phrase)) {
            return Self::Interrupted;
        }
        if has_flag(error, "overloaded") {
            return Self::Overloaded;
        }
        if is_older_release(error)
            || text.contains(UNDISCLOSED)
            || flags.iter().any(|flag| has_flag(error, flag))
        {
            Self::Interrupted
        } else {
            Self::Failed
        }
    }
}

/// Whether an immediate retry may succeed. Calls to an overloaded object are never retried.
pub(crate) fn is_retryable(error: &Error) -> bool {
    CallError::from(error) == CallError::Interrupted
        && (has_flag(error, "retryable") || is_older_release(error))
}

/// Whether the platform refused to look up the called object, which therefore never got the request.
/// A `remote` error comes from one of that object's own calls.
pub(crate) fn is_lookup_refused(error: &Error) -> bool {
    error.to_string().contains(LOOKUP_LIMIT) && !has_flag(error, "remote")
}

fn is_older_release(error: &Error) -> bool {
    error.to_string().contains(MISSING_METHOD)
}

/// Whether the error reports an exhausted daily quota.
fn is_over_quota(error: &Error) -> bool {
    error.to_string().contains(FREE_TIER)
}

/// When the daily quota resets: the next 00:00 UTC, in Unix milliseconds.
pub(crate) fn quota_reset_ms() -> u64 {
    (now_ms() / DAY_MS + 1) * DAY_MS
}

fn has_flag(error: &Error, flag: &str) -> bool {
    let Error::UnknownJsError { original, .. } = error else { return false };
    Reflect::get(original, &JsValue::from_str(flag)).is_ok_and(|value| value.is_truthy())
}
