//! The terms in `glossary.toml`, shown as tooltips in lessons and listed on `/glossary`.

use std::cmp::Reverse;
use std::sync::LazyLock;

use serde::Deserialize;

use crate::article::anchor;
use crate::lesson::{Lesson, adapt_for_learner};
use crate::papers::claim::Place;
use script::parse;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    term: Vec<Term>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Term {
    name: String,
    /// Other names that a search for the term may use.
    #[serde(default)]
    aliases: Vec<String>,
    definition: String,
    lesson: String,
    /// Absent if the introduction, a variant's text or the debrief teaches the term.
    step: Option<String>,
    /// The word also has an everyday meaning, so it gets no tooltip.
    #[serde(default)]
    ambiguous: bool,
}

static FILE: LazyLock<Result<File, toml::de::Error>> =
    LazyLock::new(|| toml::from_str(include_str!("../../glossary.toml")));

/// A term on the glossary page.
#[derive(Clone, Debug)]
pub struct GlossaryEntry {
    /// The anchor on the page.
    pub id: String,
    /// The term.
    pub name: String,
    /// Its abbreviations and other names.
    pub aliases: Vec<String>,
    /// Its definition, as plain text.
    pub definition: String,
    /// The URL of the lesson step that teaches it.
    pub url: String,
    /// The titles of that lesson and step.
    pub location: String,
}

/// Returns the terms in alphabetical order, or every problem with them.
pub(super) fn entries(lessons: &[Lesson]) -> Result<Vec<GlossaryEntry>, Vec<String>> {
    let file = FILE.as_ref().map_err(|error| vec![format!("glossary.toml: {error}")])?;
    let (mut entries, mut problems) = (Vec::new(), Vec::new());
    for term in &file.term {
        match entry(term, lessons) {
            Ok(entry) => entries.push(entry),
            Err(problem) => problems.push(format!("glossary.toml: {}: {problem}", term.name)),
        }
    }
    entries.sort_by(|a, b| a.id.cmp(&b.id));
    let duplicates = entries.windows(2).filter(|pair| pair[0].id == pair[1].id);
    problems
        .extend(duplicates.map(|pair| format!("glossary.toml: {} is defined twice", pair[0].name)));
    if problems.is_empty() { Ok(entries) } else { Err(problems) }
}

fn entry(term: &Term, lessons: &[Lesson]) -> Result<GlossaryEntry, String> {
    let slug = &term.lesson;
    let lesson = lessons.iter().find(|lesson| lesson.entry.slug == *slug);
    let lesson = lesson.ok_or_else(|| format!("there is no lesson {slug}"))?;
    let title = &lesson.entry.title;
    let (url, location, html) = match &term.step {
        None => {
            let variants: String =
                lesson.variants.iter().map(|variant| variant.html.as_str()).collect();
            let html = format!("{}{variants}{}", lesson.intro_html, lesson.debrief_html);
            (format!("/lessons/{slug}"), title.clone(), html)
        }
        Some(id) => {
            // The link opens the lesson as a learner plays it, in which goals replace some steps.
            let mut script = parse(&lesson.script).map_err(|error| error.to_string())?;
            let (variant, _) = script.find_step(script.default_variant(), id).unwrap_or_default();
            if let Some(goal) = lesson.goals.iter().find(|goal| goal.replaces(variant, id)) {
                return Err(format!("the goal {} replaces step {id}; name that goal", goal.id));
            }
            let lesson = &mut lesson.clone();
            adapt_for_learner(&mut script, lesson);
            let found = script.find_step(script.default_variant(), id).zip(lesson.step(id));
            let ((variant, _), step) =
                found.ok_or_else(|| format!("a learner has no step {id} in {slug}"))?;
            let place =
                Place { lesson: slug.clone(), variant: variant.to_owned(), step: id.clone() };
            let answers = step.predictions.iter().flat_map(|question| &question.options);
            let explanations: String = answers.map(|it| it.explanation_html.as_str()).collect();
            let mut html = explanations + &step.html + step.in_variant(variant).unwrap_or_default();
            html.extend(
                lesson.goals.iter().filter(|it| it.id == *id).map(|it| it.won_html.as_str()),
            );
            (place.url(), format!("{title} › {}", step.title), html)
        }
    };
    // Tags are skipped because tooltips hold the definitions of other terms.
    let text: String = html.split(['<', '>']).step_by(2).collect();
    if !anchor(&text).contains(&anchor(&term.name)) {
        return Err(format!("the text at {url} does not use this term"));
    }
    Ok(GlossaryEntry {
        id: anchor(&term.name),
        name: term.name.clone(),
        aliases: term.aliases.clone(),
        definition: term.definition.clone(),
        url,
        location,
    })
}

