//! A repair that the learner writes: their function, inside a lesson's or a challenge's file.
//!
//! Invariant: a function wins by what it does, and never by its text. A suggestion is searched like any
//! other code, and no code can change the file's clients, faults or rules.

mod alone;
#[cfg(test)]
mod tests;
mod verdict;

use std::sync::{Arc, OnceLock};

use lessons::challenge::{Challenge, Fix};
use lessons::html::escape_text;
use lessons::lesson::{Editor, Lesson, Prediction, PredictionOption, StepFocus, new_lines};
use script::search::{Move, Request};
use script::{Declarations, Mistake, Script, parse};

use super::completion::{self, Completions};
use super::edits::import_of;
use super::findings::{Failure, Subject};
use super::verdict::tried_faults;
use crate::documents::Files;
use crate::engine::stage::Listing;
use crate::wording::{list, plain};
pub use verdict::{Standing, Verdict};

/// What only the file declares.
const FIXED: [&str; 2] = ["clients", "faults"];

#[derive(Clone, Debug)]
pub struct Repair {
    pub editor: Editor,
    /// It has no options in a presenter's own scenario.
    pub question: Prediction,
    /// Has the objects' names in the story, and the runs of the options that change a server.
    lesson: Arc<Lesson>,
    /// The file with the starter.
    original: Script,
    /// How the starter ends in each run without faults.
    expected: OnceLock<Vec<Option<alone::Ending>>>,
}

impl Repair {
    fn new(editor: Editor, question: Prediction, lesson: Arc<Lesson>) -> Option<Self> {
        let original = parse(&editor.file(&editor.starter)).ok()?;
        Some(Self { editor, question, lesson, original, expected: OnceLock::new() })
    }

    /// `None` unless the lesson has an editor for this question.
    pub fn of_lesson(lesson: Arc<Lesson>, question: &str) -> Option<Self> {
        Self::new(lesson.editor(question)?.clone(), lesson.question(question)?.1.clone(), lesson)
    }

    /// `None` unless the challenge has an editor.
    pub fn of_challenge(challenge: &Challenge) -> Option<Self> {
        let editor = challenge.editor.clone()?;
        let option = |fix: &Fix| PredictionOption {
            outcome: String::new(),
            text_html: format!("{}.", escape_text(&fix.title)),
            explanation_html: fix.explanation_html.clone(),
            right: fix.id == challenge.right_fix,
        };
        let question = Prediction {
            id: editor.question.clone(),
            question_html: escape_text(&challenge.fix_prompt),
            options: challenge.fixes.iter().map(option).collect(),
        };
        Self::new(editor, question, Arc::default())
    }

    /// `None` unless the scenario has a model.
    pub fn of_scenario(text: &str) -> Option<Self> {
        let subject = Subject::of(text, "")?;
        let editor = Editor::of_functions(&subject.file, &subject.script(), None)?;
        Self::new(editor, Prediction::default(), Arc::default())
    }

    /// The question's step, in a lesson.
    fn step(&self) -> Option<&StepFocus> {
        let (prose, _) = self.lesson.question(&self.question.id)?;
        self.lesson.focus.iter().find(|it| it.step == prose.id)
    }

    /// Whether the lesson has yet to introduce fencing tokens, which its list of calls would give away.
    pub fn hides_tokens(&self) -> bool {
        self.step().is_some_and(|step| step.hides_tokens)
    }

    /// What an option changes in a server.
    pub fn server_code(&self, option: usize) -> Vec<Listing> {
        let steps = self.lesson.attempt(&self.question.id, option).into_iter();
        let listings = steps.flat_map(|step| self.lesson.listings_of(step)).map(Listing::from);
        let has_failed = self.question.right() != Some(option);
        listings.filter(Listing::has_changes).map(|it| it.failed_if(has_failed)).collect()
    }

    /// The whole file with this function, as the sandbox opens it.
    pub fn file(&self, code: &str) -> String {
        file(&self.editor, code)
    }

    /// The number of the function's first line in the file.
    pub fn first_line(&self) -> usize {
        self.editor.before.lines().count() + 1
    }

    /// The function that the course continues with, unless its fix is in a server.
    pub fn right_code(&self) -> Option<&str> {
        self.suggested(self.question.right()?)
    }

    pub fn suggested(&self, option: usize) -> Option<&str> {
        self.editor.suggestions.get(option)?.code.as_deref()
    }

    /// The index of the option that suggests exactly this code.
    pub fn option_with(&self, code: &str) -> Option<usize> {
        (0..self.editor.suggestions.len()).find(|it| self.suggested(*it) == Some(code))
    }

    /// Whether the learner would lose any work if this code were replaced.
    pub fn is_own(&self, code: &str) -> bool {
        !code.trim().is_empty() && code != self.editor.starter && self.option_with(code).is_none()
    }

    /// The lines of `code` that the starter lacks, counted from 1.
    pub fn changed_lines(&self, code: &str) -> Vec<usize> {
        let lines = (1..).zip(new_lines(code.lines(), &self.editor.starter));
        lines.filter(|(_, is_new)| *is_new).map(|(number, _)| number).collect()
    }

