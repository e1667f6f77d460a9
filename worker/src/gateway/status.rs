//! The deployment's health and usage, as shown at `/status`.

use serde_json::json;
use worker::Env;

use super::admission::Budgets;
use crate::http::response::ApiResponse;
use crate::runtime::settings;
use crate::storage::external;
use crate::storage::usage::{self, DailyUsage, Usage};

pub(super) async fn health(env: &Env) -> ApiResponse {
    let health = json!({
        "ok": true,
        "version": env!("CARGO_PKG_VERSION"),
        "commit": settings::commit(),
        "is_local": settings::is_local(env),
        "has_bucket": external::has_bucket(env),
        "needs_access_code": settings::access_code(env).is_some(),
        "addresses": settings::addresses(env).await,
    });
    ApiResponse::ok(health.to_string())
}

/// The usage since 00:00 UTC. The figures are `null` if they cannot be read.
pub(super) async fn usage_today(env: &Env) -> ApiResponse {
    let day = usage::today();
    let daily = usage::read(env, &day).await;
    let (used, budgets) = (daily.map(DailyUsage::total), Budgets::of(env));
    let body = json!({
        "day": day,
        "requests": used.map(|used| used.requests),
        "rows_written": used.map(|used| used.rows_written),
        "awake_ms": used.map(|used| used.awake_ms),
        "share_of_free_day": used.map(Usage::share_of_daily_quota),
        "budget": budgets.daily,
        "budget_usage": daily.map(|daily| budgets.counted(daily)),
        "guest_budget": budgets.guests,
        "guest_usage": daily.map(|daily| daily.guests.against_budget()),
    });
    ApiResponse::ok(body.to_string())
}
