//! Explores models with the project's model checker, and cross-checks small ones with stateright.

use std::collections::BTreeSet;
use std::fmt::Debug;

use model_checker::{Explorer, Model, Property};
use stateright::{Checker, Model as _};

/// The largest state space that stateright explores again. Cross-checking the larger models
/// would take longer than all other tests here, and a counting bug also shows up in small ones.
const CROSS_CHECK_STATES_MAX: usize = 50_000;

/// Adapts a model, and the properties to check, to stateright.
struct StaterightAdapter<M: Model> {
    model: M,
    properties: Vec<M::Property>,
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
        self.model.next(last, &action)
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

/// Explores every state. Returns the violated or witnessed properties and the number of states.
pub fn explore<M>(model: M) -> (BTreeSet<M::Property>, usize)
where
    M: Model + Copy + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq,
    M::Property: Debug + Ord + Send + Sync,
{
    let (found, n_states) = Explorer::new(model).exhaust();
    let explored = (found.into_iter().collect(), n_states);
    if n_states <= CROSS_CHECK_STATES_MAX {
        assert_eq!(explored, explore_with_stateright(model), "stateright disagrees");
    }
    explored
}

fn explore_with_stateright<M>(model: M) -> (BTreeSet<M::Property>, usize)
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq,
    M::Property: Ord + Send + Sync,
{
    let adapter = StaterightAdapter { model, properties: M::Property::ALL.to_vec() };
    let checker = adapter.checker().threads(2).spawn_bfs().join();
    let found = checker.discoveries().into_keys();
    let from_label =
        |label: &str| M::Property::ALL.iter().copied().find(|property| property.label() == label);
    (found.filter_map(from_label).collect(), checker.unique_state_count())
}

/// Returns the shortest counterexample to `property`, or `None` if it holds in every state.
///
/// Checks one property at a time, because stateright keeps the last discovery of each property, not
/// the first. Uses one thread, because only then is the first path the shortest.
pub fn shortest_counterexample<M>(model: M, property: M::Property) -> Option<Vec<String>>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq,
    M::Property: Send + Sync,
{
    let adapter = StaterightAdapter { model, properties: vec![property] };
    let checker = adapter.checker().threads(1).spawn_bfs().join();
    let path = checker.discovery(property.label())?;
    Some(path.into_actions().iter().map(ToString::to_string).collect())
}

/// Prints a result that the harness shows if the test fails, to help update the expected value.
#[allow(clippy::print_stdout, reason = "captured by the test harness")]
pub fn print_on_failure(text: &str) {
    println!("{text}");
}
