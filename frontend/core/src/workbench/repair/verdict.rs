//! Decides whether a learner's function has won, and says why beside a run.

use lessons::lesson::{Attempts, Lesson};
use protocol::ids::ObjectKind;
use protocol::trace::{JobTurn, TraceKind};
use script::search::Status;
use script::{Mistake, parse};

use super::{Repair, faults};
use crate::analysis::explain::caption;
use crate::documents::Files;
use crate::engine::simulation::{Preview, START_MS, Simulation};
use crate::engine::stage::Report;
use crate::playback::{Playback, Tone};
use crate::workbench::findings::{Answer, Subject};
use crate::workbench::{gutter, printout, verdict};

#[derive(Clone)]
pub struct Verdict {
    /// Its tone is [`Tone::Protection`] only for a win, and [`Tone::Harm`] only for a failure.
    pub report: Report,
    /// The run that shows the result, if there is one.
    pub run: Option<Preview>,
    /// That run's script, if it runs the learner's code.
    script: Option<String>,
}

impl Verdict {
    pub(super) fn without_run(report: Report) -> Self {
        Self { report, run: None, script: None }
    }

    /// For code that the search has yet to get.
    pub fn pending() -> Self {
        Self::without_run(Report::new(Tone::Plain, "Searching…", ""))
    }

    pub fn is_won(&self) -> bool {
        self.report.tone == Tone::Protection
    }

    pub fn has_failed(&self) -> bool {
        self.report.tone == Tone::Harm
    }

    /// Whether the search has yet to end.
    pub fn is_pending(&self) -> bool {
        self.report.tone == Tone::Plain
    }

    /// The line of the file that sent the request of the run's event at `index`.
    pub fn line_of(&self, index: usize) -> Option<usize> {
        let text = self.script.as_ref()?;
        let line = gutter::line_of(&parse(text).ok()?, "", &self.run.as_ref()?.log, index)?;
        Some(Files::of(text).locate(line).1)
    }

    /// The request that threw in the last attempt that a client has given up. The diagram doesn't show
    /// that, because to a provider, a second confirmation is a harmless duplicate.
    fn last_error(&self, log: &Playback) -> Option<String> {
        let is_retry = |index: &usize| {
            matches!(log.at(*index).kind, TraceKind::JobMoved { turn: JobTurn::Retries, .. })
        };
        let end = (0..log.len()).rfind(is_retry)?;
        let client = &log.at(end).node;
        let own = (0..end).rev().filter(|index| log.at(*index).node == *client);
        own.take_while(|index| !is_retry(index)).find_map(|index| {
            let TraceKind::ReplyReceived { outcome, .. } = &log.at(index).kind else { return None };
            let request = &log.at(index).request;
            let operation = log.events().find_map(|event| match &event.kind {
                TraceKind::RequestSent { operation, .. } if event.request == *request => {
                    Some(operation)
                }
                _ => None,
            })?;
            let has_thrown = match operation.as_str() {
                "acquire" | "release" | "lock" | "unlock" => false,
                "confirm" => !outcome.is_success() || outcome.as_str() == "duplicate",
                _ => !outcome.is_success(),
            };
            let line = self.line_of(index).filter(|_| has_thrown)?;
            Some(format!(
                "Line {line} has thrown `{outcome}`, and {} has started over.",
                client.name()
            ))
        })
    }
}

impl Repair {
    pub fn verdict_on_mistakes(&self, mistakes: &[Mistake]) -> Verdict {
        // A syntax error can cause many more, and the editor underlines them all.
        let first = mistakes.first().map(|Mistake { line, message, .. }| {
            format!("Line {}: {}.", line + self.first_line() - 1, message.trim_end_matches('.'))
        });
        let headline = "This code can't run yet.";
        Verdict::without_run(Report::new(Tone::Warning, headline, first.unwrap_or_default()))
    }

