//! What the diagram stresses in a snapshot: the nodes in focus, and what happened to them.

use protocol::ids::{Name, NodeId};

/// The presentation of a snapshot. The default leaves the focus to the current event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Emphasis {
    /// At most one per node.
    pub consequences: Vec<Consequence>,
    /// The nodes that the current step involves. The others fade.
    pub involved: Vec<NodeId>,
    /// Objects that a later step introduces. They keep their place, but are not drawn.
    pub upcoming: Vec<NodeId>,
    /// Whether coordinators and acceptors get a place before their first message.
    pub places_all: bool,
    /// Whether the learner's moves replace timers. Alarms are then hidden, and so is a lease's
    /// countdown ring in the narrow layout.
    pub hides_timers: bool,
    /// Whether coordinator epochs are hidden.
    pub hides_epochs: bool,
    /// A resource, and how the drawn requests raised its high-water mark: `mark 1 → 2`. The fence
    /// itself shows only the last value.
    pub mark_history: Option<(NodeId, String)>,
    /// The index of the first event of the current scenario. Earlier damage is not shown.
    pub scenario_start: usize,
    /// The index of the first event that the verdict covers. Damage before it is marked as earlier.
    pub verdict_start: usize,
    /// The transactions that lost or created money before the user's latest action.
    pub unbalanced_earlier: Vec<Name>,
}

impl Emphasis {
    /// The consequence that is shown on `node`.
    pub fn consequence(&self, node: &NodeId) -> Option<&Consequence> {
        self.consequences.iter().find(|consequence| consequence.node == *node)
    }

    /// Shows `label` as harm on `node`, in place of its consequence.
    pub fn show_damage(&mut self, node: NodeId, label: String) {
        self.consequences.retain(|consequence| consequence.node != node);
        self.consequences.push(Consequence::new(node, Tone::Harm, label, ""));
    }

    /// Whether any object shows damage.
    pub fn has_harm(&self) -> bool {
        self.consequences.iter().any(|shown| shown.tone == Tone::Harm)
    }

    /// Whether a step is shown that does not involve `node`.
    pub fn is_uninvolved(&self, node: &NodeId) -> bool {
        !self.involved.is_empty() && !self.involved.contains(node)
    }
}

/// Damage that an object suffered, risks or prevented.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consequence {
    pub node: NodeId,
    pub tone: Tone,
    pub label: String,
    /// The label for a crowded diagram. Empty if `label` has no shorter form.
    pub short_label: &'static str,
    /// The value that the object lost, such as `was $120, from B`.
    pub lost: Option<String>,
    /// The index of the event that caused it, if a single event did.
    pub since: Option<usize>,
    /// Whether a resource's other checks decided it, so that its fence gets no credit.
    pub is_past_fence: bool,
}

impl Consequence {
    pub fn new(node: NodeId, tone: Tone, label: String, short_label: &'static str) -> Self {
        Self { node, tone, label, short_label, lost: None, since: None, is_past_fence: false }
    }
}

/// How a consequence is colored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// A violation did damage, or the lesson names damage that no invariant detects.
    Harm,
    /// Damage from before the user's latest action.
    Earlier,
    /// Valid work is blocked, or a violation has left the balance correct.
    Warning,
    /// A safeguard prevented harm.
    Protection,
}

impl Tone {
    /// The CSS class.
    pub fn class(self) -> &'static str {
        match self {
            Self::Harm => "harm",
            Self::Earlier => "earlier",
            Self::Warning => "warning",
            Self::Protection => "protection",
        }
    }
}
