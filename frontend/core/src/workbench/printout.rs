//! Prints a search's result for a terminal, or as Markdown for a pull request.

use script::search::{Progress, Status};
use script::{Script, parse};
use serde::Serialize;
use similar::{ChangeTag, TextDiff};

use super::findings::{Answer, Failure, Subject};
use super::{gutter, verdict};
use crate::analysis::explain::{caption, stake, why};
use crate::diagram::sequence::{self, Content, labels};
use crate::documents::Files;
use crate::engine::simulation::{Preview, START_MS, Simulation};
use crate::engine::stage::{Change, Report};
use crate::export::mermaid;
use crate::playback::{Playback, Snapshot};
use crate::wording::plain;

/// The unchanged lines that a diff shows around each change.
const CONTEXT_LINES: usize = 3;

/// Simulates a script to its end, or as far as it gets. `None` if it doesn't parse.
pub fn preview(text: &str, variant: &str) -> Option<Preview> {
    let script = parse(text).ok()?;
    let variant = script.variant_or_default(variant);
    let mut simulation = Simulation::of_variant(script.clone(), variant.to_owned(), START_MS);
    // After an error, the log has what led to it.
    _ = simulation.run_to_end();
    let log = simulation.playback();
    let snapshot = snapshot_of(&script, variant, &log, log.len());
    let events = log.latest_step_start(log.len())..log.len();
    let caption = caption::of_staged(&log, &snapshot.emphasis, events).unwrap_or_default();
    Some(Preview { log, snapshot, caption })
}

/// A script's run after `cursor` events, in the script's own terms.
pub(super) fn snapshot_of(
    script: &Script,
    variant: &str,
    log: &Playback,
    cursor: usize,
) -> Snapshot {
    let mut snapshot = log.snapshot_at(cursor);
    snapshot.emphasis.purpose = Some(stake::purpose(script, variant));
    snapshot.show_own_script(script, variant);
    // A model's first values are written by a setup that its author never sees.
    if script.has_jobs(variant) {
        snapshot.emphasis.scenario_start = log.steps().first().map_or(0, |step| step.start);
    }
    snapshot
}

/// What to search in the file at `path`: each variant that has jobs.
///
/// # Errors
/// Fails with each of the file's errors on a line of its own, or if it has no jobs.
pub fn subjects(path: &str, text: &str) -> Result<Vec<Subject>, String> {
    let text = Vec::from_iter(script::lines(text)).join("\n");
    // As a script, a model with its run has the line numbers of the file.
    let text = Files::as_plain_script(&text);
    let errors = script::mistakes(&text)
        .into_iter()
        .map(|it| format!("{path}:{}:{}: {}", it.line, it.n_before + 1, it.message));
    let errors = Vec::from_iter(errors).join("\n");
    let script = parse(&text).map_err(|_| errors)?;
    let subjects = Vec::from_iter(script.variant_ids().filter_map(|it| Subject::of(&text, it)));
    if subjects.is_empty() {
        return Err(format!("{path}: this file has no model, so there is nothing to search"));
    }
    Ok(subjects)
}

/// A search's result, for the command line.
#[derive(Debug, Serialize)]
pub struct Printout {
    /// The file, with any variant.
    pub name: String,
    /// `None` if the search could not run.
    pub status: Option<Status>,
    pub headline: String,
    /// Has a failing run, in which each request has its line of the file.
    pub text: String,
    pub markdown: String,
}

impl Printout {
    pub fn new(path: &str, subject: &Subject, answer: &Answer) -> Self {
        let report = verdict::of_answer(subject, answer);
        let run = failure_in(answer).and_then(|progress| listed_run(path, subject, progress));
        let text = Vec::from_iter(run.into_iter().chain(body(&report).map(plain))).join("\n\n");
        let (name, markdown) =
            (format!("{path}{}", variant_suffix(subject)), markdown(path, subject, answer, None));
        Self { name, status: answer.status(), headline: report.headline, text, markdown }
    }
}

fn failure_in(answer: &Answer) -> Option<&Progress> {
    answer.progress().filter(|it| it.status.is_failure())
}

fn variant_suffix(subject: &Subject) -> String {
    if subject.variant.is_empty() { String::new() } else { format!(" [{}]", subject.variant) }
}

fn body(report: &Report) -> impl Iterator<Item = &str> {
    [&report.text, &report.note, &report.details]
        .into_iter()
        .filter(|it| !it.is_empty())
        .map(String::as_str)
}

