//! What an object's event means, in terms that are the same for every kind of object.
//!
//! Playback, the explanations and the diagram read these, so that they need not know each kind's events.

use super::{Code, Verb};
use crate::ids::Label;

/// The meaning of one event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Facts<'a> {
    /// The request or the message that it handles, if the event says so.
    pub operation: Option<&'a Verb>,
    /// The `outcome` of the response, if the event determines it.
    pub outcome: Option<&'a Code>,
    /// What the object has done.
    pub role: Role,
    /// The stored value that it updates, or else that its response tells about.
    pub key: Option<&'a Label>,
    /// Whether the object has acted by itself, even if an unrelated request has woken it.
    pub is_spontaneous: bool,
}

/// What an object has done in an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It has only reported what it stores.
    Read,
    /// It has changed a value that other clients can see, or performed an effect.
    Update,
    /// It has recognized a duplicate update, and not applied it again.
    Duplicate,
    /// A lock service has repeated its earlier response.
    Repeat,
    /// It has rejected a request.
    Rejection,
    /// The event only accompanies a request, as does an expiry that the object notices on the way.
    Incidental,
    /// Any other result.
    Other,
}

impl<'a> Facts<'a> {
    pub(super) const NONE: Self = Self {
        operation: None,
        outcome: None,
        role: Role::Other,
        key: None,
        is_spontaneous: false,
    };
    pub(super) const INCIDENTAL: Self = Self { role: Role::Incidental, ..Self::NONE };
    pub(super) const SPONTANEOUS: Self = Self { is_spontaneous: true, ..Self::NONE };

    pub(super) fn of(operation: &'a Verb) -> Self {
        Self { operation: Some(operation), ..Self::NONE }
    }

    pub(super) fn with(self, role: Role, outcome: &'a Code) -> Self {
        Self { role, outcome: Some(outcome), ..self }
    }

    pub(super) fn about(self, key: &'a Label) -> Self {
        Self { key: Some(key), ..self }
    }
}
