//! Why a statement has failed.

use serde::{Deserialize, Serialize};

/// The SQLSTATE codes that a statement can fail with, under PostgreSQL's names for them.
#[allow(missing_docs, reason = "the names say it")]
pub mod state {
    pub const NUMERIC_VALUE_OUT_OF_RANGE: &str = "22003";
    pub const NOT_NULL_VIOLATION: &str = "23502";
    pub const UNIQUE_VIOLATION: &str = "23505";
    pub const CHECK_VIOLATION: &str = "23514";
    pub const IN_FAILED_SQL_TRANSACTION: &str = "25P02";
    pub const DEADLOCK_DETECTED: &str = "40P01";
    pub const LOCK_NOT_AVAILABLE: &str = "55P03";
    /// The server has restarted, or has no such transaction.
    pub const CONNECTION_FAILURE: &str = "08006";
    /// A request that no parsed statement makes, or one that exceeds a limit of the model.
    pub const FEATURE_NOT_SUPPORTED: &str = "0A000";
}

/// An error as the server reports it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlError"))]
pub struct Error {
    /// Its SQLSTATE, such as `23505`.
    pub code: String,
    /// The cause, without any stored value.
    pub message: String,
}

impl Error {
    /// Whether a constraint has rejected a write, which is SQLSTATE class 23.
    pub fn is_violation(&self) -> bool {
        self.code.starts_with("23")
    }

    pub(crate) fn new(code: &str, message: impl Into<String>) -> Self {
        Self { code: code.to_owned(), message: message.into() }
    }

    pub(crate) fn unsupported(message: impl Into<String>) -> Self {
        Self::new(state::FEATURE_NOT_SUPPORTED, message)
    }
}
