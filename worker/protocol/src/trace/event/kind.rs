//! The event types. Each module defines those of one kind of node, and describes them as [`Facts`].
//!
//! They are variants of one flat enum, because that is how the log stores them, and because a reader
//! often matches the events of several kinds at once.
//!
//! Invariant: no field shares its name with a field of [`crate::trace::TraceEvent`], because both
//! are flattened into one JSON object.

mod client;
mod lease;
mod resource;
mod shard;
mod account;
mod coordinator;
mod acceptor;
mod server;
mod apiserver;
mod provider;
mod database;
mod cache;
mod message;
mod host;
mod lab;

use serde::Serialize;
use strum::IntoStaticStr;

use super::{
    Basis, Code, CrashPoint, DeliveryMode, Facts, GrantedBy, JobState, JobTurn, MessageId,
    MessageParams, Note, RequestParams, Role, Storage, Verb,
};
use crate::control::Fault;
use crate::database::{LoggedStatement, RollbackCause};
use crate::fence::{Columns, Filter, RowStatement};
use crate::ids::{FencingToken, Label, Name, NodeId, ObjectKind};
use crate::invariant::StatedRule;
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::provider::{DraftStatus, Settlement};
use crate::rules::RuleValue;
use crate::transaction::message::{Answer, Vote, Votes};
use crate::transaction::{Decision, Grant, Leg};

/// Like `DeserializeTagged`, and fills in the fields that an event has only as text.
macro_rules! DeserializeUpgraded {
    ($($item:tt)*) => {
        DeserializeTagged! { @upgrade(super::upgrade::fill_in) $($item)* }
    };
}

/// Collects the events of each listed module, and then defines the enum.
macro_rules! define {
    ([$next:ident $($later:ident)*] $($collected:tt)*) => {
        $next::events! { [$($later)*] $($collected)* }
    };
    ([] $($module:ident {
        $($(#[$($attribute:tt)*])* $variant:ident $({ $($field:tt)* })? $(($content:ty))?,)+
    })+) => {
        /// An event's type and its type-specific fields.
        #[macro_rules_derive(DeserializeUpgraded!)]
        #[derive(Clone, Debug, PartialEq, Eq, Serialize)]
        #[serde(tag = "kind", rename_all = "snake_case")]
        #[derive(IntoStaticStr)]
        #[strum(serialize_all = "snake_case")]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[allow(missing_docs, reason = "fields are named after the terms of `ids` and of the records")]
        pub enum TraceKind {
            $($($(#[$($attribute)*])* $variant $({ $($field)* })? $(($content))?,)+)+
        }

        impl TraceKind {
            /// What the event means, in terms that are the same for every kind of object.
            pub fn facts(&self) -> Facts<'_> {
                match self {
                    $($(Self::$variant { .. })|+ => $module::facts(self),)+
                }
            }
        }

        /// Each module's name, with the names of its events.
        #[cfg(test)]
        const MODULES: &[(&str, &[&str])] = &[$((stringify!($module), &[$(stringify!($variant)),+])),+];
    };
}

define! {
    [client lease resource shard account coordinator acceptor server apiserver provider database cache message host lab]
}

impl TraceKind {
    /// The value of `kind` in the log, such as `lease_granted`.
    pub fn tag(&self) -> &'static str {
        self.into()
    }

    /// Whether an object changed a stored value, or a provider performed an effect.
    pub fn is_update(&self) -> bool {
        self.facts().role == Role::Update
    }

    /// The outcome, if the event is a rejection.
    pub fn rejection(&self) -> Option<&Code> {
        let Facts { role, outcome, .. } = self.facts();
        outcome.filter(|_| role == Role::Rejection)
    }

    /// Whether a safeguard rejected a request, or kept a duplicate update from taking effect.
    pub fn is_stopped(&self) -> bool {
        matches!(self.facts().role, Role::Rejection | Role::Duplicate)
    }

    /// Whether a draft's processing ended, with or without an effect.
    pub const fn is_settlement(&self) -> bool {
        matches!(self, Self::DraftFailed { .. } | Self::EffectPerformed { is_settlement: true, .. })
    }

    /// The request behind an event about a row; `None` for any other event.
    pub fn row_statement(&self) -> Option<&RowStatement> {
        match self {
            Self::RowSelected { statement, .. }
            | Self::RowModified { statement, .. }
            | Self::RowRejected { statement, .. } => Some(statement),
            _ => None,
        }
    }

    /// The columns that a `RowModified` event has stored, with their new values. `None` for a
    /// delete, and for any other event.
    pub fn stored_columns(&self) -> Option<Columns> {
        let Self::RowModified { statement, after, .. } = self else { return None };
        let (named, mut after) = (statement.change.as_ref()?.operands(), after.clone()?);
        after.retain(|name, _| named.iter().any(|(own, _)| *own == name));
        Some(after)
    }

    /// The parameters of a `RequestSent` event; `None` for any other event.
    pub fn request_params(&self) -> Option<&RequestParams> {
        if let Self::RequestSent { params, .. } = self { Some(params) } else { None }
    }

    /// The contents of a `MessageSent` event's message; `None` for any other event.
    pub const fn message_params(&self) -> Option<&MessageParams> {
        if let Self::MessageSent { params, .. } = self { Some(params) } else { None }
    }

    /// The active faults after a `FaultsSet` event; `None` for any other event.
    pub fn faults_in_force(&self) -> Option<&[Fault]> {
        if let Self::FaultsSet { in_force, .. } = self { Some(in_force) } else { None }
    }
}

#[cfg(test)]
mod tests {
    /// The wildcard in `facts` stands for the events of other kinds. A new rejection that it took would be
    /// shown as a success.
    #[test]
    fn each_kind_of_object_describes_all_of_its_events() {
        let is_object = |module: &str| !["client", "message", "host", "lab"].contains(&module);
        for (module, events) in super::MODULES.iter().filter(|(module, _)| is_object(module)) {
            let path = format!("{}/src/trace/event/kind/{module}.rs", env!("CARGO_MANIFEST_DIR"));
            let source = std::fs::read_to_string(path).unwrap();
            let (_, facts) = source.split_once("fn facts(").unwrap();
            for event in *events {
                assert!(facts.contains(&format!(" {event} ")), "{module}::facts lacks {event}");
            }
        }
    }
}
