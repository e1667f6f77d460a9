//! Words one request, in its author's names and with its line.

use protocol::fence::{Change, Column, Columns, Filter};
use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::provider::CHARGE;
use protocol::shard::Op;
use protocol::trace::TraceKind::{self, *};
use protocol::trace::field::record_field;
use protocol::trace::{Basis, Verb};

use super::sender;
use super::statements::is_reordered;
use crate::playback::trip::Message;
use crate::playback::{Code, Names, Playback};
use crate::wording::{dollars, key_or_draft, list, literal, message_name, signed_dollars, stores};

#[derive(Clone, Copy)]
pub(super) struct Voice<'a> {
    pub(super) log: &'a Playback,
    pub(super) names: &'a Names,
}

impl<'a> Voice<'a> {
    /// The client behind the event at `index`.
    pub(super) fn client(self, index: usize) -> String {
        let event = self.log.at(index);
        let own = event.node.is_client().then(|| event.node.name().to_owned());
        own.or_else(|| sender(event)).unwrap_or_else(|| "a client".to_owned())
    }

    /// Who brings about the event at `index`. A request that the network has held or delayed acts by itself.
    pub(super) fn actor(self, index: usize) -> String {
        match self.log.trip(index) {
            Some(trip) if trip.copy > 0 => "the duplicate".to_owned(),
            Some(trip) if trip.is_abandoned || trip.is_delayed => self.request(index),
            _ => self.client(index),
        }
    }

    /// ` on line 12`, if the reader sees that line.
    pub(super) fn on_line(self, client: &NodeId, line: Option<usize>) -> String {
        let number = line.and_then(|line| self.names.line_number(client, line));
        number.map(|number| format!(" on line {number}")).unwrap_or_default()
    }

    /// The line of the request behind the event at `index`.
    pub(super) fn place(self, index: usize) -> String {
        let Some((client, basis)) = self.basis(index) else { return String::new() };
        let caller = basis.caller.and_then(|line| self.names.line_number(client, line));
        self.on_line(client, Some(basis.line))
            + &caller.map(|line| format!(" via line {line}")).unwrap_or_default()
    }

    /// Like [`Self::place`], with the calling line only if the client has reached the same line from another.
    pub(super) fn short_place(self, index: usize) -> String {
        let Some((client, own)) = self.basis(index) else { return String::new() };
        let mut others = (0..self.log.len()).filter_map(|at| self.basis(at));
        match others
            .any(|(other, it)| (other, it.line) == (client, own.line) && it.caller != own.caller)
        {
            true => self.place(index),
            false => self.on_line(client, Some(own.line)),
        }
    }

    /// That request's client and its basis, if a function has sent it.
    pub(super) fn basis(self, index: usize) -> Option<(&'a NodeId, &'a Basis)> {
        let sent = self.log.at(self.log.trip(index)?.message.sent);
        let RequestSent { basis, .. } = &sent.kind else { return None };
        Some((&sent.node, basis.as_deref()?))
    }

    /// The request behind the event at `index`: `A's write on line 12`, or `A's write to the ledger`.
    pub(super) fn request(self, index: usize) -> String {
        let Some(message) = self.log.trip(index).map(|trip| &trip.message) else {
            return "a request".to_owned();
        };
        let to = format!(" to {}", self.names.phrase(&message.to));
        let place =
            Some(self.place(index)).filter(|it| !it.is_empty()).unwrap_or_else(|| to.clone());
        match message.client() {
            _ if message.is_rpc() => format!("the {}{to}", message_name(&message.operation)),
            Some(client) => format!("{}'s {}{place}", client.name(), self.noun(index)),
            None => format!("a request{to}"),
        }
    }

