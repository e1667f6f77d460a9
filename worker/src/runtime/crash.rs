//! Crashes a Durable Object with `ctx.abort()`, which discards its memory and uncommitted writes.
//!
//! The call is made from `crash.js`, because aborting with Rust frames on the stack would leave the
//! whole Worker stuck.

use wasm_bindgen::prelude::wasm_bindgen;
use worker::worker_sys::DurableObjectState;

#[wasm_bindgen(module = "/src/runtime/crash.js")]
extern "C" {
    /// Aborts before the writes of this event loop turn become durable.
    #[wasm_bindgen(js_name = abortSoon)]
    pub(crate) fn abort_soon(ctx: &DurableObjectState, reason: &str);

    /// Aborts after the response has been sent.
    #[wasm_bindgen(js_name = abortAfterReply)]
    pub(crate) fn abort_after_reply(ctx: &DurableObjectState, reason: &str);
}
