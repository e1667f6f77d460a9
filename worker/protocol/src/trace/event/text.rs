//! Reads a note's meaning from its fields, or else from its text.

use super::{Code, TraceKind};

/// Stored logs contain this text, so it must not change.
const DIVERGENCE: &str = "Off script. ";
const LEADS: &str = " leads ";
const NO_ROUTE: &str = "there is no way through ";
const STEP: &str = "step: ";
const VARIANT: &str = "variant: ";
/// The `outcome` of a note whose text must not be parsed.
const VERBATIM: &str = "verbatim";
/// The `outcome` of a time marker.
const TIME_HELD: &str = "time_held";

/// The meaning of a [`TraceKind::Noted`] event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Annotation<'a> {
    /// The script step with this ID starts.
    Step(&'a str),
    /// The script runs in the variant with this ID.
    Variant(&'a str),
    /// Free text for display.
    Text(&'a str),
}

impl TraceKind {
    /// The annotation that marks the start of a script step, with the keyword of the `outcome` that
    /// an experiment sets out to show.
    pub fn step_begun(id: &str, outcome: Option<&str>) -> Self {
        let (text, step) = (format!("{STEP}{id}"), Some(id.to_owned()));
        Self::Noted { text, step, variant: None, outcome: outcome.map(Into::into), program: None }
    }

    /// The annotation that names the variant being run.
    pub fn variant_chosen(id: &str) -> Self {
        let text = format!("{VARIANT}{id}");
        Self::Noted { text, step: None, variant: Some(id.to_owned()), outcome: None, program: None }
    }

    /// The annotation that holds its node's clock at the event's `at_ms`. See [`HoldTime`](crate::control::HoldTime).
    pub fn time_marker() -> Self {
        Self::noted_with_outcome("the clock is held at this time".to_owned(), TIME_HELD)
    }

    /// Whether this is a [`Self::time_marker`].
    pub fn is_time_marker(&self) -> bool {
        matches!(self, Self::Noted { outcome: Some(outcome), step: None, .. } if outcome == TIME_HELD)
    }

    /// A free-text annotation.
    pub fn noted(text: String) -> Self {
        Self::Noted { text, step: None, variant: None, outcome: None, program: None }
    }

    /// A user's note. It stays free text even if it reads like a marker, as `step: two` does.
    pub fn user_note(text: &str) -> Self {
        let plain = Self::noted(text.to_owned());
        let is_ambiguous = plain.annotation() != Some(Annotation::Text(text))
            || plain.conclusion().is_some()
            || plain.divergence().is_some();
        if is_ambiguous { Self::noted_with_outcome(text.to_owned(), VERBATIM) } else { plain }
    }

    fn is_verbatim(&self) -> bool {
        matches!(self, Self::Noted { outcome: Some(outcome), step: None, .. } if outcome == VERBATIM)
    }

    /// An annotation with the result of a client's local check, such as `valid` or `no_route`.
    pub fn noted_with_outcome(text: String, outcome: &str) -> Self {
        Self::Noted {
            text,
            step: None,
            variant: None,
            outcome: Some(outcome.to_owned()),
            program: None,
        }
    }

    /// The meaning of a `Noted` event; `None` for any other event.
    pub fn annotation(&self) -> Option<Annotation<'_>> {
        let Self::Noted { text, step, variant, .. } = self else { return None };
        if self.is_verbatim() {
            return Some(Annotation::Text(text));
        }
        let step = step.as_deref().or_else(|| text.strip_prefix(STEP));
        let variant = variant.as_deref().or_else(|| text.strip_prefix(VARIANT));
        Some(match (step, variant) {
            (Some(id), _) => Annotation::Step(id),
            (None, Some(id)) => Annotation::Variant(id),
            (None, None) => Annotation::Text(text),
        })
    }

    /// The ID of the script step that starts at this event.
    pub fn step(&self) -> Option<&str> {
        if let Some(Annotation::Step(id)) = self.annotation() { Some(id) } else { None }
    }

    /// The outcome that the experiment which starts at this event sets out to show.
    pub fn step_outcome(&self) -> Option<&str> {
        let Self::Noted { step: Some(_), outcome, .. } = self else { return None };
        outcome.as_deref()
    }

    /// The outcome that a client determined locally, as its script keyword.
    pub fn conclusion(&self) -> Option<Code> {
        match self {
            _ if self.is_verbatim() || self.is_time_marker() => None,
            Self::ClientRefrained { .. } => Some(Code::Expired),
            Self::MajorityGained { .. } => Some(Code::Majority),
            Self::MajorityMissed { .. } => Some(Code::NoMajority),
            Self::Noted { outcome: Some(outcome), step: None, .. } => Some(outcome.as_str().into()),
            Self::Noted { text, .. } if text.starts_with("by its ") => Some(Code::Valid),
            Self::Noted { text, .. } if text.starts_with("there is no way ") => Some(Code::NoRoute),
            _ => None,
        }
    }

    /// The note of a candidate that has seen another leader.
    pub fn leader_seen(leader: &str, lease: &str) -> Self {
        Self::noted_with_outcome(format!("{leader}{LEADS}{lease}"), "follows")
    }

    /// The leader and the Lease in a [`Self::leader_seen`] note.
    pub fn seen_leader(&self) -> Option<(&str, &str)> {
        self.note_with_conclusion("follows")?.rsplit_once(LEADS)
    }

    /// The note of a client whose request has no route through `gateway`.
    pub fn route_missing(gateway: &str) -> Self {
        Self::noted_with_outcome(format!("{NO_ROUTE}{gateway}"), "no_route")
    }

    /// The gateway in a [`Self::route_missing`] note.
    pub fn missing_route(&self) -> Option<&str> {
        self.note_with_conclusion("no_route")?.strip_prefix(NO_ROUTE)
    }

    /// The text of the note that records why a run no longer matches its script.
    pub fn divergence_text(reason: &str) -> String {
        format!("{DIVERGENCE}{reason}")
    }

    /// The reason in a note that has a [`Self::divergence_text`].
    pub fn divergence(&self) -> Option<&str> {
        let Self::Noted { text, .. } = self else { return None };
        text.strip_prefix(DIVERGENCE).filter(|_| !self.is_verbatim())
    }

    fn note_with_conclusion(&self, conclusion: &str) -> Option<&str> {
        let Self::Noted { text, .. } = self else { return None };
        (self.conclusion() == Some(conclusion.into())).then_some(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(json: &str) -> TraceKind {
        serde_json::from_str(json).expect("an event of an earlier release")
    }

    #[test]
    fn annotations_are_parsed_from_text() {
        let noted = |text: &str| read(&format!(r#"{{"kind":"noted","text":"{text}"}}"#));
        assert_eq!(noted("step: first").annotation(), Some(Annotation::Step("first")));
        assert_eq!(
            noted("variant: published").annotation(),
            Some(Annotation::Variant("published"))
        );
        assert_eq!(noted("a word").annotation(), Some(Annotation::Text("a word")));
        let clock_check = "by its own clock, orders is A's for 2 s more";
        assert_eq!(noted(clock_check).conclusion(), Some(Code::Valid));
        assert_eq!(noted("there is no way through gateway").conclusion(), Some(Code::NoRoute));
        assert_eq!(noted("step: first").conclusion(), None);
    }

    #[test]
    fn notes_survive_their_text() {
        assert_eq!(
            TraceKind::leader_seen("a leads b", "jobs").seen_leader(),
            Some(("a leads b", "jobs"))
        );
        assert_eq!(TraceKind::route_missing("gateway").missing_route(), Some("gateway"));
        assert_eq!(TraceKind::noted(TraceKind::divergence_text("Why.")).divergence(), Some("Why."));
        assert_eq!(TraceKind::noted("B leads jobs".to_owned()).seen_leader(), None);
    }
}
