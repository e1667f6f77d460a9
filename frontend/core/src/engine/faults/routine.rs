//! The requests with which a client updates a value, in the order of a lesson's listing.

use lessons::lesson::{Argument, Listing};
use protocol::trace::Verb;

/// What a request does for an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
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

impl Stage {
    pub(super) fn sending(operation: &Verb) -> Option<Self> {
        Some(match operation {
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

    pub(super) fn updates(self) -> bool {
        matches!(self, Self::Write | Self::Add)
    }

    /// The response without which the client would not send its next request.
    pub(super) fn success(self) -> Option<&'static str> {
        match self {
            Self::Acquire | Self::Renew => Some("granted"),
            Self::Claim => Some("claimed"),
            Self::Read => Some("value"),
            Self::Write | Self::Add => Some("applied"),
            Self::Release => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Routine {
    pub(super) stages: Vec<Stage>,
    /// The safeguards that the update carries.
    pub(super) arguments: Vec<Argument>,
}

impl Routine {
    /// `None` unless the listing is a client's function that updates a value.
    pub(super) fn of_listing(listing: &Listing) -> Option<Self> {
        let (mut stages, mut arguments) = (Vec::new(), None);
        for line in &listing.lines {
            let Some(operation) = &line.operation else { continue };
            let stage = Stage::sending(&operation.as_str().into())?;
            stages.push(stage);
            if stage.updates() {
                arguments = Some(line.arguments.clone());
            }
        }
        Some(Self { stages, arguments: arguments? })
    }

    pub(super) fn sends(&self, argument: Argument) -> bool {
        self.arguments.contains(&argument)
    }

    /// The stage that follows a response, unless the call then ends or starts over. A failure skips to
    /// the release.
    pub(super) fn after(&self, stage: Stage, is_accepted: bool) -> Option<Stage> {
        let mut later = self.stages.iter().copied().skip_while(|it| *it != stage).skip(1);
        later.find(|it| is_accepted || stage != Stage::Acquire && *it == Stage::Release)
    }
}
