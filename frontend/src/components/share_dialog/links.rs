//! A scenario's link, and the `<iframe>` code that embeds it.

use leptos::prelude::*;
use lessons::html::escape_attribute;
use wasm_bindgen_futures::spawn_local;

use crate::browser::{clipboard, storage};
use crate::components::copy_button::CopyButton;
use crate::sharing::deployment_url;
use crate::sharing::link::LENGTH_SAFE;

/// Copies the link as soon as it exists, and again for another `base_url`.
#[component]
pub(super) fn Link(link: Memo<Option<String>>, base_url: RwSignal<String>) -> impl IntoView {
    let is_shareable = move || !deployment_url::is_local(&base_url.read());
    let (is_ready, copied) = (Memo::new(move |_| link.read().is_some()), RwSignal::new(None));
    Effect::new(move |_| {
        base_url.track();
        if is_ready.get()
            && let Some(text) = link.get_untracked()
        {
            // A browser can refuse a write so long after the press, and the Copy button remains.
            spawn_local(async move {
                let is_copied = clipboard::write(&text).await;
                copied.try_set(is_copied.then_some(text));
            });
        }
    });
    let heading = move || match is_ready.get() && copied.get() == link.get() {
        true => "Link copied",
        false => "Copy this link",
    };
    let (field, error) = (RwSignal::new(String::new()), RwSignal::new(""));
    let on_submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let typed = field.get_untracked();
        let url = deployment_url::normalize(&typed);
        error.set(match &url {
            None => "That isn't a valid URL. Enter a host name, with an optional port.",
            Some(url) if deployment_url::is_local(url) => "That URL also points to localhost.",
            Some(_) => "",
        });
        if let Some(url) = url {
            storage::set_deployment_url(&url);
            base_url.set(url);
        }
    };
    view! {
        <h2 aria-live="polite">{heading}</h2>
        <p class="small soft">"The link contains the whole scenario and opens at this step. Recipients get their own \
         copy."</p>
        <CopyField text=link name="link" />
        {move || {
            let length = link.read().as_ref().map_or(0, String::len);
            (length > LENGTH_SAFE)
                .then(|| {
                    view! {
                        <p class="small" data-testid="long-link">
                            {format!(
                                "This link is {length} characters long, and some chat apps \
                                 truncate links at {LENGTH_SAFE}. Send the script or an image \
                                 instead.",
                            )}
                        </p>
                    }
                })
        }}
        <Show when=move || !is_shareable()>
            <form class="copy-address" on:submit=on_submit data-testid="copy-address">
                <label>
                    "This link points to localhost, so it works only on your computer. To share \
                     it, enter the URL of a deployment that others can reach."
                    <input
                        type="text"
                        inputmode="url"
                        placeholder="https://fencepost.example.workers.dev"
                        prop:value=move || field.get()
                        on:input=move |event| field.set(event_target_value(&event))
                    />
                </label>
                <button class="button small" type="submit">"Use this URL"</button>
            </form>
            <p class="small" role="alert" hidden=move || error.get().is_empty()>{error}</p>
        </Show>
    }
}

#[component]
pub(super) fn Embed(url: Memo<Option<String>>, title: Signal<String>) -> impl IntoView {
    let embed_code = Memo::new(move |_| {
        let (url, title) = (escape_attribute(&url.get()?), escape_attribute(&title.get()));
        Some(format!(
            "<iframe src=\"{url}\" title=\"{title}\" width=\"720\" height=\"520\" style=\"max-width:100%;border:0\" loading=\"lazy\"></iframe>"
        ))
    });
    view! {
        <h2>"Embed"</h2>
        <p class="small soft">"Paste this HTML into your page. Readers can step through the scenario, simulated in \
         their browser."</p>
        <CopyField text=embed_code name="frame" />
    }
}

/// A read-only text field with a Copy button.
#[component]
fn CopyField(text: Memo<Option<String>>, name: &'static str) -> impl IntoView {
    let select = |event: web_sys::FocusEvent| {
        let field: web_sys::HtmlInputElement = event_target(&event);
        field.select();
    };
    let text = Signal::derive(move || text.get().unwrap_or_default());
    view! {
        <div class="copied-line">
            <input
                type="text"
                readonly
                class="mono"
                aria-label=name
                data-testid=format!("{name}-text")
                placeholder="Creating the link…"
                prop:value=move || text.get()
                on:focus=select
            />
            <CopyButton text />
        </div>
    }
}
