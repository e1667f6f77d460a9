//! `cargo xtask smoke URL`: runs the lesson scripts, and a shortest win of each challenge, against
//! a deployment.
//!
//! Each variant runs in a temporary lab. The runner and assertions are the same as in the golden
//! tests; only the driver differs. A failed assertion fails the command and reports its line.
//!
//! `--think SECONDS` pauses between steps. A long pause lets idle Durable Objects hibernate, which
//! must not affect the outcome. `--lesson NAME` takes a number, a slug, a
//! variant's name as printed, or a challenge's slug. `--script FILE` runs a script saved from the
//! sandbox.

mod cost;
pub(crate) mod driver;
pub(crate) mod lab;
mod tls;

use std::collections::VecDeque;
use std::fs;
use std::path::Path;
use std::rc::Rc;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use lessons::catalog::Entry;
use lessons::publish;
use model_checker::challenge::{self, Attempt};
use script::runner::Runner;
use script::sim_driver::block_on;
use script::{Script, parse};

use crate::build;
use crate::progress;
use crate::project::{Profile, Project};
use crate::report::Report;
use crate::runtime::TestServer;
use cost::{Cost, Costs};
use driver::HttpDriver;
use lab::Lab;

/// Prefixes of result lines. A failure's details follow, indented.
pub(crate) const OK: &str = "ok    ";
pub(crate) const FAIL: &str = "FAIL  ";

/// Scripts mostly wait, but more concurrency would disturb their timing on a small machine.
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
    /// Run one lesson or challenge, given by lesson number or slug
    #[arg(long, value_name = "NAME", conflicts_with = "script")]
    lesson: Option<String>,
    /// Run the script in this file. Repeat the option for more files
    #[arg(long, value_name = "FILE")]
    script: Vec<String>,
    /// Wait between steps, as a reader would
    #[arg(long, value_name = "SECONDS", default_value_t = 0)]
    think: u16,
    /// The deployment's access code [default: $FENCEPOST_ACCESS_CODE]
    #[arg(long, value_name = "CODE")]
    access_code: Option<String>,
}

impl Options {
    fn access_code(&self) -> Option<String> {
        let code = self.access_code.clone().or_else(|| std::env::var("FENCEPOST_ACCESS_CODE").ok());
        code.filter(|code| !code.is_empty())
    }
}

/// One script in one variant.
struct Job {
    /// The lesson, or `None` for a challenge or `--script`.
    lesson: Option<Entry>,
    /// The name of the lesson, the challenge or the file.
    title: String,
    script: Script,
    variant: String,
    /// Whether a learner who only presses Next runs this variant.
    is_played: bool,
}

impl Job {
    /// `the-paused-holder [published]`
    fn name(&self) -> String {
        format!("{} [{}]", self.title, self.variant).replace(" []", "")
    }

    /// Whether `--lesson` selects this job.
    fn matches(&self, query: &str) -> bool {
        let Some(entry) = &self.lesson else { return self.title == query };
        let (lesson, variant) = query.split_once(' ').unwrap_or((query, ""));
        let is_lesson =
            lesson == entry.slug || entry.is_numbered() && lesson == entry.number.to_string();
        is_lesson && (variant.is_empty() || variant == format!("[{}]", self.variant))
    }
}

struct JobResult {
    n_checks: usize,
    took: Duration,
    cost: Cost,
    failures: Vec<String>,
}

pub(crate) fn run(project: &Project, options: &Options) -> Result<()> {
    match &options.url {
        Some(url) if tls::is_needed(url) => tls::run(project),
        Some(url) => run_against(url.trim_end_matches('/'), options),
        None => {
            let profile = Profile::from_release_flag(!options.dev);
            build::prepare(project, profile)?.install(project, profile)?;
            let server = TestServer::start_harness(project, profile, options.latency)?;
            run_against(server.url(), options)
        }
    }
}

