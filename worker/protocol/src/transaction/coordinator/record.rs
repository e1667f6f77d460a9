//! What a coordinator has on disk.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use crate::ids::{FencingToken, Name};
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled, is_zero,
};
use crate::transaction::{Decision, Grant, Leg, Termination};

/// How far the transaction is. Repaired, it only moves down this list.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Phase {
    /// Never run: presumed aborted, should anybody ask.
    #[default]
    None,
    /// The participants are being asked.
    Preparing,
    /// Three-phase commit: everybody has said yes, and is being told so.
    Precommit,
    /// Decided; not everybody has acknowledged.
    Commit,
    /// Decided; not everybody has acknowledged.
    Abort,
    /// Over.
    DoneCommit,
    /// Over.
    DoneAbort,
}

impl Phase {
    /// The word in the table.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether everybody has acknowledged the decision.
    pub const fn is_over(self) -> bool {
        matches!(self, Self::DoneCommit | Self::DoneAbort)
    }

    /// What is decided; `None` before that.
    pub const fn decision(self) -> Option<Decision> {
        match self {
            Self::None | Self::Preparing | Self::Precommit => None,
            Self::Commit | Self::DoneCommit => Some(Decision::Commit),
            Self::Abort | Self::DoneAbort => Some(Decision::Abort),
        }
    }
}

/// One leg, and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TxnLeg {
    /// The account.
    pub account: Name,
    /// What is added to it.
    pub delta: i64,
    /// What a person decided for it.
    pub by_hand: Option<Decision>,
    /// It ended otherwise than the transaction.
    pub mixed: bool,
    /// Why its last message or answer was no good.
    pub last_error: Option<String>,
    /// It could not be reached when it was last told what was decided, or knew nothing of it.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_missing: bool,
    /// Why a person has ended the wait for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written_off: Option<String>,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TxnRecord {
    /// How far it is.
    pub phase: Phase,
    /// In the order of the request.
    pub legs: Vec<TxnLeg>,
    /// The round, raised at each recovery; participants refuse a lower one.
    pub fence: u64,
    /// Who has acknowledged the decision.
    pub acked: BTreeSet<Name>,
    /// How often the coordinator has set to work.
    pub attempts: u64,
    /// How often of these after the decision.
    pub n_retries: u64,
    /// When it does so next, by its own clock.
    pub next_attempt_at_ms: Option<u64>,
    /// When it was first run.
    pub since_ms: u64,
    /// Why it was aborted.
    pub reason: Option<String>,
    /// The participants have been told to forget it.
    pub forgotten: bool,
    /// The lease under which it runs.
    #[serde(default)]
    pub under: Option<Grant>,
    /// What was here before is gone: this is no log in which nothing was ever run.
    #[serde(default)]
    pub is_lost: bool,
    /// What the accounts can do without this coordinator; nothing in two-phase commit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub termination: Option<Termination>,
    /// Paxos Commit: the highest ballot that the coordinator has led or heard of.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub ballot: u64,
}

impl TxnRecord {
    /// How many legs have not acknowledged the decision and still may.
    pub fn n_pending(&self) -> u64 {
        self.pending().count() as u64
    }

    /// The legs that have not acknowledged the decision and still may.
    pub fn pending(&self) -> impl Iterator<Item = &TxnLeg> {
        let is_open = |leg: &&TxnLeg| {
            !leg.mixed && leg.written_off.is_none() && !self.acked.contains(&leg.account)
        };
        self.legs.iter().filter(is_open)
    }

    /// The accounts that are gone for good, and have not come back all the same.
    pub fn written_off(&self) -> Vec<Name> {
        let is_gone =
            |leg: &&TxnLeg| leg.written_off.is_some() && !self.acked.contains(&leg.account);
        self.legs.iter().filter(is_gone).map(|leg| leg.account.clone()).collect()
    }

    /// The legs that ended otherwise than the transaction, as far as is known here.
    pub fn mixed(&self) -> impl Iterator<Item = &TxnLeg> {
        self.legs.iter().filter(|leg| leg.mixed)
    }

