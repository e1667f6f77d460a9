//! The interface of `site/scripts/editor.js`.

use wasm_bindgen::prelude::*;
use web_sys::HtmlElement;

#[wasm_bindgen]
extern "C" {
    type Editor;

    #[wasm_bindgen(catch, js_name = createEditor)]
    async fn create_editor(
        parent: &HtmlElement,
        on_input: &JsValue,
        on_cursor: &JsValue,
        on_pause: &JsValue,
        complete: &JsValue,
    ) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(method)]
    fn show(this: &Editor, document: usize, tab: &str, text: &str, is_model: bool);
    #[wasm_bindgen(method)]
    fn underline(this: &Editor, json: &str);
    #[wasm_bindgen(method)]
    fn mark(this: &Editor, json: &str);
    #[wasm_bindgen(method)]
    fn reveal(this: &Editor, line: usize);
    #[wasm_bindgen(method, js_name = goTo)]
    fn go_to(this: &Editor, line: usize, n_before: usize);
    #[wasm_bindgen(method)]
    fn destroy(this: &Editor);
}

/// What the user does in the editor. Lines count from 1.
pub(super) trait Listener: Copy + 'static {
    fn input(self, text: String);
    fn move_cursor(self, line: usize);
    fn pause_before(self, line: usize);
    /// The completions as JSON, if the cursor follows `before`.
    fn complete(self, text: &str, before: &str) -> String;
}

/// Dropping it removes the editor.
pub(super) struct CodeMirror(Editor);

impl CodeMirror {
    /// `None` if its download fails.
    pub(super) async fn create(parent: &HtmlElement, listener: impl Listener) -> Option<Self> {
        let complete = move |text: String, before: String| listener.complete(&text, &before);
        let [on_input, on_cursor, on_pause, complete] = [
            Closure::<dyn Fn(String)>::new(move |text| listener.input(text)).into_js_value(),
            Closure::<dyn Fn(usize)>::new(move |line| listener.move_cursor(line)).into_js_value(),
            Closure::<dyn Fn(usize)>::new(move |line| listener.pause_before(line)).into_js_value(),
            Closure::<dyn Fn(String, String) -> String>::new(complete).into_js_value(),
        ];
        let created = create_editor(parent, &on_input, &on_cursor, &on_pause, &complete).await;
        Some(Self(created.ok()?.unchecked_into()))
    }

    /// Each `tab` keeps its cursor and its history, until the number of the `document` changes.
    pub(super) fn show(&self, document: usize, tab: &str, text: &str, is_model: bool) {
        self.0.show(document, tab, text, is_model);
    }

    pub(super) fn underline(&self, mistakes: &[script::Mistake]) {
        self.0.underline(&serde_json::to_string(mistakes).unwrap_or_default());
    }

    pub(super) fn mark(&self, marks: &Marks) {
        self.0.mark(&serde_json::to_string(marks).unwrap_or_default());
    }

    /// Scrolls to a line, and leaves the cursor and the focus.
    pub(super) fn reveal(&self, line: usize) {
        self.0.reveal(line);
    }

    pub(super) fn go_to(&self, line: usize, n_before: usize) {
        self.0.go_to(line, n_before);
    }
}

impl Drop for CodeMirror {
    fn drop(&mut self) {
        self.0.destroy();
    }
}

/// What the gutter shows.
#[derive(Clone, Default, PartialEq, serde::Serialize)]
pub(super) struct Marks {
    pub(super) markers: Vec<frontend_core::workbench::gutter::Marker>,
    /// The line below each gap, and a client that can pause in it.
    pub(super) pauses: Vec<(usize, String)>,
    /// The line of the request that is selected in the diagram.
    pub(super) selected: Option<usize>,
}
