//! The stages that run the build on workerd.

use std::fs;

use anyhow::Result;

use crate::build::{self, sizes};
use crate::install;
use crate::project::Profile;
use crate::release::{deploy, package};
use crate::report::Report;
use crate::runtime::TestServer;
use crate::setup::{browsers, postgres, servers};
use crate::smoke;
use crate::test::context::{Context, Tier};
use crate::test::node::{Listed, NodeTests};

/// The Worker's tests in the extended tier. They kill the runtime, load it, or wait for timeouts.
const SLOW_WORKER_TESTS: &[&str] = &[
    "delivery.test.mjs",
    "durability.test.mjs",
    "fuzz.test.mjs",
    "healing.test.mjs",
    "killed-writes.test.mjs",
    "lab.test.mjs",
    "limits.test.mjs",
    "load.test.mjs",
    "metering.test.mjs",
    "own-program.test.mjs",
    "rest.test.mjs",
    "room-limits.test.mjs",
];

/// The browser tests in the quick tier: one journey through each main page.
const JOURNEYS: &[Listed<'_>] = &[
    ("challenges.spec.mjs", "a learner breaks a challenge, sees it confirmed live, and fixes it"),
    ("running.spec.mjs", "a pause loses a deposit, and fencing tokens reject the same stale write"),
    ("running.spec.mjs", "a crashed coordinator leaves money in doubt until it restarts"),
    (
        "lessons.spec.mjs",
        "the paused holder overwrites what it has not seen, then a fence stops it",
    ),
    (
        "room.spec.mjs",
        "all see the driver's step and vote, nobody sees how until the vote is closed, and the \
         objects answer",
    ),
    (
        "sandbox.spec.mjs",
        "what is done by hand is a script, a link and a picture that play it again",
    ),
];

fn node_tests<'a>(context: &'a Context<'a>, folder: &'a str) -> NodeTests<'a> {
    NodeTests { context, folder, ending: ".test.mjs", env: &[] }
}

pub(super) fn build(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    if context.profile == Profile::Release {
        sizes::report(context.project)?;
    }
    Ok(Report { passed: 1, ..Report::default() })
}

pub(super) fn worker(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    node_tests(context, "worker/tests").run_files("worker tests", context.filter, |file| {
        let is_slow = SLOW_WORKER_TESTS.contains(&file);
        context.includes(if is_slow { Tier::Extended } else { Tier::Quick })
    })
}

pub(super) fn recipes(context: &Context<'_>) -> Result<Report> {
    let postgres = postgres::ensure(context.project)?;
    let path = servers::ensure(context.project)?;
    let env = &[("POSTGRES_BIN", postgres.as_os_str()), ("PATH", &path)];
    let tests = NodeTests { env, ..node_tests(context, "lessons/tests/recipes") };
    tests.run("recipe tests", context.filter)
}

pub(super) fn live(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let run = |label: &str, args: &[&str], lesson: Option<&str>| {
        let mut command = context.project.command(context.xtask);
        command.args(args).args(lesson.into_iter().flat_map(|lesson| ["--lesson", lesson]));
        context.run_tests(label, &mut command, smoke::read)
    };
    let mut report = Report::default();
    let server = TestServer::start(context.project, context.profile)?;
    if context.includes(Tier::Quick) {
        // The extended tier runs every lesson, with evictions.
        let lesson = context.filter.or(Some(lessons::catalog::PATH_START));
        report += run("lesson scripts", &["smoke", server.url()], lesson)?;
    }
    if !context.includes(Tier::Extended) {
        return Ok(report);
    }
    let is_weekly = context.includes(Tier::Weekly);
    if context.filter.is_none() {
        let mut args = vec!["differential", server.url()];
        args.extend(is_weekly.then_some("--scripts=216"));
        report += run("differential test", &args, None)?;
        let options = search_scripts(context)?;
        let mut args = vec!["smoke", server.url()];
        args.extend(options.iter().map(String::as_str));
        report += run("the search's runs", &args, None)?;
    }
    drop(server);
    // The golden stage covers reordering for every lesson, but not separate isolates.
    let sample = context.filter.or((!is_weekly).then_some("the-decision-you-make-twice"));
    for (mode, lesson) in [("--evict", context.filter), ("--latency", sample)] {
        let mut args = vec!["smoke", mode];
        args.extend((context.profile == Profile::Dev).then_some("--dev"));
        report += run(&format!("lesson scripts with {mode}"), &args, lesson)?;
    }
    Ok(report)
}

