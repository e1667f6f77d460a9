//! A provider's requests and responses.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::{DraftStatus, Settlement};
use crate::ids::{Amount, Count, Label};
use crate::json::{DeserializeTagged, macro_rules_derive};

/// Performs an effect, unless the provider remembers the idempotency key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ProviderCall {
    /// The effect's name, such as `charge` or `send-email`.
    pub action: Label,
    /// The amount, in dollars.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<Amount>,
    /// For 24 hours after its first use, a call with this key gets the first call's result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idempotency_key: Option<Label>,
}

/// Creates a draft, which has no effect until it is confirmed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CreateDraft {
    /// The effect's name, such as `charge`.
    pub action: Label,
    /// The amount, in dollars.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<Amount>,
}

/// Performs a draft's effect, at most once.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ConfirmDraft {
    /// The ID that `create` returned.
    pub draft: Count,
    /// Makes the draft `processing` for 10 minutes, and says how that ends. Without it, the effect
    /// happens at once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settlement: Option<Settlement>,
}

/// Looks up a draft's status.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RetrieveDraft {
    /// The ID that `create` returned.
    pub draft: Count,
}

/// Looks up how often an effect has happened.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CountEffects {
    /// The effect's name, such as `charge`.
    pub action: Label,
}

/// An input to a provider.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ProviderInput {
    /// Performs an effect.
    Call(ProviderCall),
    /// Creates a draft.
    Create(CreateDraft),
    /// Performs a draft's effect.
    Confirm(ConfirmDraft),
    /// Looks up a draft's status.
    Retrieve(RetrieveDraft),
    /// Counts an action's effects.
    Count(CountEffects),
    /// Forgets the expired idempotency keys, and settles the drafts that are due.
    Tick,
}

/// A response from a provider.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ProviderReply {
    /// The effect happened.
    Applied {
        /// How often this action has happened, including this time.
        count: u64,
    },
    /// The effect had already happened, with this idempotency key or draft.
    Duplicate {
        /// The `count` of the first response.
        count: u64,
    },
    /// The draft was created.
    Created {
        /// The draft's ID, from 1.
        draft: u64,
    },
    /// The result of `count`.
    Counted {
        /// How often the action has happened.
        count: u64,
    },
    /// The result of `retrieve`.
    Retrieved {
        /// The draft's status.
        status: DraftStatus,
    },
    /// The confirmation was accepted, but its effect has not happened yet.
    Processing,
    /// The draft is processing an earlier confirmation, so this one was rejected.
    InProgress,
    /// The idempotency key belongs to a call with another action or amount.
    Conflict,
    /// No draft has this ID.
    Unknown,
    /// The provider has reached a limit.
    Full {
        /// What is limited: `keys`, `drafts` or `actions`.
        limit: String,
        /// The most that a provider stores.
        max: u64,
    },
}

impl ProviderReply {
    /// The draft's ID for `create`, and the number for `count`.
    pub fn value(&self) -> Option<i64> {
        match *self {
            Self::Created { draft: value } | Self::Counted { count: value } => {
                value.try_into().ok()
            }
            _ => None,
        }
    }
}
