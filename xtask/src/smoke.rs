//! `cargo xtask smoke URL`: every lesson's script against a running deployment.
//!
//! Each script runs in every variant, each in a lab of its own that is deleted afterwards.
//! The runner and the expectations are those of the golden tests; only the driver differs.
//!
//! `--think SECONDS` waits between steps as a reader does: long enough, and the runtime puts
//! idle objects to sleep, which must change nothing. `--lesson NAME` plays one: its number, the
//! name in its address, today's or a former one, or the whole name of one variant as it is printed.
//! `--script FILE` plays a script of one's own, as the workbench saves it.
//!
//! Invariant: an outcome that is not what the script expects fails the command, with the
//! line of the script.

mod cost;
mod driver;
mod lab;
mod tls;

use std::collections::VecDeque;
use std::fs;
use std::path::Path;
use std::rc::Rc;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use lessons::former_names;
use lessons::publish::{SOURCES, Source};
use lessons::runner::Runner;
use lessons::script::{Script, decode, parse};
use lessons::sim_driver::block_on;

use crate::build;
use crate::progress;
use crate::project::{Profile, Project};
use crate::report::Report;
use crate::runtime::TestServer;
use crate::setup;
use cost::{Cost, Costs};
use driver::HttpDriver;
use lab::Lab;

/// How the line of a script begins; what follows a failure is indented.
const OK: &str = "ok    ";
const FAIL: &str = "FAIL  ";

/// Scripts mostly wait; more at once would make a small machine late.
const THREADS: usize = 4;

#[derive(clap::Args)]
pub(crate) struct Options {
    /// The deployment's URL
    #[arg(required_unless_present_any = ["evict", "latency"], conflicts_with_all = ["evict", "latency", "dev"])]
    url: Option<String>,
    /// Use a local runtime, and evict idle Durable Objects after each step
    #[arg(long)]
    evict: bool,
    /// Use a local runtime with one isolate per class, network latency and clock skew
    #[arg(long)]
    latency: bool,
    /// Run the development build on the local runtime
    #[arg(long)]
    dev: bool,
    /// Run one lesson, given by number or slug
    #[arg(long, value_name = "NAME", conflicts_with = "script")]
    lesson: Option<String>,
    /// Run the script in this file
    #[arg(long, value_name = "FILE")]
    script: Option<String>,
    /// Wait between steps, as a reader would
    #[arg(long, value_name = "SECONDS", default_value_t = 0)]
    think: u16,
}

/// One script in one variant.
struct Job {
    /// The lesson; nothing for a script of one's own.
    source: Option<&'static Source>,
    /// The lesson's name, or the file's.
    title: String,
    script: Script,
    variant: String,
}

impl Job {
    /// `the-paused-holder [published]`
    fn name(&self) -> String {
        format!("{} [{}]", self.title, self.variant).replace(" []", "")
    }

    /// Whether `--lesson` means it. The beginning of a former name is enough, as it was then: they
    /// began with a number.
    fn is_called(&self, asked: &str) -> bool {
        let Some(source) = self.source else { return false };
        let (lesson, variant) = asked.split_once(' ').unwrap_or((asked, ""));
        let former = former_names::before(source.slug).unwrap_or_default();
        let is_lesson = lesson == source.slug
            || lesson == source.number().to_string()
            || (lesson.len() > 1 && former.starts_with(lesson));
        is_lesson && (variant.is_empty() || variant == format!("[{}]", self.variant))
    }
}

/// What came of it.
struct Done {
    n_checks: usize,
    took: Duration,
    cost: Cost,
    complaints: Vec<String>,
}

pub(crate) fn run(project: &Project, options: &Options) -> Result<()> {
    match &options.url {
        Some(url) if tls::is_needed(url) => tls::run(project),
        Some(url) => run_against(url.trim_end_matches('/'), options),
        None => {
            let profile = Profile::from_release_flag(!options.dev);
            setup::ensure(project)?;
            build::prepare(project, profile)?.install(project, profile)?;
            let server = TestServer::start_harness(project, profile, options.latency)?;
            run_against(server.url(), options)
        }
    }
}

