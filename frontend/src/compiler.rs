//! Loads what [`script::parse`] needs for a model: the compiler, its parser for SQL, or a lesson's
//! compiled models.

use std::rc::Rc;

use leptos::prelude::*;
use script::compiler::{install_sql, is_installed, lacks_sql};
use script::{Script, ScriptError, needs_compiler};
use wasm_bindgen_futures::spawn_local;

use crate::chunks::{Render, load, when_loaded};

thread_local! {
    static INSTALLED: ArcTrigger = ArcTrigger::new();
}

/// Loads the compiler. If that fails, the page still works, and a model's error says what to do.
pub(crate) async fn load() {
    if !is_installed()
        && let Ok(install) = load!(compiler, install => fn()).await
    {
        install();
    }
}

/// Call it only from the `compiler` chunk, or the caller's chunk gets the whole compiler.
pub(crate) fn install() {
    script::compiler::install();
    INSTALLED.with(ArcTrigger::notify);
}

/// Loads the compiler and the parser for SQL, if a script needs them.
pub(crate) async fn load_for(text: &str) {
    if needs_compiler(text) {
        load().await;
    }
    if lacks_sql(text)
        && let Ok(install) = load!(sql, install_sql => fn()).await
    {
        install();
        INSTALLED.with(ArcTrigger::notify);
    }
}

/// Loads what a text lacks, and then runs the current reactive scope again.
pub(crate) fn track(text: &str) {
    if !is_installed() && needs_compiler(text) || lacks_sql(text) {
        INSTALLED.with(ArcTrigger::track);
        let text = text.to_owned();
        spawn_local(async move { load_for(&text).await });
    }
}

/// Renders a view in which the user can enter a model, once the compiler has loaded.
pub(crate) fn before(view: impl Fn() -> AnyView + Clone + 'static) -> AnyView {
    before_text("", view)
}

/// Like [`before`], for a view that opens with this text.
pub(crate) fn before_text(text: &str, view: impl Fn() -> AnyView + Clone + 'static) -> AnyView {
    if is_installed() && !lacks_sql(text) {
        return view();
    }
    let text = Rc::<str>::from(text);
    when_loaded(Rc::new(move || {
        let (view, text) = (view.clone(), Rc::clone(&text));
        Box::pin(async move {
            load().await;
            load_for(&text).await;
            Ok(Box::new(view) as Render)
        })
    }))
}

/// Parses a script in a reactive scope, which runs again once a missing compiler has loaded.
pub(crate) fn parse_tracked(text: &str) -> Result<Script, ScriptError> {
    track(text);
    script::parse(text)
}

/// Makes a lesson's compiled models known. `json` is [`Lesson::models`](lessons::lesson::Lesson::models).
pub(crate) fn preload(json: &str) -> Result<(), String> {
    protocol::json::from_str(json).map(script::compiler::preload).map_err(|error| error.to_string())
}
