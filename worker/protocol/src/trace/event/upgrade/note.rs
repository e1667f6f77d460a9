//! A note's JSON, in which a marker is a set of optional fields or, in older logs, only text.

use serde::{Deserialize, Serialize};

use crate::trace::client_lifecycle::ClientLifecycle;
use crate::trace::{Code, Marker, Note};

// Stored logs and older releases depend on these prefixes, so they must not change.
pub(in crate::trace) const STEP: &str = "step: ";
pub(in crate::trace) const VARIANT: &str = "variant: ";
pub(in crate::trace) const DIVERGENCE: &str = "Off script. ";

/// The `outcome` of a note whose text must not be parsed.
const VERBATIM: &str = "verbatim";
/// The `outcome` of a time marker.
const TIME_HELD: &str = "time_held";

#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(in crate::trace) struct StoredNote {
    text: String,
    /// The ID of the script step that starts here.
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<String>,
    /// The ID of the script variant being run.
    #[serde(skip_serializing_if = "Option::is_none")]
    variant: Option<String>,
    /// The result of a client's local check, such as `valid` or `no_route`. With `step`, the
    /// outcome that an experiment sets out to show, such as `stale_write`.
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<String>,
    /// The start or exit of a program under test.
    #[serde(skip_serializing_if = "Option::is_none")]
    program: Option<ClientLifecycle>,
    /// Why the run no longer matches its script.
    #[serde(skip_serializing_if = "Option::is_none")]
    divergence: Option<String>,
    /// With the outcome `follows`, the leader that a candidate has seen.
    #[serde(skip_serializing_if = "Option::is_none")]
    leader: Option<String>,
    /// The Kubernetes Lease that `leader` holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    leader_of: Option<String>,
    /// With the outcome `no_route`, the gateway that has no route.
    #[serde(skip_serializing_if = "Option::is_none")]
    gateway: Option<String>,
}

impl From<Note> for StoredNote {
    fn from(Note { text, marker }: Note) -> Self {
        let mut note = Self { text, ..Self::default() };
        match marker {
            Marker::Text => {}
            Marker::Verbatim => note.outcome = Some(VERBATIM.to_owned()),
            Marker::Step { id, outcome } => (note.step, note.outcome) = (Some(id), outcome),
            Marker::Variant(id) => note.variant = Some(id),
            Marker::TimeHeld => note.outcome = Some(TIME_HELD.to_owned()),
            Marker::Divergence(reason) => note.divergence = Some(reason),
            Marker::Check(code) => note.outcome = Some(code.to_string()),
            Marker::Follows { leader, lease } => {
                note.outcome = Some(Code::Follows.to_string());
                (note.leader, note.leader_of) = (Some(leader), Some(lease));
            }
            Marker::NoRoute(gateway) => {
                (note.outcome, note.gateway) = (Some(Code::NoRoute.to_string()), Some(gateway));
            }
            Marker::Program { lifecycle, cause } => {
                (note.program, note.outcome) = (Some(lifecycle), cause);
            }
        }
        note
    }
}

/// A note has one meaning. If a client sets the fields of several, the first below wins.
impl From<StoredNote> for Note {
    fn from(note: StoredNote) -> Self {
        let StoredNote { text, outcome, .. } = note;
        let marker = if let Some(id) = note.step {
            Marker::Step { id, outcome }
        } else if let Some(lifecycle) = note.program {
            Marker::Program { lifecycle, cause: outcome }
        } else if let Some(id) = note.variant {
            Marker::Variant(id)
        } else if let Some(reason) = note.divergence {
            Marker::Divergence(reason)
        } else if let (Some(leader), Some(lease)) = (note.leader, note.leader_of) {
            Marker::Follows { leader, lease }
        } else if let Some(gateway) = note.gateway {
            Marker::NoRoute(gateway)
        } else {
            match outcome.as_deref() {
                None => parse_marker(&text).unwrap_or(Marker::Text),
                Some(VERBATIM) => Marker::Verbatim,
                Some(TIME_HELD) => Marker::TimeHeld,
                Some(_) if let Some(id) = text.strip_prefix(STEP) => {
                    Marker::Step { id: id.to_owned(), outcome }
                }
                Some(code) => parse_check(code.into(), &text),
            }
        };
        Self { text, marker }
    }
}

/// The marker in a note that has only text.
pub(in crate::trace) fn parse_marker(text: &str) -> Option<Marker> {
    let after = |prefix| text.strip_prefix(prefix).map(str::to_owned);
    if let Some(id) = after(STEP) {
        Some(Marker::Step { id, outcome: None })
    } else if text.starts_with("by its ") {
        Some(Marker::Check(Code::Valid))
    } else if text.starts_with("there is no way ") {
        Some(parse_check(Code::NoRoute, text))
    } else {
        after(VARIANT).map(Marker::Variant).or_else(|| after(DIVERGENCE).map(Marker::Divergence))
    }
}

/// Recovers the names from the text of a client's check, such as `B leads jobs`.
fn parse_check(code: Code, text: &str) -> Marker {
    match code {
        Code::Follows if let Some((leader, lease)) = text.rsplit_once(" leads ") => {
            Marker::Follows { leader: leader.to_owned(), lease: lease.to_owned() }
        }
        Code::NoRoute if let Some(gateway) = text.strip_prefix("there is no way through ") => {
            Marker::NoRoute(gateway.to_owned())
        }
        code => Marker::Check(code),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::trace::TraceKind;

    fn read(mut note: Value) -> TraceKind {
        note["kind"] = json!("noted");
        crate::json::from_value(&note).expect("a note")
    }

    #[test]
    fn older_notes_are_read_from_their_text() {
        let check = |text: &str, code| TraceKind::noted(text.to_owned(), Marker::Check(code));
        for (outcome, note) in [
            (None, TraceKind::step_begun("first", None)),
            (None, TraceKind::variant_chosen("published")),
            (None, TraceKind::diverged("Why.")),
            (None, TraceKind::route_missing("gateway")),
            (None, TraceKind::user_note("B leads jobs")),
            (None, check("by its own clock, orders is A's for 2 s more", Code::Valid)),
            (Some("no_route"), TraceKind::route_missing("gateway")),
            (Some("no_route"), check("the route could not be read", Code::NoRoute)),
            (Some("follows"), TraceKind::leader_seen("a leads b", "jobs")),
            (Some("time_held"), TraceKind::time_marker()),
            (Some("verbatim"), TraceKind::user_note("step: two")),
            (Some("stale_write"), TraceKind::step_begun("first", Some("stale_write"))),
        ] {
            assert_eq!(read(json!({ "text": json!(note)["text"], "outcome": outcome })), note);
        }
    }

    #[test]
    fn a_marker_is_stored_in_fields_that_take_precedence_over_the_text() {
        for mut note in [
            json!({ "step": "first" }),
            json!({ "step": "first", "outcome": "stale_write" }),
            json!({ "variant": "" }),
            json!({ "divergence": "Why." }),
            json!({ "outcome": "verbatim" }),
            json!({ "outcome": "time_held" }),
            json!({ "outcome": "a client's own" }),
            json!({ "outcome": "follows", "leader": "B", "leader_of": "jobs" }),
            json!({ "outcome": "no_route", "gateway": "gateway" }),
            json!({ "outcome": "SIGSEGV",
                "program": { "state": "ended", "code": 139, "has_met": true } }),
        ] {
            (note["kind"], note["text"]) = (json!("noted"), json!("variant: C leads other"));
            assert_eq!(json!(read(note.clone())), note);
        }
    }
}
