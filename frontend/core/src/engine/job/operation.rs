//! The kinds of request with which a client updates a value under a lock.

use protocol::trace::Verb;
use strum::{EnumString, IntoStaticStr};

/// They are ordered as a function sends them, and named after its calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumString, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub(crate) enum Operation {
    Acquire,
    Claim,
    Read,
    /// Fails unless the client still holds the lock.
    Renew,
    /// Writes what the client has read, plus its amount.
    Write,
    /// Sends the amount itself, for a shard to add.
    Add,
    Release,
}

impl Operation {
    pub(crate) fn sending(verb: &Verb) -> Option<Self> {
        Some(match verb {
            Verb::Acquire | Verb::Lock => Self::Acquire,
            Verb::Claim => Self::Claim,
            Verb::Read => Self::Read,
            Verb::Renew => Self::Renew,
            Verb::Write => Self::Write,
            Verb::Apply => Self::Add,
            Verb::Release | Verb::Unlock => Self::Release,
            _ => return None,
        })
    }

    pub(crate) fn name(self) -> &'static str {
        self.into()
    }

    /// Whether it changes the value.
    pub(crate) fn updates(self) -> bool {
        matches!(self, Self::Write | Self::Add)
    }

    /// The response without which the client would not send its next request.
    pub(crate) fn success(self) -> Option<&'static str> {
        match self {
            Self::Acquire | Self::Renew => Some("granted"),
            Self::Claim => Some("claimed"),
            Self::Read => Some("value"),
            Self::Write | Self::Add => Some("applied"),
            Self::Release => None,
        }
    }
}
