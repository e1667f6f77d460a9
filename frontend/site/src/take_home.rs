//! Publishes the reference Workers and the exercises, and links each lesson's debrief to them.
//!
//! Every link is resolved here, so a stale one fails the build.

mod examples;
mod exercises;
mod highlight;
mod listing;
mod project;
mod prose;
mod safeguard;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use askama::Template;
use lessons::catalog::Entry;
use lessons::lesson::Lesson;
use lessons::publish::Course;

use crate::inline;
use crate::layout::Page;
use examples::{Examples, Reference};
use exercises::Exercise;

/// The safeguards that each lesson explains, by lesson slug.
type LessonLinks = BTreeMap<String, Vec<Reference>>;

pub(crate) struct TakeHome<'a> {
    catalog: &'a [Entry],
    examples: Examples,
    exercises: Vec<Exercise<'a>>,
    links: LessonLinks,
}

#[derive(Template)]
#[template(path = "take_home/debrief.html")]
struct Debrief<'a> {
    /// Reference material must not interrupt a story.
    is_folded: bool,
    references: &'a [Reference],
    exercises: Vec<&'a Exercise<'a>>,
}

impl<'a> TakeHome<'a> {
    pub(crate) fn load(root: &Path, course: &Course, catalog: &'a [Entry]) -> Result<Self> {
        let examples = Examples::load(root)?;
        let links = resolve_links(course, &examples)?;
        Ok(Self { catalog, examples, exercises: exercises::load(root, catalog)?, links })
    }

    /// Appends links to the lesson's safeguards and exercises.
    pub(crate) fn extend_debrief(&self, lesson: &mut Lesson) -> Result<()> {
        let slug = &lesson.entry.slug;
        let debrief = Debrief {
            is_folded: lesson.entry.is_story(),
            references: self.links.get(slug).map_or(&[], Vec::as_slice),
            exercises: self
                .exercises
                .iter()
                .filter(|exercise| exercise.lesson.slug == *slug)
                .collect(),
        };
        Ok(debrief.render_into(&mut lesson.debrief_html)?)
    }

    pub(crate) fn pages(&self, root: &Path) -> Result<Vec<Page>> {
        let mut pages = self.examples.pages(root, self.catalog, &self.links)?;
        pages.extend(exercises::pages(root, &self.exercises)?);
        Ok(pages)
    }
}

fn resolve_links(course: &Course, examples: &Examples) -> Result<LessonLinks> {
    let mut links = LessonLinks::new();
    for (slug, targets) in &course.safeguards {
        let references: Result<_> = targets.iter().map(|target| examples.resolve(target)).collect();
        let references = references.with_context(|| format!("lesson `{slug}` has a stale link"))?;
        links.insert(slug.clone(), references);
    }
    Ok(links)
}

fn read(root: &Path, path: &str) -> Result<String> {
    let text =
        fs::read_to_string(root.join(path)).with_context(|| format!("cannot read {path}"))?;
    Ok(text.replace("\r\n", "\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stale_link_is_an_error() {
        let root = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
        let examples = Examples::load(root).unwrap();
        assert_eq!(examples.resolve("resource: Fencing check").unwrap().locations.len(), 2);
        for (target, cause) in [
            ("resource: Fencing", "src/resource.ts has no comment that starts with `// Fencing: `"),
            ("ledger: Fencing check", "no module `ledger`"),
            ("Fencing check", "expected `MODULE: LABEL`"),
        ] {
            let error = examples.resolve(target).err().unwrap().to_string();
            assert!(error.contains(cause), "{error}");
        }
    }
}
