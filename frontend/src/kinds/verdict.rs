//! Short labels that show an object's latest decision beside it in the diagram.

/// A label and its style.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Verdict {
    pub(crate) text: String,
    /// The CSS class that colors the label.
    pub(crate) class: &'static str,
}

impl Verdict {
    /// An operation succeeded.
    pub(crate) fn good(text: impl Into<String>) -> Self {
        Self { text: text.into(), class: "good" }
    }

    /// A request was rejected, or something was lost.
    pub(crate) fn bad(text: impl Into<String>) -> Self {
        Self { text: text.into(), class: "bad" }
    }

    /// A client holds a lease, lock or claim.
    pub(crate) fn holds(text: impl Into<String>) -> Self {
        Self { text: text.into(), class: "holds" }
    }

    /// A participant is in doubt, or has decided without the coordinator.
    pub(crate) fn doubt(text: impl Into<String>) -> Self {
        Self { text: text.into(), class: "doubt" }
    }

    /// The user or script injected a fault, or changed a rule or clock.
    pub(crate) fn fault(text: impl Into<String>) -> Self {
        Self { text: text.into(), class: "fault" }
    }

    /// A neutral, intermediate step.
    pub(crate) fn soft(text: impl Into<String>) -> Self {
        Self { text: text.into(), class: "soft" }
    }
}
