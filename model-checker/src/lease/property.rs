//! Invariants and reachability properties of the lease model.
//!
//! Each property has one bit, set by the step that violates or satisfies it. The bits describe only
//! the last step, because accumulating them would multiply the number of states.

use crate::model::properties;

properties! {
    /// An invariant or a reachability property of a lease.
    LeaseProperty:
    /// Each grant has a higher token than every grant before it.
    TokensRise: logged TokensRise
        "A grant's fencing token was not higher than that of an earlier grant.",
    /// No grant while another client's grant has time left by the authority's clock.
    OneHolder: logged OneHolder
        "Two clients hold the lease at once, by the lock service's own clock.",
    /// After a grant expires, no other client is granted the lease during its lock delay.
    LockDelayKept: logged LockDelayKept
        "The lease was granted during the lock delay that the previous holder had requested.",
    /// A request ID produces at most one grant, however often it is delivered.
    OneGrantPerRequest: logged OneGrantPerRequest
        "One request led to two grants.",
    /// No request is granted after its own deadline.
    NoLateGrant: logged NoLateGrant
        "A request was granted after its deadline.",
    /// No client is granted the lease ahead of an earlier client that is still waiting.
    FirstComeFirstServed: logged FirstComeFirstServed
        "A client was granted the lease ahead of a client that had queued earlier.",
    /// No client is granted the lease after its wait has expired.
    NoGrantToExpiredWaiter: logged NoGrantToExpiredWaiter
        "The lease was granted to a client that had stopped waiting.",
    /// A "granted" response with a nonzero TTL refers to the current grant.
    GrantedMeansHeld: always "no stale grant responses"
        "A client was told that it holds the lease, but that grant is no longer current.",
    /// An alarm that fires is not immediately due again.
    NoAlarmLoop: always "no alarm loop"
        "The alarm fired and is immediately due again.",
    /// Writes to one key are applied in token order.
    EffectsInTokenOrder: logged EffectsInTokenOrder
        "A write with an older token was applied after a write with a newer token.",
    /// No stale write is applied once a newer holder has claimed, read or written.
    NoOlderEffect: logged NoOlderEffect
        "The resource applied a stale holder's write after a newer holder had accessed it.",
    /// No stale read is served once a newer holder has accessed the resource.
    NoOlderRead: logged NoOlderRead
        "The resource served a stale holder's read after a newer holder had accessed it.",
    /// No client overwrites another client's write without having read it.
    NoLostUpdate: logged NoLostUpdate
        "A client overwrote another client's write without having read it.",
    /// A write is applied at most once per idempotency key (`write_id`).
    OneEffectPerWriteId: logged OneEffectPerWriteId
        "The same write was applied twice.",
    /// The response to a retry of an applied write reports that it was applied.
    OutcomeLearnt: logged OutcomeLearnt
        "A write was applied, but the response to its retry didn't say so.",
    /// A write raises the high-water mark if and only if its value is stored.
    AllOrNothing: logged AllOrNothing
        "A write passed the token check, but a crash lost its value.",
    /// The writes under one grant are applied in sequence number order.
    WritesInSequence: logged WritesInSequence
        "Two writes under the same grant were applied out of order.",
    /// Each client has a write applied.
    BothWrite: sometimes "both write"
        "",
    /// A write is rejected because its token is stale.
    Fenced: sometimes "a write is fenced"
        "",
    /// A queued candidate is granted the lease.
    QueueGrants: sometimes "the queue grants"
        "",
    /// A queued candidate times out.
    WaiterTimesOut: sometimes "a waiter times out"
        "",
    /// A duplicate write gets the original result.
    Duplicate: sometimes "a duplicate is reported"
        "",
    /// A renewal succeeds.
    Renewed: sometimes "a grant is renewed"
        "",
    /// A renewal is rejected.
    RenewalLost: sometimes "a renewal is rejected"
        "",
    /// A duplicate acquire request gets the original result.
    Repeated: sometimes "a request is repeated"
        "",
    /// An acquire request is rejected because its deadline has passed.
    Late: sometimes "a request is late"
        "",
    /// A write is rejected because an earlier sequence number is missing.
    Gap: sometimes "a gap is seen"
        "",
    /// A read is rejected because its token is stale.
    ReadFenced: sometimes "a read is fenced"
        "",
}
