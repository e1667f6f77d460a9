//! Names the papers that a lesson follows, and links to the page that describes them.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::papers::citation::{Paper, by_paper};

use crate::room::context::InRoom;

/// The papers and sections that the lesson covers.
pub(super) fn citations(lesson: &Lesson) -> AnyView {
    let papers = by_paper(&lesson.paper).into_iter().map(|(paper, sections)| {
        let name = link(paper, paper.name.to_owned());
        view! { {name} ", " <cite>{paper.title}</cite> {format!(": {sections}. ")} }
    });
    papers.collect_view().into_any()
}

/// A variant's title. The paper's version is a link that says which paper.
pub(super) fn variant_title(lesson: &Lesson, id: &str) -> AnyView {
    let variant = lesson.variants.iter().find(|variant| variant.id == id);
    let title = variant.map_or("", |variant| &variant.title);
    let paper = by_paper(&lesson.paper).into_iter().next();
    match paper.map(|(paper, _)| (paper, format!("{}'s version", paper.name))) {
        Some((paper, named)) if title == "Paper's version" || title == named => link(paper, named),
        _ => title.to_owned().into_any(),
    }
}

fn link(paper: Paper, text: String) -> AnyView {
    // In a room, open a new tab so that the room stays open.
    let target = use_context::<InRoom>().map(|_| "_blank");
    view! { <a href=format!("/claims#paper-{}", paper.id) target=target>{text}</a> }.into_any()
}
