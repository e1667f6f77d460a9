//! The commands that clients run.

use protocol::ids::{Label, Name, NodeId, TtlMs, VoteWithinMs, WaitMs};
use protocol::object::Request;
use protocol::provider::Settlement;
use protocol::transaction::{Acceptors, Decision, Legs, Reason};

use super::Value;

/// A client command. If it omits the token, the client sends the last one that it was granted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientCommand {
    /// `acquire orders ttl=2s`. With `await` instead of `acquire`, the client polls while queued.
    Acquire {
        /// The lease.
        lease: Name,
        /// The requested TTL.
        ttl_ms: TtlMs,
        /// The request's idempotency key.
        request: Option<Label>,
        /// How long the client is willing to wait in the queue.
        wait_ms: Option<WaitMs>,
        /// Whether to retry while the reply is `queued`.
        poll: bool,
        /// The lock delay: how long new grants are blocked if this one expires.
        lock_delay_ms: Option<WaitMs>,
        /// `within=1min`: the deadline for the grant, relative to the client's clock.
        within_ms: Option<WaitMs>,
    },
    /// `renew orders ttl=2s`
    Renew {
        /// The lease.
        lease: Name,
        /// The requested TTL.
        ttl_ms: TtlMs,
        /// The fencing token of the grant to renew.
        token: Option<Value>,
    },
    /// `release orders`
    Release {
        /// The lease.
        lease: Name,
        /// The fencing token of the grant to release.
        token: Option<Value>,
    },
    /// `force-release orders token=1 reason="…"`
    ForceRelease {
        /// The lease.
        lease: Name,
        /// The fencing token of the grant to release.
        token: Value,
        /// The reason, for the log.
        reason: String,
    },
    /// `redlock ttl=2s`: requests the lock from all declared lock servers concurrently.
    Redlock {
        /// The requested TTL.
        ttl_ms: TtlMs,
    },
    /// `elect jobs ttl=2s`: tries to acquire or renew a Kubernetes-style lease.
    Elect {
        /// The name of both the API server and its lease.
        lease: Name,
        /// The lease duration.
        ttl_ms: TtlMs,
        /// `wait`: retry until the client is the leader.
        waits: bool,
    },
    /// `through gateway acquire orders ttl=1h`: reads the gateway's `route` key, and runs the inner
    /// command only if it is nonzero.
    Through {
        /// The resource that acts as the gateway.
        gateway: Name,
        /// The inner command.
        action: Box<Self>,
    },
    /// `check orders`: checks the lease's expiry locally, without a request.
    Check {
        /// The lease.
        lease: Name,
        /// `by=stopwatch`: use the monotonic clock instead of the wall clock.
        is_monotonic: bool,
    },
    /// `claim ledger`, or `claim alice`
    Claim {
        /// The resource or account to claim.
        object: NodeId,
        /// The lease and fencing token to present.
        under: GrantRef,
        /// `after-loss=1`: the object's storage loss count to acknowledge, or 0 for none. Defaults
        /// to the count that the client knew before it requested its grant.
        after_loss: Option<u64>,
    },
    /// `read ledger balance`
    Read {
        /// The resource.
        resource: Name,
        /// The key to read.
        key: Label,
        /// The lease and fencing token to present, or `None` for an unfenced read (`token=none`).
        under: Option<GrantRef>,
    },
    /// `write ledger balance=A.balance+20`
    Write {
        /// The resource.
        resource: Name,
        /// The key to write.
        key: Label,
        /// The new value.
        value: Value,
        /// The lease and fencing token to present.
        under: GrantRef,
        /// The write's idempotency key.
        id: Option<Label>,
        /// The write's sequence number within the grant.
        seq: Option<u64>,
        /// `if=read`: compare-and-swap against the version that the client last read.
        is_conditional: bool,
    },
    /// `apply stock apples+=3` or `apply stock apples=3`. A resource can't add, so for
    /// `apply ledger balance+=20 id=r1` the client writes its last read plus 20, and sends `add 20`
    /// as the write's operation.
    Apply {
        /// The shard or resource.
        object: Name,
        /// The key to update.
        key: Label,
        /// Whether to add to the key instead of setting it.
        add: bool,
        /// The new value or the amount to add.
        value: Value,
        /// The operation's idempotency key.
        id: Option<Label>,
        /// The epoch of the client's shard map.
        map_epoch: Option<u64>,
        /// The client's sequence number for this operation.
        seq: Option<u64>,
    },
    /// `seal stock epoch=2`
    Seal {
        /// The shard.
        shard: Name,
        /// The epoch of the first shard map that excludes this shard.
        map_epoch: u64,
    },
    /// `open stock-2 epoch=2 copy`
    Open {
        /// The shard.
        shard: Name,
        /// The shard map's epoch.
        map_epoch: u64,
        /// Whether to load the state that the client received from its last `seal`.
        copy: bool,
    },
    /// `run t1 alice-30 bob+30 within=2s`
    Run {
        /// The transaction's coordinator.
        transaction: Name,
        /// Each participant's balance change.
        legs: Legs,
        /// How long the coordinator waits for votes.
        within_ms: Option<VoteWithinMs>,
        /// `lease=orders`: the lease and fencing token to present, if any.
        under: Option<GrantRef>,
        /// `three-phase`: use three-phase commit.
        three_phase: bool,
        /// `acceptors=north,south,west`: use Paxos Commit with these acceptors.
        acceptors: Option<Acceptors>,
    },
    /// `resolve bob t1=abort reason="…"`: an operator's heuristic decision for a participant.
    /// `resolve t1 bob=abort` sends it through the coordinator.
    Resolve {
        /// The participant or coordinator that receives the request.
        object: NodeId,
        /// The transaction if `object` is a participant, or the participant if it is a coordinator.
        about: Name,
        /// Commit or abort.
        decision: Decision,
        /// The operator's reason.
        reason: Reason,
    },
    /// `charge stripe amount=49 id=k`, `call mailer send-email`, `create stripe amount=49`,
    /// `confirm stripe draft=1 settlement=fails`, `retrieve stripe draft=1` or `count stripe`
    Provider {
        /// The provider.
        provider: Name,
        /// The kind of request.
        operation: ProviderOperation,
        /// The effect's name. A confirmation ignores it, because the draft has its own.
        action: Label,
        /// The amount, or the ID of the draft to confirm or retrieve.
        value: Option<Value>,
        /// A call's idempotency key.
        id: Option<Label>,
    },
    /// `open alice balance=100`, `recover t1`: any other request, which needs no client state.
    /// Its body's fields are written as `name=value`.
    Send {
        /// The destination.
        object: NodeId,
        /// The request.
        request: Request,
        /// Whether the line starts with `send`, as in `send write ledger key=balance value=5`. That
        /// form takes any request exactly as the HTTP API does, and its TTL is never scaled.
        is_verbatim: bool,
    },
}

