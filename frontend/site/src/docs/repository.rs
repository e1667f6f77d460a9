//! Publishes the repository files that the manual links to, on one page per folder.
//!
//! A page per file would take the site close to a temporary account's limit of 1,000 files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use askama::Template;

/// Files in deeper folders share the page of their ancestor at this depth.
const DEPTH_MAX: usize = 3;
/// A folder with fewer linked files shares the page of its top-level folder.
const OWN_PAGE_FILES_MIN: usize = 4;

#[derive(Template)]
#[template(path = "repository.html")]
struct FolderPage<'a> {
    /// Each file's path and text.
    files: Vec<(&'a str, String)>,
}

/// The linked files, by the path of their page without `.html`.
pub(super) struct Repository<'a>(BTreeMap<String, Vec<&'a str>>);

impl<'a> Repository<'a> {
    pub(super) fn new(paths: &BTreeSet<&'a str>) -> Self {
        let mut n_files = BTreeMap::<_, usize>::new();
        for path in paths {
            *n_files.entry(page(path, DEPTH_MAX)).or_default() += 1;
        }
        let mut pages = BTreeMap::<_, Vec<_>>::new();
        for &path in paths {
            let own = page(path, DEPTH_MAX);
            let page = if n_files[&own] < OWN_PAGE_FILES_MIN { page(path, 1) } else { own };
            pages.entry(page).or_default().push(path);
        }
        Self(pages)
    }

    /// Pairs of a file's own URL and its place on a page.
    pub(super) fn redirects(&self) -> Vec<(String, String)> {
        let mut redirects = Vec::new();
        for (page, paths) in &self.0 {
            redirects.extend(paths.iter().map(|path| (url(path), format!("/{page}#{path}"))));
        }
        redirects
    }

    pub(super) fn pages(&self, root: &Path) -> Result<Vec<(String, String)>> {
        let read = |path: &&'a str| {
            let text = fs::read_to_string(root.join(path))
                .with_context(|| format!("the manual links to {path}, which is not a text file"))?;
            Ok((*path, text))
        };
        let render = |(page, paths): (&String, &Vec<&'a str>)| {
            let files = paths.iter().map(read).collect::<Result<_>>()?;
            Ok((format!("{page}.html"), FolderPage { files }.render()?))
        };
        self.0.iter().map(render).collect()
    }
}

/// A file's permanent URL, which redirects to its page.
pub(super) fn url(path: &str) -> String {
    format!("/source/repository/{}.txt", flatten(path))
}

fn page(path: &str, depth: usize) -> String {
    let folder = path.rsplit_once('/').map_or("root", |(folder, _)| folder);
    format!("repository/{}", flatten(&folder.split('/').take(depth).collect::<Vec<_>>().join("/")))
}

/// The build skips hidden, `tests` and `build` folders, so a URL cannot mirror the path.
fn flatten(path: &str) -> String {
    path.trim_start_matches('.').replace('/', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_files_url_leads_to_its_page_which_a_small_folder_shares() {
        let paths = ["a/b/c/1", "a/b/c/2", "a/b/c/3", "a/b/c/d/4", "a/e/5", "x.toml"];
        let redirects = Repository::new(&paths.into()).redirects();
        for (from, to) in [
            ("a-b-c-d-4.txt", "a-b-c#a/b/c/d/4"),
            ("a-e-5.txt", "a#a/e/5"),
            ("x.toml.txt", "root#x.toml"),
        ] {
            let rule = (format!("/source/repository/{from}"), format!("/repository/{to}"));
            assert!(redirects.contains(&rule), "{redirects:?}");
        }
    }
}
