//! One step of a machine that is restored from its durable record, so that a crash between any two
//! steps is part of every schedule.

use protocol::machine::{Effect, Effects, Machine};
use protocol::trace::TraceKind;

/// What one input of one machine led to.
pub(crate) struct Stepped<M: Machine> {
    /// The record after it, as far as the machine asked to persist it.
    pub(crate) record: M::Record,
    /// The answer.
    pub(crate) reply: Option<M::Reply>,
    /// What the log would show.
    pub(crate) events: Vec<TraceKind>,
    /// Whether a second half follows, with an `atomic_…` rule off.
    pub(crate) is_half_done: bool,
    /// When the alarm would ring next.
    pub(crate) next_deadline: Option<u64>,
}

/// Restores the machine, gives it one input and keeps what it persists.
pub(crate) fn step<M: Machine>(
    record: &M::Record,
    rules: M::Rules,
    now_ms: u64,
    input: M::Input,
) -> Stepped<M> {
    let mut machine = M::restore(Some(record.clone()), rules);
    let mut effects = Effects::<M>::new();
    machine.step(now_ms, input, &mut effects);
    let mut stepped = Stepped {
        record: record.clone(),
        reply: None,
        events: Vec::new(),
        is_half_done: false,
        next_deadline: machine.next_deadline(),
    };
    for effect in effects {
        match effect {
            Effect::Persist(record) => stepped.record = record,
            Effect::Reply(reply) => stepped.reply = Some(reply),
            Effect::Record(kind, _) => stepped.events.push(kind),
            Effect::Defer(_) | Effect::DeferFor(..) => stepped.is_half_done = true,
            // Neither a lease nor a resource talks to others, and each answers at once.
            Effect::Keep { .. }
            | Effect::Send { .. }
            | Effect::Withdraw
            | Effect::Await(_)
            | Effect::Answer(..) => {}
        }
    }
    stepped
}
