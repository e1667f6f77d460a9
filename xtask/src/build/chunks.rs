//! Splits the app's wasm into files that load on demand. See `frontend/src/chunks.rs`.
//!
//! A file is named after the chunks that need it, such as `app-room_tools.wasm`.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::progress;
use crate::project::Project;
use crate::setup::tools;

pub(super) const NAMES: [&str; 9] =
    ["running", "lesson", "panels", "simulator", "challenge", "room", "tools", "compiler", "sql"];

/// The script that the splitter generates to load the files.
const LOADER: &str = "__wasm_split.js";
const LOADER_IMPORT: &str = "import { fetchChunk as fetch } from \"chunk-source\";\n";

/// Writes `app.wasm`, the chunks' files and their loader to `folder`.
pub(super) fn split(project: &Project, wasm: &Path, folder: &Path) -> Result<()> {
    let mut command = project.command(tools::WASM_SPLIT.ensure(project)?);
    command.arg(wasm).arg(folder).args(["--out-name", "app"]);
    progress::run(project, "page: split the wasm", &mut command)?;
    let mut loader = fs::read_to_string(folder.join(LOADER))?;
    for (generated, name) in renames(&loader)? {
        fs::rename(folder.join(&generated), folder.join(&name))?;
        loader = loader.replace(&format!("./{generated}"), &format!("./{name}"));
    }
    Ok(fs::write(folder.join(LOADER), format!("{LOADER_IMPORT}{loader}"))?)
}

/// Pairs each generated file name with ours. The splitter numbers the shared files, and lists their
/// users only in the loader's comments.
fn renames(loader: &str) -> Result<Vec<(String, String)>> {
    let (mut pairs, mut comment) = (Vec::new(), None);
    for line in loader.lines() {
        if let Some(users) = line.strip_prefix("/* ").and_then(|rest| rest.strip_suffix(" */")) {
            comment = Some(users);
        }
        let url = line.split_once("URL(\"./").and_then(|(_, rest)| rest.split_once(".wasm"));
        let Some((stem, _)) = url else { continue };
        let users = comment
            .take()
            .or(stem.strip_prefix("split_"))
            .filter(|users| users.split(", ").all(|user| NAMES.contains(&user)))
            .with_context(|| format!("{stem}.wasm is for a chunk that {} lacks", file!()))?;
        pairs.push((format!("{stem}.wasm"), format!("app-{}.wasm", users.replace(", ", "_"))));
    }
    Ok(pairs)
}

/// The names of the chunks' files in `folder`, sorted. A development build has none.
pub(super) fn files(folder: &Path) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.retain(|name| name.starts_with("app-") && name.ends_with(".wasm"));
    names.sort();
    Ok(names)
}

pub(super) fn needs(chunk: &str, file: &str) -> bool {
    file.split(['-', '_', '.']).any(|user| user == chunk)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_named_after_their_users() {
        let loader = "/* room, tools */\nURL(\"./chunk_7.wasm\")\nURL(\"./split_room.wasm\")";
        let names: Vec<_> = renames(loader).unwrap().into_iter().map(|(_, name)| name).collect();
        assert_eq!(names, ["app-room_tools.wasm", "app-room.wasm"]);
        assert!(needs("tools", &names[0]) && !needs("tools", &names[1]));
    }

    #[test]
    fn a_file_with_unknown_users_fails_the_build() {
        assert!(renames("URL(\"./chunk_7.wasm\")").is_err());
        assert!(renames("URL(\"./split_other.wasm\")").is_err());
    }
}
