//! The table of stages, and the stages that only check source code.

use anyhow::Result;

use crate::build;
use crate::report::Report;
use crate::setup::tools;
use crate::test::context::{Context, Tier};
use crate::test::{rust, web_lint, workerd};
use Lane::{Background, Foreground};

type Run = fn(&Context<'_>) -> Result<Report>;

/// A whole tier runs its two lanes side by side, and each lane runs one stage at a time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Lane {
    /// The checks that find the most common mistakes, the build, and the tests that start a server.
    Foreground,
    /// Gets only the CPU time that the foreground leaves, so no result may depend on timing.
    Background,
}

pub(super) struct Stage {
    pub(super) name: &'static str,
    /// The tiers that run it. The weekly tier also runs the stages of the other two.
    pub(super) tiers: &'static [Tier],
    pub(super) lane: Lane,
    pub(super) description: &'static str,
    /// Whether `--test` can select individual tests in this stage.
    pub(super) has_names: bool,
    pub(super) run: Run,
}

const QUICK: &[Tier] = &[Tier::Quick];
const EXTENDED: &[Tier] = &[Tier::Extended];
const WEEKLY: &[Tier] = &[Tier::Weekly];
const BOTH: &[Tier] = &[Tier::Quick, Tier::Extended];

const fn check(
    name: &'static str,
    tiers: &'static [Tier],
    lane: Lane,
    description: &'static str,
    run: Run,
) -> Stage {
    Stage { name, tiers, lane, description, has_names: false, run }
}

const fn tests(
    name: &'static str,
    tiers: &'static [Tier],
    lane: Lane,
    description: &'static str,
    run: Run,
) -> Stage {
    Stage { name, tiers, lane, description, has_names: true, run }
}

/// The stages, in the order that they run.
pub(super) const STAGES: &[Stage] = &[
    check("format", QUICK, Foreground, "the code is formatted", format),
    check("lint", BOTH, Foreground, "oxlint, stylelint, prettier, tsc and clippy", lint),
    tests("unit", BOTH, Background, "unit and integration tests", rust::unit),
    tests("gate", QUICK, Background, "what each crate may depend on", rust::gate),
    tests("golden", QUICK, Background, "every lesson's script in the simulator", rust::golden),
    tests("docs", EXTENDED, Background, "documentation examples, and rustdoc", rust::docs),
    tests("model", EXTENDED, Background, "model checks, and the challenges", rust::model),
    check("tools", EXTENDED, Background, "clippy on the build tools", lint_tools),
    check("build", EXTENDED, Foreground, "release build and size budgets", workerd::build),
    tests("examples", EXTENDED, Foreground, "the reference Workers on workerd", workerd::examples),
    tests("recipes", EXTENDED, Foreground, "the recipes on PostgreSQL and Redis", workerd::recipes),
    tests("live", BOTH, Foreground, "lessons and other scripts on workerd", workerd::live),
    tests("worker", BOTH, Foreground, "the Worker on workerd", workerd::worker),
    tests("deploy", EXTENDED, Foreground, "the npm package, and mock deploys", workerd::deploy),
    tests("browser", BOTH, Foreground, "the site in a browser", workerd::browser),
    check("checker", WEEKLY, Foreground, "the exercise checker's programs and mutants", checker),
];

fn format(context: &Context<'_>) -> Result<Report> {
    let mut report = Report::default();
    for (label, workspace) in [("cargo fmt", ""), ("cargo fmt (build tools)", tools::WORKSPACE)] {
        let mut command = context.cargo();
        command.current_dir(context.project.path(workspace)).args(["fmt", "--all", "--check"]);
        report += context.check(label, &mut command)?;
    }
    Ok(report)
}

fn lint(context: &Context<'_>) -> Result<Report> {
    let mut report = Report::default();
    if context.includes(Tier::Quick) {
        report += web_lint::check(context)?;
    }
    if context.includes(Tier::Extended) {
        report += clippy(context, "clippy", "")?;
    }
    Ok(report)
}

fn lint_tools(context: &Context<'_>) -> Result<Report> {
    clippy(context, "clippy (build tools)", tools::WORKSPACE)
}

fn clippy(context: &Context<'_>, label: &str, workspace: &str) -> Result<Report> {
    let mut command = context.cargo();
    command.current_dir(context.project.path(workspace));
    // Lint natively only: no code is wasm-specific, and a second target adds a minute. Flags after
    // `--` apply only to workspace crates, so dependencies are not rebuilt.
    command.args(["clippy", "--workspace", "--all-targets", "--", "--deny", "warnings"]);
    context.check(label, &mut command)
}

fn checker(context: &Context<'_>) -> Result<Report> {
    build::checker::compile(context.project)?;
    let mut report = Report::default();
    for (label, script) in [("regression programs", "all.mjs"), ("mutants", "mutants.mjs")] {
        let mut command = context.project.command("node");
        command.arg(context.project.path("cli/tests/exercises").join(script));
        report += context.check(label, &mut command)?;
    }
    Ok(report)
}
