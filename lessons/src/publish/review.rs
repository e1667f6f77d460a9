//! Builds a code review's pull request from its step.

use std::collections::BTreeMap;

use super::markdown::{Renderer, javascript_line_html};
use super::page::StepText;
use crate::lesson::PullRequest;

/// `@review` lists the line of each answer, counting from 1. `running` is the model that the step runs,
/// unless it is scripted.
pub(super) fn read(
    step: &StepText,
    running: Option<&str>,
    models: &BTreeMap<String, String>,
) -> Result<PullRequest, String> {
    let block = step.text.trim_end().strip_suffix("```").and_then(|it| it.split_once("```js\n"));
    let (description, code) = block.ok_or("end the text with one `js` block")?;
    let lines_html: Vec<_> = code.lines().map(javascript_line_html).collect();
    let index = |word: String| {
        let number = word.parse::<usize>().ok().filter(|it| (1..=lines_html.len()).contains(it));
        number.map(|it| it - 1).ok_or_else(|| format!("the code has no line {word}"))
    };
    let words = step.directives.iter().filter(|it| it.name == "review").flat_map(|it| it.words());
    let answer_lines: Vec<usize> = words.map(index).collect::<Result<_, _>>()?;
    if step.questions.iter().any(|it| !it.is_retired && it.options.len() != answer_lines.len()) {
        return Err("list one line number for each answer".to_owned());
    }
    let is_marked = |line: &usize| {
        code.lines()
            .nth(*line)
            .is_some_and(|it| it.ends_with("// @bug") || it.ends_with("// @safeguard"))
    };
    let options = step.questions.iter().filter(|it| !it.is_retired).flat_map(|it| &it.options);
    if options.zip(&answer_lines).any(|(option, line)| option.right && !is_marked(line)) {
        return Err("list a marked line for the right answer".to_owned());
    }
    let file = step.directives.iter().find(|it| it.name == "fix").map(|it| &it.value);
    let model = file.map(|it| models.get(it).cloned().ok_or_else(|| format!("add models/{it}")));
    let (model, plain) =
        (model.transpose()?, code.replace(" // @bug", "").replace(" // @safeguard", ""));
    if running.into_iter().chain(model.as_deref()).any(|source| !source.contains(&plain)) {
        return Err(
            "the code must stand unchanged in the variant's model, and in that of @fix".to_owned()
        );
    }
    let description_html = Renderer::for_course().text_html(description);
    Ok(PullRequest { description_html, lines_html, answer_lines, model })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::Source;
    use crate::publish::directive::Directive;
    use crate::publish::page::Page;

    #[test]
    fn each_answer_needs_a_line_of_the_code() {
        let source = Source::read("do-you-need-a-lock").unwrap();
        let mut step = Page::parse(&source.markdown).unwrap().steps["report"].clone();
        let mut order = |lines: &str| {
            step.directives = Vec::from_iter(Directive::parse(&format!("@review {lines}")));
            read(&step, None, &BTreeMap::new()).map(|it| it.shown_order())
        };
        assert_eq!(order("9 1 4 4"), Ok(vec![1, 2, 3, 0]));
        for (lines, problem) in [
            ("1 2 3", "each answer"),
            ("0 1 2 3", "line 0"),
            ("1 2 3 10", "line 10"),
            ("1 2 3 4", "a marked line"),
        ] {
            assert!(order(lines).unwrap_err().contains(problem), "{lines}");
        }
    }

    #[test]
    fn the_code_on_screen_is_that_of_its_models() {
        let page = Page::of(&Source::read("do-you-need-a-lock").unwrap()).unwrap();
        let (step, running) = (&page.steps["report"], &page.models["locks.ts"]);
        assert_eq!(
            read(step, Some(running), &page.models).unwrap().model.as_ref(),
            page.models.get("report.ts")
        );
        let other = running.replace("30 seconds", "31 seconds");
        assert!(read(step, Some(&other), &page.models).unwrap_err().contains("unchanged"));
        let models = BTreeMap::from([("report.ts".to_owned(), other)]);
        assert!(read(step, Some(running), &models).unwrap_err().contains("unchanged"));
    }
}
