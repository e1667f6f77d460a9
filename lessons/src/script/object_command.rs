//! What a person can do to an object.

use protocol::control::{AlarmAction, Crash, Fault, OutboxAction};
use protocol::ids::Name;
use protocol::rules::RulesUpdate;

/// What is done to an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ObjectAct {
    /// `rules ledger published guard=none`
    Rules(RulesUpdate),
    /// `crash orders at after_persist` and, if it is to stay so, `stay down`
    ///
    /// Of votes and acknowledgements it says which: `at after_nth_vote n=2`; of a request, what is
    /// asked and by whom: `at after_persist on acquire from=A`; of its storage, if that is gone:
    /// `and lose storage`.
    Crash(Crash),
    /// `restart orders`
    Restart,
    /// `clock orders +1h`
    Clock(i64),
    /// What happens to messages from now on, or to as many as `times` says:
    ///
    /// - `unreachable orders acquire from=A times=2`: they do not arrive.
    /// - `slow ledger write 600ms times=1`: the second half of the step takes this long.
    /// - `hold t1 commit to=bob`, and so with `drop`, `delay … 300ms` and `duplicate`: what the
    ///   object is about to send.
    /// - `drop ledger write reply from=A then=takeover`, and so with `delay … 300ms` and
    ///   `duplicate`: what clients ask of the object, or with `reply` its answer.
    Fault(Fault),
    /// `deliver t1 commit to=bob`, `drop waiting t1 commit`, `duplicate waiting t1 commit`:
    /// what is done to a message that waits in the object's outbox.
    Waiting {
        /// What.
        action: OutboxAction,
        /// Which kind of message.
        message: String,
        /// To which object.
        to: Option<Name>,
        /// Which of several that match, from 1, the oldest.
        nth: u64,
    },
    /// `heal orders`: no faults any more.
    Heal,
    /// `alarm orders suppress`
    Alarm(AlarmAction),
}
