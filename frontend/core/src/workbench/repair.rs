//! A repair that the learner writes: their function, inside the lesson's file.
//!
//! Invariant: a function wins by what it does, and never by its text. A suggestion is searched like any
//! other code, and no code can change the lesson's clients, faults or rules.

mod alone;
#[cfg(test)]
mod tests;
mod verdict;

use lessons::lesson::{Editor, Lesson, Prediction, StepFocus};
use script::search::{Move, Request};
use script::{Declarations, Mistake, Script, parse};

use super::completion::{self, Completions};
use super::edits::import_of;
use super::findings::{Failure, Subject};
use crate::documents::Files;
use crate::wording::{list, plain};
pub use verdict::Verdict;

/// What only the lesson declares.
const FIXED: [&str; 2] = ["clients", "faults"];

#[derive(Clone, Debug)]
pub struct Repair {
    pub editor: Editor,
    pub question: Prediction,
    /// The question's step, which has the objects' names in the story.
    step: StepFocus,
    /// The file with the starter.
    original: Script,
}

impl Repair {
    /// `None` unless the lesson has an editor for this question.
    pub fn new(lesson: &Lesson, question: &str) -> Option<Self> {
        let editor = lesson.editor(question)?.clone();
        let prose = lesson.steps.iter().find(|step| step.prediction(question).is_some())?;
        Some(Self {
            question: prose.prediction(question)?.clone(),
            step: lesson.focus.iter().find(|it| it.step == prose.id)?.clone(),
            original: parse(&file(&editor, &editor.starter)).ok()?,
            editor,
        })
    }

    /// The whole file with this function, as the sandbox opens it.
    pub fn file(&self, code: &str) -> String {
        file(&self.editor, code)
    }

    /// The number of the function's first line in the file.
    pub fn first_line(&self) -> usize {
        self.editor.before.lines().count() + 1
    }

    /// The index of the option that the course continues with.
    pub fn right_option(&self) -> usize {
        self.question.options.iter().position(|option| option.right).unwrap_or_default()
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
        let mut unchanged = Vec::from_iter(self.editor.starter.lines().map(str::trim));
        let is_new = |(_, line): &(usize, &str)| {
            let twin = unchanged.iter().position(|other| *other == line.trim());
            twin.map(|position| unchanged.remove(position)).is_none()
        };
        (1..).zip(code.lines()).filter(is_new).map(|(number, _)| number).collect()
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
        let (script, quoted) = (&self.original, |title: &str| format!("“{}”", plain(title)));
        let rules = Vec::from_iter(script.stated_rules("").map(|rule| quoted(&rule.title)));
        // The fix can make a call that other faults strike.
        let fix = self.suggested(self.right_option()).unwrap_or_default();
        let heading = if rules.len() == 1 { "The rule" } else { "The rules" };
        format!(
            "As you type, a search attacks your function with {}. {heading}: {}.",
            faults(&parse(&self.file(fix)).unwrap_or_default()),
            list(&rules)
        )
    }
}

/// The faults that can strike a file's function, as a list.
fn faults(script: &Script) -> String {
    let possible = super::verdict::possible_faults(script, "").into_iter();
    let tried = possible.filter(|(fault, _)| script.searched_faults("").contains(fault));
    list(&Vec::from_iter(tried.map(|(_, name)| name.to_owned())))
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
    format!("{before}{code}\n{}", editor.after)
}

fn words(line: &str) -> impl Iterator<Item = &str> {
    line.split(|it: char| !it.is_alphanumeric() && it != '_').filter(|word| !word.is_empty())
}

/// All that decides how hard the search attacks. A function may add objects and rules.
fn fixed_parts(script: &Script) -> impl PartialEq + use<> {
    let clients = script.interpreters("").into_iter().map(|it| it.client.clone());
    let setup = script.setup.iter().map(|line| line.command.to_string());
    let faults = script.searched_faults("").to_vec();
    (Vec::from_iter(clients), Vec::from_iter(setup), faults, script.models.len())
}

fn redeclaration(code: &str) -> Mistake {
    let line = code.lines().position(|line| words(line).any(|word| FIXED.contains(&word)));
    let message = "the lesson declares the clients and the faults: remove this, or open your code in the sandbox";
    on_line(code, line.unwrap_or(0) + 1, message.to_owned())
}

fn on_line(code: &str, line: usize, message: String) -> Mistake {
    let length = code.lines().nth(line - 1).map_or(0, |text| text.chars().count());
    Mistake { line, n_before: 0, length, message }
}
