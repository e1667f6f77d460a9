//! The coordinator's durable state: its transaction log.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use crate::ids::{FencingToken, Name};
use crate::sorted::SortedSet;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled, is_zero,
};
use crate::transaction::{Decision, Grant, Leg, Termination};

/// The transaction's phase. With all rules on, it never moves backward.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Phase {
    /// Never run. Inquiries are answered with ABORT (presumed abort).
    #[default]
    None,
    /// The coordinator is collecting votes.
    Preparing,
    /// Three-phase commit: all participants voted yes, and PRECOMMIT is being sent.
    Precommit,
    /// COMMIT is logged. Some participants have not acknowledged it.
    Commit,
    /// ABORT is logged. Some participants have not acknowledged it.
    Abort,
    /// Committed and complete.
    DoneCommit,
    /// Aborted and complete.
    DoneAbort,
}

impl Phase {
    /// The name stored in the table.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether the transaction is complete, with no ACKs outstanding.
    pub const fn is_over(self) -> bool {
        matches!(self, Self::DoneCommit | Self::DoneAbort)
    }

    /// The decision; `None` if undecided.
    pub const fn decision(self) -> Option<Decision> {
        match self {
            Self::None | Self::Preparing | Self::Precommit => None,
            Self::Commit | Self::DoneCommit => Some(Decision::Commit),
            Self::Abort | Self::DoneAbort => Some(Decision::Abort),
        }
    }
}

/// One participant's part of the transaction, and its status.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TxnLeg {
    /// The account.
    pub account: Name,
    /// The change to the account's balance.
    pub delta: i64,
    /// An operator's heuristic decision for this participant.
    #[serde(rename = "by_hand")]
    pub heuristic_decision: Option<Decision>,
    /// Whether the participant's outcome differs from the coordinator's decision.
    pub mixed: bool,
    /// The last delivery failure or rejection.
    pub last_error: Option<String>,
    /// Whether the participant was unreachable, or had no record of the transaction, when the
    /// decision was last sent.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_missing: bool,
    /// The operator's reason for writing off this participant.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written_off: Option<String>,
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TxnRecord {
    /// The current phase.
    pub phase: Phase,
    /// The legs, in request order.
    pub legs: Vec<TxnLeg>,
    /// The coordinator's epoch, incremented on each recovery. Participants reject a lower one.
    pub fence: u64,
    /// The participants that have acknowledged the decision.
    pub acked: SortedSet<Name>,
    /// The number of attempts, including recoveries.
    pub attempts: u64,
    /// The number of retries since the decision.
    pub n_retries: u64,
    /// When the next attempt is due, by the coordinator's clock.
    pub next_attempt_at_ms: Option<u64>,
    /// When the transaction was first run.
    pub since_ms: u64,
    /// Why the transaction aborted.
    pub reason: Option<String>,
    /// Whether FORGET has been sent to the participants.
    pub forgotten: bool,
    /// The lease grant under which the transaction runs.
    #[serde(default)]
    pub under: Option<Grant>,
    /// Whether the log was lost. Distinguishes a lost log from a transaction that never ran.
    #[serde(default)]
    pub is_lost: bool,
    /// The termination protocol's configuration. Absent in two-phase commit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub termination: Option<Termination>,
    /// Paxos Commit: the highest ballot that the coordinator has led or seen.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub ballot: u64,
}

impl TxnRecord {
    /// The number of legs with an ACK outstanding.
    pub fn n_pending(&self) -> u64 {
        self.pending().count() as u64
    }

    /// The legs with an ACK outstanding, excluding mixed and written-off legs.
    pub fn pending(&self) -> impl Iterator<Item = &TxnLeg> {
        let is_pending = |leg: &&TxnLeg| {
            !leg.mixed && leg.written_off.is_none() && !self.acked.contains(&leg.account)
        };
        self.legs.iter().filter(is_pending)
    }

