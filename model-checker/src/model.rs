//! The traits that a model implements: its states, transitions and properties.

use core::fmt::Display;
use core::hash::Hash;

/// A checked property: an invariant, or a condition that must be reachable.
pub trait Property: Copy + PartialEq + 'static {
    /// Every property of this type.
    const ALL: &'static [Self];

    /// The display label. Matches the page's label if the invariant is also checked on event logs.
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

/// Defines a [`Property`] type. Each variant is an invariant (`always`) or a reachability property
/// (`sometimes`), with its label and its description.
macro_rules! properties {
    ($(#[$about:meta])* $type:ident: $($(#[$doc:meta])* $name:ident: $kind:ident $label:literal $description:literal,)+) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $type { $($(#[$doc])* $name,)+ }

        impl $crate::model::Property for $type {
            const ALL: &'static [Self] = &[$(Self::$name,)+];

            fn label(self) -> &'static str {
                match self { $(Self::$name => $label,)+ }
            }

            fn description(self) -> &'static str {
                match self { $(Self::$name => $description,)+ }
            }

            fn is_always(self) -> bool {
                match self { $(Self::$name => stringify!($kind) == "always",)+ }
            }

            fn bit(self) -> u32 {
                1 << self as u32
            }
        }
    };
}
pub(crate) use properties;
