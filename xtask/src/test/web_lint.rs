//! Lints JavaScript, TypeScript and CSS, except the files in `xtask/lint/exempt.txt`.
//!
//! The settings are where editors find them: in `package.json`, and through `tsconfig.json`.

use anyhow::{Context as _, Result, ensure};

use crate::progress;
use crate::project::Project;
use crate::report::Report;
use crate::test::context::Context;

const EXEMPT: &str = include_str!("../../lint/exempt.txt");

/// The global types of workerd conflict with those of Node and browsers, so there are two projects.
const TYPESCRIPT_PROJECTS: [&str; 2] = ["tsconfig.json", "tsconfig.workers.json"];

pub(super) fn check(context: &Context<'_>) -> Result<Report> {
    let project = context.project;
    let scripts = files(project, &["*.js", "*.[cm]js", "*.ts", "*.[cm]ts"])?;
    let styles = files(project, &["*.css"])?;
    let mut report = Report::default();
    for (tool, flag, files) in [
        ("oxlint", "--deny-warnings", &scripts),
        ("stylelint", "--max-warnings=0", &styles),
        ("prettier", "--check", &[&scripts[..], &styles].concat()),
    ] {
        if !files.is_empty() {
            let mut command = project.command(project.node_bin(tool));
            report += context.check(tool, command.arg(flag).args(files))?;
        }
    }
    for name in TYPESCRIPT_PROJECTS {
        report += check_types(project, name)?;
    }
    Ok(report)
}

/// Lists the files to check, including those not yet added to Git.
fn files(project: &Project, patterns: &[&str]) -> Result<Vec<String>> {
    let output = project
        .command("git")
        .args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"])
        .args(patterns)
        .output()
        .context("could not run git")?;
    ensure!(output.status.success(), "git ls-files: {}", String::from_utf8_lossy(&output.stderr));
    let paths = String::from_utf8(output.stdout)?;
    let paths = paths.split('\0').filter(|path| !is_exempt(path) && project.path(path).is_file());
    Ok(paths.map(str::to_owned).collect())
}

fn is_exempt(path: &str) -> bool {
    EXEMPT.lines().any(|line| line == path)
}

fn check_types(project: &Project, name: &str) -> Result<Report> {
    let mut command = project.command(project.node_bin("tsc"));
    command.args(["--pretty", "false", "--project"]).arg(project.path("xtask/lint").join(name));
    let output = command.output().context("could not run tsc")?;
    let diagnostics = String::from_utf8_lossy(&output.stdout);
    ensure!(
        output.status.success() || !diagnostics.is_empty(),
        "tsc failed: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    let errors = errors_in_checked_files(&diagnostics);
    let mark = if errors.is_empty() { '✓' } else { '✗' };
    progress::line(&format!("  {mark} tsc ({name})"));
    errors.iter().for_each(|error| progress::line(&format!("    {error}")));
    Ok(Report::of_check("tsc", errors.is_empty(), &errors.join("\n")))
}

/// Drops the diagnostics for exempt files, which `tsc` must read because new files import them.
fn errors_in_checked_files(diagnostics: &str) -> Vec<&str> {
    let errors = diagnostics.lines().filter(|line| !line.is_empty() && !line.starts_with(' '));
    errors.filter(|line| !line.split_once('(').is_some_and(|(path, _)| is_exempt(path))).collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn only_errors_in_exempt_files_are_ignored() {
        let output =
            "worker/server.mjs(1,1): error TS1\n  detail\nnew.mjs(2,2): error TS2\nerror TS3";
        assert_eq!(errors_in_checked_files(output), ["new.mjs(2,2): error TS2", "error TS3"]);
    }

    #[test]
    fn every_exempt_file_exists() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        for path in EXEMPT.lines().filter(|line| line.starts_with(char::is_alphabetic)) {
            assert!(root.join(path).is_file(), "remove {path} from xtask/lint/exempt.txt");
        }
    }
}
