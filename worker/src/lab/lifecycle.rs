//! Creates a lab, and deletes it on request or when it expires.

use std::collections::BTreeSet;

use protocol::api::{CreateLab, LabCreated};
use protocol::trace::{DeliveryMode, TraceKind};
use serde_json::json;
use worker::{Response, console_log, console_warn};

use crate::http::body;
use crate::lab::hourly_count::HourlyCount;
use crate::lab::instance::LabObject;
use crate::lab::stored_lab::{Metadata, SCHEMA, StoredLab};
use crate::problem::Problem;
use crate::rpc::existence;
use crate::rpc::lab::LabReply;
use crate::rpc::object::ObjectCall;
use crate::runtime::clock::now_ms;
use crate::runtime::websocket::{CLOSE_GONE, close};
use crate::storage::sql::reschedule_failed_alarm;
use crate::storage::usage::{Audience, Usage};

/// The first delay before a failed deletion is retried. It doubles up to the maximum, because every
/// attempt counts against the quota.
const DELETE_RETRY_FIRST_MS: u64 = 5_000;
const DELETE_RETRY_MAX_MS: u64 = 3_600_000;

impl LabObject {
    pub(super) fn create(
        &self,
        lab: &str,
        audience: Audience,
        body: &str,
    ) -> Result<LabReply, Problem> {
        let options: CreateLab = body::parse(if body.is_empty() { "{}" } else { body })?;
        let now_ms = now_ms();
        let mut memory = self.borrow_state()?;
        if memory.is_some() {
            return Err(Problem::Internal("a lab with this ID already exists".to_owned()));
        }
        // The creation counts at once, so that a loop that only creates labs reaches the budget.
        let counted = Usage::of_requests(self.is_metered.into());
        let metadata = Metadata {
            lab: lab.to_owned(),
            audience,
            created_at_ms: now_ms,
            tracing: options.tracing,
            preset: options.preset,
            forgotten: false,
            active_at_ms: now_ms,
            used: Usage::of_requests(1),
            counted,
            hour: HourlyCount::default(),
            viewer_hour: HourlyCount::default(),
            flush_at_ms: 0,
            schema: SCHEMA,
            nodes_seq: 0,
            delivery: DeliveryMode::Auto,
            finished: BTreeSet::new(),
            n_deletions_failed: 0,
        };
        let mut stored = StoredLab::create(&self.state, metadata, now_ms + self.idle_ms)?;
        if stored.metadata.tracing {
            let sequenced = stored.log.append_own(now_ms, TraceKind::LabCreated)?;
            self.commit_events(&mut stored, &sequenced)?;
        }
        if self.is_metered {
            self.add_to_daily_total(&stored.metadata, counted);
        }
        if audience == Audience::Guests {
            // If no request follows, nothing else counts these rows before the reservation expires.
            self.flush_usage(&mut stored)?;
        }
        *memory = Some(stored);
        existence::remember_lab(&self.env, lab);
        let body =
            json!(LabCreated { lab: lab.to_owned(), expires_at_ms: now_ms + self.idle_ms, now_ms });
        Ok(LabReply::Created(body.to_string()))
    }

    /// The alarm handler. Flushes usage, deletes an expired lab, or resumes an incomplete deletion.
    pub(crate) async fn alarm(&self) -> worker::Result<Response> {
        let _awake = self.awake.guard();
        self.meter();
        match self.run_alarm().await {
            Ok(()) | Err(Problem::UnknownLab) => {}
            Err(problem) => reschedule_failed_alarm(&self.state, &problem).await?,
        }
        Response::empty()
    }

    async fn run_alarm(&self) -> Result<(), Problem> {
        let expires_at_ms = {
            let mut memory = self.restored()?;
            let stored = memory.as_mut().ok_or(Problem::UnknownLab)?;
            let expires_at_ms = stored.metadata.active_at_ms + self.idle_ms;
            if !stored.metadata.forgotten && now_ms() < expires_at_ms {
                stored.write_alarm(&self.state, expires_at_ms)?;
                stored.metadata.flush_at_ms = 0;
                return self.flush_usage(stored);
            }
            expires_at_ms
        };
        console_log!("deleting a lab with expiry time {expires_at_ms}");
        self.delete().await
    }

    /// Deletes the objects, then the lab. The lab is reported as missing from the start, and the
    /// alarm retries any object that could not be deleted.
    pub(super) async fn delete(&self) -> Result<(), Problem> {
        if self.is_deleting.replace(true) {
            return Ok(());
        }
        let outcome = self.delete_objects().await;
        self.is_deleting.set(false);
        if !outcome? {
            return Ok(());
        }
        self.appended.wake_all();
        for socket in self.state.get_websockets() {
            close(&socket, CLOSE_GONE, "the lab was deleted or has expired");
        }
        *self.borrow_state()? = None;
        self.state.storage().delete_alarm().await?;
        self.state.storage().delete_all().await?;
        Ok(())
    }

    /// Returns whether every object was deleted.
    async fn delete_objects(&self) -> Result<bool, Problem> {
        let (lab, nodes) = {
            let mut memory = self.restored()?;
            let stored = memory.as_mut().ok_or(Problem::UnknownLab)?;
            stored.metadata.forgotten = true;
            existence::forget_lab(&stored.metadata.lab);
            let backoff_ms = DELETE_RETRY_FIRST_MS << stored.metadata.n_deletions_failed.min(16);
            stored.metadata.n_deletions_failed += 1;
            // The calls below must be counted before the last flush.
            stored.metadata.used.requests += stored.objects.len() as u64;
            let used = stored.metadata.take_uncounted();
            self.add_to_daily_total(&stored.metadata, used);
            let retry_at_ms = now_ms() + backoff_ms.min(DELETE_RETRY_MAX_MS);
            stored.write_metadata(&self.state, Some(retry_at_ms))?;
            (stored.metadata.lab.clone(), stored.objects.clone())
        };
        let results = self.broadcast(&lab, &nodes, &ObjectCall::Delete).await;
        if results.iter().all(|(_, result)| result.is_ok()) {
            return Ok(true);
        }
        for (node, result) in results {
            if result.is_ok() {
                let mut memory = self.borrow_state()?;
                memory.as_mut().ok_or(Problem::UnknownLab)?.remove_object(&self.state, &node)?;
            } else {
                console_warn!("could not delete {node}, will retry: {result:?}");
            }
        }
        Ok(false)
    }
}
