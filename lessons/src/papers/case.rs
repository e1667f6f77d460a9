//! Case studies of failures, which lessons, rules and source comments cite by number.

use serde::{Deserialize, Serialize};

/// A case study.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The case's ID: `B1`, `FC-05`.
    pub number: String,
    /// The paper section, publication or bug report that the case comes from.
    pub source: String,
    /// A one-sentence summary.
    pub says: String,
}
