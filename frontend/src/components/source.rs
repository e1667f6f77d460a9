//! The handler that ran, with the line that decided lit.
//!
//! The text is the very file that was compiled, served under `/source/`; the line is the one
//! that names the event's rule.

use std::cell::RefCell;
use std::collections::BTreeMap;

use leptos::html::Div;
use leptos::prelude::*;
use lessons::lesson::source_url;
use protocol::trace::DecidedBy;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

use crate::arrival::await_into;
use crate::browser::scroll;
use crate::explain::excerpt::{Line, Token, excerpt, line_of};

thread_local! {
    /// Files fetched so far; they do not change while the page lives.
    static FILES: RefCell<BTreeMap<String, String>> = const { RefCell::new(BTreeMap::new()) };
}

/// The handler that ran, with the line that decided lit.
#[component]
pub fn Source(
    /// The line that decided; `None` when the event was not decided by a rule.
    #[prop(into)]
    decided_by: Signal<Option<DecidedBy>>,
    /// Whether it can be seen now.
    #[prop(into)]
    is_shown: Signal<bool>,
) -> impl IntoView {
    let url = Memo::new(move |_| decided_by.get().map(|decided_by| source_url(&decided_by.file)));
    let file = RwSignal::new(None);
    let ask = move |url: Option<String>| {
        if let Some(url) = url {
            await_into(file, async move {
                let text = fetch(&url).await;
                (url, text)
            });
        }
    };
    Effect::new(move |_| ask(url.get()));
    let panel = NodeRef::<Div>::new();
    Effect::new(move |_| {
        decided_by.track();
        file.track();
        if let (true, Some(panel)) = (is_shown.get(), panel.get()) {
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
                // What arrives late, when another file is wanted, is not for this event.
                let arrived = file.get().filter(|(arrived, _)| Some(arrived) == url.get().as_ref());
                match arrived {
                    None => view! { <p class="panel-empty" aria-busy="true">"Loading the source…"</p> }.into_any(),
                    Some((_, Err(problem))) => view! {
                        <p class="panel-empty">
                            {format!("Could not load {} ({problem}). ", decided_by.file)}
                            <button type="button" class="link-button" on:click=move |_| ask(url.get_untracked())>"Try again"</button>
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
    if let Some(known) = FILES.with_borrow(|files| files.get(url).cloned()) {
        return Ok(known);
    }
    let no_network = |_| "network error".to_owned();
    let response = JsFuture::from(window().fetch_with_str(url)).await.map_err(no_network)?;
    let response: web_sys::Response = response.dyn_into().map_err(no_network)?;
    if !response.ok() {
        return Err(format!("HTTP {}", response.status()));
    }
    let text = JsFuture::from(response.text().map_err(no_network)?).await.map_err(no_network)?;
    let text = text.as_string().unwrap_or_default();
    FILES.with_borrow_mut(|files| files.insert(url.to_owned(), text.clone()));
    Ok(text)
}

fn draw(decided_by: &DecidedBy, text: &str) -> AnyView {
    let lit = line_of(text, decided_by);
    let lines: Vec<_> = excerpt(text, lit).into_iter().map(|line| draw_line(line, lit)).collect();
    view! {
        <p class="source-place mono">{format!("{}:{lit}", decided_by.file)}</p>
        <p class="source-rule">"Decided by rule "<code>{decided_by.rule.clone()}</code></p>
        <div class="source-scroll" tabindex="0" role="region" aria-label="Handler source code">
            <pre class="code">{lines}</pre>
        </div>
    }
    .into_any()
}

fn draw_line(line: Line, lit: u32) -> AnyView {
    let is_lit = line.number == lit;
    // The condition that leads to the line, when it stands on the line before.
    let is_condition =
        line.number + 1 == lit && line.tokens.last().is_some_and(|(_, text)| text.ends_with('{'));
    let tokens: Vec<_> = line
        .tokens
        .into_iter()
        .map(|(token, text)| match token {
            Token::Plain => text.into_any(),
            Token::Comment => view! { <span class="c">{text}</span> }.into_any(),
            Token::Text => view! { <span class="s">{text}</span> }.into_any(),
            Token::Keyword => view! { <span class="k">{text}</span> }.into_any(),
            Token::Type => view! { <span class="t">{text}</span> }.into_any(),
            Token::Number => view! { <span class="n">{text}</span> }.into_any(),
        })
        .collect();
    view! {
        <span class="code-line" class:lit=is_lit class:condition=is_condition>
            <span class="code-number" aria-hidden="true">{line.number}</span>
            {is_lit.then(|| view! { <span class="sr-only">"Deciding line: "</span> })}
            <span class="code-text">{tokens}</span>
        </span>
    }
    .into_any()
}
