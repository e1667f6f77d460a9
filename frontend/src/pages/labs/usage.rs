//! Shows the operator how much of the daily quota this deployment has used.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::client::api::{self, UsageResponse};

/// Account-wide usage. Cloudflare replaces `:account` with the signed-in user's account.
const DASHBOARD_URL: &str = "https://dash.cloudflare.com/?to=/:account/workers/overview";

/// Renders nothing while loading, or if the deployment does not track usage.
#[component]
pub(super) fn DailyUsage() -> impl IntoView {
    let today = RwSignal::new(None::<UsageResponse>);
    spawn_local(async move { today.set(api::daily_usage().await.ok()) });
    let sentence = move || today.get().and_then(|today| sentence(&today));
    move || {
        sentence().map(|text| {
            view! {
                <p class="soft" data-testid="used-today">
                    {text} " Other projects on the same account share that quota. See the "
                    <a href=DASHBOARD_URL>"Cloudflare dashboard"</a> "."
                </p>
            }
        })
    }
}

fn sentence(today: &UsageResponse) -> Option<String> {
    let (requests, rows) = (today.requests?, today.rows_written?);
    let awake_min = today.awake_ms? / 60_000;
    let percent = today.share_of_free_day? * 100.0;
    let share = if percent < 1.0 { "less than 1".into() } else { percent.ceil().to_string() };
    Some(format!(
        "Since 00:00 UTC, this deployment's labs have made {requests} Durable Object requests, \
         written {rows} rows and been active for {awake_min} min. That is {share}% of \
         Cloudflare's free daily quota."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quota_percentage_is_rounded_up() {
        let mut today = UsageResponse {
            requests: Some(120),
            rows_written: Some(90),
            awake_ms: Some(150_000),
            share_of_free_day: Some(0.0012),
        };
        let text = sentence(&today).unwrap();
        assert!(text.contains("made 120 Durable Object requests, written 90 rows"), "{text}");
        assert!(text.contains("active for 2 min. That is less than 1%"), "{text}");
        today.share_of_free_day = Some(0.0112);
        assert!(sentence(&today).unwrap().contains("That is 2%"));
        today.requests = None;
        assert_eq!(sentence(&today), None);
    }
}
