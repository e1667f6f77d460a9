//! Decides whether a learner's function has won, and says why beside a run.

use protocol::ids::ObjectKind;
use protocol::trace::{JobTurn, TraceKind};
use script::search::Status;
use script::{Mistake, parse};

use super::{Repair, faults};
use crate::analysis::explain::caption;
use crate::engine::simulation::{Preview, START_MS, Simulation};
use crate::engine::stage::Report;
use crate::playback::explanation::Explanation;
use crate::playback::{Playback, Tone};
use crate::workbench::findings::{Answer, Subject};
use crate::workbench::{gutter, printout, verdict};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The search has yet to end.
    Pending,
    Won,
    Failed,
    /// The code has an error, or the search has no result.
    Undecided,
}

#[derive(Clone)]
pub struct Verdict {
    pub standing: Standing,
    pub report: Report,
    /// The run that shows the result, if there is one.
    pub run: Option<Preview>,
    /// That run's script, if it runs the learner's code.
    script: Option<String>,
}

impl Verdict {
    fn without_run(standing: Standing, report: Report) -> Self {
        Self { standing, report, run: None, script: None }
    }

    /// For code that the search has yet to get.
    pub fn pending() -> Self {
        Self::without_run(Standing::Pending, Report::new(Tone::Plain, "Searching…", ""))
    }

    pub fn is_won(&self) -> bool {
        self.standing == Standing::Won
    }

    pub fn has_failed(&self) -> bool {
        self.standing == Standing::Failed
    }

    /// The line of the file that sent the request of the run's event at `index`.
    pub fn line_of(&self, index: usize) -> Option<usize> {
        gutter::line_in_file(self.script.as_ref()?, "", &self.run.as_ref()?.log, index)
    }

    /// A failing run after each of its clients' steps, for an animation that ends on [`Self::run`].
    pub fn frames(&self) -> Vec<Preview> {
        let script = self.script.as_ref().filter(|_| self.has_failed());
        let (Some(Ok(script)), Some(last)) = (script.map(|it| parse(it)), &self.run) else {
            return Vec::new();
        };
        let is_step = |cursor: &usize| {
            let kind = &last.log.at(cursor - 1).kind;
            matches!(kind, TraceKind::JobMoved { .. } | TraceKind::ClientPaused)
        };
        let frame = |cursor| {
            let mut snapshot =
                printout::snapshot_of(&script, script.default_variant(), &last.log, cursor);
            snapshot.emphasis.names = last.snapshot.emphasis.names.clone();
            snapshot.emphasis.step_titles = None;
            Preview { snapshot, ..last.clone() }
        };
        (1..last.log.len()).filter(is_step).map(frame).collect()
    }
}

impl Repair {
    pub fn verdict_on_mistakes(&self, mistakes: &[Mistake]) -> Verdict {
        // A syntax error can cause many more, and the editor underlines them all.
        let first = mistakes.first().map(|Mistake { line, message, .. }| {
            format!("Line {}: {}.", line + self.first_line() - 1, message.trim_end_matches('.'))
        });
        let report =
            Report::new(Tone::Warning, "This code can't run yet.", first.unwrap_or_default());
        Verdict::without_run(Standing::Undecided, report)
    }

    /// `answer` is the search's latest for `subject`, which has `code`.
    pub fn verdict(&self, code: &str, subject: &Subject, answer: &Answer) -> Verdict {
        let report = verdict::compared_with("the original", subject, answer);
        let (standing, report) = match (answer.status(), self.question.right()) {
            // A presenter's own starter may be wrong even without faults.
            (Some(Status::Holds), None) => (Standing::Won, report),
            (Some(Status::Holds | Status::Inconclusive), Some(_))
                if let Some(verdict) = self.verdict_alone(subject) =>
            {
                return verdict;
            }
            (Some(Status::Holds), Some(right)) => {
                (Standing::Won, self.win(right, code, subject, report))
            }
            (Some(Status::Broken | Status::Stuck), _) => {
                let html = self.option_with(code).map(|it| self.explanation(it));
                (
                    Standing::Failed,
                    Report { tone: Tone::Harm, html: html.unwrap_or_default(), ..report },
                )
            }
            (Some(Status::Searching), _) => (Standing::Pending, report),
            _ => (Standing::Undecided, report),
        };
        let mut verdict = self.with_run(standing, report, subject, answer.steps());
        let (report, Some(run)) = (&mut verdict.report, &verdict.run) else { return verdict };
        if standing == Standing::Won {
            report.next = shortfall(run).unwrap_or_default();
        } else if standing == Standing::Failed && report.text.is_empty() && report.html.is_empty() {
            report.text = mistake(run).unwrap_or_default();
        }
        verdict
    }

