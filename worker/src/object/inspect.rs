//! Read-only requests: an object's record, rules, faults and in-doubt transactions.

use protocol::ids::{Name, NodeId};
use protocol::object::Addressed;
use protocol::rules::Rules;
use protocol::trace::ObjectRecord;
use protocol::transaction::account::Hold;
use protocol::transaction::coordinator::TxnLeg;
use serde_json::json;

use crate::http::response::ApiResponse;
use crate::object::instance::MachineObject;
use crate::problem::Problem;
use crate::runtime::clock::now_ms;

impl<M: Addressed + 'static> MachineObject<M> {
    /// Prepares for a read-only request. It restores a lost alarm and periodically reports
    /// activity, so that reads also keep the lab alive.
    pub(super) async fn prepare_read(&self, lab: &str, node: &NodeId) -> Result<(), Problem> {
        self.load_existing(lab, node).await?;
        self.mark_active()?;
        let ordinal = self.with_stored(|stored| {
            self.abort_on_error(stored.write_alarm(&self.state))?;
            Ok(stored.unsent.last_ordinal())
        })?;
        self.report_to_lab(ordinal).await
    }

    pub(super) fn inspect(&self) -> Result<ApiResponse, Problem> {
        let body = self.with_stored(|stored| {
            stored.touch(&self.state)?;
            let host = stored.host.record();
            let rules = host.rules.entries().into_iter();
            let rules: serde_json::Map<_, _> =
                rules.map(|(name, value)| (name.to_owned(), json!(value))).collect();
            let record = M::traced(stored.host.machine().record());
            let in_doubt = in_doubt(&record, stored.host.clock_ms(now_ms()));
            let mut body = json!({
                "kind": M::KIND,
                "name": stored.host.node().name(),
                "id": self.state.id().to_string(),
                "record": record,
                "memory": serde_json::to_value(stored.host.machine().memory())?,
                "in_doubt": in_doubt,
                "rules": rules,
                "incarnation": host.incarnation,
                "down": host.down,
                "clock_offset_ms": host.clock_offset_ms,
                "held_at_ms": stored.host.held_at_ms(),
                "faults": host.faults,
                "delivery": host.delivery,
                "n_outbox": host.outbox.len(),
                "alarm_suppressed": host.alarm_suppressed,
                "alarm_at_ms": stored.host.alarm_at_ms(),
            });
            if let ObjectRecord::Account(account) = &record {
                body["available"] = json!(account.available());
                body["reserved"] = json!(account.reserved());
            }
            Ok(body)
        })?;
        Ok(ApiResponse::ok(body.to_string()))
    }
}

/// A participant's in-doubt holds, or a coordinator's unresolved legs. `clock_ms` is the time on
/// the object's own clock.
fn in_doubt(record: &ObjectRecord, clock_ms: u64) -> Vec<serde_json::Value> {
    match record {
        ObjectRecord::Account(account) => {
            let doubt = |(txn, hold): (&Name, &Hold)| {
                json!({
                    "coordinator": format!("transaction/{txn}"),
                    "delta": hold.delta,
                    "age_ms": clock_ms.saturating_sub(hold.since_ms),
                    "attempts": hold.n_inquiries,
                    "last_error": hold.last_error,
                })
            };
            account.in_doubt().map(doubt).collect()
        }
        ObjectRecord::Transaction(txn) => {
            let doubt = |leg: &TxnLeg| {
                json!({
                    "account": leg.account,
                    "delta": leg.delta,
                    "age_ms": clock_ms.saturating_sub(txn.since_ms),
                    "attempts": txn.attempts,
                    "last_error": leg.last_error,
                    "mixed": leg.mixed,
                })
            };
            txn.in_doubt().map(doubt).collect()
        }
        // Other kinds are never in doubt.
        _ => Vec::new(),
    }
}
