//! Requests and responses of an account.
//!
//! Messages between the coordinator and participants are in [`crate::transaction::message`].

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::fence::Claim;
use crate::ids::{FencingToken, Name, NodeId, Value};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::transaction::message::{Message, NoVoteReason};
use crate::transaction::{Decision, Reason};

/// Opens an account.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct OpenAccount {
    /// The opening balance: 0 to 2^53 − 1.
    pub balance: crate::ids::Count,
}

/// Makes a heuristic decision for an in-doubt transaction at this account.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResolveHold {
    /// The transaction.
    pub transaction: Name,
    /// Whether to commit or abort the hold.
    pub decision: Decision,
    /// The reason to record in the event log.
    pub reason: Reason,
}

/// Asks the account to promise its part of a transaction that the caller coordinates.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PrepareHold {
    /// The transaction.
    pub transaction: Name,
    /// The change to the balance.
    pub delta: Value,
}

/// Commits or aborts a transaction that the caller coordinates.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EndHold {
    /// The transaction.
    pub transaction: Name,
}

/// An input to the account.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum AccountInput {
    /// Opens the account.
    Open(OpenAccount),
    /// Fences off older grants of a lease.
    Claim(Claim),
    /// Applies an operator's heuristic decision.
    Resolve(ResolveHold),
    /// A client's PREPARE.
    Prepare(PrepareHold),
    /// A client's COMMIT or ABORT.
    Decide(EndHold, Decision),
    /// A message from the named transaction's coordinator.
    Received(Name, Message),
    /// A termination protocol message from a participant, an acceptor or a recovering coordinator.
    Message(NodeId, Message),
    /// An inquiry did not reach this transaction's coordinator.
    Undelivered(Name),
    /// The alarm fired.
    Tick,
    /// The alarm was fired manually: inquire about every in-doubt hold, due or not.
    InquireNow,
}

/// A response from the account.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum AccountReply {
    /// The account was opened.
    Opened {
        /// The opening balance.
        balance: i64,
    },
    /// The account was already open, or the hold already had this outcome.
    Already {
        /// The current balance.
        balance: i64,
    },
    /// The heuristic decision was applied. If the coordinator decides differently, the event log
    /// reports `mixed`.
    Resolved {
        /// The resulting balance.
        balance: i64,
    },
    /// The account votes yes, and is in doubt until it gets the decision.
    Prepared {
        /// The balance that is not reserved.
        available: i64,
    },
    /// The account votes no.
    No {
        /// Why.
        reason: NoVoteReason,
    },
    /// The transaction has committed or aborted at this account.
    Applied {
        /// The resulting balance.
        balance: i64,
    },
    /// The transaction already had this outcome. Nothing was changed.
    Duplicate {
        /// The current balance.
        balance: i64,
    },
    /// The transaction has committed here, so it can't abort.
    Committed,
    /// The transaction has aborted here, so it can't commit.
    Aborted,
    /// The hold belongs to a coordinator object. Nothing was changed.
    Stale,
    /// The hold already has the opposite outcome.
    Conflict {
        /// The hold's outcome.
        decision: Decision,
    },
    /// The account has no hold for this transaction.
    Unknown,
    /// New transfers under older grants are now rejected. Transfers that are already prepared can
    /// still commit: GET the account and wait until nothing is `in_doubt`.
    Claimed {
        /// The fencing token of the claim.
        token: FencingToken,
    },
    /// The fencing token is stale. Nothing was changed.
    Fenced {
        /// The fencing token in the request.
        presented: FencingToken,
        /// The highest fencing token accepted.
        high_water_mark: FencingToken,
    },
    /// The account lost its storage, including its high-water marks. Nothing was changed.
    StorageLost {
        /// The number of storage losses. Reacquire the lease, then claim with this as `after_loss`.
        n_losses: u64,
    },
    /// The account has reached its limit of leases.
    Full {
        /// The maximum number of leases.
        leases_max: u64,
    },
}
