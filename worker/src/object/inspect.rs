//! What whoever looks at an object is told: its record, its rules, and what it is waiting for.

use protocol::ids::Name;
use protocol::object::Addressed;
use protocol::rules::Rules;
use protocol::trace::ObjectRecord;
use protocol::transaction::account::Hold;
use protocol::transaction::coordinator::TxnLeg;
use serde_json::json;

use crate::answer::Answer;
use crate::clock::now_ms;
use crate::problem::Problem;

use super::Shell;

impl<M: Addressed + 'static> Shell<M> {
    pub(super) fn inspect(&self) -> Result<Answer, Problem> {
        let body = self.with_stored(|stored| {
            self.or_end(stored.catch_up(&self.state))?;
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
                "record": record,
                "in_doubt": in_doubt,
                "rules": rules,
                "incarnation": host.incarnation,
                "down": host.down,
                "clock_offset_ms": host.clock_offset_ms,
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
        Ok(Answer::ok(body.to_string()))
    }
}

/// Who waits for whom, since when: of an account its holds, of a transaction its open legs.
/// `clock_ms` is the object's own time.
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
        // Nobody else takes part in a transaction.
        _ => Vec::new(),
    }
}
