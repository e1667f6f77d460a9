//! The state of a resource that is protected by fencing tokens.

use protocol::fence::{Columns, FenceRecord, Guard, Mark, Store, Stored};
use protocol::rules::RuleValue;
use protocol::sorted::SortedMap;
use protocol::trace::{MessageId, TraceEvent, TraceKind};
use script::runner::NO_LEASE;

/// A resource's values and fences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resource {
    /// How tokens are compared with the high-water mark.
    pub guard: Guard,
    /// Where the values are stored.
    pub store: Store,
    /// By scope: `lease/orders` or `key/balance`.
    pub marks: SortedMap<String, Mark>,
    pub values: SortedMap<String, Stored>,
    pub row: Option<Columns>,
    /// Whether any request has used the row, which need not exist.
    pub is_row: bool,
    /// The most recently written key or column, and the index of that event.
    pub last_write: Option<(String, usize)>,
    /// Writes that passed the token check but are not stored yet.
    pub admitted: Vec<MessageId>,
}

impl Resource {
    /// Creates an empty resource.
    pub(super) fn new(rules: &[(String, RuleValue)]) -> Self {
        Self {
            guard: guard(rules),
            store: store(rules),
            marks: SortedMap::new(),
            values: SortedMap::new(),
            row: None,
            is_row: false,
            last_write: None,
            admitted: Vec::new(),
        }
    }

    pub(super) fn apply(&mut self, index: usize, event: &TraceEvent) {
        self.is_row |= event.kind.row_statement().is_some();
        match (&event.kind, &event.request) {
            (TraceKind::WriteAdmitted { .. }, Some(id)) => self.admitted.push(id.clone()),
            (TraceKind::WriteApplied { key, .. }, id) => {
                self.admitted.retain(|admitted| Some(admitted) != id.as_ref());
                self.last_write = Some((key.to_string(), index));
            }
            (TraceKind::RowModified { statement, .. }, _)
                if let Some(change) = &statement.change =>
            {
                self.last_write = change.operands().first().map(|it| (it.0.to_string(), index));
            }
            (TraceKind::RulesChanged { rules, .. }, _) => {
                self.guard = guard(rules);
                self.store = store(rules);
            }
            (TraceKind::Crashed { .. }, _) => self.admitted.clear(),
            _ => {}
        }
    }

    pub(super) fn restore(&mut self, record: &FenceRecord) {
        self.marks.clone_from(&record.marks);
        // A model's first values are written without a lease, which leaves a mark that fences nothing.
        if self.marks.len() > 1 {
            let scope = format!("lease/{NO_LEASE}");
            self.marks.retain(|own, mark| *own != scope || mark.high_water_mark > 0);
        }
        self.values.clone_from(&record.values);
        self.row.clone_from(&record.row);
    }
}

fn store(rules: &[(String, RuleValue)]) -> Store {
    let rule = rules.iter().find(|(rule, _)| rule == "store").map(|(_, value)| value);
    match rule {
        Some(RuleValue::Choice(choice)) if choice == "table" => Store::Table,
        Some(RuleValue::Choice(choice)) if choice == "bucket" => Store::Bucket,
        _ => Store::Own,
    }
}

fn guard(rules: &[(String, RuleValue)]) -> Guard {
    let rule = rules.iter().find(|(rule, _)| rule == "guard").map(|(_, value)| value);
    match rule {
        Some(RuleValue::Choice(choice)) => match choice.as_str() {
            "none" => Guard::None,
            "at_least" => Guard::AtLeast,
            "strict" => Guard::Strict,
            _ => Guard::Claimed,
        },
        _ => Guard::Claimed,
    }
}
