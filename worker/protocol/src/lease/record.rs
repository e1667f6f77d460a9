//! The lease authority's durable state.
//!
//! Invariant: the record round-trips through its SQL rows unchanged.

use serde::{Deserialize, Serialize};

use crate::idempotency::StoredResult;
use crate::ids::{FencingToken, Label};
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled,
};

/// The identity of a lease holder: a name and an optional per-process nonce.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Holder {
    /// The holder's name.
    pub name: Label,
    /// Distinguishes processes that share a holder name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nonce: Option<Label>,
}

/// A client waiting in the queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Waiter {
    /// Order of arrival.
    pub ticket: u64,
    /// The ID of the queued request.
    pub request_id: Label,
    /// The waiting client.
    pub holder: Holder,
    /// The requested TTL, in ms.
    pub ttl_ms: u64,
    /// The lock delay to apply if this client's lease expires, in ms.
    #[serde(default)]
    pub lock_delay_ms: u64,
    /// When the wait times out, by the authority's clock.
    pub deadline_ms: u64,
}

/// The stored response to a request ID, replayed on retries.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RememberedReply {
    /// The request's idempotency key.
    pub request_id: Label,
    /// Insertion order.
    pub ordinal: u64,
    /// The client that sent the request.
    pub holder: Holder,
    /// The fencing token granted, if the request did not time out.
    pub token: Option<FencingToken>,
    /// When the grant expires, by the authority's clock.
    pub expires_at_ms: u64,
}

impl StoredResult for RememberedReply {
    fn key(&self) -> Option<String> {
        Some(format!("request/{}", self.request_id))
    }
}

/// A grant that was released, by its holder or by force.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ReleasedGrant {
    /// The grant's fencing token.
    pub token: FencingToken,
    /// Whether the release was forced.
    #[serde(rename = "by_force")]
    pub is_forced: bool,
}

impl StoredResult for ReleasedGrant {
    fn key(&self) -> Option<String> {
        Some(format!("release/{}", self.token))
    }
}

/// A lock delay: a period after expiry during which the lease is not granted.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LockDelay {
    /// The holder of the expired lease.
    pub holder: Label,
    /// When the delay ends, by the authority's clock.
    pub until_ms: u64,
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LeaseRecord {
    /// The holder. Cleared on release, or when the authority detects expiry.
    pub holder: Option<Holder>,
    /// The highest fencing token ever granted.
    pub token: u64,
    /// When the current grant expires, by the authority's clock.
    pub expires_at_ms: u64,
    /// The latest clock reading recorded (rule `monotonic_clock`).
    pub max_seen_ms: u64,
    /// The counter for queue tickets and response ordinals.
    pub counter: u64,
    /// The queue, in arrival order.
    pub waiters: Vec<Waiter>,
    /// The most recent stored responses, oldest first.
    pub replies: Vec<RememberedReply>,
    /// The lock delay to apply if the current grant expires, in ms.
    #[serde(default)]
    pub lock_delay_ms: u64,
    /// The lock delay in progress, if any.
    #[serde(default)]
    pub lock_delay: Option<LockDelay>,
    /// The most recently released grant.
    #[serde(default)]
    #[serde(rename = "given_back")]
    pub last_released: Option<ReleasedGrant>,
}

