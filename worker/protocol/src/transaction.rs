//! Two-phase commit (2PC): an atomic transfer across accounts.
//!
//! Source: 2PC paper §2, with bugs and fixes P1 to P9 and K1 to K17 in `lessons/cases.toml`.
//!
//! Reading order: this file (rules and shared types), [`message`], [`account`] (the participant),
//! then [`coordinator`]. A transaction can also use three-phase commit ([`three_phase`]) or Paxos
//! Commit ([`ballot`] and [`acceptor`]). Both add a [`Termination`] protocol.
//!
//! Some cases have no rule of their own. Invalid types and ranges (P6), legs that do not sum to
//! zero (K9) and unopened accounts (P7) are always rejected, because a corrupted lab teaches
//! nothing. The client gets its response as soon as the decision is durable (N8). The paper waits
//! for the participants first, which changes the latency but not the outcome. The paper already
//! leaves a tombstone when it aborts an unknown transaction (N7), so `abort_tombstone` is on in
//! both presets.

use core::fmt;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use crate::ids::{FencingToken, Name, Value};
use crate::rules::switches;
use crate::table::Cell;

pub mod acceptor;
pub mod account;
pub mod ballot;
pub mod coordinator;
pub mod message;
pub mod three_phase;

/// The maximum number of legs per transaction.
pub const LEGS_MAX: usize = 16;

/// The maximum length of an operator's reason, in characters.
pub const REASON_LENGTH_MAX: usize = 200;

/// The default vote timeout, in ms.
pub const VOTE_WITHIN_MS: u64 = 5_000;

/// The initial retry delay, in ms. It doubles on each attempt (exponential backoff).
pub const RETRY_FIRST_MS: u64 = 500;
/// The maximum retry delay, in ms. There is no jitter: the state machines are deterministic, and a
/// lab has too few Durable Objects to cause a thundering herd.
pub const RETRY_LONGEST_MS: u64 = 60_000;

/// The backoff delay after `n_attempts` attempts, in ms.
pub(crate) fn backoff_ms(n_attempts: u64) -> u64 {
    (RETRY_FIRST_MS << n_attempts.min(10)).min(RETRY_LONGEST_MS)
}

switches! {
    /// The safety rules of the coordinator and participants. Each role reads the rules that apply
    /// to it.
    TwoPhaseRules {
        /// The decision is logged once. A retry joins the attempt in progress or gets the logged
        /// decision. Off: every `run` decides again (K1, K2, K3, K11).
        write_once_decision: false,
        /// The alarm is set in the same write as PREPARING. Off: it is set only after the decision,
        /// so an earlier crash leaves the participants in doubt (K6).
        alarm_with_preparing: false,
        /// An alarm that finds PREPARING logs ABORT before sending it. Off: it sends ABORT without
        /// logging a decision (K4).
        alarm_records_abort_first: false,
        /// An ABORT for an unknown transaction leaves a tombstone, so that a late PREPARE is
        /// rejected (N7). The paper does this too.
        abort_tombstone: true,
        /// Only a response that confirms the decision counts as an ACK, and each is logged on
        /// arrival. Off: any response counts, and none is logged until all have arrived (P3, P4,
        /// K12).
        typed_acks: false,
        /// The coordinator increments its epoch on each recovery, and participants update theirs
        /// from each message (P2, K15).
        raise_fence: false,
        /// The decision is logged atomically with setting the alarm, and DONE with clearing it.
        /// Off: each takes two writes, and a crash can separate them (K5, K7).
        atomic_phase_and_alarm: false,
        /// A yes vote reserves the funds, so another transaction cannot spend them (P1).
        reserve_holds: false,
        /// A retried transaction or PREPARE must have the same legs as the original (P5, K10).
        compare_legs: false,
        /// An account may appear only once in a transaction (K9).
        reject_duplicate_legs: false,
        /// An in-doubt participant uses its own alarm to ask the coordinator for the decision (P8).
        ask_coordinator: false,
        /// A participant rejects a PREPARE with a stale fencing token. Off: a paused holder can
        /// resume and repeat the transfer.
        fence_leases: false,
        /// A coordinator that lost its log reports the outcome as unknown. Off: it presumes that
        /// the transaction never ran, and answers inquiries with ABORT.
        notice_lost_log: false,
        /// After storage loss, a participant rejects transfers under a lease until a holder
        /// reacquires the lease and claims the account. It also stays silent about transactions
        /// that it may have forgotten.
        notice_lost_storage: false,
    }
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Decision {
    /// Every leg is applied.
    Commit,
    /// No leg is applied.
    Abort,
}

impl Decision {
    /// `commit` or `abort`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// The opposite decision.
    pub const fn opposite(self) -> Self {
        match self {
            Self::Commit => Self::Abort,
            Self::Abort => Self::Commit,
        }
    }
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// The lease grant under which a transaction runs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Grant {
    /// The lease.
    pub lease: Name,
    /// The grant's fencing token.
    pub token: FencingToken,
}

/// The configuration of the termination protocol, which lets participants finish without the
/// coordinator. Two-phase commit has none here, so its participants block.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Termination {
    /// All participants, in leg order. In three-phase commit, they query each other.
    pub accounts: Vec<Name>,
    /// The acceptors that store the votes in Paxos Commit. Empty in three-phase commit.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub acceptors: Vec<Name>,
}