/// A kind of request to a provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProviderOperation {
    /// Performs an effect.
    Call,
    /// Creates a draft.
    Create,
    /// Performs a draft's effect, at most once. With a settlement, the draft is processing first.
    Confirm(Option<Settlement>),
    /// Looks up a draft's status.
    Retrieve,
    /// Looks up how often an effect has happened.
    Count,
}

/// The lease and fencing token that a client presents with a request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GrantRef {
    /// The lease. It can be omitted if the script declares only one.
    pub lease: Option<Name>,
    /// The fencing token. Defaults to the last one that the client was granted.
    pub token: Option<Value>,
}

impl GrantRef {
    /// `token=none`. A write must have a token, so it carries 0, which no lease grants.
    pub(crate) fn none() -> Self {
        Self { lease: None, token: Some(0.into()) }
    }
}

impl ClientCommand {
    /// The sums in a command that a job can have.
    pub fn values_mut(&mut self) -> Vec<&mut Value> {
        let (value, token) = match self {
            Self::Renew { token, .. } | Self::Release { token, .. } => (None, token.as_mut()),
            Self::Claim { under, .. } | Self::Read { under: Some(under), .. } => {
                (None, under.token.as_mut())
            }
            Self::Write { value, under, .. } => (Some(value), under.token.as_mut()),
            Self::Apply { value, .. } => (Some(value), None),
            Self::Provider { value, .. } => (value.as_mut(), None),
            _ => (None, None),
        };
        value.into_iter().chain(token).collect()
    }

    /// The object and the key that the command changes, with its value or the amount to add. For a
    /// provider, the key is the effect's name, and there is no value.
    pub(crate) fn update(&self) -> Option<(&Name, &Label, Option<&Value>)> {
        use ProviderOperation::{Call, Create};
        match self {
            Self::Write { resource: object, key, value, .. }
            | Self::Apply { object, key, value, .. } => Some((object, key, Some(value))),
            Self::Provider { provider, action, operation: Call | Create, .. } => {
                Some((provider, action, None))
            }
            Self::Through { action, .. } => action.update(),
            _ => None,
        }
    }

    /// The request's idempotency key, if it has one.
    pub fn idempotency_key_mut(&mut self) -> Option<&mut Label> {
        match self {
            Self::Acquire { request: id, .. }
            | Self::Write { id, .. }
            | Self::Apply { id, .. }
            | Self::Provider { id, .. } => id.as_mut(),
            _ => None,
        }
    }
}
