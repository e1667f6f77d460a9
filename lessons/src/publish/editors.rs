//! Builds an editor from the directives of a lesson's `## editor ID`, or of a challenge's `## Editor`.

use std::collections::BTreeMap;

use super::directive::{Directive, check_length, set_once};
use super::page::Page;
use crate::lesson::{Editor, Lesson, Suggestion, Trial};
use script::parse;

/// Two buttons fit on a phone's line.
const LABEL_CHARS_MAX: usize = 20;
const HINT_CHARS_MAX: usize = 160;

/// The source of each model, by file name.
type Models = BTreeMap<String, String>;

pub(super) fn read(page: &Page, lesson: &Lesson) -> Result<Vec<Editor>, String> {
    let read = |(id, directives): (&String, &Vec<Directive>)| {
        let question = lesson.question(id).filter(|(_, it)| it.is_repair());
        let n_options = question.map(|(_, it)| it.options.len());
        let n_options = n_options.ok_or_else(|| "add `### repair` with this ID".to_owned());
        let editor = n_options.and_then(|n| build(id, n, directives, &page.models));
        editor.map_err(|problem| format!("editor {id}: {problem}"))
    };
    page.editors.iter().map(read).collect()
}

pub(super) fn build(
    id: &str,
    n_options: usize,
    directives: &[Directive],
    models: &Models,
) -> Result<Editor, String> {
    let (mut editor, mut script, mut hint) = (Editor::default(), String::new(), None);
    let mut client = None;
    for directive @ Directive { name, value, .. } in directives {
        match name.as_str() {
            "model" => {
                let mut words = value.split(" for ");
                let file = words.next().unwrap_or_default();
                client = words.next();
                editor = functions(models, file, client)?;
            }
            _ if editor.starter.is_empty() => return Err("start with @model FILE".to_owned()),
            "script" => script += &format!("{value}\n"),
            "opening" => editor.opening = directive.words(),
            "trial" => {
                let (premise, command) = directive.pair()?;
                editor.trials.push(Trial { premise: premise.into(), command: command.into() });
            }
            "call" => editor.calls.push(value.clone()),
            "hint" => set_once(&mut hint, value, HINT_CHARS_MAX)?,
            "suggest" => {
                let functions = |file: &str| functions(models, file, client);
                editor.suggestions.push(suggestion(value, &editor.before, functions)?);
            }
            _ => return Err(format!("@{name}: see docs/writing-a-lesson.md for its directives")),
        }
    }
    if !script.is_empty() {
        editor.before.insert_str(0, "model\n");
        editor.after += &format!("end model\n{script}");
    }
    let hint = hint.filter(|_| !editor.calls.is_empty()).ok_or("add @call and @hint")?;
    check(&editor, n_options)?;
    Ok(Editor { question: id.to_owned(), hint, ..editor })
}

fn functions(models: &Models, name: &str, client: Option<&str>) -> Result<Editor, String> {
    let source = models.get(name).ok_or_else(|| format!("add models/{name}"))?;
    let script = parse(source).map_err(|error| format!("{name}: {error}"))?;
    Editor::of_functions(source, &script, client).ok_or_else(|| format!("{name} has no function"))
}

/// Reads `LABEL | FILE`. The code has that model's functions, below any of its constants that they use and
/// that `before` lacks.
fn suggestion(
    text: &str,
    before: &str,
    functions: impl Fn(&str) -> Result<Editor, String>,
) -> Result<Suggestion, String> {
    let (label, file) = text.split_once(" | ").map_or((text, None), |it| (it.0, Some(it.1)));
    check_length(label, LABEL_CHARS_MAX).map_err(|it| format!("@suggest {label}: {it}"))?;
    let code = |file| {
        let own = functions(file)?;
        let is_missing = |line: &&str| {
            let name = line.strip_prefix("const ").and_then(|rest| rest.split(' ').next());
            name.is_some_and(|it| {
                own.starter.contains(it) && !before.contains(&format!("const {it} "))
            })
        };
        let constants = String::from_iter(own.before.split_inclusive('\n').filter(is_missing));
        Ok::<_, String>(constants + &own.starter)
    };
    Ok(Suggestion { label: label.to_owned(), code: file.map(code).transpose()? })
}

fn check(editor: &Editor, n_options: usize) -> Result<(), String> {
    if editor.suggestions.len() != n_options {
        return Err("write one @suggest for each of the question's answers".to_owned());
    }
    let script = parse(&editor.file(&editor.starter)).map_err(|error| error.to_string())?;
    for trial in &editor.trials {
        script::parse_command(&script.declarations, &trial.command)
            .map_err(|error| format!("@trial: {error}"))?;
    }
    let stranger = editor.opening.iter().find(|client| script.interpreter("", client).is_none());
    stranger.map_or(Ok(()), |client| Err(format!("@opening: the model has no client {client}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::{Source, lesson};

    #[test]
    fn a_malformed_editor_is_rejected() {
        let source = Source::read("the-paused-holder").unwrap();
        let lesson = lesson(&source).unwrap();
        for (from, to, problem) in [
            ("editor stale-write", "editor wakes", "add `### repair`"),
            ("@model stale-write.ts", "@model typo.ts", "add models/typo.ts"),
            ("@model stale-write.ts\n", "", "start with @model"),
            ("@opening A", "@script rules typo guard=none", "typo"),
            ("A write ledger balance=73", "A write typo balance=73", "@trial"),
            ("@opening A", "@opening C", "no client C"),
            ("@hint Look", "@hnit Look", "its directives"),
            ("@suggest A longer TTL | longer.ts\n", "", "one @suggest for each"),
        ] {
            let markdown = source.markdown.replace(from, to);
            let page = Page::of(&Source { markdown, ..source.clone() }).unwrap();
            let found = read(&page, &lesson).unwrap_err();
            assert!(found.contains(problem), "{problem}: {found}");
        }
    }
}
