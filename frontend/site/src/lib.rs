//! The static site generator. It runs natively, at build time.
//!
//! Every page is prerendered, so its text is readable before the wasm bundle loads, without
//! JavaScript, and in print. Interactive pages use the same markup as their Leptos views in
//! `frontend/src/pages`, so nothing moves when the bundle takes over. The browser test
//! `frontend/e2e/text.spec.mjs` compares the two.
//!
//! Pages refer to assets by plain names such as `/app.js`. The build adds content hashes.

mod challenges;
mod cli_download;
mod deployment;
mod docs;
mod inline;
mod layout;
mod lesson;
mod navigation;
pub mod openapi;
mod pages;
mod redirects;
pub mod releases;
mod search;
mod service_worker;
mod take_home;

use std::path::Path;

use anyhow::{Context as _, Result};
use lessons::publish::Course;

pub use service_worker::service_worker;

/// Generates the site from the repository at `root`: each file's path and contents.
pub fn generate(root: &Path) -> Result<Vec<(String, String)>> {
    let mut course = load_course()?;
    let outline = navigation::Outline::new(&course.lessons);
    let take_home = take_home::TakeHome::load(root, &course, &outline.catalog)?;
    for lesson in &mut course.lessons {
        take_home.extend_debrief(lesson)?;
        challenges::extend_debrief(&course.challenges, lesson)?;
    }
    let mut files = course.json_files()?;
    let mut pages = pages::all(root, &course, &outline)?;
    pages.extend(take_home.pages(root)?);
    pages.extend(challenges::pages(&course.challenges)?);
    for page in pages {
        files.push(page.into_file(&outline)?);
    }
    let manual = docs::manual(root, &outline)?;
    files.extend(manual.files);
    files.extend(deployment::scripts());
    files.extend([
        ("openapi.json".to_owned(), serde_json::to_string_pretty(&openapi::document())?),
        ("search.json".to_owned(), search::records(&course)),
        ("_headers".to_owned(), include_str!("../headers.txt").to_owned()),
        ("_redirects".to_owned(), redirects::file(manual.redirects)),
        ("again.js".to_owned(), include_str!("../scripts/again.js").to_owned()),
    ]);
    Ok(files)
}

/// Fails with every error in the lessons. It needs none of their generated files.
pub fn load_course() -> Result<Course> {
    Course::load().context("the course has errors")
}