    /// The participants that were written off and have not acknowledged since.
    pub fn written_off(&self) -> Vec<Name> {
        let is_written_off =
            |leg: &&TxnLeg| leg.written_off.is_some() && !self.acked.contains(&leg.account);
        self.legs.iter().filter(is_written_off).map(|leg| leg.account.clone()).collect()
    }

    /// The legs whose outcome is known to differ from the coordinator's decision.
    pub fn mixed(&self) -> impl Iterator<Item = &TxnLeg> {
        self.legs.iter().filter(|leg| leg.mixed)
    }

    /// Whether any leg's outcome is known to differ from the coordinator's decision.
    pub fn is_mixed(&self) -> bool {
        self.mixed().next().is_some()
    }

    /// The legs awaiting an ACK or an operator. A mixed leg is listed until the operator calls
    /// `forget`.
    pub fn in_doubt(&self) -> impl Iterator<Item = &TxnLeg> {
        let is_unfinished = self.next_attempt_at_ms.is_some() || self.is_mixed();
        let is_waiting = |leg: &&TxnLeg| {
            leg.mixed || (leg.written_off.is_none() && !self.acked.contains(&leg.account))
        };
        self.legs.iter().filter(is_waiting).filter(move |_| is_unfinished && !self.forgotten)
    }

    /// Starts a new epoch. ACKs from earlier epochs stay in the record, as in the paper.
    pub(super) fn begin(&mut self, legs: &[Leg], now_ms: u64) {
        if self.phase == Phase::None {
            self.since_ms = now_ms;
        }
        let new_leg = |account: &Name, delta| TxnLeg {
            account: account.clone(),
            delta,
            heuristic_decision: None,
            mixed: false,
            last_error: None,
            is_missing: false,
            written_off: None,
        };
        // Participants identify a leg by its index, so keep the order when the legs are the same.
        self.legs = if self.difference(legs).is_none() {
            self.legs.iter().map(|leg| new_leg(&leg.account, leg.delta)).collect()
        } else {
            legs.iter().map(|leg| new_leg(&leg.account, leg.delta.get())).collect()
        };
        self.phase = Phase::Preparing;
        self.fence += 1;
        self.reason = None;
    }

    /// Describes how `legs` differ from the logged legs, ignoring order.
    pub(super) fn difference(&self, legs: &[Leg]) -> Option<String> {
        let mut requested: Vec<&Leg> = legs.iter().collect();
        let mut missing = None;
        for logged in &self.legs {
            let is_same =
                |leg: &&Leg| leg.account == logged.account && leg.delta.get() == logged.delta;
            match requested.iter().position(is_same) {
                Some(index) => {
                    requested.remove(index);
                }
                None => missing = missing.or(Some(logged)),
            }
        }
        match (missing, requested.first()) {
            (None, None) => None,
            (Some(logged), Some(requested)) => Some(format!(
                "the log has {} {:+} but the request has {} {:+}",
                logged.account,
                logged.delta,
                requested.account,
                requested.delta.get()
            )),
            (Some(_), None) | (None, Some(_)) => {
                let (n_logged, n_requested) = (self.legs.len(), legs.len());
                Some(format!("the log has {n_logged} legs but the request has {n_requested}"))
            }
        }
    }

    pub(super) fn set_error(&mut self, account: &Name, error: String) {
        if let Some(leg) = self.legs.iter_mut().find(|leg| leg.account == *account) {
            leg.last_error = Some(error);
        }
    }
}

