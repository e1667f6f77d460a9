//! The screen for each kind of stop.

use frontend_core::stops::{is_challenge, kind};
use leptos::prelude::*;
use lessons::article::{Article, Section};
use protocol::ids::Name;
use room::plan::{Choices, Content, Stop};

use super::frame::{frame, unavailable};
use super::{challenge, closed, scenario};
use crate::chunks::lazy_view;
use crate::client::api;
use crate::client::lesson;
use crate::loading::{load_into, start_loading};
use crate::pages::lesson::LessonPlayer;
use crate::room::context::InRoom;
use crate::room::question::Question;
use crate::room::vote::{Solution, custom_vote};
use crate::room::widgets::{button, failed_load};

pub(super) fn screen(room: InRoom, Stop { title, content, .. }: Stop) -> AnyView {
    let kind = kind(&content);
    let body = match content {
        Content::Lesson(slug) if is_challenge(slug.as_str()) => {
            let slug = slug.to_string();
            return lazy_view!(challenge, |room: InRoom, slug: String| challenge::screen(
                room, slug
            ));
        }
        Content::Lesson(slug) => return lesson(room, slug),
        Content::Scenario(script) => return scenario::screen(room, title, &script),
        Content::Question(choices) => return frame(room, kind, question(room, &title, &choices)),
        Content::Article(slug) => article(slug),
        Content::Slide(text) => slide(&text),
    };
    frame(room, kind, view! { <h1 class="serif">{title}</h1> {body} }.into_any())
}

/// Each paragraph and each line is an element, so that a page can break between them.
pub(super) fn slide(text: &str) -> AnyView {
    let lines: Vec<_> = text.lines().collect();
    let paragraphs = lines.split(|line| line.trim().is_empty()).filter(|lines| !lines.is_empty());
    let line = |line: &&str| view! { <span dir="auto">{format!("{line}\n")}</span> };
    let paragraph = |lines: &[&str]| {
        view! { <p class="slide-text slide-lines">{lines.iter().map(line).collect_view()}</p> }
    };
    paragraphs.map(paragraph).collect_view().into_any()
}

fn lesson(room: InRoom, slug: Name) -> AnyView {
    let slug = StoredValue::new(slug.to_string());
    let lesson = start_loading(lesson::load(slug.get_value()));
    let retry = move || load_into(lesson, lesson::load(slug.get_value()));
    (move || match lesson.get() {
        None => closed::message("Loading the lesson…", ().into_any()),
        Some(Err(problem)) => unavailable(room, problem, button("Try again", retry)),
        // The room keeps the position. Without a slug, the browser's own progress is left alone.
        Some(Ok(lesson)) => view! { <LessonPlayer lesson slug=String::new() /> }.into_any(),
    })
    .into_any()
}

fn question(room: InRoom, text: &str, choices: &Choices) -> AnyView {
    let solution =
        Memo::new(move |_| match room.connection.workshop.get().stop.map(|stop| stop.content) {
            Some(Content::Question(Choices { correct: Some(index), .. })) => {
                Solution::Revealed(index.into())
            }
            _ => Solution::Hidden,
        });
    let card = custom_vote(room.connection, Question::custom(text, choices), solution);
    view! { <h1 class="sr-only">"Question"</h1> {card} }.into_any()
}

fn article(slug: Name) -> AnyView {
    let path = StoredValue::new(format!("/articles/{slug}.json"));
    let fetch = move || {
        let path = path.get_value();
        async move { api::json_file::<Article>(&path).await }
    };
    let article = start_loading(fetch());
    let link = |Section { id, title, .. }: &Section| {
        view! { <li><a href=format!("#{id}")>{title.clone()}</a></li> }.into_any()
    };
    let section = |Section { id, title, html }| {
        view! {
            <h2 id=id class="serif">{title}</h2>
            <div class="text" inner_html=html></div>
        }
    };
    (move || match article.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading the article…"</p> }.into_any(),
        Some(Err(error)) => failed_load(error.to_string(), move || load_into(article, fetch())),
        Some(Ok(Article { lead_html, sections, .. })) => {
            let links = sections.iter().map(link).collect_view();
            view! {
                <div class="reading">
                    <div class="text" inner_html=lead_html></div>
                    <nav aria-label="On this page"><ul>{links}</ul></nav>
                    {sections.into_iter().map(section).collect_view()}
                </div>
            }
            .into_any()
        }
    })
    .into_any()
}
