//! Control commands for objects: rule changes, crashes and other injected faults.

use protocol::control::{AlarmAction, Crash, Fault, OutboxAction};
use protocol::ids::Name;
use protocol::rules::RulesUpdate;

/// A control command for an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ObjectCommand {
    /// `rules ledger published guard=none`
    Rules(RulesUpdate),
    /// `crash orders at after_persist`, with these options:
    ///
    /// - `at after_nth_vote n=2` selects a vote or an acknowledgment.
    /// - `on acquire from=A` selects a request by operation and sender.
    /// - `and lose storage` also erases the object's storage.
    /// - `and stay down` keeps the object down until `restart`.
    Crash(Crash),
    /// `restart orders`
    Restart,
    /// `clock orders +1h`
    Clock(i64),
    /// Injects a fault into all matching messages, or only the next `times` of them:
    ///
    /// - `unreachable orders acquire from=A times=2`: the requests do not arrive.
    /// - `slow ledger write 600ms times=1`: delays the second half of a non-atomic write.
    /// - `hold t1 commit to=bob`, also with `drop`, `delay … 300ms` or `duplicate`: affects the
    ///   object's outgoing messages.
    /// - `drop ledger write reply from=A then=takeover`, also with `delay … 300ms` or `duplicate`:
    ///   affects client requests to the object or, with `reply`, its responses.
    Fault(Fault),
    /// `deliver t1 commit to=bob`, `drop waiting t1 commit`, `duplicate waiting t1 commit`:
    /// acts on a message held in the object's outbox.
    Waiting {
        /// Whether to deliver, drop or duplicate the message.
        action: OutboxAction,
        /// The message type, or `*` for any.
        message: String,
        /// The recipient, or `None` for any.
        to: Option<Name>,
        /// The position among the matching messages. The oldest is 1.
        nth: u64,
    },
    /// `heal orders`: clears all injected faults.
    Heal,
    /// `alarm orders suppress`
    Alarm(AlarmAction),
}
