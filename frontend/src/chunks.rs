//! Code that downloads on demand.
//!
//! A release build splits the wasm at each use of [`load!`] and [`lazy_view!`]. Code that is only
//! reachable through them moves out of the main file, into the chunk that they name:
//!
//! | Chunk | Contents |
//! |---|---|
//! | `running` | the home page's running system |
//! | `lesson` | the lesson page, as far as a first step needs it |
//! | `panels` | a lesson's goals, questions and pictures; the dock's tabs, faults, dialogs and exports |
//! | `simulator` | the simulator, the experiments in prose, and the running system's links and sliders |
//! | `challenge` | challenges, on their own page and in a room |
//! | `room` | workshop rooms, talks and their scripts |
//! | `tools` | all other pages |
//! | `compiler` | the TypeScript compiler, for pages that take a user's model; a repair's editor |
//! | `sql` | the parser for SQL, for a model with a database |
//!
//! Prefer one of these to a new chunk, which splits the shared files further. They then compress worse,
//! which costs every page about 25 kB.
//!
//! A development build is one file, so loading always succeeds.

use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use leptos::prelude::*;
pub(crate) use leptos::wasm_split::SplitLoaderError as LoadError;
use wasm_bindgen_futures::spawn_local;

/// `load!(chunk, function => Type).await` downloads a chunk and returns a function in it. A failed
/// download is not cached.
macro_rules! load {
    ($chunk:ident, $function:expr => $type:ty) => {{
        type Function = $type;
        #[cfg(split)]
        #[leptos::wasm_split::wasm_split($chunk, fallible, wasm_split_path = leptos::wasm_split)]
        fn entry() -> Result<Function, $crate::chunks::LoadError> {
            Ok($function)
        }
        #[cfg(not(split))]
        async fn entry() -> Result<Function, $crate::chunks::LoadError> {
            Ok($function)
        }
        entry()
    }};
}

/// `lazy_view!(chunk, |a: A, b: B| view)` renders a view once its chunk has loaded. The parameters
/// name the local variables that the view uses.
macro_rules! lazy_view {
    ($chunk:ident, || $view:expr) => {
        $crate::chunks::lazy_view!($chunk, | | $view)
    };
    ($chunk:ident, |$($name:ident: $type:ty),*| $view:expr) => {{
        let captured = ($($name,)*);
        $crate::chunks::when_loaded(std::rc::Rc::new(move || {
            let captured = Clone::clone(&captured);
            Box::pin(async move {
                let render = $crate::chunks::load!(
                    $chunk,
                    |($($name,)*)| $view.into_any() => fn(($($type,)*)) -> AnyView
                );
                let render = render.await?;
                Ok(Box::new(move || render(Clone::clone(&captured))) as $crate::chunks::Render)
            })
        }))
    }};
}

pub(crate) use {lazy_view, load};

/// Instantiates a lab's panels ahead of their first use, so that they open without a delay.
#[wasm_bindgen::prelude::wasm_bindgen(js_name = loadAhead)]
pub async fn load_ahead() {
    // The view that needs the chunk retries, and reports a failure.
    let _ = load!(panels, || {} => fn()).await;
}

pub(crate) type Render = Box<dyn Fn() -> AnyView>;
type Loader = Rc<dyn Fn() -> LocalBoxFuture<'static, Result<Render, LoadError>>>;

/// Shows a placeholder, then the view or an error with a retry button.
pub(crate) fn when_loaded(loader: Loader) -> AnyView {
    let (loader, state) = (StoredValue::new_local(loader), RwSignal::new_local(None));
    let start = move || {
        let loading = loader.get_value()();
        spawn_local(async move {
            state.try_set(Some(loading.await));
        });
    };
    start();
    let retry = move || {
        if matches!(*state.read_untracked(), Some(Err(_))) {
            state.set(None);
            start();
        }
    };
    let listener = window_event_listener(leptos::ev::online, move |_| retry());
    on_cleanup(move || listener.remove());
    let content = move || {
        match &*state.read() {
        None => view! { <p class="chunk-status" aria-busy="true">"Loading…"</p> }.into_any(),
        Some(Ok(render)) => untrack(render),
        Some(Err(_)) => view! {
            <p class="chunk-status" role="alert" data-testid="chunk-failed">
                {match window().navigator().on_line() {
                    true => "Part of this page failed to load. If trying again doesn't help, reload the page. ",
                    false => "Your connection is down. This part will load when it is back. ",
                }}
                <button class="button small" type="button" on:click=move |_| retry()>"Try again"</button>
            </p>
        }
        .into_any(),
    }
    };
    content.into_any()
}
