//! The editor of the sandbox and of a lesson's repair: the interface of `site/scripts/editor.js`.

use frontend_core::wording::plain;
use leptos::html::Div;
use leptos::prelude::*;
use script::Mistake;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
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
    #[wasm_bindgen(method, js_name = numberFrom)]
    fn number_from(this: &Editor, first_line: usize);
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
pub(crate) trait Listener: Copy + 'static {
    fn input(self, text: String);
    fn move_cursor(self, _line: usize) {}
    fn pause_before(self, _line: usize) {}
    /// The completions as JSON, if the cursor follows `before`.
    fn complete(self, text: &str, before: &str) -> String;
}

/// The place of an editor, which downloads on demand. Cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct Widget(
    /// `None` while it downloads.
    RwSignal<Option<Result<CodeMirror, ()>>, LocalStorage>,
);

impl Widget {
    pub(crate) fn new() -> Self {
        Self(RwSignal::new_local(None))
    }

    /// Does nothing until the editor has loaded. An effect runs again then.
    pub(crate) fn with(self, act: impl FnOnce(&CodeMirror)) {
        self.0.try_with(|widget| widget.iter().flatten().next().map(act));
    }

    /// The content of an element with the class `editor`.
    pub(crate) fn view(self, listener: impl Listener + Send) -> AnyView {
        let parent = NodeRef::<Div>::new();
        let load = move || {
            let Some(parent) = parent.get() else { return };
            self.0.set(None);
            spawn_local(async move {
                self.0.try_set(Some(CodeMirror::create(&parent, listener).await.ok_or(())));
            });
        };
        Effect::new(move |_| load());
        let status = move || {
            match *self.0.read() {
            Some(Ok(_)) => ().into_any(),
            None => view! { <p class="chunk-status" aria-busy="true">"Loading…"</p> }.into_any(),
            Some(Err(())) => view! {
                <p class="chunk-status" role="alert" data-testid="chunk-failed">
                    "The editor failed to load. Check your connection. "
                    <button class="button small" type="button" on:click=move |_| untrack(load)>"Try again"</button>
                </p>
            }
            .into_any(),
        }
        };
        view! { {status} <div translate="no" node_ref=parent></div> }.into_any()
    }
}

/// Dropping it removes the editor.
pub(crate) struct CodeMirror(Editor);

impl CodeMirror {
    /// `None` if its download fails.
    async fn create(parent: &HtmlElement, listener: impl Listener) -> Option<Self> {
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
    pub(crate) fn show(&self, document: usize, tab: &str, text: &str, is_model: bool) {
        self.0.show(document, tab, text, is_model);
    }

    /// Changes only the numbers in the gutter. Call it before [`Self::show`].
    pub(crate) fn number_from(&self, first_line: usize) {
        self.0.number_from(first_line);
    }

    pub(crate) fn underline(&self, mistakes: &[Mistake]) {
        let plain = |it: &Mistake| Mistake { message: plain(&it.message), ..it.clone() };
        let mistakes = Vec::from_iter(mistakes.iter().map(plain));
        self.0.underline(&serde_json::to_string(&mistakes).unwrap_or_default());
    }

    pub(crate) fn mark(&self, marks: &Marks) {
        self.0.mark(&serde_json::to_string(marks).unwrap_or_default());
    }

    /// Scrolls to a line, and leaves the cursor and the focus.
    pub(crate) fn reveal(&self, line: usize) {
        self.0.reveal(line);
    }

    pub(crate) fn go_to(&self, line: usize, n_before: usize) {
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
pub(crate) struct Marks {
    pub(crate) markers: Vec<frontend_core::workbench::gutter::Marker>,
    /// The line below each gap, and a client that can pause in it.
    pub(crate) pauses: Vec<(usize, String)>,
    /// The line of the request that is selected in the diagram.
    pub(crate) selected: Option<usize>,
    /// The lines that a repair has changed.
    pub(crate) changed: Vec<usize>,
}
