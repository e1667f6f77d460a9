//! A search that is under way in a Web Worker.
//!
//! Invariant: dropping it ends the Worker, so a search that nobody waits for takes no
//! processor time.

use search::Report;
use search::report::{Asked, ExplainedReport};
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Worker, WorkerOptions, WorkerType};

/// The handle.
pub(crate) struct Searching {
    worker: Worker,
    _on_report: Closure<dyn Fn(MessageEvent)>,
    _on_error: Closure<dyn Fn(ErrorEvent)>,
}

impl Searching {
    /// Loads the searcher and asks it as soon as it is there.
    ///
    /// # Errors
    /// What to do when the Worker cannot be started, in one sentence. What goes wrong later
    /// is told to `on_report`.
    pub(crate) fn start(
        asked: &Asked,
        on_report: impl Fn(Result<ExplainedReport, String>) + Clone + 'static,
    ) -> Result<Self, String> {
        let asked = serde_json::to_string(asked).map_err(|error| error.to_string())?;
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker =
            script().and_then(|script| Worker::new_with_options(&script, &options).ok()).ok_or(
                "The model checker's Web Worker could not start. Reload the page, or try another \
                 browser.",
            )?;
        let tell = on_report.clone();
        let on_message = Closure::<dyn Fn(MessageEvent)>::new({
            let worker = worker.clone();
            move |event: MessageEvent| {
                let text = event.data().as_string().unwrap_or_default();
                match protocol::json::from_str(&text) {
                    Ok(ExplainedReport { report: Report::Ready, .. }) => {
                        let _ = worker.post_message(&JsValue::from_str(&asked));
                    }
                    Ok(report) => tell(Ok(report)),
                    Err(error) => tell(Err(error.to_string())),
                }
            }
        });
        let on_error = Closure::<dyn Fn(ErrorEvent)>::new(move |event: ErrorEvent| {
            let why = event.message();
            let why = if why.is_empty() { "its script failed to load".to_owned() } else { why };
            on_report(Err(format!(
                "The model checker stopped: {why}. Search again, or reload the page."
            )));
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self { worker, _on_report: on_message, _on_error: on_error })
    }
}

impl Drop for Searching {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

/// Where the searcher is; the page says so, since the name of the file holds a hash.
fn script() -> Option<String> {
    let document = web_sys::window()?.document()?;
    document.query_selector("meta[name=searcher]").ok()??.get_attribute("content")
}
