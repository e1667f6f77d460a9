//! Element sizes and the reduced-motion preference.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

pub(crate) fn prefers_reduced_motion() -> bool {
    let query = "(prefers-reduced-motion: reduce)";
    let asked = web_sys::window().and_then(|window| window.match_media(query).ok().flatten());
    asked.is_some_and(|query| query.matches())
}

/// Reports the element's size now and on every resize, until the reactive owner is disposed.
pub(crate) fn watch_size(element: &web_sys::Element, on_size: impl Fn(f64, f64) + 'static) {
    let watched = element.clone();
    let callback = Closure::<dyn FnMut()>::new(move || {
        on_size(f64::from(watched.client_width()), f64::from(watched.client_height()));
    });
    let Ok(observer) = web_sys::ResizeObserver::new(callback.as_ref().unchecked_ref()) else {
        return;
    };
    observer.observe(element);
    let stored = send_wrapper((observer, callback));
    on_cleanup(move || stored.with(|(observer, _)| observer.disconnect()));
}

/// Wraps a non-`Send` value for `on_cleanup`, which requires `Send`.
struct SendWrapper<T: 'static>(StoredValue<T, LocalStorage>);

impl<T: 'static> SendWrapper<T> {
    fn with(&self, act: impl FnOnce(&T)) {
        self.0.try_with_value(act);
    }
}

fn send_wrapper<T: 'static>(value: T) -> SendWrapper<T> {
    SendWrapper(StoredValue::new_local(value))
}
