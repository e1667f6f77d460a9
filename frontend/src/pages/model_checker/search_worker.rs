//! Runs a search in a Web Worker.

use search::Report;
use search::report::{ExplainedReport, SearchRequest};
use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Worker, WorkerOptions, WorkerType};

/// A handle to a running search. Dropping it terminates the Web Worker, so an abandoned search uses
/// no CPU time.
pub(crate) struct SearchWorker {
    worker: Worker,
    _on_message: Closure<dyn Fn(MessageEvent)>,
    _on_error: Closure<dyn Fn(ErrorEvent)>,
}

impl SearchWorker {
    /// Starts the Web Worker, and sends it `request` once it reports that it is ready.
    ///
    /// # Errors
    /// Returns a user-facing message if the Web Worker cannot start. Later errors are passed to
    /// `on_report`.
    pub(crate) fn start(
        request: &SearchRequest,
        on_report: impl Fn(Result<ExplainedReport, String>) + Clone + 'static,
    ) -> Result<Self, String> {
        let request = serde_json::to_string(request).map_err(|error| error.to_string())?;
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = script_url()
            .and_then(|script_url| Worker::new_with_options(&script_url, &options).ok())
            .ok_or(
                "The model checker's Web Worker could not start. Reload the page, or try another \
                 browser.",
            )?;
        let forward = on_report.clone();
        let on_message = Closure::<dyn Fn(MessageEvent)>::new({
            let worker = worker.clone();
            move |event: MessageEvent| {
                let text = event.data().as_string().unwrap_or_default();
                match protocol::json::from_str(&text) {
                    Ok(ExplainedReport { report: Report::Ready, .. }) => {
                        let _ = worker.post_message(&JsValue::from_str(&request));
                    }
                    Ok(report) => forward(Ok(report)),
                    Err(error) => forward(Err(error.to_string())),
                }
            }
        });
        let on_error = Closure::<dyn Fn(ErrorEvent)>::new(move |event: ErrorEvent| {
            let reason = event.message();
            let reason =
                if reason.is_empty() { "its script failed to load".to_owned() } else { reason };
            on_report(Err(format!(
                "The model checker stopped: {reason}. Search again, or reload the page."
            )));
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self { worker, _on_message: on_message, _on_error: on_error })
    }
}

impl Drop for SearchWorker {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

/// Reads the Web Worker's URL from a `<meta>` tag, because the file name contains a content hash.
fn script_url() -> Option<String> {
    let document = web_sys::window()?.document()?;
    document.query_selector("meta[name=searcher]").ok()??.get_attribute("content")
}
