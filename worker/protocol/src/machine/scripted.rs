//! Test helpers that run a single step of a state machine.

use super::{Effect, Effects, Machine};

/// Restores a state machine from `record` and runs one step. Returns its response and deferred
/// inputs.
pub(crate) fn restore_and_step<M: Machine>(
    record: &mut M::Record,
    rules: M::Rules,
    now_ms: u64,
    input: M::Input,
) -> (Option<M::Reply>, Vec<M::Input>) {
    let input_text = format!("{input:?}");
    let mut machine = M::restore(Some(record.clone()), rules);
    let mut effects = Vec::new();
    machine.step(now_ms, input, &mut effects);
    let (mut reply, mut deferred) = (None, Vec::new());
    for (index, effect) in effects.into_iter().enumerate() {
        match effect {
            Effect::Persist(persisted) => {
                assert_eq!(index, 0, "`Persist` must be the first effect: {input_text}");
                *record = persisted;
            }
            Effect::Reply(response) => reply = Some(response),
            Effect::Log(..) | Effect::Archive { .. } => {}
            Effect::Send { .. } | Effect::Withdraw | Effect::Await(_) | Effect::Answer(..) => {
                panic!("expected no messages and no waiting callers: {input_text}")
            }
            Effect::Defer(input) | Effect::DeferFor(_, input) => deferred.push(input),
        }
    }
    assert_eq!(machine.record(), record, "every change must be persisted: {input_text}");
    (reply, deferred)
}

/// Lists a step's event kinds, each with the rule that caused it.
pub(crate) fn events_of<M: Machine>(
    record: M::Record,
    rules: M::Rules,
    now_ms: u64,
    input: M::Input,
) -> String {
    let mut effects: Effects<M> = Vec::new();
    M::restore(Some(record), rules).step(now_ms, input, &mut effects);
    let named = effects.iter().filter_map(|effect| {
        let Effect::Log(kind, why) = effect else { return None };
        let kind = serde_json::to_value(kind).expect("an event");
        let rule = why.as_ref().map_or("nothing", |why| why.rule.as_str());
        Some(format!("{} by {rule}", kind["kind"].as_str().expect("a kind")))
    });
    named.collect::<Vec<_>>().join(", ")
}
