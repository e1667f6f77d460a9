//! Steps a state machine from its durable record. Restoring it before each input means that every
//! schedule includes a crash between any two steps.

use protocol::machine::{Effect, Effects, Fingerprints, Machine};
use protocol::trace::TraceKind;

/// The result of applying one input to a state machine.
pub(crate) struct StepOutput<M: Machine> {
    /// The durable record after the step. Excludes changes that were not persisted.
    pub(crate) record: M::Record,
    /// The response to the caller.
    pub(crate) reply: Option<M::Reply>,
    /// The events that the step logged.
    pub(crate) events: Vec<TraceKind>,
    /// Whether a second write is pending, which happens when an `atomic_*` rule is disabled.
    pub(crate) has_deferred_write: bool,
    /// When the alarm is next due.
    pub(crate) next_deadline: Option<u64>,
}

/// Restores a state machine from `record`, applies `input` and collects the effects.
pub(crate) fn step<M: Machine>(
    record: &M::Record,
    rules: M::Rules,
    now_ms: u64,
    input: M::Input,
) -> StepOutput<M> {
    step_with(record, &mut Fingerprints::new(), rules, now_ms, input)
}

/// Like [`step`], for a machine that tells a retry by the `fingerprints` that it stores with its record.
pub(crate) fn step_with<M: Machine>(
    record: &M::Record,
    fingerprints: &mut Fingerprints,
    rules: M::Rules,
    now_ms: u64,
    input: M::Input,
) -> StepOutput<M> {
    let mut machine = M::restore(Some(record.clone()), rules);
    machine.restore_fingerprints(std::mem::take(fingerprints));
    let mut effects = Effects::<M>::new();
    machine.step(now_ms, input, &mut effects);
    *fingerprints = machine.fingerprints().cloned().unwrap_or_default();
    let mut output = StepOutput {
        record: record.clone(),
        reply: None,
        events: Vec::new(),
        has_deferred_write: false,
        next_deadline: machine.next_deadline(),
    };
    for effect in effects {
        match effect {
            Effect::Persist(record) => output.record = record,
            Effect::Reply(reply) => output.reply = Some(reply),
            Effect::Log(kind, _) => output.events.push(kind),
            Effect::Defer(_) | Effect::DeferFor(..) => output.has_deferred_write = true,
            // Lease authorities and resources send no messages and always respond immediately.
            Effect::Archive { .. }
            | Effect::Send { .. }
            | Effect::Withdraw
            | Effect::Await(_)
            | Effect::Answer(..) => {}
        }
    }
    output
}
