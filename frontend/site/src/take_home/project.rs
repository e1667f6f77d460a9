//! The source files of one reference Worker.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use super::read;
use super::safeguard::{self, Safeguard};

/// Each Durable Object's module, name and job, in the order that the menu lists them.
pub(super) const CLASSES: [(&str, &str, &str); 5] = [
    ("lease", "Lock service", "Grants a lease to one holder at a time, with a fencing token."),
    ("resource", "Fenced resource", "Rejects stale and duplicate writes."),
    ("shard", "Shard", "Orders the writes to a set of keys, without electing a leader."),
    ("account", "Account", "Votes and reserves funds as a participant in two-phase commit."),
    ("coordinator", "Transaction coordinator", "Decides once, and recovers after a crash."),
];

pub(super) struct Project {
    pub(super) language: &'static str,
    /// The folder in `lessons/examples`, and the argument to `fencepost init`.
    pub(super) slug: String,
    pub(super) url: String,
    pub(super) files: Vec<SourceFile>,
}

pub(super) struct SourceFile {
    /// Relative to the project.
    pub(super) path: String,
    /// The file's name in both languages, such as `lease`.
    pub(super) module: String,
    pub(super) url: String,
    pub(super) source: String,
    pub(super) safeguards: Vec<Safeguard>,
}

impl Project {
    /// Loads the files in `src`, the Wrangler config and the `manifest`.
    pub(super) fn load(root: &Path, language: &'static str, manifest: &str) -> Result<Self> {
        let slug = language.to_lowercase();
        let folder = format!("lessons/examples/{slug}/src");
        let mut files = Vec::new();
        for entry in
            fs::read_dir(root.join(&folder)).with_context(|| format!("cannot list {folder}"))?
        {
            let path = format!("src/{}", entry?.file_name().to_string_lossy());
            if path.ends_with(".rs") || path.ends_with(".ts") {
                files.push(SourceFile::load(root, &slug, &path)?);
            }
        }
        files.sort_by_key(|file| (file.class().unwrap_or(CLASSES.len()), file.path.clone()));
        for path in ["wrangler.toml", manifest] {
            files.push(SourceFile::load(root, &slug, path)?);
        }
        Ok(Self { language, url: format!("/examples/{slug}"), slug, files })
    }

    pub(super) fn file(&self, module: &str) -> Result<&SourceFile> {
        let file = self.files.iter().find(|file| file.module == module);
        file.with_context(|| format!("lessons/examples/{} has no module `{module}`", self.slug))
    }
}

impl SourceFile {
    fn load(root: &Path, project: &str, path: &str) -> Result<Self> {
        let source = read(root, &format!("lessons/examples/{project}/{path}"))?;
        let safeguards = safeguard::find_all(&source);
        let mut ids = BTreeSet::new();
        for Safeguard { id, label, .. } in &safeguards {
            ensure!(ids.insert(id), "{project}/{path} has two comments labeled `{label}`");
        }
        let module = match path.trim_start_matches("src/").split('.').next().unwrap_or(path) {
            "index" | "lib" => "router".to_owned(),
            stem => stem.to_lowercase(),
        };
        let url = format!("/examples/{project}/{module}");
        Ok(Self { path: path.to_owned(), module, url, source, safeguards })
    }

    pub(super) fn name(&self) -> &str {
        self.path.trim_start_matches("src/")
    }

    /// The file's index in [`CLASSES`].
    pub(super) fn class(&self) -> Option<usize> {
        CLASSES.iter().position(|(module, ..)| *module == self.module)
    }
}