impl Termination {
    /// Whether the transaction uses Paxos Commit.
    pub fn is_paxos(&self) -> bool {
        !self.acceptors.is_empty()
    }

    /// Encodes the accounts and acceptors as two cells of space-separated names.
    pub(crate) fn to_cells(termination: Option<&Self>) -> [Cell; 2] {
        let joined = |names: &[Name]| {
            let names: Vec<_> = names.iter().map(Name::as_str).collect();
            names.join(" ")
        };
        [
            Cell::from(termination.map(|config| joined(&config.accounts)).as_deref()),
            Cell::from(
                termination
                    .filter(|config| config.is_paxos())
                    .map(|config| joined(&config.acceptors))
                    .as_deref(),
            ),
        ]
    }

    /// The inverse of `to_cells`.
    pub(crate) fn from_cells(accounts: &Cell, acceptors: &Cell) -> Option<Self> {
        let names = |cell: &Cell| -> Vec<Name> {
            let parts = cell.as_text().unwrap_or_default().split(' ');
            parts.filter_map(|part| Name::try_from(part).ok()).collect()
        };
        accounts.as_text()?;
        Some(Self { accounts: names(accounts), acceptors: names(acceptors) })
    }
}

/// The names of three or five acceptors, which tolerate one or two failures respectively.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "Vec<Name>", into = "Vec<Name>")]
#[cfg_attr(
    feature = "schema",
    derive(schemars::JsonSchema),
    schemars(with = "Vec<Name>", extend("minItems" = 3, "maxItems" = 5, "uniqueItems" = true))
)]
pub struct Acceptors(Vec<Name>);

impl Acceptors {
    /// The names, in request order.
    pub fn as_slice(&self) -> &[Name] {
        &self.0
    }
}

impl TryFrom<Vec<Name>> for Acceptors {
    type Error = String;

    fn try_from(names: Vec<Name>) -> Result<Self, String> {
        let n = names.len();
        if n != 3 && n != 5 {
            return Err(format!(
                "use 3 acceptors to tolerate one failure, or 5 to tolerate two: got {n}"
            ));
        }
        let repeated = (1..n).find(|index| names[..*index].contains(&names[*index]));
        match repeated {
            Some(index) => Err(format!("acceptor {} is listed twice", names[index])),
            None => Ok(Self(names)),
        }
    }
}

impl From<Acceptors> for Vec<Name> {
    fn from(acceptors: Acceptors) -> Self {
        acceptors.0
    }
}

/// One account's part of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Leg {
    /// The account, by name.
    pub account: Name,
    /// The change to the balance: negative for a debit, never 0.
    pub delta: Value,
}

/// The 1 to 16 legs of a transaction. The deltas must be nonzero and sum to 0.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "Vec<Leg>", into = "Vec<Leg>")]
#[cfg_attr(
    feature = "schema",
    derive(schemars::JsonSchema),
    schemars(with = "Vec<Leg>", extend("minItems" = 1, "maxItems" = LEGS_MAX))
)]
pub struct Legs(Vec<Leg>);

