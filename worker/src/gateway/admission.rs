//! Admission control: the access code and the daily budget.
//!
//! Invariant: a rejected request creates nothing. Only creating a lab or a room is checked, because
//! every other object needs an existing lab, whose ID is a capability.

use worker::Env;
use worker::worker_sys::web_sys::Request;

use super::access;
use crate::http::request::{ApiRequest, header};
use crate::http::routes::is_room_code;
use crate::problem::Problem;
use crate::rpc::internal::RpcError;
use crate::rpc::room::{RoomCall, RoomReply};
use crate::rpc::transport::{send, send_with_retry};
use crate::runtime::call_error::quota_reset_ms;
use crate::runtime::{bindings, settings};
use crate::storage::usage;

/// A new lab needs the access code, or the code of an open room.
pub(super) async fn admit_lab(request: &Request, env: &Env) -> Result<(), Problem> {
    if let Err(rejection) = access::check(request, env).await
        && !is_attendee(request, env).await?
    {
        return Err(rejection);
    }
    match check_budget(env).await {
        Err(_) if has_presenter_allowance(request, env).await? => Ok(()),
        checked => checked,
    }
}

/// A new room always needs the access code. Otherwise an attendee could renew their own access.
pub(super) async fn admit_room(request: &Request, env: &Env) -> Result<(), Problem> {
    access::check(request, env).await?;
    check_budget(env).await
}

async fn is_attendee(request: &Request, env: &Env) -> Result<bool, Problem> {
    let code =
        access::credential(request, "fencepost-room")?.unwrap_or_default().to_ascii_lowercase();
    if !is_room_code(&code) {
        return Ok(false);
    }
    let (method, path) = ("GET".to_owned(), format!("/api/rooms/{code}"));
    let inspect = ApiRequest { method, path, ..ApiRequest::default() };
    let response = send_with_retry(env, bindings::ROOMS, &code, &inspect).await;
    let response = response.map_err(|error| Problem::from_failed_call(&error))?;
    match response.status {
        200 => {
            let room: serde_json::Value = serde_json::from_str(&response.body)?;
            Ok(room["workshop"]["has_ended"] != true)
        }
        404 => Ok(false),
        _ => Err(RpcError::from(response).into()),
    }
}

/// Asks the room whether its presenter may create a lab beyond the budget. The call is not
/// idempotent, so it is not retried, and any failure counts as a denial.
async fn has_presenter_allowance(request: &Request, env: &Env) -> Result<bool, Problem> {
    let session = header(request, "fencepost-presenter-token")?.unwrap_or_default();
    let Some((code, secret)) = session.split_once(':').filter(|(code, _)| is_room_code(code))
    else {
        return Ok(false);
    };
    let call = RoomCall::AllowLab { secret: secret.to_owned() };
    let response = send(env, bindings::ROOMS, code, &call.encode()).await;
    Ok(response
        .is_ok_and(|response| matches!(call.decode_reply(response), Ok(RoomReply::LabAllowed))))
}

/// Fails closed: a budget that cannot be checked admits nothing.
async fn check_budget(env: &Env) -> Result<(), Problem> {
    let Some(budget) = settings::daily_budget(env) else { return Ok(()) };
    let used = usage::read(env, &usage::today()).await.ok_or(Problem::UsageUnknown)?;
    if used.against_budget() < budget {
        Ok(())
    } else {
        Err(Problem::DailyBudget { budget, until_ms: quota_reset_ms() })
    }
}