    /// What to search for this function.
    ///
    /// # Errors
    /// Fails with the function's errors, whose lines count from its first.
    pub fn subject(&self, code: &str) -> Result<Subject, Vec<Mistake>> {
        let file = self.file(code);
        let Some(subject) = Subject::of(&file, "") else {
            let mistakes = Files::of(&file).mistakes().into_iter();
            let mut own = Vec::from_iter(mistakes.map(|(_, it)| self.in_function(code, it)));
            own.dedup();
            return Err(if own.is_empty() { vec![redeclaration(code)] } else { own });
        };
        match fixed_parts(&subject.script()) == fixed_parts(&self.original) {
            true => Ok(subject),
            false => Err(vec![redeclaration(code)]),
        }
    }

    /// An error can show outside the function, as when a brace is missing. It then goes on the last line.
    fn in_function(&self, code: &str, mistake: Mistake) -> Mistake {
        let n_lines = code.lines().count().max(1);
        match (mistake.line + 1).saturating_sub(self.first_line()) {
            line if (1..=n_lines).contains(&line) => Mistake { line, ..mistake },
            _ => on_line(code, n_lines, mistake.message),
        }
    }

    /// What to ask the Web Worker. If the rules hold, its run repeats the faults of `failure`.
    pub fn request(&self, subject: &Subject, failure: Option<&Failure>) -> Request {
        let clients = self.original.interpreters("");
        let step = |name: &String| {
            let position = clients.iter().position(|it| it.client.as_str() == name)?;
            Some(Move::Run(position.try_into().ok()?, None))
        };
        let opening = self.editor.opening.iter().filter_map(step).collect();
        Request { opening, ..subject.request(failure) }
    }

    /// `before` is the part of `code` before the cursor.
    pub fn complete(&self, code: &str, before: &str) -> Completions {
        let (file, before) = (self.file(code), format!("{}{before}", self.editor.before));
        let mut found = completion::at_cursor(&file, &before, &Declarations::default());
        found.options.retain(|it| !FIXED.contains(&it.label.as_str()));
        found.options.iter_mut().for_each(|it| it.import = None);
        found
    }

    /// What the search does, and what a function must achieve.
    pub fn task(&self) -> String {
        // The fix can make a call that other faults strike.
        let fix = self.right_code().and_then(|code| parse(&self.file(code)).ok());
        format!(
            "As you type, a search attacks your function with {}, and checks {}.",
            faults(fix.as_ref().unwrap_or(&self.original)),
            self.rules()
        )
    }

    /// The titles of the file's rules, as a list.
    fn rules(&self) -> String {
        let titles = self.original.stated_rules("").map(|rule| format!("“{}”", plain(&rule.title)));
        list(&Vec::from_iter(titles))
    }
}

/// The faults that can strike a file's function, as a list.
fn faults(script: &Script) -> String {
    let [tried, _] = tried_faults(script, "");
    if tried.is_empty() { "every order of its requests".to_owned() } else { list(&tried) }
}

/// The learner can't reach the file's import, so it gains whatever their code names.
fn file(editor: &Editor, code: &str) -> String {
    let mut before = editor.before.clone();
    for name in completion::exported_names() {
        let is_declared = ["const", "let", "function"].iter().any(|keyword| {
            code.lines().any(|line| words(line).take(2).eq([keyword, name.as_str()]))
        });
        let is_used = code.lines().any(|line| {
            words(line.split("//").next().unwrap_or_default()).any(|word| word == name)
        });
        if let Some((at, text)) = import_of(&before, &name).filter(|_| is_used && !is_declared) {
            before.insert_str(at, &text);
        }
    }
    Editor { before, after: editor.after.clone(), ..Editor::default() }.file(code)
}

fn words(line: &str) -> impl Iterator<Item = &str> {
    line.split(|it: char| !it.is_alphanumeric() && it != '_').filter(|word| !word.is_empty())
}

/// All that decides how hard the search attacks. A function may add objects and rules.
fn fixed_parts(script: &Script) -> impl PartialEq + use<> {
    let clients = script.interpreters("").into_iter().map(|it| it.client.clone());
    let setup = script.setup.iter().map(|line| line.command.to_string());
    let faults = (script.faults.clone(), script.code("").map(|code| code.model.faults.clone()));
    (Vec::from_iter(clients), Vec::from_iter(setup), faults, script.models.len())
}

fn redeclaration(code: &str) -> Mistake {
    let line = code.lines().position(|line| words(line).any(|word| FIXED.contains(&word)));
    let message =
        "the clients and the faults are fixed here: remove this, or open your code in the sandbox";
    on_line(code, line.unwrap_or(0) + 1, message.to_owned())
}

fn on_line(code: &str, line: usize, message: String) -> Mistake {
    let length = code.lines().nth(line - 1).map_or(0, |text| text.chars().count());
    Mistake { line, n_before: 0, length, message }
}