impl Legs {
    /// The legs, in request order.
    pub fn as_slice(&self) -> &[Leg] {
        &self.0
    }
}

/// A validation error for a transaction's legs. The message says how to fix them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadLegs(String);

impl fmt::Display for BadLegs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl TryFrom<Vec<Leg>> for Legs {
    type Error = BadLegs;

    fn try_from(legs: Vec<Leg>) -> Result<Self, BadLegs> {
        if legs.is_empty() || legs.len() > LEGS_MAX {
            let n_legs = legs.len();
            return Err(BadLegs(format!("there are {n_legs} legs: use 1 to {LEGS_MAX}")));
        }
        if let Some(leg) = legs.iter().find(|leg| leg.delta.get() == 0) {
            let account = &leg.account;
            return Err(BadLegs(format!("the leg for {account} has delta 0: remove it")));
        }
        let sum: i128 = legs.iter().map(|leg| i128::from(leg.delta.get())).sum();
        if sum != 0 {
            return Err(BadLegs(format!(
                "the legs add up to {sum}, not to 0: total debits must equal total credits"
            )));
        }
        Ok(Self(legs))
    }
}

impl From<Legs> for Vec<Leg> {
    fn from(legs: Legs) -> Self {
        legs.0
    }
}

/// An operator's reason: 1 to 200 characters, not all whitespace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
#[cfg_attr(
    feature = "schema",
    derive(schemars::JsonSchema),
    schemars(with = "String", extend("minLength" = 1, "maxLength" = REASON_LENGTH_MAX))
)]
pub struct Reason(String);

impl Reason {
    /// The reason as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl TryFrom<String> for Reason {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        if text.trim().is_empty() || text.chars().count() > REASON_LENGTH_MAX {
            return Err("give a reason of 1 to 200 characters");
        }
        Ok(Self(text))
    }
}

impl From<Reason> for String {
    fn from(reason: Reason) -> Self {
        reason.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn legs(json: &str) -> Result<Legs, String> {
        serde_json::from_str(json).map_err(|error| error.to_string())
    }

    #[test]
    fn invalid_legs_are_rejected() {
        let seventeen: Vec<_> =
            (0..17).map(|n| format!(r#"{{"account":"a{n}","delta":1}}"#)).collect();
        let seventeen = format!("[{}]", seventeen.join(","));
        let cases = [
            ("[]", "0 legs: use 1 to 16"),
            (seventeen.as_str(), "17 legs: use 1 to 16"),
            (r#"[{"account":"a","delta":-5}]"#, "the legs add up to -5, not to 0"),
            (r#"[{"account":"a","delta":0}]"#, "the leg for a has delta 0: remove it"),
            (r#"[{"account":"a","delta":0.1}]"#, "a whole number from"),
            (r#"[{"account":"a","delta":"-5"}]"#, "string"),
            (r#"[{"account":"a","delta":9007199254740992}]"#, "to 9007199254740991"),
            (r#"[{"account":"A","delta":5}]"#, "is not a name"),
            (r#"[{"account":"a","delta":5,"more":1}]"#, "unknown field"),
        ];
        for (json, expected) in cases {
            let error = legs(json).expect_err(json);
            assert!(error.contains(expected), "{json}: {error}");
        }
        assert!(legs(r#"[{"account":"a","delta":-5},{"account":"b","delta":5}]"#).is_ok());
        let largest = r#"[{"account":"a","delta":-9007199254740991},{"account":"b","delta":9007199254740991}]"#;
        assert!(legs(largest).is_ok());
    }

    #[test]
    fn backoff_doubles_up_to_the_maximum() {
        let delays: Vec<_> = (0..9).map(backoff_ms).collect();
        assert_eq!(delays, [500, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]);
        assert_eq!(backoff_ms(u64::MAX), RETRY_LONGEST_MS);
    }

    #[test]
    fn blank_or_overlong_reason_is_rejected() {
        for bad in [r#""""#, r#""  ""#, &format!("\"{}\"", "x".repeat(201))] {
            assert!(serde_json::from_str::<Reason>(bad).is_err(), "{bad}");
        }
        assert!(serde_json::from_str::<Reason>(r#""the bank called""#).is_ok());
    }
}
