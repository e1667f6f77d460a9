//! The model checker's Web Worker. It runs the searches of the `/break` page and of a script's jobs,
//! and computes the hints and verdicts of challenges.
//!
//! This is a separate wasm bundle, loaded on the first search, so other visitors do not download
//! the state machines twice. The page cancels a search by terminating the Web Worker.

use std::time::Duration;

use js_sys::{ArrayBuffer, Reflect, WebAssembly};
use model_checker::report::{Replayable, Report, SearchRequest, advance, explorer};
use model_checker::{ModelChoice, challenge};
use script::search::{Search, Status};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// The minimum time between progress reports.
const REPORT_INTERVAL: Duration = Duration::from_millis(120);
/// The number of states to expand between clock checks.
const BATCH_SIZE: usize = 500;

fn main() {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let on_request = Closure::<dyn Fn(MessageEvent)>::new({
        let scope = scope.clone();
        move |event: MessageEvent| {
            let text = event.data().as_string().unwrap_or_default();
            if let Ok((request, models)) =
                serde_json::from_str::<(challenge::Request, Option<String>)>(&text)
            {
                // If they are unreadable, the response says that a model is missing.
                let models = models.and_then(|json| serde_json::from_str(&json).ok());
                script::compiler::preload(models.unwrap_or_default());
                return post(&scope, &challenge::respond(&request));
            }
            if let Ok(request) = serde_json::from_str::<script::search::Request>(&text) {
                return search_jobs(&scope, &request);
            }
            let SearchRequest { plan, invariant } =
                serde_json::from_str(&text).unwrap_or_else(|error| {
                    wasm_bindgen::throw_str(&format!("invalid search request: {error}"))
                });
            let invariant = invariant.as_deref();
            match plan {
                ModelChoice::Transfer(model) => search(&scope, model, invariant),
                ModelChoice::Lease(model) => search(&scope, model, invariant),
                ModelChoice::Nonblocking(model) => search(&scope, model, invariant),
            }
        }
    });
    scope.set_onmessage(Some(on_request.as_ref().unchecked_ref()));
    on_request.forget();
    post(&scope, &Report::Ready);
}

fn search<M: Replayable>(scope: &DedicatedWorkerGlobalScope, model: M, invariant: Option<&str>) {
    let mut explorer = explorer(model, invariant);
    report_until_over(scope, || {
        let report = advance(&mut explorer, &model, BATCH_SIZE).with_memory(heap_bytes());
        (!matches!(report, Report::Searching(_)), report)
    });
}

fn search_jobs(scope: &DedicatedWorkerGlobalScope, request: &script::search::Request) {
    script::compiler::install_converter();
    script::compiler::preload(request.models.clone());
    let script = script::parse(&request.script).map_err(|error| error.to_string());
    let script = script.as_ref().map_err(String::clone);
    let mut search =
        script.clone().and_then(|script| Search::after(script, &request.variant, &request.opening));
    report_until_over(scope, || {
        let search = search.as_mut().map_err(|problem| problem.clone());
        let progress =
            search.and_then(|search| search.advance(BATCH_SIZE)).map(|progress| match &script {
                Ok(script) => progress.with_survivor(script, &request.variant, &request.cues),
                Err(_) => progress,
            });
        (!progress.as_ref().is_ok_and(|it| it.status == Status::Searching), progress)
    });
}

/// `advance` does a batch of work, and returns whether that was the last, with a report.
fn report_until_over<R: Serialize>(
    scope: &DedicatedWorkerGlobalScope,
    mut advance: impl FnMut() -> (bool, R),
) {
    let mut reported_at_ms = now_ms();
    loop {
        let (is_over, report) = advance();
        if is_over || now_ms() - reported_at_ms > REPORT_INTERVAL.as_secs_f64() * 1_000.0 {
            post(scope, &report);
            reported_at_ms = now_ms();
        }
        if is_over {
            return;
        }
    }
}

fn post(scope: &DedicatedWorkerGlobalScope, message: &impl Serialize) {
    let text = serde_json::to_string(message).unwrap_or_default();
    // Fails only for values that cannot be cloned; a string can.
    let _ = scope.post_message(&text.into());
}

/// Wasm memory never shrinks, but each search of a protocol has a new Web Worker.
fn heap_bytes() -> usize {
    let memory: WebAssembly::Memory = wasm_bindgen::memory().unchecked_into();
    memory.buffer().unchecked_into::<ArrayBuffer>().byte_length() as usize
}

/// The Web Worker's monotonic clock in milliseconds. Only differences are meaningful.
fn now_ms() -> f64 {
    let clock = Reflect::get(&js_sys::global(), &"performance".into());
    let clock = clock.ok().and_then(|clock| clock.dyn_into::<web_sys::Performance>().ok());
    clock.map_or(0.0, |clock| clock.now())
}
