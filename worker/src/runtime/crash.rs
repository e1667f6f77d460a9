//! Ending an object for real: what it had in memory is gone, and so is what it has not stored.

use wasm_bindgen::prelude::wasm_bindgen;
use worker::worker_sys::DurableObjectState;

#[wasm_bindgen(module = "/src/runtime/crash.js")]
extern "C" {
    /// Ends the object before anything that was written in this turn is durable.
    #[wasm_bindgen(js_name = abortSoon)]
    pub(crate) fn abort_soon(ctx: &DurableObjectState, reason: &str);

    /// Ends the object once its answer is on the way.
    #[wasm_bindgen(js_name = abortAfterReply)]
    pub(crate) fn abort_after_reply(ctx: &DurableObjectState, reason: &str);
}