fn run_against(url: &str, options: &Options) -> Result<()> {
    let mut jobs = options.script.as_deref().map_or_else(jobs, jobs_of_file)?;
    if let Some(lesson) = &options.lesson {
        let names: Vec<String> = jobs.iter().map(Job::name).collect();
        jobs.retain(|job| job.is_called(lesson));
        if jobs.is_empty() {
            bail!("unknown lesson `{lesson}`; choose one of\n  {}", names.join("\n  "));
        }
    }
    if !lab::has_bucket(url)? {
        jobs = skip_bucket_jobs(jobs)?;
    }
    let n_jobs = jobs.len();
    let queue = Mutex::new(jobs);
    let n_failed = Mutex::new(0);
    let costs = Mutex::new(Costs::default());
    thread::scope(|scope| {
        // Whoever thinks needs no processor.
        for _ in 0..if options.think == 0 { THREADS } else { n_jobs } {
            scope.spawn(|| {
                while let Some(job) = next(&queue) {
                    let done = play(url, &job, options);
                    if let (Ok(done), Ok(mut costs), Some(source)) =
                        (&done, costs.lock(), job.source)
                    {
                        costs.add(source.slug, source.minutes(), done.cost);
                    }
                    if !report(&job, &done)
                        && let Ok(mut n_failed) = n_failed.lock()
                    {
                        *n_failed += 1;
                    }
                }
            });
        }
    });
    let n_failed = n_failed.into_inner().map_err(|_| anyhow!("a thread of smoke panicked"))?;
    if options.lesson.is_none() && options.script.is_none() {
        let costs = costs.into_inner().map_err(|_| anyhow!("a thread of smoke panicked"))?;
        progress::line(&costs.summary());
    }
    progress::line(&format!("{} passed, {n_failed} failed", n_jobs - n_failed));
    if n_failed > 0 {
        bail!("some scripts failed against {url}");
    }
    Ok(())
}

/// Removes the scripts that need an R2 bucket. Fails if that leaves nothing to test.
fn skip_bucket_jobs(jobs: VecDeque<Job>) -> Result<VecDeque<Job>> {
    let (skipped, rest): (VecDeque<_>, VecDeque<_>) =
        jobs.into_iter().partition(|job| job.script.to_string().contains("store=bucket"));
    for job in skipped {
        progress::line(&format!("skipped: {}: the deployment has no R2 bucket", job.name()));
    }
    if rest.is_empty() {
        bail!("no script ran; to add an R2 bucket, see docs/deployment.md");
    }
    Ok(rest)
}

fn jobs() -> Result<VecDeque<Job>> {
    let mut jobs = VecDeque::new();
    for source in SOURCES {
        let script = parse(source.script).with_context(|| source.slug.to_owned())?;
        jobs.extend(in_each_variant(&script, Some(source), source.slug));
    }
    Ok(jobs)
}

/// The script of a file as it was saved, whatever the editor.
fn jobs_of_file(file: &str) -> Result<VecDeque<Job>> {
    let bytes = fs::read(file).with_context(|| format!("cannot read {file}"))?;
    let text = decode(&bytes).map_err(|problem| anyhow!("{file}: {problem}"))?;
    let script = parse(&text).with_context(|| file.to_owned())?;
    if script.steps.is_empty() {
        bail!("{file} has no step: a script begins each with `step one \"What happens\"`");
    }
    let name = Path::new(file).file_stem().unwrap_or_default().to_string_lossy();
    Ok(in_each_variant(&script, None, &name).into())
}

fn in_each_variant(script: &Script, source: Option<&'static Source>, title: &str) -> Vec<Job> {
    let mut ids: Vec<_> = script.variants.iter().map(|variant| variant.id.clone()).collect();
    if ids.is_empty() {
        ids.push(String::new());
    }
    let job = |variant| Job { source, title: title.to_owned(), script: script.clone(), variant };
    ids.into_iter().map(job).collect()
}

fn next(queue: &Mutex<VecDeque<Job>>) -> Option<Job> {
    queue.lock().ok()?.pop_front()
}