fn run_against(url: &str, options: &Options) -> Result<()> {
    let mut jobs = if options.script.is_empty() { jobs()? } else { VecDeque::new() };
    for file in &options.script {
        jobs.extend(jobs_from_file(file)?);
    }
    if let Some(lesson) = &options.lesson {
        let names: Vec<String> = jobs.iter().map(Job::name).collect();
        jobs.retain(|job| job.matches(lesson));
        if jobs.is_empty() {
            bail!("unknown lesson `{lesson}`; choose one of\n  {}", names.join("\n  "));
        }
    }
    let health = lab::health(url)?;
    if !health.has_bucket {
        jobs = skip_bucket_jobs(jobs)?;
    }
    let code = options.access_code();
    let access = lab::access_header(url, &health, code.as_deref())?;
    let n_jobs = jobs.len();
    let queue = Mutex::new(jobs);
    let n_failed = Mutex::new(0);
    let costs = Mutex::new(Costs::default());
    thread::scope(|scope| {
        // With `--think`, jobs mostly sleep, so run them all at once.
        for _ in 0..if options.think == 0 { THREADS } else { n_jobs } {
            scope.spawn(|| {
                while let Some(job) = next(&queue) {
                    let done = play(url, access, &job, options);
                    if let (Ok(done), Ok(mut costs), true) = (&done, costs.lock(), job.is_played) {
                        costs.add(&job.title, job.lesson.as_ref().map(|it| it.minutes), done.cost);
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
    if options.lesson.is_none() && options.script.is_empty() {
        let costs = costs.into_inner().map_err(|_| anyhow!("a thread of smoke panicked"))?;
        costs.summary().iter().for_each(|line| progress::line(line));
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
    for lesson in publish::lessons()? {
        let slug = &lesson.entry.slug;
        let script = lesson.parse_script().with_context(|| slug.clone())?;
        let mut variants = in_each_variant(&script, Some(&lesson.entry), slug);
        for job in &mut variants {
            job.is_played |= lesson.then.as_ref().is_some_and(|then| then.variant == job.variant);
        }
        jobs.extend(variants);
    }
    for slug in challenge::SLUGS {
        let script = shortest_win(slug).with_context(|| format!("challenge {slug}"))?;
        jobs.extend(in_each_variant(&script, None, slug));
    }
    Ok(jobs)
}

/// The script of a shortest win, as the model checker finds it.
fn shortest_win(slug: &str) -> Result<Script> {
    let win = Attempt::new(slug, None, &[])?.advice().win.context("it has no win")?;
    Ok(parse(&Attempt::new(slug, None, &win)?.view().replay.script)?)
}

/// Decodes and parses a script file, and returns one job per variant.
fn jobs_from_file(file: &str) -> Result<VecDeque<Job>> {
    let bytes = fs::read(file).with_context(|| format!("cannot read {file}"))?;
    let text = decode(&bytes).with_context(|| file.to_owned())?;
    let script = parse(&text).with_context(|| file.to_owned())?;
    if script.steps.is_empty() {
        bail!("{file} has no step: a script begins each with `step one \"What happens\"`");
    }
    let name = Path::new(file).file_stem().unwrap_or_default().to_string_lossy();
    Ok(in_each_variant(&script, None, &name).into())
}

/// Decodes UTF-8, or the encoding that a byte-order mark names.
fn decode(bytes: &[u8]) -> Result<String> {
    let (text, encoding, is_invalid) = encoding_rs::UTF_8.decode(bytes);
    let name = encoding.name();
    ensure!(!is_invalid && !text.contains('\0'), "this is not {name} text; save it as UTF-8");
    Ok(text.into_owned())
}

fn in_each_variant(script: &Script, lesson: Option<&Entry>, title: &str) -> Vec<Job> {
    let mut ids: Vec<_> = script.variants.iter().map(|variant| variant.id.clone()).collect();
    if ids.is_empty() {
        ids.push(String::new());
    }
    let job = |variant: String| {
        let is_played = variant == script.default_variant();
        Job {
            lesson: lesson.cloned(),
            title: title.to_owned(),
            script: script.clone(),
            variant,
            is_played,
        }
    };
    ids.into_iter().map(job).collect()
}

fn next(queue: &Mutex<VecDeque<Job>>) -> Option<Job> {
    queue.lock().ok()?.pop_front()
}

fn play(
    url: &str,
    access: Option<lab::Header<'_>>,
    job: &Job,
    options: &Options,
) -> Result<JobResult> {
    let started_at = Instant::now();
    let lab = Lab::create(url, job.script.preset(&job.variant), access)?;
    let driver = Rc::new(HttpDriver::new(lab.clone()));
    let mut runner = Runner::new(job.script.clone(), &job.variant, driver);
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
    let failures = unmet.map(ToString::to_string).collect();
    Ok(JobResult { n_checks: checks.len(), took: started_at.elapsed(), cost, failures })
}

/// Prints a job's result and returns whether it passed.
fn report(job: &Job, done: &Result<JobResult>) -> bool {
    let name = job.name();
    match done {
        Ok(JobResult { n_checks, took, cost, failures }) if failures.is_empty() => {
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
            done.failures.iter().for_each(|text| progress::line(&format!("      {text}")));
            false
        }
        Err(error) => {
            progress::line(&format!("{FAIL}{name}\n      {error:#}"));
            false
        }
    }
}

/// Parses the output of [`run`].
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
    fn a_lesson_is_selected_by_number_or_slug() {
        let selected = |query: &str| {
            let jobs = jobs().expect("scripts that parse").into_iter();
            jobs.filter(|job| job.matches(query)).map(|job| job.name()).collect::<Vec<_>>()
        };
        let both = ["the-paused-holder [unguarded]", "the-paused-holder [strict]"];
        for query in ["the-paused-holder", "2"] {
            assert_eq!(selected(query), both, "{query}");
        }
        assert_eq!(selected("the-paused-holder [strict]"), both[1..]);
        // Three slugs share this prefix.
        assert!(selected("the-fence").iter().all(|name| name.starts_with("the-fence [")));
        assert!(selected("the").is_empty() && selected("03").is_empty());
        assert_eq!(selected("charge-twice"), ["charge-twice"]);
    }

    #[test]
    fn a_script_file_is_utf_8_unless_it_has_a_byte_order_mark() {
        let marked = "\u{feff}note \"é\"";
        let utf_16 =
            |bytes: fn(u16) -> [u8; 2]| Vec::from_iter(marked.encode_utf16().flat_map(bytes));
        for file in [marked.into(), utf_16(u16::to_le_bytes), utf_16(u16::to_be_bytes)] {
            assert_eq!(decode(&file).unwrap(), "note \"é\"");
        }
        for file in [&b"note \xcf\xf0\xe8"[..], b"n\0o\0"] {
            assert!(decode(file).unwrap_err().to_string().contains("not UTF-8 text; save it"));
        }
    }

    #[test]
    fn skipping_every_script_is_an_error() {
        let (bucket, others): (VecDeque<_>, VecDeque<_>) =
            jobs().unwrap().into_iter().partition(|job| job.matches("a-file-in-a-bucket"));
        assert!(skip_bucket_jobs(bucket).is_err());
        assert_eq!(skip_bucket_jobs(jobs().unwrap()).unwrap().len(), others.len());
    }

    #[test]
    fn printed_results_parse_into_a_report() {
        let output = "ok    a [published]   3 checks in 0.1 s\nFAIL  b [repaired]\n      line 3: \
                      expected `x`, found `y`\n1 passed, 1 failed\nerror: no\n";
        let report = read(output);
        assert_eq!(report.to_string(), "1 passed, 1 failed");
        assert_eq!(report.failures[0].name, "b [repaired]");
        assert_eq!(report.failures[0].message, "line 3: expected `x`, found `y`");
    }
}
