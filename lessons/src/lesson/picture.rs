//! The pictures that a step can show in place of the sequence diagram.

use protocol::ids::NodeId;
use serde::{Deserialize, Serialize};
use strum::EnumString;

/// A picture of an idea that is not about the order of events.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Picture {
    /// What depends on what.
    Map(Map),
    /// How long each batch of work waited for its shard, and then ran.
    Queue,
}

/// Where an author has placed a map's boxes. Their states and their links come from the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Map {
    /// What the map reads from the log.
    pub subject: Subject,
    /// The boxes, in reading order.
    pub places: Vec<Place>,
    /// The outlines around boxes that belong together.
    pub frames: Vec<Frame>,
}

/// Designs that meet the same fault, in a script of their own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Designs {
    /// It has a variant for each design, a step that sets the scene, and one with the fault.
    pub script: String,
    /// Each variant's map, in the script's order.
    pub maps: Vec<Map>,
}

/// What a map is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, EnumString)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Subject {
    /// Which transfers are stuck.
    Transfers,
    /// How much of its money an account has promised.
    Funds,
    /// Whether two accounts decide alike without their coordinator.
    Agreement,
    /// What a deploy tool needs in order to repair a gateway.
    Recovery,
    /// Which lock servers each client counts on.
    Quorum,
    /// Which shards each client can reach.
    Partition,
}

/// A box on the grid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The client or the object. [`NodeId::Lab`] stands for the platform.
    pub node: NodeId,
    /// The box's first line.
    pub title: String,
    /// The column and the row, from 0.
    pub cell: (u8, u8),
}

/// A group of boxes, such as everything on one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frame {
    /// What the group is.
    pub title: String,
    /// Its boxes.
    pub members: Vec<NodeId>,
}
