//! Helpers for model tests: running stateright, and stepping a production state machine.
//!
//! The tests explore the same state machines that the Worker runs. Each step restores the state
//! machine from its durable record and keeps only what the step persists, so every schedule
//! includes a crash between any two steps.
//!
//! Liveness is not checked. Stateright's `eventually` is unreliable on cyclic paths, so progress is
//! checked as reachability (`sometimes`).

use std::collections::BTreeSet;
use std::fmt::Display;

use protocol::machine::{Effect, Effects, Machine};
use protocol::trace::TraceKind;
use stateright::{Checker, Model};

/// The result of applying one input to a state machine.
pub struct StepResult<M: Machine> {
    /// The durable record after the step.
    pub record: M::Record,
    pub reply: Option<M::Reply>,
    /// The events that the step logged.
    pub events: Vec<TraceKind>,
    /// The second half of the step, if an `atomic_…` rule is off.
    pub deferred: Option<M::Input>,
}

/// Restores a state machine from `record`, applies one input and collects the effects.
pub fn step<M: Machine>(
    record: &M::Record,
    rules: M::Rules,
    now_ms: u64,
    input: M::Input,
) -> StepResult<M> {
    let mut machine = M::restore(Some(record.clone()), rules);
    let mut effects = Effects::<M>::new();
    machine.step(now_ms, input, &mut effects);
    let mut result =
        StepResult { record: record.clone(), reply: None, events: Vec::new(), deferred: None };
    for effect in effects {
        match effect {
            Effect::Persist(record) => {
                let is_first = result.reply.is_none() && result.events.is_empty();
                assert!(is_first, "a step must persist before it replies or logs");
                result.record = record;
            }
            Effect::Archive { .. } => {}
            Effect::Reply(reply) => result.reply = Some(reply),
            Effect::Log(kind, _) => result.events.push(kind),
            Effect::Defer(input) | Effect::DeferFor(_, input) => result.deferred = Some(input),
            Effect::Send { .. } | Effect::Withdraw | Effect::Await(_) | Effect::Answer(..) => {
                panic!("the state machine must send nothing and reply immediately")
            }
        }
    }
    assert!(result.record == *machine.record(), "a step must persist every change");
    result
}

/// Explores every state. Returns the names of the discovered properties and the number of states.
pub fn explore<M>(model: M) -> (BTreeSet<&'static str>, usize)
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + std::hash::Hash + Send + Sync,
    M::Action: Clone + PartialEq,
{
    let checker = model.checker().threads(2).spawn_bfs().join();
    (checker.discoveries().into_keys().collect(), checker.unique_state_count())
}

/// Returns the shortest counterexample to the model's only property, or `None` if it holds.
///
/// The model must have one property, because stateright keeps the last discovery of each property,
/// not the first. The search uses one thread, because only then is the first path the shortest.
pub fn shortest_counterexample<M>(model: M) -> Option<Vec<String>>
where
    M: Model + Send + Sync + 'static,
    M::State: Clone + PartialEq + std::hash::Hash + Send + Sync,
    M::Action: Clone + PartialEq + Display,
{
    let [property] = &model.properties()[..] else { panic!("one property at a time") };
    let name = property.name;
    let checker = model.checker().threads(1).spawn_bfs().join();
    let path = checker.discovery(name)?;
    Some(path.into_actions().iter().map(ToString::to_string).collect())
}
