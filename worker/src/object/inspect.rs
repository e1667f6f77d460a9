//! Read-only requests: an object's record, rules, faults and in-doubt transactions.

use protocol::api::{InDoubtLeg, ObjectInfo};
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::object::ObjectType;
use protocol::rules::Rules;
use protocol::trace::ObjectRecord;
use protocol::transaction::account::{AccountRecord, Hold};
use protocol::transaction::coordinator::TxnLeg;

use crate::http::response::ApiResponse;
use crate::object::instance::MachineObject;
use crate::problem::Problem;
use crate::runtime::clock::now_ms;

impl<M: ObjectType + 'static> MachineObject<M> {
    /// Prepares for a read-only request. It restores a lost alarm and periodically reports
    /// activity, so that reads also keep the lab alive.
    pub(super) async fn prepare_read(&self, lab: &str, node: &NodeId) -> Result<(), Problem> {
        self.load_existing(lab, node).await?;
        self.mark_active()?;
        let ordinal = self.with_stored(|stored| {
            self.abort_on_error(stored.write_alarm(&self.state))?;
            Ok(stored.unsent.last_ordinal())
        })?;
        self.report_to_lab(ordinal).await?;
        // A crash may have begun during the report, and memory then has a turn that will be lost.
        self.with_running(|_| Ok(()))
    }

    pub(super) fn inspect(&self) -> Result<ApiResponse, Problem> {
        let body = self.with_stored(|stored| {
            stored.touch(&self.state)?;
            let host = stored.host.record();
            let rules = host.rules.entries().into_iter();
            let rules = rules.map(|(name, value)| (name.to_owned(), value)).collect();
            let record = M::to_object_record(stored.host.machine().record());
            let in_doubt = in_doubt(&record, stored.host.clock_ms(now_ms()));
            let account =
                if let ObjectRecord::Account(account) = &record { Some(account) } else { None };
            let NodeId::Object(kind, name) = stored.host.node().clone() else {
                return Err(Problem::Internal("an object's node is not an object".to_owned()));
            };
            Ok(ObjectInfo {
                kind,
                name,
                id: self.state.id().to_string(),
                available: account.map(AccountRecord::available),
                reserved: account.map(AccountRecord::reserved),
                record,
                memory: serde_json::to_value(stored.host.machine().memory())?,
                in_doubt,
                rules,
                incarnation: host.incarnation,
                down: host.down,
                clock_offset_ms: host.clock_offset_ms,
                held_at_ms: stored.host.held_at_ms(),
                faults: host.faults.clone(),
                delivery: host.delivery,
                n_outbox: host.outbox.len() as u64,
                alarm_suppressed: host.alarm_suppressed,
                alarm_at_ms: stored.host.alarm_at_ms(),
            })
        })?;
        Ok(ApiResponse::json(&body))
    }
}

/// A participant's in-doubt holds, or a coordinator's unresolved legs. `clock_ms` is the time on
/// the object's own clock.
fn in_doubt(record: &ObjectRecord, clock_ms: u64) -> Vec<InDoubtLeg> {
    match record {
        ObjectRecord::Account(account) => {
            let doubt = |(txn, hold): (&Name, &Hold)| InDoubtLeg {
                coordinator: Some(NodeId::Object(ObjectKind::Transaction, txn.clone())),
                account: None,
                delta: hold.delta,
                age_ms: clock_ms.saturating_sub(hold.since_ms),
                attempts: hold.n_inquiries,
                last_error: hold.last_error.clone(),
                mixed: None,
            };
            account.in_doubt().map(doubt).collect()
        }
        ObjectRecord::Transaction(txn) => {
            let doubt = |leg: &TxnLeg| InDoubtLeg {
                coordinator: None,
                account: Some(leg.account.clone()),
                delta: leg.delta,
                age_ms: clock_ms.saturating_sub(txn.since_ms),
                attempts: txn.attempts,
                last_error: leg.last_error.clone(),
                mixed: Some(leg.mixed),
            };
            txn.in_doubt().map(doubt).collect()
        }
        // Other kinds are never in doubt.
        _ => Vec::new(),
    }
}
