//! An account's durable state: its balance and a hold for each transaction.
//!
//! Invariant: the record round-trips through its SQL rows unchanged. The parent module derives the
//! available balance from it.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use crate::ids::Name;
use crate::sorted::SortedMap;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled, is_zero,
};
use crate::transaction::{Decision, Termination};

/// The state of a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum HoldState {
    /// In doubt: the participant voted yes and awaits the decision.
    Prepared,
    /// The balance change was applied.
    Committed,
    /// The reservation was released, or never made.
    Aborted,
}

/// A heuristic decision: an operator's manual resolution of an in-doubt hold.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Heuristic {
    /// The operator's decision.
    pub decision: Decision,
    /// The operator's reason.
    pub reason: String,
    /// Whether the coordinator made the opposite decision.
    pub mixed: bool,
}

/// A participant's record of one transaction. A prepared debit reserves the funds.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Hold {
    /// The hold's state.
    pub state: HoldState,
    /// The index of this participant's leg.
    pub leg: u64,
    /// The change to the balance.
    pub delta: i64,
    /// The coordinator epoch. Messages from lower epochs are rejected.
    pub fence: u64,
    /// When the hold was created, by the account's clock, in ms.
    pub since_ms: u64,
    /// The number of inquiries so far.
    pub n_inquiries: u64,
    /// When the next inquiry is due.
    pub inquire_at_ms: Option<u64>,
    /// Why the last inquiry failed.
    pub last_error: Option<String>,
    /// An operator's heuristic decision, if any.
    pub heuristic: Option<Heuristic>,
    /// When the completed hold will be discarded.
    pub forget_at_ms: Option<u64>,
    /// The termination protocol's configuration. Absent in two-phase commit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub termination: Option<Termination>,
    /// Three-phase commit: whether PRECOMMIT has arrived.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_precommitted: bool,
    /// Paxos Commit: the highest ballot that the participant has led or seen.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub ballot: u64,
}

impl Hold {
    /// Whether the hold committed or aborted without a heuristic decision.
    pub(super) fn is_complete(&self) -> bool {
        self.state != HoldState::Prepared && self.heuristic.is_none()
    }

    /// A marker for a transaction that aborted before it was prepared here.
    pub(super) fn tombstone(fence: u64) -> Self {
        Self {
            state: HoldState::Aborted,
            leg: 0,
            delta: 0,
            fence,
            since_ms: 0,
            n_inquiries: 0,
            inquire_at_ms: None,
            last_error: None,
            heuristic: None,
            forget_at_ms: None,
            termination: None,
            is_precommitted: false,
            ballot: 0,
        }
    }
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AccountRecord {
    /// The balance, if the account has been opened.
    pub balance: Option<i64>,
    /// The holds, by transaction name.
    pub holds: SortedMap<Name, Hold>,
    /// The high-water mark of each lease.
    #[serde(default)]
    pub marks: SortedMap<Name, u64>,
    /// The number of storage losses detected.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub n_losses: u64,
}

impl HoldState {
    /// The name stored in the table.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl Tabled for AccountRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema {
            name: "account",
            columns: &[
                ("id", Integer),
                ("balance", Integer),
                ("available", Integer),
                ("n_losses", Integer),
            ],
        },
        TableSchema {
            name: "holds",
            columns: &[
                ("txn", Text),
                ("state", Text),
                ("leg", Integer),
                ("delta", Integer),
                ("fence", Integer),
                ("since_ms", Integer),
                ("n_inquiries", Integer),
                ("inquire_at_ms", Integer),
                ("last_error", Text),
                ("by_hand", Text),
                ("reason", Text),
                ("mixed", Integer),
                ("forget_at_ms", Integer),
                ("accounts", Text),
                ("acceptors", Text),
                ("precommitted", Integer),
                ("ballot", Integer),
            ],
        },
        TableSchema {
            name: "lease_marks",
            columns: &[("lease", Text), ("high_water_mark", Integer)],
        },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        // `available` is derived, for display only. It is not read back.
        let account = vec![vec![
            0_u64.into(),
            Cell::from(self.balance),
            Cell::from(self.available()),
            Cell::from((self.n_losses > 0).then_some(self.n_losses)),
        ]];
        let holds = self.holds.iter().map(|(txn, hold)| {
            let heuristic = hold.heuristic.as_ref();
            let [accounts, acceptors] = Termination::to_cells(hold.termination.as_ref());
            vec![
                txn.as_str().into(),
                hold.state.as_str().into(),
                hold.leg.into(),
                hold.delta.into(),
                hold.fence.into(),
                hold.since_ms.into(),
                hold.n_inquiries.into(),
                Cell::from(hold.inquire_at_ms),
                Cell::from(hold.last_error.as_deref()),
                Cell::from(heuristic.map(|heuristic| heuristic.decision.as_str())),
                Cell::from(heuristic.map(|heuristic| heuristic.reason.as_str())),
                Cell::from(heuristic.map(|heuristic| u64::from(heuristic.mixed))),
                Cell::from(hold.forget_at_ms),
                accounts,
                acceptors,
                Cell::from(hold.is_precommitted.then_some(1_u64)),
                Cell::from((hold.ballot > 0).then_some(hold.ballot)),
            ]
        });
        let marks =
            self.marks.iter().map(|(lease, mark)| vec![lease.as_str().into(), (*mark).into()]);
        vec![account, holds.collect(), marks.collect()]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [account, holds, marks] = tables else { return None };
        let [_, balance, _, n_losses] = &account.first()?[..] else { return None };
        let balance = match balance {
            Cell::Null => None,
            cell => Some(cell.as_i64()),
        };
        let holds =
            holds.iter().filter_map(|row| Some((parse_name(row)?, parse_hold(row)?))).collect();
        let marks =
            marks.iter().filter_map(|row| Some((parse_name(row)?, row[1].as_u64()))).collect();
        Some(Self { balance, holds, marks, n_losses: n_losses.as_u64() })
    }
}

fn parse_name(row: &[Cell]) -> Option<Name> {
    Name::try_from(row.first()?.as_text()?).ok()
}

fn optional(cell: &Cell) -> Option<u64> {
    (*cell != Cell::Null).then(|| cell.as_u64())
}

fn parse_hold(row: &[Cell]) -> Option<Hold> {
    let (
        [
            _,
            state,
            leg,
            delta,
            fence,
            since,
            n_inquiries,
            inquire_at,
            error,
            decision,
            reason,
            mixed,
            forget,
        ],
        [accounts, acceptors, precommitted, ballot],
    ) = (row.first_chunk::<13>()?, row.last_chunk::<4>()?);
    let heuristic =
        decision.as_text().and_then(|text| text.parse().ok()).map(|decision| Heuristic {
            decision,
            reason: reason.as_text().unwrap_or_default().to_owned(),
            mixed: mixed.as_u64() == 1,
        });
    Some(Hold {
        state: state.as_text()?.parse().ok()?,
        leg: leg.as_u64(),
        delta: delta.as_i64(),
        fence: fence.as_u64(),
        since_ms: since.as_u64(),
        n_inquiries: n_inquiries.as_u64(),
        inquire_at_ms: optional(inquire_at),
        last_error: error.as_text().map(str::to_owned),
        heuristic,
        forget_at_ms: optional(forget),
        termination: Termination::from_cells(accounts, acceptors),
        is_precommitted: precommitted.as_u64() == 1,
        ballot: ballot.as_u64(),
    })
}