/// Splits text into parts, and attaches a definition to the first use of each term not in `seen`.
pub(super) fn annotate<'a>(
    mut text: &'a str,
    seen: &mut Vec<&'static str>,
) -> Vec<(&'a str, Option<&'static str>)> {
    // `entries` reports a syntax error in the file.
    let terms = FILE.as_ref().map_or(&[][..], |file| &file.term);
    let mut parts = Vec::new();
    while let Some((at, term)) = first_term(text, terms) {
        let end = at + term.name.len();
        let is_new = !term.ambiguous && !seen.contains(&term.name.as_str());
        seen.push(&term.name);
        parts.push((&text[..at], None));
        parts.push((&text[at..end], is_new.then_some(term.definition.as_str())));
        text = &text[end..];
    }
    parts.push((text, None));
    parts
}

/// Finds the leftmost whole-word match. The longest term wins a tie.
fn first_term<'a>(text: &str, terms: &'a [Term]) -> Option<(usize, &'a Term)> {
    let is_whole_word = |at: usize, length: usize| {
        !text[..at].ends_with(char::is_alphanumeric)
            && !text[at + length..].starts_with(char::is_alphanumeric)
    };
    terms
        .iter()
        .flat_map(|term| text.match_indices(&term.name).map(move |(at, _)| (at, term)))
        .filter(|(at, term)| is_whole_word(*at, term.name.len()))
        .min_by_key(|(at, term)| (*at, Reverse(term.name.len())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::Course;

    #[test]
    fn only_the_first_use_of_a_term_is_annotated() {
        let text = "Shards, a shard, a lease authority, that lease authority, its lease; a shard.";
        let mut seen = Vec::new();
        let parts = annotate(text, &mut seen);
        let marked = parts.iter().map(|(part, definition)| match definition {
            Some(_) => format!("[{part}]"),
            None => (*part).to_owned(),
        });
        assert_eq!(
            marked.collect::<String>(),
            "Shards, a [shard], a [lease authority], that lease authority, its [lease]; a shard."
        );
        assert!(annotate("Another shard.", &mut seen).iter().all(|part| part.1.is_none()));
    }

    #[test]
    fn a_term_must_link_to_a_step_that_uses_it() {
        let lessons = Course::load().unwrap().lessons;
        let link = |name: &str, step: &str| {
            let term = Term {
                name: name.into(),
                aliases: Vec::new(),
                definition: String::new(),
                lesson: "the-paused-holder".into(),
                step: Some(step.into()),
                ambiguous: false,
            };
            entry(&term, &lessons).map(|entry| entry.url)
        };
        assert_eq!(
            link("lost update", "lose-deposit").unwrap(),
            "/lessons/the-paused-holder?rules=unguarded&step=lose-deposit"
        );
        assert!(link("process pause", "pause").unwrap_err().ends_with("name that goal"));
        assert!(link("saga", "repair").unwrap_err().ends_with("does not use this term"));
        assert_eq!(
            link("lease", "no").unwrap_err(),
            "a learner has no step no in the-paused-holder"
        );
    }
}
