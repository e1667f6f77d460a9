//! Explains a database's errors.

use protocol::trace::{TraceEvent, TraceKind};

use crate::kinds::fact::{Fact, fact};
use crate::kinds::rerun::Rerun;
use crate::kinds::rule_info::RuleInfo;
use crate::playback::{Names, Object};
use crate::wording::stores::error_name;

/// The request, and its error.
pub(crate) fn facts(_: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    let TraceKind::StatementFailed { operation, error } = event else { return None };
    Some((
        fact("request", operation),
        fact("error", format!("{} ({})", error_name(error), error.code)),
    ))
}

/// Always `None`: a database has no rule to turn off.
pub(crate) fn rerun(_: &Rerun<'_>, _: &TraceEvent) -> Option<Vec<TraceKind>> {
    None
}

/// Always `None`: nothing is rerun.
pub(crate) fn consequence(_: &Object, _: &TraceKind, _: &Names) -> Option<String> {
    None
}

/// Describes the database's contract.
pub(crate) fn rule_info(_: &str, _: &str) -> Option<RuleInfo> {
    Some(RuleInfo {
        name: "READ COMMITTED",
        sentence: "Each statement sees only committed rows, and waits for the lock of a row that it \
                   writes. An error undoes its whole transaction.",
        paper: "Not in the papers",
        case: "–",
    })
}
