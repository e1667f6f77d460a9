//! A text without a script: its sections, and a list of them to choose from.

use leptos::prelude::*;
use lessons::article::{Article, Section};

use crate::arrival::{arrival, await_into};
use crate::browser::clipboard;
use crate::browser::tab_title::set_title;
use crate::client::api;
use crate::components::experiment;
use crate::components::header::Header;

/// `/in-our-system`, `/trial`
#[component]
pub(crate) fn ArticlePage(slug: &'static str) -> impl IntoView {
    let fetch = move || async move {
        let path = format!("/articles/{slug}.json");
        api::json_file::<Article>(&path).await
    };
    let article = arrival(fetch());
    let body = move || match article.get() {
        None => view! { <p class="soft" aria-busy="true">"Opening the page…"</p> }.into_any(),
        Some(Err(error)) => view! {
            <div class="notice inline" data-kind="amber" role="alert">
                <p><b>"This page did not load."</b> " " {error.to_string()}</p>
                <button
                    class="button small"
                    type="button"
                    on:click=move |_| await_into(article, fetch())
                >
                    "Try again"
                </button>
            </div>
        }
        .into_any(),
        Some(Ok(article)) => text(&article),
    };
    view! {
        <Header />
        <main
            id="main"
            class="reading"
            tabindex="-1"
            data-clipboard=clipboard::mark()
            on:click=|event| clipboard::copy_code_block(&event)
        >
            {body}
        </main>
    }
}

fn text(article: &Article) -> AnyView {
    set_title(&article.title);
    let contents = article.sections.iter().map(|section| {
        view! { <li><a href=format!("#{}", section.id)>{section.title.clone()}</a></li> }
    });
    let sections = article.sections.iter().map(|Section { id, title, html }| {
        view! {
            <section aria-labelledby=id.clone()>
                <h2 id=id.clone() class="serif">{title.clone()}</h2>
                <div class="text" node_ref=experiment::places() inner_html=html.clone()></div>
            </section>
        }
    });
    view! {
        <h1 class="serif">{article.title.clone()}</h1>
        <div class="text" inner_html=article.lead_html.clone()></div>
        <nav aria-label="On this page"><ul>{contents.collect_view()}</ul></nav>
        {sections.collect_view()}
        <p class="soft"><a href="/">"All lessons"</a></p>
    }
    .into_any()
}