    /// `answer` is the search's latest for `subject`, which has `code`.
    pub fn verdict(&self, code: &str, subject: &Subject, answer: &Answer) -> Verdict {
        let report = verdict::compared_with("the original", subject, answer);
        let report = match answer.status() {
            Some(Status::Holds) if let Some(verdict) = self.verdict_alone(subject) => {
                return verdict;
            }
            Some(Status::Holds) => self.win(code, subject, report),
            Some(Status::Broken | Status::Stuck) => {
                let html = self.option_with(code).map(|it| self.explanation(it));
                Report { tone: Tone::Harm, html: html.unwrap_or_default(), ..report }
            }
            _ => report,
        };
        let mut verdict = self.with_run(report, subject, answer.steps());
        match (answer.status(), &verdict.run) {
            (Some(Status::Stuck), Some(run)) if let Some(error) = verdict.last_error(&run.log) => {
                verdict.report.text = format!("{} {error}", verdict.report.text);
            }
            (Some(Status::Holds), Some(run)) if run.snapshot.emphasis.has_harm() => {
                verdict.report.next = "These rules still allow the damage below.".to_owned();
            }
            _ => {}
        }
        verdict
    }

    /// The scripted run of an option that changes a server. It is always a wrong one.
    pub fn verdict_on_server(&self, lesson: &Lesson, option: usize) -> Option<Verdict> {
        let (attempts, id) =
            (lesson.attempts.as_ref()?, Attempts::variant(&self.question.id, option));
        let step = attempts.steps.iter().find(|step| step.variant == id)?;
        let mut simulation = Simulation::of_variant(parse(&attempts.script).ok()?, id, START_MS);
        simulation.run_to_end().ok()?;
        let log = simulation.playback();
        let mut snapshot = log.snapshot_at(log.len());
        log.stage(&mut snapshot, Some(&step.step), std::slice::from_ref(step));
        Some(Verdict {
            report: Report {
                html: self.explanation(option),
                ..Report::new(Tone::Harm, "This change to the server fails.", "")
            },
            run: Some(Preview { log, snapshot, caption: step.caption.clone()? }),
            script: None,
        })
    }

    fn explanation(&self, option: usize) -> String {
        let option = &self.question.options[option];
        format!("<b>{}</b> {}", option.text_html, option.explanation_html)
    }

    /// The later steps run the course's fix, so every win explains that one.
    fn win(
        &self,
        code: &str,
        subject: &Subject,
        Report { text, details, note, .. }: Report,
    ) -> Report {
        let right = self.right_option();
        let (headline, lead) = match self.option_with(code) == Some(right) {
            true => ("✓ This fix holds", ""),
            false => ("✓ Your fix holds", "The next steps run the lesson's fix: "),
        };
        let opening = match self.editor.opening.as_slice() {
            [] => String::new(),
            clients => format!("Every run started with a step of {}. ", clients.join(", then of ")),
        };
        Report {
            html: format!("{lead}{}", self.explanation(right)),
            note: format!("The search tried {}. {opening}{note}", faults(&subject.script())),
            details: format!("{text} {details}"),
            ..Report::new(Tone::Protection, headline, "")
        }
    }

    pub(super) fn with_run(&self, report: Report, subject: &Subject, steps: &str) -> Verdict {
        let script = (!steps.is_empty()).then(|| subject.with_run(steps));
        let mut run = script.as_ref().and_then(|text| printout::preview(text, ""));
        if let Some(Preview { log, snapshot, caption }) = &mut run {
            let emphasis = &mut snapshot.emphasis;
            emphasis.names.set_story(&self.step.names);
            // A fence on the ledger's card would give away a fix that the code lacks.
            emphasis.names.hides_tokens = self.step.hides_tokens && !shows_token(log);
            emphasis.step_titles = None;
            // The usual caption would repeat the headline.
            *caption = match caption::cause_of_run(log, &snapshot.emphasis.names) {
                Some(cause) if report.tone == Tone::Harm => cause,
                _ if snapshot.emphasis.has_harm() => std::mem::take(caption),
                _ if report.tone == Tone::Harm => {
                    "No rule is broken, but the job can't end as it should.".to_owned()
                }
                _ => "No rule is broken in this run.".to_owned(),
            };
        }
        Verdict { report, run, script }
    }
}

/// Whether a client has sent a fencing token to a store.
fn shows_token(log: &Playback) -> bool {
    log.events().any(|event| {
        matches!(&event.kind, TraceKind::RequestSent { to, params, .. }
            if to.object_kind() == Some(ObjectKind::Resource) && params.token.is_some_and(|it| it.get() > 0))
    })
}
