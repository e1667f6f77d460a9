//! The Web Worker of the page `/break`: searches, and tells the page how far it has come.
//!
//! It is a file of its own, loaded when somebody searches, so that nobody else downloads the
//! machines twice. To cancel a search the page ends the Worker.

use std::time::Duration;

use js_sys::Reflect;
use search::Plan;
use search::report::{Asked, ExplainedReport, Replayed, Report, advance_explained, explorer};
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// How often the page is told, at most.
const TELL_EVERY: Duration = Duration::from_millis(120);
/// States between two looks at the clock.
const STATES_AT_ONCE: usize = 500;

fn main() {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let on_plan = Closure::<dyn Fn(MessageEvent)>::new({
        let scope = scope.clone();
        move |event: MessageEvent| {
            let text = event.data().as_string().unwrap_or_default();
            let Asked { plan, promise } = serde_json::from_str(&text).unwrap_or_else(|error| {
                wasm_bindgen::throw_str(&format!("invalid search request: {error}"))
            });
            let promise = promise.as_deref();
            match plan {
                Plan::Transfer(transfer) => search(&scope, transfer, promise),
                Plan::Lease(contest) => search(&scope, contest, promise),
                Plan::Silence(silence) => search(&scope, silence, promise),
            }
        }
    });
    scope.set_onmessage(Some(on_plan.as_ref().unchecked_ref()));
    on_plan.forget();
    tell(&scope, &Report::Ready.into());
}

fn search<W: Replayed + Copy>(scope: &DedicatedWorkerGlobalScope, plan: W, promise: Option<&str>) {
    let mut explorer = explorer(plan, promise);
    let mut told_at_ms = now_ms();
    loop {
        let explained = advance_explained(&mut explorer, &plan, STATES_AT_ONCE);
        let is_over = !matches!(explained.report, Report::Searching(_));
        if is_over || now_ms() - told_at_ms > TELL_EVERY.as_secs_f64() * 1_000.0 {
            tell(scope, &explained);
            told_at_ms = now_ms();
        }
        if is_over {
            return;
        }
    }
}

fn tell(scope: &DedicatedWorkerGlobalScope, report: &ExplainedReport) {
    let text = serde_json::to_string(report).unwrap_or_default();
    // Fails only for values that cannot be cloned; a string can.
    let _ = scope.post_message(&text.into());
}

/// The Worker's own clock, in ms; only differences mean anything.
fn now_ms() -> f64 {
    let clock = Reflect::get(&js_sys::global(), &"performance".into());
    let clock = clock.ok().and_then(|clock| clock.dyn_into::<web_sys::Performance>().ok());
    clock.map_or(0.0, |clock| clock.now())
}
