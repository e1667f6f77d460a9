//! The presenter's response to a command from a remote or an attendee.

use serde::{Deserialize, Serialize};

/// A message from the presenter's page to the room.
///
/// Acknowledging is optional. A connection opts in with its first acknowledgment, and from then on
/// it must acknowledge each forwarded command, and each change of stop or round. Otherwise the room
/// closes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::VariantNames)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Acknowledgment {
    /// The page has received every command so far.
    Received,
    /// The page has received a press, but its run has stopped and cannot continue.
    RunStopped,
}
