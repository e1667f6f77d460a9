//! Switches from the home bundle to the app bundle without a page load.
//!
//! Invariant: the home page stays mounted until the app has mounted, or if the app fails to load.

use std::any::Any;
use std::cell::RefCell;

use wasm_bindgen::prelude::*;

#[wasm_bindgen(inline_js = "export const load = () => import('/app.js');")]
extern "C" {
    /// Loads the app bundle, which mounts itself before this resolves.
    #[wasm_bindgen(catch)]
    async fn load() -> Result<JsValue, JsValue>;
}

thread_local! {
    static MOUNTED: RefCell<Option<Box<dyn Any>>> = const { RefCell::new(None) };
}

/// Keeps the home page mounted until the app takes over.
pub(crate) fn keep(mounted: impl Any) {
    MOUNTED.with(|kept| *kept.borrow_mut() = Some(Box::new(mounted)));
}

/// Loads the app bundle, then unmounts the home page.
pub(crate) async fn to_app_bundle() -> Result<(), JsValue> {
    load().await?;
    let mounted = MOUNTED.with(|kept| kept.borrow_mut().take());
    drop(mounted);
    Ok(())
}