fn listed_run(path: &str, subject: &Subject, progress: &Progress) -> Option<String> {
    let text = subject.with_run(&progress.steps);
    let (script, Preview { log, snapshot, .. }) =
        (parse(&text).ok()?, preview(&text, &subject.variant)?);
    let (names, rows) =
        (&snapshot.emphasis.names, sequence::rows(&log, &snapshot, log.steps().first()?.start));
    let width = format!("{path}:{}", subject.file.lines().count()).chars().count();
    let mut lines = Vec::new();
    for (position, row) in rows.iter().enumerate() {
        let label = labels::label(&rows, position, &snapshot);
        lines.push(match &row.content {
            Content::Remark { .. } => format!("  {label}"),
            Content::Arrow(arrow) => {
                let line = gutter::line_of(&script, &subject.variant, &log, row.index);
                let place = line.map(|it| format!("{path}:{}", Files::of(&text).locate(it).1));
                let (from, to) = (names.title(&arrow.legs[0].from), names.title(&arrow.legs[0].to));
                format!("    {:width$}  {from} → {to}: {label}", place.unwrap_or_default())
            }
            _ => format!("    {:width$}  {}", "", labels::with_names(row, &label, names)),
        });
    }
    Some(format!("{}\n\n{}", lines.join("\n"), plain(&explanation(&log, &snapshot))))
}

/// The answer to "Why?".
fn explanation(log: &Playback, snapshot: &Snapshot) -> String {
    Vec::from_iter(why::answer(log, snapshot).paragraphs()).join("\n\n")
}

/// The failure as Mermaid, the change since then, and the verdict. `earlier` is the failure of an
/// earlier version, which counts only if this one has none.
pub fn markdown(
    title: &str,
    subject: &Subject,
    answer: &Answer,
    earlier: Option<&Failure>,
) -> String {
    let mut blocks = vec![format!("### {}{}", escape(title), escape(&variant_suffix(subject)))];
    let failure = failure_in(answer);
    if let Some(Failure { subject: before, progress }) = earlier.filter(|_| failure.is_none()) {
        let report = verdict::of_answer(before, &Answer::Progress(Box::new(progress.clone())));
        blocks.push(format!("**Before:** {}", escape(&report.headline)));
        blocks.extend(drawn_run(before, progress));
        let line = |(change, text): (Option<Change>, String)| match change {
            Some(Change::Added) => format!("+{text}\n"),
            Some(Change::Removed) => format!("-{text}\n"),
            None => format!(" {text}\n"),
        };
        let lines = String::from_iter(diff(&before.file, &subject.file).into_iter().map(line));
        blocks.extend(["**The change:**".to_owned(), fenced("diff", &lines)]);
    }
    let report = verdict::of_answer(subject, answer);
    blocks.push(format!("**Verdict:** {}", escape(&report.headline)));
    blocks.extend(failure.into_iter().flat_map(|progress| drawn_run(subject, progress)));
    blocks.extend(body(&report).map(sentence));
    blocks.join("\n\n") + "\n"
}

fn drawn_run(subject: &Subject, progress: &Progress) -> Vec<String> {
    let run = preview(&subject.with_run(&progress.steps), &subject.variant);
    let blocks = run.map(|it| {
        [
            fenced("mermaid", &mermaid::diagram(&it.log, &it.snapshot)),
            sentence(&explanation(&it.log, &it.snapshot)),
        ]
    });
    blocks.into_iter().flatten().filter(|it| !it.is_empty()).collect()
}

/// The lines that differ, with some context. An ellipsis stands for the lines between two changes.
pub fn diff(before: &str, after: &str) -> Vec<(Option<Change>, String)> {
    let [before, after] = [before, after].map(|text| Vec::from_iter(text.lines()));
    let diff = TextDiff::from_slices(&before, &after);
    let mut lines = Vec::new();
    for group in diff.grouped_ops(CONTEXT_LINES) {
        lines.extend((!lines.is_empty()).then(|| (None, "…".to_owned())));
        lines.extend(group.iter().flat_map(|op| diff.iter_changes(op)).map(|line| {
            let change = match line.tag() {
                ChangeTag::Equal => None,
                ChangeTag::Delete => Some(Change::Removed),
                ChangeTag::Insert => Some(Change::Added),
            };
            (change, line.value().to_string())
        }));
    }
    lines
}

/// A run of backticks that is longer than any in `code`.
fn fence(code: &str, least: usize) -> String {
    let longest = code.split(|it| it != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(least.max(longest + 1))
}

fn fenced(language: &str, code: &str) -> String {
    format!("{0}{language}\n{code}{0}", fence(code, 3))
}

/// A sentence whose code is in backticks.
fn sentence(text: &str) -> String {
    let part = |(index, part): (usize, String)| match (index % 2, fence(&part, 1)) {
        (0, _) => escape(&part),
        (_, fence) if fence.len() == 1 => format!("`{part}`"),
        (_, fence) => format!("{fence} {part} {fence}"),
    };
    crate::wording::code_spans(text).enumerate().map(part).collect()
}

/// Keeps a user's text from becoming markup, a formula or a mention.
fn escape(text: &str) -> String {
    let own = |it: char| "\\`*_[]<>&~|#$@".contains(it).then_some('\\').into_iter().chain([it]);
    text.chars().flat_map(own).collect()
}
