//! Reports the object's events to the lab's log, with at-least-once delivery.
//!
//! Invariant: at most one report is in flight. A request whose events are in that report awaits it,
//! and newer events are batched into the next one. The first waiter to resume applies the result,
//! so a canceled request loses nothing.
//!
//! An unreachable lab does not fail the request. The events are sent again with the next request,
//! or by the alarm, with exponential backoff.

use futures_util::FutureExt as _;
use protocol::object::ObjectType;

use crate::object::in_flight::PendingReport;
use crate::object::instance::MachineObject;
use crate::object::stored_object::StoredObject;
use crate::problem::Problem;
use crate::rpc::internal::{RpcError, RpcResult};
use crate::rpc::lab::{LabCall, LabReply};
use crate::rpc::report::ObjectReport;
use crate::runtime::clock::now_ms;

/// The first retry delay. It doubles up to the maximum.
const RETRY_FIRST_MS: u64 = 2_000;
const RETRY_MAX_MS: u64 = 300_000;

impl<M: ObjectType + 'static> MachineObject<M> {
    /// Waits until the lab has acknowledged all batches up to `ordinal`, or is unreachable. If the
    /// lab is gone, deletes this object and fails with [`Problem::UnknownLab`].
    pub(super) async fn report_to_lab(&self, ordinal: u64) -> Result<(), Problem> {
        let mut has_tried = false;
        loop {
            let Some(pending_report) = self.next_report(ordinal, &mut has_tried)? else {
                return Ok(());
            };
            let result = pending_report.call.clone().await;
            if self.finish_report(&pending_report, &result)? {
                self.delete().await?;
                return Err(Problem::UnknownLab);
            }
        }
    }

    /// Builds the report to piggyback on a response. See [`StoredObject::piggyback_report`].
    pub(super) fn piggyback_report(
        &self,
        stored: &mut StoredObject<M>,
        received_batch: Option<u64>,
    ) -> ObjectReport {
        stored.used.awake_ms += self.awake.take_ms();
        stored.piggyback_report(received_batch)
    }

    /// The report to await: the one in flight, or a new one. Returns `None` if there is nothing to
    /// report, or if this caller's own attempt has failed.
    fn next_report(
        &self,
        ordinal: u64,
        has_tried: &mut bool,
    ) -> Result<Option<PendingReport>, Problem> {
        let pending = self.pending_report.borrow().clone();
        self.with_stored(|stored| {
            let is_reported = stored.unsent.is_acknowledged(ordinal);
            let now_ms = now_ms();
            let is_heartbeat_due = now_ms > stored.last_ack_ms + self.touch_every_ms
                || stored.is_in_use && now_ms > stored.activity_reported_ms + self.touch_every_ms;
            // Unlike a heartbeat, new usage is not covered by the report in flight.
            let is_usage_due = self.is_metered && !*has_tried && stored.is_usage_due();
            if is_reported && !is_usage_due && (pending.is_some() || !is_heartbeat_due) {
                return Ok(None);
            }
            if pending.is_some() {
                return Ok(pending);
            }
            if core::mem::replace(has_tried, true) && stored.n_failures > 0 {
                return Ok(None);
            }
            let (events, last) = stored.unsent.next_report();
            stored.used.awake_ms += self.awake.take_ms();
            let (used, is_in_use) = stored.take_usage();
            let report = ObjectReport {
                node: stored.host.node().to_string(),
                events: Some(events),
                usage: used,
                is_in_use,
            };
            let (env, lab) = (self.env.clone(), stored.lab.clone());
            let call = async move { LabCall::Report(report).send(&env, &lab).await };
            let (call, n_wakes) = (call.boxed_local().shared(), stored.n_wakes);
            let pending_report = PendingReport { call, ordinal: last, n_wakes, used, is_in_use };
            *self.pending_report.borrow_mut() = Some(pending_report.clone());
            Ok(Some(pending_report))
        })
    }

    /// Applies a report's result, unless another waiter already has. Returns `true` if the lab is
    /// gone.
    fn finish_report(
        &self,
        pending_report: &PendingReport,
        result: &RpcResult<LabReply>,
    ) -> Result<bool, Problem> {
        let is_same = |other: &PendingReport| other.call.ptr_eq(&pending_report.call);
        let is_current = self.pending_report.borrow().as_ref().is_some_and(is_same);
        if !is_current {
            return Ok(false);
        }
        *self.pending_report.borrow_mut() = None;
        self.with_stored(|stored| {
            let now_ms = now_ms();
            match result {
                Ok(LabReply::Acknowledged(status)) => {
                    stored.unsent.acknowledge(pending_report.ordinal);
                    stored.last_ack_ms = now_ms;
                    self.abort_on_error(stored.set_lab_status(&self.state, *status))?;
                    stored.n_failures = 0;
                    stored.retry_at_ms = None;
                    if pending_report.is_in_use {
                        stored.activity_reported_ms = now_ms;
                    }
                    if status.is_dormant && pending_report.n_wakes == stored.n_wakes {
                        self.abort_on_error(stored.cancel_alarm(&self.state))?;
                    }
                }
                Ok(LabReply::Gone) => return Ok(true),
                Err(RpcError::Codec(problem)) => return Err(problem.clone()),
                _ => {
                    worker::console_warn!("could not report to the lab: {result:?}");
                    stored.used += pending_report.used;
                    stored.is_in_use |= pending_report.is_in_use;
                    let backoff_ms = RETRY_FIRST_MS << stored.n_failures.min(8);
                    stored.n_failures += 1;
                    stored.retry_at_ms = Some(now_ms + backoff_ms.min(RETRY_MAX_MS));
                    stored.write_alarm(&self.state)?;
                }
            }
            Ok(false)
        })
    }
}
