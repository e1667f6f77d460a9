//! The pages under `/examples`: an overview, the API, and each project's README and files.

use std::path::Path;

use anyhow::{Context as _, Result};
use askama::Template;
use lessons::catalog::Entry;

use super::listing::Listing;
use super::project::{CLASSES, Project, SourceFile};
use super::{LessonLinks, prose, read};
use crate::cli_download::CLI;
use crate::layout::{Kind, Page};

const API_URL: &str = "/examples/api";
const DESCRIPTION: &str = "Leases, fencing tokens and two-phase commit as Durable Objects that \
     you can deploy, in TypeScript and Rust.";

pub(super) struct Examples {
    projects: [Project; 2],
}

/// A safeguard, and where each project implements it.
pub(super) struct Reference {
    module: String,
    pub(super) label: String,
    /// URLs and link texts.
    pub(super) locations: Vec<(String, String)>,
}

/// The menu around each page.
#[derive(Template)]
#[template(path = "take_home/examples.html")]
struct Frame<'a> {
    projects: &'a [Project],
    url: String,
    content_html: String,
}

#[derive(Template)]
#[template(path = "take_home/overview.html")]
struct Overview<'a> {
    projects: &'a [Project],
}

impl Overview<'_> {
    fn commands(&self, project: &Project) -> Listing<'static> {
        let slug = &project.slug;
        let commands = format!("{CLI} init {slug} my-worker\ncd my-worker\nnpm install\nnpm test");
        Listing::snippet(&commands, "sh")
    }
}

#[derive(Template)]
#[template(path = "take_home/source.html")]
struct Source<'a> {
    title: &'a str,
    language: &'a str,
    project_url: &'a str,
    projects: &'a [Project],
    file: &'a SourceFile,
    listing: Listing<'a>,
    lessons: Vec<&'a Entry>,
}

impl Examples {
    pub(super) fn load(root: &Path) -> Result<Self> {
        let typescript = Project::load(root, "TypeScript", "package.json")?;
        Ok(Self { projects: [typescript, Project::load(root, "Rust", "Cargo.toml")?] })
    }

    /// Finds a safeguard, such as `lease: Persistent counter`, in both projects.
    pub(super) fn resolve(&self, target: &str) -> Result<Reference> {
        let (module, label) = target
            .split_once(": ")
            .with_context(|| format!("expected `MODULE: LABEL`, found `{target}`"))?;
        let mut locations = Vec::new();
        for project in &self.projects {
            let file = project.file(module)?;
            let found =
                file.safeguards.iter().find(|safeguard| safeguard.label == label).with_context(
                    || format!("{} has no comment that starts with `// {label}: `", file.path),
                )?;
            let text = format!("{}:{}–{}", file.name(), found.first_line, found.last_line);
            locations.push((format!("{}#{}", file.url, found.id), text));
        }
        Ok(Reference { module: module.to_owned(), label: label.to_owned(), locations })
    }

    pub(super) fn pages(
        &self,
        root: &Path,
        catalog: &[Entry],
        links: &LessonLinks,
    ) -> Result<Vec<Page>> {
        let projects = &self.projects;
        let mut pages = vec![
            self.page("/examples", "Reference Workers", Overview { projects }.render()?)?,
            self.page(API_URL, "Reference Worker API", document(root, "API.md", &[])?)?,
        ];
        for Project { language, slug, url, files } in projects {
            let readme = document(root, &format!("{slug}/README.md"), files)?;
            pages.push(self.page(url, &format!("{language} reference Worker"), readme)?);
            for file in files {
                let title = match file.class() {
                    Some(index) => format!("{} in {language}", CLASSES[index].1),
                    None => format!("{} ({language})", file.name()),
                };
                let explains_file = |entry: &&Entry| {
                    let mut references = links.get(&entry.slug).into_iter().flatten();
                    references.any(|reference| reference.module == file.module)
                };
                let lessons = catalog.iter().filter(explains_file).collect();
                let listing =
                    Listing::file(&file.path, &file.source, "L").with_safeguards(&file.safeguards);
                let source = Source {
                    title: &title,
                    language,
                    project_url: url,
                    projects,
                    file,
                    listing,
                    lessons,
                };
                pages.push(self.page(&file.url, &title, source.render()?)?);
            }
        }
        Ok(pages)
    }

    fn page(&self, url: &str, title: &str, content_html: String) -> Result<Page> {
        let html =
            Frame { projects: &self.projects, url: url.to_owned(), content_html }.render()?;
        Ok(Page::new(Kind::Static, &url[1..], title, DESCRIPTION, html))
    }
}

/// Renders a Markdown file in `lessons/examples`, which may link to the API and to `files`.
fn document(root: &Path, name: &str, files: &[SourceFile]) -> Result<String> {
    let url_of = |target: &str| match target {
        "API.md" | "../API.md" => Some(API_URL.to_owned()),
        _ => files.iter().find(|file| file.path == target).map(|file| file.url.clone()),
    };
    let path = format!("lessons/examples/{name}");
    prose::render(&read(root, &path)?, &url_of).with_context(|| format!("cannot publish {path}"))
}
