//! What the browser says of the reader's screen: sizes, and whether motion is welcome.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

/// Whether the reader asked for less motion.
pub(crate) fn prefers_reduced_motion() -> bool {
    let query = "(prefers-reduced-motion: reduce)";
    let asked = web_sys::window().and_then(|window| window.match_media(query).ok().flatten());
    asked.is_some_and(|query| query.matches())
}

/// Calls back with the size of the element, now and whenever it changes, until the owner
/// is gone.
pub(crate) fn watch_size(element: &web_sys::Element, on_size: impl Fn(f64, f64) + 'static) {
    let watched = element.clone();
    let callback = Closure::<dyn FnMut()>::new(move || {
        on_size(f64::from(watched.client_width()), f64::from(watched.client_height()));
    });
    let Ok(observer) = web_sys::ResizeObserver::new(callback.as_ref().unchecked_ref()) else {
        return;
    };
    observer.observe(element);
    let kept = send_wrapper((observer, callback));
    on_cleanup(move || kept.with(|(observer, _)| observer.disconnect()));
}

/// A value of the page's one thread, for a cleanup that has to be `Send`.
struct OfThisThread<T: 'static>(StoredValue<T, LocalStorage>);

impl<T: 'static> OfThisThread<T> {
    fn with(&self, act: impl FnOnce(&T)) {
        self.0.try_with_value(act);
    }
}

fn send_wrapper<T: 'static>(value: T) -> OfThisThread<T> {
    OfThisThread(StoredValue::new_local(value))
}
