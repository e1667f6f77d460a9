//! A lesson as one readable page: introduction, steps, questions and debrief.

use std::collections::BTreeSet;

use anyhow::Result;
use askama::Template;
use lessons::catalog::track::Place;
use lessons::catalog::{self, Entry};
use lessons::lesson::{Attempts, Lesson, Listing, Prediction, PredictionOption};
use script::Script;

use crate::inline;
use crate::layout::{Kind, Page};

#[derive(Template)]
#[template(path = "lesson.html")]
struct LessonText<'a> {
    lesson: &'a Lesson,
    diagram_html: &'a str,
    start_label: &'a str,
    /// The code beside the introduction.
    listings: Vec<&'a Listing>,
    sections: Vec<Section<'a>>,
    next: Option<&'a Entry>,
    previous: Option<&'a Entry>,
}

/// A variant's description, or a step.
struct Section<'a> {
    /// The anchor that search results link to.
    id: String,
    title: &'a str,
    blocks_html: Vec<&'a str>,
    /// The code that no earlier section shows.
    listings: Vec<&'a Listing>,
    question: Option<Question<'a>>,
}

struct Question<'a> {
    html: &'a str,
    is_repair: bool,
    /// In display order.
    options: Vec<&'a PredictionOption>,
    diagram_html: &'a str,
    /// The code of the right fix, unless a step shows it.
    listings: Vec<&'a Listing>,
}

impl<'a> Question<'a> {
    fn new(prediction: &'a Prediction, lesson: &'a Lesson, diagram_html: &'a str) -> Self {
        let options = prediction.shown_order().into_iter().map(|index| &prediction.options[index]);
        let right = prediction.options.iter().position(|option| option.right);
        let variant = right.map(|index| Attempts::variant(&prediction.id, index));
        let steps = lesson.attempts.iter().flat_map(|attempts| &attempts.steps);
        let steps = steps.filter(|step| Some(&step.variant) == variant.as_ref());
        let is_new =
            |it: &&Listing| lesson.focus.iter().all(|step| !step.listings.contains(&it.id));
        Self {
            listings: steps.flat_map(|step| lesson.listings_of(step)).filter(is_new).collect(),
            html: &prediction.question_html,
            is_repair: prediction.is_repair(),
            options: options.collect(),
            diagram_html,
        }
    }
}

/// The two diagrams show the lesson's initial state and the answer to its first question.
pub(crate) fn page(
    lesson: &Lesson,
    catalog: &[Entry],
    initial_diagram: &str,
    answer_diagram: &str,
) -> Result<Page> {
    let entry = &lesson.entry;
    let place = Place::of(&entry.slug);
    let script = script::parse(&lesson.script)?;
    let text = LessonText {
        lesson,
        diagram_html: initial_diagram,
        start_label: lesson
            .immediate_action(&script, script.default_variant(), 1)
            .unwrap_or("Start"),
        listings: lesson.listings_at(script.default_variant(), 0),
        sections: sections(lesson, &script, answer_diagram),
        next: place.and_then(|place| catalog::find(catalog, place.next?)),
        previous: place.and_then(|place| catalog::find(catalog, place.previous?)),
    };
    let path = format!("lessons/{}", entry.slug);
    Ok(Page::new(Kind::Lesson, &path, &entry.label(), &entry.summary, text.render()?)
        .with_preload(&format!("/{path}.json")))
}

/// Lists the first variant's steps, then only what differs in each other variant.
fn sections<'a>(
    lesson: &'a Lesson,
    script: &Script,
    mut answer_diagram: &'a str,
) -> Vec<Section<'a>> {
    let (mut seen_steps, mut seen_questions) = (BTreeSet::new(), BTreeSet::new());
    let mut seen_listings = lesson.listings_at(script.default_variant(), 0);
    let mut sections = Vec::new();
    for (index, variant) in lesson.variants.iter().enumerate() {
        if index > 0 || lesson.then.is_none() {
            sections.push(Section {
                id: format!("text-{}", variant.id),
                title: &variant.title,
                blocks_html: vec![&variant.html],
                listings: Vec::new(),
                question: None,
            });
        }
        for (step, number) in script.steps_of(&variant.id).zip(1..) {
            let Some(prose) = lesson.step(&step.id) else { continue };
            let question = step
                .prediction(&variant.id)
                .and_then(|predict| prose.prediction(&predict.id))
                .filter(|prediction| seen_questions.insert(prediction.id.as_str()))
                .map(|prediction| {
                    Question::new(prediction, lesson, std::mem::take(&mut answer_diagram))
                });
            let common = seen_steps.insert(&prose.id).then_some(prose.html.as_str());
            let blocks_html: Vec<_> =
                common.into_iter().chain(prose.in_variant(&variant.id)).collect();
            if !blocks_html.is_empty() || question.is_some() {
                let id = format!("text-{}-{}", variant.id, prose.id);
                let mut listings = lesson.listings_at(&variant.id, number);
                listings.retain(|listing| !seen_listings.contains(listing));
                seen_listings.extend(&listings);
                sections.push(Section { id, title: &prose.title, blocks_html, listings, question });
            }
        }
    }
    sections
}
