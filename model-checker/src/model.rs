//! The traits that a model implements: its states, transitions and properties.

use core::fmt::{Debug, Display};
use core::hash::Hash;

use protocol::invariant::Invariant;

/// A checked property: an invariant, or a condition that must be reachable.
pub trait Property: Copy + PartialEq + 'static {
    /// Every property of this type.
    const ALL: &'static [Self];

    /// The same invariant in the event log's checkers. `None` for a reachability property, and for
    /// an invariant that no replayable schedule violates under any rules.
    fn invariant(self) -> Option<Invariant> {
        None
    }

    /// The display label.
    fn label(self) -> &'static str;

    /// One sentence that describes a violation.
    fn description(self) -> &'static str;

    /// Whether this is an invariant (true in every state) rather than a reachability property.
    fn is_always(self) -> bool;

    /// This property's mask in [`Model::property_bits`].
    fn bit(self) -> u32;
}

/// A transition system that can be explored.
pub trait Model {
    /// A global state.
    type State: Hash;
    /// A transition between states.
    type Action: Display;
    /// The properties to check.
    type Property: Property;
    /// What a search keeps beside its states, to find their successors sooner.
    type Tables: Default + Debug;

    /// Whether this model checks `property`. Models that share a property type may check only some.
    fn checks(&self, _property: Self::Property) -> bool {
        true
    }

    /// Returns the initial state.
    fn start(&self) -> Self::State;

    /// Returns the enabled actions in a deterministic order.
    fn actions(&self, state: &Self::State) -> Vec<Self::Action>;

    /// Returns the successor state, or `None` if `action` is not enabled in `last`.
    fn next(&self, last: &Self::State, action: &Self::Action) -> Option<Self::State>;

    /// Like [`Self::next`], for a search whose `tables` only this model has used.
    fn next_with(
        &self,
        _tables: &mut Self::Tables,
        last: &Self::State,
        action: &Self::Action,
    ) -> Option<Self::State> {
        self.next(last, action)
    }

    /// Returns the property bits: the invariants that the last step violated, and the reachability
    /// properties that it satisfied.
    fn property_bits(state: &Self::State) -> u32;
}

/// Returns the properties whose bits are set in `bits`.
pub fn properties_in<P: Property>(bits: u32) -> impl Iterator<Item = P> {
    P::ALL.iter().copied().filter(move |property| bits & property.bit() != 0)
}

/// Returns every invariant.
pub fn always<P: Property>() -> impl Iterator<Item = P> {
    P::ALL.iter().copied().filter(|property| property.is_always())
}

/// Defines a [`Property`] type. Each variant is an invariant that the event log's checkers share
/// (`logged`), one that only the model checks (`always`) or a reachability property (`sometimes`).
/// The last two have their own label. A description follows.
macro_rules! properties {
    ($(#[$about:meta])* $type:ident: $($(#[$doc:meta])* $name:ident: $kind:ident $label:tt $description:literal,)+) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $type { $($(#[$doc])* $name,)+ }

        impl $crate::model::Property for $type {
            const ALL: &'static [Self] = &[$(Self::$name,)+];

            fn invariant(self) -> Option<protocol::invariant::Invariant> {
                match self { $(Self::$name => properties!(@invariant $kind $label),)+ }
            }

            fn label(self) -> &'static str {
                match self { $(Self::$name => properties!(@label $kind $label),)+ }
            }

            fn description(self) -> &'static str {
                match self { $(Self::$name => $description,)+ }
            }

            fn is_always(self) -> bool {
                match self { $(Self::$name => stringify!($kind) != "sometimes",)+ }
            }

            fn bit(self) -> u32 {
                1 << self as u32
            }
        }
    };
    (@invariant logged $invariant:ident) => { Some(protocol::invariant::Invariant::$invariant) };
    (@invariant $kind:ident $label:literal) => { None };
    (@label logged $invariant:ident) => { protocol::invariant::Invariant::$invariant.label() };
    (@label $kind:ident $label:literal) => { $label };
}
pub(crate) use properties;
