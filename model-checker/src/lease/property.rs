//! What must hold, and what must be possible, in every state of a lease and its resource: one
//! bit each, set by the step that breaks or shows it.
//!
//! The bits tell about the last step only, so that they do not multiply the states.

use crate::model::Claims;

macro_rules! claims {
    ($($(#[$doc:meta])* $name:ident: $kind:ident $words:literal $meaning:literal,)+) => {
        /// One thing that must hold (`always`) or must be possible (`sometimes`).
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Claim { $($(#[$doc])* $name,)+ }

        impl Claims for Claim {
            const ALL: &'static [Self] = &[$(Self::$name,)+];

            fn words(self) -> &'static str {
                match self { $(Self::$name => $words,)+ }
            }

            fn meaning(self) -> &'static str {
                match self { $(Self::$name => $meaning,)+ }
            }

            fn is_always(self) -> bool {
                match self { $(Self::$name => stringify!($kind) == "always",)+ }
            }

            fn bit(self) -> u32 {
                1 << self as u32
            }
        }
    };
}

claims! {
    /// Each grant has a higher token than every grant before it.
    TokensRise: always "monotonic tokens"
        "A grant's fencing token was not higher than that of an earlier grant.",
    /// No grant while another client's grant has time left by the authority's clock.
    OneHolder: always "mutual exclusion"
        "Two clients hold the lease at once, by the lease authority's own clock.",
    /// After a grant that lapsed, nobody else's while the lock delay that it asked for runs.
    LockDelayKept: always "lock delay respected"
        "The lease was granted during the lock delay that the previous holder had requested.",
    /// A request id leads to one grant at most, however often it arrives.
    OneGrantPerRequest: always "one grant per request"
        "One request led to two grants.",
    /// Nothing is granted after the time that the request itself set.
    NoLateGrant: always "no late grant"
        "A request was granted after its deadline.",
    /// Nobody is granted the lease ahead of one who asked before and still waits.
    FirstComeFirstServed: always "first come, first served"
        "A client was granted the lease ahead of a client that had queued earlier.",
    /// Nobody is granted the lease who has stopped waiting.
    NoGrantToTheGone: always "no grant to expired waiters"
        "The lease was granted to a client that had stopped waiting.",
    /// A reply that says "granted" and gives time is about the grant that is current.
    GrantedMeansHeld: always "no stale grant responses"
        "A client was told that it holds the lease, but that grant is no longer current.",
    /// An alarm that has rung is not due again at the same moment.
    AlarmRests: always "no alarm loop"
        "The alarm fired and is immediately due again.",
    /// Writes to one key land in the order of their tokens.
    EffectsInTokenOrder: always "writes in token order"
        "A write with an older token was applied after a write with a newer token.",
    /// Once a newer holder has claimed, read or written, nothing of an older grant lands.
    NoOlderEffect: always "no stale writes"
        "The resource applied a stale holder's write after a newer holder had accessed it.",
    /// Nobody is served a read under a grant that a newer holder has ended by beginning.
    NoOlderRead: always "no stale reads"
        "The resource served a stale holder's read after a newer holder had accessed it.",
    /// Nobody overwrites another client's write that it has not seen.
    NoLostUpdate: always "no lost updates"
        "A client overwrote another client's write without having read it.",
    /// A write id has one effect at most.
    OneEffectPerWriteId: always "no duplicate writes"
        "The same write was applied twice.",
    /// Who asks again what became of an applied write is told that it was applied.
    OutcomeLearnt: always "retries report the outcome"
        "A write was applied, but the response to its retry didn't say so.",
    /// The fence moved if and only if the payload is stored.
    AllOrNothing: always "atomic writes"
        "A write passed the token check, but a crash lost its value.",
    /// The writes of one grant land in the order in which it numbered them.
    WritesInSequence: always "writes in sequence"
        "Two writes under the same grant were applied out of order.",
    /// Both clients get a write through.
    BothWrite: sometimes "both write"
        "",
    /// A write is refused as older.
    Fenced: sometimes "a write is fenced"
        "",
    /// A queued candidate is granted the lease.
    QueueGrants: sometimes "the queue grants"
        "",
    /// A queued candidate gives up.
    WaiterTimesOut: sometimes "a waiter times out"
        "",
    /// A write is answered with its first result.
    Duplicate: sometimes "a duplicate is reported"
        "",
    /// A renewal succeeds.
    Renewed: sometimes "a grant is renewed"
        "",
    /// A renewal is refused.
    RenewalLost: sometimes "a renewal is rejected"
        "",
    /// An acquire is answered with its first result.
    Repeated: sometimes "a request is repeated"
        "",
    /// An acquire is refused because it is late.
    Late: sometimes "a request is late"
        "",
    /// A write is refused because one before it is missing.
    Gap: sometimes "a gap is seen"
        "",
    /// A read is refused as older.
    ReadFenced: sometimes "a read is fenced"
        "",
}
