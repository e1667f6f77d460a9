//! Admission control: the access code, the daily budget and the guests' part of it.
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
use crate::storage::usage::{self, Audience, DailyUsage};

/// A new lab needs the access code, the code of an open room, or a guest budget.
pub(super) async fn admit_lab(request: &Request, env: &Env) -> Result<Audience, Problem> {
    if let Err(rejection) = access::check(request, env).await
        && !is_attendee(request, env).await?
    {
        // A wrong code is reported, so that its sender does not mistake guest access for their own.
        if rejection != Problem::MissingAccessCode || settings::guest_budget(env).is_none() {
            return Err(rejection);
        }
        return check_budget(env, Audience::Guests).await.map(|()| Audience::Guests);
    }
    match check_budget(env, Audience::Members).await {
        Err(problem) if !has_presenter_allowance(request, env).await? => Err(problem),
        _ => Ok(Audience::Members),
    }
}

/// A new room always needs the access code. Otherwise an attendee could renew their own access.
pub(super) async fn admit_room(request: &Request, env: &Env) -> Result<(), Problem> {
    access::check(request, env).await?;
    check_budget(env, Audience::Members).await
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
async fn check_budget(env: &Env, audience: Audience) -> Result<(), Problem> {
    let budgets = Budgets::of(env);
    if budgets.daily.is_none() && audience == Audience::Members {
        return Ok(());
    }
    let used = usage::read(env, &usage::today()).await.ok_or(Problem::UsageUnknown)?;
    budgets.check(used, audience, quota_reset_ms())
}

#[derive(Clone, Copy)]
pub(super) struct Budgets {
    pub(super) daily: Option<u64>,
    pub(super) guests: Option<u64>,
}

impl Budgets {
    pub(super) fn of(env: &Env) -> Self {
        Self { daily: settings::daily_budget(env), guests: settings::guest_budget(env) }
    }

    /// The usage that the daily budget is compared with. Existing labs can take guests past their
    /// own budget, and that excess must not lock out members.
    pub(super) fn counted(self, used: DailyUsage) -> u64 {
        let total = used.total().against_budget();
        self.guests.map_or(total, |budget| total.min(used.members.against_budget() + budget))
    }

    fn check(self, used: DailyUsage, audience: Audience, until_ms: u64) -> Result<(), Problem> {
        let is_reached = |budget| used.guests.against_budget() >= budget;
        if audience == Audience::Guests && self.guests.is_some_and(is_reached) {
            return Err(Problem::GuestBudget { until_ms });
        }
        match self.daily {
            Some(budget) if self.counted(used) >= budget => {
                Err(Problem::DailyBudget { budget, until_ms })
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::usage::Usage;

    /// Whether a member and a guest are admitted, when 40 of a budget of 100 are for guests.
    fn admits(members: u64, guests: u64) -> [bool; 2] {
        let rows = |rows_written| Usage { rows_written, ..Usage::default() };
        let used = DailyUsage { members: rows(members), guests: rows(guests) };
        let budgets = Budgets { daily: Some(100), guests: Some(40) };
        [Audience::Members, Audience::Guests]
            .map(|audience| budgets.check(used, audience, 0).is_ok())
    }

    #[test]
    fn members_keep_the_remainder_whatever_guests_use() {
        assert_eq!(admits(0, 39), [true, true]);
        assert_eq!(admits(0, 40), [true, false]);
        assert_eq!(admits(59, 5_000), [true, false]);
        assert_eq!(admits(60, 5_000), [false, false]);
    }

    #[test]
    fn members_can_use_what_guests_have_left() {
        assert_eq!(admits(89, 10), [true, true]);
        assert_eq!(admits(90, 10), [false, false]);
    }
}
