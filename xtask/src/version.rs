//! The version and commit of a build.
//!
//! Invariant: the commit is never a compiler input. It is written into the finished script and
//! pages, so a new commit recompiles nothing.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::project::Project;

/// Replaced by [`label`] in every page.
pub(crate) const PLACEHOLDER: &str = "@VERSION@";
/// Starts the last line of the Worker's script. `/api/health` and the npm package read the value.
const ASSIGNMENT: &str = "\nglobalThis.FENCEPOST_COMMIT = ";
const HASH_DIGITS: usize = 7;

/// For example, `0.3.0 (1a2b3c4)`.
pub(crate) fn label(project: &Project) -> String {
    let version = env!("CARGO_PKG_VERSION");
    commit(project).map_or_else(|| version.to_owned(), |commit| format!("{version} ({commit})"))
}

/// Writes the commit into the Worker's script, replacing any earlier one.
pub(crate) fn stamp_worker(project: &Project, script: &Path) -> Result<()> {
    let old =
        fs::read_to_string(script).with_context(|| format!("cannot read {}", script.display()))?;
    let code = old.rsplit_once(ASSIGNMENT).map_or(old.as_str(), |(code, _)| code);
    let new = format!("{code}{ASSIGNMENT}{};\n", serde_json::to_string(&commit(project))?);
    if new != old {
        let staged = script.with_extension("next");
        fs::write(&staged, new)?;
        fs::rename(&staged, script)?;
    }
    Ok(())
}

/// The short commit hash, followed by `-dirty` if tracked files have changed.
fn commit(project: &Project) -> Option<String> {
    // Without this check, Git would describe any repository that contains an unpacked archive.
    if !project.path(".git").exists() {
        // `git archive` writes the hash into this file (`export-subst` in .gitattributes).
        let text = fs::read_to_string(project.path("xtask/commit.txt")).ok()?;
        let hash = text.get(..HASH_DIGITS)?;
        return hash.bytes().all(|byte| byte.is_ascii_hexdigit()).then(|| hash.to_owned());
    }
    let output = project
        .command("git")
        .args(["describe", "--always", "--dirty", "--exclude=*"])
        .arg(format!("--abbrev={HASH_DIGITS}"))
        .output()
        .ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::install;

    #[test]
    fn the_commit_comes_from_git_or_an_archive_or_is_unknown() {
        let root = std::env::temp_dir().join(format!("fencepost-version-{}", std::process::id()));
        install::remove(&root).unwrap();
        fs::create_dir_all(root.join("xtask")).unwrap();
        fs::write(root.join("xtask/commit.txt"), "$Format:%H$\n").unwrap();
        fs::write(root.join(".gitattributes"), include_str!("../../.gitattributes")).unwrap();
        let script = root.join("index.js");
        fs::write(&script, "code();").unwrap();
        let project = Project::at(&root);
        let shell = |line: &str| {
            let output = project.command("sh").args(["-ec", line]).output().unwrap();
            assert!(output.status.success(), "{output:?}");
            String::from_utf8(output.stdout).unwrap().trim().to_owned()
        };
        let stamped = || {
            stamp_worker(&project, &script).unwrap();
            fs::read_to_string(&script).unwrap()
        };
        assert_eq!(label(&project), env!("CARGO_PKG_VERSION"));
        assert_eq!(stamped(), format!("code();{ASSIGNMENT}null;\n"));

        let hash = shell(
            "git init -q; git config user.name t; git config user.email t@t
             git add xtask .gitattributes; git commit -qm one; git tag -am v1 v1
             git archive --prefix=archive/ HEAD | tar xf -; git rev-parse --short=7 HEAD",
        );
        assert_eq!(stamped(), format!("code();{ASSIGNMENT}\"{hash}\";\n"));

        shell("echo >> .gitattributes");
        assert_eq!(commit(&project), Some(format!("{hash}-dirty")));
        assert_eq!(commit(&Project::at(&root.join("archive"))), Some(hash));
        install::remove(&root).unwrap();
    }
}
