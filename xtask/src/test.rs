//! `cargo xtask test`: every check in the project. CI runs exactly this.
//!
//! All stages run even if one fails. The last line is `N passed, N failed`.
//!
//! Only browser and packaging tests get a rerun. The `worker` and `live` stages assert durability
//! and invariants, where a rerun would hide a real race.

mod javascript;
mod node;
mod rust;
mod schedule;

use std::env;
use std::path::Path;
use std::process::Command;
use std::sync::OnceLock;
use std::time::Instant;

use anyhow::{Error, Result, bail};

use crate::build;
use crate::build::sizes;
use crate::install;
use crate::progress;
use crate::project::{Priority, Profile, Project};
use crate::release::deploy;
use crate::release::package;
use crate::report::Report;
use crate::runtime::TestServer;
use crate::setup;
use crate::setup::browsers;
use crate::setup::{postgres, redis};
use crate::smoke;
use crate::test::node::NodeTests;
use crate::test::schedule::Finished;
use crate::test::schedule::Phase::{self, Background, First, Foreground, Last};

type Run = fn(&Context<'_>) -> Result<Report>;

struct Stage {
    name: &'static str,
    /// Shown in `--help`.
    description: &'static str,
    /// Whether `--test` can select individual tests in this stage.
    has_names: bool,
    phase: Phase,
    run: Run,
}

const fn check(name: &'static str, phase: Phase, description: &'static str, run: Run) -> Stage {
    Stage { name, description, has_names: false, phase, run }
}

const fn tests(name: &'static str, phase: Phase, description: &'static str, run: Run) -> Stage {
    Stage { name, description, has_names: true, phase, run }
}

/// The stages, in the order that `--only` runs them.
const STAGES: &[Stage] = &[
    check("format", First, "the code is formatted", format),
    check("lint", First, "clippy, oxlint, prettier and tsc", lint),
    tests("unit", Last, "unit and integration tests", unit),
    tests("model", Background, "exhaustive model checks", model),
    tests("golden", Background, "every lesson's script in the simulator", golden),
    tests("docs", Background, "rustdoc without warnings, and its examples", docs),
    tests("gate", Last, "what each crate may depend on", gate),
    check("build", Foreground, "release build and size budgets", build_release),
    tests("deploy", Foreground, "the npm package, and deploys to a mock account", dry_run),
    tests("worker", Foreground, "the Worker on the real runtime", worker),
    tests("examples", Foreground, "the reference Workers on the real runtime", examples),
    tests(
        "live",
        Foreground,
        "lessons, challenges and generated scripts on the real runtime",
        live,
    ),
    tests("browser", Foreground, "the site in a browser", browser),
];

/// Lists the stages for `test --help`.
pub(crate) fn stages_help() -> String {
    let lines = STAGES.iter().map(|stage| format!("\n  {:<9}{}", stage.name, stage.description));
    format!("Stages:{}", lines.collect::<String>())
}

struct Context<'a> {
    project: &'a Project,
    profile: Profile,
    /// Run only the tests whose names contain this text.
    filter: Option<&'a str>,
    is_full_run: bool,
    priority: Priority,
    /// The path of this executable, read before any stage can relink it.
    xtask: &'a Path,
    /// The result of the build, once a stage has needed it.
    built: &'a OnceLock<Result<(), String>>,
}

impl Context<'_> {
    /// Builds the project once per run.
    fn ensure_build(&self) -> Result<()> {
        let Self { project, profile, .. } = *self;
        let build = || build::prepare(project, profile)?.install(project, profile);
        let built = self.built.get_or_init(|| build().map_err(|error| format!("{error:#}")));
        built.clone().map_err(Error::msg)
    }

    fn cargo(&self) -> Command {
        let mut command = self.project.cargo_at(self.priority);
        if self.is_full_run {
            // Both slow down a cold build. They stay on for `--only`, which is used while debugging.
            command.env("CARGO_INCREMENTAL", "0").env("CARGO_PROFILE_TEST_DEBUG", "false");
        }
        command
    }

    fn check(&self, label: &str, command: &mut Command) -> Result<Report> {
        let outcome = progress::attempt(self.project, label, command)?;
        if !outcome.success {
            progress::show_output(&outcome);
        }
        Ok(Report::of_check(label, outcome.success, &outcome.output))
    }

    fn cargo_test(&self, label: &str, mut command: Command) -> Result<Report> {
        if let Some(filter) = self.filter {
            command.args(["--", filter]);
        }
        let outcome = progress::attempt(self.project, label, &mut command)?;
        if !outcome.success {
            progress::show_output(&outcome);
        }
        Ok(rust::read(&outcome.output).or_failed(label, outcome.success, &outcome.output))
    }
}

