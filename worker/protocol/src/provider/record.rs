//! A provider's durable state, and its tables.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::{CHARGE, CHARGED, CHARGES, PendingSettlement};
use crate::ids::Label;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled,
};

/// The effects of one action.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ActionTotal {
    /// The action.
    pub action: Label,
    /// How often it has happened.
    pub count: u64,
    /// The sum of its amounts, in dollars.
    pub amount: i64,
}

/// An idempotency key, with the call that first used it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RememberedKey {
    /// The key.
    pub idempotency_key: Label,
    /// The call's action.
    pub action: Label,
    /// The call's amount, in dollars.
    pub amount: Option<i64>,
    /// The `count` in the call's response.
    pub count: u64,
    /// When the provider forgets the key, by its own clock.
    pub expires_at_ms: u64,
}

/// An effect that happens when it is first confirmed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Draft {
    /// The action.
    pub action: Label,
    /// The amount, in dollars.
    pub amount: Option<i64>,
    /// The `count` in the response to its confirmation; `null` until then.
    pub count: Option<u64>,
    /// Present while the draft is processing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub processing: Option<PendingSettlement>,
}

impl Draft {
    /// The status that `retrieve` returns.
    pub const fn status(&self) -> DraftStatus {
        match (self.count, self.processing) {
            (Some(_), _) => DraftStatus::Succeeded,
            (None, Some(_)) => DraftStatus::Processing,
            (None, None) => DraftStatus::RequiresConfirmation,
        }
    }
}

/// How far a draft has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum DraftStatus {
    /// The draft was never confirmed, or its processing failed.
    RequiresConfirmation,
    /// A confirmation was accepted, and can still succeed or fail.
    Processing,
    /// The effect has happened.
    Succeeded,
}

impl DraftStatus {
    /// The name in responses.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ProviderRecord {
    /// The effects so far, sorted by action.
    pub totals: Vec<ActionTotal>,
    /// The idempotency keys, sorted. On real time, an expired key stays until the next request.
    pub keys: Vec<RememberedKey>,
    /// The drafts. The first has the ID 1.
    pub drafts: Vec<Draft>,
}

impl ProviderRecord {
    /// When the earliest remembered key expires, by the provider's clock.
    pub fn next_expiry_ms(&self) -> Option<u64> {
        self.keys.iter().map(|key| key.expires_at_ms).min()
    }

    /// When the earliest processing draft settles, by the provider's clock.
    pub fn next_settlement_ms(&self) -> Option<u64> {
        self.drafts.iter().filter_map(|draft| Some(draft.processing?.settles_at_ms)).min()
    }

    /// The effects of `action`, if it has happened.
    pub fn total(&self, action: &str) -> Option<&ActionTotal> {
        self.totals.iter().find(|total| total.action.as_str() == action)
    }

    /// How often `action` has happened.
    pub fn count(&self, action: &str) -> u64 {
        self.total(action).map_or(0, |total| total.count)
    }

    /// The draft with this ID.
    pub fn draft(&self, id: u64) -> Option<&Draft> {
        self.drafts.get(usize::try_from(id.checked_sub(1)?).ok()?)
    }

    /// A field by its name in scripts: [`CHARGED`], [`CHARGES`], or an action for its count.
    pub fn field(&self, name: &str) -> i64 {
        match name {
            CHARGED => self.totals.iter().map(|total| total.amount).sum(),
            CHARGES => self.count(CHARGE) as i64,
            action => self.count(action) as i64,
        }
    }
}

impl Tabled for ProviderRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema {
            name: "effects",
            columns: &[("action", Text), ("count", Integer), ("amount", Integer)],
        },
        TableSchema {
            name: "idempotency_keys",
            columns: &[
                ("idempotency_key", Text),
                ("action", Text),
                ("amount", Integer),
                ("count", Integer),
                ("expires_at_ms", Integer),
            ],
        },
        TableSchema {
            name: "drafts",
            columns: &[
                ("id", Integer),
                ("action", Text),
                ("amount", Integer),
                ("count", Integer),
                ("settlement", Text),
                ("settles_at_ms", Integer),
            ],
        },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let mut tables = vec![Rows::new(); 3];
        for ActionTotal { action, count, amount } in &self.totals {
            tables[0].push(vec![action.as_str().into(), (*count).into(), (*amount).into()]);
        }
        for key in &self.keys {
            tables[1].push(vec![
                key.idempotency_key.as_str().into(),
                key.action.as_str().into(),
                key.amount.into(),
                key.count.into(),
                key.expires_at_ms.into(),
            ]);
        }
        for (id, Draft { action, amount, count, processing }) in (1_u64..).zip(&self.drafts) {
            let action = action.as_str().into();
            tables[2].push(vec![
                id.into(),
                action,
                (*amount).into(),
                (*count).into(),
                processing.map(|it| it.settlement.as_str()).into(),
                processing.map(|it| it.settles_at_ms).into(),
            ]);
        }
        tables
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [totals, keys, drafts] = tables else { return None };
        let label = |cell: &Cell| Label::try_from(cell.as_text()?).ok();
        let number = |cell: &Cell| (*cell != Cell::Null).then(|| cell.as_i64());
        let mut record = Self::default();
        for row in totals {
            let (count, amount) = (row[1].as_u64(), row[2].as_i64());
            record.totals.push(ActionTotal { action: label(&row[0])?, count, amount });
        }
        for row in keys {
            record.keys.push(RememberedKey {
                idempotency_key: label(&row[0])?,
                action: label(&row[1])?,
                amount: number(&row[2]),
                count: row[3].as_u64(),
                expires_at_ms: row[4].as_u64(),
            });
        }
        for row in drafts {
            let (amount, count) = (number(&row[2]), number(&row[3]).map(i64::unsigned_abs));
            let settlement = row[4].as_text().and_then(|text| text.parse().ok());
            let processing = settlement
                .map(|settlement| PendingSettlement { settlement, settles_at_ms: row[5].as_u64() });
            record.drafts.push(Draft { action: label(&row[1])?, amount, count, processing });
        }
        // Every first change adds an effect or a draft, and neither is ever removed.
        (record != Self::default()).then_some(record)
    }
}
