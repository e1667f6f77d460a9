//! Why a call to an object broke off, by what the runtime throws.
//!
//! The runtime marks every end of an object alike, whether a crash was injected or a new release
//! put in its place, so the reason that was given tells them apart. What it throws when a free
//! account has used up its day is in no documentation; all known texts speak of its free tier, as D1 does of
//! another one.

use wasm_bindgen::JsValue;
use worker::Error;
use worker::js_sys::Reflect;

use crate::clock::now_ms;

/// Why an object was ended by a crash that somebody injected.
pub(crate) const INJECTED: &str = "an injected crash";
/// Why an object was ended that could not write.
pub(crate) const NOT_WRITTEN: &str = "a write failed";
/// The same, since the account may not write any more today.
pub(crate) const NOT_WRITTEN_TODAY: &str =
    "a write failed: the Durable Objects free tier is used up";

const FREE_TIER: &str = "Durable Objects free tier";
/// What it says to an account, or an object, that asks too much at once. Whether these errors carry a
/// mark is in no documentation.
const TOO_MUCH: [&str; 2] = ["generating too much load", "too many concurrent"];
/// For a few seconds after a deployment an object can be older than who asks it, and not know how
/// it is asked.
const OLDER: &str = "does not implement the method";
const DAY_MS: u64 = 86_400_000;

/// Why an object did not answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallError {
    /// It ended by a crash that somebody injected.
    Crashed,
    /// The platform ended it, or lost the way to it; it is there again at once.
    Interrupted,
    /// The account has used up what it may do in a day.
    UsedUp,
    /// Something else, and so a mistake of ours.
    Failed,
}

impl From<&Error> for CallError {
    fn from(error: &Error) -> Self {
        if is_used_up(error) {
            return Self::UsedUp;
        }
        if error.to_string().contains(INJECTED) {
            return Self::Crashed;
        }
        let marks = ["durableObjectReset", "retryable", "overloaded"];
        let text = error.to_string();
        let asks_too_much = TOO_MUCH.iter().any(|words| text.contains(words));
        if is_older(error) || asks_too_much || marks.iter().any(|mark| has(error, mark)) {
            Self::Interrupted
        } else {
            Self::Failed
        }
    }
}

/// Whether the platform says that the same call may go through now. One to an object that has too
/// much to do may not.
pub(crate) fn may_go_through(error: &Error) -> bool {
    CallError::from(error) == CallError::Interrupted
        && (has(error, "retryable") || is_older(error))
        && !has(error, "overloaded")
}

fn is_older(error: &Error) -> bool {
    error.to_string().contains(OLDER)
}

/// Whether the account has used up what it may do in a day.
pub(crate) fn is_used_up(error: &Error) -> bool {
    error.to_string().contains(FREE_TIER)
}

/// When a day that is used up is over, in ms since 1970: at midnight, UTC.
pub(crate) fn next_day_ms() -> u64 {
    (now_ms() / DAY_MS + 1) * DAY_MS
}

fn has(error: &Error, mark: &str) -> bool {
    let Error::UnknownJsError { original, .. } = error else { return false };
    Reflect::get(original, &JsValue::from_str(mark)).is_ok_and(|value| value.is_truthy())
}
