//! Declares the invariants and reachability properties of a model.
//!
//! Each property is one flag in the state, set by the step that violates or witnesses it. The flags
//! describe only the last step, so they do not multiply the number of states.

/// Defines `ShardProperty` for a model. Its state must have `is_flagged(ShardProperty) -> bool`.
macro_rules! properties {
    ($model:ty, $state:ty; $($(#[$doc:meta])* $name:ident: $kind:ident $label:literal,)+) => {
        /// An invariant (`always`) or a reachability property (`sometimes`).
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum ShardProperty { $($(#[$doc])* $name,)+ }

        impl ShardProperty {
            pub const ALL: &'static [Self] = &[$(Self::$name,)+];

            /// The property's name in test output.
            pub fn label(self) -> &'static str {
                match self { $(Self::$name => $label,)+ }
            }

            /// Whether this is an invariant rather than a reachability property.
            pub fn is_always(self) -> bool {
                match self { $(Self::$name => stringify!($kind) == "always",)+ }
            }

            /// Converts this to a stateright property.
            pub fn to_stateright(self) -> stateright::Property<$model> {
                match self { $(Self::$name => {
                    stateright::Property::$kind($label, |_, state: &$state| {
                        state.is_flagged(Self::$name) != Self::$name.is_always()
                    })
                })+ }
            }
        }
    };
}
pub(crate) use properties;
