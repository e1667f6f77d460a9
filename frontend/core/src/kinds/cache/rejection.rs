//! Explains a cache's errors.

use protocol::trace::{TraceEvent, TraceKind};

use crate::kinds::fact::{Fact, fact};
use crate::kinds::rerun::Rerun;
use crate::kinds::rule_info::RuleInfo;
use crate::playback::{Names, Object};

/// The rejected command, and the value that it met.
pub(crate) fn facts(_: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    let TraceKind::KeyUnchanged { operation, key, value, .. } = event else { return None };
    let stored = value.as_ref().map_or_else(|| fact("limit", "reached"), |it| fact("value", it));
    Some((fact("request", format!("{operation} {key}")), stored))
}

/// Always `None`: a cache has no rule to turn off.
pub(crate) fn rerun(_: &Rerun<'_>, _: &TraceEvent) -> Option<Vec<TraceKind>> {
    None
}

/// Always `None`: nothing is rerun.
pub(crate) fn consequence(_: &Object, _: &TraceKind, _: &Names) -> Option<String> {
    None
}

/// Describes the cache's contract.
pub(crate) fn rule_info(_: &str, _: &str) -> Option<RuleInfo> {
    Some(RuleInfo {
        name: "atomic commands",
        sentence: "Each command takes effect whole or not at all, but any other can come between two.",
        paper: "Not in the papers",
        case: "–",
    })
}
