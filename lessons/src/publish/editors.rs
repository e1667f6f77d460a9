//! Builds a lesson's editors from its `## editor ID` sections.

use std::ops::Range;

use super::directive::{Directive, check_length, set_once};
use super::page::Page;
use crate::lesson::{Attempts, Editor, Lesson, Suggestion};
use script::parse;

/// Two buttons fit on a phone's line.
const LABEL_CHARS_MAX: usize = 20;
const HINT_CHARS_MAX: usize = 160;

/// `lesson` has its attempts.
pub(super) fn read(page: &Page, lesson: &Lesson) -> Result<Vec<Editor>, String> {
    let read = |(id, directives): (&String, &Vec<Directive>)| {
        let editor = build(id, directives, page).and_then(|it| check(&it, lesson).map(|()| it));
        editor.map_err(|problem| format!("editor {id}: {problem}"))
    };
    page.editors.iter().map(read).collect()
}

fn build(id: &str, directives: &[Directive], page: &Page) -> Result<Editor, String> {
    let mut editor = Editor { question: id.to_owned(), ..Editor::default() };
    let (mut rules, mut hint) = (String::new(), None);
    for directive @ Directive { name, value, .. } in directives {
        match name.as_str() {
            "model" => {
                let (lines, functions) = model(page, value)?;
                editor.before = lines[..functions.start].concat();
                editor.after = lines[functions.end..].concat();
                editor.starter = lines[functions].concat().trim_end().to_owned();
            }
            _ if editor.starter.is_empty() => return Err("start with @model FILE".to_owned()),
            "rules" => rules += &format!("rules {value}\n"),
            "opening" => editor.opening = directive.words(),
            "call" => editor.calls.push(value.clone()),
            "hint" => set_once(&mut hint, value, HINT_CHARS_MAX)?,
            "suggest" => editor.suggestions.push(suggestion(value, &editor.before, page)?),
            _ => return Err(format!("@{name}: see docs/writing-a-lesson.md for its directives")),
        }
    }
    // Only a script can set an object's rules.
    if !rules.is_empty() {
        editor.before.insert_str(0, "model\n");
        editor.after += &format!("end model\n{rules}");
    }
    let hint = hint.filter(|_| !editor.calls.is_empty()).ok_or("add @call and @hint")?;
    Ok(Editor { hint, ..editor })
}

/// A model's lines, and those from its first function through its last.
fn model<'a>(page: &'a Page, name: &str) -> Result<(Vec<&'a str>, Range<usize>), String> {
    let source = page.models.get(name).ok_or_else(|| format!("add models/{name}"))?;
    let script = parse(source).map_err(|error| format!("{name}: {error}"))?;
    let listing = script.code("").map(|code| code.listing()).unwrap_or_default();
    let (first, last) =
        listing.first().zip(listing.last()).ok_or_else(|| format!("{name} has no function"))?;
    Ok((source.split_inclusive('\n').collect(), first.0..last.0 + 1))
}

/// Reads `LABEL | FILE`. The code has that model's functions, below any of its constants that they use and
/// that `before` lacks.
fn suggestion(text: &str, before: &str, page: &Page) -> Result<Suggestion, String> {
    let (label, file) = text.split_once(" | ").map_or((text, None), |it| (it.0, Some(it.1)));
    check_length(label, LABEL_CHARS_MAX).map_err(|it| format!("@suggest {label}: {it}"))?;
    let code = |file| {
        let (lines, functions) = model(page, file)?;
        let code = lines[functions.clone()].concat();
        let is_missing = |line: &&str| {
            let name = line.strip_prefix("const ").and_then(|rest| rest.split(' ').next());
            name.is_some_and(|it| code.contains(it) && !before.contains(&format!("const {it} ")))
        };
        let constants =
            String::from_iter(lines[..functions.start].iter().copied().filter(is_missing));
        Ok::<_, String>(constants + code.trim_end())
    };
    Ok(Suggestion { label: label.to_owned(), code: file.map(code).transpose()? })
}

fn check(editor: &Editor, lesson: &Lesson) -> Result<(), String> {
    let question = lesson.steps.iter().find_map(|step| step.prediction(&editor.question));
    let question = question.filter(|it| it.is_repair()).ok_or("add `### repair` with this ID")?;
    if question.options.len() != editor.suggestions.len() {
        return Err("write one @suggest for each of the question's answers".to_owned());
    }
    for (index, (option, suggestion)) in
        question.options.iter().zip(&editor.suggestions).enumerate()
    {
        let variant = Attempts::variant(&question.id, index);
        let has_run =
            lesson.attempts.iter().flat_map(|it| &it.steps).any(|it| it.variant == variant);
        if suggestion.code.is_none() && (option.right || !has_run) {
            return Err(format!(
                "@suggest {}: add its model or, for a wrong fix, the variant {variant} to attempts.txt",
                suggestion.label
            ));
        }
    }
    let script = parse(&[&editor.before, &editor.starter, "\n", &editor.after].concat())
        .map_err(|error| error.to_string())?;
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
            ("@rules ledger", "@rules typo", "typo"),
            ("@opening A", "@opening C", "no client C"),
            ("@hint Look", "@hnit Look", "its directives"),
            ("@suggest A longer TTL | longer.ts\n", "", "one @suggest for each"),
            ("each grant | fenced.ts", "each grant", "add its model"),
        ] {
            let markdown = source.markdown.replace(from, to);
            let page = Page::of(&Source { markdown, ..source.clone() }).unwrap();
            let found = read(&page, &lesson).unwrap_err();
            assert!(found.contains(problem), "{problem}: {found}");
        }
    }
}
