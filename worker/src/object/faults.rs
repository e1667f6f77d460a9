//! Injected faults that need I/O: crashes, delays and lease takeovers. [`protocol::host`] decides
//! when a fault applies.

use std::time::Duration;

use protocol::control::FollowUp;
use protocol::host::{Envelope, Turn};
use protocol::ids::ObjectKind;
use protocol::object::{Addressed, Request};
use protocol::trace::CrashPoint;
use serde_json::{Value, json};
use worker::Delay;

use crate::http::request::ApiRequest;
use crate::object::caller::presented_grant;
use crate::object::instance::MachineObject;
use crate::problem::Problem;
use crate::rpc::transport::send;
use crate::runtime::bindings::{binding, object_name};
use crate::runtime::call_error::INJECTED;
use crate::runtime::clock::now_ms;
use crate::runtime::crash::{abort_after_reply, abort_soon};

/// How often an injected store delay checks whether the faults were cleared.
const HEAL_POLL_MS: u64 = 20;

impl<M: Addressed + 'static> MachineObject<M> {
    /// Aborts the object for an injected crash, after the crash is persisted and reported. Returns
    /// only if the reply must be sent before the abort.
    pub(super) async fn crash(&self, point: CrashPoint, turn: &Turn<M>) -> Result<(), Problem> {
        self.state.storage().sync().await?;
        // A sent message must survive its sender's crash, but aborting cancels calls in flight.
        self.in_flight.drain().await;
        let ordinal = self.with_stored(|stored| Ok(stored.unsent.last_ordinal()))?;
        self.report_to_lab(ordinal).await?;
        if point == CrashPoint::AfterSend {
            self.send_before_crash(&turn.parting).await?;
            abort_after_reply(self.state.as_raw(), INJECTED);
            return Ok(());
        }
        if point == CrashPoint::BeforePersist {
            // Write and abort in the same event loop turn, so the runtime really discards the
            // write.
            self.with_stored(|stored| stored.write_uncommitted(&self.state, turn))?;
        }
        abort_soon(self.state.as_raw(), INJECTED);
        // The runtime rejects this call and every other open call.
        core::future::pending().await
    }

    /// Simulates a slow store. Waits for `delay_ms`, or until the faults are cleared.
    pub(super) async fn inject_store_delay(&self, delay_ms: u64) {
        let (end_ms, n_fault_resets) = (now_ms() + delay_ms, self.n_fault_resets.get());
        while self.n_fault_resets.get() == n_fault_resets {
            let left_ms = end_ms.saturating_sub(now_ms());
            if left_ms == 0 {
                return;
            }
            Delay::from(Duration::from_millis(left_ms.min(HEAL_POLL_MS))).await;
        }
    }

    /// Waits before handling a request, if a delay fault matches it.
    pub(super) async fn inject_delay(
        &self,
        envelope: &Envelope,
        operation: &str,
    ) -> Result<(), Problem> {
        let delay_ms = self.with_running(|stored| {
            let now_ms = now_ms();
            let Some((delay_ms, turn)) = stored.host.take_call_delay(now_ms, envelope, operation)
            else {
                return Ok(None);
            };
            self.persist(stored, &turn)?;
            Ok(Some(delay_ms))
        })?;
        if let Some(delay_ms) = delay_ms {
            Delay::from(Duration::from_millis(delay_ms)).await;
        }
        Ok(())
    }

    /// Applies a fault's `then` action before the client gets its response: force-releases the
    /// request's lease and, for [`FollowUp::AnotherHolder`], lets another holder claim this object.
    pub(super) async fn inject_takeover(
        &self,
        request: &Request,
        then: FollowUp,
    ) -> Result<(), Problem> {
        let Some((lease, token)) = presented_grant(request) else { return Ok(()) };
        let (lab, own) = self
            .with_stored(|stored| Ok((stored.lab.clone(), stored.host.node().name().to_owned())))?;
        let post = async |kind: ObjectKind, name: &str, operation: &str, body: Value| {
            let path = format!("/api/labs/{lab}/{}/{name}/{operation}", kind.plural());
            let object = object_name(&lab, kind, name);
            let request = ApiRequest::post(path, &body.to_string());
            let response = send(&self.env, binding(kind), &object, &request).await?;
            Ok::<Value, Problem>(serde_json::from_str(&response.body)?)
        };
        let reason = "injected fault: another client takes over";
        let release = json!({ "token": token, "reason": reason });
        post(ObjectKind::Lease, lease.as_str(), "force-release", release).await?;
        if then == FollowUp::AnotherHolder {
            let acquire = json!({ "holder": "another", "ttl_ms": 10_000 });
            let granted = post(ObjectKind::Lease, lease.as_str(), "acquire", acquire).await?;
            let token = &granted["token"];
            let claim = json!({ "lease": lease, "token": token });
            post(M::KIND, &own, "claim", claim).await?;
            post(ObjectKind::Lease, lease.as_str(), "release", json!({ "token": token })).await?;
        }
        Ok(())
    }
}