/// Runs all stages, or those in `only`. `filter` selects tests by name.
pub(crate) fn test(
    project: &Project,
    profile: Profile,
    only: Option<&str>,
    filter: Option<&str>,
) -> Result<()> {
    let started_at = Instant::now();
    let chosen = choose(only, filter.is_some())?;
    setup::ensure(project)?;
    if chosen.iter().any(|stage| stage.name == "browser") {
        browsers::install_in_background(project);
    }
    let context = Context {
        project,
        profile,
        filter,
        is_full_run: only.is_none() && filter.is_none(),
        priority: Priority::Normal,
        xtask: &env::current_exe()?,
        built: &OnceLock::new(),
    };
    let mut total = Report::default();
    let (mut recap, mut times) = (String::new(), Vec::new());
    for Finished { name, report, took } in schedule::run(&context, &chosen) {
        times.push(format!("{name} {took}"));
        recap += &report.recap(name);
        total += report;
    }
    let all = progress::seconds(started_at.elapsed());
    progress::line(&format!("\n{all} total: {}", times.join(" · ")));
    if !recap.is_empty() {
        progress::line(&format!("\n{}", recap.trim_end()));
    }
    if !total.failures.is_empty() {
        progress::line(
            "\nto run one test: cargo xtask test --only STAGE --test 'PART OF ITS NAME'",
        );
    }
    if total == Report::default() {
        bail!("no test has `{}` in its name", filter.unwrap_or_default());
    }
    if !total.flaky.is_empty() {
        progress::line(&format!("flaky (passed only on a rerun): {}", total.flaky.len()));
    }
    progress::line(&total.to_string());
    if !total.failures.is_empty() {
        // Exit without an error message, so that the summary stays the last line.
        std::process::exit(1);
    }
    Ok(())
}

fn choose(only: Option<&str>, needs_names: bool) -> Result<Vec<&'static Stage>> {
    let wanted: Vec<&str> =
        only.map(|only| only.split(',').map(str::trim).collect()).unwrap_or_default();
    for name in &wanted {
        let known: Vec<&str> = STAGES.iter().map(|stage| stage.name).collect();
        if !known.contains(name) {
            bail!("unknown stage `{name}`; choose from {}", known.join(", "));
        }
    }
    let is_chosen = |stage: &&Stage| {
        (only.is_none() || wanted.contains(&stage.name)) && (stage.has_names || !needs_names)
    };
    Ok(STAGES.iter().filter(is_chosen).collect())
}

fn format(context: &Context<'_>) -> Result<Report> {
    let mut command = context.project.cargo();
    context.check("cargo fmt", command.args(["fmt", "--all", "--check"]))
}

fn lint(context: &Context<'_>) -> Result<Report> {
    let mut command = context.cargo();
    // Lint natively only: no code is wasm-specific, and a second target adds a minute. Flags after
    // `--` apply only to workspace crates, so dependencies are not rebuilt.
    command.args(["clippy", "--workspace", "--all-targets", "--", "--deny", "warnings"]);
    let mut report = context.check("clippy", &mut command)?;
    report += javascript::check(context.project)?;
    Ok(report)
}

fn unit(context: &Context<'_>) -> Result<Report> {
    let mut command = rust::unit(context)?;
    command.env("POSTGRES_BIN", postgres::ensure(context.project)?);
    redis::ensure(context.project)?;
    context.cargo_test("unit tests", command)
}

fn model(context: &Context<'_>) -> Result<Report> {
    context.cargo_test("model tests", rust::named(context, "model")?)
}

fn golden(context: &Context<'_>) -> Result<Report> {
    context.cargo_test("golden tests", rust::named(context, "golden")?)
}

fn gate(context: &Context<'_>) -> Result<Report> {
    context.cargo_test("dependency gate", rust::named(context, "dependencies")?)
}

fn docs(context: &Context<'_>) -> Result<Report> {
    let mut report = context.cargo_test("documentation tests", rust::docs(context)?)?;
    if context.filter.is_none() {
        report += context.check("rustdoc", &mut rust::rustdoc(context))?;
    }
    Ok(report)
}

fn build_release(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    if context.profile == Profile::Release {
        sizes::report(context.project)?;
    }
    Ok(Report { passed: 1, ..Report::default() })
}

