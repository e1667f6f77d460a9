//! Reads a lesson's folder. The files are not compiled in, so editing one recompiles nothing.

use std::fs;
use std::path::Path;

use super::Problems;
use crate::manifest;

/// The lessons' folders, relative to the repository root.
pub const FOLDER: &str = "lessons/course";

/// The files that an author writes for one lesson.
#[derive(Clone, Debug, Default)]
pub struct Source {
    /// The folder's name: `the-fence`.
    pub slug: &'static str,
    /// `text.md`
    pub markdown: String,
    /// `script.txt`
    pub script: String,
    /// `attempts.txt`: the runs of the repairs and what-ifs.
    pub attempts: Option<String>,
    /// `measure.txt`: a script whose steps are measured instead of animated.
    pub measure: Option<String>,
}

impl Source {
    /// Reads one lesson.
    pub fn read(slug: &'static str) -> Result<Self, Problems> {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(FOLDER).join(slug);
        let read = |name: &str| {
            fs::read_to_string(folder.join(name))
                .map_err(|error| Problems(vec![format!("{FOLDER}/{slug}/{name}: {error}")]))
        };
        let optional = |name: &str| folder.join(name).exists().then(|| read(name)).transpose();
        Ok(Self {
            slug,
            markdown: read("text.md")?,
            script: read("script.txt")?,
            attempts: optional("attempts.txt")?,
            measure: optional("measure.txt")?,
        })
    }

    /// Reads every lesson of the manifest, in course order.
    pub fn all() -> Result<Vec<Self>, Problems> {
        manifest::slugs().map(Self::read).collect()
    }
}
