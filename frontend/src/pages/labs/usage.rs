//! What this copy has used today, for whoever has deployed it.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::client::api::{self, Today};

/// The figures of the whole account; Cloudflare puts the account into the address.
const ACCOUNT: &str = "https://dash.cloudflare.com/?to=/:account/workers/overview";

/// Nothing until the figures are there, or where none are kept.
#[component]
pub(super) fn UsedToday() -> impl IntoView {
    let today = RwSignal::new(None::<Today>);
    spawn_local(async move { today.set(api::today().await.ok()) });
    let sentence = move || today.get().and_then(|today| sentence(&today));
    move || {
        sentence().map(|text| {
            view! {
                <p class="soft" data-testid="used-today">
                    {text} " Other projects on the same account share that quota. See the "
                    <a href=ACCOUNT>"Cloudflare dashboard"</a> "."
                </p>
            }
        })
    }
}

fn sentence(today: &Today) -> Option<String> {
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
    fn a_share_is_rounded_up() {
        let mut today = Today {
            requests: Some(120),
            rows_written: Some(90),
            awake_ms: Some(150_000),
            share_of_free_day: Some(0.0012),
        };
        let said = sentence(&today).unwrap();
        assert!(said.contains("made 120 Durable Object requests, written 90 rows"), "{said}");
        assert!(said.contains("active for 2 min. That is less than 1%"), "{said}");
        today.share_of_free_day = Some(0.0112);
        assert!(sentence(&today).unwrap().contains("That is 2%"));
        today.requests = None;
        assert_eq!(sentence(&today), None);
    }
}
