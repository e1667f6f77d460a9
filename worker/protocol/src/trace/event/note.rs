//! Notes: text for the reader, and the markers by which a page finds its place in a log.

use serde::{Deserialize, Serialize};

use super::client_lifecycle::ClientLifecycle;
use super::upgrade::note::{DIVERGENCE, STEP, StoredNote, VARIANT, parse_marker};
use super::{Code, TraceKind};

/// The contents of a [`TraceKind::Noted`] event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredNote", into = "StoredNote")]
pub struct Note {
    /// The text for display.
    pub text: String,
    /// What the note means.
    pub marker: Marker,
}

/// The meaning of a note.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Marker {
    /// The note is only text.
    Text,
    /// The note is only text, although an older log used such text as a marker.
    Verbatim,
    /// A script step starts.
    Step {
        /// The step's ID.
        id: String,
        /// The keyword of the outcome that an experiment sets out to show, such as `stale_write`.
        outcome: Option<String>,
    },
    /// The script runs in the variant with this ID.
    Variant(String),
    /// The node's clock is held at the event's `at_ms`. See [`HoldTime`](crate::control::HoldTime).
    TimeHeld,
    /// The run no longer matches its script, for this reason.
    Divergence(String),
    /// The result of a client's local check.
    Check(Code),
    /// A candidate has seen another leader.
    Follows {
        /// The leader's identity.
        leader: String,
        /// The name of the Kubernetes Lease.
        lease: String,
    },
    /// A client's request has no route through this gateway.
    NoRoute(String),
    /// A program under test started or exited.
    Program {
        /// Which of the two happened.
        lifecycle: ClientLifecycle,
        /// What stopped the program: `start_timeout`, or a signal such as `SIGSEGV`.
        cause: Option<String>,
    },
}

impl TraceKind {
    /// A note with this text and meaning.
    pub const fn noted(text: String, marker: Marker) -> Self {
        Self::Noted(Note { text, marker })
    }

    /// A user's note. It stays free text even if it reads like a marker, as `step: two` does.
    pub fn user_note(text: &str) -> Self {
        let marker = if parse_marker(text).is_some() { Marker::Verbatim } else { Marker::Text };
        Self::noted(text.to_owned(), marker)
    }

    /// The note that marks the start of a script step, with the keyword of the `outcome` that an
    /// experiment sets out to show.
    pub fn step_begun(id: &str, outcome: Option<&str>) -> Self {
        let marker = Marker::Step { id: id.to_owned(), outcome: outcome.map(Into::into) };
        Self::noted(format!("{STEP}{id}"), marker)
    }

    /// The note that names the variant being run.
    pub fn variant_chosen(id: &str) -> Self {
        Self::noted(format!("{VARIANT}{id}"), Marker::Variant(id.to_owned()))
    }

    /// The note that holds its node's clock.
    pub fn time_marker() -> Self {
        Self::noted("the clock is held at this time".to_owned(), Marker::TimeHeld)
    }

    /// The note that records why a run no longer matches its script.
    pub fn diverged(reason: &str) -> Self {
        Self::noted(format!("{DIVERGENCE}{reason}"), Marker::Divergence(reason.to_owned()))
    }

    /// The note of a candidate that has seen another leader.
    pub fn leader_seen(leader: &str, lease: &str) -> Self {
        let marker = Marker::Follows { leader: leader.to_owned(), lease: lease.to_owned() };
        Self::noted(format!("{leader} leads {lease}"), marker)
    }

    /// The note of a client whose request has no route through `gateway`.
    pub fn route_missing(gateway: &str) -> Self {
        let text = format!("there is no way through {gateway}");
        Self::noted(text, Marker::NoRoute(gateway.to_owned()))
    }

    /// The meaning of a `Noted` event; `None` for any other event.
    pub const fn marker(&self) -> Option<&Marker> {
        if let Self::Noted(note) = self { Some(&note.marker) } else { None }
    }

    /// Whether this is a [`Self::time_marker`].
    pub const fn is_time_marker(&self) -> bool {
        matches!(self.marker(), Some(Marker::TimeHeld))
    }

    /// The ID of the script step that starts at this event.
    pub fn step(&self) -> Option<&str> {
        if let Marker::Step { id, .. } = self.marker()? { Some(id) } else { None }
    }

    /// The outcome that the experiment which starts at this event sets out to show.
    pub fn step_outcome(&self) -> Option<&str> {
        if let Marker::Step { outcome, .. } = self.marker()? { outcome.as_deref() } else { None }
    }

    /// The outcome that a client determined locally.
    pub fn conclusion(&self) -> Option<&Code> {
        Some(match self {
            Self::ClientRefrained { .. } => &Code::Expired,
            Self::MajorityGained { .. } => &Code::Majority,
            Self::MajorityMissed { .. } => &Code::NoMajority,
            _ => match self.marker()? {
                Marker::Check(code) => code,
                Marker::Follows { .. } => &Code::Follows,
                Marker::NoRoute(_) => &Code::NoRoute,
                _ => return None,
            },
        })
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Note {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Note".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        StoredNote::json_schema(generator)
    }
}