    /// What the request behind the event at `index` is called.
    pub(super) fn noun(self, index: usize) -> &'a str {
        let message = self.log.trip(index).map(|trip| &trip.message);
        match message.map(|message| &message.operation) {
            Some(_) if let Some(keyword) = message.and_then(|it| self.keyword(it)) => keyword,
            Some(Verb::Apply) => "update",
            Some(Verb::Select) => "read",
            Some(Verb::Modify) => "write",
            Some(Verb::Renew) => "renewal",
            Some(Verb::Confirm) => "confirmation",
            Some(Verb::Lock) => "lock request",
            Some(Verb::Acquire) => "acquire request",
            Some(Verb::Prepare) => "prepare request",
            Some(Verb::Count | Verb::Retrieve) => "lookup",
            None | Some(Verb::Create) => "request",
            Some(other) => other.as_str(),
        }
    }

    /// The first word of a request to a database or a cache: `SELECT`.
    fn keyword(self, message: &Message) -> Option<&'a str> {
        let RequestSent { summary, .. } = &self.log.at(message.sent).kind else { return None };
        let is_store =
            matches!(message.to.object_kind()?, ObjectKind::Database | ObjectKind::Cache);
        let keyword = summary.split(' ').next().filter(|word| *word != "advisory");
        is_store.then(|| keyword.unwrap_or(summary))
    }

    /// The subject and the predicate for what an object did at `index`. A read names only this `column`.
    pub(super) fn access(self, index: usize, column: Option<&Label>) -> (String, String) {
        let (event, place) = (self.log.at(index), self.place(index));
        let object = self.names.phrase(&event.node);
        let is_client = self.actor(index) == self.client(index);
        let (wrote, to) = if is_client { ("wrote", "to") } else { ("stored", "in") };
        let predicate = match &event.kind {
            DraftFailed { draft } => return (format!("draft {draft}"), "failed".to_owned()),
            EffectPerformed { draft: Some(draft), is_settlement: true, .. } => {
                return (format!("draft {draft}"), "succeeded".to_owned());
            }
            WriteRepeated { write_id: key, .. }
            | OperationRepeated { op_id: key, .. }
            | EffectReplayed { idempotency_key: Some(key), .. } => {
                return (
                    self.request(index),
                    format!("was taken for a duplicate by its key `{}`", literal(key.as_str())),
                );
            }
            EffectReplayed { .. } => {
                return (self.request(index), "was taken for a duplicate".to_owned());
            }
            PrepareRefused { reason, .. } if self.basis(index).is_some() => {
                return (object, format!("voted no{place} (`{reason}`)"));
            }
            kind if kind.rejection().is_some() => {
                return (self.request(index), format!("was rejected{}", self.reason(index)));
            }
            ValueRead { key, value, .. } => match self
                .names
                .value_read(key.as_str(), *value)
                .or(self.basis(index).map(|_| 0))
            {
                Some(value) => {
                    format!("read {}", self.values(index, "from", [(key, &Column::Number(value))]))
                }
                None => format!("found no `{key}` in {object}"),
            },
            RowSelected { columns: Some(row), .. } => {
                match column.and_then(|it| Some((it, row.get(it)?))) {
                    Some(value) => format!("read {}", self.values(index, "from", [value])),
                    None => format!("found {object} present"),
                }
            }
            RowSelected { .. } => format!("found {object} absent"),
            WriteApplied { key, value, .. } => {
                format!("{wrote} {}", self.values(index, to, [(key, &Column::Number(*value))]))
            }
            kind @ RowModified { statement, .. } => {
                let stored: Columns = kind.stored_columns().unwrap_or_default();
                match &statement.change {
                    Some(Change::Insert(_)) => format!("inserted {object}"),
                    Some(Change::Delete) => format!("deleted {object}"),
                    Some(Change::Add(amounts)) => list(&Vec::from_iter(
                        amounts.iter().map(|(key, it)| self.sum(index, key, *it)),
                    )),
                    _ => format!("{wrote} {}", self.values(index, to, stored.iter())),
                }
            }
            OperationApplied { key, .. } => self.operation(index, key),
            EffectPerformed { action, amount, idempotency_key, draft, .. } => {
                let key =
                    key_or_draft(idempotency_key.as_ref(), *draft).map(|it| format!(" with {it}"));
                let effect = match amount.filter(|_| action.as_str() == CHARGE) {
                    Some(amount) => format!("charged {}", dollars(amount)),
                    None => format!("called `{}`", self.names.field(&event.node, action)),
                };
                effect + &key.unwrap_or_default()
            }
            EffectsCounted { action, count } => {
                format!("counted {count} for `{}`", self.names.field(&event.node, action))
            }
            DraftProcessing { draft, .. } => {
                return (
                    self.actor(index),
                    format!("confirmed draft {draft}{place} (still `processing`)"),
                );
            }
            DraftRetrieved { draft, status } => {
                format!("saw draft {draft} as `{}`", status.as_str())
            }
            Prepared { delta, .. } if self.basis(index).is_some() => {
                format!("prepared {} at {object}", signed_dollars(*delta))
            }
            HoldCommitted { .. } if self.basis(index).is_some() => format!("committed at {object}"),
            HoldAborted { .. } | TombstoneLeft { .. } if self.basis(index).is_some() => {
                format!("aborted at {object}")
            }
            StatementExecuted { writes, .. } | TransactionCommitted { writes, .. }
                if !writes.is_empty() =>
            {
                let verb = if matches!(event.kind, TransactionCommitted { .. }) {
                    "committed"
                } else {
                    wrote
                };
                format!("{verb} {}", stores::written(writes))
            }
            StatementExecuted { statement, result, .. } => {
                let (found, table) = (stores::found(statement, result), statement.table.as_deref());
                let verb = if statement.is_write { "changed" } else { "found" };
                table.map_or(format!("got {found}"), |it| {
                    format!("{verb} {found} in `{}`", literal(it))
                })
            }
            StatementBlocked { blocker, .. } => {
                format!("waited for {}'s lock", literal(&blocker.client))
            }
            StatementStalled { n_rows, .. } => {
                return (self.request(index), format!("stalled {}", stores::progress(*n_rows)));
            }
            KeyRemoved { key, is_eviction } => {
                let fate = if *is_eviction { "was evicted" } else { "expired" };
                return (format!("key `{key}`"), fate.to_owned());
            }
            KeyChanged { key, value: None, .. } => format!("deleted key `{key}`"),
            KeyChanged { operation: Verb::Expire, key, .. } => format!("gave key `{key}` a TTL"),
            KeyChanged { operation: Verb::Incr, key, value: Some(value), ttl_ms: None } => {
                format!("{wrote} {} without a TTL", stores::entry(key.as_str(), value))
            }
            KeyChanged { key, value: Some(value), .. } => {
                format!("{wrote} {}", stores::entry(key.as_str(), value))
            }
            KeyRead { key, value } | KeyUnchanged { key, value, .. } => match value {
                Some(value) => format!("found {}", stores::entry(key.as_str(), value)),
                None => format!("found no key `{key}`"),
            },
            LeaseRenewed { .. } => "renewed its lease".to_owned(),
            _ => format!("sent its {} to {object}", self.noun(index)),
        };
        let place = if is_client { place } else { String::new() };
        let order =
            if is_reordered(&event.kind) { " (with its rows in another order)" } else { "" };
        (self.actor(index), predicate + &place + order)
    }

    /// Why the request at `index` was rejected, if its event says more than that.
    fn reason(self, index: usize) -> String {
        let kind: &TraceKind = &self.log.at(index).kind;
        match (kind, Code::of(kind)) {
            (RowRejected { filter: Some(Filter { column, .. }), columns: Some(row), .. }, _)
                if let Some(value) = row.get(column) =>
            {
                let node = &self.log.at(index).node;
                format!(
                    " because `{}` was {}",
                    self.names.field(node, column),
                    self.names.column(node, column, value)
                )
            }
            (StatementFailed { error, .. }, _) => format!(" ({})", stores::error_name(error)),
            (_, Code::Exists) => " because the row existed".to_owned(),
            (_, Code::NotFound) => " because the row was missing".to_owned(),
            (_, Code::Changed) => " for its old version".to_owned(),
            (_, Code::Fenced) => " for its old token".to_owned(),
            (_, Code::NotClaimed) => " as unclaimed".to_owned(),
            _ => String::new(),
        }
    }

    fn sum(self, index: usize, key: &Label, amount: i64) -> String {
        let (names, node) = (self.names, &self.log.at(index).node);
        let size = names.column(node, key, &Column::Number(amount.saturating_abs()));
        let owner = names.role(node).filter(|_| names.is_money(key.as_str()));
        let field = owner.unwrap_or_else(|| format!("`{}`", names.field(node, key)));
        if amount < 0 {
            format!("subtracted {size} from {field}")
        } else {
            format!("added {size} to {field}")
        }
    }

    fn operation(self, index: usize, key: &Label) -> String {
        let event = self.log.at(index);
        let sent =
            self.log.trip(index).and_then(|it| self.log.at(it.message.sent).kind.request_params());
        let field = self.names.field(&event.node, key);
        match (sent.and_then(|it| it.op.as_ref()), &event.record) {
            (Some(Op::Add { amount, .. }), _) => self.sum(index, key, amount.get()),
            (_, Some(record)) => format!("set `{field}` to {}", record_field(record, key.as_str())),
            _ => format!("changed `{field}`"),
        }
    }

    /// `` `invoice.status = "paid"` ``. In a lesson, which names objects by role: `$95 to the ledger`.
    fn values<'v>(
        self,
        index: usize,
        preposition: &str,
        values: impl IntoIterator<Item = (&'v Label, &'v Column)>,
    ) -> String {
        let (node, role) = (&self.log.at(index).node, self.names.role(&self.log.at(index).node));
        let text =
            |(key, value): (&Label, &Column)| match (&role, self.names.column(node, key, value)) {
                (Some(_), value) if self.names.is_money(key.as_str()) => value,
                (Some(_), value) => format!("`{key} = {value}`"),
                (None, value) => format!("`{} = {value}`", self.names.field(node, key)),
            };
        let values = list(&Vec::from_iter(values.into_iter().map(text)));
        role.map_or(values.clone(), |role| format!("{values} {preposition} {role}"))
    }
}
