//! Calls from one object to another, and from the entry to all of them.

use std::time::Duration;

use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use worker::js_sys::{Promise, Reflect};
use worker::worker_sys::{DurableObject, DurableObjectNamespace};
use worker::{Delay, Env, console_warn};

use crate::answer::Answer;
use crate::call_error::{CallError, may_go_through};
use crate::incoming::Incoming;
use crate::routes::is_view;

#[wasm_bindgen]
extern "C" {
    /// An object of ours as others see it.
    type Object;

    /// What `objects.rs` has for each of them.
    #[wasm_bindgen(method, catch)]
    fn ask(
        this: &Object,
        method: &str,
        path: &str,
        trace: Option<&str>,
        from: Option<&str>,
        body: &str,
    ) -> Result<Promise, JsValue>;
}

/// How often a call is made before it is given up, and the first pause in between. The runtime
/// repeats by itself what has not reached an object.
pub(crate) const TRIES: u32 = 2;
const PAUSE_FIRST: Duration = Duration::from_millis(50);

/// How a call ended.
#[derive(Clone, Debug)]
pub(crate) enum Heard {
    Answer {
        status: u16,
        text: String,
    },
    /// There was none.
    Nothing(CallError),
}

impl Heard {
    pub(crate) fn is_ok(&self) -> bool {
        matches!(self, Self::Answer { status: 200, .. })
    }
}

/// One object tells another. Hearing the same twice changes nothing at either, so what the platform
/// has lost is said again.
pub(crate) async fn call(env: &Env, binding: &str, name: &str, path: &str, body: &str) -> Heard {
    let request = Incoming::internal(path, body);
    let mut n_tries = 0;
    loop {
        let error = match ask(env, binding, name, &request).await {
            Ok(Answer { status, body, .. }) => return Heard::Answer { status, text: body },
            Err(error) => error,
        };
        n_tries += 1;
        if n_tries == TRIES || !may_go_through(&error) {
            console_warn!("{binding} {name} did not answer {path}: {error}");
            return Heard::Nothing(CallError::from(&error));
        }
        pause(n_tries).await;
    }
}

/// A little longer each time.
pub(crate) async fn pause(n_tries: u32) {
    Delay::from(PAUSE_FIRST * 2_u32.pow(n_tries)).await;
}

/// Puts a request to an object: by a call and not by HTTP, which takes a sixth longer each time.
pub(crate) async fn ask(
    env: &Env,
    binding: &str,
    name: &str,
    request: &Incoming,
) -> worker::Result<Answer> {
    let Incoming { method, path, trace, from, body } = request;
    let object = object(env, binding, name)?.unchecked_into::<Object>();
    let answer = object.ask(method, path, trace.as_deref(), from.as_deref(), body)?;
    Answer::heard(&JsFuture::from(answer).await?)
}

/// An object, by its binding and its name.
pub(crate) fn object(env: &Env, binding: &str, name: &str) -> worker::Result<DurableObject> {
    let objects: DurableObjectNamespace = Reflect::get(env, &binding.into())?.unchecked_into();
    Ok(if is_view(name) {
        objects.get(&objects.id_from_string(name)?)?
    } else {
        objects.get_by_name(name)?
    })
}
