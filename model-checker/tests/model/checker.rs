//! Explores models with the project's model checker, and cross-checks small ones with stateright.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::Mutex;

use model_checker::{Explorer, Model, Property};
use stateright::{Checker, Model as _};

use crate::peer::StaterightAdapter;

/// The largest state space that stateright explores again. Cross-checking the larger models
/// would take longer than all other tests here, and a counting bug also shows up in small ones.
const CROSS_CHECK_STATES_MAX: usize = 50_000;

/// Explores every state. Returns the violated or witnessed properties and the number of states.
pub fn explore<M>(model: M) -> (BTreeSet<M::Property>, usize)
where
    M: Model<Tables: Send> + Copy + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq,
    M::Property: Debug + Ord + Send + Sync,
{
    let (found, n_states) = Explorer::new(model).exhaust();
    let explored = (found.into_iter().collect(), n_states);
    if n_states <= CROSS_CHECK_STATES_MAX {
        assert_eq!(
            explored,
            explore_with_stateright(model, Some(Mutex::default())),
            "stateright disagrees"
        );
    }
    explored
}

/// The same with stateright.
pub fn explore_with_stateright<M>(
    model: M,
    tables: Option<Mutex<M::Tables>>,
) -> (BTreeSet<M::Property>, usize)
where
    M: Model<Tables: Send> + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq,
    M::Property: Ord + Send + Sync,
{
    let adapter = StaterightAdapter { model, tables, properties: M::Property::ALL.to_vec() };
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
    M: Model<Tables: Send> + Send + Sync + 'static,
    M::State: Clone + Debug + PartialEq + Send + Sync,
    M::Action: Clone + Debug + PartialEq,
    M::Property: Send + Sync,
{
    let adapter =
        StaterightAdapter { model, tables: Some(Mutex::default()), properties: vec![property] };
    let checker = adapter.checker().threads(1).spawn_bfs().join();
    let path = checker.discovery(property.label())?;
    Some(path.into_actions().iter().map(ToString::to_string).collect())
}

/// Prints a result that the harness shows if the test fails, to help update the expected value.
#[allow(clippy::print_stdout, reason = "captured by the test harness")]
pub fn print_on_failure(text: &str) {
    println!("{text}");
}