    /// Whether the outcome is not the same everywhere, as far as is known here.
    pub fn is_mixed(&self) -> bool {
        self.mixed().next().is_some()
    }

    /// The legs that wait for an acknowledgement, or for a person until that person has had it
    /// forgotten.
    pub fn in_doubt(&self) -> impl Iterator<Item = &TxnLeg> {
        let is_open = self.next_attempt_at_ms.is_some() || self.is_mixed();
        let waits = |leg: &&TxnLeg| {
            leg.mixed || (leg.written_off.is_none() && !self.acked.contains(&leg.account))
        };
        self.legs.iter().filter(waits).filter(move |_| is_open && !self.forgotten)
    }

    /// A new round. Who acknowledged an earlier one stays in the record, as the paper has it.
    pub(super) fn begin(&mut self, legs: &[Leg], now_ms: u64) {
        if self.phase == Phase::None {
            self.since_ms = now_ms;
        }
        let begun = |account: &Name, delta| TxnLeg {
            account: account.clone(),
            delta,
            by_hand: None,
            mixed: false,
            last_error: None,
            is_missing: false,
            written_off: None,
        };
        // A participant knows its leg by the number: the same legs keep theirs.
        self.legs = if self.difference(legs).is_none() {
            self.legs.iter().map(|leg| begun(&leg.account, leg.delta)).collect()
        } else {
            legs.iter().map(|leg| begun(&leg.account, leg.delta.get())).collect()
        };
        self.phase = Phase::Preparing;
        self.fence += 1;
        self.reason = None;
    }

    /// How other legs differ from the recorded ones, in words. Their order says nothing: a
    /// transaction is a set of legs.
    pub(super) fn difference(&self, legs: &[Leg]) -> Option<String> {
        let mut given: Vec<&Leg> = legs.iter().collect();
        let mut missing = None;
        for known in &self.legs {
            let is_same =
                |leg: &&Leg| leg.account == known.account && leg.delta.get() == known.delta;
            match given.iter().position(is_same) {
                Some(index) => {
                    given.remove(index);
                }
                None => missing = missing.or(Some(known)),
            }
        }
        match (missing, given.first()) {
            (None, None) => None,
            (Some(known), Some(given)) => Some(format!(
                "the log has {} {:+} but the request has {} {:+}",
                known.account,
                known.delta,
                given.account,
                given.delta.get()
            )),
            (Some(_), None) | (None, Some(_)) => {
                let (n_known, n_given) = (self.legs.len(), legs.len());
                Some(format!("the log has {n_known} legs but the request has {n_given}"))
            }
        }
    }

    pub(super) fn note_error(&mut self, account: &Name, error: String) {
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
                Cell::from(leg.by_hand.map(Decision::as_str)),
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
        let legs: Vec<(TxnLeg, bool)> = legs.iter().filter_map(|row| leg(row)).collect();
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
            under: grant(lease, token),
            is_lost: lost.as_u64() == 1,
            termination: Termination::from_cells(accounts, acceptors),
            ballot: ballot.as_u64(),
            acked: acked.map(|(leg, _)| leg.account.clone()).collect(),
            legs: legs.into_iter().map(|(leg, _)| leg).collect(),
        })
    }
}

fn grant(lease: &Cell, token: &Cell) -> Option<Grant> {
    let lease = Name::try_from(lease.as_text()?).ok()?;
    Some(Grant { lease, token: FencingToken::try_from(token.as_u64()).ok()? })
}

fn leg(row: &[Cell]) -> Option<(TxnLeg, bool)> {
    let [_, account, delta, acked, by_hand, mixed, last_error, missing, written_off] = row else {
        return None;
    };
    let leg = TxnLeg {
        account: Name::try_from(account.as_text()?).ok()?,
        delta: delta.as_i64(),
        by_hand: by_hand.as_text().and_then(|word| word.parse().ok()),
        mixed: mixed.as_u64() == 1,
        last_error: last_error.as_text().map(str::to_owned),
        is_missing: missing.as_u64() == 1,
        written_off: written_off.as_text().map(str::to_owned),
    };
    Some((leg, acked.as_u64() == 1))
}