/// The `--script` options for the failing runs that the search's tests have found, and for the faults
/// that they have injected.
fn search_scripts(context: &Context<'_>) -> Result<Vec<String>> {
    let mut options = Vec::new();
    for folder in ["verdicts", "injected"] {
        for entry in fs::read_dir(context.project.path("lessons/script/tests").join(folder))? {
            let path = entry?.path();
            if path.extension() == Some("txt".as_ref())
                && fs::read_to_string(&path)?.contains("step ")
            {
                options.push(format!("--script={}", path.display()));
            }
        }
    }
    options.sort();
    Ok(options)
}

pub(super) fn examples(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let mut report = Report::default();
    for language in build::examples::LANGUAGES {
        let folder = build::examples::compile(context.project, context.profile, language)?;
        let label = format!("{language} example: tests");
        report += node_tests(context, &folder).run(&label, context.filter)?;
    }
    Ok(report)
}

pub(super) fn deploy(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let Context { project, profile, filter, .. } = *context;
    let mut report = dry_run(context)?;
    let folder = package::assemble(project, profile)?;
    let mut command = project.wrangler();
    command.args(["deploy", "--dry-run"]).current_dir(&folder);
    report += context.check("wrangler deploy --dry-run of the package", &mut command)?;
    package::pack(project, &folder)?;
    report += node_tests(context, "cli/tests").run("CLI tests", filter)?;
    let chromium = browsers::ensure(project)?;
    let env = &[("CHROMIUM", chromium.as_os_str())];
    let tests = NodeTests { env, ..node_tests(context, "cli/tests/package") };
    report += tests.run("package tests", filter)?;
    // `cargo xtask deploy` always uses the release build. It runs last, because it assembles the
    // package again.
    if profile == Profile::Release {
        let env = &[("XTASK", context.xtask.as_os_str())];
        let tests = NodeTests { env, ..node_tests(context, "cli/tests/checkout") };
        report += tests.run("deploy from the checkout", filter)?;
    }
    Ok(report)
}

/// Starts the files that Wrangler would upload from this checkout.
fn dry_run(context: &Context<'_>) -> Result<Report> {
    let Context { project, profile, .. } = *context;
    let output = project.scratch("dry-run");
    // Stale output could hide a missing file.
    install::remove(&output)?;
    let mut command = deploy::command(project);
    command.arg("--dry-run").arg("--outdir").arg(&output);
    if profile == Profile::Dev {
        command.arg(project.worker_build(profile).join("index.js"));
        command.arg("--assets").arg(project.dist(profile));
    }
    let mut report = context.check("wrangler deploy --dry-run", &mut command)?;
    let mut command = project.command("node");
    command.args([project.path("worker/tests/uploaded.mjs"), output, project.dist(profile)]);
    report += context.check("start of what would be uploaded", &mut command)?;
    Ok(report)
}

pub(super) fn browser(context: &Context<'_>) -> Result<Report> {
    context.ensure_build()?;
    let chromium = browsers::ensure(context.project)?;
    let server = TestServer::start(context.project, context.profile)?;
    let env = &[("CHROMIUM", chromium.as_os_str()), ("FENCEPOST_URL", server.url().as_ref())];
    let tests = NodeTests { env, ending: ".spec.mjs", ..node_tests(context, "frontend/e2e") };
    match (context.tiers, context.filter) {
        ([Tier::Quick], _) => tests.run_listed("browser journeys", JOURNEYS),
        ([Tier::Extended], None) => tests.run_unlisted("browser tests", JOURNEYS),
        (_, filter) => tests.run("browser tests", filter),
    }
}
