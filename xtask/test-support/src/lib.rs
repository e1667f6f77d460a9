//! What the tests of several crates share.

pub mod sweep;

use std::path::{Path, PathBuf};
use std::{env, fs};

/// The files and subfolders in a folder, sorted. It skips hidden ones, which macOS and editors leave
/// in any folder.
pub fn entries(folder: &Path) -> Vec<PathBuf> {
    let mut paths: Vec<PathBuf> = fs::read_dir(folder)
        .and_then(Iterator::collect::<Result<Vec<_>, _>>)
        .unwrap_or_else(|error| panic!("cannot list {}: {error}", folder.display()))
        .into_iter()
        .filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'))
        .map(|entry| entry.path())
        .collect();
    paths.sort();
    paths
}

/// The [`entries`] that have this extension. It panics if there are none, because a test that loops
/// over them would check nothing.
pub fn files(folder: impl AsRef<Path>, extension: &str) -> Vec<PathBuf> {
    let folder = folder.as_ref();
    let mut files = entries(folder);
    files.retain(|path| path.extension().is_some_and(|found| found == extension));
    assert!(!files.is_empty(), "{} has no .{extension} file", folder.display());
    files
}

/// The name and the path of each folder in `parent` that has this file. It panics if there are none.
pub fn folders_with(parent: impl AsRef<Path>, file: &str) -> Vec<(String, PathBuf)> {
    let parent = parent.as_ref();
    let named = |path: PathBuf| Some((path.file_name()?.to_str()?.to_owned(), path));
    let found = entries(parent).into_iter().filter(|path| path.join(file).exists());
    let folders: Vec<_> = found.filter_map(named).collect();
    assert!(!folders.is_empty(), "no folder in {} has {file}", parent.display());
    folders
}

/// The folders of the lessons, and of the test scripts for object kinds that no lesson covers.
pub fn script_folders() -> impl Iterator<Item = (String, PathBuf)> {
    let lessons = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons");
    let below = move |parent| folders_with(lessons.join(parent), "script.txt");
    ["course", "tests/scripts"].into_iter().flat_map(below)
}

/// Keeps a generated file equal to `text`. With `UPDATE_GOLDEN` set, this writes it.
#[track_caller]
pub fn assert_current(path: impl AsRef<Path>, text: &str) {
    let path = path.as_ref();
    if !fs::read_to_string(path).is_ok_and(|stored| stored == text) {
        let (file, may_write) = (path.display(), env::var_os("UPDATE_GOLDEN").is_some());
        assert!(may_write, "{file} is outdated: run with UPDATE_GOLDEN=1, and read the diff");
        fs::write(path, text).unwrap_or_else(|error| panic!("cannot write {file}: {error}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_files_and_other_extensions_are_skipped() {
        let folder = env::temp_dir().join(format!("fencepost-files-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        for name in ["b.txt", "a.txt", ".DS_Store", "._a.txt", "a.txt~"] {
            fs::write(folder.join(name), "").unwrap();
        }
        assert_eq!(files(&folder, "txt"), ["a.txt", "b.txt"].map(|name| folder.join(name)));
        fs::remove_dir_all(&folder).unwrap();
    }
}