fn dry_run(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    // Stale output could hide a missing file.
    install::remove(&context.project.scratch("dry-run"))?;
    let mut command = deploy::command(context.project);
    command.arg("--dry-run").arg("--outdir").arg(context.project.scratch("dry-run"));
    if context.profile == Profile::Dev {
        command
            .arg(context.project.worker_build(Profile::Dev).join("index.js"))
            .arg("--assets")
            .arg(context.project.dist(Profile::Dev));
    }
    let mut report = context.check("wrangler deploy --dry-run", &mut command)?;
    let mut command = context.project.command("node");
    command
        .arg(context.project.path("worker/tests/uploaded.mjs"))
        .arg(context.project.scratch("dry-run"))
        .arg(context.project.dist(context.profile));
    report += context.check("start of what would be uploaded", &mut command)?;
    let folder = package::assemble(context.project, context.profile)?;
    let mut command = context.project.wrangler();
    command.args(["deploy", "--dry-run"]).current_dir(&folder);
    report += context.check("wrangler deploy --dry-run of the package", &mut command)?;
    package::pack(context.project, &folder)?;
    let Context { project, profile, filter, .. } = *context;
    let tests = NodeTests { project, profile, folder: "cli/tests", ending: ".test.mjs" };
    report += tests.run("CLI tests", filter, |_| ())?;
    let tests = NodeTests { folder: "cli/tests/package", ..tests };
    let chromium = browsers::ensure(project)?;
    let with_browser = |command: &mut Command| _ = command.env("CHROMIUM", &chromium);
    let packaged = tests.run("package tests", filter, with_browser)?;
    report += packaged.retried(|failure| tests.run_alone(failure, with_browser).unwrap_or(false));
    // `cargo xtask deploy` always uses the release build. It runs last, because it assembles the
    // package again.
    if profile == Profile::Release {
        let tests = NodeTests { folder: "cli/tests/checkout", ..tests };
        report += tests.run("deploy from the checkout", filter, |command| {
            command.env("XTASK", context.xtask);
        })?;
    }
    Ok(report)
}

fn worker(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let Context { project, profile, filter, .. } = *context;
    let tests = NodeTests { project, profile, folder: "worker/tests", ending: ".test.mjs" };
    let postgres = postgres::ensure(project)?;
    tests.run("worker tests", filter, |command| {
        command.env("POSTGRES_BIN", &postgres);
    })
}

fn examples(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let Context { project, profile, filter, .. } = *context;
    let mut report = Report::default();
    for language in build::examples::LANGUAGES {
        let folder = &build::examples::compile(project, profile, language)?;
        let tests = NodeTests { project, profile, folder, ending: ".test.mjs" };
        report += tests.run(&format!("{language} example: tests"), filter, |_| ())?;
    }
    Ok(report)
}

fn live(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let server = TestServer::start(context.project, context.profile)?;
    let mut report = run_smoke(context, "lesson scripts", &[server.url()], context.filter)?;
    if context.filter.is_none() {
        let mut command = context.project.command(context.xtask);
        report += run_scripts(
            context,
            "differential test",
            command.args(["differential", server.url()]),
        )?;
    }
    drop(server);
    // The golden stage covers reordering for every lesson. One lesson here tests the option itself.
    let one_lesson = context.filter.or(Some("the-decision-you-make-twice"));
    for (mode, lesson) in [("--evict", context.filter), ("--latency", one_lesson)] {
        let args: &[&str] =
            if context.profile == Profile::Dev { &[mode, "--dev"] } else { &[mode] };
        report += run_smoke(context, &format!("lesson scripts with {mode}"), args, lesson)?;
    }
    Ok(report)
}

fn run_smoke(
    context: &Context<'_>,
    label: &str,
    args: &[&str],
    lesson: Option<&str>,
) -> Result<Report> {
    let mut command = context.project.command(context.xtask);
    command.arg("smoke").args(args);
    if let Some(lesson) = lesson {
        command.args(["--lesson", lesson]);
    }
    run_scripts(context, label, &mut command)
}

/// Runs a command that prints its results as `smoke` does.
fn run_scripts(context: &Context<'_>, label: &str, command: &mut Command) -> Result<Report> {
    let outcome = progress::attempt(context.project, label, command)?;
    if !outcome.success {
        progress::show_output(&outcome);
    }
    Ok(smoke::read(&outcome.output).or_failed(label, outcome.success, &outcome.output))
}

fn browser(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let Context { project, profile, filter, .. } = *context;
    let chromium = browsers::ensure(project)?;
    let tests = NodeTests { project, profile, folder: "frontend/e2e", ending: ".spec.mjs" };
    let visit = |server: &TestServer, command: &mut Command| {
        command.env("CHROMIUM", &chromium).env("FENCEPOST_URL", server.url());
    };
    let server = TestServer::start(project, profile)?;
    let report = tests.run("browser tests", filter, |command| visit(&server, command))?;
    drop(server);
    Ok(report.retried(|failure| {
        let server = TestServer::start(project, profile);
        let again =
            server.and_then(|server| tests.run_alone(failure, |command| visit(&server, command)));
        again.unwrap_or(false)
    }))
}
