//! What a client can do.

use protocol::ids::{Label, Name, NodeId, TtlMs, VoteWithinMs, WaitMs};
use protocol::object::Request;
use protocol::transaction::{Acceptors, Decision, Legs, Reason};

use super::Value;

/// What a client does. Where a token is left out, the client sends the one that it
/// believes it holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Act {
    /// `acquire orders ttl=2s`; with `await` instead of `acquire` it asks again while it
    /// is told `queued`.
    Acquire {
        /// Which.
        lease: Name,
        /// For how long.
        ttl_ms: TtlMs,
        /// Names the request.
        request: Option<Label>,
        /// Ready to queue.
        wait_ms: Option<WaitMs>,
        /// Asks again while queued.
        poll: bool,
        /// How long nobody is to be granted after it, should it lapse.
        lock_delay_ms: Option<WaitMs>,
        /// `within=1min`: not to be granted later than that, by the client's clock.
        within_ms: Option<WaitMs>,
    },
    /// `renew orders ttl=2s`
    Renew {
        /// Which.
        lease: Name,
        /// For how long.
        ttl_ms: TtlMs,
        /// Which grant.
        token: Option<Value>,
    },
    /// `release orders`
    Release {
        /// Which.
        lease: Name,
        /// Which grant.
        token: Option<Value>,
    },
    /// `force-release orders token=1 reason="…"`
    ForceRelease {
        /// Which.
        lease: Name,
        /// Which grant.
        token: Value,
        /// Why.
        reason: String,
    },
    /// `redlock ttl=2s`: asks every lock server of the script at once.
    Redlock {
        /// For how long.
        ttl_ms: TtlMs,
    },
    /// `elect jobs ttl=2s`: stands for a lease of Kubernetes, once; with `wait`, until it leads.
    Elect {
        /// The API server, and its lease of the same name.
        lease: Name,
        /// For how long it leads after each renewal.
        ttl_ms: TtlMs,
        /// Tries again until it leads.
        waits: bool,
    },
    /// `through gateway acquire orders ttl=1h`: only if the key `route` of that resource is not 0,
    /// which the client reads first.
    Through {
        /// What stands in the way.
        gateway: Name,
        /// What is done behind it.
        act: Box<Self>,
    },
    /// `check orders`: looks at its own clock only, and asks nobody.
    Check {
        /// Which.
        lease: Name,
        /// `by=stopwatch`: not at its clock, which can be set, but at a time that only runs on.
        by_stopwatch: bool,
    },
    /// `claim ledger`, or `claim alice`
    Claim {
        /// Which resource, or account.
        object: NodeId,
        /// Under which lease.
        under: Under,
        /// `after-loss=1`: the loss of its storage that the client has heard of; 0 for none. Without
        /// it, the one of which it was told before it asked for its grant.
        after_loss: Option<u64>,
    },
    /// `read ledger balance`
    Read {
        /// Which.
        resource: Name,
        /// Where.
        key: Label,
        /// Under which lease; nothing when the client shows no token (`token=none`).
        under: Option<Under>,
    },
    /// `write ledger balance=A.balance+20`
    Write {
        /// Which.
        resource: Name,
        /// Where.
        key: Label,
        /// What.
        value: Value,
        /// Under which lease.
        under: Under,
        /// Names the write.
        id: Option<Label>,
        /// Its position among this grant's writes.
        seq: Option<u64>,
        /// `if=read`: only if the key is as the client read it last.
        is_conditional: bool,
    },
    /// `apply stock apples+=3` or `apply stock apples=3`
    Apply {
        /// Which.
        shard: Name,
        /// Where.
        key: Label,
        /// Sets the key, or adds to it.
        add: bool,
        /// What.
        value: Value,
        /// Names the operation.
        id: Option<Label>,
        /// The epoch of the client's map.
        map_epoch: Option<u64>,
        /// Its position among this client's operations.
        seq: Option<u64>,
    },
    /// `seal stock epoch=2`
    Seal {
        /// Which.
        shard: Name,
        /// The epoch of the map that no longer names it.
        map_epoch: u64,
    },
    /// `open stock-2 epoch=2 copy`: `copy` brings what the client was given at its seal.
    Open {
        /// Which.
        shard: Name,
        /// The epoch of the map.
        map_epoch: u64,
        /// With the state of the last seal.
        copy: bool,
    },
    /// `run t1 alice-30 bob+30 within=2s`
    Run {
        /// Which.
        transaction: Name,
        /// Who gets what.
        legs: Legs,
        /// How long the coordinator waits for votes.
        within_ms: Option<VoteWithinMs>,
        /// `lease=orders`: under which lease; nothing when the client shows none.
        under: Option<Under>,
        /// `three-phase`: by three-phase commit.
        three_phase: bool,
        /// `acceptors=north,south,west`: by Paxos Commit.
        acceptors: Option<Acceptors>,
    },
    /// `resolve bob t1=abort reason="…"`: a person decides for an account. With a
    /// transaction in the first place its coordinator passes it on: `resolve t1 bob=abort`.
    Resolve {
        /// Whom it is said to.
        object: NodeId,
        /// The transaction, or the account.
        about: Name,
        /// What to do.
        decision: Decision,
        /// Why.
        reason: Reason,
    },
    /// `open alice balance=100`, `recover t1`: an operation of which the client has nothing to
    /// work out or to learn. The members of its body are `name=value`.
    Ask {
        /// Whom.
        object: NodeId,
        /// What.
        request: Request,
    },
}

/// The lease and the token that a client shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Under {
    /// The lease; nothing when the script has only one.
    pub lease: Option<Name>,
    /// The token; nothing for the one that the client believes it holds.
    pub token: Option<Value>,
}