impl Tabled for LeaseRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema {
            name: "lease",
            columns: &[
                ("id", Integer),
                ("holder", Text),
                ("nonce", Text),
                ("token", Integer),
                ("expires_at_ms", Integer),
                ("max_seen_ms", Integer),
                ("counter", Integer),
                ("lock_delay_ms", Integer),
                ("delayed_after", Text),
                ("delayed_until_ms", Integer),
                ("given_back", Integer),
                ("by_force", Integer),
            ],
        },
        TableSchema {
            name: "waiters",
            columns: &[
                ("ticket", Integer),
                ("request_id", Text),
                ("holder", Text),
                ("nonce", Text),
                ("ttl_ms", Integer),
                ("deadline_ms", Integer),
                ("lock_delay_ms", Integer),
            ],
        },
        TableSchema {
            name: "replies",
            columns: &[
                ("ordinal", Integer),
                ("request_id", Text),
                ("holder", Text),
                ("nonce", Text),
                ("token", Integer),
                ("expires_at_ms", Integer),
            ],
        },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let text = |label: &Option<Label>| Cell::from(label.as_ref().map(Label::as_str));
        let lease = vec![vec![
            0_u64.into(),
            Cell::from(self.holder.as_ref().map(|holder| holder.name.as_str())),
            Cell::from(
                self.holder.as_ref().and_then(|holder| holder.nonce.as_ref().map(Label::as_str)),
            ),
            self.token.into(),
            self.expires_at_ms.into(),
            self.max_seen_ms.into(),
            self.counter.into(),
            self.lock_delay_ms.into(),
            Cell::from(self.lock_delay.as_ref().map(|delay| delay.holder.as_str())),
            Cell::from(self.lock_delay.as_ref().map(|delay| delay.until_ms)),
            Cell::from(self.last_released.map(|grant| grant.token.get())),
            Cell::from(self.last_released.map(|grant| u64::from(grant.is_forced))),
        ]];
        let waiters = self.waiters.iter().map(|waiter| {
            vec![
                waiter.ticket.into(),
                waiter.request_id.as_str().into(),
                waiter.holder.name.as_str().into(),
                text(&waiter.holder.nonce),
                waiter.ttl_ms.into(),
                waiter.deadline_ms.into(),
                waiter.lock_delay_ms.into(),
            ]
        });
        let replies = self.replies.iter().map(|reply| {
            vec![
                reply.ordinal.into(),
                reply.request_id.as_str().into(),
                reply.holder.name.as_str().into(),
                text(&reply.holder.nonce),
                Cell::from(reply.token.map(FencingToken::get)),
                reply.expires_at_ms.into(),
            ]
        });
        vec![lease, waiters.collect(), replies.collect()]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [lease, waiters, replies] = tables else { return None };
        let row = lease.first()?;
        let label = |cell: &Cell| cell.as_text().and_then(|text| Label::try_from(text).ok());
        let token = |cell: &Cell| match cell {
            Cell::Null => None,
            cell => FencingToken::try_from(cell.as_u64()).ok(),
        };
        let holder = |name: &Cell, nonce: &Cell| {
            label(name).map(|name| Holder { name, nonce: label(nonce) })
        };
        Some(Self {
            holder: holder(&row[1], &row[2]),
            token: row[3].as_u64(),
            expires_at_ms: row[4].as_u64(),
            max_seen_ms: row[5].as_u64(),
            counter: row[6].as_u64(),
            lock_delay_ms: row[7].as_u64(),
            lock_delay: label(&row[8])
                .map(|holder| LockDelay { holder, until_ms: row[9].as_u64() }),
            last_released: token(&row[10])
                .map(|token| ReleasedGrant { token, is_forced: row[11].as_u64() == 1 }),
            waiters: waiters
                .iter()
                .filter_map(|row| {
                    Some(Waiter {
                        ticket: row[0].as_u64(),
                        request_id: label(&row[1])?,
                        holder: holder(&row[2], &row[3])?,
                        ttl_ms: row[4].as_u64(),
                        deadline_ms: row[5].as_u64(),
                        lock_delay_ms: row[6].as_u64(),
                    })
                })
                .collect(),
            replies: replies
                .iter()
                .filter_map(|row| {
                    Some(RememberedReply {
                        ordinal: row[0].as_u64(),
                        request_id: label(&row[1])?,
                        holder: holder(&row[2], &row[3])?,
                        token: token(&row[4]),
                        expires_at_ms: row[5].as_u64(),
                    })
                })
                .collect(),
        })
    }
}
