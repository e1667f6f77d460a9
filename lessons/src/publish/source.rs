//! Reads a lesson's folder. The files are not compiled in, so editing one recompiles nothing.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use script::with_model_files;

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
    /// The files in `models`, by name.
    pub models: BTreeMap<String, String>,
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
        let mut models = BTreeMap::new();
        for entry in fs::read_dir(folder.join("models")).into_iter().flatten().flatten() {
            let name = entry.file_name().to_string_lossy().into_owned();
            if entry.path().extension().is_some_and(|extension| extension == "ts") {
                models.insert(name.clone(), read(&format!("models/{name}"))?);
            }
        }
        let with_models = |text: String| with_model_files(&text, |name| models.get(name).cloned());
        Ok(Self {
            slug,
            markdown: read("text.md")?,
            script: with_models(read("script.txt")?),
            attempts: optional("attempts.txt")?.map(with_models),
            measure: optional("measure.txt")?,
            models,
        })
    }

    /// Reads every lesson of the manifest, in course order.
    pub fn all() -> Result<Vec<Self>, Problems> {
        manifest::slugs().map(Self::read).collect()
    }
}
