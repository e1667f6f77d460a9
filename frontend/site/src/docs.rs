//! Publishes the manual in `docs/` at `/docs`, as static HTML.
//!
//! `docs/README.md` is the index, and its sections and links set the groups and order of the menu.
//! A broken link fails the build.

mod markdown;
mod repository;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use askama::Template;

use crate::layout::{Kind, Page};
use crate::navigation::Outline;
use markdown::{Document, INDEX, Link};
use repository::Repository;

#[derive(Template)]
#[template(path = "docs.html")]
struct DocsPage<'a> {
    document: &'a Document,
    menu: &'a [MenuEntry<'a>],
}

struct MenuEntry<'a> {
    page: &'a Document,
    /// The title of the group that starts with this page.
    group: Option<&'a str>,
}

pub(crate) struct Manual {
    /// The manual's pages, and those of the repository files that they link to.
    pub(crate) files: Vec<(String, String)>,
    /// From each of those files' URLs to its page.
    pub(crate) redirects: Vec<(String, String)>,
}

pub(crate) fn manual(root: &Path, outline: &Outline) -> Result<Manual> {
    let documents = read(root)?;
    let problems = broken_links(root, &documents);
    ensure!(problems.is_empty(), "{}", problems.join("\n"));
    let menu = menu(&documents)?;
    let mut files = Vec::new();
    let mut sources = BTreeSet::new();
    for MenuEntry { page: document, .. } in &menu {
        let main = DocsPage { document, menu: &menu }.render()?;
        let page =
            Page::new(Kind::Static, &document.url[1..], &document.title, &document.summary, main);
        files.push(page.into_file(outline)?);
        sources.extend(document.links.iter().map(|link| link.path.as_str()));
    }
    sources.retain(|path| !path.starts_with("docs/"));
    let repository = Repository::new(&sources);
    files.extend(repository.pages(root)?);
    Ok(Manual { files, redirects: repository.redirects() })
}

/// Reads the manual and the project's README, keyed by repository path.
fn read(root: &Path) -> Result<BTreeMap<String, Document>> {
    let mut paths = vec!["README.md".to_owned()];
    for entry in fs::read_dir(root.join("docs")).context("cannot list docs/")? {
        paths.push(format!("docs/{}", entry?.file_name().to_string_lossy()));
    }
    paths.retain(|path| path.ends_with(".md"));
    let parse = |path: String| {
        let text =
            fs::read_to_string(root.join(&path)).with_context(|| format!("cannot read {path}"))?;
        let document = Document::parse(&path, &text);
        Ok((path, document))
    };
    paths.into_iter().map(parse).collect()
}

fn menu(documents: &BTreeMap<String, Document>) -> Result<Vec<MenuEntry<'_>>> {
    let index = documents.get(INDEX).with_context(|| format!("{INDEX} is missing"))?;
    let mut menu = BTreeMap::from([(0, MenuEntry { page: index, group: None })]);
    for (path, page) in documents {
        if path.starts_with("docs/") && path != INDEX {
            let position = index.links.iter().position(|link| link.path == *path);
            let position = position.with_context(|| format!("add a link to {path} in {INDEX}"))?;
            let section = index.sections().find(|section| section.first_link == position);
            let group = section.map(|section| section.text.as_str());
            menu.insert(position + 1, MenuEntry { page, group });
        }
    }
    Ok(menu.into_values().collect())
}

fn broken_links(root: &Path, documents: &BTreeMap<String, Document>) -> Vec<String> {
    let mut problems = Vec::new();
    for (from, document) in documents {
        for Link { path, anchor } in &document.links {
            match (documents.get(path), anchor) {
                (None, _) if !root.join(path).exists() => {
                    problems.push(format!("{from} links to {path}, which does not exist"));
                }
                (Some(target), Some(id))
                    if !target.headings.iter().any(|heading| heading.id == *id) =>
                {
                    problems.push(format!("{from} links to {path}, which has no heading #{id}"));
                }
                _ => {}
            }
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

    #[test]
    fn the_manual_has_no_broken_links() {
        let files = manual(Path::new(ROOT), &Outline::default()).unwrap().files;
        assert!(files.iter().any(|(path, _)| path == "docs.html"));
    }

    #[test]
    fn the_menu_has_the_groups_and_order_of_the_index() {
        let documents = [
            (INDEX, "# Docs\n## Learn\n[c](c.md) [a](a.md)\n## Host\n[b](b.md)"),
            ("docs/a.md", "# A"),
            ("docs/b.md", "# B"),
            ("docs/c.md", "# C"),
        ];
        let documents =
            documents.map(|(path, text)| (path.to_owned(), Document::parse(path, text))).into();
        let menu = menu(&documents).unwrap();
        let menu: Vec<_> = menu.iter().map(|entry| (entry.group, &*entry.page.title)).collect();
        assert_eq!(menu, [(None, "Docs"), (Some("Learn"), "C"), (None, "A"), (Some("Host"), "B")]);
    }

    #[test]
    fn missing_files_headings_and_menu_entries_are_reported() {
        let documents = [
            (INDEX, "# Docs\n[a](#docs) [b](#no) [c](no.md) [d](../Cargo.toml)"),
            ("docs/x.md", "# X"),
        ];
        let documents =
            documents.map(|(path, text)| (path.to_owned(), Document::parse(path, text))).into();
        assert_eq!(
            broken_links(Path::new(ROOT), &documents),
            [
                "docs/README.md links to docs/README.md, which has no heading #no",
                "docs/README.md links to docs/no.md, which does not exist",
            ]
        );
        assert_eq!(
            menu(&documents).err().unwrap().to_string(),
            "add a link to docs/x.md in docs/README.md"
        );
    }
}
