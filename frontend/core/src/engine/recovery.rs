//! Decides when a page replaces a failed lab by itself. Sessions, the running system and challenges
//! share this policy, and each replays its own record in the new lab.

/// The loss of a lab, with a sentence that gives the cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The lab has expired or is full, or its state is unknown. A new lab may work.
    Unusable(String),
    /// The server or the network has failed despite retries.
    Unavailable(String),
}

/// Allows one new lab for each of the user's presses, so that a lasting fault cannot spend the quota.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Recovery {
    has_rebuilt: bool,
}

impl Recovery {
    /// Succeeds if the page should continue in a new lab. The error is the cause to show.
    pub fn try_new_lab(&mut self, failure: Failure) -> Result<(), String> {
        match failure {
            Failure::Unusable(_) if !std::mem::replace(&mut self.has_rebuilt, true) => Ok(()),
            Failure::Unusable(cause) | Failure::Unavailable(cause) => Err(cause),
        }
    }
}
