//! Runs a model on stateright, for the cross-checks and the benchmark.

use std::fmt::Debug;
use std::sync::Mutex;

use model_checker::{Model, Property};

/// Adapts a model, and the properties to check, to stateright.
pub struct StaterightAdapter<M: Model> {
    pub model: M,
    /// Without them, every step runs its state machine.
    pub tables: Option<Mutex<M::Tables>>,
    pub properties: Vec<M::Property>,
}

impl<M> stateright::Model for StaterightAdapter<M>
where
    M: Model + 'static,
    M::State: Clone + Debug + PartialEq,
    M::Action: Clone + Debug + PartialEq,
{
    type State = M::State;
    type Action = M::Action;

    fn init_states(&self) -> Vec<M::State> {
        vec![self.model.start()]
    }

    fn actions(&self, state: &M::State, actions: &mut Vec<M::Action>) {
        actions.extend(self.model.actions(state));
    }

    fn next_state(&self, last: &M::State, action: M::Action) -> Option<M::State> {
        match &self.tables {
            Some(tables) => {
                self.model.next_with(&mut tables.lock().expect("no step panics"), last, &action)
            }
            None => self.model.next(last, &action),
        }
    }

    fn properties(&self) -> Vec<stateright::Property<Self>> {
        self.properties.iter().map(|property| to_stateright::<M>(*property)).collect()
    }
}

/// Converts a property for stateright, which takes function pointers. Those cannot capture the
/// property's bit, so the macro generates a closure for each bit.
fn to_stateright<M>(property: M::Property) -> stateright::Property<StaterightAdapter<M>>
where
    M: Model + 'static,
    M::State: Clone + Debug + PartialEq,
    M::Action: Clone + Debug + PartialEq,
{
    macro_rules! match_bits {
        ($($bit:literal)+) => {
            match property.bit().trailing_zeros() {
                $($bit if property.is_always() => {
                    stateright::Property::always(property.label(), |_, state| {
                        M::property_bits(state) & 1 << $bit == 0
                    })
                })+
                $($bit => {
                    stateright::Property::sometimes(property.label(), |_, state| {
                        M::property_bits(state) & 1 << $bit != 0
                    })
                })+
                _ => unreachable!("32 bits"),
            }
        };
    }
    match_bits! {
        0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31
    }
}