fn play(url: &str, job: &Job, options: &Options) -> Result<Done> {
    let started_at = Instant::now();
    let lab = Lab::create(url, job.script.preset(&job.variant))?;
    let driver = Rc::new(HttpDriver::new(lab.clone()));
    let mut runner = Runner::with_variant(job.script.clone(), &job.variant, driver);
    let reports = block_on(async {
        let mut reports = Vec::new();
        let mut n_evicted = 0;
        while let Some(report) = runner.run_step().await? {
            reports.push(report);
            thread::sleep(Duration::from_secs(options.think.into()));
            if options.evict {
                n_evicted += lab.evict()?;
            }
        }
        ensure!(!options.evict || n_evicted > 0, "no object was evicted");
        Ok(reports)
    });
    let cost = lab.cost();
    let deleted = lab.delete();
    let (reports, cost) = (reports?, cost?);
    deleted?;
    let checks: Vec<_> = reports.iter().flat_map(|report| report.checks()).collect();
    let unmet = checks.iter().filter(|check| !check.met);
    let complaints = unmet.map(ToString::to_string).collect();
    Ok(Done { n_checks: checks.len(), took: started_at.elapsed(), cost, complaints })
}

/// One line, or more when something is wrong; whether all is well.
fn report(job: &Job, done: &Result<Done>) -> bool {
    let name = job.name();
    match done {
        Ok(Done { n_checks, took, cost, complaints }) if complaints.is_empty() => {
            let seconds = took.as_secs_f64();
            let Cost { requests, rows_written, awake_ms } = cost;
            let awake_s = f64::from(*awake_ms) / 1_000.0;
            progress::line(&format!(
                "{OK}{name:<45} {n_checks:>3} checks in {seconds:>4.1} s  {requests:>4} requests \
                 {rows_written:>4} rows {awake_s:>5.1} s awake"
            ));
            true
        }
        Ok(done) => {
            progress::line(&format!("{FAIL}{name}"));
            done.complaints.iter().for_each(|one| progress::line(&format!("      {one}")));
            false
        }
        Err(error) => {
            progress::line(&format!("{FAIL}{name}\n      {error:#}"));
            false
        }
    }
}

/// Reads what [`run`] printed.
pub(crate) fn read(output: &str) -> Report {
    let mut report = Report::default();
    let mut lines = output.lines().peekable();
    while let Some(line) = lines.next() {
        report.passed += u32::from(line.starts_with(OK));
        if let Some(name) = line.strip_prefix(FAIL) {
            let mut message = Vec::new();
            while let Some(line) = lines.next_if(|line| line.starts_with("      ")) {
                message.push(line.trim());
            }
            report += Report::failed(name, &message.join("\n"));
        }
    }
    report
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lesson_is_asked_for_by_any_of_its_names() {
        let called = |asked: &str| {
            let jobs = jobs().expect("scripts that parse").into_iter();
            jobs.filter(|job| job.is_called(asked)).map(|job| job.name()).collect::<Vec<_>>()
        };
        let both = ["the-paused-holder [unguarded]", "the-paused-holder [strict]"];
        for asked in ["the-paused-holder", "03-the-paused-holder", "03", "2"] {
            assert_eq!(called(asked), both, "{asked}");
        }
        assert_eq!(called("the-paused-holder [strict]"), both[1..]);
        assert_eq!(called("03-the-paused-holder [strict]"), both[1..]);
        // Three names begin so.
        assert!(called("the-fence").iter().all(|name| name.starts_with("the-fence [")));
        assert!(called("the").is_empty());
    }

    #[test]
    fn skipping_every_script_is_an_error() {
        let (bucket, others): (VecDeque<_>, VecDeque<_>) =
            jobs().unwrap().into_iter().partition(|job| job.is_called("a-file-in-a-bucket"));
        assert!(skip_bucket_jobs(bucket).is_err());
        assert_eq!(skip_bucket_jobs(jobs().unwrap()).unwrap().len(), others.len());
    }

    #[test]
    fn reads_what_it_prints() {
        let output = "ok    a [published]   3 checks in 0.1 s\nFAIL  b [repaired]\n      line 3: \
                      expected `x`, found `y`\n1 passed, 1 failed\nerror: no\n";
        let report = read(output);
        assert_eq!(report.to_string(), "1 passed, 1 failed");
        assert_eq!(report.failures[0].name, "b [repaired]");
        assert_eq!(report.failures[0].message, "line 3: expected `x`, found `y`");
    }
}
