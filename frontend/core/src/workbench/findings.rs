//! What the search has found for the text in the editor.
//!
//! Invariant: a result is kept with its [`Subject`], and is returned only for that subject. So a result
//! that arrives after an edit is never shown for the new text. Nothing here changes a document.

use script::search::{Cue, Progress, Request, Status};
use script::{Script, parse, with_steps};
use serde::{Deserialize, Serialize};

use crate::documents::Files;

/// Starts a run that the user has not changed. A link's run with this line is no part of the document.
const FOUND: &str = "# Found by the search.\n";

/// All that a search depends on: a file without its steps, and one of its variants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    pub file: String,
    pub variant: String,
}

impl Subject {
    /// `None` if the file has no jobs, or an error outside its steps. An unknown `variant` means the
    /// default one.
    pub fn of(text: &str, variant: &str) -> Option<Self> {
        let file = match Files::of(text) {
            Files { file, run: Some(_) } => file.trim_end().to_owned() + "\n",
            _ if script::needs_compiler(text) => with_steps(text, ""),
            _ => return None,
        };
        let script = parse(&file).ok()?;
        let variant = script.variant_or_default(variant).to_owned();
        script.has_jobs(&variant).then_some(Self { file, variant })
    }

    pub fn script(&self) -> Script {
        parse(&self.file).unwrap_or_default()
    }

    /// What to ask the Web Worker. If the rules hold, its run repeats the faults of `failure`.
    pub fn request(&self, failure: Option<&Failure>) -> Request {
        Request {
            script: self.file.clone(),
            variant: self.variant.clone(),
            models: self.script().compiled_models(),
            opening: Vec::new(),
            cues: failure.map(|it| it.progress.cues.clone()).unwrap_or_default(),
        }
    }

    /// The file with a run that the search has found, as a script.
    pub fn with_run(&self, steps: &str) -> String {
        let files = Files::of(&self.file);
        if files.run.is_some() {
            let run = if steps.is_empty() { String::new() } else { format!("{FOUND}{steps}") };
            return Files { run: Some(&run), ..files }.script();
        }
        // The other variants may have other clients.
        let only = if self.variant.is_empty() { "" } else { &format!("[{}] ", self.variant) };
        let own = |line: &str| if line.starts_with("step ") { only } else { "" }.to_owned() + line;
        with_steps(&self.file, &String::from_iter(steps.split_inclusive('\n').map(own)))
    }
}

/// Splits a link's text into the user's document, and any run that the search had found.
pub fn split_found(text: &str) -> (String, Option<&str>) {
    let files = Files::of(text);
    match files.run.and_then(|run| run.strip_prefix(FOUND)) {
        Some(steps) => (files.file.to_owned(), Some(steps)),
        None => (text.to_owned(), None),
    }
}

/// A run as the user's own, which no search replaces.
pub fn adopted(run: &str) -> &str {
    run.strip_prefix(FOUND).unwrap_or(run)
}

/// Where a search stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    Progress(Box<Progress>),
    /// The model can't be searched, or the Web Worker has stopped. Has the cause.
    Failed(String),
    Canceled,
}

impl Answer {
    /// Reads a message of the Web Worker.
    pub fn from_json(json: &str) -> Self {
        let result = protocol::json::from_str::<Result<Box<Progress>, String>>(json);
        result.unwrap_or_else(|it| Err(it.to_string())).map_or_else(Self::Failed, Self::Progress)
    }

    pub fn progress(&self) -> Option<&Progress> {
        if let Self::Progress(progress) = self { Some(progress) } else { None }
    }

    pub fn status(&self) -> Option<Status> {
        Some(self.progress()?.status)
    }

    pub fn is_final(&self) -> bool {
        self.status() != Some(Status::Searching)
    }

    /// The steps of its run. Empty if it has none.
    pub fn steps(&self) -> &str {
        self.progress().map_or("", |it| &it.steps)
    }

    fn is_failure(&self) -> bool {
        self.status().is_some_and(Status::is_failure)
    }
}

/// A version in which a rule broke, or a client got stuck.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    pub subject: Subject,
    pub progress: Progress,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    latest: Option<(Subject, Answer)>,
    /// How the last search that ended did so.
    last_result: Option<(Status, Vec<Cue>)>,
    /// The run that came with a link. It stays unless the search finds a failure.
    linked: Option<(Subject, String)>,
    /// The latest failure of the open document.
    pub failure: Option<Failure>,
}

impl Findings {
    /// For a document that has just been opened.
    pub fn new(linked: Option<(Subject, String)>, failure: Option<Failure>) -> Self {
        Self { linked, failure, ..Self::default() }
    }

    pub fn answer(&self, subject: &Subject) -> Option<&Answer> {
        self.latest.as_ref().filter(|(own, _)| own == subject).map(|(_, answer)| answer)
    }

    /// Whether `subject` has yet to be searched to its end.
    pub fn awaits(&self, subject: &Subject) -> bool {
        !self.answer(subject).is_some_and(Answer::is_final)
    }

    /// The steps to draw for `subject`, or `None` while the search has yet to say.
    pub fn steps(&self, subject: &Subject) -> Option<&str> {
        let answer = self.answer(subject).filter(|it| it.is_final());
        match self.linked.as_ref().filter(|(own, _)| own == subject) {
            Some((_, steps)) if !answer.is_some_and(Answer::is_failure) => Some(steps),
            _ => answer.map(Answer::steps),
        }
    }

    /// Returns whether this is a result that differs from the one before, so that its version is worth
    /// keeping.
    pub fn receive(&mut self, subject: Subject, answer: Answer) -> bool {
        let mut is_news = false;
        if let Some(progress) = answer.progress().filter(|_| answer.is_final()) {
            let result = Some((progress.status, progress.cues.clone()));
            is_news = std::mem::replace(&mut self.last_result, result.clone()) != result;
            if answer.is_failure() {
                self.failure =
                    Some(Failure { subject: subject.clone(), progress: progress.clone() });
            }
        }
        self.latest = Some((subject, answer));
        is_news
    }

    /// The latest failure, if it is of a version of `subject`, which is one that shares a rule with it.
    pub fn earlier_failure(&self, subject: &Subject) -> Option<&Failure> {
        let titles = |it: &Subject| {
            Vec::from_iter(it.script().stated_rules(&it.variant).map(|rule| rule.title.clone()))
        };
        let own = titles(subject);
        self.failure
            .as_ref()
            .filter(|it| titles(&it.subject).iter().any(|title| own.contains(title)))
    }

    /// Has the search start again.
    pub fn forget_answer(&mut self) {
        self.latest = None;
    }
}
