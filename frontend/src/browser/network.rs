//! What the browser says about its network connection.

use js_sys::Reflect;
use wasm_bindgen::JsValue;

/// Whether the user has asked for less data. Only some browsers have this setting.
pub(crate) fn saves_data() -> bool {
    let window = web_sys::window().map_or(JsValue::UNDEFINED, JsValue::from);
    let path = ["navigator", "connection", "saveData"];
    let value = path.iter().try_fold(window, |object, name| Reflect::get(&object, &(*name).into()));
    value.is_ok_and(|value| value.is_truthy())
}
