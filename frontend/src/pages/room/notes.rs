//! `/room/{code}/notes`: what one takes home. It is made of what this browser has kept, and needs the
//! room no more.

use leptos::prelude::*;
use lessons::lesson::{Lesson, Prediction};
use wasm_bindgen::JsCast as _;

use crate::arrival::arrival;
use crate::browser::storage::{self, Vote};
use crate::browser::tab_title::set_title;
use crate::components::header::Header;
use crate::pages::lesson;

/// What one predicted, what happened, and what to take away.
#[component]
pub(crate) fn NotesPage(code: String) -> impl IntoView {
    set_title("Your workshop notes");
    let votes = storage::votes(&code);
    let mut slugs: Vec<String> = Vec::new();
    for vote in &votes {
        if !slugs.contains(&vote.lesson) {
            slugs.push(vote.lesson.clone());
        }
    }
    let is_empty = slugs.is_empty();
    let part = move |slug: String| {
        let votes: Vec<Vote> = votes.iter().filter(|vote| vote.lesson == slug).cloned().collect();
        let lesson = arrival(lesson::load(slug));
        move || match lesson.get() {
            None => view! { <p class="soft" aria-busy="true">"Loading…"</p> }.into_any(),
            Some(Err(problem)) => view! { <p role="alert">{problem}</p> }.into_any(),
            Some(Ok(lesson)) => of_lesson(&lesson, &votes),
        }
    };
    let parts = slugs.into_iter().map(part).collect_view();
    let node = NodeRef::<leptos::html::Div>::new();
    view! {
        <Header />
        <main id="main" class="reading" tabindex="-1">
            <h1 class="serif">"Your workshop notes"</h1>
            <p class="soft">
                {format!("From room {}. These notes are stored only in this browser.", code.to_uppercase())}
            </p>
            {if is_empty {
                view! {
                    <p class="serif">
                        "You have not voted in this room yet. Each question you vote on appears \
                         here with its answer."
                    </p>
                }
                    .into_any()
            } else {
                view! {
                    <button class="button" type="button" on:click=move |_| save(node)>"Download notes"</button>
                }
                    .into_any()
            }}
            <div class="taken-home" node_ref=node>
                {parts}
                <h2 class="serif">"Continue on your own"</h2>
                <p class="serif">
                    <a href="/in-our-system">"Production recipes"</a>
                    " has SQL for your own database, and "
                    <a href="/">"the home page"</a>
                    " lists every lesson."
                </p>
            </div>
        </main>
    }
}

fn of_lesson(lesson: &Lesson, votes: &[Vote]) -> AnyView {
    let answers = votes.iter().filter_map(|vote| {
        let step = lesson.step(&vote.step)?;
        Some(of_question(step.prediction(&vote.question)?, vote))
    });
    let answers = answers.collect_view();
    view! {
        <section>
            <h2 class="serif">{lesson.entry.title.clone()}</h2>
            {answers}
            <div class="text" inner_html=lesson.debrief_html.clone()></div>
        </section>
    }
    .into_any()
}

fn of_question(question: &Prediction, vote: &Vote) -> AnyView {
    let mine = question.options.get(vote.option);
    let right = question.options.iter().find(|option| option.right);
    let is_right = mine.is_some_and(|mine| mine.right);
    let said = mine.map(|mine| mine.text_html.clone()).unwrap_or_default();
    let happened = right.map(|right| (right.text_html.clone(), right.explanation_html.clone()));
    let (text, why) = happened.unwrap_or_default();
    let address = format!("/lessons/{}?rules={}&step={}", vote.lesson, vote.variant, vote.step);
    view! {
        <div class="taken">
            <p><b inner_html=question.question_html.clone()></b></p>
            <p>
                {if is_right { "You chose the lesson's answer: " } else { "You chose: " }}
                <span inner_html=said></span>
            </p>
            {(!is_right).then(|| view! { <p>"The lesson's answer: " <span inner_html=text></span></p> })}
            <div class="soft" inner_html=why></div>
            <p><a href=address>"Run this step again"</a></p>
        </div>
    }
    .into_any()
}

/// The same as a file that opens anywhere, with links to this copy.
fn save(node: NodeRef<leptos::html::Div>) {
    let Some(text) = node.get_untracked().map(|node| node.inner_html()) else { return };
    let origin = web_sys::window().and_then(|window| window.location().origin().ok());
    let base = origin.unwrap_or_default();
    let html = format!(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>Fencepost workshop notes</title>\
         <base href=\"{base}/\"><body style=\"max-width:42rem;margin:2rem auto;padding:0 1rem;font:1rem/1.5 \
         system-ui\">{text}</body></html>"
    );
    let data = String::from(js_sys::encode_uri_component(&html));
    let Ok(link) = document().create_element("a") else { return };
    let _ = link.set_attribute("href", &format!("data:text/html;charset=utf-8,{data}"));
    let _ = link.set_attribute("download", "fencepost.html");
    if let Ok(link) = link.dyn_into::<web_sys::HtmlElement>() {
        link.click();
    }
}