    /// An option that is no edit of the function, with its scripted run if it has one.
    pub fn verdict_on_server(&self, option: usize) -> Verdict {
        let (standing, tone, headline) = match self.question.right() == Some(option) {
            true => (Standing::Won, Tone::Protection, "✓ This change to the server holds"),
            false => (Standing::Failed, Tone::Harm, "This change fails."),
        };
        let report = Report { html: self.explanation(option), ..Report::new(tone, headline, "") };
        Verdict { run: self.scripted_run(option), ..Verdict::without_run(standing, report) }
    }

    fn scripted_run(&self, option: usize) -> Option<Preview> {
        let step = self.lesson.attempt(&self.question.id, option)?;
        let script = parse(&self.lesson.attempts.as_ref()?.script).ok()?;
        let mut simulation = Simulation::of_variant(script, step.variant.clone(), START_MS);
        simulation.run_to_end().ok()?;
        let log = simulation.playback();
        let mut snapshot = log.snapshot_at(log.len());
        log.stage(&mut snapshot, Some(&step.step), std::slice::from_ref(step));
        Some(Preview { log, snapshot, caption: step.caption.clone()? })
    }

    fn explanation(&self, option: usize) -> String {
        let option = &self.question.options[option];
        format!("<b>{}</b> {}", option.text_html, option.explanation_html)
    }

    /// The course goes on with its own fix, which is option `right`, so every win explains that one.
    fn win(
        &self,
        right: usize,
        code: &str,
        subject: &Subject,
        Report { text, details, note, .. }: Report,
    ) -> Report {
        let (headline, lead) = match self.option_with(code) == Some(right) {
            true => ("✓ This fix holds", ""),
            false if self.right_code().is_none() => {
                ("✓ Your fix holds", "Ours changes a server instead: ")
            }
            false => ("✓ Your fix holds", "Compare it with ours: "),
        };
        let (condition, limit) = match self.editor.opening.join(" and then ") {
            first if first.is_empty() => Default::default(),
            first => (
                format!(" for {}", self.rules()),
                format!(
                    "The search checked nothing else, and only runs in which {first} takes the first step."
                ),
            ),
        };
        Report {
            html: format!("{lead}{}", self.explanation(right)),
            note: format!("The search tried {}. {note}", faults(&subject.script())),
            details: format!("{text} {details}"),
            ..Report::new(Tone::Protection, format!("{headline}{condition}"), limit)
        }
    }

    pub(super) fn with_run(
        &self,
        standing: Standing,
        report: Report,
        subject: &Subject,
        steps: &str,
    ) -> Verdict {
        let script = (!steps.is_empty()).then(|| subject.with_run(steps));
        let mut run = script.as_ref().and_then(|text| printout::preview(text, ""));
        if let Some(Preview { log, snapshot, caption }) = &mut run {
            let (emphasis, has_failed) = (&mut snapshot.emphasis, standing == Standing::Failed);
            if let Some(step) = self.step() {
                emphasis.names.set_story(&step.names);
                // A fence on the ledger's card would give away a fix that the code lacks.
                emphasis.names.hides_tokens |= step.hides_tokens && !shows_token(log);
            }
            emphasis.step_titles = None;
            // The usual caption would repeat the headline.
            *caption = match caption::cause_of_run(log, &snapshot.emphasis.names) {
                Some(cause) if has_failed => cause,
                _ if snapshot.emphasis.has_harm() => std::mem::take(caption),
                _ if has_failed => {
                    "No rule is broken, but the job can't end as it should.".to_owned()
                }
                _ => "No rule is broken in this run.".to_owned(),
            };
        }
        Verdict { standing, report, run, script }
    }
}

fn mistake(Preview { log, snapshot, .. }: &Preview) -> Option<String> {
    Explanation::of_run(log)?.mistake(&snapshot.emphasis.names)
}

/// What goes wrong in the run of a function that has won.
fn shortfall(Preview { log, snapshot, .. }: &Preview) -> Option<String> {
    if snapshot.emphasis.has_harm() {
        return Some("These rules still allow the damage below.".to_owned());
    }
    let stop = log.events().find(|event| {
        matches!(&event.kind, TraceKind::JobMoved { turn: JobTurn::Stops, state, .. } if state.thrown.is_some())
    })?;
    let client = stop.node.name();
    Some(format!(
        "These rules allow {client} to give up, as it does below. Its job still needs a retry."
    ))
}

/// Whether a client has sent a fencing token to a store.
fn shows_token(log: &Playback) -> bool {
    log.events().any(|event| {
        matches!(&event.kind, TraceKind::RequestSent { to, params, .. }
            if to.object_kind() == Some(ObjectKind::Resource) && params.token.is_some_and(|it| it.get() > 0))
    })
}
