//! Answers retries without storing or logging anything, for a lab that has reached a limit.

use super::Host;
use crate::machine::{Effect, Effects};
use crate::object::{ObjectType, Operation, Reply};
use crate::trace::Code;

/// The outcomes that confirm earlier work, provided that the step changed nothing.
const CONFIRMATIONS: [Code; 12] = [
    Code::Already,
    Code::Claimed,
    Code::Duplicate,
    Code::Forgotten,
    Code::Granted,
    Code::Left,
    Code::Locked,
    Code::Opened,
    Code::Queued,
    Code::Released,
    Code::Sealed,
    Code::WrittenOff,
];

impl<M: ObjectType> Host<M> {
    /// The archive key to look up before [`Host::replay`], if any.
    pub fn replay_archive_key(&self, input: &M::Input) -> Option<String> {
        self.copy_machine().archive_key(input)
    }

    /// A state machine with only the durable state of this one.
    fn copy_machine(&self) -> M {
        let mut machine = M::restore(Some(self.machine.record().clone()), self.record.rules);
        machine.restore_fingerprints(self.machine.fingerprints().cloned().unwrap_or_default());
        machine
    }

    /// The response to `input` if its work is already done, found by stepping a copy of the state
    /// machine. `archived` is the entry that [`Host::replay_archive_key`] names.
    pub fn replay(
        &self,
        now_ms: u64,
        operation: Operation,
        input: M::Input,
        archived: Option<&str>,
    ) -> Option<Reply> {
        if self.record.down {
            return None;
        }
        let mut copy = self.copy_machine();
        if let Some(entry) = archived {
            copy.load_archived(entry);
        }
        let mut effects = Effects::<M>::new();
        copy.step(self.clock_ms(now_ms), input, &mut effects);
        let (mut reply, mut has_changes) = (None, false);
        for effect in effects {
            match effect {
                Effect::Reply(response) => reply = Some(M::reply(response)),
                Effect::Log(..) | Effect::Send { .. } | Effect::Withdraw => {}
                _ => has_changes = true,
            }
        }
        reply.filter(|reply| match operation {
            // `run` responds immediately only with a logged decision. It may also start to resend
            // that decision, which the alarm does anyway.
            Operation::Run => matches!(reply.code(), Code::Committed | Code::Aborted),
            _ => !has_changes && CONFIRMATIONS.contains(&reply.code()),
        })
    }
}
