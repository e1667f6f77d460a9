//! The Source tab: the function behind an event, with the deciding condition highlighted.
//!
//! The site serves the state machines' source files, as compiled, under `/source/`.

use std::cell::RefCell;
use std::collections::BTreeMap;

use frontend_core::explain::excerpt::{Excerpt, excerpt};
use leptos::html::Div;
use leptos::prelude::*;
use lessons::html::highlight::{RUST, line_html};
use lessons::lesson::source_url;
use protocol::trace::DecidedBy;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

use crate::browser::scroll;
use crate::loading::load_latest;

thread_local! {
    /// Fetched files by URL. They do not change during the page's lifetime.
    static FILES: RefCell<BTreeMap<String, String>> = const { RefCell::new(BTreeMap::new()) };
}

/// Shows the code that decided an event.
#[component]
pub fn Source(
    /// The deciding source location, or `None` if no rule decided the event.
    #[prop(into)]
    decided_by: Signal<Option<DecidedBy>>,
) -> impl IntoView {
    let url = Memo::new(move |_| decided_by.get().map(|decided_by| source_url(&decided_by.file)));
    let (file, retry) = (RwSignal::new(None), Trigger::new());
    Effect::new(move |_| {
        retry.track();
        if let Some(url) = url.get() {
            load_latest(file, async move {
                let text = fetch(&url).await;
                (url, text)
            });
        }
    });
    let panel = NodeRef::<Div>::new();
    Effect::new(move |_| {
        decided_by.track();
        file.track();
        if let Some(panel) = panel.get() {
            scroll::after_paint(move || scroll::to_middle(&panel, ".lit"));
        }
    });
    view! {
        <div class="source" node_ref=panel>
            {move || {
                let Some(decided_by) = decided_by.get() else {
                    return view! {
                        <p class="panel-empty">
                            "No rule decided this event. Select a grant, a write or a rejection \
                             to see the code behind it."
                        </p>
                    }
                    .into_any();
                };
                // This can run before the effect has cleared the previous file.
                let loaded = file.get().filter(|(loaded_url, _)| Some(loaded_url) == url.get().as_ref());
                match loaded {
                    None => view! { <p class="panel-empty" aria-busy="true">"Loading the source…"</p> }.into_any(),
                    Some((_, Err(error))) => view! {
                        <p class="panel-empty">
                            {format!("Could not load {} ({error}). ", decided_by.file)}
                            <button type="button" class="link-button" on:click=move |_| retry.notify()>"Try again"</button>
                        </p>
                    }
                    .into_any(),
                    Some((_, Ok(text))) => draw(&decided_by, &text),
                }
            }}
        </div>
    }
}

async fn fetch(url: &str) -> Result<String, String> {
    if let Some(cached) = FILES.with_borrow(|files| files.get(url).cloned()) {
        return Ok(cached);
    }
    let network_error = |_| "network error".to_owned();
    let response = JsFuture::from(window().fetch_with_str(url)).await.map_err(network_error)?;
    let response: web_sys::Response = response.dyn_into().map_err(network_error)?;
    if !response.ok() {
        return Err(format!("HTTP {}", response.status()));
    }
    let text =
        JsFuture::from(response.text().map_err(network_error)?).await.map_err(network_error)?;
    let text = text.as_string().unwrap_or_default();
    FILES.with_borrow_mut(|files| files.insert(url.to_owned(), text.clone()));
    Ok(text)
}

fn draw(decided_by: &DecidedBy, text: &str) -> AnyView {
    let DecidedBy { rule, file, .. } = decided_by;
    let lines: Vec<&str> = text.lines().collect();
    let Some(Excerpt { function, condition, margin }) = excerpt(&lines, decided_by) else {
        let message = format!("This release's {file} has no rule named {rule}.");
        return view! { <p class="panel-empty">{message}</p> }.into_any();
    };
    let location = format!("{file}:{}", condition.start() + 1);
    let rows = function.map(|index| {
        let is_highlighted = condition.contains(&index);
        let html = line_html(lines[index].get(margin..).unwrap_or(""), RUST);
        view! {
            <span class="code-line" class:lit=is_highlighted>
                <span class="code-number" aria-hidden="true">{index + 1}</span>
                {is_highlighted.then(|| view! { <span class="sr-only">"Deciding line: "</span> })}
                <span inner_html=html></span>
            </span>
        }
    });
    let rows = rows.collect_view();
    view! {
        <p class="source-rule">
            "Decided by rule "<code>{rule.clone()}</code>" in "<span class="mono">{location}</span>
        </p>
        <div class="source-scroll" tabindex="0" role="region" aria-label="Handler source code">
            <pre class="code">{rows}</pre>
        </div>
    }
    .into_any()
}
