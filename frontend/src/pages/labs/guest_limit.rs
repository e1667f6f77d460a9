//! Tells a guest how much of their lab's lifetime limit is left, and what to do at its end.

use frontend_core::playback::Playback;
use frontend_core::wording::thousands;
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use protocol::api::LabInfo;
use wasm_bindgen_futures::spawn_local;

use crate::client::api;
use crate::client::lab_view::LabView;

/// A full lab logs nothing more, so the page checks once the log has been quiet for this long.
const QUIET_MS: u32 = 3_000;

pub(super) fn notice(lab_view: LabView, status: RwSignal<Option<LabInfo>>) -> AnyView {
    let n_events = Memo::new(move |_| lab_view.playback.with(Playback::len) as u64);
    // Replacing the timer cancels it.
    let timer = StoredValue::new_local(None);
    Effect::new(move |_| {
        let n_events = n_events.get();
        let LabInfo { view, last_seq, guest_usage_left, .. } = status.get_untracked()?;
        let check = move || {
            spawn_local(async move {
                if let Ok(current) = api::lab_status(&view).await {
                    status.try_set(Some(current));
                }
            });
        };
        // A lab also stops early if it cannot reserve more of the guest budget, so any event may be its last.
        let may_be_full = guest_usage_left.is_some() && n_events > last_seq;
        timer.set_value(may_be_full.then(|| Timeout::new(QUIET_MS, check)));
        Some(())
    });
    let content = move || {
        Some(match status.read().as_ref()?.guest_usage_left? {
            // The check that reported one request has used it.
            0 | 1 => view! {
                <div class="notice inline" data-kind="amber" role="alert">
                    <p><b>"This guest lab is full. "</b>"It rejects new requests, and keeps its results."</p>
                    <a class="button small" href="/labs">"Create a lab"</a>
                </div>
            }
            .into_any(),
            left => view! {
                <p class="small soft">
                    {format!("Without the access code, a lab has a usage limit. This one accepts at most {} more requests, and fewer if they write.", thousands(left as usize))}
                </p>
            }
            .into_any(),
        })
    };
    content.into_any()
}