impl Tabled for TxnRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema {
            name: "txn",
            columns: &[
                ("id", Integer),
                ("phase", Text),
                ("fence", Integer),
                ("attempts", Integer),
                ("n_retries", Integer),
                ("next_attempt_at_ms", Integer),
                ("since_ms", Integer),
                ("reason", Text),
                ("forgotten", Integer),
                ("lease", Text),
                ("token", Integer),
                ("lost", Integer),
                ("accounts", Text),
                ("acceptors", Text),
                ("ballot", Integer),
            ],
        },
        TableSchema {
            name: "legs",
            columns: &[
                ("leg", Integer),
                ("account", Text),
                ("delta", Integer),
                ("acked", Integer),
                ("by_hand", Text),
                ("mixed", Integer),
                ("last_error", Text),
                ("missing", Integer),
                ("written_off", Text),
            ],
        },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let [accounts, acceptors] = Termination::to_cells(self.termination.as_ref());
        let txn = vec![vec![
            0_u64.into(),
            self.phase.as_str().into(),
            self.fence.into(),
            self.attempts.into(),
            self.n_retries.into(),
            Cell::from(self.next_attempt_at_ms),
            self.since_ms.into(),
            Cell::from(self.reason.as_deref()),
            u64::from(self.forgotten).into(),
            Cell::from(self.under.as_ref().map(|grant| grant.lease.as_str())),
            Cell::from(self.under.as_ref().map(|grant| grant.token.get())),
            u64::from(self.is_lost).into(),
            accounts,
            acceptors,
            Cell::from((self.ballot > 0).then_some(self.ballot)),
        ]];
        let legs = (0_u64..).zip(&self.legs).map(|(index, leg)| {
            vec![
                index.into(),
                leg.account.as_str().into(),
                leg.delta.into(),
                u64::from(self.acked.contains(&leg.account)).into(),
                Cell::from(leg.heuristic_decision.map(Decision::as_str)),
                u64::from(leg.mixed).into(),
                Cell::from(leg.last_error.as_deref()),
                Cell::from(leg.is_missing.then_some(1_u64)),
                Cell::from(leg.written_off.as_deref()),
            ]
        });
        vec![txn, legs.collect()]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [txn, legs] = tables else { return None };
        let [
            _,
            phase,
            fence,
            attempts,
            n_retries,
            next,
            since,
            reason,
            forgotten,
            lease,
            token,
            lost,
            accounts,
            acceptors,
            ballot,
        ] = &txn.first()?[..]
        else {
            return None;
        };
        let legs: Vec<(TxnLeg, bool)> = legs.iter().filter_map(|row| parse_leg(row)).collect();
        let acked = legs.iter().filter(|(_, is_acked)| *is_acked);
        Some(Self {
            phase: phase.as_text()?.parse().ok()?,
            fence: fence.as_u64(),
            attempts: attempts.as_u64(),
            n_retries: n_retries.as_u64(),
            next_attempt_at_ms: (*next != Cell::Null).then(|| next.as_u64()),
            since_ms: since.as_u64(),
            reason: reason.as_text().map(str::to_owned),
            forgotten: forgotten.as_u64() == 1,
            under: parse_grant(lease, token),
            is_lost: lost.as_u64() == 1,
            termination: Termination::from_cells(accounts, acceptors),
            ballot: ballot.as_u64(),
            acked: acked.map(|(leg, _)| leg.account.clone()).collect(),
            legs: legs.into_iter().map(|(leg, _)| leg).collect(),
        })
    }
}

fn parse_grant(lease: &Cell, token: &Cell) -> Option<Grant> {
    let lease = Name::try_from(lease.as_text()?).ok()?;
    Some(Grant { lease, token: FencingToken::try_from(token.as_u64()).ok()? })
}

fn parse_leg(row: &[Cell]) -> Option<(TxnLeg, bool)> {
    let [_, account, delta, acked, heuristic_decision, mixed, last_error, missing, written_off] =
        row
    else {
        return None;
    };
    let leg = TxnLeg {
        account: Name::try_from(account.as_text()?).ok()?,
        delta: delta.as_i64(),
        heuristic_decision: heuristic_decision.as_text().and_then(|text| text.parse().ok()),
        mixed: mixed.as_u64() == 1,
        last_error: last_error.as_text().map(str::to_owned),
        is_missing: missing.as_u64() == 1,
        written_off: written_off.as_text().map(str::to_owned),
    };
    Some((leg, acked.as_u64() == 1))
}
