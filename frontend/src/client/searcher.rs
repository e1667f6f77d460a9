//! The connection to the model checker's Web Worker (`bin/searcher.rs`). Messages are JSON text.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen::prelude::*;
use web_sys::{ErrorEvent, MessageEvent, Worker, WorkerOptions, WorkerType};

/// Dropping this handle terminates the Web Worker, so an abandoned search uses no CPU time.
pub(crate) struct Searcher {
    worker: Worker,
    /// Requests that wait for the Web Worker to load. `None` once it has reported that it is ready.
    queue: Rc<RefCell<Option<Vec<String>>>>,
    _on_message: Closure<dyn Fn(MessageEvent)>,
    _on_error: Closure<dyn Fn(ErrorEvent)>,
}

impl Searcher {
    /// Starts the Web Worker. `on_message` receives each message, or the reason why it stopped.
    ///
    /// # Errors
    /// Returns a user-facing message if the Web Worker cannot start.
    pub(crate) fn start(
        on_message: impl Fn(Result<String, String>) + 'static,
    ) -> Result<Self, String> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = script_url()
            .and_then(|script_url| Worker::new_with_options(&script_url, &options).ok())
            .ok_or(
                "The model checker's Web Worker could not start. Reload the page, or try another \
                 browser.",
            )?;
        let queue = Rc::new(RefCell::new(Some(Vec::<String>::new())));
        let forward = Rc::new(on_message);
        let on_message = Closure::<dyn Fn(MessageEvent)>::new({
            let (worker, queue, forward) = (worker.clone(), Rc::clone(&queue), Rc::clone(&forward));
            move |event: MessageEvent| match queue.take() {
                Some(requests) => requests.iter().for_each(|request| post(&worker, request)),
                None => forward(Ok(event.data().as_string().unwrap_or_default())),
            }
        });
        let on_error = Closure::<dyn Fn(ErrorEvent)>::new({
            let queue = Rc::clone(&queue);
            move |event: ErrorEvent| {
                // Before it is ready, only its download can have failed, or have been damaged.
                forward(Err(match queue.borrow().is_some() {
                    true => {
                        "The model checker failed to load. Check your connection, and try again."
                            .to_owned()
                    }
                    false => format!("The model checker stopped: {}.", event.message()),
                }));
            }
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Self { worker, queue, _on_message: on_message, _on_error: on_error })
    }

    pub(crate) fn send(&self, request: String) {
        match &mut *self.queue.borrow_mut() {
            Some(queue) => queue.push(request),
            None => post(&self.worker, &request),
        }
    }
}

impl Drop for Searcher {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

fn post(worker: &Worker, request: &str) {
    // Fails only for values that cannot be cloned; a string can.
    let _ = worker.post_message(&JsValue::from_str(request));
}

/// Reads the Web Worker's URL from a `<meta>` tag, because the file name contains a content hash.
fn script_url() -> Option<String> {
    let document = web_sys::window()?.document()?;
    document.query_selector("meta[name=searcher]").ok()??.get_attribute("content")
}
