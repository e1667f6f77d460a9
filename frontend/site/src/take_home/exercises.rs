//! The pages under `/exercises`, generated from `lessons/exercises`.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use askama::Template;
use lessons::catalog::Entry;
use serde_json::Value;

use super::listing::Listing;
use super::{prose, read};
use crate::cli_download::CLI;
use crate::inline;
use crate::layout::{Kind, Page};

const FOLDER: &str = "lessons/exercises";
/// Where `fencepost exercise` writes the starter.
const LEARNER_FILE: &str = "src/index.ts";
const DESCRIPTION: &str = "Fix a bug in a Durable Object, then test your fix on the real runtime \
     under crashes and lost messages.";

pub(super) struct Exercise<'a> {
    pub(super) name: String,
    pub(super) title: String,
    pub(super) summary: String,
    pub(super) lesson: &'a Entry,
    /// Exercises on the same class share a contract.
    class: String,
}

#[derive(Template)]
#[template(path = "take_home/exercises.html")]
struct Index<'a> {
    url: &'a str,
    exercises: &'a [Exercise<'a>],
}

#[derive(Template)]
#[template(path = "take_home/exercise.html")]
struct ExercisePage<'a> {
    url: String,
    exercise: &'a Exercise<'a>,
    exercises: &'a [Exercise<'a>],
    task_html: String,
    commands: Listing<'a>,
    starter: Listing<'a>,
    contract_html: String,
    hints_html: Vec<String>,
    explanation_html: String,
    solution: Listing<'a>,
}

pub(super) fn load<'a>(root: &Path, catalog: &'a [Entry]) -> Result<Vec<Exercise<'a>>> {
    let path = format!("{FOLDER}/exercises.json");
    let entries: Vec<Value> = serde_json::from_str(&read(root, &path)?)
        .with_context(|| format!("cannot parse {path}"))?;
    let parse = |entry: &Value| {
        let field = |key: &str| {
            let text = entry[key].as_str().map(str::to_owned);
            text.with_context(|| format!("{path}: {entry} has no `{key}`"))
        };
        let slug = field("lesson")?;
        let lesson = catalog.iter().find(|lesson| lesson.slug == slug);
        Ok(Exercise {
            name: field("name")?,
            title: field("title")?,
            class: field("class")?,
            summary: field("summary")?,
            lesson: lesson.with_context(|| format!("{path}: there is no lesson `{slug}`"))?,
        })
    };
    entries.iter().map(parse).collect()
}

pub(super) fn pages(root: &Path, exercises: &[Exercise<'_>]) -> Result<Vec<Page>> {
    let index = Index { url: "/exercises", exercises }.render()?;
    let mut pages = vec![Page::new(Kind::Static, "exercises", "Exercises", DESCRIPTION, index)];
    for exercise in exercises {
        let page = page(root, exercise, exercises);
        pages.push(page.with_context(|| format!("cannot publish {FOLDER}/{}", exercise.name))?);
    }
    Ok(pages)
}

fn page(root: &Path, exercise: &Exercise<'_>, exercises: &[Exercise<'_>]) -> Result<Page> {
    let Exercise { name, title, summary, class, .. } = exercise;
    let file = |file: &str| read(root, &format!("{FOLDER}/{name}/{file}"));
    let contract = read(root, &format!("{FOLDER}/contracts/{class}.md"))?;
    let environment = read(root, &format!("{FOLDER}/environment.md"))?;
    let render = |markdown: &str| prose::render(markdown, &|_| None);
    let commands = format!("{CLI} exercise {name} {name}\n{CLI} check {name} --watch");
    let page = ExercisePage {
        url: format!("/exercises/{name}"),
        exercise,
        exercises,
        task_html: render(&file("task.md")?)?,
        commands: Listing::snippet(&commands, "sh"),
        starter: Listing::file(LEARNER_FILE, &file("starter.ts")?, "L"),
        contract_html: render(&contract)? + &render(&environment)?,
        hints_html: hints(&file("hints.md")?)?.map(render).collect::<Result<_>>()?,
        explanation_html: render(&file("solution.md")?)?,
        solution: Listing::file(LEARNER_FILE, &file("solution.ts")?, "solution-L"),
    };
    let (path, title) = (format!("exercises/{name}"), format!("Exercise: {title}"));
    Ok(Page::new(Kind::Static, &path, &title, summary, page.render()?))
}

/// The text below each `## Hint N` heading.
fn hints(markdown: &str) -> Result<impl Iterator<Item = &str>> {
    ensure!(markdown.starts_with("## Hint"), "hints.md must start with `## Hint 1`");
    Ok(markdown.split("\n## ").filter_map(|section| Some(section.split_once('\n')?.1)))
}
