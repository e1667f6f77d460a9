//! `cargo xtask package --branch NAME`: commits the built package to a separate branch, for `npx`
//! with a Git URL and for the Deploy to Cloudflare button, whose builders lack Rust.
//!
//! Invariant: the work tree and index are untouched, and the branch only fast-forwards.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};

use crate::install;
use crate::progress;
use crate::project::Project;

/// Parses `--repository`. The button supports only these two hosts.
pub(crate) fn parse_repository(url: &str) -> Result<String> {
    let hosts = ["https://github.com/", "https://gitlab.com/"];
    let path = hosts.iter().find_map(|host| url.strip_prefix(host)).unwrap_or_default();
    let is_plain = path.chars().all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c));
    ensure!(
        is_plain && path.split('/').filter(|segment| !segment.is_empty()).count() >= 2,
        "use a URL such as https://github.com/OWNER/NAME, on github.com or gitlab.com"
    );
    Ok(url.to_owned())
}

pub(crate) fn commit(project: &Project, folder: &Path, branch: &str) -> Result<()> {
    let name = format!("refs/heads/{branch}");
    git(project, &["check-ref-format", &name])
        .with_context(|| format!("`{branch}` is not a valid branch name"))?;
    let current = git(project, &["symbolic-ref", "--quiet", "HEAD"]).unwrap_or_default();
    ensure!(current != name, "{branch} is checked out here: choose another branch");

    let index_dir = project.scratch("release-index");
    install::remove(&index_dir)?;
    fs::create_dir_all(&index_dir)?;
    let index = index_dir.join("index");
    let git_dir = git(project, &["rev-parse", "--absolute-git-dir"])?;
    let mut add = command(project, &["add", "--all", "--force", "."]);
    add.current_dir(folder).env("GIT_DIR", git_dir).env("GIT_WORK_TREE", folder);
    read(add.env("GIT_INDEX_FILE", &index))?;
    let tree = read(command(project, &["write-tree"]).env("GIT_INDEX_FILE", &index))?;
    install::remove(&index_dir)?;

    let parent = git(project, &["rev-parse", "--verify", "--quiet", &name]).ok();
    if let Some(parent) = &parent
        && git(project, &["rev-parse", &format!("{parent}^{{tree}}")])? == tree
    {
        progress::line(&format!("{branch} is already up to date"));
        return Ok(());
    }
    let source = git(project, &["rev-parse", "--short", "HEAD"])?;
    let message = format!("release: built from {source}");
    let mut commit = vec!["commit-tree", &tree, "-m", &message];
    if let Some(parent) = &parent {
        // Preserves the branch's history, including manual commits.
        commit.extend(["-p", parent]);
    }
    let commit = git(project, &commit)?;
    git(project, &["update-ref", &name, &commit, parent.as_deref().unwrap_or_default()])?;
    let address = project.path("");
    progress::line(&format!(
        "committed the package to {branch}\nnpx --allow-git=all 'git+file://{}#{branch}'",
        address.display().to_string().trim_end_matches('/')
    ));
    Ok(())
}

fn command(project: &Project, args: &[&str]) -> Command {
    let mut command = project.command("git");
    command.current_dir(project.path("")).args(args);
    command
}

/// Runs Git and returns its trimmed output.
fn git(project: &Project, args: &[&str]) -> Result<String> {
    read(&mut command(project, args))
}

fn read(command: &mut Command) -> Result<String> {
    let output = command.output().context("could not run git")?;
    if !output.status.success() {
        bail!("git: {}", String::from_utf8_lossy(&output.stderr).trim());
    }
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_button_needs_a_repository_on_github_or_gitlab() {
        for (url, is_valid) in [
            ("https://github.com/a/b", true),
            ("https://github.com/a/b/tree/release", true),
            ("https://gitlab.com/a/b", true),
            ("https://github.com/a/", false),
            ("https://github.com/a/b)", false),
            ("https://example.test/a/b", false),
            ("a/b", false),
        ] {
            assert_eq!(parse_repository(url).is_ok(), is_valid, "{url}");
        }
    }

    #[test]
    fn a_branch_gets_the_package_and_nothing_else_changes() {
        let root = std::env::temp_dir().join(format!("fencepost-branch-{}", std::process::id()));
        install::remove(&root).unwrap();
        let folder = root.join(".fencepost/package");
        fs::create_dir_all(&folder).unwrap();
        let project = Project::at(&root);
        let run = |args: &str| git(&project, &args.split(' ').collect::<Vec<_>>());
        run("init --quiet --initial-branch=main").unwrap();
        for (name, value) in [("name", "t"), ("email", "t@t")] {
            git(&project, &["config", &format!("user.{name}"), value]).unwrap();
        }
        fs::write(root.join(".gitignore"), ".fencepost\n").unwrap();
        run("add .").unwrap();
        run("commit --quiet -m one").unwrap();
        fs::write(root.join("staged"), "").unwrap();
        run("add staged").unwrap();
        let before = (run("status --porcelain").unwrap(), run("rev-parse HEAD").unwrap());

        fs::write(folder.join("package.json"), "{}").unwrap();
        for n_commits in [1, 1] {
            commit(&project, &folder, "release").unwrap();
            assert_eq!(run("rev-list --count release").unwrap(), n_commits.to_string());
        }
        fs::write(folder.join("package.json"), "{ }").unwrap();
        commit(&project, &folder, "release").unwrap();
        assert_eq!(run("rev-list --count release").unwrap(), "2");
        assert_eq!(run("ls-tree --name-only release").unwrap(), "package.json");
        assert_eq!((run("status --porcelain").unwrap(), run("rev-parse HEAD").unwrap()), before);

        for (name, why) in [("main", "is checked out here"), ("a..b", "is not a valid branch name")]
        {
            let error = commit(&project, &folder, name).unwrap_err();
            assert!(format!("{error:#}").contains(why), "{error:#}");
        }
        install::remove(&root).unwrap();
    }
}
